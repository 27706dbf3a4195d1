import type { Client } from '#server/client/client.ts';
import type { AssociationRecord, EntityRecord, SentRecord } from './import-records.ts';
import { retryingClient } from './wait-for-cluster.ts';
import { askForDeclared } from '#server/import-export/seed/declared-entities.ts';
import { askForMarks } from '#server/modules/import-marks/ask-for-marks.ts';
import { anyRead } from './declared-types.ts';
import type { DiskMap } from './disk-map.ts';
import type { EdgeImportOptions, ImportSource } from './import-source.ts';

/** How many batches are sent in parallel: enough that a node parses one while the leader evaluates another. */
const batchesInFlight = 4;
/** A request body may have 4 MiB, and an entity 16 KiB. */
const bytesPerBatch = 1024 * 1024;
export const operationsPerBatchMax = 1_000;

export interface GraphImport {
  readonly source: ImportSource;
  readonly options: EdgeImportOptions;
  readonly target: Awaited<ReturnType<typeof openTarget>>;
  readonly notes: DiskMap;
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
  const declared = await askForDeclared(first);
  const { cluster } = await first.query<Begun>(
    `query Begin @read(consistency: LINEARIZABLE) { cluster { id leader { publicUrl } } ${anyRead(declared.entityTypes)} }`,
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
  const { batch } = await first.query<{ batch: { inputFields: readonly { name: string }[] } }>(
    'query BatchOptions { batch: __type(name: "BatchInput") { inputFields { name } } }',
  );
  // Only if the app has functions can a batch skip them.
  const hasFunctions = batch.inputFields.some(({ name }) => name === 'skipFunctions');
  return {
    cluster: cluster.id,
    /** Everything that was acknowledged before the import began is in a commit up to this one. */
    startIndex: first.connection.seen,
    hasFunctions,
    /** Only the triggers of an app make them necessary. */
    marks: hasFunctions ? await askForMarks(first) : undefined,
    declared,
    clients: [clientOf(0), ...Array.from({ length: batchesInFlight - 1 }, (_, nth) => clientOf(nth + 1))] as const,
  };
}

/** Records that are written in one commit. */
export interface Group {
  readonly entities: readonly EntityRecord[];
  readonly associations: readonly AssociationRecord[];
  /** The keys of the entities without which rules would show too much of it. */
  readonly needs: readonly string[];
}

export function groupOf(record: SentRecord): Group {
  return record.kind === 'node'
    ? { entities: [record], associations: [], needs: [] }
    : { entities: [], associations: [record], needs: [] };
}

export function recordsOf({ entities, associations }: Group): readonly SentRecord[] {
  return [...entities, ...associations];
}

/** For the leader, a foreign key is two operations. */
export function sizeOf(group: Group) {
  const content = recordsOf(group).map(({ properties }) => properties);
  return { operations: content.length + group.associations.filter(({ foreignKey }) => foreignKey).length, content };
}

/** The groups in batches that a node takes: of so many operations and bytes at most. */
export function* inBatches(groups: Iterable<Group>, operationsMax: number): Generator<readonly Group[]> {
  let batch: Group[] = [];
  let [count, bytes] = [0, 0];
  for (const group of groups) {
    const { operations, content } = sizeOf(group);
    // A character has up to three bytes.
    const size = JSON.stringify(content).length * 3;
    if (count > 0 && (count + operations > operationsMax || bytes + size > bytesPerBatch)) {
      yield batch;
      [batch, count, bytes] = [[], 0, 0];
    }
    batch.push(group);
    count += operations;
    bytes += size;
  }
  if (count > 0) yield batch;
}

/** Runs `work` over the batches, one at a time for each client. After a failure no batch is begun, and those in flight end before it is thrown. */
export async function eachInFlight<Batch>(
  clients: readonly Client[],
  batches: readonly Batch[],
  work: (batch: Batch, client: Client) => Promise<void>,
): Promise<void> {
  let next = 0;
  const worker = async (client: Client): Promise<void> => {
    try {
      for (let batch = batches[next++]; batch !== undefined; batch = batches[next++]) await work(batch, client);
    } catch (error) {
      next = batches.length;
      throw error;
    }
  };
  const results = await Promise.allSettled(clients.map(worker));
  for (const result of results) if (result.status === 'rejected') throw result.reason;
}
