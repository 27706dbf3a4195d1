import type { EntityWriter } from './entity-writers.ts';
import type { HidingPaths } from './groups/hiding-paths.ts';
import { inGroups } from './groups/order-groups.ts';
import { GroupSender } from './groups/send-groups.ts';
import type { StagedGraph } from './groups/staged-graph.ts';
import { eachInFlight, groupOf, inBatches, recordsOf } from './import-batches.ts';
import type { SentGraph, SentRecord } from './import-records.ts';
import { untilDatabaseFollows } from './wait-for-cluster.ts';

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
  readonly #writer: EntityWriter;
  readonly #hiding: HidingPaths | null;
  readonly #groups: GroupSender;

  /** `hiding` null: the file needs no groups. */
  constructor(writer: EntityWriter, hiding: HidingPaths | null) {
    this.#writer = writer;
    this.#hiding = hiding;
    this.#groups = new GroupSender(writer, hiding);
  }

  async send(graph: SentGraph): Promise<void> {
    const hiding = this.#hiding;
    if (hiding === null) return this.#sendSteps(graph.records(), 0);
    using temporary = new DisposableStack();
    const { staged, rest } = await inGroups(graph, { hiding, writer: this.#writer, temporary });
    await this.#sendSteps(rest, await this.#sendGroups(staged, hiding.isOldestFirst));
  }

  /** Sends entities, or else associations, each as a group of its own. */
  sendSingly(records: readonly SentRecord[]): Promise<void> {
    const { target, progress } = this.#writer.of;
    const areEdges = records[0]?.kind === 'edge';
    const batches = [...inBatches(records.map(groupOf), this.#writer.operationsPerBatch)];
    return eachInFlight(areEdges ? target.clients : this.#clientsFor(false), batches, async (groups, client) => {
      await this.#groups.send(groups, client);
      // Entities are counted by their step, since some are only the ends of edges.
      if (areEdges) progress.advance(groups.length);
    });
  }

  #clientsFor(isInOrder: boolean) {
    const { clients } = this.#writer.of.target;
    return isInOrder || this.#writer.keepsOrder ? [clients[0]] : clients;
  }

  /** Returns the number of their records. */
  async #sendGroups(staged: StagedGraph, isOldestFirst: boolean): Promise<number> {
    const { target, progress } = this.#writer.of;
    const clients = this.#clientsFor(isOldestFirst || staged.hasInnerEdges());
    const batches = inBatches(staged.groups(), this.#writer.operationsPerBatch);
    for (let seen = 0; ;) {
      const step = clients.map(() => batches.next()).flatMap(({ done, value }) => (done ? [] : [value]));
      const count = step.flat().flatMap(recordsOf).length;
      if (count === 0) return seen;
      seen += count;
      if (seen <= progress.begun.records) continue;
      await untilDatabaseFollows(target.clients[0], progress.commitIndex);
      await eachInFlight(clients, step, (groups, client) => this.#groups.send(groups, client));
      progress.note(seen);
      progress.advance(count);
    }
  }

  /** `before`: the number of records that come before these. */
  async #sendSteps(all: Records, before: number): Promise<void> {
    const { target, progress } = this.#writer.of;
    let noted = Promise.resolve();
    try {
      for await (const { records, seen } of this.#steps(all, before)) {
        await untilDatabaseFollows(target.clients[0], progress.commitIndex);
        await this.sendSingly(this.#writer.entitiesIn(records));
        await noted;
        const associations = records.filter(({ kind }) => kind === 'edge');
        noted = this.sendSingly(associations).then(() => {
          progress.note(seen);
          progress.advance(records.length - associations.length);
        });
        // A failure is thrown by the next step, or at the end.
        noted.catch(() => {});
      }
    } finally {
      // After a failure, too, the batches in flight are awaited and the progress is noted.
      await noted;
    }
  }

  /** `seen`: how many records of the file there are up to the end of the step. */
  async *#steps(all: Records, before: number) {
    const { begun, leftOut } = this.#writer.of.progress;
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
        if (seen <= begun.records || record === null) continue;
        if (record.kind === 'unread') leftOut.add(record, record.cause);
        else {
          step.push(record);
          characters += lengthOf(record);
        }
      }
    }
    yield { records: step, seen };
  }
}

/** The characters of its texts, without short values. */
function lengthOf({ text, properties }: SentRecord): number {
  if (text !== undefined) return text.length;
  return Object.values(properties ?? {}).reduce<number>(
    (length, value) => length + (typeof value === 'string' ? value.length : 0),
    0,
  );
}
