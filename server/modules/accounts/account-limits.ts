import type { ModuleHost } from '#server/gateway/context/module-services.ts';
import { foldedName } from '#server/graph/person-names.ts';
import { foldedEmail } from '#server/graph/email.ts';
import { GraphError } from '#server/graph/errors.ts';
import { keyBytesMax } from '#server/graph/limits.ts';
import type { GatewayConfig } from '#server/gateway/gateway-config.ts';
import type { RateLimit } from '#server/gateway/clients/rate-limit.ts';

export interface AccountLimitsOptions extends Pick<ModuleHost, 'rateLimit'> {
  readonly limits: Pick<GatewayConfig['limits'], 'signUpsPerHourMax'>;
}

type Counted =
  | 'attemptsFromAddress'
  | 'attemptsOfPair'
  | 'attemptsForAccount'
  | 'signUps'
  | 'links'
  | 'linksOfPair'
  | 'recipients';

/** A link that the client at an IP address asks for. */
type AskedLink = Readonly<Record<'address' | 'email', string>>;

/** How often somebody may try a password, ask for a link or create an account. All threads of a node count together. */
export class AccountLimits {
  readonly #limits: Readonly<Record<Counted, RateLimit>>;

  constructor({ limits, rateLimit }: AccountLimitsOptions) {
    this.#limits = {
      attemptsFromAddress: rateLimit(50, 250),
      attemptsOfPair: rateLimit(10, 300),
      attemptsForAccount: rateLimit(100, 300),
      signUps: rateLimit(limits.signUpsPerHourMax, 3_600),
      links: rateLimit(30, 3_600),
      linksOfPair: rateLimit(5, 3_600),
      recipients: rateLimit(10, 3_600),
    };
  }

  /** Throws RATE_LIMITED. The IP address counts first, so that one IP address cannot fill the other tables with invented names. */
  countAttempt({ address, name }: { readonly address: string; readonly name: string }): void {
    const account = foldedName(foldedEmail(name.trim().slice(0, keyBytesMax)));
    this.countAttemptFrom(address);
    this.#count('attemptsOfPair', `${address} ${account}`, 'attempts to sign in');
    this.#count('attemptsForAccount', account, 'attempts to sign in');
  }

  /** For secrets that cannot be guessed. A limit for the account would only let others lock its person out. */
  countAttemptFrom(address: string): void {
    this.#count('attemptsFromAddress', address, 'attempts to sign in');
  }

  countLink(address: string): void {
    this.#count('links', address, 'requests for links');
  }

  /** One client gets half of the links to an email address, so it cannot use up those of the owner. */
  countRecipient({ address, email }: AskedLink): void {
    this.#count('linksOfPair', `${address} ${foldedEmail(email)}`, 'links to this email address');
    this.#count('recipients', foldedEmail(email), 'links to this email address');
  }

  /** The same, but it returns false beyond the limit. */
  takeRecipient({ address, email }: AskedLink): boolean {
    const { linksOfPair, recipients } = this.#limits;
    return linksOfPair.take(`${address} ${foldedEmail(email)}`) <= 0 && recipients.take(foldedEmail(email)) <= 0;
  }

  /** Throws RATE_LIMITED. */
  countSignUp(address: string): void {
    this.#count('signUps', address, 'new accounts from this IP address');
  }

  #count(counted: Counted, key: string, what: string): void {
    const retryAfterSeconds = this.#limits[counted].take(key);
    if (retryAfterSeconds > 0)
      throw new GraphError('RATE_LIMITED', `too many ${what}: try again in ${retryAfterSeconds} s`, {
        retryAfterSeconds,
      });
  }
}
