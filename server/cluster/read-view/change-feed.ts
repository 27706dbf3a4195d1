import type { GraphCache } from '#server/cache/graph-cache.ts';
import { announcedEffects } from '#server/graph/payload/announced-effects.ts';
import type { Effect, AppliedEntry } from '#server/graph/payload/log-payload.ts';
import type { EntityId, LogIndex } from '#server/graph/identifiers.ts';
import type { Clock } from '../clock.ts';
import type { ChangeEvent, ChangesOptions } from '../node-service.ts';
import { Signal } from '../signal.ts';

/** How many entries are looked up at once for one consumer. */
const entriesPerLookMax = 256;

/**
 * Streams of applied commits, read from the log's tail in memory. A consumer is only a position in the log, so a slow one costs no memory.
 * A consumer that falls too far behind is ended.
 */
export class ChangeFeed {
  readonly #cache: GraphCache;
  readonly #behindMax: number;
  /** The news is the commit that is about the topic. */
  readonly #changed: Signal<EntityId, LogIndex>;
  /** The last entry that the consumers were notified of. */
  #notified: LogIndex;
  /** Counts the jumps of this node to a snapshot. No stream continues across such a gap. */
  #jumps = 0;
  #stopped = false;

  constructor(options: { readonly cache: GraphCache; readonly changeBufferEntriesMax: number; readonly clock: Clock }) {
    this.#cache = options.cache;
    this.#behindMax = options.changeBufferEntriesMax;
    this.#changed = new Signal(options.clock);
    this.#notified = options.cache.appliedIndex;
  }

  onApplied(): void {
    const { appliedIndex, tail } = this.#cache;
    const entries = this.#changed.size === 0 ? [] : tail.since(this.#notified);
    // Entries that the tail no longer holds may have been about any topic.
    if (entries === undefined) this.#changed.wakeAll();
    else for (const entry of entries) this.#notify(entry);
    this.#notified = appliedIndex;
  }

  onRestart(): void {
    this.#jumps += 1;
    this.#notified = this.#cache.appliedIndex;
    this.#changed.wakeAll();
  }

  stop(): void {
    this.#stopped = true;
    this.#changed.wakeAll();
  }

  /** Wakes the consumers that this commit is about. */
  #notify(entry: AppliedEntry): void {
    const effects = effectsOf(entry);
    if (effects.length === 0) return;
    this.#changed.wake(null, entry.index);
    for (const effect of effects) {
      const topic = topicOf(effect);
      if (topic !== null) this.#changed.wake(topic, entry.index);
    }
  }

  async *changes({ fromCommit, signal, topics }: ChangesOptions): AsyncGenerator<ChangeEvent> {
    const { tail } = this.#cache;
    const jumps = this.#jumps;
    /** Everything up to this index was delivered or was not asked for. */
    let seen = fromCommit === null ? this.#cache.appliedIndex : ((fromCommit - 1) as LogIndex);
    // A consumer that starts far back is not slow. The bound applies once it has been up to date.
    let wasUpToDate = fromCommit === null;
    while (!signal.aborted && !this.#stopped) {
      const applied = this.#cache.appliedIndex;
      const isTooSlow = wasUpToDate && applied - seen > this.#behindMax;
      if (this.#jumps !== jumps || seen < tail.horizon || isTooSlow) {
        yield { kind: 'gone', index: next(seen) };
        return;
      }
      if (applied <= seen) {
        wasUpToDate = true;
        const wokenBy = await this.#changed.wait({ topics, signal });
        // The commits before `wokenBy` were about other topics.
        if (wokenBy !== undefined && wokenBy > seen) seen = (wokenBy - 1) as LogIndex;
        continue;
      }
      const { indexes, upTo } = this.#after(seen, topics);
      let isWhole = true;
      for (const index of indexes) {
        const event = eventAt(tail, index, topics);
        seen = index;
        if (event === null) continue;
        yield event;
        // The consumer may have taken long over the event: the tail may have moved on.
        isWhole = !signal.aborted && this.#jumps === jumps && seen >= tail.horizon;
        if (!isWhole) break;
      }
      if (isWhole) seen = upTo;
    }
  }

  /** Entries after `seen` that may be about the topics. All entries up to `upTo` were considered. */
  #after(
    seen: LogIndex,
    topics: ChangesOptions['topics'],
  ): { readonly indexes: readonly LogIndex[]; readonly upTo: LogIndex } {
    const { appliedIndex, tail } = this.#cache;
    const indexes =
      topics === null
        ? Array.from({ length: Math.min(entriesPerLookMax, appliedIndex - seen) }, (_, i) => (seen + 1 + i) as LogIndex)
        : tail.about(topics, seen, entriesPerLookMax);
    return { indexes, upTo: indexes.length < entriesPerLookMax ? appliedIndex : (indexes.at(-1) ?? appliedIndex) };
  }
}

/** Null for an entry that changed nothing about the topics. It finds the entry itself, since a generator keeps the arguments of its calls. */
function eventAt(tail: GraphCache['tail'], index: LogIndex, topics: ChangesOptions['topics']): ChangeEvent | null {
  const entry = tail.at(index);
  const effects = entry === undefined ? [] : effectsOf(entry);
  if (entry === undefined || entry.payload === null || effects.length === 0 || !isAbout(effects, topics)) return null;
  const { term } = entry;
  const { leader, time } = entry.payload;
  return { kind: 'commit', commit: { index, term, leader, replayed: false, time }, effects };
}

function next(index: LogIndex): LogIndex {
  return (index + 1) as LogIndex;
}

/** None for an entry that changed nothing in the graph. */
function effectsOf({ index, payload }: AppliedEntry): readonly Effect[] {
  if (payload?.kind !== 'mutations') return [];
  const announced = payload.records.flatMap(({ effects }) => announcedEffects(effects, index));
  return payload.records.length === 1 ? announced : withLastUpdates(announced);
}

/**
 * Triggers and computed properties may update an entity several times in one entry. Subscribers get that as one change, since rules are only
 * decided for the graph after an entry: the entity may have been hidden at an earlier update.
 */
function withLastUpdates(effects: readonly Effect[]): readonly Effect[] {
  const last = new Map<EntityId, Effect>();
  for (const effect of effects) if (isUpdate(effect)) last.set(effect.entity.id, effect);
  return last.size === 0 ? effects : effects.filter((each) => !isUpdate(each) || last.get(each.entity.id) === each);
}

function isUpdate(effect: Effect): effect is Extract<Effect, { kind: 'entity-put' }> & { readonly created: false } {
  return effect.kind === 'entity-put' && !effect.created && effect.entity.deletingKey === null;
}

function isAbout(effects: readonly Effect[], topics: ChangesOptions['topics']): boolean {
  if (topics === null) return true;
  return effects.some((effect) => {
    const topic = topicOf(effect);
    return topic !== null && topics.has(topic);
  });
}

/** The entity whose followers get this effect. Null for keys and counts, which only change along with an entity or an edge. */
function topicOf(effect: Effect): EntityId | null {
  switch (effect.kind) {
    case 'entity-put':
      return effect.entity.id;
    case 'entity-removed':
      return effect.id;
    case 'association-put':
      return effect.association.from;
    case 'association-removed':
      return effect.from;
    case 'key-put':
    case 'key-removed':
    case 'count-put':
      return null;
  }
}
