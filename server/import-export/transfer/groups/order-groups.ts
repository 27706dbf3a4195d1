/**
 * Orders a file so that no commit shows what the whole file hides. An entity comes after those on its hiding paths, or in one group with them.
 * Each association on such a path comes with the later of its ends. So an export does not wait for denied people: they cannot read before they exist.
 */
import { UsageError } from '#server/config/usage-error.ts';
import type { EntityWriter } from '../entity-writers.ts';
import { inDependencyOrder } from '#server/modules/undelete/dependency-order.ts';
import type { NeededPath } from '#server/modules/undelete/needed-paths.ts';
import { operationsPerBatchMax, sizeOf } from '../import-batches.ts';
import type { SentGraph, ImportRecord } from '../import-records.ts';
import { adviceOnExposure, type HidingPaths } from './hiding-paths.ts';
import { StagedGraph } from './staged-graph.ts';

/** A request body may have 4 MiB. */
const groupBytesMax = 3 * 1024 * 1024;

export interface OrderedGraph {
  readonly staged: StagedGraph;
  /** The records that are in no group. They hide nothing, and are sent last. */
  readonly rest: AsyncIterable<readonly ImportRecord[]>;
}

interface Ordering {
  readonly hiding: HidingPaths;
  readonly writer: EntityWriter;
  /** Gets the staged graph. */
  readonly temporary: DisposableStack;
}

/** Throws UsageError if a group does not fit into a commit. */
export async function inGroups(graph: SentGraph, ordering: Ordering): Promise<OrderedGraph> {
  try {
    if (graph.hasForeignKeys) return await order(graph, ordering, { keepsRowsWhole: true });
  } catch (error) {
    // Rows name each other in a large circle. Foreign keys that are not required and hide nothing can follow later.
    if (!(error instanceof GroupTooLarge)) throw error;
  }
  return order(graph, ordering, { keepsRowsWhole: false });
}

export class GroupTooLarge extends UsageError {}

async function order(
  graph: SentGraph,
  { hiding, writer, temporary }: Ordering,
  { keepsRowsWhole }: { readonly keepsRowsWhole: boolean },
): Promise<OrderedGraph> {
  const staged = temporary.use(new StagedGraph(writer));
  const isStaged = (record: ImportRecord): boolean =>
    record?.kind === 'edge'
      ? hiding.hides(record.type) ||
        record.isEntry !== undefined ||
        (record.foreignKey !== undefined && (keepsRowsWhole || record.foreignKey.isRequired))
      : record?.kind === 'node';
  let hasOthers = false;
  async function* rest(): OrderedGraph['rest'] {
    for (const association of staged.unplaced()) yield [association];
    if (hasOthers) for await (const some of graph.records()) yield some.filter((record) => !isStaged(record));
  }
  for await (const some of graph.records())
    for (const record of some) {
      if (!isStaged(record)) hasOthers ||= record !== null;
      else if (record?.kind === 'node') staged.addEntity(record);
      else if (record?.kind === 'edge')
        staged.addAssociation(
          hiding.hides(record.type) ? { ...record, isEntry: false } : record,
          hiding.storedName(record.type),
        );
    }
  const operationsMax = keepsRowsWhole ? writer.operationsPerBatch : operationsPerBatchMax;
  const needs = new StagedNeeds(staged, hiding, { areAllNew: graph.isExport === true });
  for (const members of needs.inOrder()) {
    const group = staged.place(members, [...new Set(members.flatMap((key) => needs.of(key)))]);
    const { operations, content } = sizeOf(group);
    if (operations > operationsMax || (operations > 1 && Buffer.byteLength(JSON.stringify(content)) > groupBytesMax))
      throw new GroupTooLarge(
        `${writer.of.options.file}, line ${group.entities[0]?.line}: for the rules to hold, ${content.length} entities and associations must be written at once, which is too much for a commit. ${adviceOnExposure}`,
      );
  }
  return { staged, rest: rest() };
}

/** Follows the hiding paths through a file. */
class StagedNeeds {
  readonly #staged: StagedGraph;
  readonly #hiding: HidingPaths;
  readonly #areAllNew: boolean;

  constructor(staged: StagedGraph, hiding: HidingPaths, { areAllNew }: { readonly areAllNew: boolean }) {
    this.#areAllNew = areAllNew;
    this.#staged = staged;
    this.#hiding = hiding;
  }

  /** The keys of each group. The caller places it before it takes the next one. */
  *inOrder(): Generator<readonly string[]> {
    const staged = this.#staged;
    const isWaiting = (key: string): boolean => staged.typeOfWaiting(key) !== undefined;
    const waitsFor = (key: string) => [...this.of(key), ...staged.awaitedBy(key)].filter(isWaiting).values();
    for (const type of this.#areAllNew ? this.#typesInOrder() : [null])
      for (const key of staged.keysOf(type, this.#hiding))
        if (isWaiting(key)) yield* inDependencyOrder([key], waitsFor);
  }

  /** The entities that must be there for the rules to hide this one, and the associations that may come with it. */
  of(key: string): readonly string[] {
    const paths = [...this.#hiding.ofEntity(this.#staged.typeOfWaiting(key) ?? '')];
    for (const { type, from, to } of this.#hiding.associations.values()) {
      if (from.length > 0 && this.#staged.targets(key, type).length > 0) paths.push(...from);
      if (to.length > 0 && this.#staged.sources(key, type).length > 0) paths.push(...to);
    }
    return paths.flatMap((path) => this.#along(key, path));
  }

  /** In an export, needed types come first as a whole. Otherwise their entities would lose their order. */
  #typesInOrder(): readonly string[] {
    const staged = this.#staged;
    const types = staged.entityTypes();
    if (types.length === 1) return types;
    const neededBy = (type: string) => {
      const keys = staged.keysOf(type).flatMap((key) => this.of(key));
      return new Set(keys.map((key) => staged.typeOfWaiting(key) ?? type)).values();
    };
    return [...inDependencyOrder(types, neededBy)].flat();
  }

  #along(start: string, { kind, types }: NeededPath): readonly string[] {
    let reached = [start];
    return types.flatMap((type, nth) => {
      const { inverse = null, single = false } = this.#hiding.associations.get(type) ?? {};
      // A single denied person is waited for, or all associations to them would be in their group.
      if (this.#areAllNew && kind === 'denial' && nth === types.length - 1 && !single) return [];
      const endsOf = (key: string) => [
        ...this.#staged.targets(key, type),
        ...(inverse === null ? [] : this.#staged.sources(key, inverse)),
      ];
      reached = [...new Set(reached.flatMap(endsOf))];
      return reached;
    });
  }
}
