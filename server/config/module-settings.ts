/** The settings of the modules (`server/modules`). Every command reads them, so they are apart from the code of the modules. */

export interface ModuleSwitches {
  /** Whether the built-in users and statuses are part of the schema. */
  readonly social: boolean;
  /** Whether people have accounts with passwords. Absent: they do not. */
  readonly accounts?: true;
}

export const switchVariables = { accounts: 'INSTAFACE_ACCOUNTS', social: 'INSTAFACE_SOCIAL' } as const;
export type SwitchName = keyof typeof switchVariables;

/** Each gives the text that its variable takes. */
export const switchFlags = [
  { flag: '--no-social', about: 'as @noSocial in the schema: without the built-in users and statuses', text: '0' },
  { flag: '--accounts', about: 'as @accounts in the schema: people create accounts, and sign in', text: '1' },
] as const;

export const moduleLimits = {
  signUpsPerHourMax: {
    fallback: 30,
    min: 0,
    max: 1_000_000,
    about: 'new accounts from one IP address; beyond it RATE_LIMITED; 0: no limit',
  },
  picturesPerHourMax: {
    fallback: 60,
    min: 0,
    max: 1_000_000,
    about: 'pictures from one person with an account; beyond it RATE_LIMITED; 0: no limit',
  },
  unusedUploadBytesMax: {
    fallback: 512 * 2 ** 20,
    min: 0,
    max: 2 ** 40,
    about: 'files that one client has sent and not used; beyond it LIMIT_EXCEEDED; 0: no limit',
  },
} as const;

/** A flag or a variable overrides what the schema has `stated`. */
export function readSwitches(
  source: { isOn(name: SwitchName, fallback: boolean, allowed?: string): boolean },
  stated: ModuleSwitches,
): ModuleSwitches {
  return {
    ...(source.isOn('accounts', stated.accounts === true) && { accounts: true }),
    social: source.isOn('social', stated.social, '1 or 0 (without users and statuses)'),
  };
}

/** The variables that give another process the same switches, whatever its schema states by then. */
export function variablesOfSwitches({ accounts, social }: ModuleSwitches): Readonly<Record<string, string>> {
  return { [switchVariables.social]: social ? '1' : '0', [switchVariables.accounts]: accounts ? '1' : '0' };
}

/** Why the secret of the cluster cannot sign the tokens of people. Null: it can. `secret` null: none was given. */
export function signingSecretProblem(
  secret: string | null,
  { isPublic }: { readonly isPublic: boolean },
): string | null {
  const name = 'INSTAFACE_CLUSTER_SECRET (or …_FILE)';
  if (secret === null)
    return `${name} is missing; needed for accounts, since the nodes sign the tokens of people with it`;
  const weakness = isPublic && secret !== '' ? weaknessOf(secret) : null;
  return (
    weakness &&
    `${name} is too weak for accounts beyond loopback: ${weakness}, and whoever guesses it can act as anybody; ` +
      `allowed: a random string of at least ${signingSecretLengthMin} characters, as \`openssl rand -hex 16\` prints one`
  );
}

/** 128 bits in hexadecimal digits. */
const signingSecretLengthMin = 32;
const distinctCharactersMin = 8;
/** That of `server/operations/secrets`, with which `docker-compose.yml` starts. */
const exampleSecret = 'of-this-machine-alone-cluster-secret';

/**
 * Why a secret is too weak to sign the tokens of accounts; null if it is not. Every visitor can get a signed challenge, and try secrets against it on their
 * own machine.
 */
function weaknessOf(secret: string): string | null {
  if (secret.includes(exampleSecret)) return 'it is the public example';
  if (secret.length < signingSecretLengthMin) return `it has ${secret.length} characters`;
  // A text that repeats itself is found again in two copies of it.
  const isRepetition = `${secret}${secret}`.indexOf(secret, 1) < secret.length;
  return isRepetition || new Set(secret).size < distinctCharactersMin ? 'it repeats itself' : null;
}
