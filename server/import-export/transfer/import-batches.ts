import { createHash } from 'node:crypto';
import type { Client } from '#server/client/client.ts';
import type { AssociationRecord, CheckedGraph, EntityRecord, SentRecord } from './import-records.ts';
import { retryingClient } from './wait-for-cluster.ts';
import { askForDeclaredTypes, maySetCreatedAt } from '#server/import-export/seed/declared-entities.ts';
import { askForBatchOptions, bytesPerBatch, operationsPerBatch } from '#server/import-export/seed/send-lines.ts';
import type { BatchAnswer, BatchTarget, LineOperation } from '#server/import-export/seed/send-lines.ts';
import { askForMarks } from '#server/modules/import-marks/ask-for-marks.ts';
import { anyRead, type ImportKinds } from './declared-types.ts';
import type { DiskMap } from './disk-map.ts';
import type { EdgeImportOptions, ImportSource } from './import-source.ts';

/** How many batches are sent in parallel: enough that a node parses one while the leader evaluates another. */
const batchesInFlight = 4;

export type ImportTarget = Awaited<ReturnType<typeof openTarget>> & BatchTarget;

export interface GraphImport {
  readonly source: ImportSource;
  readonly options: EdgeImportOptions;
  readonly target: ImportTarget;
  readonly notes: DiskMap;
  /** The types that the command names. Null if the file is an export, which names its types itself. */
  readonly kinds: ImportKinds | null;
}

interface Begun {
  readonly cluster: { readonly id: string; readonly leader: { readonly publicUrl: string } | null };
}

/**
 * Opens one client for each parallel batch, and each client uses another node if possible: parsing a batch costs a node as much as
 * executing it. The leader executes all batches, so it parses none if there are other nodes.
 */
export async function openTarget(urls: readonly string[]) {
  const first = retryingClient(urls);
  const read = anyRead(await askForDeclaredTypes(first));
  const { cluster } = await first.query<Begun>(
    `query Begin @read(consistency: LINEARIZABLE) { cluster { id leader { publicUrl } } ${read} }`,
  );
  const followers = urls.filter((url) => url !== cluster.leader?.publicUrl);
  const readers = followers.length > 0 ? followers : urls;
  const readersFirst = [...new Set([...readers, ...urls])];
  const clientOf = (nth: number): Client => {
    const begin = nth % readers.length;
    const client = retryingClient([...readersFirst.slice(begin), ...readersFirst.slice(0, begin)]);
    client.connection.see(first.connection.seen);
    return client;
  };
  const options = await askForBatchOptions(first);
  return {
    cluster: cluster.id,
    /** Everything that was acknowledged before the import began is in a commit up to this one. */
    startIndex: first.connection.seen,
    ...options,
    /** Only the triggers of an app make them necessary. */
    marks: options.functions && (await askForMarks(first)),
    maySetCreatedAt: await maySetCreatedAt(first),
    clients: [clientOf(0), ...Array.from({ length: batchesInFlight - 1 }, (_, nth) => clientOf(nth + 1))] as const,
  };
}

/** The same operations have the same key: sent again, they take no effect. */
export function keyOfContent(lines: readonly LineOperation[]): string {
  const operations = lines.map(({ operation }) => operation);
  return `import:${createHash('sha256').update(JSON.stringify(operations)).digest('base64url')}`;
}

type Weighed = Pick<AssociationRecord, 'line' | 'foreignKey'>;

/** For the leader, a foreign key is two operations: it changes the entity, and sets the association. */
export function operationsIn(records: readonly Weighed[]): number {
  return records.length + records.filter(({ foreignKey }) => foreignKey !== undefined).length;
}

/** The lines in batches that a node takes: of this many operations and bytes at most. */
export function batchesOf<Line extends LineOperation & Weighed>(
  lines: readonly Line[],
  target: BatchTarget,
): readonly (readonly Line[])[] {
  return [...inBatches(lines, target, (line) => ({ operations: operationsIn([line]), content: line.operation }))];
}

/** The same for items of several operations, which stay together. */
export function* inBatches<Item>(
  items: Iterable<Item>,
  target: BatchTarget,
  sizeOf: (item: Item) => { readonly operations: number; readonly content: object },
): Generator<readonly Item[]> {
  let batch: Item[] = [];
  let [count, bytes] = [0, 0];
  for (const item of items) {
    const { operations, content } = sizeOf(item);
    // A character has up to three bytes.
    const size = JSON.stringify(content).length * 3;
    if (count > 0 && (count + operations > operationsPerBatch(target) || bytes + size > bytesPerBatch)) {
      yield batch;
      [batch, count, bytes] = [[], 0, 0];
    }
    batch.push(item);
    count += operations;
    bytes += size;
  }
  if (count > 0) yield batch;
}

export interface RecordOperation extends LineOperation {
  readonly record: SentRecord;
}

export type EntityKeys = Pick<EntityWriter, 'keyOf' | 'keysOfEnds'>;

/** The ids of the entities that an association joins. Undefined: the cluster refused that entity. */
export type FindEnds = (edge: AssociationRecord) => Readonly<Record<'from' | 'to', string | undefined>>;

/** Writes the entities of a file, so that its associations can refer to them. */
export abstract class EntityWriter {
  created = 0;
  /** Entities that were there, and got the properties that the file has for them. */
  changed = 0;
  refused = 0;
  /** Entities in batches that were imported before. */
  replayed = 0;
  commitIndex = 0;
  /** Writes the entities that these records hold or name. */
  abstract write(records: readonly SentRecord[]): Promise<FindEnds>;
  /** A text that only this entity of the file has. */
  abstract keyOf(entity: EntityRecord): string;
  abstract keysOfEnds(edge: AssociationRecord): Readonly<Record<'from' | 'to', string>>;
  /** Whether this import wrote it before an interruption, and must not write it again. */
  abstract isWritten(entity: EntityRecord): boolean;
  /** The ids of the existing entities that these records hold or name, by their keys. */
  abstract find(
    records: readonly SentRecord[],
    client: Client,
    options: { readonly isLatest: boolean },
  ): Promise<ReadonlyMap<string, string>>;
  /** Creates the entity, or changes the one with this id. Null: there is nothing to change. */
  abstract operationOf(entity: EntityRecord, id: string | undefined): object | null;
  /** Sends entities together with associations, all or none. */
  abstract commit(lines: readonly RecordOperation[], client: Client): Promise<BatchAnswer>;
  /** Writes the entities that have to wait for all other records. */
  async finish(_graph: CheckedGraph): Promise<void> {}
}

/** Runs `work` over the batches, one at a time for each client. After a failure, the other clients send the rest before it is thrown. */
export async function eachInFlight<Batch>(
  clients: readonly Client[],
  batches: readonly Batch[],
  work: (batch: Batch, client: Client) => Promise<void>,
): Promise<void> {
  let next = 0;
  const worker = async (client: Client): Promise<void> => {
    for (let batch = batches[next++]; batch !== undefined; batch = batches[next++]) await work(batch, client);
  };
  const results = await Promise.allSettled(clients.map(worker));
  for (const result of results) if (result.status === 'rejected') throw result.reason;
}
