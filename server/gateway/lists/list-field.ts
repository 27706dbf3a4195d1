/**
 * A field that filters, sorts or groups a list of associations, prepared once for all rows of a run. For each row it
 * loops over the few cached entries that `planOf` chooses.
 *
 * A loop that misses a value waits for it, and begins again. A method returns undefined if there is no such way, or the
 * loop goes on missing values. The planner then answers a query.
 */
import { bound } from '#server/graph/bound.ts';
import type { AssociationDeclaration } from '#server/graph/declarations.ts';
import type { Association, Entity, ListPosition } from '#server/graph/entity.ts';
import { assert } from '#server/graph/errors.ts';
import type { EntityId } from '#server/graph/identifiers.ts';
import { PageFill } from '#server/graph/lists/page-fill.ts';
import { planOf, wholeLengths, type ListFacts, type Plan } from '#server/graph/lists/plan.ts';
import { comparePositions } from '#server/graph/opaque-text.ts';
import { boundConditions, boundIds, clientParameter } from '#server/graph/query/id-parameters.ts';
import type { Conditions, IndexedList } from '#server/graph/query/indexed-query.ts';
import { namedKey, type NamedKey } from '#server/graph/query/named-keys.ts';
import { Scan, type Truth } from '#server/graph/query/scan.ts';
import { thresholds } from '#server/graph/query/thresholds.ts';
import { reverseLookup } from '#server/graph/query/reverse-lookup.ts';
import { Ready } from '#server/graph/ready.ts';
import { andThen, type MaybePromise } from '../context/maybe-promise.ts';
import { loopLookupsMax } from '../context/reader.ts';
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

/** How often the loop of one list waits for values that it has missed. */
const waitsMax = bound(6, { small: 2 });
/** The most entries of a long list that are found from the client, and then checked one by one. */
const namedMax = bound(256, { small: 3 });
/** From this length on, what all clients read of each entry is cached between requests. */
const sharedLength = bound(8, { small: 1 });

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
  readonly #type: string;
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
  /** The facts for `planOf` that are the same for all rows. */
  readonly #names: ListFacts['names'];
  readonly #work: ListFacts['work'];
  readonly #isDense: boolean;
  /** The conditions are only about the entries' own values, so a count needs no edges. */
  readonly #isAboutValues: boolean;
  #person: readonly EntityId[] | undefined;

  constructor(context: OperationContext, association: AssociationDeclaration, plan: ListPlan) {
    const { loop } = plan;
    assert(loop !== null, 'a list of associations has a loop');
    this.plan = plan;
    this.#context = context;
    this.#association = association;
    this.#type = association.type;
    this.#loop = loop;
    this.#isIntact = isIntact(context, association);
    this.#isWhole = context.unfiltered.holdsAll(plan.type);
    this.#graph = new CachedGraph(context);
    // With such conditions `isMe` is the same in all rows, so these can share what leads back from the client.
    const isFrozen = loop.meetsSets && this.#isWhole;
    this.#scan = new Scan(context.inForce, isFrozen ? this.#graph.intersecting() : this.#graph, {
      isFrozen,
      parameters: this.#parameters,
      knownEdge: (from, type, to) => this.#seesEdge(from, type, to),
    });
    this.#key = context.wasList(association.inverse ?? '') ? undefined : namedKey(loop.search);
    const { associated, inSets, namesEnds, needsEdges, start } = loop;
    const takesIds = this.#isWhole && !needsEdges;
    this.#names = this.#key !== undefined || start?.[0]?.kind === 'ids' ? 'entries' : start && 'lists';
    this.#work = takesIds && inSets.length > 0 ? 'set' : namesEnds ? 'nothing' : 'conditions';
    this.#isDense = loop.isDense && this.#isWhole;
    this.#isAboutValues = takesIds && associated.length === 0 && this.#names === null;
  }

  /** The list of an entity, as queries name it. */
  listOf(from: EntityId): IndexedList {
    return { from, association: this.#type, isIntact: this.#isIntact };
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
      const plan = this.#planOf(count, head === null ? 'all' : 'head', this.#work);
      const edges =
        plan[0] === 'all' && this.#work === 'set'
          ? this.#edgesTo(this.#matchingEnds(row, count), row.from, head)
          : this.#matches(row.from, count, plan, head);
      return edges && use(edges);
    });
  }

  /** The number of these edges. */
  count(row: Row): MaybePromise<number | undefined> {
    return this.#inLoop(row.from, (count) => {
      const isLong = count > wholeLengths.conditions && count <= wholeLengths.valuesAndRules;
      const isChecked = isLong && this.#isAboutValues && inMemory(this.#context.checksEntries(row.from, this.#type));
      const plan = this.#planOf(count, 'all', isChecked ? 'valuesAndRules' : this.#work);
      const takesIds = plan[0] === 'all' && (this.#work === 'set' || this.#isAboutValues);
      return (takesIds ? this.#matchingEnds(row, count) : this.#matches(row.from, count, plan, null))?.length;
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
    this.#graph.lookupsMax = before + loopLookupsMax.ofList;
    try {
      const count = reader.cachedCount(from, this.#type) ?? this.#missedCount(from);
      return count === undefined ? undefined : loop(count);
    } catch (error) {
      if (error !== loopEnded) throw error;
      const missed = takeMissed();
      return missed === null || waits === waitsMax ? undefined : this.#again(missed, from, loop, waits + 1);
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
    return this.#names === 'entries' ? Infinity : inMemory(reader.count(from, this.#type));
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

  #planOf(length: number, wanted: ListFacts['wanted'], work: ListFacts['work']): Plan {
    return planOf({ wanted, names: this.#names, length, work, isDense: this.#isDense });
  }

  #matches(from: EntityId, count: number, plan: Plan, head: Head | null): readonly Association[] | undefined {
    if (count === 0) return this.#graph.storedEdges(from, this.#type, count);
    if (!this.#bindClient(from, count)) return noEdges;
    for (const source of plan) {
      if (source === 'query') break;
      this.#context.plans?.current?.tried.add(source);
      if (source === 'all') return this.#matchingEdges(from, this.#graph.storedEdges(from, this.#type, count));
      const edges = source === 'named' ? this.#named(from, count) : head && this.#atHead(from, head, count);
      if (edges) return edges;
    }
    return undefined;
  }

  #matchingEnds(row: Row, count: number): readonly EntityId[] {
    const [{ from }, type, context] = [row, this.#type, this.#context];
    context.plans?.current?.tried.add('all');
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
    if (shared === null || count < sharedLength) return this.#candidates(stored());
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
    const edges = shown.map((to) => inMemory(this.#context.unfiltered.association(from, this.#type, to)));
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
    if (concerns === null || !context.unfiltered.isInPart || !(isKeyed || count <= wholeLengths.conditions))
      return this.#client();
    return andThen(context.allows(concerns, from), (yes) => (yes ? this.#client() : nobody));
  }

  #client(): MaybePromise<readonly EntityId[]> {
    const person = personOfClient(this.#context);
    return this.#person ?? andThen(person, (id) => (this.#person = id === null ? nobody : [id]));
  }

  /** The matches among the entries that the conditions name or lead back to. Null if reading the list itself is less work. */
  #named(from: EntityId, count: number): readonly Association[] | null {
    const { start } = this.#loop;
    const key = this.#key?.at(from, this.#parameters);
    if (this.#key && key !== undefined) return this.#among(from, this.#graph.holdersOf(this.#key.combination, key));
    if (start === null) return null;
    const lengthMax = count > wholeLengths.conditions ? namedMax : thresholds.listedPerLookup * count;
    const named = start[0]?.kind === 'ids' ? boundIds(start[0].ids, this.#parameters) : null;
    if (named !== null) return named.length > lengthMax ? null : this.#among(from, named);
    const ids = this.#isWhole ? this.#leadingBack(start, lengthMax) : null;
    return ids ? this.#among(from, ids, sources.backwards) : null;
  }

  #leadingBack(start: Conditions, lengthMax: number): readonly EntityId[] | null | undefined {
    const reader = this.#context.unfiltered;
    const graph = {
      list: (from: EntityId, type: string, length: number) => inMemory(reader.list(from, type, length)),
      ends: (from: EntityId, type: string, length: number) => inMemory(reader.ends(from, type, length)).ids,
      cachedCount: ({ from, association }: IndexedList) => reader.cachedCount(from, association),
    };
    return this.#unplanned(() => reverseLookup(start, { graph, parameters: this.#parameters }, lengthMax));
  }

  #among(from: EntityId, ids: readonly EntityId[], detail = sources.named): readonly Association[] {
    this.#context.plans?.current?.noteSource('query', { from: 'memory', detail });
    const edges: Association[] = [];
    for (const to of ids.length > 1 ? new Set(ids) : ids) {
      const edge = inMemory(this.#context.unfiltered.association(from, this.#type, to));
      if (edge !== null) edges.push(edge);
    }
    return this.#matchingEdges(from, edges.length > 1 ? edges.sort(comparePositions) : edges);
  }

  #atHead(from: EntityId, { length, after, end }: Head, count: number): readonly Association[] | null {
    const request = { from, type: this.#type, since: end?.time ?? null };
    const stream = {
      hasEnded: false,
      next: (first: number) => {
        const page = inMemory(readPage(this.#context.unfiltered, { ...request, first, after: fill.last ?? after }));
        stream.hasEnded = !page.hasNextPage;
        return new Ready(page.hasNextPage && page.edges.length === 0 ? null : page.edges);
      },
    };
    const matching = (edges: readonly Association[]) => new Ready(this.#matchingEdges(from, edges));
    const fill: PageFill<Association, never> = new PageFill<Association, never>(
      stream,
      matching,
      Math.max(length, loopLookupsMax.ofList),
    );
    return fill.upTo(length, { hasFallback: count > wholeLengths.conditions }).next().value ? fill.found : null;
  }

  #matchingEdges(from: EntityId, stored: readonly Association[]): readonly Association[] {
    return this.#visibleMatches(this.#candidates(stored), (edges) => this.#graph.visible(from, this.#type, edges));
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
