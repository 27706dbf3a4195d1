/** Both ends of the transfer of a whole cache to a starting one. `server/cache/cache-transfer.ts` makes and takes the pages. */
import { growingPauseMs } from '#consensus/collections/retry.ts';
import { gatheredTicks, LinkError } from '#consensus/transport/links.ts';
import type { TransferCursor } from '#server/cache/cache-transfer.ts';
import { pageFormat } from '#server/cache/record-page.ts';
import { bound } from '#server/graph/bound.ts';
import type { NodeId } from '#server/graph/identifiers.ts';
import { nextTick, takingTurns, type Clock } from '../clock.ts';
import type { NodeCore } from '../node-core.ts';
import { isTransferAnswer, type TransferAnswer, type TransferRequest } from '../protocol/transfer-protocol.ts';
import { behind, type LinksToLeader } from './fills.ts';

/** A page takes either end a few milliseconds. It is a small part of the receiver's cache, so that it does not fill that. */
const pageBytes = { max: bound(512 * 1024, { small: 512 }), share: 1 / 64 };
const requestMsMax = 3_000;
const attemptsMax = 3;
const pauses = { firstMs: 10, maxMs: 250 };
/** The longest wait for a cache that is being loaded. */
const loadingMsMax = 600_000;

const refused: TransferAnswer = { kind: 'refusal', isLoading: false };

interface SenderOptions extends Pick<NodeCore, 'cache' | 'clock' | 'progress'> {
  readonly incarnation: string;
  /** Whether this cache is on its way to being whole. */
  readonly isLoading: () => boolean;
}

/** Answers the requests of a transfer. It keeps nothing between them. */
export class TransferSender {
  readonly #options: SenderOptions;
  readonly #nextTurn: () => Promise<void>;

  constructor(options: SenderOptions) {
    this.#options = options;
    this.#nextTurn = takingTurns(options.clock);
  }

  async answer({ format, min, page }: TransferRequest): Promise<TransferAnswer> {
    const { cache, clock, incarnation, isLoading, progress } = this.#options;
    if (format !== pageFormat) return refused;
    if (cache.coverage.isWhole) {
      await progress.whenApplied(min, clock.monotonicMs() + requestMsMax);
      // Each page has a macrotask of its own, however many caches ask.
      await this.#nextTurn();
    }
    if (!cache.coverage.isWhole) return { kind: 'refusal', isLoading: isLoading() };
    const source = `${incarnation} ${cache.coverage.since}`;
    if (page === null) return { kind: 'offer', source, ...cache.transfer.offer() };
    if (page.source !== source) return refused;
    return { kind: 'page', ...cache.transfer.page(page.cursor, Math.min(page.bytesMax, pageBytes.max)) };
  }
}

export interface ReceiverOptions extends Pick<NodeCore, 'cache' | 'clock' | 'log' | 'progress' | 'raftStatus'> {
  /** The member of this read view. */
  readonly nodeId: NodeId;
  readonly links: Pick<LinksToLeader, 'request' | 'states'>;
  readonly signal: AbortSignal;
  /** The bytes that may still be loaded. */
  readonly space: () => number;
  /** Rests after a step that began at this time. */
  readonly rest: (beganMs: number) => Promise<void>;
}

/** The nodes that a starting cache asks. A thread asks its own member first. The leader comes last, since it has the most to do. */
export function sendersFor(options: Pick<ReceiverOptions, 'links' | 'nodeId' | 'raftStatus'>): readonly NodeId[] {
  const { links, nodeId, raftStatus } = options;
  const rankOf = (node: NodeId): number => (node === nodeId ? 0 : node === raftStatus.now.leader ? 2 : 1);
  const reached = links.states().flatMap(({ cut, open, to }) => (open && !cut ? [to] : []));
  return reached.sort((left, right) => rankOf(left) - rankOf(right));
}

/** Resolves when the links have sent the requests that were made before. Work that begins sooner would hold them back. */
export async function untilSent(clock: Pick<Clock, 'soon'>): Promise<void> {
  for (let tick = 0; tick <= gatheredTicks; tick++) await nextTick(clock);
}

/** Fills a cache that tracks the log from a whole one. */
export class TransferReceiver {
  readonly #options: ReceiverOptions;

  constructor(options: ReceiverOptions) {
    this.#options = options;
  }

  /**
   * Resolves to the node that has sent the whole graph. Null: none can, or the graph does not fit. A thread waits while its member loads, and a
   * follower while the leader does, so that the database is read once. The leader waits for nobody.
   */
  async run(): Promise<NodeId | null> {
    const { clock, nodeId, raftStatus, signal } = this.#options;
    const endMs = clock.monotonicMs() + loadingMsMax;
    for (let round = 0; clock.monotonicMs() < endMs; round++) {
      let isAwaited = false;
      for (const node of sendersFor(this.#options)) {
        const answer = await this.#ask(node, null);
        if (answer.kind === 'offer' && (await this.#copy(node, answer))) return node;
        isAwaited = answer.kind === 'refusal' && answer.isLoading && [nodeId, raftStatus.now.leader].includes(node);
        if (isAwaited) break;
      }
      if (!isAwaited) break;
      await raftStatus.changedWithin(growingPauseMs(round, pauses), signal);
    }
    return null;
  }

  /** Resolves to false if the transfer breaks off. The values that have arrived stay. */
  async #copy(node: NodeId, offer: Extract<TransferAnswer, { kind: 'offer' }>): Promise<boolean> {
    const { cache, clock, rest, signal, space } = this.#options;
    const { coverage, transfer } = cache;
    const canTake = ({ asOfIndex }: typeof offer | Extract<TransferAnswer, { kind: 'page' }>): boolean =>
      !signal.aborted && coverage.isTracking && !coverage.isPartial && asOfIndex >= cache.horizon && space() > 0;
    cache.expectGraph(offer.bytes);
    // What this cache holds already is a part of the offer.
    if (!canTake(offer) || offer.bytes > space() + cache.stats().bytes) return false;
    const { longLists } = offer;
    transfer.accept(offer);
    const bytesMax = Math.ceil(cache.bytesMax * pageBytes.share);
    const askAt = (cursor: TransferCursor): Promise<TransferAnswer> | null =>
      cursor.records + cursor.ids > 0
        ? this.#ask(node, { source: offer.source, cursor, bytesMax }).catch(() => refused)
        : null;
    for (let next = askAt(offer.cursor); next !== null;) {
      const page: TransferAnswer = await next;
      // The sender makes the next page while this node takes this one.
      next = page.kind === 'page' ? askAt(page.cursor) : null;
      await untilSent(clock);
      signal.throwIfAborted();
      const beganMs = clock.monotonicMs();
      if (page.kind !== 'page' || !canTake(page)) {
        for (const { from, type } of longLists) coverage.trackEdges(from, type, false);
        return false;
      }
      transfer.take(page);
      await rest(beganMs);
    }
    for (const { from, type } of longLists) coverage.setEdgesWhole(from, type);
    return true;
  }

  /** The answer is true at an index between P before the call and P after it. A node that fails several times counts as refusing. */
  async #ask(node: NodeId, page: TransferRequest['page']): Promise<TransferAnswer> {
    const { cache, clock, links, log, progress, raftStatus, signal } = this.#options;
    for (let attempt = 1; ; attempt++) {
      try {
        const request: TransferRequest = { about: 'transfer', format: pageFormat, min: cache.appliedIndex, page };
        const answer = await links.request(node, 'fill', request, { timeoutMs: requestMsMax });
        if (!isTransferAnswer(answer)) throw new Error('the answer is not valid');
        if (answer.kind !== 'refusal') await progress.whenApplied(answer.asOfIndex, clock.monotonicMs() + requestMsMax);
        if (answer.kind !== 'refusal' && answer.asOfIndex < cache.horizon) throw behind();
        return answer;
      } catch (error) {
        if (error instanceof LinkError && error.code === 'BAD_INPUT') return refused;
        if (attempt === attemptsMax) {
          log.info({ node, reason: String(error) }, 'a node has not sent its cache');
          return refused;
        }
        await raftStatus.changedWithin(pauses.maxMs, signal);
      } finally {
        signal.throwIfAborted();
      }
    }
  }
}
