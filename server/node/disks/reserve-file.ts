import { randomBytes } from 'node:crypto';
import { appendFileSync, statSync, truncateSync } from 'node:fs';

/** The reserve is freed in parts, because whatever has filled the disk will also take what the node leaves of a part. */
export const reserveParts = 16;

/**
 * A file that only holds space on a disk. A node needs some space even to serve reads: at each start, it writes a segment of its log, its
 * vote and its claim of the database.
 */
export class ReserveFile {
  readonly #path: string;
  readonly #partBytes: number;

  constructor(path: string, bytes: number) {
    this.#path = path;
    this.#partBytes = Math.floor(bytes / reserveParts);
  }

  get missingBytes(): number {
    return Math.max(0, this.#partBytes * reserveParts - this.#bytes);
  }

  /** Frees one part. Returns false if only `keptParts` are left. */
  release(keptParts: number): boolean {
    const [bytes, keptBytes] = [this.#bytes, keptParts * this.#partBytes];
    if (bytes <= keptBytes) return false;
    try {
      truncateSync(this.#path, Math.max(keptBytes, bytes - this.#partBytes));
      return true;
    } catch {
      // A file system that copies on write may need space even for this.
      return false;
    }
  }

  /** Writes what is missing. Throws the error of the file system. */
  fill(): void {
    // Zeros would take no space on a disk that compresses.
    for (let missing = this.missingBytes; missing > 0; missing -= this.#partBytes)
      appendFileSync(this.#path, randomBytes(Math.min(missing, this.#partBytes)), { mode: 0o600 });
  }

  get #bytes(): number {
    try {
      return statSync(this.#path).size;
    } catch {
      return 0;
    }
  }
}
