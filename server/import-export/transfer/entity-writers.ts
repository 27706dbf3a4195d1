import { hash, randomUUID } from 'node:crypto';
import { LRUCache } from 'lru-cache';
import { GraphError, type Client } from '#server/client/client.ts';
import type { ImportKinds, NamedKind } from './declared-types.ts';
import {
  sendLines,
  type BatchAnswer,
  type LineBatch,
  type LineOperation,
  type Sending,
} from '#server/import-export/seed/send-lines.ts';
import { batchesOf, eachInFlight, EntityWriter, keyOfContent } from './import-batches.ts';
import type { FindEnds, ImportTarget, RecordOperation } from './import-batches.ts';
import type { DiskMap } from './disk-map.ts';
import { keyWithoutSpaces, newKeyOf, type EntityNames, type Name } from './entity-names.ts';
import { nameOfLine } from '#server/import-export/formats/graph-record.ts';
import { adviceOnConflict } from './export-fit.ts';
import { withNewIds } from '#server/modules/import-marks/new-ids.ts';
import { chunks, lookUpsPerRequest } from '#server/import-export/seed/look-up.ts';
import type { AssociationRecord, CheckedGraph, EntityRecord, SentRecord } from './import-records.ts';
import type { RescuedFiles } from '#server/modules/files/rescued-files.ts';
import { sendInlineFiles } from './send-files.ts';

/** An entity that a file names, with its properties there. */
interface NamedEntity extends Pick<EntityRecord, 'line' | 'text' | 'properties' | 'createdAt' | 'endNames'> {
  readonly kind: NamedKind;
  readonly name: string;
  /** Unlike the name, it is unique among the entities of both types. */
  readonly key: string;
  /** A foreign key names it, or an edge if it has no key or requires an association. So it is not created. */
  readonly mustExist: boolean;
}

/** How often a batch is sent if other clients, such as a second import, create some of its entities at the same time. */
const creationAttempts = 10;
/** How many names are remembered with their ids. Each takes some 100 bytes. */
const namesMax = 500_000;

/** Finds the entities that a file names, and creates missing ones. Only the latest names are in memory; the cluster has the others. */
export class NamedEntities extends EntityWriter {
  readonly #kinds: ImportKinds;
  readonly #sending: Sending<ImportTarget>;
  readonly #names: EntityNames;
  readonly #run = randomUUID();
  /** With `max` instead of a size, even a small import would allocate all entries. */
  readonly #ids = new LRUCache<string, string>({ maxSize: namesMax, sizeCalculation: () => 1 });

  constructor(kinds: ImportKinds, sending: Sending<ImportTarget>, names: EntityNames) {
    super();
    this.#names = names;
    this.#kinds = kinds;
    this.#sending = sending;
    this.commitIndex = sending.target.startIndex;
  }

  async write(records: readonly SentRecord[]): Promise<FindEnds> {
    const wanted = this.#entitiesIn(records);
    const { ids, unknown } = this.#remembered(wanted);
    await this.#lookUp(unknown, ids);
    const missing = unknown.filter(({ key, mustExist }) => !ids.has(key) && !mustExist);
    const createdByOthers = await this.#create(missing, ids);
    const created = new Set(missing).difference(new Set(createdByOthers));
    await this.#change(
      [...wanted.values()].filter((entity) => !created.has(entity) && ids.has(entity.key)),
      ids,
    );
    for (const [key, id] of ids) this.#remember(key, id);
    return (edge) => {
      const { from, to } = this.keysOfEnds(edge);
      return { from: ids.get(from), to: ids.get(to) };
    };
  }

  keyOf({ name }: EntityRecord): string {
    return keyWithoutSpaces(name);
  }

  keysOfEnds({ from, to, foreignKey }: AssociationRecord) {
    return { from: keyWithoutSpaces(from), to: this.#keyOf(foreignKey?.to ?? this.#kinds.to, to) };
  }

  /** A row that is sent again finds its entity. */
  isWritten(): boolean {
    return false;
  }

  async find(records: readonly SentRecord[], client: Client, { isLatest }: { readonly isLatest: boolean }) {
    const { ids, unknown } = this.#remembered(this.#entitiesIn(records));
    await this.#lookUp(unknown, ids, isLatest ? client : undefined);
    for (const [key, id] of ids) this.#remember(key, id);
    return ids;
  }

  operationOf(record: EntityRecord, id: string | undefined): object | null {
    const entity = { ...record, kind: this.#kinds.from };
    if (id === undefined) return creationOf(entity, this.#names);
    return hasValues(entity) && !this.#names.isUnchanged(entity) ? updateOf(entity, id) : null;
  }

  async commit(lines: readonly RecordOperation[], client: Client): Promise<BatchAnswer> {
    const answer = await this.#send(client, lines, { again: `:${this.#run}`, isAtomic: true });
    for (const [nth, { record, operation }] of lines.entries()) {
      if (record.kind === 'edge') continue;
      const id = answer.ids[nth];
      if (id) {
        this.#remember(this.keyOf(record), id);
        this.#names.note({ kind: this.#kinds.from, name: record.name }, id);
      }
      if ('createEntity' in operation) this.created += 1;
      else this.changed += 1;
    }
    return answer;
  }

  #remembered(wanted: ReadonlyMap<string, NamedEntity>) {
    const ids = new Map<string, string>();
    const unknown: NamedEntity[] = [];
    for (const [key, entity] of wanted) {
      const id = this.#ids.get(key);
      if (id === undefined) unknown.push(entity);
      else ids.set(key, id);
    }
    return { ids, unknown };
  }

  #keyOf(kind: NamedKind, name: string): string {
    return kind.type === this.#kinds.from.type ? keyWithoutSpaces(name) : `${keyWithoutSpaces(name)}\n${kind.type}`;
  }

  /** The entities that the records hold or name, each once, with all its properties. */
  #entitiesIn(records: readonly SentRecord[]): ReadonlyMap<string, NamedEntity> {
    const { from, to } = this.#kinds;
    const wanted = new Map<string, NamedEntity>();
    const add = (record: SentRecord, kind: NamedKind, name: string): void => {
      const key = this.#keyOf(kind, name);
      const known = wanted.get(key);
      const given = record.kind === 'node' ? record.properties : null;
      if (known !== undefined && given === null) return;
      const properties = given === null ? null : { ...known?.properties, ...given };
      const { line, text } = record;
      const mustExist =
        record.kind === 'edge' &&
        (record.foreignKey !== undefined || kind.isKeyless === true || kind.required.length > 0);
      const createdAt = (record.kind === 'node' ? record.createdAt : undefined) ?? known?.createdAt;
      const endNames = record.kind === 'node' ? record.endNames : undefined;
      wanted.set(key, { endNames, line, text, kind, name, key, properties, createdAt, mustExist });
    };
    for (const record of records) {
      if (record.kind === 'node') add(record, from, record.name);
      else {
        add(record, from, record.from);
        add(record, record.foreignKey?.to ?? to, record.to);
      }
    }
    return wanted;
  }

  #remember(key: string, id: string): void {
    if (this.#ids.has(key)) return;
    // Copied, because a part of a text would keep the whole text in memory.
    this.#ids.set(Buffer.from(key).toString(), id);
  }

  /** `latest`: a client for a read that sees what others have just created. */
  async #lookUp(entities: readonly NamedEntity[], ids: Map<string, string>, latest?: Client): Promise<void> {
    const clients = latest === undefined ? this.#sending.target.clients : [latest];
    await eachInFlight(clients, chunks(entities, lookUpsPerRequest), async (chunk, client) => {
      client.connection.see(this.commitIndex);
      const found = await this.#names.lookUp(client, chunk, { isLatest: latest !== undefined });
      for (const [nth, { key }] of chunk.entries()) {
        const id = found[nth];
        if (id) ids.set(key, id);
      }
    });
  }

  /** Returns those that another client created since they were looked up. */
  async #create(entities: readonly NamedEntity[], ids: Map<string, string>): Promise<readonly NamedEntity[]> {
    const byOthers: NamedEntity[] = [];
    const all = entities.map((entity) => ({ ...entity, entity, operation: creationOf(entity, this.#names) }));
    await eachInFlight(this.#sending.target.clients, batchesOf(all, this.#sending.target), async (batch, client) => {
      let lines = batch;
      for (let attempt = 1; lines.length > 0; attempt += 1) {
        try {
          await this.#createBatch(client, lines, { ids, throwsConflicts: attempt < creationAttempts });
          return;
        } catch (error) {
          if (!(error instanceof GraphError) || error.code !== 'CONFLICT' || attempt === creationAttempts) throw error;
          // Earlier parts of the batch may have taken effect.
          lines = lines.filter(({ key }) => !ids.has(key));
          await this.#lookUp(lines, ids, client);
          byOthers.push(...lines.filter(({ key }) => ids.has(key)).map(({ entity }) => entity));
          lines = lines.filter(({ key }) => !ids.has(key));
        }
      }
    });
    return byOthers;
  }

  async #createBatch(
    client: Client,
    lines: readonly (LineOperation & NamedEntity)[],
    { ids, throwsConflicts }: { readonly ids: Map<string, string>; readonly throwsConflicts: boolean },
  ): Promise<void> {
    const entities = new Map<LineOperation, NamedEntity>(lines.map((line) => [line, line]));
    const onCommitted: LineBatch['onCommitted'] = (sent, made) => {
      for (const [nth, line] of sent.entries()) {
        const [entity, id] = [entities.get(line), made[nth]];
        if (entity === undefined || !id) continue;
        ids.set(entity.key, id);
        this.#names.note(entity, id);
        this.created += 1;
      }
    };
    // An import that runs at the same time may send the same lines. It gets a conflict, and does not count them as created by itself.
    const { refused } = await this.#send(client, lines, { throwsConflicts, onCommitted, again: `:${this.#run}` });
    this.refused += refused;
  }

  async #change(entities: readonly NamedEntity[], ids: ReadonlyMap<string, string>): Promise<void> {
    const { clients, startIndex } = this.#sending.target;
    const changed = entities.filter((entity) => hasValues(entity) && !this.#names.isUnchanged(entity));
    const changes = changed.map((entity) => ({
      ...entity,
      operation: updateOf(entity, ids.get(entity.key)),
    }));
    await eachInFlight(clients, batchesOf(changes, this.#sending.target), async (lines, client) => {
      // An earlier import may have sent the same changes, and others may have been made since. So the key is new for each import.
      await this.#send(client, lines, { again: `:${startIndex}` });
      this.changed += lines.length;
    });
  }

  async #send(
    client: Client,
    lines: readonly LineOperation[],
    { again, ...options }: { readonly again: string } & Pick<LineBatch, 'throwsConflicts' | 'isAtomic' | 'onCommitted'>,
  ): Promise<BatchAnswer> {
    // Without a key, equal rows are different entities.
    const keyOfLines = (sent: readonly LineOperation[]): string =>
      `${keyOfContent(sent)}${again}${this.#kinds.from.isKeyless ? `:${sent[0]?.line}` : ''}`;
    const answer = await sendLines(client, { ...options, lines, keyOf: keyOfLines }, this.#sending);
    this.commitIndex = Math.max(this.commitIndex, answer.index);
    return answer;
  }
}

function hasValues({ properties, createdAt }: Pick<EntityRecord, 'properties' | 'createdAt'>): boolean {
  return createdAt !== undefined || Object.keys(properties ?? {}).length > 0;
}

type Row = Name & Pick<NamedEntity, 'line' | 'properties' | 'createdAt' | 'endNames'>;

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

type Begun = Readonly<Record<'digest', string>>;

/**
 * Creates the entities of an export. The notes of the import hold their new ids. A batch that was sent but not noted there is sent again.
 * That has no effect, because its idempotency key follows from file and lines.
 */
export class CopiedEntities extends EntityWriter {
  readonly #sending: Sending<ImportTarget>;
  readonly #notes: DiskMap;
  readonly #files: RescuedFiles;
  /** What the notes of this import say at its beginning. */
  readonly #begun: Begun;
  readonly #jobType: string | null;

  /** Checks that the file fits the cluster. Null if it has been called, or an interrupted import goes on. */
  #checkFit: (() => Promise<void>) | null;

  /** `checkFit`: throws if the file does not fit into the graph. */
  constructor(
    sending: Sending<ImportTarget>,
    of: {
      readonly notes: DiskMap;
      readonly begun: Begun;
      readonly files: RescuedFiles;
      readonly checkFit: () => Promise<void>;
      readonly jobType: string | null;
    },
  ) {
    super();
    const { notes, begun, checkFit } = of;
    this.#checkFit = notes.get('progress') === null ? checkFit : null;
    this.#sending = sending;
    this.#notes = notes;
    this.#files = of.files;
    this.#begun = begun;
    this.#jobType = of.jobType;
  }

  async write(records: readonly SentRecord[]): Promise<FindEnds> {
    await this.#create(records.flatMap((record) => (record.kind === 'edge' || this.isWritten(record) ? [] : record)));
    return ({ from, to }) => ({ from: this.#idOf(from), to: this.#idOf(to) });
  }

  /** Jobs come last. Only then are all new ids known, and a job that is due finds the whole graph. */
  override async finish({ records }: CheckedGraph): Promise<void> {
    if (this.#jobType === null) return;
    const isWaiting = ({ type, name }: EntityRecord) => type === this.#jobType && this.#idOf(name) === undefined;
    for await (const some of records()) {
      const jobs = some.flatMap((record) => (record?.kind === 'node' && isWaiting(record) ? record : []));
      await this.#create(
        jobs.map((job) => ({ ...job, properties: withNewIds(job.properties, (id) => this.#idOf(id)) })),
      );
    }
  }

  async #create(records: readonly EntityRecord[]): Promise<void> {
    const lines = records.map((record) => ({
      line: record.line,
      text: record.text,
      record,
      operation: this.operationOf(record),
    }));
    const keyOf = (sent: readonly LineOperation[]): string =>
      `import:${this.#begun.digest}:${sent[0]?.line}-${sent.at(-1)?.line}`;
    const [client] = this.#sending.target.clients;
    // One by one: entities get their ids, and so their order, in the order of the commits.
    for (const batch of batchesOf(lines, this.#sending.target)) await this.#send(client, batch, { keyOf });
  }

  keyOf({ name }: EntityRecord): string {
    return name;
  }

  keysOfEnds({ from, to }: AssociationRecord) {
    return { from, to };
  }

  /** Jobs count as written, since they wait for `finish`. */
  isWritten({ name, type }: EntityRecord): boolean {
    return type === this.#jobType || this.#idOf(name) !== undefined;
  }

  async find(records: readonly SentRecord[]): Promise<ReadonlyMap<string, string>> {
    const ids = new Map<string, string>();
    for (const name of records.flatMap((record) => (record.kind === 'edge' ? [record.from, record.to] : []))) {
      const id = this.#idOf(name);
      if (id !== undefined) ids.set(name, id);
    }
    return ids;
  }

  operationOf({ type, properties, createdAt }: EntityRecord): object {
    return { createEntity: { type, properties, ...(this.#sending.target.maySetCreatedAt && { createdAt }) } };
  }

  commit(lines: readonly RecordOperation[], client: Client): Promise<BatchAnswer> {
    const key = `import:${this.#begun.digest}:${hash('sha256', lines.map(({ line }) => line).join(), 'base64url')}`;
    return this.#send(client, lines, { keyOf: () => key, isAtomic: true });
  }

  async #send(
    client: Client,
    lines: readonly RecordOperation[],
    options: Pick<LineBatch, 'keyOf' | 'isAtomic'>,
  ): Promise<BatchAnswer> {
    const entities = lines.flatMap(({ record }, nth) => (record.kind === 'node' ? [{ ...record, nth }] : []));
    await this.#checkBeforeFirst(client, options.keyOf(lines));
    await sendInlineFiles(client, this.#files, entities);
    const answer = await sendLines(client, { ...options, lines, adviceOnConflict }, this.#sending);
    this.#notes.atomically(() => {
      // Without any progress, the next import would not use these ids.
      if (this.#notes.get('progress') === null) this.#notes.set('progress', JSON.stringify(this.#begun));
      for (const { name, nth } of entities) {
        const id = answer.ids[nth];
        if (id) this.#notes.set(`id:${name}`, id);
      }
    });
    this.commitIndex = Math.max(this.commitIndex, answer.index);
    this.refused += answer.refused;
    this.created += entities.length - answer.refused;
    if (answer.isOld) this.replayed += entities.length - answer.refused;
    return answer;
  }

  /** If the cluster knows the key of the first batch, the entities that it has are those of an earlier import of this file, which is repeated. */
  async #checkBeforeFirst(client: Client, key: string): Promise<void> {
    const checkFit = this.#checkFit;
    if (checkFit === null) return;
    this.#checkFit = null;
    const { mutationStatus } = await client.query<{ readonly mutationStatus: { readonly status: string } }>(
      'query Earlier($key: String!) { mutationStatus(idempotencyKey: $key) { status } }',
      { key },
    );
    const isRepeated =
      mutationStatus.status === 'COMMITTED' ||
      (mutationStatus.status === 'REFUSED' && this.#sending.onRefused !== null);
    if (!isRepeated) await checkFit();
  }

  #idOf(name: string): string | undefined {
    return this.#notes.get(`id:${name}`) ?? undefined;
  }
}
