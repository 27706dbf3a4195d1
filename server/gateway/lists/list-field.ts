/**
 * A field that filters, sorts or groups a list of associations, prepared once for all rows of a run. For each row it
 * loops over a few cached entries:
 *
 * - the one that a unique combination names,
 * - all entries of a short list,
 * - those of a long list that a condition names, or that lead to the client, or
 * - the head of a long list, if most entries match.
 *
 * A loop that misses a value waits for it, and begins again. A method returns undefined if there is no such way, or the
 * loop goes on missing values. The planner then answers a query.
 */
import type { AssociationDeclaration } from '#server/graph/declarations.ts';
import type { Association, Entity, ListPosition } from '#server/graph/entity.ts';
import { assert } from '#server/graph/errors.ts';
import type { EntityId } from '#server/graph/identifiers.ts';
import { comparePositions } from '#server/graph/opaque-text.ts';
import { boundConditions, clientParameter } from '#server/graph/query/id-parameters.ts';
import type { Conditions, IndexedList } from '#server/graph/query/indexed-query.ts';
import { namedKey, type NamedKey } from '#server/graph/query/named-keys.ts';
import { Scan, type Truth } from '#server/graph/query/scan.ts';
import { loopThresholds, thresholds } from '#server/graph/query/thresholds.ts';
import { reverseLookup } from '#server/graph/query/reverse-lookup.ts';
import { andThen, type MaybePromise } from '../context/maybe-promise.ts';
import { oncePerRun } from '../operation/once-per-run.ts';
import type { OperationContext } from '../operation/operation-context.ts';
import { isIntact } from '../rules/schema-history.ts';
import { VisibleGraph } from '../rules/visible-graph.ts';
import { declaredAssociation } from '../resolvers/arguments.ts';
import { CachedGraph, inMemory, loopEnded, takeMissed } from './cached-graph.ts';
import { conditionsForReader, personOfClient } from './caller-in-where.ts';
import type { Connection } from './connections.ts';
import { planList, type ListArguments, type ListPlan } from './list-plan.ts';
import type { LoopPlan } from './loop-plan.ts';
import { readPage } from './pages.ts';
import type { FieldInfo } from '../resolvers/resolver.ts';
import type { Meter } from '#server/graph/query/steps.ts';
import { ClientSets } from '../rules/client-sets.ts';
import { rightsOf } from '#server/graph/rules/read-rights.ts';

/** The part of a list in its own order that a page needs. */
interface Head {
  readonly length: number;
  readonly after: ListPosition | null;
  /** Entries from here on are not needed. */
  readonly end: ListPosition | null;
}

/** The list of one row. */
export interface Row {
  readonly from: EntityId;
  /** The visible ends that meet the conditions, once they are found as ids. The count and the page share them. */
  matches?: readonly EntityId[];
}

/** Plans name these sources as they do those of the planner. */
const sources = {
  named: 'the entities that its conditions name',
  backwards: 'the lists that its conditions lead back to',
};

const nobody: readonly EntityId[] = [];
const noEdges: readonly Association[] = [];

/** Returns a function that prepares the field once in each run. */
export function listFieldOf(
  type: string,
): (args: ListArguments, context: OperationContext, info: FieldInfo) => ListField {
  return oncePerRun((args: ListArguments, context: OperationContext, info: FieldInfo): ListField => {
    const association = declaredAssociation(context.declarations, type);
    return new ListField(
      context,
      association,
      planList(context, { type: association.toType, association }, args, info),
    );
  });
}

export class ListField {
  readonly plan: ListPlan;
  /** The connections that rows have made, by their owners. Many rows may lead to one list, as messages to their channel's members. */
  readonly connections = new Map<EntityId, Connection>();
  readonly #context: OperationContext;
  readonly #association: AssociationDeclaration;
  readonly #loop: LoopPlan;
  readonly #isIntact: boolean;
  readonly #isWhole: boolean;
  readonly #graph: CachedGraph;
  readonly #parameters = new Map<EntityId, readonly EntityId[]>();
  readonly #scan: Scan;
  #storedScan: Scan | undefined;
  #sets: ClientSets | undefined;
  #seesClient: boolean | undefined;
  /** The key that finds the only match, if the conditions name one. */
  readonly #key: NamedKey | undefined;
  #person: readonly EntityId[] | undefined;

  constructor(context: OperationContext, association: AssociationDeclaration, plan: ListPlan) {
    const { loop } = plan;
    assert(loop !== null, 'a list of associations has a loop');
    this.plan = plan;
    this.#context = context;
    this.#association = association;
    this.#loop = loop;
    this.#isIntact = isIntact(context, association);
    this.#isWhole = context.unfiltered.holdsAll(plan.type);
    this.#graph = new CachedGraph(context);
    this.#scan = new Scan(context.inForce, this.#graph, {
      parameters: this.#parameters,
      knownEdge: (from, type, to) => this.#seesEdge(from, type, to),
    });
    this.#key = context.wasList(association.inverse ?? '') ? undefined : namedKey(loop.search);
  }

  /** The list of an entity, as queries name it. */
  listOf(from: EntityId): IndexedList {
    return { from, association: this.#association.type, isIntact: this.#isIntact };
  }

  /** The conditions for a query about the list of an entity, as `conditionsForReader` returns them. */
  conditionsAt(from: EntityId, where: Conditions): MaybePromise<Conditions> {
    if (this.#loop.ofClient === null) return conditionsForReader(this.#context, where);
    return andThen(this.#clientAt(from, Infinity), (ids) => boundConditions(where, new Map([[clientParameter, ids]])));
  }

  /**
   * Passes the visible edges that meet the conditions to `use`, newest first, and returns its result. With a head,
   * edges outside of it may be left out. `use` may call `entityOf` and `endOf`.
   */
  withMatches<Result>(
    row: Row,
    head: Head | null,
    use: (edges: readonly Association[]) => Result,
  ): MaybePromise<Result | undefined> {
    return this.#inLoop(row.from, (count) => {
      const edges = this.#isIntersected(count)
        ? this.#edgesTo(this.#matchingEnds(row, count), row.from, head)
        : this.#matches(row.from, count, head);
      return edges && use(edges);
    });
  }

  /** The number of these edges. */
  count(row: Row): MaybePromise<number | undefined> {
    return this.#inLoop(row.from, (count) => {
      const takesIds = this.#isIntersected(count) || this.#isCounted(row.from, count);
      return (takesIds ? this.#matchingEnds(row, count) : this.#matches(row.from, count, null))?.length;
    });
  }

  /** `loop` gets the stored length of the list, or Infinity if it needs none. Undefined: the planner must answer. */
  #inLoop<Result>(
    from: EntityId,
    loop: (count: number) => Result | undefined,
    waits = 0,
  ): MaybePromise<Result | undefined> {
    const reader = this.#context.unfiltered;
    if (!this.#isIntact || !this.plan.isForLoop || !reader.mayLoop(this.#isWhole)) return undefined;
    const before = reader.lookups;
    this.#graph.lookupsMax = before + loopThresholds.lookups;
    try {
      const count = reader.cachedCount(from, this.#association.type) ?? this.#missedCount(from);
      return count === undefined ? undefined : loop(count);
    } catch (error) {
      if (error !== loopEnded) throw error;
      const missed = takeMissed();
      return missed === null || waits === loopThresholds.waits ? undefined : this.#again(missed, from, loop, waits + 1);
    } finally {
      const noted = this.#context.plans?.current;
      if (noted !== undefined) noted.steps += reader.lookups - before;
      reader.endLoop(before);
    }
  }

  /** Apart from `#inLoop`, where its closure would take memory for each row. */
  #again<Result>(
    missed: Promise<unknown>,
    from: EntityId,
    loop: (count: number) => Result | undefined,
    waits: number,
  ): MaybePromise<Result | undefined> {
    return andThen(missed, () => this.#context.unfiltered.work.step(() => this.#inLoop(from, loop, waits)));
  }

  /** Loads a length that is not cached, unless the conditions name the entries. Undefined: the reader gives no lengths. */
  #missedCount(from: EntityId): number | undefined {
    const reader = this.#context.unfiltered;
    if (!reader.hasCachedCounts) return undefined;
    const isNamed = this.#key !== undefined || this.#loop.start?.[0]?.kind === 'ids';
    return isNamed ? Infinity : inMemory(reader.count(from, this.#association.type));
  }

  /** Counts the work of `use`. */
  get meter(): Meter {
    return this.#graph;
  }

  /** The entity of a match, with its hidden properties. */
  entityOf({ to }: Association): Entity {
    const entity = this.#graph.entity(to);
    if (entity === null) throw loopEnded;
    return entity;
  }

  /** The visible entity to which a single association leads from a match. */
  endOf({ to }: Association, type: string): EntityId | null {
    const [edge] = this.#unplanned(() => this.#graph.list(to, type, 1).edges);
    return (edge && this.#graph.entity(edge.to)?.id) ?? null;
  }

  #matches(from: EntityId, count: number, head: Head | null): readonly Association[] | undefined {
    const { type } = this.#association;
    if (count === 0) return this.#graph.storedEdges(from, type, count);
    const { isDense, namesEnds, start } = this.#loop;
    if (!this.#bindClient(from, count)) return noEdges;
    const key = this.#key?.at(from, this.#parameters);
    if (this.#key && key !== undefined) return this.#among(from, this.#graph.holdersOf(this.#key.combination, key));
    const named =
      start && (this.#isWhole || start[0]?.kind === 'ids') ? this.#unplanned(() => this.#namedBy(start, count)) : null;
    if (named) return this.#among(from, named, start?.[0]?.kind === 'ids' ? sources.named : sources.backwards);
    if (head !== null && isDense && this.#isWhole) return this.#atHead(from, head, count);
    if (namesEnds || count > thresholds.shortList) return undefined;
    return this.#matchingEdges(from, this.#graph.storedEdges(from, type, count));
  }

  /** Whether the list is checked against a set of the client. A much longer one is read from the client's end. */
  #isIntersected(count: number): boolean {
    const { inSets, needsEdges, start } = this.#loop;
    const hasSet = inSets.length > 0 && !needsEdges && start?.[0]?.kind !== 'ids';
    return hasSet && this.#isWhole && count > 0 && count <= loopThresholds.intersected;
  }

  /** Whether a count checks the ids of the list. No index helps if that is short, or if each entry needs its rules. */
  #isCounted(from: EntityId, count: number): boolean {
    const { associated, needsEdges, start } = this.#loop;
    if (count === 0 || count > loopThresholds.counted || !this.#isWhole) return false;
    const isAboutValues = associated.length === 0 && start === null && this.#key === undefined && !needsEdges;
    return (
      isAboutValues &&
      (count <= thresholds.shortList || inMemory(this.#context.checksEntries(from, this.#association.type)))
    );
  }

  #matchingEnds(row: Row, count: number): readonly EntityId[] {
    const [{ from }, { type }, context] = [row, this.#association, this.#context];
    if (row.matches !== undefined && context.plans === null) return row.matches;
    if (!this.#bindClient(from, count)) return nobody;
    return (row.matches = this.#visibleMatches(this.#candidateEnds(from, count), (ids) => {
      const visible = inMemory(context.visibleEndsAmong(from, type, ids));
      if (this.#loop.associated.length > 0 || this.#loop.exclusion !== null) context.noteVisibleEnds(visible, type);
      return visible;
    }));
  }

  /** `#candidates` of a whole list. What is read of each entry is cached, if it is the same for all clients. */
  #candidateEnds(from: EntityId, count: number): readonly EntityId[] {
    const [{ own, shared }, association] = [this.#loop, this.#association];
    const stored = () => this.#graph.storedEnds(from, association.type, count);
    if (shared === null || count < loopThresholds.shared) return this.#candidates(stored());
    const { question, step } = shared;
    const { ids, ends } = this.#context.sharedIds({ association, from, question }, () => {
      const matches = this.#meeting(stored(), own);
      return step === null ? { ids: matches, ends: nobody } : this.#graph.withStoredEnds(matches, step.association);
    });
    if (step === null) return ids;
    const inSet = this.#meeting(ends, step.where, this.#scanOfStored());
    let next = 0;
    return ids.filter((_, nth) => ends[nth] === inSet[next] && ++next > 0);
  }

  #edgesTo(ends: readonly EntityId[], from: EntityId, head: Head | null): readonly Association[] {
    const shown = head?.after === null ? ends.slice(0, head.length) : ends;
    const edges = shown.map((to) => inMemory(this.#context.unfiltered.association(from, this.#association.type, to)));
    return edges.filter((edge) => edge !== null);
  }

  /** Whether a stored association leads to the client, if one of the client's sets tells that. */
  #hasEdge(from: EntityId, type: string, to: EntityId): Truth {
    if (to !== this.#parameters.get(clientParameter)?.[0]) return undefined;
    const context = this.#context;
    this.#sets ??= ClientSets.of(to, { reader: context.unfiltered, declarations: context.inForce, history: context });
    return inMemory(this.#sets.loadHasEdge(from, type));
  }

  /** The same for a visible one. Conditions only reach visible entities, so it begins at one. */
  #seesEdge(from: EntityId, type: string, to: EntityId): Truth {
    const context = this.#context;
    const exists = this.#hasEdge(from, type, to);
    if (exists !== true) return exists;
    if (rightsOf(context.inForce).listOf(type).ofEdges !== null) return undefined;
    return (this.#seesClient ??= inMemory(context.reader.entity(to)) !== null);
  }

  /** Gives `isMe` its value for one list. Returns false if no entry can match. */
  #bindClient(from: EntityId, count: number): boolean {
    const { ofClient } = this.#loop;
    if (ofClient === null) return true;
    const client = inMemory(this.#clientAt(from, count));
    this.#parameters.set(clientParameter, client);
    return client.length > 0 || !ofClient.isRequired;
  }

  /**
   * Whom `isMe` stands for in one list. "Mine" is the same for all to whom no entry leads. Asked as a rule, that is a
   * decision which other clients can repeat, so they share the row.
   */
  #clientAt(from: EntityId, count: number): MaybePromise<readonly EntityId[]> {
    const context = this.#context;
    const { concerns = null, isKeyed = false } = this.#loop.ofClient ?? {};
    if (concerns === null || !context.isRecording || !(isKeyed || count <= thresholds.shortList)) return this.#client();
    return andThen(context.allows(concerns, from), (yes) => (yes ? this.#client() : nobody));
  }

  #client(): MaybePromise<readonly EntityId[]> {
    const person = personOfClient(this.#context);
    return this.#person ?? andThen(person, (id) => (this.#person = id === null ? nobody : [id]));
  }

  /** At least the entries that meet the conditions, hidden ones too. Null if reading the list itself is less work. */
  #namedBy(start: Conditions, count: number): readonly EntityId[] | null | undefined {
    const reader = this.#context.unfiltered;
    const graph = {
      list: (from: EntityId, type: string, length: number) => inMemory(reader.list(from, type, length)),
      cachedCount: ({ from, association }: IndexedList) => reader.cachedCount(from, association),
    };
    const lengthMax = count > thresholds.shortList ? loopThresholds.named : thresholds.listedPerLookup * count;
    return reverseLookup(start, { graph, parameters: this.#parameters }, lengthMax);
  }

  #among(from: EntityId, ids: readonly EntityId[], detail = sources.named): readonly Association[] {
    this.#context.plans?.current?.noteSource('query', { from: 'memory', detail });
    const edges: Association[] = [];
    for (const to of ids.length > 1 ? new Set(ids) : ids) {
      const edge = inMemory(this.#context.unfiltered.association(from, this.#association.type, to));
      if (edge !== null) edges.push(edge);
    }
    return this.#matchingEdges(from, edges.length > 1 ? edges.sort(comparePositions) : edges);
  }

  #atHead(from: EntityId, { length, after, end }: Head, count: number): readonly Association[] | undefined {
    const matches: Association[] = [];
    const list = { from, type: this.#association.type, since: end?.time ?? null };
    for (let [checked, last] = [0, after]; ;) {
      const first = 2 * (length - matches.length);
      const { edges, hasNextPage } = inMemory(readPage(this.#context.reader, { ...list, first, after: last }));
      for (let start = 0; start < edges.length;) {
        // No entry is checked beyond the last match that is needed, since the answer would depend on it.
        const some = edges.slice(start, (start += length - matches.length));
        if (matches.push(...this.#notExcluded(this.#meeting(some, this.#loop.where))) === length) return matches;
        checked += some.length;
        if (checked > thresholds.shortList + loopThresholds.sparseness * matches.length && checked < count) return;
      }
      if (!hasNextPage) return matches;
      if (edges.length < first) return undefined;
      last = edges.at(-1) ?? null;
    }
  }

  #matchingEdges(from: EntityId, stored: readonly Association[]): readonly Association[] {
    return this.#visibleMatches(this.#candidates(stored), (edges) =>
      this.#graph.visible(from, this.#association.type, edges),
    );
  }

  /**
   * The stored entries, as ids or edges, that the sets of the client and their own values leave. Rules are decided only
   * for these, since they cost more, and each decision narrows who can share the row.
   */
  #candidates<Entry extends EntityId | Association>(stored: readonly Entry[]): readonly Entry[] {
    const { inSets, own } = this.#loop;
    return this.#meeting(inSets.length === 0 ? stored : this.#meeting(stored, inSets, this.#scanOfStored()), own);
  }

  #visibleMatches<Entry extends EntityId | Association>(
    candidates: readonly Entry[],
    visibleOf: (entries: readonly Entry[]) => readonly Entry[],
  ): readonly Entry[] {
    return this.#notExcluded(this.#meeting(visibleOf(candidates), this.#loop.associated));
  }

  /** Under rules, the exclusion is decided as one of them, so that other clients can repeat that and share the row. */
  #notExcluded<Entry extends EntityId | Association>(entries: readonly Entry[]): readonly Entry[] {
    const [{ exclusion }, { reader }] = [this.#loop, this.#context];
    if (exclusion === null || entries.length === 0) return entries;
    if (reader instanceof VisibleGraph) return inMemory(reader.allowedAmong(exclusion.rule, entries, idOfEntry));
    this.#parameters.set(clientParameter, inMemory(this.#client()));
    return this.#meeting(entries, exclusion.where);
  }

  #meeting<Entry extends EntityId | Association>(
    entries: readonly Entry[],
    where: Conditions,
    scan = this.#scan,
  ): readonly Entry[] {
    return where.length === 0 || entries.length === 0 ? entries : this.#unplanned(() => scan.among(entries, where));
  }

  #scanOfStored(): Scan {
    return (this.#storedScan ??= new Scan(this.#context.inForce, this.#graph.stored(), {
      parameters: this.#parameters,
      knownEdge: (from, type, to) => this.#hasEdge(from, type, to),
    }));
  }

  /** Other lists that a condition reads are no part of this list's plan. */
  #unplanned<Value>(read: () => Value): Value {
    const { plans } = this.#context;
    return plans === null ? read() : plans.outside(read);
  }
}

function idOfEntry(entry: EntityId | Association): EntityId {
  return typeof entry === 'number' ? entry : entry.to;
}
