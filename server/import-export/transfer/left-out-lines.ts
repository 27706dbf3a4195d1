import { appendFileSync, existsSync, readFileSync, writeFileSync } from 'node:fs';
import { UsageError } from '#server/config/usage-error.ts';
import type { DiskMap } from './disk-map.ts';
import type { SentRecord } from './import-records.ts';

const latestMax = 100_000;
/** In the notes of an import: it has begun the file of left-out lines. */
const begunKey = 'left-out';

/**
 * Writes the lines that an import leaves out to a separate file, each below a comment with the cause. Once its lines are corrected, that
 * file can be imported: it begins with the header of the original file, and imports skip comments. An import that was interrupted continues
 * the file, and counts the lines that it already has.
 */
export class LeftOutLines {
  readonly file: string;
  readonly #header: string | null;
  readonly #notes: DiskMap;
  /** The lines that were added last. A line may be refused twice, once for a person and once for their friendship, but is written once. */
  readonly #latest = new Set<number>();
  count = 0;

  constructor(file: string, { header, notes }: { readonly header: string | null; readonly notes: DiskMap }) {
    this.file = file;
    this.#header = header;
    this.#notes = notes;
    if (notes.get(begunKey) === null || !existsSync(file)) return;
    for (const [, line] of readFileSync(file, 'utf8').matchAll(/^# line (\d+): /gm)) this.#latest.add(Number(line));
    this.count = this.#latest.size;
  }

  add({ line, text = '' }: Pick<SentRecord, 'line' | 'text'>, cause: string): void {
    const isBegun = this.count > 0;
    if (this.#latest.has(line)) return;
    if (this.#latest.size >= latestMax) this.#latest.clear();
    this.#latest.add(line);
    this.count += 1;
    const entry = `# line ${line}: ${cause.replaceAll(/\s+/g, ' ')}\n${text}\n`;
    try {
      if (isBegun) appendFileSync(this.file, entry);
      else writeFileSync(this.file, `${this.#header === null ? '' : `${this.#header}\n`}${entry}`, { mode: 0o600 });
    } catch (error) {
      throw new UsageError(`${this.file}, for the lines that are left out, cannot be written: ${String(error)}`);
    }
    if (!isBegun) this.#notes.set(begunKey, '');
  }
}
