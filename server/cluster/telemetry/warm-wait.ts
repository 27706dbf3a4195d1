import type { UsedIndexes } from '#server/cache/indexes/used-indexes.ts';
import type { NodeId } from '#server/graph/identifiers.ts';
import type { NodeCore } from '../node-core.ts';
import type { NodeReport } from '../node-service.ts';
import { readIndexesAnswer } from '../protocol/index-protocol.ts';
import type { WarmUpProgress } from '../read-view/warm-up.ts';

interface WarmWaitOptions extends Pick<NodeCore, 'clock'> {
  readonly links: Pick<NodeCore['links'], 'self' | 'request'>;
  readonly log: Pick<NodeCore['log'], 'info' | 'warn'>;
  readonly waitMsMax: number;
  /** Of a cache of this node that is not warm yet. Null: all are warm. */
  readonly progress: () => WarmUpProgress | null;
  /** The reports of the other nodes that are reachable. */
  readonly others: () => readonly Pick<NodeReport, 'id' | 'isWarm' | 'plugged' | 'knownLeader'>[];
}

/** A change of the leader, or a pause of this process, must not end the wait. */
const graceMs = 1_000;
const logEveryMs = 5_000;
/** Nodes get different queries, so several are asked for their indexes. */
const askedMax = 4;
const askMsMax = 3_000;

/** Decides whether a starting node leaves its clients to warm nodes until it is warm itself. */
export class WarmWait {
  readonly #options: WarmWaitOptions;
  readonly #beganMs: number;
  #loggedMs: number;
  /** Infinity: the wait was useful at the last check. */
  #graceEndMs = -Infinity;

  constructor(options: WarmWaitOptions) {
    this.#options = options;
    this.#loggedMs = this.#beganMs = options.clock.monotonicMs();
  }

  /** Why the node is not ready yet. Null: it does not wait. `canLoad`: it has a leader whose database works. */
  reason(canLoad: boolean): string | null {
    const { clock, log, waitMsMax } = this.#options;
    const [progress, nowMs] = [this.#options.progress(), clock.monotonicMs()];
    if (progress === null || nowMs - this.#beganMs >= waitMsMax) return null;
    const isUseful = canLoad && !progress.isStalled && this.#serving().length > 0;
    this.#graceEndMs = isUseful ? Infinity : Math.min(this.#graceEndMs, nowMs + graceMs);
    if (nowMs >= this.#graceEndMs) return null;
    const reason = `warming up while other nodes serve: ${progress.text}`;
    if (nowMs - this.#loggedMs >= logEveryMs) {
      this.#loggedMs = nowMs;
      log.info({}, reason);
    }
    return reason;
  }

  /** Call it when the node is ready for the first time. */
  onReady(): void {
    if (this.#graceEndMs === -Infinity) return;
    const { clock, log, waitMsMax } = this.#options;
    const [progress, ms] = [this.#options.progress(), Math.round(clock.monotonicMs() - this.#beganMs)];
    if (progress === null) return log.info({ ms }, 'this node is warm');
    const why =
      ms >= waitMsMax ? 'INSTAFACE_WARM_UP_MS_MAX has passed' : 'no warm node serves, or the graph cannot be loaded';
    log.warn({ ms, progress: progress.text }, `this node serves before it is warm: ${why}`);
  }

  /**
   * The indexes that the leader and warm nodes have in memory. A small graph may be loaded before any node has reported that it is warm.
   * A node that does not answer is left out.
   */
  async indexesOfOthers(leader: NodeId | null): Promise<readonly UsedIndexes[]> {
    const { links, others } = this.#options;
    const warm = others().flatMap(({ id, isWarm }) => (isWarm ? [id] : []));
    const answers = [...new Set(leader === null || leader === links.self ? warm : [leader, ...warm])]
      .slice(0, askedMax)
      .map((id) => links.request(id, 'monitor', { about: 'indexes' }, { timeoutMs: askMsMax }).catch(() => null));
    return (await Promise.all(answers)).flatMap(readIndexesAnswer);
  }

  #serving() {
    return this.#options
      .others()
      .filter(({ isWarm, knownLeader, plugged }) => isWarm && plugged && knownLeader !== null);
  }
}
