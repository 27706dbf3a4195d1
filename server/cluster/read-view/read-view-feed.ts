import type { Entry, LogIndex, RaftStatus, SnapshotMark } from '#consensus/core/types.ts';
import type { RaftNode, RaftNodeEvents } from '#consensus/driver/raft-node.ts';
import { readFailure } from '#consensus/transport/requests.ts';
import type { Channel, Payload } from '#consensus/transport/links.ts';
import type { NodeId } from '#server/graph/identifiers.ts';
import type { Clock } from '../clock.ts';
import type { FeedEvent, NodeService } from '../node-service.ts';
import type { LinksToLeader } from './fills.ts';
import { viewMs, type MemberCalls, type MemberView, type ReadViewCalls, type ReadViewStart } from './remote-member.ts';

/** How much of the log is sent in one macrotask to a read view that is behind. */
const perTick = { entriesMax: 512, bytesMax: 1024 * 1024 };
/** The memory of an entry besides its data, as an estimate. */
const entryBytes = 256;
/** The same as `viewMs`, while the read view has so much to apply that it might soon get no more: the answers say how far it is. */
const busyViewMs = 10;
/** A read view that answers nothing for so long hangs. Time that passes while the member itself stands still does not count. */
export const hungMs = 10_000;

export interface ReadViewFeedOptions extends Pick<MemberCalls, 'wantedIndexes' | 'onWarmUp'> {
  /** The read view in the other thread. */
  readonly readView: Omit<ReadViewCalls, 'usedIndexes' | 'indexRows'>;
  /** Its name, as the leader sees it. */
  readonly name: NodeId;
  readonly raft: Pick<RaftNode, 'status' | 'readIndex' | 'entries'>;
  readonly links: LinksToLeader;
  readonly service: NodeService;
  /** The index before the first entry that the read view needs. */
  readonly horizon: () => LogIndex;
  /** Answers a request for which this member is meant. */
  readonly answer: (channel: Channel, from: NodeId, payload: Payload) => Promise<Payload>;
  /** How much the read view may have before it, on the way or received. It gets the rest from the log when it has applied some of that. */
  readonly unappliedBytesMax: number;
  /** The read view has not answered for `hungMs`. Called once. */
  readonly onHung: () => void;
  readonly shared: SharedEntries;
  readonly clock: Clock;
  /** An assertion failed: the process must end. */
  readonly ended: (reason: Error) => void;
}

/** Sends the log of a member and its view of the cluster to a read view in another thread, and answers what that asks. */
export class ReadViewFeed implements RaftNodeEvents {
  readonly calls: MemberCalls;
  readonly #options: ReadViewFeedOptions;
  readonly #streams = new Map<number, { readonly items: AsyncIterator<FeedEvent>; readonly end: AbortController }>();
  #lastStream = 0;
  /** The last entry that was sent; null: the read view does not follow the log. */
  #sent: LogIndex | null = null;
  /** What was sent and not applied yet, as far as the read view has reported. */
  readonly #unapplied: { readonly upTo: LogIndex; readonly bytes: number }[] = [];
  #unappliedBytes = 0;
  #isCatchingUp = false;
  /** The read view gets no entries until it has applied some. */
  #isHeldBack = false;
  /** Views without an answer. */
  #unanswered = 0;
  #silentMs = 0;
  /** The cluster has changed, and the read view has not been notified. */
  #hasNews = false;
  #status: RaftStatus | null = null;
  #cancelView: () => void = () => undefined;
  #unwatch: (() => void) | null = null;

  constructor(options: ReadViewFeedOptions) {
    const { name, raft, links, service } = options;
    this.#options = options;
    // The read view sees what an operator has changed as soon as it has the answer.
    const operator =
      <Values extends readonly unknown[]>(call: (...values: Values) => Promise<void>) =>
      (...values: Values): Promise<void> =>
        call(...values).finally(() => this.#sendView(true));
    this.calls = {
      look: () => Promise.resolve(this.#look()),
      follow: (from) => Promise.resolve(this.#follow(from)),
      readIndex: (timeoutMs) => raft.readIndex({ timeoutMs }),
      request: (to, channel, payload, timeoutMs) =>
        to === links.self
          ? options.answer(channel, name, payload).catch((error: unknown) => {
              if (error instanceof Error && error.name === 'AssertionFailed') options.ended(error);
              throw readFailure(links.self, error);
            })
          : links.request(to, channel, payload, { timeoutMs }),
      setPlugged: operator(service.setPlugged.bind(service)),
      noteBackup: operator(service.noteBackup.bind(service)),
      setLink: operator(service.setLink.bind(service)),
      transferLeadership: operator(service.transferLeadership.bind(service)),
      changeMembers: operator(service.changeMembers.bind(service)),
      functionLog: () => service.functionLog(),
      wantedIndexes: options.wantedIndexes,
      onWarmUp: options.onWarmUp,
      watch: (isWatched) => Promise.resolve(this.#watch(isWatched)),
      openEvents: (wanted) => {
        const end = new AbortController();
        const items = service.clusterEvents({ ...wanted, signal: end.signal })[Symbol.asyncIterator]();
        this.#streams.set((this.#lastStream += 1), { items, end });
        return Promise.resolve(this.#lastStream);
      },
      nextEvent: async (stream) => {
        const item = await this.#streams.get(stream)?.items.next();
        return item === undefined || item.done === true ? null : item.value;
      },
      closeEvents: (stream) => Promise.resolve(this.#closeStream(stream)),
    };
  }

  onCommitted(entries: readonly Entry[]): void {
    if (this.#sent === null || this.#isCatchingUp) return;
    if (entries[0]?.index === this.#sent + 1 && !this.#isFull) this.#send(entries);
    else this.#catchUpSoon();
  }

  onRestart(mark: SnapshotMark): void {
    if (this.#sent === null) return;
    this.#sent = mark.index;
    this.#options.readView.onRestart(mark);
  }

  /** The commit index changes with every entry, and the read view learns of it by the entry. */
  onStatus(status: RaftStatus): void {
    const before = this.#status;
    const isKnown =
      before !== null &&
      before.role === status.role &&
      before.term === status.term &&
      before.leader === status.leader &&
      before.hasQuorum === status.hasQuorum &&
      before.configuration === status.configuration;
    if (this.#sent === null || isKnown) return;
    this.#status = status;
    this.#options.readView.onStatus(sentForm(status));
  }

  /** Sends the view at once. */
  onHealth(): void {
    this.#sendView(true);
  }

  stop(): void {
    this.#sent = null;
    this.#cancelView();
    this.#watch(false);
    for (const stream of this.#streams.keys()) this.#closeStream(stream);
  }

  #look(): ReadViewStart {
    const { horizon, raft } = this.#options;
    const status = raft.status();
    const { configuration, firstIndex, term } = status;
    const index = Math.max(horizon(), firstIndex - 1) as LogIndex;
    return { mark: { index, term, configuration }, status: sentForm(status), view: this.#view() };
  }

  #follow(from: LogIndex): void {
    this.#sent = from;
    this.onStatus(this.#options.raft.status());
    this.#catchUpSoon();
    this.#planView();
  }

  #catchUpSoon(): void {
    this.#isCatchingUp = true;
    this.#options.clock.soon(() => this.#catchUp());
  }

  get #isFull(): boolean {
    return this.#unappliedBytes > this.#options.unappliedBytesMax;
  }

  get #isBusy(): boolean {
    return this.#unappliedBytes > this.#options.unappliedBytesMax / 2;
  }

  #send(entries: readonly Entry[]): void {
    const last = entries.at(-1);
    if (last === undefined) return;
    const bytes = entries.reduce((sum, { data }) => sum + entryBytes + data.length, 0);
    const wasBusy = this.#isBusy;
    this.#sent = last.index;
    this.#unapplied.push({ upTo: last.index, bytes });
    this.#unappliedBytes += bytes;
    this.#options.readView.onCommitted(entries);
    if (wasBusy || !this.#isBusy) return;
    this.#cancelView();
    this.#planView();
  }

  #onAnswered(applied: LogIndex): void {
    this.#unanswered -= 1;
    this.#silentMs = 0;
    const left = this.#unapplied.findIndex(({ upTo }) => upTo > applied);
    for (const { bytes } of this.#unapplied.splice(0, left === -1 ? Infinity : left)) this.#unappliedBytes -= bytes;
    if (!this.#isHeldBack) return;
    this.#isHeldBack = false;
    this.#catchUpSoon();
  }

  /** Sends the retained log in portions, so that the member keeps up with its cluster meanwhile. */
  #catchUp(): void {
    const { raft, readView, shared } = this.#options;
    if (this.#sent === null) return;
    this.#isHeldBack = this.#isFull;
    if (this.#isHeldBack) return;
    const { commitIndex, configuration, firstIndex, term } = raft.status();
    if (firstIndex > this.#sent + 1) {
      this.#sent = (firstIndex - 1) as LogIndex;
      readView.onRestart({ index: this.#sent, term, configuration });
    }
    const count = Math.min(perTick.entriesMax, commitIndex - this.#sent);
    const entries = count > 0 ? raft.entries((this.#sent + 1) as LogIndex, count) : [];
    let bytes = 0;
    const tooMany = entries.findIndex(({ data }) => (bytes += data.length) > perTick.bytesMax);
    this.#send(shared.copy(tooMany === -1 ? entries : entries.slice(0, tooMany + 1)));
    this.#isCatchingUp = this.#sent < commitIndex;
    if (this.#isCatchingUp) this.#catchUpSoon();
  }

  #planView(): void {
    if (this.#sent === null) return;
    const { clock, onHung } = this.#options;
    const delayMs = this.#isBusy ? busyViewMs : viewMs;
    this.#cancelView = clock.after(delayMs, () => {
      if (this.#unanswered === 0) this.#sendView(this.#hasNews);
      else {
        const isNew = this.#silentMs < hungMs;
        this.#silentMs += delayMs;
        if (isNew && this.#silentMs >= hungMs) onHung();
      }
      this.#planView();
    });
  }

  #sendView(isNews: boolean): void {
    if (this.#sent === null) return;
    this.#hasNews = false;
    this.#unanswered += 1;
    const answered = (applied: LogIndex): void => this.#onAnswered(applied);
    // Without an answer, the thread of the read view has ended.
    this.#options.readView.onView(this.#view(), isNews).then(answered, () => undefined);
  }

  /** Changes that come while the read view is busy are sent together. */
  #onNews(): void {
    if (this.#unanswered === 0) this.#sendView(true);
    else this.#hasNews = true;
  }

  #view(): MemberView {
    const { links, service } = this.#options;
    return {
      state: service.clusterState(),
      health: service.health(),
      links: links.states(),
      isPlugged: links.isPlugged(),
      leaderHeardMs: service.raftStatus().leaderHeardMs,
    };
  }

  #watch(isWatched: boolean): void {
    this.#unwatch?.();
    this.#unwatch = isWatched ? this.#options.service.watchCluster(() => this.#onNews()) : null;
    // What changed just before was no news to anybody, and the view that the read view has may be older.
    if (isWatched) this.#onNews();
  }

  #closeStream(stream: number): void {
    this.#streams.get(stream)?.end.abort();
    this.#streams.delete(stream);
  }
}

/** The progress of the followers is only needed by the leader itself. */
function sentForm(status: RaftStatus): RaftStatus {
  return { ...status, progress: [] };
}

const blockBytes = 1024 * 1024;

/** Copies entries into memory that all threads of the process can read, once for all of them. */
export class SharedEntries {
  #block = new SharedArrayBuffer(0);
  #used = 0;

  copy(entries: readonly Entry[]): readonly Entry[] {
    return entries.map((entry) => {
      const { data } = entry;
      if (this.#used + data.length > this.#block.byteLength) {
        this.#block = new SharedArrayBuffer(Math.max(blockBytes, data.length));
        this.#used = 0;
      }
      const shared = new Uint8Array(this.#block, this.#used, data.length);
      shared.set(data);
      this.#used += data.length;
      return { ...entry, data: shared };
    });
  }
}
