/** The size in which backups and exports hold a file. */
export const partBytes = 2 ** 20;

/** Joins small parts until they have `bytesMin`. It yields at least once. */
export async function* inParts(parts: AsyncIterable<Uint8Array>, bytesMin = partBytes): AsyncGenerator<Buffer> {
  let waiting: Uint8Array[] = [];
  let bytes = 0;
  for await (const part of parts) {
    if (bytes >= bytesMin) {
      yield Buffer.concat(waiting);
      [waiting, bytes] = [[], 0];
    }
    waiting.push(part);
    bytes += part.length;
  }
  yield Buffer.concat(waiting);
}
