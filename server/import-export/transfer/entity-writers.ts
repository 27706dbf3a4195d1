import { hash, randomUUID } from 'node:crypto';
import { LRUCache } from 'lru-cache';
import { CommitSize } from '#schema/commit-size.ts';
import type { Client } from '#server/client/client.ts';
import { nameOfLine } from '#server/import-export/formats/graph-record.ts';
import { RescuedFiles, type LeftOutFile } from '#server/modules/files/rescued-files.ts';
import { withNewIds } from '#server/modules/import-marks/new-ids.ts';
import type { ForeignGraph } from './foreign-graph.ts';
import { adviceOnConflict, checkExportFits } from './export-fit.ts';
import { keyWithoutSpaces, newKeyOf, type EntityNames, type Name } from './find/entity-names.ts';
import { chunks, lookUpsPerRequest, readEntities } from './find/look-up.ts';
import type { ExportedGraph } from './graph-file.ts';
import { eachInFlight, operationsPerBatchMax } from './import-batches.ts';
import type { Sending } from './import-progress.ts';
import type { AssociationRecord, EntityRecord, SentRecord } from './import-records.ts';
import { sendInlineFiles } from './send-files.ts';
import { sendLines, type LineBatch, type LineOperation } from './send-lines.ts';

/** Finds the entities that the names in a file stand for, and writes them. Each format has such a writer. */
export abstract class EntityWriter {
  readonly of: Sending;
  readonly #size = new CommitSize();
  /** Whether entities are sent one batch at a time. They get their ids, and so their order, in the order of the commits. */
  readonly keepsOrder: boolean = true;

  constructor(of: Sending) {
    this.of = of;
  }

  /** The functions of an app have 100 ms for all entities of a commit, so they get smaller batches. */
  get operationsPerBatch(): number {
    return this.of.target.hasFunctions ? 100 : operationsPerBatchMax;
  }

  /** The size of commits. It shrinks after a batch was too heavy. */
  get size(): CommitSize {
    return this.#size;
  }

  /** A string that only this entity of the file has. */
  keyOf({ name }: EntityRecord): string {
    return name;
  }

  keysOfEnds({ from, to }: AssociationRecord): Readonly<Record<'from' | 'to', string>> {
    return { from, to };
  }

  /** The entities to write before the associations among these records. */
  entitiesIn(records: readonly SentRecord[]): readonly EntityRecord[] {
    return records.filter((record) => record.kind === 'node');
  }

  /** Whether this import wrote it before an interruption, and must not write it again. */
  isWritten(_entity: EntityRecord): boolean {
    return false;
  }

  /** The ids of the existing entities that these records hold or name, by their keys. `latest`: a client that reads what others have just created. */
  abstract find(records: readonly SentRecord[], latest?: Client): Promise<ReadonlyMap<string, string>>;
  /** Creates the entity, or changes the one with this id. Null: there is nothing to change. */
  abstract operationOf(entity: EntityRecord, id: string | undefined): object | null;
  /** Sends a batch, and notes the ids of its new entities. Throws BatchRefused. */
  abstract commit(lines: readonly LineOperation[], client: Client): Promise<void>;

  protected async send(batch: LineBatch, client: Client) {
    const answer = await sendLines(client, batch, this.of);
    this.of.progress.count(batch.lines, answer);
    return answer;
  }
}

/** The same operations have the same key: sent again, they take no effect. */
function keyOfContent(lines: readonly LineOperation[]): string {
  return `import:${hash('sha256', JSON.stringify(lines.map(({ operation }) => operation)), 'base64url')}`;
}

/** How many names are remembered with their ids. Each takes some 100 bytes. */
const namesMax = 500_000;

/** Finds the entities that a file names, and creates missing ones. Only the latest names are in memory; the cluster has the others. */
export class NamedEntities extends EntityWriter {
  readonly #graph: ForeignGraph;
  readonly #names: EntityNames;
  /** With `max` instead of a size, even a small import would allocate all entries. */
  readonly #ids = new LRUCache<string, string>({ maxSize: namesMax, sizeCalculation: () => 1 });
  override readonly keepsOrder = false;
  created = 0;
  /** How many entities were there already, and have got other values. */
  changed = 0;

  constructor(of: Sending, graph: ForeignGraph, names: EntityNames) {
    super(of);
    this.#graph = graph;
    this.#names = names;
  }

  override keyOf(entity: EntityRecord): string {
    return this.#keyOf(this.#nameOf(entity));
  }

  override keysOfEnds(edge: AssociationRecord) {
    const [from, to] = this.#endsOf(edge);
    return { from: this.#keyOf(from), to: this.#keyOf(to) };
  }

  /** Each entity once, with all its properties. Ends of edges are among them, unless they have no key or require an association. */
  override entitiesIn(records: readonly SentRecord[]): readonly EntityRecord[] {
    const entities = new Map<string, EntityRecord>();
    for (const record of records) {
      if (record.kind === 'node') {
        const key = this.keyOf(record);
        const known = entities.get(key);
        entities.set(key, { ...known, ...record, properties: { ...known?.properties, ...record.properties } });
      } else if (record.foreignKey === undefined)
        for (const { kind, name } of this.#endsOf(record)) {
          const key = this.#keyOf({ kind, name });
          if (kind.isKeyless || kind.required.length > 0 || this.#ids.has(key) || entities.has(key)) continue;
          const { line, text } = record;
          entities.set(key, { kind: 'node', line, text, type: kind.type, name, properties: null });
        }
    }
    return [...entities.values()];
  }

  async find(records: readonly SentRecord[], latest?: Client): Promise<ReadonlyMap<string, string>> {
    const ids = new Map<string, string>();
    const unknown = new Map<string, Name>();
    for (const record of records)
      for (const name of record.kind === 'node' ? [this.#nameOf(record)] : this.#endsOf(record)) {
        const key = this.#keyOf(name);
        const id = this.#ids.get(key);
        if (id === undefined) unknown.set(key, name);
        else ids.set(key, id);
      }
    const clients = latest === undefined ? this.of.target.clients : [latest];
    await eachInFlight(clients, chunks([...unknown.values()], lookUpsPerRequest), async (names, client) => {
      const found = await this.#names.lookUp(client, names, { isLatest: latest !== undefined });
      for (const [nth, name] of names.entries()) {
        const id = found[nth];
        if (!id) continue;
        ids.set(this.#keyOf(name), id);
        this.#remember(name, id);
      }
    });
    return ids;
  }

  operationOf(record: EntityRecord, id: string | undefined): object | null {
    const entity = { ...record, ...this.#nameOf(record) };
    if (id === undefined) return creationOf(entity, this.#names);
    return hasValues(entity) && !this.#names.isUnchanged(entity) ? updateOf(entity, id) : null;
  }

  async commit(lines: readonly LineOperation[], client: Client): Promise<void> {
    const { clients, startIndex } = this.of.target;
    // Rows replace what others may have changed since an earlier import, so only mere edges have the same key in each import.
    const hasRows = lines.some(({ record }) => record.kind === 'node' || record.foreignKey !== undefined);
    const input = { idempotencyKey: hasRows ? `import:${randomUUID()}` : keyOfContent(lines), allowIncomplete: true };
    const columnTitle = (property: string) => this.#graph.values.otherTitle(property);
    const { ids, index } = await this.send({ lines, input, columnTitle }, client);
    for (const [nth, { record }] of lines.entries()) {
      const id = ids[nth];
      if (record.kind === 'edge' || !id) continue;
      this.created += 1;
      this.#remember(this.#nameOf(record), id);
      this.#names.note(this.#nameOf(record), id);
    }
    // Later look-ups must find the new entities, also those that are no longer in memory.
    if (hasRows) for (const { connection } of clients) connection.see(index);
    // An entity that gets the values that it has keeps its version.
    const updated = await readEntities(
      client,
      lines.flatMap(({ updated: id }) => id ?? []),
    );
    this.changed += updated.filter((entity) => entity === null || Number(entity.version) > startIndex).length;
  }

  #nameOf({ type, name }: EntityRecord): Name {
    const { from, to } = this.#graph.kinds;
    return { kind: type === from.type ? from : to, name };
  }

  #endsOf({ from, to, foreignKey }: AssociationRecord): readonly [Name, Name] {
    return [
      { kind: this.#graph.kinds.from, name: from },
      { kind: foreignKey?.to ?? this.#graph.kinds.to, name: to },
    ];
  }

  /** Unlike the name, it is unique among the entities of all types. */
  #keyOf({ kind, name }: Name): string {
    return kind.type === this.#graph.kinds.from.type
      ? keyWithoutSpaces(name)
      : `${keyWithoutSpaces(name)}\n${kind.type}`;
  }

  #remember(name: Name, id: string): void {
    // Copied, because a part of a text would keep the whole text in memory.
    this.#ids.set(Buffer.from(this.#keyOf(name)).toString(), id);
  }
}

function hasValues({ properties, createdAt }: Pick<EntityRecord, 'properties' | 'createdAt'>): boolean {
  return createdAt !== undefined || Object.keys(properties ?? {}).length > 0;
}

type Row = Name & Pick<EntityRecord, 'line' | 'properties' | 'createdAt' | 'endNames'>;

function creationOf(row: Row, names: EntityNames): object {
  const { kind, name, properties, createdAt } = row;
  // A user needs a name to be shown.
  const shown = kind.type === 'User' && !kind.isKeyless ? { name: /^\d+$/.test(name) ? `Person ${name}` : name } : {};
  const mark = names.marks && { [names.marks.property]: names.markOf(row) };
  return {
    createEntity: { type: kind.type, properties: { ...shown, ...properties, ...storedName(row), ...mark }, createdAt },
  };
}

/** An entity that was found by its combination gets the name of its row, by which later files refer to it. */
function updateOf(row: Row, id: string | undefined): object {
  const { kind, name, createdAt } = row;
  const properties = kind.isKeyless && name !== id ? { ...row.properties, ...storedName(row) } : row.properties;
  return { updateEntity: { id, properties, createdAt } };
}

function storedName(row: Row): Readonly<Record<string, string>> {
  return row.name === nameOfLine(row.line) ? {} : { [row.kind.key]: newKeyOf(row) };
}

/**
 * Creates the entities of an export. The notes of the import hold their new ids. A batch that was sent but not noted there is sent again.
 * That has no effect, because its idempotency key follows from file and lines.
 */
export class CopiedEntities extends EntityWriter {
  readonly #graph: ExportedGraph;
  /** `isCopy`: the nodes have the schema of the export, and take its values as they are. */
  readonly #nodes: { readonly isCopy: boolean; readonly jobType: string | null };
  /** Whether the file was compared with the graph, or an interrupted import goes on. */
  #isBegun: boolean;
  #areJobsDue = false;
  readonly files: RescuedFiles;
  readonly filesLeftOut: LeftOutFile[] = [];

  constructor(of: Sending, graph: ExportedGraph, nodes: { readonly isCopy: boolean; readonly jobType: string | null }) {
    super(of);
    this.#graph = graph;
    this.#nodes = nodes;
    this.#isBegun = of.notes.get('progress') !== null;
    this.files = new RescuedFiles(of.target.clients[0], (file) => {
      this.filesLeftOut.push(file);
      of.options.onNotice?.(`Left out: the file of ${file.address}: ${file.refusal ?? 'the export does not have it'}`);
    });
  }

  /** No functions run. */
  override get operationsPerBatch(): number {
    return operationsPerBatchMax;
  }

  /** Only its idempotency keys keep an export from being imported twice. So each run must split it in the same way, and learns nothing. */
  override get size(): CommitSize {
    return new CommitSize();
  }

  /** Jobs come last. Only then are all new ids known, and a job that is due finds the whole graph. */
  async *jobs(): AsyncGenerator<readonly EntityRecord[]> {
    const { jobType } = this.#nodes;
    if (jobType === null) return;
    this.#areJobsDue = true;
    for await (const some of this.#graph.records()) {
      const jobs = some.flatMap((record) => (record?.kind === 'node' && record.type === jobType ? record : []));
      yield jobs.map((job) => ({ ...job, properties: withNewIds(job.properties, (id) => this.#idOf(id)) }));
    }
  }

  /** Jobs count as written until they are due. */
  override isWritten({ name, type }: EntityRecord): boolean {
    return (type === this.#nodes.jobType && !this.#areJobsDue) || this.#idOf(name) !== undefined;
  }

  async find(records: readonly SentRecord[]): Promise<ReadonlyMap<string, string>> {
    return idsIn(records, (name) => this.#idOf(name));
  }

  operationOf({ type, properties, createdAt }: EntityRecord): object {
    return { createEntity: { type, properties, ...(this.of.target.declared.maySetCreatedAt && { createdAt }) } };
  }

  async commit(lines: readonly LineOperation[], client: Client): Promise<void> {
    const { notes, progress, target } = this.of;
    const entities = lines.flatMap(({ record }, nth) => (record.kind === 'node' ? [{ ...record, nth }] : []));
    const numbers = hash('sha256', lines.map(({ record }) => record.line).join(), 'base64url');
    const input = {
      idempotencyKey: entities.length === 0 ? keyOfContent(lines) : `import:${progress.begun.digest}:${numbers}`,
      allowIncomplete: true,
      // Triggers would see half of a graph, such as a review whose loan comes later in the file.
      ...(target.hasFunctions && { skipFunctions: true }),
      ...(this.#nodes.isCopy && { asStored: true }),
      // Only operators get the digest, and only they may import people who share an email address.
      ...(target.declared.digest !== null && { allowSharedEmails: true }),
    };
    if (entities.length === 0) {
      await this.send({ lines, input }, client);
      return;
    }
    await this.#checkBeforeFirst(client, input.idempotencyKey);
    await sendInlineFiles(client, this.files, entities);
    const answer = await this.send({ lines, input, adviceOnConflict }, client);
    notes.atomically(() => {
      // Without any progress, the next import would not use these ids.
      if (notes.get('progress') === null) progress.note(0);
      for (const { name, nth } of entities) {
        const id = answer.ids[nth];
        if (id) notes.set(`id:${name}`, id);
      }
    });
  }

  /** If the cluster knows the key of the first batch, the entities that it has are those of an earlier import of this file, which is repeated. */
  async #checkBeforeFirst(client: Client, key: string): Promise<void> {
    if (this.#isBegun) return;
    this.#isBegun = true;
    const { mutationStatus } = await client.query<{ readonly mutationStatus: { readonly status: string } }>(
      'query Earlier($key: String!) { mutationStatus(idempotencyKey: $key) { status } }',
      { key },
    );
    const isRepeated =
      mutationStatus.status === 'COMMITTED' || (mutationStatus.status === 'REFUSED' && this.of.options.skipErrors);
    if (!isRepeated) await checkExportFits(this.#graph, this.of);
  }

  #idOf(name: string): string | undefined {
    return this.of.notes.get(`id:${name}`) ?? undefined;
  }
}

/** Writes the entities of a seed. Those that the graph has were found before. */
export class SeededEntities extends EntityWriter {
  /** By the names of the records. */
  readonly ids = new Map<string, string>();
  readonly #written = new Set<string>();

  isCommitted(record: SentRecord): boolean {
    return this.#written.has(keyOfRecord(record));
  }

  async find(records: readonly SentRecord[]): Promise<ReadonlyMap<string, string>> {
    return idsIn(records, (name) => this.ids.get(name));
  }

  operationOf({ type, properties, createdAt }: EntityRecord, id: string | undefined): object | null {
    if (id === undefined) return { createEntity: { type, properties, createdAt } };
    return properties && { updateEntity: { id, properties, createdAt } };
  }

  async commit(lines: readonly LineOperation[], client: Client): Promise<void> {
    // The entities may have been changed or deleted since an earlier run, so each batch has a new key.
    const input = { idempotencyKey: `import:${randomUUID()}`, allowIncomplete: false };
    const { ids } = await this.send({ lines, input, advice: 'correct it, and start again' }, client);
    for (const [nth, { record }] of lines.entries()) {
      const id = ids[nth];
      if (record.kind === 'node' && id) this.ids.set(record.name, id);
      this.#written.add(keyOfRecord(record));
    }
  }
}

function keyOfRecord(record: SentRecord): string {
  return record.kind === 'node'
    ? record.name
    : JSON.stringify([record.from, record.type, record.to, record.properties]);
}

function idsIn(
  records: readonly SentRecord[],
  idOf: (name: string) => string | undefined,
): ReadonlyMap<string, string> {
  const ids = new Map<string, string>();
  for (const name of records.flatMap((record) => (record.kind === 'edge' ? [record.from, record.to] : record.name))) {
    const id = idOf(name);
    if (id !== undefined) ids.set(name, id);
  }
  return ids;
}
