import { hash, randomUUID } from 'node:crypto';
import { LRUCache } from 'lru-cache';
import type { Client } from '#server/client/client.ts';
import type { ImportKinds } from './declared-types.ts';
import { sendLines, type BatchAnswer, type LineBatch, type Sending } from './send-lines.ts';
import { eachInFlight, EntityWriter, keyOfContent, type ImportTarget } from './import-batches.ts';
import type { DiskMap } from './disk-map.ts';
import { keyWithoutSpaces, newKeyOf, type EntityNames, type Name } from './find/entity-names.ts';
import { nameOfLine } from '#server/import-export/formats/graph-record.ts';
import { adviceOnConflict } from './export-fit.ts';
import { withNewIds } from '#server/modules/import-marks/new-ids.ts';
import { chunks, lookUpsPerRequest } from './find/look-up.ts';
import type { AssociationRecord, SentGraph, EntityRecord, SentRecord } from './import-records.ts';
import type { RescuedFiles } from '#server/modules/files/rescued-files.ts';
import { sendInlineFiles } from './send-files.ts';

/** How many names are remembered with their ids. Each takes some 100 bytes. */
const namesMax = 500_000;

/** Finds the entities that a file names, and creates missing ones. Only the latest names are in memory; the cluster has the others. */
export class NamedEntities extends EntityWriter {
  readonly #kinds: ImportKinds;
  readonly #sending: Sending<ImportTarget>;
  readonly #names: EntityNames;
  /** With `max` instead of a size, even a small import would allocate all entries. */
  readonly #ids = new LRUCache<string, string>({ maxSize: namesMax, sizeCalculation: () => 1 });

  constructor(kinds: ImportKinds, sending: Sending<ImportTarget>, names: EntityNames) {
    super();
    this.#names = names;
    this.#kinds = kinds;
    this.#sending = sending;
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
          entities.set(key, {
            kind: 'node',
            line: record.line,
            text: record.text,
            type: kind.type,
            name,
            properties: null,
          });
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
    const clients = latest === undefined ? this.#sending.target.clients : [latest];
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

  async commit(batch: LineBatch, client: Client): Promise<BatchAnswer> {
    // Rows replace what others may have changed since an earlier import, so only mere edges have the same key in each import.
    const hasRows = batch.lines.some(({ record }) => record.kind === 'node' || record.foreignKey !== undefined);
    const idempotencyKey = hasRows ? `import:${randomUUID()}` : keyOfContent(batch.lines);
    const answer = await sendLines(client, { ...batch, idempotencyKey }, this.#sending);
    for (const [nth, { record }] of batch.lines.entries()) {
      const id = answer.ids[nth];
      if (record.kind === 'edge' || !id) continue;
      this.#remember(this.#nameOf(record), id);
      this.#names.note(this.#nameOf(record), id);
    }
    // Later look-ups must find the new entities, also those that are no longer in memory.
    if (hasRows) for (const { connection } of this.#sending.target.clients) connection.see(answer.index);
    return answer;
  }

  #nameOf({ type, name }: EntityRecord): Name {
    const { from, to } = this.#kinds;
    return { kind: type === from.type ? from : to, name };
  }

  #endsOf({ from, to, foreignKey }: AssociationRecord): readonly [Name, Name] {
    return [
      { kind: this.#kinds.from, name: from },
      { kind: foreignKey?.to ?? this.#kinds.to, name: to },
    ];
  }

  /** Unlike the name, it is unique among the entities of all types. */
  #keyOf({ kind, name }: Name): string {
    return kind.type === this.#kinds.from.type ? keyWithoutSpaces(name) : `${keyWithoutSpaces(name)}\n${kind.type}`;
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

interface Copying {
  readonly notes: DiskMap;
  /** What the notes of this import say at its beginning. */
  readonly begun: Readonly<Record<'digest', string>>;
  readonly files: RescuedFiles;
  /** Throws if the file does not fit into the graph. */
  readonly checkFit: () => Promise<void>;
  readonly skipsErrors: boolean;
  readonly jobType: string | null;
}

/**
 * Creates the entities of an export. The notes of the import hold their new ids. A batch that was sent but not noted there is sent again.
 * That has no effect, because its idempotency key follows from file and lines.
 */
export class CopiedEntities extends EntityWriter {
  readonly #sending: Sending<ImportTarget>;
  readonly #of: Copying;
  /** Whether `checkFit` has been considered, or an interrupted import goes on. */
  #isBegun: boolean;
  #areJobsDue = false;

  constructor(sending: Sending<ImportTarget>, of: Copying) {
    super();
    this.#sending = sending;
    this.#of = of;
    this.#isBegun = of.notes.get('progress') !== null;
  }

  /** Jobs come last. Only then are all new ids known, and a job that is due finds the whole graph. */
  override async *lastEntities({ records }: SentGraph): AsyncGenerator<readonly EntityRecord[]> {
    const { jobType } = this.#of;
    if (jobType === null) return;
    this.#areJobsDue = true;
    for await (const some of records()) {
      const jobs = some.flatMap((record) => (record?.kind === 'node' && record.type === jobType ? record : []));
      yield jobs.map((job) => ({ ...job, properties: withNewIds(job.properties, (id) => this.#idOf(id)) }));
    }
  }

  /** Jobs count as written until they are due. */
  override isWritten({ name, type }: EntityRecord): boolean {
    return (type === this.#of.jobType && !this.#areJobsDue) || this.#idOf(name) !== undefined;
  }

  async find(records: readonly SentRecord[]): Promise<ReadonlyMap<string, string>> {
    return idsIn(records, (name) => this.#idOf(name));
  }

  operationOf({ type, properties, createdAt }: EntityRecord): object {
    return { createEntity: { type, properties, ...(this.#sending.target.declared.maySetCreatedAt && { createdAt }) } };
  }

  async commit(batch: LineBatch, client: Client): Promise<BatchAnswer> {
    const { lines } = batch;
    const { notes, begun, files } = this.#of;
    const entities = lines.flatMap(({ record }, nth) => (record.kind === 'node' ? [{ ...record, nth }] : []));
    if (entities.length === 0)
      return sendLines(client, { ...batch, idempotencyKey: keyOfContent(lines) }, this.#sending);
    const idempotencyKey = `import:${begun.digest}:${hash('sha256', lines.map(({ record }) => record.line).join(), 'base64url')}`;
    await this.#checkBeforeFirst(client, idempotencyKey);
    await sendInlineFiles(client, files, entities);
    const answer = await sendLines(client, { ...batch, idempotencyKey, adviceOnConflict }, this.#sending);
    notes.atomically(() => {
      // Without any progress, the next import would not use these ids.
      if (notes.get('progress') === null) notes.set('progress', JSON.stringify(begun));
      for (const { name, nth } of entities) {
        const id = answer.ids[nth];
        if (id) notes.set(`id:${name}`, id);
      }
    });
    return answer;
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
      mutationStatus.status === 'COMMITTED' || (mutationStatus.status === 'REFUSED' && this.#of.skipsErrors);
    if (!isRepeated) await this.#of.checkFit();
  }

  #idOf(name: string): string | undefined {
    return this.#of.notes.get(`id:${name}`) ?? undefined;
  }
}

/** Writes the entities of a seed. Those that the graph has were found before. */
export class SeededEntities extends EntityWriter {
  readonly #sending: Sending;
  readonly #ids: Map<string, string>;
  /** The records that are committed, as `keyOfRecord` names them. */
  readonly #written: Set<string>;

  /** `ids`: by the names of the records. */
  constructor(
    sending: Sending,
    { ids, written }: { readonly ids: Map<string, string>; readonly written: Set<string> },
  ) {
    super();
    this.#written = written;
    this.#sending = sending;
    this.#ids = ids;
  }

  async find(records: readonly SentRecord[]): Promise<ReadonlyMap<string, string>> {
    return idsIn(records, (name) => this.#ids.get(name));
  }

  operationOf({ type, properties, createdAt }: EntityRecord, id: string | undefined): object | null {
    if (id === undefined) return { createEntity: { type, properties, createdAt } };
    return properties && { updateEntity: { id, properties, createdAt } };
  }

  async commit(batch: LineBatch, client: Client): Promise<BatchAnswer> {
    // The entities may have been changed or deleted since an earlier run, so each batch has a new key.
    const idempotencyKey = `import:${randomUUID()}`;
    const advice = 'correct it, and start again';
    const answer = await sendLines(client, { ...batch, idempotencyKey, advice }, this.#sending);
    for (const [nth, { record }] of batch.lines.entries()) {
      const id = answer.ids[nth];
      if (record.kind === 'node' && id) this.#ids.set(record.name, id);
      this.#written.add(keyOfRecord(record));
    }
    return answer;
  }
}

export function keyOfRecord(record: SentRecord): string {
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
