/** Keeps computed properties true: the commit that changes a list, or a value in it, also changes the accumulator of the list. */
import type { CacheKey } from '../cache-key.ts';
import type { Computation, Summation } from '../declarations.ts';
import type { Entity } from '../entity.ts';
import { GraphDraft } from '../evaluation/graph-draft.ts';
import { readEach, type GraphView } from '../evaluation/graph-view.ts';
import type { EntityId } from '../identifiers.ts';
import { oncePer } from '../once-per.ts';
import type { Effect } from '../payload/log-payload.ts';
import { computationsOf, isAccumulated } from './progress.ts';
import { isRanked } from './ranking-types.ts';
import { accumulatorOfBest, keysOfRank, rank, type Ends } from './rankings.ts';
import { keysOfSummand, summandOf } from './summands.ts';
import { emptyAccumulator, exchanged, accumulatorIn, withAccumulator, type Accumulator } from './accumulator.ts';

/**
 * Adds the accumulators that follow from the effects of the draft. `view`: the graph before them. It can be called again after further effects. What it reads
 * grows with these effects, and not with the length of a list. Throws KeysMissing.
 */
export function followComputed(draft: GraphDraft, view: GraphView): void {
  const { declarations, index, now } = draft;
  if (computationsOf(declarations).length === 0) return;
  const changed = changedTypes(draft.effects);
  const due = computationsOf(declarations).filter(
    (computation) =>
      // A schema may have many computed properties, and a command changes few of them.
      typesReadBy(computation).some((type) => changed.has(type)) &&
      // It begins when every node runs with it. Until then, a leader without it would not keep the accumulators true.
      declarations.progresses?.has(computation.key) !== false,
  );
  // What they lack is loaded together, since a command may only load this many times.
  readEach(due, (computation) => {
    if (computation.kind === 'count') followCounts(draft, computation);
    else new SumChanges(computation, { draft, before: new GraphDraft({ view, declarations, index, now }) }).follow();
  });
}

const typesReadBy = oncePer((computation: Computation): readonly string[] =>
  computation.kind === 'count' || computation.members === null
    ? [computation.association]
    : [computation.association, computation.members.type, ...computation.followed],
);

function changedTypes(effects: readonly Effect[]): ReadonlySet<string> {
  const types = new Set<string>();
  for (const effect of effects) {
    if (effect.kind === 'entity-put') types.add(effect.entity.type);
    else types.add(effect.kind === 'association-put' ? effect.association.type : effect.type);
  }
  return types;
}

function followCounts(draft: GraphDraft, computation: Computation): void {
  const { association } = computation;
  const ids: EntityId[] = [];
  for (const effect of draft.effects)
    if (effect.kind === 'count-put' && effect.type === association) ids.push(effect.from);
  for (const owner of ownersOf(draft, computation, ids))
    putAccumulator(draft, { owner, computation, accumulator: [draft.count(owner.id, association), '0'] });
}

/** The entities among these that have the property. Those that are being deleted are left as they are. */
export function ownersOf(draft: GraphDraft, { type }: Computation, ids: readonly EntityId[]): readonly Entity[] {
  draft.need(ids.map((id) => ({ kind: 'entity', id })));
  return ids
    .map((id) => draft.entity(id))
    .filter((each): each is Entity => each?.type === type && each.deletingKey === null);
}

export function putAccumulator(
  draft: GraphDraft,
  {
    owner,
    computation,
    accumulator,
  }: { readonly owner: Entity; readonly computation: Computation; readonly accumulator: Accumulator },
): void {
  const changed = withAccumulator(owner, computation, accumulator);
  if (changed !== null) draft.putEntity(changed, { created: false });
}

/** Gives each owner the value of the first entry of its ranking. Throws KeysMissing. */
export function putBest(draft: GraphDraft, computation: Summation, owners: readonly Entity[]): void {
  readEach(owners, (owner) => {
    const accumulator = accumulatorOfBest(computation, draft.list(owner.id, computation.key, 1));
    putAccumulator(draft, { owner, computation, accumulator });
  });
}

/** Compares the summands of one computation before and after a command. */
class SumChanges {
  readonly #summation: Summation;
  readonly #draft: GraphDraft;
  readonly #before: GraphDraft;

  constructor(summation: Summation, { draft, before }: { readonly draft: GraphDraft; readonly before: GraphDraft }) {
    this.#summation = summation;
    this.#draft = draft;
    this.#before = before;
  }

  follow(): void {
    const [computation, draft, before] = [this.#summation, this.#draft, this.#before];
    const changed = this.#changedLists();
    const owners = ownersOf(draft, computation, [...changed.keys()]);
    const all: Ends[] = [];
    for (const { id } of owners) for (const ends of changed.get(id)?.values() ?? []) all.push(ends);
    if (isRanked(computation)) return this.#followRanking(owners, all);
    // The values of several associations are loaded together. Most commands change only one.
    if (all.length > 1) readEach([before, draft], (graph) => this.#load(graph, all));
    for (const owner of owners) {
      const old = draft.view.hasCreated(owner.id) ? null : before.entity(owner.id);
      let accumulator = old === null ? emptyAccumulator : accumulatorIn(computation, old.properties);
      for (const each of changed.get(owner.id)?.values() ?? [])
        accumulator = exchanged(accumulator, { before: this.#summand(before, each), now: this.#summand(draft, each) });
      putAccumulator(draft, { owner, computation, accumulator });
    }
  }

  /** The deletion of an owner removes its ranking. */
  #followRanking(owners: readonly Entity[], all: readonly Ends[]): void {
    const [summation, draft] = [this.#summation, this.#draft];
    this.#load(
      draft,
      all,
      all.flatMap((ends) => keysOfRank(summation, ends)),
    );
    for (const ends of all) rank(draft, summation, ends, this.#summand(draft, ends));
    putBest(draft, summation, owners);
  }

  /** The associations whose summands may have changed, by their owners and their other ends. */
  #changedLists(): ReadonlyMap<EntityId, ReadonlyMap<EntityId, Ends>> {
    const lists = new Map<EntityId, Map<EntityId, Ends>>();
    const add = (ends: Ends): void =>
      void lists.set(ends.from, (lists.get(ends.from) ?? new Map<EntityId, Ends>()).set(ends.to, ends));
    for (const effect of this.#draft.effects) {
      if (effect.kind !== 'association-put' && effect.kind !== 'association-removed') continue;
      const edge = effect.kind === 'association-put' ? effect.association : effect;
      if (edge.type === this.#summation.association) add(edge);
    }
    for (const ends of this.#edgesOfChangedMembers()) add(ends);
    return lists;
  }

  #edgesOfChangedMembers(): readonly Ends[] {
    const [{ members, followed }, draft] = [this.#summation, this.#draft];
    if (members === null) return [];
    const { type, inverse } = members;
    // Also those whose value is the same as before: an earlier call may have seen another one.
    const ids = draft.effects.flatMap((effect) => {
      if (effect.kind === 'association-put' || effect.kind === 'association-removed') {
        const edge = effect.kind === 'association-put' ? effect.association : effect;
        return followed.includes(edge.type) ? [edge.from] : [];
      }
      if (effect.kind !== 'entity-put' || effect.created) return [];
      return effect.entity.type === type && effect.entity.version === draft.index ? [effect.entity.id] : [];
    });
    draft.need(ids.map((from) => ({ kind: 'count', from, type: inverse })));
    // A member has several owners only if its association was declared as a list before.
    const lists = ids
      .map((from) => ({ kind: 'list', from, type: inverse, length: draft.count(from, inverse) }) as const)
      .filter(({ length }) => length > 0);
    draft.need(lists);
    return lists.flatMap(({ from: member, length }) =>
      draft.list(member, inverse, length).edges.map(({ to: owner }) => ({ from: owner, to: member })),
    );
  }

  /** Asks for the associations together with `others`, and then for their members. */
  #load(graph: GraphDraft, all: readonly Ends[], others: readonly CacheKey[] = []): void {
    const { association: type } = this.#summation;
    const known = all.filter((ends) => this.#mayHave(graph, ends));
    graph.need([...others, ...known.map(({ from, to }) => ({ kind: 'association', from, type, to }) as const)]);
    const edges = known.flatMap(({ from, to }) => graph.association(from, type, to) ?? []);
    graph.need(edges.flatMap((edge) => keysOfSummand(graph, this.#summation, edge)));
  }

  #summand(graph: GraphDraft, ends: Ends): number | null {
    const summation = this.#summation;
    const edge = this.#mayHave(graph, ends) ? graph.association(ends.from, summation.association, ends.to) : null;
    return edge !== null && isAccumulated(graph.declarations, summation, edge)
      ? summandOf(graph, summation, edge)
      : null;
  }

  /** The graph before the command cannot be asked about the entities that it creates. */
  #mayHave(graph: GraphDraft, { from, to }: Ends): boolean {
    const { view } = this.#draft;
    return graph === this.#draft || !(view.hasCreated(from) || view.hasCreated(to));
  }
}
