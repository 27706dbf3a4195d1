import { createHash } from 'node:crypto';
import { isUtf8 } from 'node:buffer';
import { TextFileError } from '#server/files/text/text-file-error.ts';
import { parseJson } from '#server/files/text/parse-json.ts';
import { readBytes } from '#server/files/text/read-text-file.ts';
import type { TextLocation } from '#server/files/text/text-file-error.ts';
import type { Log } from '#server/observability/logger.ts';
import { decodeText, UndecodableBytes } from '#server/files/text/text-encoding.ts';
import { clientRoles, type ClientRole, type Config } from './config.ts';
import { watchFiles, type ConfigSource, type Given, type ConfigInput } from './config-source.ts';

const tokenLengthMin = 20;
const tokensMax = 10_000;
const allowed = `on each line \`role token\`, or \`role token name\`; roles: ${clientRoles.join(', ')}; a token has at least ${tokenLengthMin} characters, a name only letters, digits, ".", "_" and "-"`;

/** The name is written to the replicated log with each mutation whose idempotency key the client chose. */
const namePattern = /^[\w.-]{1,40}$/;

/** The owner of the idempotency keys of `up`, which has another token at each start. */
const upName = 'instaface-up';

/** The tokens of clients: those of the file, and that of the `up` which started this node, for its own clients (only a digest). */
export function readTokens(source: ConfigSource): Pick<Config, 'tokenRoles' | 'tokenNames'> {
  const given = source.variable('INSTAFACE_UP_TOKEN_SHA256');
  const read = readTokenFile(source);
  if (given === null) return read;
  if (!/^[0-9a-f]{64}$/.test(given.text)) source.refuseSilently(given, 'it is not a digest', '64 hexadecimal digits');
  return {
    tokenRoles: new Map([...(read.tokenRoles ?? []), [given.text, 'operate']]),
    tokenNames: new Map([...(read.tokenNames ?? []), [given.text, upName]]),
  };
}

/**
 * Reads the file of tokens. It has a line `role token` or `role token name` for each token; `#` begins a comment. Only digests are kept. A
 * client with a name keeps its idempotency keys when its token is replaced. `tokenRoles` is null without a file.
 */
function readTokenFile(source: ConfigSource): Pick<Config, 'tokenRoles' | 'tokenNames'> {
  const file = source.text('tokenFile');
  const text = file === null ? null : source.fileText(file, { isAscii: true });
  if (file === null || text === null) return { tokenRoles: null };
  const tokens = new Map<string, ClientRole>();
  const names = new Map<string, string>();
  const problemsBefore = source.problems.length;
  const refuse = (reason: string, place: TextLocation | null = null): void =>
    source.refuseFile(file, new TextFileError(file.text, reason, place), allowed);
  for (const [place, line] of text.split(/\r\n|\n|\r/).entries()) {
    const forms = formsOf(line).map(tokenIn);
    const found = forms.find((form) => typeof form === 'object');
    if (found === undefined) {
      if (typeof forms[0] === 'string') refuse(forms[0], { line: place + 1 });
      continue;
    }
    const { role, token, name } = found;
    const digest = createHash('sha256').update(token).digest('hex');
    if ((tokens.get(digest) ?? role) !== role)
      refuse('an earlier line gives this token another role', { line: place + 1 });
    tokens.set(digest, role);
    if (name !== undefined) names.set(digest, name);
  }
  if (tokens.size === 0 && source.problems.length === problemsBefore) refuse('it holds no token');
  if (tokens.size > tokensMax) refuse(`it holds ${tokens.size} tokens; at most ${tokensMax} are allowed`);
  return { tokenRoles: tokens, tokenNames: names };
}

/**
 * The line without its comment, which begins with a `#` after a space: within a token, `#` is a part of it. Second, the line up to any `#`, for
 * files with a comment right after the last word.
 */
function formsOf(line: string): readonly string[] {
  const forms = [line.replace(/(?<!\S)#.*/, ''), line.replace(/#.*/, '')].map((form) => form.trim());
  return [...new Set(forms)].filter((form) => form !== '');
}

/** Returns the error as a text if the line is invalid. The text does not quote the line, because any part of it may be a secret. */
function tokenIn(line: string) {
  const [roleName, written, name, ...more] = line.split(/\s+/);
  const role = clientRoles.find((each) => each === roleName);
  if (role === undefined) return 'the first word is no role';
  if (written === undefined) return 'there is no token after the role';
  // Quotation marks belong to the file, as in a shell: no client can send one in a token (RFC 6750, 2.1).
  const token = written.replace(/^(["'])(.*)\1$/, '$2');
  if (token.length < tokenLengthMin) return 'the token is too short';
  if (more.length > 0) return 'there are more than three words';
  if (name !== undefined && !namePattern.test(name)) return 'the third word is not the name of a client';
  return { role, token, name };
}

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
  const content = file === null ? null : source.orProblem(file, () => readBytes(file.text));
  if (file === null || content === null) return null;
  const secret = secretIn(content);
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
  for (const [place, key] of keys.entries()) {
    const { kty, d } = (key ?? {}) as Key;
    if (kty === 'oct') throw new TextFileError(file, `key ${place + 1} is a shared secret`);
    if (d !== undefined) throw new TextFileError(file, `key ${place + 1} is a private key`);
  }
  const known = keys.filter((key: Key | null) => ['RSA', 'EC', 'OKP'].includes(String(key?.['kty'])));
  if (known.length === 0) throw new TextFileError(file, 'it has no key of a known type "kty"');
  return known as readonly Key[];
}

export type Credentials = Pick<Config, 'tokenRoles' | 'tokenNames' | 'jsonWebTokens'>;

/** Watches the files of tokens and keys: an issuer may change its keys, and an operator may revoke a token. */
export function watchCredentials(options: {
  readonly input: ConfigInput;
  readonly config: Credentials;
  readonly log: Pick<Log, 'info' | 'warn'>;
  readonly onChange: (credentials: Credentials) => void;
}): () => void {
  const { input, config, log, onChange } = options;
  const { tokenRoles, tokenNames, jsonWebTokens } = config;
  // Whether tokens are needed at all is decided at the start.
  if (tokenRoles === null && jsonWebTokens === null) return () => {};
  return watchFiles<Credentials>({
    input,
    log,
    values: { tokenRoles, ...(tokenNames === undefined ? {} : { tokenNames }), jsonWebTokens },
    read: (source) => ({ ...readTokens(source), jsonWebTokens: readJsonWebTokens(source) }),
    onChange: (credentials) => {
      log.info({ tokens: credentials.tokenRoles?.size ?? 0 }, 'the accepted tokens were replaced');
      onChange(credentials);
    },
    refusal: 'invalid token file; the previous tokens stay valid',
  });
}

const secretLengthMin = 16;

/** The secret that all nodes share: from the environment, or from a file that it names. Empty when there is none. */
export function readClusterSecret(source: ConfigSource): string {
  const given = source.variable('INSTAFACE_CLUSTER_SECRET');
  const file = source.variable('INSTAFACE_CLUSTER_SECRET_FILE');
  if (given !== null && file !== null) {
    source.problems.push(
      'INSTAFACE_CLUSTER_SECRET and INSTAFACE_CLUSTER_SECRET_FILE are both given; allowed: one of them',
    );
    return '';
  }
  const origin = given ?? file;
  if (origin === null) return '';
  const content = file === null ? Buffer.from(origin.text) : source.orProblem(file, () => readBytes(file.text));
  if (content === null) return '';
  const bytes = secretIn(content);
  // If the bytes are not UTF-8, each becomes one character, so that different secrets stay different.
  const secret = bytes.toString(isUtf8(bytes) ? 'utf8' : 'latin1');
  if (secret.length < secretLengthMin)
    source.refuseSilently(origin, `it has ${secret.length} characters`, `a secret of at least ${secretLengthMin}`);
  return secret;
}

/** The secret in a file: a text without the spaces around it, in UTF-8 or UTF-16; else the bytes as they are. */
function secretIn(content: Buffer): Buffer {
  const text = decoded(content);
  // Random bytes can look like a text in UTF-16, but not like one of ASCII characters.
  if (text !== null && /^[\t\r\n -~]*$/.test(text)) return Buffer.from(text.trim());
  return isUtf8(content) ? Buffer.from(content.toString('utf8').trim()) : content;
}

function decoded(content: Buffer): string | null {
  try {
    return decodeText(content);
  } catch (error) {
    if (error instanceof UndecodableBytes) return null;
    throw error;
  }
}
