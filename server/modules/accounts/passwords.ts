import { argon2, randomBytes, timingSafeEqual, type Argon2Parameters } from 'node:crypto';
import { promisify } from 'node:util';
import { FairPool } from '#server/scheduling/fair-pool.ts';
import { GraphError } from '#server/graph/errors.ts';

/** What OWASP recommends at least for argon2id. It takes about 30 ms and 19 MiB. */
const cost = { memory: 19_456, passes: 2, parallelism: 1 } as const;
const saltBytes = 16;
const tagLength = 32;
const charactersMin = 8;
/** Long enough for every phrase. Hashing more would only cost time. */
const charactersMax = 256;
/** No spelling of a password has more UTF-16 units: a character decomposes into at most four, of at most two units each. */
const unitsMax = 8 * charactersMax;
/** Each hash takes its memory and a thread, usually of Node's pool, which also reads the disk. */
const hashes = new FairPool({
  all: 2,
  waiting: { max: 128, refusal: () => new GraphError('OVERLOADED', 'too many people sign in at this node: try again') },
});

/** Who waits for a hash. Clients take turns by their IP addresses. */
interface Client {
  readonly address: string;
}

/** Rejects with BAD_INPUT if the password is too short, too long or easy to guess. `name`: that of the account. */
export async function checkNewPassword(password: string, name: string): Promise<void> {
  const length = password.length > unitsMax ? password.length : Array.from(password).length;
  if (length < charactersMin || length > charactersMax)
    throw new GraphError('BAD_INPUT', `a password has ${charactersMin} to ${charactersMax} characters, not ${length}`);
  const plain = password.normalize('NFKC').trim().toLowerCase();
  if (plain === name.normalize('NFKC').toLowerCase())
    throw new GraphError('BAD_INPUT', 'the password is the name of the account: choose another one');
  if (isPattern(plain) || (await commonPasswords()).includes(plain))
    throw new GraphError('BAD_INPUT', 'this password is among the first that others would try: choose another one');
}

/** Whether the text repeats up to four characters, or runs along the alphabet or the digits. The list leaves such passwords out. */
function isPattern(text: string): boolean {
  if (text === '' || /^(.{1,4})\1+$/su.test(text)) return true;
  const runs = ['abcdefghijklmnopqrstuvwxyz', '01234567890123456789'];
  return runs.some((run) => run.includes(text) || Array.from(run).reverse().join('').includes(text));
}

/** The 49,000 most common ones, in small letters. Loaded when somebody chooses a password, since most nodes never need them. */
async function commonPasswords(): Promise<readonly string[]> {
  return (await import('@zxcvbn-ts/language-common/src/passwords.json', { with: { type: 'json' } })).default;
}

/** The hash in the PHC format: `$argon2id$v=19$m=19456,t=2,p=1$SALT$HASH`. */
export async function hashPassword(client: Client, password: string): Promise<string> {
  const nonce = randomBytes(saltBytes);
  const { memory, parallelism, passes } = cost;
  const tag = await hashed(client, password, { nonce, memory, parallelism, passes });
  return `$argon2id$v=19$m=${memory},t=${passes},p=${parallelism}$${unpaddedBase64(nonce)}$${unpaddedBase64(tag)}`;
}

/** Whether the password fits the stored hash. That is null without an account, which takes as long, so that nobody learns which accounts exist. */
export async function verifyPassword(client: Client, password: string, stored: string | null): Promise<boolean> {
  if (password === '' || password.length > unitsMax) return false;
  const parts = /^\$argon2id\$v=19\$m=(\d+),t=(\d+),p=(\d+)\$([\w+/]+)\$([\w+/]+)$/.exec(stored ?? '');
  const [, memory, passes, parallelism, salt = '', tag = ''] = parts ?? [];
  const found = await hashed(client, password, {
    nonce: parts === null ? Buffer.alloc(saltBytes) : Buffer.from(salt, 'base64'),
    memory: Number(memory ?? cost.memory),
    passes: Number(passes ?? cost.passes),
    parallelism: Number(parallelism ?? cost.parallelism),
  });
  const expected = parts === null ? Buffer.alloc(tagLength) : Buffer.from(tag, 'base64');
  return timingSafeEqual(found, expected) && parts !== null;
}

function unpaddedBase64(bytes: Buffer): string {
  return bytes.toString('base64').replaceAll('=', '');
}

function hashed(
  { address }: Client,
  password: string,
  options: Omit<Argon2Parameters, 'message' | 'tagLength'>,
): Promise<Buffer> {
  // Composed, so that it is the same on every keyboard.
  const message = Buffer.from(password.normalize('NFC'));
  return hashes.run(address, () => promisify(argon2)('argon2id', { ...options, message, tagLength }));
}
