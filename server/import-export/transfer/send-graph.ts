import { CommitSize } from '#schema/commit-size.ts';
import type { Client } from '#server/client/client.ts';
import { UsageError } from '#server/config/usage-error.ts';
import type { AssociationRecord, CheckedGraph, SentRecord } from './import-records.ts';
import { RescuedFiles, type LeftOutFile } from '#server/modules/files/rescued-files.ts';
import { sendFileLines } from './send-files.ts';
import { LeftOutLines } from './left-out-lines.ts';
import { untilDatabaseFollows } from './wait-for-cluster.ts';
import { CopiedEntities, NamedEntities } from './entity-writers.ts';
import type { EntityNames } from './entity-names.ts';
import { checkExportFits } from './export-fit.ts';
import { associationOperation, missingEnd } from './foreign-keys.ts';
import { hidingPathsOf, type HidingPaths } from './groups/hiding-paths.ts';
import { inGroups } from './groups/order-groups.ts';
import { GroupSender, recordsOf, sizeOf } from './groups/send-groups.ts';
import type { StagedGraph } from './groups/staged-graph.ts';
import {
  sendLines,
  type BatchAnswer,
  type LineOperation,
  type Sending,
} from '#server/import-export/seed/send-lines.ts';
import { batchesOf, eachInFlight, inBatches, keyOfContent } from './import-batches.ts';
import type { EntityWriter, FindEnds, GraphImport, ImportTarget } from './import-batches.ts';

/** Saved in the notes: what is imported into which cluster, and how many records of the file are done. */
interface Progress {
  readonly digest: string;
  readonly cluster: string;
  readonly options: string;
  readonly records: number;
  readonly commitIndex: number;
}

type Records = ReturnType<CheckedGraph['records']>;

/** The number of records in a step. The progress is noted after each step. */
const recordsPerStep = 10_000;
/** A step ends earlier if its records have long texts, because all of them are in memory. */
const charactersPerStep = 2 ** 22;

/**
 * Sends the records of a file, step by step: first the entities of a step, then its associations, which may still be in flight when the next
 * step begins. The progress is noted when all of a step is acknowledged. An import that was interrupted goes on there. Batches that it sends
 * again have the same idempotency keys, and take no effect. Records that belong into one commit are sent before all others, in groups.
 */
export class GraphSender {
  readonly #graph: CheckedGraph;
  readonly #of: GraphImport;
  readonly #begun: Progress;
  readonly #files: RescuedFiles;
  readonly #sending: Sending<ImportTarget>;
  /** Resolves when the progress of the last step is noted. */
  #noted = Promise.resolve();
  #commitIndex: number;
  #sent = 0;
  readonly entities: EntityWriter;
  readonly leftOut: LeftOutLines;
  readonly filesLeftOut: LeftOutFile[] = [];
  associations = 0;
  /** Associations that the cluster refused, or of which it refused an end. */
  refused = 0;
  /** Associations in batches that were imported before. */
  replayed = 0;

  constructor(graph: CheckedGraph, of: GraphImport, names: EntityNames, jobType: string | null) {
    const { source, options, target, notes, kinds } = of;
    this.#graph = graph;
    this.#of = of;
    this.#begun = beginOrGoOn(of);
    this.#commitIndex = this.#begun.commitIndex;
    this.leftOut = new LeftOutLines(source.leftOut, { header: graph.header, notes });
    const onRefused = (line: LineOperation, cause: string): void => this.leftOut.add(line, cause);
    // Triggers would see half of a graph, such as a review whose loan comes later in the file.
    const isSkipping = kinds === null && target.functions !== undefined;
    this.#sending = {
      size: kinds === null ? undefined : new CommitSize(),
      columnTitle: graph.columnTitle,
      file: options.file,
      target: isSkipping ? { ...target, functions: 'skipped' } : target,
      onRefused: options.skipErrors === true ? onRefused : null,
    };
    const { ofExport } = graph;
    const { clients, cluster } = target;
    const fit = { file: options.file, client: clients[0], cluster, skipsErrors: options.skipErrors === true };
    const checkFit = async (): Promise<void> => (ofExport === null ? undefined : checkExportFits(graph, ofExport, fit));
    this.#files = new RescuedFiles(clients[0], (file) => {
      this.filesLeftOut.push(file);
      options.onNotice?.(`Left out: the file of ${file.address}: ${file.refusal ?? 'the export does not have it'}`);
    });
    this.entities =
      kinds === null
        ? new CopiedEntities(this.#sending, { notes, begun: this.#begun, files: this.#files, checkFit, jobType })
        : new NamedEntities(kinds, this.#sending, names);
  }

  /** Records that an earlier import had done before it was interrupted. */
  get recordsDoneBefore(): number {
    return this.#begun.records;
  }

  get commitIndex(): number {
    return Math.max(this.#commitIndex, this.entities.commitIndex);
  }

  async send(): Promise<void> {
    try {
      await this.#sendAll();
    } finally {
      // After a failure, too, the batches in flight are awaited and the progress is noted.
      await this.#noted;
    }
    await this.entities.finish(this.#graph);
  }

  async #sendAll(): Promise<void> {
    const fileLines = this.#graph.separateFiles?.();
    if (fileLines) await sendFileLines(this.#of.target.clients[0], this.#files, fileLines);
    const hiding = await hidingPathsOf(this.#graph, this.#of);
    if (hiding === null) return this.#sendSteps(this.#graph.records(), 0);
    const { staged, rest } = await inGroups(this.#graph, { hiding, keys: this.entities, sending: this.#sending });
    try {
      await this.#sendSteps(rest, await this.#sendGroups(staged, hiding));
    } finally {
      staged.close();
    }
  }

  /** Returns the number of their records. */
  async #sendGroups(staged: StagedGraph, hiding: HidingPaths): Promise<number> {
    const { target } = this.#sending;
    const sender = new GroupSender({
      writer: this.entities,
      size: this.#sending.size,
      hiding,
      notes: this.#of.notes,
      onLeftOut: (record, cause) => this.#leaveOut(record, cause),
      onSent: (count, answer) => this.#countAssociations(count, answer),
    });
    const isInOrder = this.#graph.ofExport !== null || hiding.isOldestFirst || staged.hasInnerEdges();
    const clients = isInOrder ? [target.clients[0]] : target.clients;
    const batches = inBatches(staged.groups(), target, sizeOf);
    for (let seen = 0; ;) {
      const step = clients.map(() => batches.next()).flatMap(({ done, value }) => (done ? [] : [value]));
      const count = step.flat().flatMap(recordsOf).length;
      if (count === 0) return seen;
      seen += count;
      if (seen <= this.#begun.records) continue;
      await untilDatabaseFollows(target.clients[0], this.commitIndex);
      await eachInFlight(clients, step, (groups, client) => sender.send(groups, client));
      this.#sent += count;
      this.#note(seen);
    }
  }

  /** `before`: the number of records that come before these. */
  async #sendSteps(all: Records, before: number): Promise<void> {
    const { target } = this.#of;
    for await (const { records, seen } of this.#steps(all, before)) {
      await untilDatabaseFollows(target.clients[0], this.commitIndex);
      const endsOf = await this.entities.write(records);
      const lines = records.flatMap((record) => (record.kind === 'edge' ? this.#lineOf(record, endsOf(record)) : []));
      this.#sent += records.length - lines.length;
      await this.#noted;
      const send = (batch: readonly LineOperation[], client: Client): Promise<void> =>
        this.#sendAssociations(batch, client);
      this.#noted = eachInFlight(target.clients, batchesOf(lines, this.#sending.target), send).then(() =>
        this.#note(seen),
      );
      // A failure is thrown by the next step, or at the end.
      this.#noted.catch(() => {});
    }
  }

  /** `seen`: how many records of the file there are up to the end of the step. */
  async *#steps(
    all: Records,
    before: number,
  ): AsyncGenerator<{ readonly records: readonly SentRecord[]; readonly seen: number }> {
    let step: SentRecord[] = [];
    let characters = 0;
    let seen = before;
    for await (const some of all) {
      for (const record of some) {
        const isFull = step.length === recordsPerStep || characters >= charactersPerStep;
        // If entities come first, as in an export, they are noted before their associations are sent.
        if (isFull || (record?.kind === 'edge' && step[0]?.kind === 'node')) {
          yield { records: step, seen };
          step = [];
          characters = 0;
        }
        seen += 1;
        if (seen <= this.#begun.records || record === null) continue;
        if (record.kind === 'unread') this.leftOut.add(record, record.cause);
        else {
          step.push(record);
          characters += lengthOf(record);
        }
      }
    }
    yield { records: step, seen };
  }

  #note(records: number): void {
    const progress: Progress = { ...this.#begun, records, commitIndex: this.commitIndex };
    this.#of.notes.set('progress', JSON.stringify(progress));
    this.#showProgress();
  }

  #lineOf(edge: AssociationRecord, { from, to }: ReturnType<FindEnds>): readonly LineOperation[] {
    if (from !== undefined && to !== undefined) return [{ ...edge, operation: associationOperation(edge, from, to) }];
    this.#leaveOut(edge, missingEnd(from === undefined ? { to: edge.to } : edge));
    return [];
  }

  #leaveOut(record: SentRecord, cause: string): void {
    const { file, onRefused } = this.#sending;
    // An earlier import left an entity out, and this one may not leave out anything.
    if (onRefused === null)
      throw new UsageError(`${file}, line ${record.line}: ${cause}; --skip-errors goes on without such lines`);
    this.leftOut.add(record, cause);
    if (record.kind === 'edge') this.refused += 1;
    else this.entities.refused += 1;
  }

  async #sendAssociations(lines: readonly LineOperation[], client: Client): Promise<void> {
    // Foreign keys replace what others may have changed since an earlier import, like the other values of their rows.
    const again = this.#graph.foreignKeys.length === 0 ? '' : `:${this.#of.target.startIndex}`;
    const answer = await sendLines(client, { lines, keyOf: (sent) => `${keyOfContent(sent)}${again}` }, this.#sending);
    this.#countAssociations(lines.length, answer);
    this.#sent += lines.length;
    this.#showProgress();
  }

  #countAssociations(count: number, { index, refused, isOld }: BatchAnswer): void {
    this.#commitIndex = Math.max(this.#commitIndex, index);
    this.associations += count;
    this.refused += refused;
    if (isOld) this.replayed += count - refused;
  }

  #showProgress(): void {
    const { stage, total } = this.#graph.progress;
    this.#of.options.onProgress({ stage, done: Math.min(this.#begun.records + this.#sent, total), total });
  }
}

/** The notes of an import that was interrupted; otherwise new ones. */
function beginOrGoOn({ source, options, target, notes }: GraphImport): Progress {
  const { type = '', edge = '', from = '', to = '', id = '', columns = [] } = options;
  const begun: Progress = {
    digest: source.digest,
    cluster: target.cluster,
    options: [type, edge, from, to, ...(id === '' ? [] : [`id ${id}`]), ...columns].join('\n'),
    records: 0,
    commitIndex: 0,
  };
  const noted = JSON.parse(notes.get('progress') ?? 'null') as Partial<Progress> | null;
  if (noted?.digest === begun.digest && noted.cluster === begun.cluster && noted.options === begun.options)
    return { ...begun, ...noted };
  notes.clear();
  return begun;
}

/** The characters of its texts, without short values. */
function lengthOf({ text, properties }: SentRecord): number {
  if (text !== undefined) return text.length;
  return Object.values(properties ?? {}).reduce<number>(
    (length, value) => length + (typeof value === 'string' ? value.length : 0),
    0,
  );
}
