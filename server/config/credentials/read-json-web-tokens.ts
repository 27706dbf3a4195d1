import { TextFileError } from '#server/import-export/text/text-file-error.ts';
import { parseJson } from '#server/import-export/text/parse-json.ts';
import { type Config } from '../config.ts';
import { type ConfigSource, type Given } from '../config-source.ts';
import { readSecretFile } from './secret-files.ts';

/** The length of the longest HMAC digest that is used for tokens, so that the key is never the weak part. */
const secretBytesMin = 64;
const keysMax = 100;

type Key = Readonly<Record<string, unknown>>;
type JsonWebTokens = NonNullable<Config['jsonWebTokens']>;

/** Which JSON Web Tokens are accepted: keys or a secret from a file, with issuer and audience. Null: none. */
export function readJsonWebTokens(source: ConfigSource): Config['jsonWebTokens'] {
  const keysFile = source.variable('INSTAFACE_JWT_JWKS_FILE');
  const secretFile = source.variable('INSTAFACE_JWT_SECRET_FILE');
  const issuer = source.variable('INSTAFACE_JWT_ISSUER');
  const audience = source.variable('INSTAFACE_JWT_AUDIENCE');
  const roleClaim = source.variable('INSTAFACE_JWT_ROLE_CLAIM');
  const rolePrefix = source.variable('INSTAFACE_JWT_ROLE_PREFIX');
  if ([keysFile, secretFile, issuer, audience, roleClaim, rolePrefix].every((given) => given === null)) return null;
  if (issuer === null || audience === null || (keysFile === null) === (secretFile === null)) {
    source.problems.push(
      'The variables INSTAFACE_JWT_… go together; allowed: one of INSTAFACE_JWT_JWKS_FILE and INSTAFACE_JWT_SECRET_FILE, and ' +
        'with it INSTAFACE_JWT_ISSUER and INSTAFACE_JWT_AUDIENCE; or none of them',
    );
    return null;
  }
  const key = keysFile === null ? readSecret(source, secretFile) : readKeys(source, keysFile);
  if (key === null) return null;
  return Object.freeze({
    key,
    issuer: issuer.text,
    audience: audience.text,
    roleClaim: roleClaim?.text ?? 'role',
    rolePrefix: rolePrefix?.text ?? '',
  });
}

function readSecret(source: ConfigSource, file: Given | null): JsonWebTokens['key'] | null {
  const secret = file === null ? null : source.orProblem(file, () => readSecretFile(file.text));
  if (file === null || secret === null) return null;
  if (secret.length >= secretBytesMin) return { kind: 'secret', secret };
  source.refuseSilently(file, `its secret has ${secret.length} bytes`, `at least ${secretBytesMin}`);
  return null;
}

/** Accepts public keys only. With a shared secret among them, a public key could be used as a secret; and private keys belong elsewhere. */
function readKeys(source: ConfigSource, file: Given): JsonWebTokens['key'] | null {
  const text = source.fileText(file);
  if (text === null) return null;
  const allowed = `a JSON Web Key Set of 1 to ${keysMax} public keys (RSA, EC or OKP)`;
  const keys = source.orProblem(file, () => keysOf(file.text, text), allowed);
  return keys === null ? null : { kind: 'keys', keys };
}

/** Keys of types that are not known here are left out (RFC 7517, 5). Throws TextFileError, which shows nothing of the keys. */
function keysOf(file: string, text: string): readonly Key[] {
  const value = parseJson(file, text);
  const keys = typeof value === 'object' && value !== null && 'keys' in value ? value.keys : null;
  if (!Array.isArray(keys)) throw new TextFileError(file, 'it has no list "keys"');
  if (keys.length === 0 || keys.length > keysMax) throw new TextFileError(file, `it has ${keys.length} keys`);
  for (const [nth, key] of keys.entries()) {
    const { kty, d } = (key ?? {}) as Key;
    if (kty === 'oct') throw new TextFileError(file, `key ${nth + 1} is a shared secret`);
    if (d !== undefined) throw new TextFileError(file, `key ${nth + 1} is a private key`);
  }
  const known = keys.filter((key: Key | null) => ['RSA', 'EC', 'OKP'].includes(String(key?.['kty'])));
  if (known.length === 0) throw new TextFileError(file, 'it has no key of a known type "kty"');
  return known as readonly Key[];
}
