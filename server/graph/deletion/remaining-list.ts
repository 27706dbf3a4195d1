/** Reads what a command's deletions leave of a long list. That takes many turns, so the state lives as long as the walk. */
import type { ListPrefix } from '../cache-key.ts';
import { emptyAccumulator, exchanged, type Accumulator } from '../computed/accumulator.ts';
import { keysOfSummand, summandOf } from '../computed/summands.ts';
import type { Summation } from '../declarations.ts';
import type { ListPosition } from '../entity.ts';
import type { GraphDraft } from '../evaluation/graph-draft.ts';
import type { AssociationType, EntityId, LogIndex } from '../identifiers.ts';
import { oncePer } from '../once-per.ts';
import { comparePositions } from '../opaque-text.ts';
import { loadedTogetherMax, pageLength, type DeletionWalk } from './deletion-walk.ts';
import type { DeletionScope } from './doomed.ts';

/** `walk` has found the entries that the list loses. */
interface LongList {
  readonly from: EntityId;
  readonly type: AssociationType;
  readonly walk: DeletionWalk;
}

interface Search {
  /** The entries that stay, as far as they are found. */
  readonly ids: Set<EntityId>;
  after: ListPosition | null;
  complete: boolean;
  /** Later changes may have added entries to the pages that are read. */
  asOfIndex: LogIndex | undefined;
}

const searchesOf = oncePer<DeletionWalk, Map<EntityId, Search>>(() => new Map());

/** At least `length` of the newest entries that stay, or all. They are searched in pages of the database. */
export function remainingHead({ draft, progress }: DeletionScope, list: LongList, length: number): ListPrefix {
  const { from, type, walk } = list;
  const lost = walk.startsOf(from);
  const begun = searchesOf(walk).get(from);
  const changes = begun?.asOfIndex === undefined ? undefined : progress.leader?.changesAfter(begun.asOfIndex);
  const search: Search = (changes && begun) ?? { ids: new Set(), after: null, complete: false, asOfIndex: undefined };
  searchesOf(walk).set(from, search);
  search.asOfIndex = progress.leader?.appliedIndex;
  for (const change of [...(changes ?? []), ...draft.effects])
    if (change.kind === 'association-put' && change.association.from === from && change.association.type === type)
      search.ids.add(change.association.to);
  const { after, complete } = search;
  const edges = edgesTo(draft, list, [...search.ids.difference(lost)])
    .filter((edge) => complete || (after !== null && comparePositions(edge, after) <= 0))
    .sort(comparePositions);
  if (complete || edges.length >= length) return { edges, complete };
  const onLoaded = (page: ListPrefix): void => {
    for (const { to } of page.edges) if (!lost.has(to)) search.ids.add(to);
    search.after = page.edges.at(-1) ?? null;
    search.complete = page.complete;
  };
  return progress.awaitPage({ from, type, after, length: pageLength }, onLoaded);
}

interface Loss {
  /** That of the walk when `left` was listed. */
  version: number;
  /** The lost entries that `change` includes, and the others. */
  readonly summed: Set<EntityId>;
  left: EntityId[];
  change: Accumulator;
}

const lossesOf = oncePer<DeletionWalk, Map<string, Loss>>(() => new Map());

/** The change of a sum by the entries that its list loses. */
export function lossOfSum(
  { draft, progress }: DeletionScope,
  { from, walk }: LongList,
  summation: Summation,
): Accumulator {
  const [key, lost] = [`${from} ${summation.key}`, walk.startsOf(from)];
  const begun = lossesOf(walk).get(key);
  const isValid = begun !== undefined && (begun.version === walk.version || begun.summed.isSubsetOf(lost));
  const loss: Loss = isValid ? begun : { version: -1, summed: new Set(), left: [], change: emptyAccumulator };
  lossesOf(walk).set(key, loss);
  if (loss.version !== walk.version) loss.left = [...lost.difference(loss.summed)];
  loss.version = walk.version;
  while (loss.left.length > 0) {
    progress.pauseIfTimeIsUp();
    const ids = loss.left.slice(-loadedTogetherMax);
    loss.change = withoutEntries(draft, loss.change, { summation, from, ids });
    for (const id of ids) loss.summed.add(id);
    loss.left.length -= ids.length;
    progress.done += ids.length;
  }
  return loss.change;
}

/** Takes some entries of a list out of an accumulator. */
export function withoutEntries(
  draft: GraphDraft,
  accumulator: Accumulator,
  {
    summation,
    from,
    ids,
  }: { readonly summation: Summation; readonly from: EntityId; readonly ids: readonly EntityId[] },
): Accumulator {
  const edges = edgesTo(draft, { from, type: summation.association }, ids);
  draft.need(edges.flatMap((edge) => keysOfSummand(draft, summation, edge)));
  return edges.reduce(
    (left, edge) => exchanged(left, { before: summandOf(draft, summation, edge), now: null }),
    accumulator,
  );
}

function edgesTo(draft: GraphDraft, { from, type }: Omit<LongList, 'walk'>, ids: readonly EntityId[]) {
  draft.need(ids.map((to) => ({ kind: 'association', from, type, to })));
  return ids.flatMap((to) => draft.association(from, type, to) ?? []);
}
