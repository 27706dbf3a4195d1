import type { ModuleHost } from '#server/gateway/context/module-services.ts';
import { foldedName } from '#server/graph/person-names.ts';
import { foldedEmail } from '#server/graph/email.ts';
import { GraphError } from '#server/graph/errors.ts';
import { keyBytesMax } from '#server/graph/limits.ts';
import type { GatewayConfig } from '#server/gateway/gateway-config.ts';

export interface AccountLimitsOptions extends Pick<ModuleHost, 'rateLimit'> {
  readonly limits: Pick<GatewayConfig['limits'], 'signUpsPerHourMax'>;
}

/** The limits, each as a count within so many seconds. */
function openLimits({ limits, rateLimit }: AccountLimitsOptions) {
  return {
    attemptsFromAddress: rateLimit(50, 250),
    attemptsOfPair: rateLimit(10, 300),
    attemptsForAccount: rateLimit(100, 300),
    signUps: rateLimit(limits.signUpsPerHourMax, 3_600),
    links: rateLimit(30, 3_600),
    linksOfPair: rateLimit(5, 3_600),
    recipients: rateLimit(10, 3_600),
  };
}
type Limits = ReturnType<typeof openLimits>;

/** A link that the client at an IP address asks for. */
type AskedLink = Readonly<Record<'address' | 'email', string>>;

/** How often somebody may try a password, ask for a link or create an account. All threads of a node count together. */
export class AccountLimits {
  readonly #limits: Limits;

  constructor(options: AccountLimitsOptions) {
    this.#limits = openLimits(options);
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

  #count(counted: keyof Limits, key: string, what: string): void {
    const retryAfterSeconds = this.#limits[counted].take(key);
    if (retryAfterSeconds > 0)
      throw new GraphError('RATE_LIMITED', `too many ${what}: try again in ${retryAfterSeconds} s`, {
        retryAfterSeconds,
      });
  }
}
