import type { ModuleHost } from '#server/gateway/context/module-services.ts';
import type { Entity } from '#server/graph/entity.ts';
import { GraphError } from '#server/graph/errors.ts';
import { accountOf } from './account.ts';
import type { AccountLimits } from './account-limits.ts';
import type { AccountWriter, Caller } from './account-writer.ts';
import { findCode, hashOfCode, newCode, personOfCode, wrongCode, type Purpose } from './one-time-codes.ts';
import { checkNewPassword, hashPassword } from './passwords.ts';
import type { People } from './people.ts';
import type { Sessions, SignedIn } from './sessions.ts';

export interface LinkSettings extends Pick<ModuleHost, 'deliver'> {
  /** Links begin with it. No part of a request may decide where a link leads, or its sender could get the code. */
  readonly publicUrl: string;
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

/** Confirms addresses and resets passwords, by links with one-time codes. */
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

  async reset(
    caller: Caller,
    { code, password }: { readonly code: string; readonly password: string },
  ): Promise<SignedIn> {
    const { limits, people, sessions, writer } = this.#options;
    limits.countAttemptFrom(caller.address);
    const person = await people.latest(personOfCode(code));
    const { hash } = findCode(accountOf(person), code, 'reset-password');
    const session = sessions.of(person);
    await checkNewPassword(password, session.name);
    // The leader takes the change only while the session goes on, so this is the number that the account gets.
    const number = Math.max(session.number + 1, Date.now());
    // The other ways into the account may be those of somebody who has stolen it.
    const change = {
      usedCode: hash,
      password: await hashPassword(password),
      session: number,
      removesPasskeys: true,
      identity: null,
    } as const;
    await writer.commit({ ...caller, session }, session.person, change).catch((error: unknown) => {
      throw error instanceof GraphError && error.code === 'UNAUTHENTICATED' ? wrongCode() : error;
    });
    return sessions.begin({ ...session, number });
  }

  async #send(
    caller: Caller,
    person: Entity,
    { email, purpose }: { readonly purpose: Purpose; readonly email: string },
  ): Promise<void> {
    const { deliver, publicUrl, sessions, writer } = this.#options;
    const { name, number } = sessions.of(person);
    const code = newCode(person.id);
    await writer.commit(caller, person.id, { newCode: { hash: hashOfCode(code), purpose, email, session: number } });
    // Browsers send a fragment to no server, so the code is in no log of a proxy.
    const link = `${publicUrl}/#${purpose}=${code}`;
    const input = { purpose, email, name, link, code };
    deliver({ function: 'sendAccountLink', input, secret: code, line: `Link for ${name} <${email}>: ${link}` });
  }
}
