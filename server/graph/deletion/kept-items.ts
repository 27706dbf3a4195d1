/** What the first commit of a large deletion keeps for the later ones: compressed JSON, in a chain of hidden texts. */
import { deflateRawSync, inflateRawSync } from 'node:zlib';
import { bound } from '../bound.ts';
import type { Entity, JsonValue } from '../entity.ts';
import type { EvaluationContext } from '../evaluation/evaluation-context.ts';
import type { GraphDraft } from '../evaluation/graph-draft.ts';
import type { EntityId } from '../identifiers.ts';
import { keptItemsBytesMax } from '../limits.ts';
import { textIn, textType } from '../long-texts.ts';

/** A text is full at this many items, or at this length of their JSON. */
const textItemsMax = bound(500, { small: 2 });
const textLengthMax = 256 * 1024;
/** The length of all JSON that a check holds in memory. */
const heldLengthMax = 32 * 1024 * 1024;

/** Items that are compressed together. The check does that as it goes, since all at once would block the leader. */
interface Group {
  /** Each item as JSON, by the entity whose trigger has left it. */
  readonly items: Map<EntityId, readonly string[]>;
  count: number;
  length: number;
  /** The compressed items, or null if they have changed since. */
  texts: readonly string[] | null;
}

/** The items that the latest run of each trigger has left. */
export class KeptItems {
  readonly #groups: Group[] = [];
  readonly #groupOf = new Map<EntityId, Group>();
  #length = 0;

  set(id: EntityId, items: readonly JsonValue[]): void {
    if (this.#length > heldLengthMax || (items.length === 0 && !this.#groupOf.has(id))) return;
    const group = this.#groupOf.get(id) ?? this.#openGroup();
    const [before, after] = [group.items.get(id) ?? [], items.map((item) => JSON.stringify(item))];
    const growth = after.join('').length - before.join('').length;
    this.#groupOf.set(id, group);
    this.#length += growth;
    group.items.set(id, after);
    group.count += after.length - before.length;
    group.length += growth;
    group.texts = null;
  }

  /** The compressed items of the entities that still count. Returns null if one commit cannot hold them. */
  texts(counts: (id: EntityId) => boolean): readonly string[] | null {
    if (this.#length > heldLengthMax) return null;
    const texts = this.#groups.flatMap((group) =>
      group.texts !== null && group.items.keys().every(counts) ? group.texts : compressed(group, counts),
    );
    return texts.reduce((bytes, { length }) => bytes + length, 0) > keptItemsBytesMax ? null : texts;
  }

  #openGroup(): Group {
    const last = this.#groups.at(-1);
    if (last !== undefined && !isFull(last)) return last;
    if (last !== undefined) last.texts = compressed(last, () => true);
    const group: Group = { items: new Map(), count: 0, length: 0, texts: null };
    this.#groups.push(group);
    return group;
  }
}

function isFull({ count, length }: Pick<Group, 'count' | 'length'>): boolean {
  return count >= textItemsMax || length >= textLengthMax;
}

/** A group may take several texts, since one trigger can ask for thousands of jobs. */
function compressed({ items }: Group, counts: (id: EntityId) => boolean): readonly string[] {
  const parts: { count: number; length: number; readonly items: string[] }[] = [];
  for (const item of items.entries().flatMap(([id, own]) => (counts(id) ? own : []))) {
    let part = parts.at(-1);
    if (part === undefined || isFull(part)) parts.push((part = { count: 0, length: 0, items: [] }));
    part.count = part.items.push(item);
    part.length += item.length;
  }
  return parts.map((part) => deflateRawSync(`[${part.items.join()}]`).toString('base64'));
}

/** Stores the texts as a chain that leads to `end`, and returns its start. */
export function keepTexts({ draft, nextId }: EvaluationContext, texts: readonly string[], end: EntityId): EntityId {
  return texts.reduceRight((next, text) => {
    const id = nextId();
    putBareEntity(draft, { id, type: textType, properties: { text, next } }, { created: true });
    return id;
  }, end);
}

/** One text of a chain. Throws KeysMissing. */
export function readKept(
  draft: GraphDraft,
  id: EntityId,
): { readonly items: readonly unknown[]; readonly next: EntityId } {
  const text = draft.entity(id);
  // Only this file writes these values.
  const items = JSON.parse(inflateRawSync(Buffer.from(textIn(text), 'base64')).toString()) as readonly unknown[];
  return { items, next: text?.properties['next'] as EntityId };
}

/** Puts an entity that has neither keys nor long texts. */
export function putBareEntity(
  draft: GraphDraft,
  entity: Pick<Entity, 'id' | 'type' | 'properties'>,
  { created }: { readonly created: boolean },
): void {
  const createdAt = (created ? null : draft.entity(entity.id))?.createdAt ?? draft.now;
  draft.putEntity({ ...entity, createdAt, updatedAt: draft.now, version: draft.index, deletingKey: null }, { created });
}
