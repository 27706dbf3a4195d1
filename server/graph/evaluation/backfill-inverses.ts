/** One commit by which the leader adds an inverse to associations that are older than it. See `late-inverses.ts`. */
import { bound } from '../bound.ts';
import type { ListPart } from '../computed/backfill.ts';
import { declaredAssociation, isOneOf, type Progress } from '../declarations.ts';
import { assert } from '../errors.ts';
import type { InverseBackfill } from '../late-inverses.ts';
import { keysBehind, type GraphDraft } from './graph-draft.ts';

/** The inverses of one commit. Each may rewrite two edges and two entities, which must fit into one entry of the log. */
const inversesMax = bound(50, { small: 1 });

/** Adds the inverses of the next associations. `parts`: the lists of at least one entity. Throws KeysMissing. */
export function backfillInverses(draft: GraphDraft, backfill: InverseBackfill, parts: readonly ListPart[]): Progress {
  const declaration = declaredAssociation(draft.declarations, backfill.association);
  const last = parts.find(({ upTo }) => upTo !== null) ?? parts.at(-1);
  assert(last !== undefined, 'a page has entities');
  const edges = parts.filter(({ from }) => from >= last.from).flatMap((part) => part.edges);
  const taken = edges.slice(0, inversesMax);
  draft.need(
    taken.flatMap(({ from, type, to }) => [
      { kind: 'entity', id: to },
      { kind: 'association', from, type, to },
      ...keysBehind(from, declaration, [to]),
    ]),
  );
  for (const { from, to, time, properties } of taken) {
    const [start, end] = [draft.entity(from), draft.entity(to)];
    // An association without an inverse stays when its other end is deleted.
    if (start?.deletingKey !== null || end?.deletingKey !== null || !isOneOf(declaration.toType, end.type)) continue;
    if (draft.association(to, backfill.inverse, from) === null)
      draft.putEdge({ from, declaration, to }, { time, properties, isNew: false });
  }
  const cut = edges.length > taken.length ? taken.at(-1) : undefined;
  return cut ? { entity: cut.from, place: { time: cut.time, to: cut.to } } : { entity: last.from, place: last.upTo };
}
