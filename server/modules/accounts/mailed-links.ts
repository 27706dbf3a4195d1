import type { ModuleHost } from '#server/gateway/context/module-services.ts';
import type { Entity } from '#server/graph/entity.ts';
import { GraphError } from '#server/graph/errors.ts';
import { accountOf } from './account.ts';
import type { AccountLimits } from './account-limits.ts';
import type { AccountWriter, Caller } from './account-writer.ts';
import { findCode, hashOfCode, newCode, type Purpose } from './one-time-codes.ts';
import type { People } from './people.ts';
import type { Sessions } from './sessions.ts';

export interface LinkSettings extends Pick<ModuleHost, 'deliver'> {
  /** Links begin with it. No part of a request may decide where a link leads, or its sender could get the code. */
  readonly siteUrl: string;
}

interface LinksOptions extends LinkSettings {
  readonly limits: AccountLimits;
  readonly people: People;
  readonly sessions: Sessions;
  readonly writer: AccountWriter;
}

/** RFC 5321, 4.5.3.1.3, without the angle brackets. */
const emailCharactersMax = 254;

/** Whether the text is one address, with nothing that could add a recipient or a header to a mail. */
export function isEmail(text: string): boolean {
  return text.length <= emailCharactersMax && /^[\p{L}\p{M}\p{N}.#$&'*+/=^_~-]+@[\p{L}\p{M}\p{N}.-]+$/u.test(text);
}

/** Sends the links with one-time codes that confirm an address or reset a password. */
export class MailedLinks {
  readonly #options: LinksOptions;

  constructor(options: LinksOptions) {
    this.#options = options;
  }

  async requestConfirmation(caller: Caller, person: Entity, email: string): Promise<void> {
    if (!isEmail(email))
      throw new GraphError('BAD_INPUT', 'email must be one address, such as ada@example.org', { field: 'email' });
    this.#options.limits.countLink(caller.address);
    this.#options.limits.countRecipient(email);
    await this.#send(caller, person, { purpose: 'confirm-email', email });
  }

  async confirm(caller: Caller, person: Entity, code: string): Promise<void> {
    const { email, hash } = findCode(accountOf(person), code, 'confirm-email');
    await this.#options.writer.commit(caller, person.id, { usedCode: hash, email });
  }

  /** It makes one commit and gives the same answer, whether or not a link is sent. */
  async requestReset(caller: Caller, name: string): Promise<void> {
    const { limits, people, writer } = this.#options;
    limits.countLink(caller.address);
    const person = await people.named(name, { isAnyCase: true });
    const email = accountOf(person)?.email ?? null;
    if (person === null || email === null) return writer.commitNothing(caller);
    await this.#send(caller, person, { purpose: 'reset-password', email }).catch((error: unknown) => {
      if (!(error instanceof GraphError) || !['LIMIT_EXCEEDED', 'NOT_FOUND'].includes(error.code)) throw error;
    });
  }

  async #send(
    caller: Caller,
    person: Entity,
    { email, purpose }: { readonly purpose: Purpose; readonly email: string },
  ): Promise<void> {
    const { deliver, people, siteUrl, sessions, writer } = this.#options;
    const { name, number } = sessions.of(person);
    const code = newCode(person.id);
    // Browsers send a fragment to no server, so the code is in no log of a proxy.
    const link = `${siteUrl}/#${purpose}=${code}`;
    const input = { purpose, email, name, link, code };
    const delivery = { function: 'sendAccountLink', input, secret: code, line: `Link for ${name} <${email}>: ${link}` };
    const stored = { hash: hashOfCode(code), purpose, email, session: number };
    // `mutationStatus` would show a refusal, and so that the account has an address.
    const change = { newCode: stored, ifRoom: purpose === 'reset-password' };
    const { index } = await writer.commit(caller, person.id, change).catch((error: unknown) => {
      // The code may be stored. A retry then sends nothing, since only this attempt knows it.
      if (error instanceof GraphError && error.code === 'OUTCOME_UNKNOWN') deliver(delivery);
      throw error;
    });
    const { codes = [] } = accountOf(await people.here(person.id, index)) ?? {};
    if (codes.some(({ hash }) => hash === stored.hash)) deliver(delivery);
  }
}
