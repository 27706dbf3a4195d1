import { hash } from 'node:crypto';
import { TextFileError, type TextLocation } from '#server/import-export/text/text-file-error.ts';
import { clientRoles, type ClientRole, type Config } from '../config.ts';
import { type ConfigSource } from '../config-source.ts';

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

/** The first token of an operator in the file of tokens, if this process can read one. */
export function readOperatorToken(source: ConfigSource): string | null {
  const file = source.text('tokenFile');
  const text = (file && source.fileText(file, { isAscii: true })) ?? '';
  for (const found of text.split(/[\r\n]/).map(tokenIn))
    if (typeof found === 'object' && found?.role === 'operate') return found.token;
  return null;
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
  const refuse = (reason: string, location: TextLocation | null = null): void =>
    source.refuseFile(file, new TextFileError(file.text, reason, location), allowed);
  for (const [nth, line] of text.split(/\r\n|\n|\r/).entries()) {
    const found = tokenIn(line);
    if (typeof found === 'string') refuse(found, { line: nth + 1 });
    if (typeof found === 'string' || found === null) continue;
    const { role, token, name } = found;
    const digest = hash('sha256', token);
    if ((tokens.get(digest) ?? role) !== role)
      refuse('an earlier line gives this token another role', { line: nth + 1 });
    tokens.set(digest, role);
    if (name !== undefined) names.set(digest, name);
  }
  if (tokens.size === 0 && source.problems.length === problemsBefore) refuse('it holds no token');
  if (tokens.size > tokensMax) refuse(`it holds ${tokens.size} tokens; at most ${tokensMax} are allowed`);
  return { tokenRoles: tokens, tokenNames: names };
}

/**
 * The token of a line, or null if it has only a comment. That begins with a `#` after a space: within a token, `#` is a
 * part of it. Returns the error as a string if the line is invalid. It does not quote the line, because any part of it may be a secret.
 */
function tokenIn(line: string) {
  const [roleName, written, name, ...more] = line
    .replace(/(?<!\S)#.*/, '')
    .trim()
    .split(/\s+/);
  if (roleName === '') return null;
  const role = clientRoles.find((each) => each === roleName);
  if (role === undefined) return 'the first word is no role';
  if (written === undefined) return 'there is no token after the role';
  // Quotation marks belong to the file, as in a shell: no client can send one in a token (RFC 6750, 2.1).
  const token = written.replace(/^(["'])(.*)\1$/, '$2');
  if (token.length < tokenLengthMin) return 'the token is too short';
  if (token.includes('\uFFFD')) return 'the token is not in UTF-8';
  if (more.length > 0) return 'there are more than three words';
  if (name !== undefined && !namePattern.test(name)) return 'the third word is not the name of a client';
  return { role, token, name };
}
