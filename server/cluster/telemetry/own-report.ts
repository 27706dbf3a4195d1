import type { Entry, RaftStatus } from '#consensus/core/types.ts';
import type { RaftNode } from '#consensus/driver/raft-node.ts';
import { isRanking } from '#server/graph/computed/ranking-types.ts';
import { typesIn, type Declarations } from '#server/graph/declarations.ts';
import type { LogIndex, AssociationType, EntityId, EntityType } from '#server/graph/identifiers.ts';
import type { AppliedEntry, CommandRecord, LogPayload } from '#server/graph/payload/log-payload.ts';
import { decodePayload, countRecords } from '#server/graph/payload/decode-payload.ts';
import { schemaEntityId } from '#server/graph/stored-schema.ts';
import { encodeGlobalId } from '#server/graph/opaque-text.ts';
import type { NodeCore } from '../node-core.ts';
import type { Clock } from '../clock.ts';
import type { EntryBytes } from '../read-view/applier.ts';
import type { FetchCost } from '../read-view/fills.ts';
import type { CommitReport, DatabaseReport, LogEntryReport, NodeReport } from '../node-service.ts';
import { nodeRoleOf } from '../raft-status.ts';

/** The fields of a report that other parts of the node know, each with the function that reads it. */
type FieldReaders = {
  readonly [
    Name in 'usage' | 'takeover' | 'backup' | 'archived' | 'problems' | 'isWarm' | 'isDiskFull'
  ]: () => NodeReport[Name];
};

interface OwnReportOptions extends FieldReaders, Pick<NodeCore, 'self' | 'links' | 'cache' | 'clock' | 'declarations'> {
  readonly publicUrl: string;
  readonly version: string;
  readonly hasFunctions: boolean;
  readonly appDigests: (() => NodeReport['appDigests']) | undefined;
  readonly raft: Pick<RaftNode, 'status' | 'entries'>;
  readonly fetches: () => Readonly<FetchCost>;
  readonly database: () => DatabaseReport;
  readonly commits: () => CommitReport;
}

/** How many of the newest entries of its log a node reports. */
const logEntriesMax = 32;
/** A larger entry is summarized when it is applied, since decoding it once more for a report would take too long. */
const decodedBytesMax = 65_536;

/** Builds this node's report about itself. */
export class OwnReport {
  readonly #options: OwnReportOptions;
  readonly #startedMs: number;
  /** Summaries of entries among the newest: those in the last report, and large ones. */
  #summaries = new Map<LogIndex, LogEntryReport>();

  constructor(options: OwnReportOptions) {
    this.#options = options;
    this.#startedMs = options.clock.monotonicMs();
  }

  onApplied(entry: AppliedEntry, { logged }: Pick<EntryBytes, 'logged'>): void {
    if (logged <= decodedBytesMax) return;
    const { index, term, payload } = entry;
    if (payload === null) return;
    this.#summaries.set(index, appliedSummary({ index, term, payload }, this.#options.declarations));
    if (this.#summaries.size <= logEntriesMax) return;
    const [oldest] = this.#summaries.keys();
    if (oldest !== undefined) this.#summaries.delete(oldest);
  }

  build(): NodeReport {
    const { self, publicUrl, version, declarations, raft, links, cache, clock, fetches, database, commits } =
      this.#options;
    const status = raft.status();
    const isLeader = status.role === 'leader';
    return {
      id: self,
      publicUrl,
      role: nodeRoleOf[status.role],
      voter: status.configuration.voters.includes(self),
      term: status.term,
      votedFor: status.votedFor,
      knownLeader: status.leader,
      firstIndex: status.firstIndex,
      lastIndex: status.lastIndex,
      commitIndex: status.commitIndex,
      appliedIndex: cache.appliedIndex,
      plugged: links.isPlugged(),
      repairing: status.lost !== undefined,
      cache: { ...cache.stats(), ...fetches() },
      uptimeSeconds: Math.floor((clock.monotonicMs() - this.#startedMs) / 1_000),
      version,
      problems: this.#options.problems(),
      isWarm: this.#options.isWarm(),
      isDiskFull: this.#options.isDiskFull(),
      schemaDigest: declarations.digest,
      hasFunctions: this.#options.hasFunctions,
      ...(this.#options.appDigests && { appDigests: this.#options.appDigests() }),
      log: this.#log(status),
      links: this.#links(status),
      database: isLeader ? database() : null,
      commits: isLeader ? commits() : null,
      usage: this.#options.usage(),
      takeover: this.#options.takeover(),
      backup: this.#options.backup(),
      archived: this.#options.archived(),
    };
  }

  #links({ progress }: RaftStatus): NodeReport['links'] {
    const { links } = this.#options;
    return links.states().map(({ to, open, cut, roundTripMs }) => {
      const peer = progress.find(({ id }) => id === to);
      return {
        to,
        connected: open && !cut,
        roundTripMs,
        matchIndex: peer?.matchIndex ?? null,
        nextIndex: peer?.nextIndex ?? null,
      };
    });
  }

  #log({ firstIndex, lastIndex, commitIndex }: RaftStatus): readonly LogEntryReport[] {
    const { raft, cache } = this.#options;
    const from = Math.max(firstIndex, lastIndex - logEntriesMax + 1) as LogIndex;
    const entries = raft.entries(from, logEntriesMax);
    const applied = entries.filter(({ index }) => index <= cache.appliedIndex);
    this.#summaries = new Map(
      applied.flatMap((entry) => {
        const summary = this.#summaries.get(entry.index) ?? this.#summaryOf(entry);
        return summary === null ? [] : [[entry.index, summary]];
      }),
    );
    return entries.map((entry) => this.#summaries.get(entry.index) ?? pendingSummary(entry, commitIndex));
  }

  #summaryOf({ index, term, kind, data }: Entry): LogEntryReport | null {
    if (kind !== 'command' || data.length > decodedBytesMax) return null;
    return appliedSummary({ index, term, payload: decodePayload(data, index) }, this.#options.declarations);
  }
}

const entityIdsMax = 20;

/** Summarizes an entry as it is applied: what it did to the graph, in a few words. */
function appliedSummary(
  { index, term, payload }: AppliedEntry & { readonly payload: LogPayload },
  declarations: Declarations,
): LogEntryReport {
  const committed = { index, term, committed: true };
  if (payload.kind === 'expiry')
    return { ...committed, kind: 'EXPIRY', mutations: 0, summary: 'old idempotency keys expired', entityIds: [] };
  return {
    ...committed,
    kind: 'MUTATIONS',
    mutations: payload.records.length,
    summary: summaryOf(payload.records, declarations),
    entityIds: entityIdsOf(payload.records, declarations),
  };
}

/**
 * Summarizes an entry of which only the data in the log is at hand. It was applied long ago, or it is not applied yet and may still be
 * discarded.
 */
function pendingSummary(entry: Entry, commitIndex: LogIndex): LogEntryReport {
  const { index, term, kind, data } = entry;
  const head = { index, term, committed: index <= commitIndex };
  if (kind !== 'command') return { ...head, ...withoutPayload(kind) };
  const mutations = countRecords(data);
  if (mutations === null) return { ...head, kind: 'EXPIRY', mutations: 0, summary: '', entityIds: [] };
  return { ...head, kind: 'MUTATIONS', mutations, summary: countOf(mutations, 'mutation'), entityIds: [] };
}

function withoutPayload(kind: Entry['kind']): Pick<LogEntryReport, 'kind' | 'mutations' | 'summary' | 'entityIds'> {
  if (kind === 'configuration')
    return { kind: 'CONFIGURATION', mutations: 0, summary: 'members changed', entityIds: [] };
  return { kind: 'LEADER_START', mutations: 0, summary: 'a leader started its term', entityIds: [] };
}

/**
 * Such as `2 User created, 1 friend added`. An edge is counted in one direction only: its inverse is the same edge, and comes right after
 * it. An entry may hold ten thousand effects, so nothing is stored for each of them.
 */
function summaryOf(records: readonly CommandRecord[], declarations: Declarations): string {
  const counts = new Map<string, Map<string, number>>();
  for (const { outcome, effects } of records) {
    if (outcome.kind === 'refused') count(counts, 'mutation', 'refused');
    let last: EdgeEnds | null = null;
    for (const effect of effects) {
      if (effect.kind === 'entity-put') count(counts, effect.entity.type, effect.created ? 'created' : 'changed');
      else if (effect.kind === 'entity-removed') count(counts, effect.type, 'removed');
      else if (effect.kind === 'association-put' || effect.kind === 'association-removed') {
        const edge: EdgeEnds = effect.kind === 'association-put' ? effect.association : effect;
        const isInverse: boolean = last !== null && last.from === edge.to && last.to === edge.from;
        last = isInverse ? null : edge;
        if (!isInverse && !isRanking(edge.type))
          count(counts, edge.type, effect.kind === 'association-put' ? 'added' : 'removed');
      }
    }
  }
  const nameOf = (type: string): string =>
    (declarations.entities.get(type) ?? declarations.associations.get(type))?.renamed ?? type;
  const parts = [...counts].flatMap(([type, acts]) =>
    [...acts].map(([act, number]) => `${number} ${nameOf(type)} ${act}`),
  );
  return parts.length === 0 ? 'nothing changed' : parts.slice(0, 6).join(', ');
}

interface EdgeEnds {
  readonly from: EntityId;
  readonly type: AssociationType;
  readonly to: EntityId;
}

function count(counts: Map<string, Map<string, number>>, type: string, act: string): void {
  const acts = counts.getOrInsertComputed(type, () => new Map());
  acts.set(act, (acts.get(act) ?? 0) + 1);
}

/** The global ids of changed entities, and of the entities from which changed edges start. */
function entityIdsOf(records: readonly CommandRecord[], declarations: Declarations): readonly string[] {
  const ids = new Map<EntityId, string>();
  const add = (id: EntityId, type: EntityType | undefined): void => {
    // Clients cannot use the id of the schema's record.
    if (type !== undefined && id !== schemaEntityId) ids.set(id, encodeGlobalId(type, id));
  };
  for (const { effects } of records) {
    for (const effect of effects) {
      if (ids.size >= entityIdsMax) return [...ids.values()];
      if (effect.kind === 'entity-put') add(effect.entity.id, effect.entity.type);
      else if (effect.kind === 'entity-removed') add(effect.id, effect.type);
      else if (effect.kind === 'association-put' || effect.kind === 'association-removed') {
        const { from, type } = effect.kind === 'association-put' ? effect.association : effect;
        const [only, ...others] = typesIn(declarations.associations.get(type)?.fromType ?? '');
        // If this end may have several types, it is left out. The other direction of the edge still adds the entity at the other end.
        if (others.length === 0) add(from, only === '' ? undefined : only);
      }
    }
  }
  return [...ids.values()];
}

function countOf(count: number, what: string): string {
  return `${count} ${what}${count === 1 ? '' : 's'}`;
}

const slotMs = 1_000;
const slots = 10;
/** Latency samples kept per second; newer ones overwrite older ones. */
const samplesMax = 512;

interface Slot {
  second: number;
  count: number;
  samplesMs: number[];
}

/** How many mutations the leader committed in the last ten seconds, and how long they took from their arrival at the leader. */
export class CommitStats {
  readonly #clock: Clock;
  readonly #slots: Slot[] = Array.from({ length: slots }, () => ({ second: -slots, count: 0, samplesMs: [] }));

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  add(latencyMs: number): void {
    const second = this.#second();
    const slot = this.#slots[second % slots];
    if (slot === undefined) return;
    if (slot.second !== second) Object.assign(slot, { second, count: 0, samplesMs: [] });
    // Beyond `samplesMax` the newest sample overwrites the oldest.
    slot.samplesMs[slot.count % samplesMax] = latencyMs;
    slot.count += 1;
  }

  report(): CommitReport {
    const second = this.#second();
    const recent = this.#slots.filter((slot) => slot.second > second - slots);
    const samples = Float64Array.from(recent.flatMap((slot) => slot.samplesMs)).sort();
    const count = recent.reduce((sum, slot) => sum + slot.count, 0);
    return {
      mutationsPerSecond: count / slots,
      p50Ms: samples[Math.floor(samples.length * 0.5)] ?? null,
      p99Ms: samples[Math.floor(samples.length * 0.99)] ?? null,
    };
  }

  #second(): number {
    return Math.floor(this.#clock.monotonicMs() / slotMs);
  }
}
