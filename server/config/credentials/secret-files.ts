import { isUtf8 } from 'node:buffer';
import { decodeText, readBytes } from '#server/import-export/text/read-text-file.ts';
import { TextFileError } from '#server/import-export/text/text-file-error.ts';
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
  const bytes =
    file === null ? Buffer.from(origin.text.trim()) : source.orProblem(file, () => readSecretFile(file.text));
  if (bytes === null) return '';
  // If the bytes are not UTF-8, each becomes one character, so that different secrets stay different.
  const secret = bytes.toString(isUtf8(bytes) ? 'utf8' : 'latin1');
  if (secret.length < secretLengthMin)
    source.refuseSilently(origin, `it has ${secret.length} characters`, `a secret of at least ${secretLengthMin}`);
  return secret;
}

/**
 * The secret in a file: a text without the spaces around it, or else the bytes as they are. Throws TextFileError, also for UTF-16 without a
 * byte order mark, whose bytes would be another secret than its text.
 */
export function readSecretFile(file: string): Buffer {
  const content = readBytes(file);
  try {
    const text = decodeText(file, content);
    // Random bytes can look like a text in UTF-16, but not like one of ASCII characters.
    return isUtf8(content) || /^[\t\r\n -~]*$/.test(text) ? Buffer.from(text.trim()) : content;
  } catch (error) {
    if (error instanceof TextFileError && !isUtf8(content)) return content;
    throw error;
  }
}
