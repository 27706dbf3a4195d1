import { combinationsOf, isCombinationSpace, spaceName } from '#server/graph/combinations.ts';
import { followComputed } from '#server/graph/computed/follow-changes.ts';
import { backfillInverses } from '#server/graph/evaluation/backfill-inverses.ts';
import { backfillEntitiesMax, backfillCounts, backfillSums } from '#server/graph/computed/backfill.ts';
import { allKeySpaces, typeOfSpace, type Declarations, type Progress } from '#server/graph/declarations.ts';
import type { Effect } from '#server/graph/payload/log-payload.ts';
import { GraphDraft } from '#server/graph/evaluation/graph-draft.ts';
import { encodeGlobalId } from '#server/graph/opaque-text.ts';
import { idsPerEntryMax, schemaEntityType, type EntityId, type EntityType } from '#server/graph/identifiers.ts';
import { keyChangeEntitiesMax, putKeys, removeKeys } from '#server/graph/evaluation/key-change.ts';
import { encodePayload } from '#server/graph/payload/encode-payload.ts';
import {
  backfillsOf,
  type Backfill,
  conflictsMax,
  recordRuleInputs,
  recordTypes,
  schemaEntityId,
  schemaProperties,
  type KeyConflict,
  type StoredKey,
  type StoredSchema,
} from '#server/graph/stored-schema.ts';
import type { NodeCore } from '../node-core.ts';
import type { OwnEntries } from './background-work.ts';
import { EntityPages, type EntityPagesOptions } from './entity-pages.ts';
import type { EntryHead } from './log-clock.ts';

interface SchemaChangesOptions
  extends EntityPagesOptions, Pick<NodeCore, 'self' | 'declarations' | 'log' | 'raftStatus'> {
  /** Whether every member reports the schema of this node. Null: one has not reported yet. */
  readonly isDeclaredByAll: () => boolean | null;
}

/** How long a new leader waits at most for the others to report their schema. */
const reportsMsMax = 2_000;
/** The least time between two checks of all entities of a type, if the second is needed only because a few of them changed. */
const lookAgainMs = 10_000;
/**
 * A leader that has just started is ready after at most this many pages of computed properties. So a small graph has them from the start, and a large one
 * is served meanwhile.
 */
const awaitedPagesMax = 20;

/**
 * Adapts what is stored to a changed schema, at the leader. New types are recorded at once. A new key property of a type takes effect when
 * every node runs with the schema that declares it. The stored keys of all entities of the type are then replaced, one page per entry. The
 * progress is kept in the record of the schema, so that the next leader can continue. Until the change is done, only commands about this
 * key wait. A new computed property is computed in the same way, and no command waits for it.
 */
export class SchemaChanges implements OwnEntries {
  readonly #options: SchemaChangesOptions;
  readonly #pages: EntityPages;
  #computedPages = 0;
  /** The progress of a check that changes no key. The record does not hold it. */
  #looked: { readonly type: EntityType; readonly before: EntityId; readonly conflicts: readonly KeyConflict[] } | null =
    null;
  /** The record for which nothing is left to do. */
  #done: StoredSchema | null = null;
  /** The record for which the log output already says that a key waits for other nodes. */
  #loggedWaiting: StoredSchema | null = null;
  #ledSinceMs = 0;
  #lookedMs = Number.NEGATIVE_INFINITY;

  constructor(options: SchemaChangesOptions) {
    this.#options = options;
    this.#pages = new EntityPages(options);
  }

  onLeadership(): void {
    this.#pages.forget();
    this.#looked = null;
    this.#done = null;
    this.#ledSinceMs = this.#options.clock.monotonicMs();
  }

  /** Whether work is left that clients would notice, and that can be done now. */
  get isBusy(): boolean {
    const { clock, declarations, isDeclaredByAll, schema, raftStatus } = this.#options;
    if (raftStatus.now.role !== 'leader' || this.#pages.hasFailed) return false;
    const { stored } = schema;
    if (stored === null || !schema.isSettled) return !schema.isSettled;
    if (stored.ruleInputs?.running[0] !== declarations.digest) return true;
    if ([...stored.keys.values()].some(({ change }) => change !== null)) return true;
    if (unfinished(stored, declarations) !== null) return this.#computedPages < awaitedPagesMax;
    // The keys of a property that has just become unique may not be in the record yet.
    const recorded = recordTypes(stored, declarations);
    if (withBegunChanges(recorded, declarations, schemaEntityId) === recorded) return false;
    return isDeclaredByAll() ?? clock.monotonicMs() - this.#ledSinceMs < reportsMsMax;
  }

  next(entry: EntryHead): Uint8Array | null {
    const { declarations, isDeclaredByAll, schema } = this.#options;
    const { stored } = schema;
    if (stored === null || (stored === this.#done && schema.touched.size === 0)) return null;
    const recorded = recordRuleInputs(recordTypes(stored, declarations), declarations, isDeclaredByAll() === true);
    if (recorded !== stored || stored.upgradeIndex === undefined)
      return this.#encode(entry, { upgradeIndex: entry.index, ...recorded }, []);
    const begun = withBegunChanges(stored, declarations, (entry.index * idsPerEntryMax) as EntityId);
    if (begun !== stored && isDeclaredByAll() === true) return this.#encode(entry, begun, []);
    const keys = [...stored.keys];
    // Changes of keys come first, since commands wait for them.
    const work = keys.find(([, { change }]) => change !== null) ?? keys.find(([, { checked }]) => !checked);
    if (work !== undefined) return this.#changeKeys(entry, stored, work);
    const computing = unfinished(stored, declarations);
    if (computing !== null) return this.#compute(entry, stored, computing);
    const isLate = this.#options.clock.monotonicMs() - this.#lookedMs > lookAgainMs;
    if (schema.touched.size > 0 && isLate) return this.#encode(entry, withoutConflicts(stored, schema.touched), []);
    // Check again later: other nodes may still be started with this schema, or more entities with a key conflict may soon be changed.
    const isMixed = stored.ruleInputs?.running.length !== 1;
    if (begun !== stored || isMixed || schema.touched.size > 0) this.#options.background.scheduleLater();
    else this.#done = stored;
    if (begun !== stored) this.#logWaiting(stored);
    return null;
  }

  #logWaiting(stored: StoredSchema): void {
    if (this.#loggedWaiting === stored || this.#options.isDeclaredByAll() === null) return;
    this.#loggedWaiting = stored;
    this.#options.log.info({}, 'a new key or computed property takes effect when every member runs with this schema');
  }

  #encode(entry: EntryHead, stored: StoredSchema, effects: readonly Effect[]): Uint8Array {
    const { index, time, date, keyTimes } = entry;
    const entity = {
      id: schemaEntityId,
      type: schemaEntityType,
      properties: schemaProperties(stored),
      createdAt: 0,
      updatedAt: date,
      version: index,
      deletingKey: null,
    };
    const record = {
      key: `${schemaEntityType}:${index}`,
      hash: schemaEntityType,
      outcome: { kind: 'done', results: [] },
      // Not marked as created, so that it does not count as an entity of any type.
      effects: [...effects, { kind: 'entity-put', entity, created: false }],
    } as const;
    return encodePayload({ kind: 'mutations', time, leader: this.#options.self, records: [record], keyTimes }, index);
  }

  /** Computes a property for the next entities, or adds the inverses of their associations. */
  #compute(entry: EntryHead, stored: StoredSchema, { computation, progress }: Unfinished): Uint8Array | null {
    const { key, type, association, kind } = computation;
    const { entity, place: after } = progress;
    const wanted = {
      purpose: key,
      type,
      before: after === null ? entity : ((entity + 1) as EntityId),
      length: backfillEntitiesMax,
      ...(kind !== 'count' && { lists: { type: association, after } }),
    };
    return this.#pages.use(wanted, ({ view, ids, lists }) => {
      // This page was read after the database got the last accumulator. So lists are sorted by the property from now on.
      if (ids.length === 0) {
        const done =
          kind === 'inverse'
            ? 'all associations have their inverse'
            : 'a computed property has its value for all entities';
        this.#options.log.info({ type, association, kind }, done);
        // The new inverses may have completed combinations.
        const unchecked = new Set(kind === 'inverse' ? combinationsOf(this.#options.schema.declarations).keys() : []);
        return this.#encode(entry, withoutConflicts(withProgress(stored, key, 'done'), unchecked), []);
      }
      const { declarations } = this.#options.schema;
      const draft = new GraphDraft({ view, declarations, index: entry.index, now: entry.date });
      const next =
        computation.kind === 'count'
          ? backfillCounts(draft, computation, ids)
          : computation.kind === 'inverse'
            ? backfillInverses(draft, computation, lists)
            : backfillSums(draft, computation, lists);
      if (kind === 'inverse') followComputed(draft, view);
      this.#computedPages += 1;
      return this.#encode(entry, withProgress(stored, key, next), draft.takeEffects());
    });
  }

  /** Removes or writes the keys of the next entities. `space`: an entity type, or one of its unique properties or combinations (`KeySpace`). */
  #changeKeys(entry: EntryHead, stored: StoredSchema, [space, known]: readonly [string, StoredKey]): Uint8Array | null {
    const { change } = known;
    const step = change?.step ?? 'put';
    const property = change === null || step === 'remove' ? known.property : change.to;
    if (property === null) return this.#finish(entry, { stored, type: space, known, conflicts: known.conflicts });
    const looked = this.#looked?.type === space ? this.#looked.before : null;
    const type = typeOfSpace(space);
    const wanted = { purpose: `${step} ${space}`, type, before: looked ?? change?.before ?? null };
    return this.#pages.use({ ...wanted, length: keyChangeEntitiesMax }, ({ view, ids }) => {
      const { declarations } = this.#options.schema;
      const page = { view, declarations, index: entry.index, now: entry.date, type, space, ids, property };
      const { effects, conflicts: found } =
        step === 'remove' ? { effects: removeKeys(page), conflicts: [] } : putKeys(page);
      const before = ids.at(-1) ?? null;
      const conflicts = [...(this.#looked?.conflicts ?? known.conflicts), ...found].slice(0, conflictsMax);
      if (before === null || ids.length < keyChangeEntitiesMax)
        return this.#finish(entry, { stored, type: space, known, conflicts, effects });
      if (change !== null)
        return this.#encode(
          entry,
          withKey(stored, space, { ...known, change: { ...change, before }, conflicts }),
          effects,
        );
      // The entry may be discarded. So the page is checked again, and passed once it needs no change.
      if (effects.length > 0) return this.#encode(entry, stored, effects);
      this.#looked = { type: space, before, conflicts };
      this.#options.background.schedule();
      return null;
    });
  }

  /** All entities of the type were checked. */
  #finish(
    entry: EntryHead,
    work: {
      readonly stored: StoredSchema;
      readonly type: EntityType;
      readonly known: StoredKey;
      readonly conflicts: readonly KeyConflict[];
      readonly effects?: readonly Effect[];
    },
  ): Uint8Array {
    const { stored, type, known, conflicts, effects = [] } = work;
    const { change } = known;
    this.#pages.forget();
    this.#looked = null;
    this.#lookedMs = this.#options.clock.monotonicMs();
    if (change?.step === 'remove' && change.to !== null) {
      const next: StoredKey = { ...known, change: { ...change, step: 'put', before: null } };
      return this.#encode(entry, withKey(stored, type, next), effects);
    }
    const property = change === null ? known.property : change.to;
    this.#logKeys(type, property, conflicts);
    return this.#encode(entry, withKey(stored, type, { property, change: null, checked: true, conflicts }), effects);
  }

  #logKeys(type: EntityType, property: string | null, conflicts: readonly KeyConflict[]): void {
    const { log, schema } = this.#options;
    const about = isCombinationSpace(type) ? { type: spaceName(schema.declarations, type) } : { type, property };
    if (conflicts.length === 0) {
      log.info(about, 'the stored keys match the schema');
      return;
    }
    const name = (id: EntityId): string => encodeGlobalId(typeOfSpace(type), id);
    const same = conflicts.map(({ id, holder }) => `${name(id)} and ${name(holder)}`);
    log.error(
      { code: 'KEY_CONFLICTS', ...about, same },
      'several entities have the same key: it finds only the oldest, until the others get another key or are deleted',
    );
  }
}

/**
 * The record, with the changes of keys and the computed properties that a schema asks for marked as begun. Each type has one change of keys at a
 * time. Returns the same object if there are none to begin. `nextId`: all entities so far have smaller ids.
 */
function withBegunChanges(stored: StoredSchema, own: Declarations, nextId: EntityId): StoredSchema {
  let begun = stored;
  for (const { key } of backfillsOf(own, stored))
    if (!stored.computed.has(key)) begun = withProgress(begun, key, { entity: nextId, place: null });
  for (const [space, known] of stored.keys) {
    const declaration = own.entities.get(typeOfSpace(space));
    if (declaration === undefined || known.change !== null) continue;
    const to = allKeySpaces(declaration).find((each) => each.space === space)?.property ?? null;
    if (known.property === to) continue;
    const step = known.property === null ? 'put' : 'remove';
    begun = withKey(begun, space, { ...known, change: { to, step, before: null }, conflicts: [] });
  }
  return begun;
}

interface Unfinished {
  readonly computation: Backfill;
  readonly progress: Progress;
}

/** The first backfill that has begun and is not done. */
function unfinished(stored: StoredSchema, own: Declarations): Unfinished | null {
  for (const computation of backfillsOf(own, stored)) {
    const progress = stored.computed.get(computation.key);
    if (typeof progress === 'object') return { computation, progress };
  }
  return null;
}

function withProgress(stored: StoredSchema, key: string, progress: Progress | 'done'): StoredSchema {
  return { ...stored, computed: new Map([...stored.computed, [key, progress]]) };
}

function withKey(stored: StoredSchema, type: EntityType, known: StoredKey): StoredSchema {
  return { ...stored, keys: new Map([...stored.keys, [type, known]]) };
}

function withoutConflicts(stored: StoredSchema, types: ReadonlySet<EntityType>): StoredSchema {
  const keys = [...stored.keys].map(([type, known]): [EntityType, StoredKey] => [
    type,
    types.has(type) ? { ...known, checked: false, conflicts: [] } : known,
  ]);
  return { ...stored, keys: new Map(keys) };
}
