import { isUtf8 } from 'node:buffer';
import { readBytes } from '#server/import-export/text/read-text-file.ts';
import { decodeText, UndecodableBytes } from '#server/import-export/text/text-encoding.ts';
import { type ConfigSource } from '../config-source.ts';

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
export function secretIn(content: Buffer): Buffer {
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
