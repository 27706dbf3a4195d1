/**
 * A command may write something and then delete it, as a batch does that comments on a photo and deletes the photo. A
 * small deletion takes the comment along in the same commit, so nobody sees it and no rule judges it. A large one would
 * show it until a later step. So what a command has written to the entities that it dooms is undone before its commit.
 */
import { constrains, declaredAssociation } from '../declarations.ts';
import type { Association, Entity, JsonValue } from '../entity.ts';
import { assert } from '../errors.ts';
import { declarationOf } from '../evaluation/evaluate-entity.ts';
import type { GraphDraft } from '../evaluation/graph-draft.ts';
import { KeysMissing, readEach, type GraphView } from '../evaluation/graph-view.ts';
import { changeKeys } from '../evaluation/unique-keys.ts';
import type { EntityId } from '../identifiers.ts';
import { jsonEqual } from '../json.ts';
import { isTextReference, removeTexts } from '../long-texts.ts';
import { deletionUnderWay } from './under-way.ts';
import { markEntity, removeBareEntity } from './delete-entity.ts';
import { isDoomedByCommand } from './doomed.ts';

/** Call it after the last operation, or on a draft of its own after a change of a trigger. `before`: the graph before the command. Throws KeysMissing. */
export function undoDoomedWrites(draft: GraphDraft, before: GraphView): void {
  const [first] = draft.deletions;
  if (first === undefined) return;
  const effects = draft.effectsOfCommand(Infinity) ?? [];
  const written = effects.flatMap((effect) => (effect.kind === 'entity-put' ? effect.entity.id : []));
  const edges = effects.flatMap((effect) => (effect.kind === 'association-put' ? effect.association : []));
  const ids = new Set([...written, ...edges.map(({ from }) => from)]);
  const doomed = new Set(readEach([...ids], (id) => (isDoomedByCommand(draft, id) ? id : [])).flat());
  // An association without an inverse outlives its end, so only the start counts.
  const undone = edges
    .filter(({ from }) => doomed.has(from))
    .map((edge) => ({ edge, old: formerEdge(draft, before, edge) }));

  for (const { edge, old } of undone) if (old === null && doomed.has(edge.to)) keepDoomed(draft, edge);
  for (const { edge, old } of undone) restoreEdge(draft, edge, old);
  for (const id of written) if (doomed.has(id)) restoreEntity(draft, id, draft.isNew(id) ? null : before.entity(id));
  // Walks are cached by the list of deletions. With one more entry, they begin again without the undone associations.
  if (undone.length > 0) draft.noteDeletion({ ...first, isLarge: false });

  const { type, key } = deletionUnderWay;
  const hasMarks = draft.deletions.some(({ id }) => draft.entity(id) !== null);
  if (!hasMarks && before.unique(type, key) === null) draft.removeKey(type, key);
}

function formerEdge(draft: GraphDraft, before: GraphView, { from, type, to }: Association): Association | null {
  if (draft.isNew(from) || draft.isNew(to)) return null;
  const edge = before.association(from, type, to);
  if (edge === undefined) throw new KeysMissing([{ kind: 'association', from, type, to }]);
  return edge;
}

/** An older entity may be doomed only by a new association with `CASCADE`. It gets a mark of its own instead. */
function keepDoomed(draft: GraphDraft, { from, type }: Association): void {
  const [entity, association] = [draft.entity(from), draft.declarations.associations.get(type)];
  if (entity?.deletingKey !== null || draft.isNew(from)) return;
  if (association?.onDelete !== 'CASCADE' || !constrains(association, entity.type)) return;
  markEntity(draft, entity, null);
  draft.noteDeletion({ id: from, type: entity.type, isLarge: true });
}

function restoreEdge(draft: GraphDraft, { from, type, to }: Association, old: Association | null): void {
  const edge = { from, declaration: declaredAssociation(draft.declarations, type), to };
  if (old !== null) draft.putEdge(edge, { time: old.time, properties: old.properties, isNew: false });
  // It is gone already if its inverse came first.
  else if (draft.association(from, type, to) !== null) draft.removeEdge(edge);
}

/** Keys and long texts that the command has replaced do not come back, since they may be taken or overwritten. */
function restoreEntity(draft: GraphDraft, id: EntityId, old: Entity | null | undefined): void {
  const entity = draft.entity(id);
  assert(entity !== null && old !== undefined, 'the command has read the entities that it has changed');
  if (old === null) return removeBareEntity(draft, entity);
  if (jsonEqual(old.properties, entity.properties)) return;
  const isSame = ([name, value]: readonly [string, JsonValue]): boolean =>
    jsonEqual(value, entity.properties[name] ?? null);
  const entries = Object.entries(old.properties);
  const change = { before: entity.properties, after: Object.fromEntries(entries.filter(isSame)) };
  changeKeys(draft, { declaration: declarationOf(draft, entity.type), id, ...change });
  removeTexts(draft, change);
  const properties = Object.fromEntries(
    entries.map((each) => (isTextReference(each[1]) && !isSame(each) ? [each[0], ''] : each)),
  );
  draft.putEntity({ ...entity, properties }, { created: false });
}
