import { CommitSize } from '#schema/commit-size.ts';
import { UsageError } from '#server/config/usage-error.ts';
import type { SentGraph, SentRecord } from './import-records.ts';
import { RescuedFiles, type LeftOutFile } from '#server/modules/files/rescued-files.ts';
import { sendFileLines } from './send-files.ts';
import { LeftOutLines } from './left-out-lines.ts';
import { untilDatabaseFollows } from './wait-for-cluster.ts';
import { hidingPathsOf } from './groups/hiding-paths.ts';
import { inGroups } from './groups/order-groups.ts';
import { GroupSender } from './groups/send-groups.ts';
import type { StagedGraph } from './groups/staged-graph.ts';
import type { BatchAnswer, LineOperation, Sending } from './send-lines.ts';
import { eachInFlight, groupOf, inBatches, recordsOf } from './import-batches.ts';
import type { EntityWriter, GraphImport, ImportTarget } from './import-batches.ts';

/** Saved in the notes: what is imported into which cluster, and how many records of the file are done. */
interface Progress {
  readonly digest: string;
  readonly cluster: string;
  readonly options: string;
  readonly records: number;
  readonly commitIndex: number;
}

type WriterOf = (
  sending: Sending<ImportTarget>,
  of: { readonly begun: Progress; readonly files: RescuedFiles },
) => EntityWriter;

type Records = ReturnType<SentGraph['records']>;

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
  readonly #graph: SentGraph;
  readonly #of: GraphImport;
  readonly #begun: Progress;
  readonly #files: RescuedFiles;
  readonly #sending: Sending<ImportTarget>;
  readonly #writer: EntityWriter;
  /** Resolves when the progress of the last step is noted. */
  #noted = Promise.resolve();
  #sent = 0;
  commitIndex: number;
  readonly leftOut: LeftOutLines;
  readonly filesLeftOut: LeftOutFile[] = [];
  /** `changed`: they were there, and got the properties of the file. `replayed`: they are in batches that were imported before. */
  readonly entities = { created: 0, changed: 0, refused: 0, replayed: 0 };
  /** `refused`: also those of which the cluster refused an end. */
  readonly associations = { sent: 0, refused: 0, replayed: 0 };

  constructor(graph: SentGraph, of: GraphImport, writerOf: WriterOf) {
    const { source, options, target, notes } = of;
    const isExport = graph.ofExport !== null;
    this.#graph = graph;
    this.#of = of;
    this.#begun = beginOrGoOn(of);
    this.commitIndex = Math.max(this.#begun.commitIndex, isExport ? 0 : target.startIndex);
    this.leftOut = new LeftOutLines(source.leftOut, { header: graph.header, notes });
    this.#sending = {
      size: isExport ? undefined : new CommitSize(),
      columnTitle: graph.columnTitle,
      file: options.file,
      // Triggers would see half of a graph, such as a review whose loan comes later in the file.
      target: isExport && target.functions !== undefined ? { ...target, functions: 'skipped' } : target,
    };
    this.#files = new RescuedFiles(target.clients[0], (file) => {
      this.filesLeftOut.push(file);
      options.onNotice?.(`Left out: the file of ${file.address}: ${file.refusal ?? 'the export does not have it'}`);
    });
    this.#writer = writerOf(this.#sending, { begun: this.#begun, files: this.#files });
  }

  /** Records that an earlier import had done before it was interrupted. */
  get recordsDoneBefore(): number {
    return this.#begun.records;
  }

  async send(): Promise<void> {
    const [graph, writer, sending] = [this.#graph, this.#writer, this.#sending];
    const fileLines = graph.separateFiles?.();
    if (fileLines) await sendFileLines(sending.target.clients[0], this.#files, fileLines);
    const hiding = await hidingPathsOf(graph, this.#of);
    const sender = new GroupSender({
      writer,
      size: sending.size,
      hiding,
      notes: this.#of.notes,
      allowIncomplete: graph.isSeed !== true,
      skipsErrors: this.#of.options.skipErrors === true,
      onLeftOut: (record, cause) => this.#leaveOut(record, cause),
      onSent: (lines, answer) => this.#count(lines, answer),
    });
    using temporary = new DisposableStack();
    const ordered = hiding && (await inGroups(graph, { hiding, keys: writer, sending, temporary }));
    try {
      const grouped = ordered ? await this.#sendGroups(sender, ordered.staged, hiding.isOldestFirst) : 0;
      await this.#sendSteps(sender, ordered?.rest ?? graph.records(), grouped);
    } finally {
      // After a failure, too, the batches in flight are awaited and the progress is noted.
      await this.#noted;
    }
    for await (const entities of writer.lastEntities(graph)) await this.#sendSingly(sender, entities);
  }

  /** Entities get their ids, and so their order, in the order of the commits. A seed and an export keep it. */
  #clientsFor(isInOrder: boolean) {
    const { clients } = this.#sending.target;
    return isInOrder || this.#of.kinds === null ? [clients[0]] : clients;
  }

  /** Returns the number of their records. */
  async #sendGroups(sender: GroupSender, staged: StagedGraph, isOldestFirst: boolean): Promise<number> {
    const { target } = this.#sending;
    const clients = this.#clientsFor(isOldestFirst || staged.hasInnerEdges());
    const batches = inBatches(staged.groups(), target);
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
  async #sendSteps(sender: GroupSender, all: Records, before: number): Promise<void> {
    for await (const { records, seen } of this.#steps(all, before)) {
      await untilDatabaseFollows(this.#of.target.clients[0], this.commitIndex);
      await this.#sendSingly(sender, this.#writer.entitiesIn(records));
      await this.#noted;
      const associations = records.filter(({ kind }) => kind === 'edge');
      this.#sent += records.length - associations.length;
      this.#noted = this.#sendSingly(sender, associations).then(() => this.#note(seen));
      // A failure is thrown by the next step, or at the end.
      this.#noted.catch(() => {});
    }
  }

  /** Sends entities, or else associations, each as a group of its own. */
  #sendSingly(sender: GroupSender, records: readonly SentRecord[]): Promise<void> {
    const { target } = this.#sending;
    const clients = records[0]?.kind === 'node' ? this.#clientsFor(false) : target.clients;
    const batches = [...inBatches(records.map(groupOf), target)];
    return eachInFlight(clients, batches, async (groups, client) => {
      await sender.send(groups, client);
      // Entities are counted by their step, since some are only the ends of edges.
      if (records[0]?.kind !== 'edge') return;
      this.#sent += groups.length;
      this.#showProgress();
    });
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

  #showProgress(): void {
    const { stage, total } = this.#graph.progress;
    this.#of.options.onProgress({ stage, done: Math.min(this.#begun.records + this.#sent, total), total });
  }

  #leaveOut(record: SentRecord, cause: string): void {
    const { file, skipErrors } = this.#of.options;
    // An earlier import left an entity out, and this one may not leave out anything.
    if (skipErrors !== true)
      throw new UsageError(`${file}, line ${record.line}: ${cause}; --skip-errors goes on without such lines`);
    this.leftOut.add(record, cause);
    (record.kind === 'edge' ? this.associations : this.entities).refused += 1;
  }

  #count(lines: readonly LineOperation[], { index, isOld }: BatchAnswer): void {
    this.commitIndex = Math.max(this.commitIndex, index);
    for (const { record, operation } of lines) {
      if (record.kind === 'edge') this.associations.sent += 1;
      else this.entities['createEntity' in operation ? 'created' : 'changed'] += 1;
      if (isOld) (record.kind === 'edge' ? this.associations : this.entities).replayed += 1;
      else this.#of.written.add(record);
    }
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
