/**
 * The triggers of a deletion may write more, or take longer, than one commit allows. They are then deferred.
 *
 * Say that Ada deletes herself, and the trigger of each of her 5,000 messages lowers a counter. The check tries each
 * trigger on a draft that it drops, so any of them can still refuse. The first commit marks Ada, and keeps the ids of the
 * messages in a backlog. Each later commit runs some of these triggers on the present graph, and shortens the backlog. So
 * each takes effect once, whoever leads. No row is removed until the backlog is empty, since the triggers read them.
 */
import type { Entity } from '../entity.ts';
import { assert } from '../errors.ts';
import type { Command } from '../evaluation/command.ts';
import type { EvaluationContext } from '../evaluation/evaluation-context.ts';
import type { Deletion, GraphDraft } from '../evaluation/graph-draft.ts';
import { GraphOverlay } from '../evaluation/graph-overlay.ts';
import type { GraphView } from '../evaluation/graph-view.ts';
import type { EntityId } from '../identifiers.ts';
import { textIn, textType } from '../long-texts.ts';
import { oncePer } from '../once-per.ts';
import { subjectEntity } from '../rules/subject-entity.ts';
import { keepTexts, putBareEntity, readKept } from './kept-items.ts';

/** The entity of a trigger. If it is not deleted, it loses associations. */
export type DeferredTrigger = readonly [id: EntityId, isDeleted: boolean];

/** The deferred triggers of one command. It is stored as JSON in a hidden text. */
export interface Backlog {
  readonly id: EntityId;
  /** The entities that the command has marked. */
  readonly roots: readonly Deletion[];
  /** The person who has sent the command, whose name may change. For other clients, it is the command's actor. */
  readonly caller?: EntityId | Command['actor'];
  /** The text with the next triggers, and how many of those have run. The last text leads back to the backlog. */
  readonly next: EntityId;
  readonly done: number;
}

/** It leads to a hidden text with the ids of all backlogs, while there are any. */
const listKey = { type: '__DeletionTriggers', key: 'all' };

// Only this file writes these values.
const idsIn = (draft: GraphDraft, list: EntityId) => JSON.parse(textIn(draft.entity(list))) as readonly EntityId[];
const backlogIn = oncePer((stored: Entity) => JSON.parse(textIn(stored)) as Backlog);

/** All backlogs. Throws KeysMissing. */
export function backlogsOf(draft: GraphDraft): readonly Backlog[] {
  const list = draft.unique(listKey.type, listKey.key);
  const ids = list === null ? [] : idsIn(draft, list);
  draft.need(ids.map((id) => ({ kind: 'entity', id })));
  return ids.flatMap((id) => draft.entity(id) ?? []).map((stored) => backlogIn(stored));
}

/** Stores the deferred triggers of a command. */
export function addBacklog(
  context: EvaluationContext,
  texts: readonly string[],
  { actor, roots }: Pick<Command, 'actor'> & Pick<Backlog, 'roots'>,
): void {
  const { draft, nextId } = context;
  const subject = draft.declarations.rules?.subject;
  const caller = (subject && subjectEntity(draft, subject, actor ?? null)) ?? actor;
  const [id, present] = [nextId(), draft.unique(listKey.type, listKey.key)];
  const backlog: Backlog = { id, roots, caller, next: keepTexts(context, texts, id), done: 0 };
  putJson(draft, id, backlog, { created: true });
  if (present !== null) return putJson(draft, present, [...idsIn(draft, present), id]);
  const list = nextId();
  putJson(draft, list, [id], { created: true });
  draft.putKey(listKey.type, listKey.key, list);
}

/** The actor as whom the triggers of a backlog run now. */
export function actorOf(draft: GraphDraft, { caller }: Backlog): Command['actor'] {
  if (typeof caller !== 'number') return caller;
  const person = draft.entity(caller);
  const name = person?.deletingKey === null && person.properties[draft.declarations.rules?.subject?.property ?? ''];
  return typeof name === 'string' ? name : null;
}

/** Some of the next triggers of a backlog. */
export function nextTriggers(draft: GraphDraft, { done, next }: Backlog): readonly DeferredTrigger[] {
  // `addBacklog` has kept them.
  return readKept(draft, next).items.slice(done) as DeferredTrigger[];
}

/** Records that this many of `nextTriggers` have run. After the last one, it removes the backlog. */
export function shortenBacklog(draft: GraphDraft, backlog: Backlog, count: number): void {
  const { id } = backlog;
  const { items, next } = readKept(draft, backlog.next);
  if (backlog.done + count < items.length) return putJson(draft, id, { ...backlog, done: backlog.done + count });
  draft.removeEntity({ id: backlog.next, type: textType });
  if (next !== id) return putJson(draft, id, { ...backlog, next, done: 0 });
  draft.removeEntity({ id, type: textType });
  const list = draft.unique(listKey.type, listKey.key);
  assert(list !== null, `the backlog ${id} is in no list`);
  const others = idsIn(draft, list).filter((each) => each !== id);
  if (others.length > 0) return putJson(draft, list, others);
  draft.removeKey(listKey.type, listKey.key);
  draft.removeEntity({ id: list, type: textType });
}

function putJson(
  draft: GraphDraft,
  id: EntityId,
  value: Backlog | readonly EntityId[],
  { created = false } = {},
): void {
  putBareEntity(draft, { id, type: textType, properties: { text: JSON.stringify(value) } }, { created });
}

/** The graph as if some large deletions had not begun. A deferred trigger reads its `before` there. */
export class UnmarkedView extends GraphOverlay {
  readonly #isUnmarked: (id: EntityId) => boolean;

  constructor(base: GraphView, isUnmarked: (id: EntityId) => boolean) {
    super(base);
    this.#isUnmarked = isUnmarked;
  }

  override entity(id: EntityId): Entity | null | undefined {
    const entity = super.entity(id);
    return entity && entity.deletingKey !== null && this.#isUnmarked(id) ? { ...entity, deletingKey: null } : entity;
  }
}
