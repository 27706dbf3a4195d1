/**
 * The triggers of a large deletion run before its first commit, and may ask for more jobs than one commit can create.
 * So that commit keeps them compressed, in a chain of hidden texts. Each of the last steps replaces one text by its jobs.
 *
 * A key leads from each marked entity to its next text, or back to the entity if none is left. The key also says that
 * the triggers have run. Without it, the steps run them.
 */
import type { CacheKey } from '../cache-key.ts';
import type { Entity } from '../entity.ts';
import type { EvaluationContext } from '../evaluation/evaluation-context.ts';
import type { GraphDraft } from '../evaluation/graph-draft.ts';
import { idsPerEntryMax, type EntityId } from '../identifiers.ts';
import { textType } from '../long-texts.ts';
import { keepTexts, putBareEntity, readKept } from './kept-items.ts';

export type Job = Pick<Entity, 'type' | 'properties'>;

const keySpace = '__DeletionJobs';

/** Records that the triggers of the command's large deletions have run. The last of these deletions gets the jobs. */
export function keepJobs(context: EvaluationContext, texts: readonly string[], roots = context.draft.deletions): void {
  const { draft } = context;
  const marked = roots.filter(({ id }) => draft.entity(id) !== null);
  for (const { id } of marked) noteTriggered(draft, id);
  const holder = marked.at(-1)?.id;
  if (holder === undefined) return;
  draft.putKey(keySpace, String(holder), keepTexts(context, texts, holder));
}

export function keyOfJobs(marked: EntityId): CacheKey {
  return { kind: 'unique', type: keySpace, key: String(marked) };
}

export function noteTriggered(draft: GraphDraft, marked: EntityId): void {
  draft.putKey(keySpace, String(marked), marked);
}

/** Whether the triggers have run for all that is deleted with a marked entity. Throws KeysMissing. */
export function isTriggered(draft: GraphDraft, marked: EntityId): boolean {
  return draft.unique(keySpace, String(marked)) !== null;
}

/** Creates the next jobs that a marked entity keeps. Returns true if it keeps none, and so can be removed. */
export function releaseJobs(draft: GraphDraft, marked: EntityId): boolean {
  const id = draft.unique(keySpace, String(marked));
  if (id === marked) draft.removeKey(keySpace, String(marked));
  if (id === null || id === marked) return true;
  // The jobs take a step of their own, and so have all ids of its entry.
  if (draft.effectsCount > 0) return false;
  const { items, next } = readKept(draft, id);
  draft.putKey(keySpace, String(marked), next);
  draft.removeEntity({ id, type: textType });
  // `keepJobs` has kept them.
  for (const [nth, job] of (items as readonly Job[]).entries())
    putBareEntity(draft, { id: (draft.index * idsPerEntryMax + nth) as EntityId, ...job }, { created: true });
  return false;
}
