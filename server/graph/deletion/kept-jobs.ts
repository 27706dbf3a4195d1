/**
 * The triggers of a large deletion run before its first commit, and may ask for more jobs than one commit can create.
 * So that commit keeps them compressed, in a chain of hidden texts. Each of the last steps replaces one text by its jobs.
 *
 * A key leads from each marked entity to its next text, or back to the entity if none is left. The key also says that
 * the triggers have run. Without it, the steps run them.
 */
import { deflateRawSync, inflateRawSync } from 'node:zlib';
import { bound } from '../bound.ts';
import type { CacheKey } from '../cache-key.ts';
import type { Entity } from '../entity.ts';
import type { EvaluationContext } from '../evaluation/evaluation-context.ts';
import type { GraphDraft } from '../evaluation/graph-draft.ts';
import { idsPerEntryMax, type EntityId } from '../identifiers.ts';
import { keptJobsBytesMax } from '../limits.ts';
import { textIn, textType } from '../long-texts.ts';

export type Job = Pick<Entity, 'type' | 'properties'>;

const keySpace = '__DeletionJobs';
/** A text is full at this many jobs, or at this length of their JSON. */
const textJobsMax = bound(500, { small: 2 });
const textLengthMax = 256 * 1024;
/** The length of all JSON that a check holds in memory. */
const heldLengthMax = 32 * 1024 * 1024;

/** Jobs that are compressed together. The check does that as it goes, since all at once would block the leader. */
interface Group {
  /** Each job as JSON, by the entity whose trigger has asked for it. */
  readonly jobs: Map<EntityId, readonly string[]>;
  count: number;
  length: number;
  /** The compressed jobs, or null if they have changed since. */
  texts: readonly string[] | null;
}

/** The jobs for which the latest run of each trigger has asked. */
export class AskedJobs {
  readonly #groups: Group[] = [];
  readonly #groupOf = new Map<EntityId, Group>();
  #length = 0;

  set(id: EntityId, jobs: readonly Job[]): void {
    if (this.#length > heldLengthMax || (jobs.length === 0 && !this.#groupOf.has(id))) return;
    const group = this.#groupOf.get(id) ?? this.#openGroup();
    const [before, after] = [group.jobs.get(id) ?? [], jobs.map((job) => JSON.stringify(job))];
    const growth = after.join('').length - before.join('').length;
    this.#groupOf.set(id, group);
    this.#length += growth;
    group.jobs.set(id, after);
    group.count += after.length - before.length;
    group.length += growth;
    group.texts = null;
  }

  /** The compressed jobs of the entities that still count. Returns null if one commit cannot hold them. */
  texts(counts: (id: EntityId) => boolean): readonly string[] | null {
    if (this.#length > heldLengthMax) return null;
    const texts = this.#groups.flatMap((group) =>
      group.texts !== null && group.jobs.keys().every(counts) ? group.texts : compressed(group, counts),
    );
    return texts.reduce((bytes, { length }) => bytes + length, 0) > keptJobsBytesMax ? null : texts;
  }

  #openGroup(): Group {
    const last = this.#groups.at(-1);
    if (last !== undefined && !isFull(last)) return last;
    if (last !== undefined) last.texts = compressed(last, () => true);
    const group: Group = { jobs: new Map(), count: 0, length: 0, texts: null };
    this.#groups.push(group);
    return group;
  }
}

function isFull({ count, length }: Pick<Group, 'count' | 'length'>): boolean {
  return count >= textJobsMax || length >= textLengthMax;
}

/** A group may take several texts, since one trigger can ask for thousands of jobs. */
function compressed({ jobs }: Group, counts: (id: EntityId) => boolean): readonly string[] {
  const parts: { count: number; length: number; readonly jobs: string[] }[] = [];
  for (const job of jobs.entries().flatMap(([id, own]) => (counts(id) ? own : []))) {
    let part = parts.at(-1);
    if (part === undefined || isFull(part)) parts.push((part = { count: 0, length: 0, jobs: [] }));
    part.count = part.jobs.push(job);
    part.length += job.length;
  }
  return parts.map((part) => deflateRawSync(`[${part.jobs.join()}]`).toString('base64'));
}

/** Records that the triggers of the command's large deletions have run. The last of these deletions gets the jobs. */
export function keepJobs({ draft, nextId }: EvaluationContext, texts: readonly string[]): void {
  const marked = draft.deletions.filter(({ id }) => draft.entity(id) !== null);
  for (const { id } of marked) noteTriggered(draft, id);
  const holder = marked.at(-1)?.id;
  if (holder === undefined) return;
  let next = holder;
  for (const text of texts.toReversed()) next = create(draft, nextId(), { type: textType, properties: { text, next } });
  draft.putKey(keySpace, String(holder), next);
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
  const text = draft.entity(id);
  // Only this file writes these values.
  const jobs = JSON.parse(inflateRawSync(Buffer.from(textIn(text), 'base64')).toString()) as readonly Job[];
  draft.putKey(keySpace, String(marked), text?.properties['next'] as EntityId);
  draft.removeEntity({ id, type: textType });
  for (const [nth, job] of jobs.entries()) create(draft, (draft.index * idsPerEntryMax + nth) as EntityId, job);
  return false;
}

function create(draft: GraphDraft, id: EntityId, { type, properties }: Job): EntityId {
  const stamps = { createdAt: draft.now, updatedAt: draft.now, version: draft.index, deletingKey: null };
  draft.putEntity({ id, type, properties, ...stamps }, { created: true });
  return id;
}
