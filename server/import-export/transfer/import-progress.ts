import { GraphError } from '#server/client/client.ts';
import { UsageError } from '#server/config/usage-error.ts';
import type { GraphImport } from './import-batches.ts';
import type { SentGraph, SentRecord } from './import-records.ts';
import { LeftOutLines } from './left-out-lines.ts';
import { BatchRefused, lineRange, type LineOperation } from './send-lines.ts';

/** An import whose file is checked. */
export interface Sending extends GraphImport {
  readonly progress: ImportProgress;
}

/** Saved in the notes: what is imported into which cluster, and how many records of the file are done. */
interface Noted {
  readonly digest: string;
  readonly cluster: string;
  readonly options: string;
  readonly records: number;
  readonly commitIndex: number;
}

/** How far an import is, and what this run has written or left out. */
export class ImportProgress {
  readonly #of: GraphImport;
  readonly #bar: SentGraph['bar'];
  #sent = 0;
  /** The first and the last line that this run has written. Batches are sent in parallel, so lines between may be missing. */
  #range = { first: Infinity, last: 0 };
  /** The notes of an import that was interrupted; otherwise new ones. */
  readonly begun: Noted;
  readonly leftOut: LeftOutLines;
  /** `replayed`: they are in batches that were imported before. `refused`: also associations of which an end was refused. */
  readonly counts = { node: { written: 0, replayed: 0, refused: 0 }, edge: { written: 0, replayed: 0, refused: 0 } };
  commitIndex: number;

  constructor(of: GraphImport, { bar, header = null, isExport }: Omit<SentGraph, 'records'> = {}) {
    this.#of = of;
    this.#bar = bar;
    this.begun = beginOrGoOn(of);
    this.commitIndex = Math.max(this.begun.commitIndex, isExport ? 0 : of.target.startIndex);
    this.leftOut = new LeftOutLines(of.source.leftOut, { header, notes: of.notes });
  }

  /** Saves that so many records of the file are done. */
  note(records: number): void {
    this.#of.notes.set('progress', JSON.stringify({ ...this.begun, records, commitIndex: this.commitIndex }));
  }

  /** Moves the progress bar on by so many records. */
  advance(records: number): void {
    this.#sent += records;
    const bar = this.#bar;
    if (bar) this.#of.options.onProgress({ ...bar, done: Math.min(this.begun.records + this.#sent, bar.total) });
  }

  /** Throws UsageError unless the import skips errors. */
  leaveOut(record: SentRecord, cause: string): void {
    const { file, skipErrors } = this.#of.options;
    // An earlier import left an entity out, and this one may not leave out anything.
    if (skipErrors !== true)
      throw new UsageError(`${file}, line ${record.line}: ${cause}; --skip-errors goes on without such lines`);
    this.leftOut.add(record, cause);
    this.counts[record.kind].refused += 1;
  }

  /** `isOld`: the batch took effect before this import began, and was not executed again. */
  count(lines: readonly LineOperation[], { index, isOld }: { readonly index: number; readonly isOld: boolean }): void {
    this.commitIndex = Math.max(this.commitIndex, index);
    for (const { record } of lines) this.counts[record.kind][isOld ? 'replayed' : 'written'] += 1;
    const numbers = isOld ? [] : lines.map(({ record }) => record.line);
    this.#range = { first: Math.min(this.#range.first, ...numbers), last: Math.max(this.#range.last, ...numbers) };
  }

  /** Throws the error that has ended the run. Its message then says what was written. */
  fail(error: unknown): never {
    if (!(error instanceof GraphError || error instanceof UsageError)) throw error;
    const [{ node, edge }, { first, last }] = [this.counts, this.#range];
    // After another failure, such as a lost answer, a batch may have been committed.
    if (last === 0 && !(error instanceof BatchRefused && error.isCertain)) throw error;
    const lines = lineRange([first, last], 'among the lines');
    const written = `${node.written} entities and ${edge.written} associations from ${lines}, and they stay`;
    error.message += `${/[.!?]$/.test(error.message) ? '' : '.'} This run wrote ${last === 0 ? 'nothing' : written}.`;
    throw error;
  }
}

function beginOrGoOn({ source: { digest }, options: given, target: { cluster }, notes }: GraphImport): Noted {
  const { type = '', edge = '', from = '', to = '', id = '', columns = [] } = given;
  const options = [type, edge, from, to, ...(id === '' ? [] : [`id ${id}`]), ...columns].join('\n');
  const begun = { digest, cluster, options, records: 0, commitIndex: 0 };
  const noted = JSON.parse(notes.get('progress') ?? 'null') as Partial<Noted> | null;
  if (noted?.digest === digest && noted.cluster === cluster && noted.options === options) return { ...begun, ...noted };
  notes.clear();
  return begun;
}
