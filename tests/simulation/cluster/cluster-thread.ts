import type { SnapshotMark } from '#consensus/core/types.ts';
import type { Payload } from '#consensus/transport/links.ts';
import type { Clock } from '#server/cluster/clock.ts';
import type { NodeService } from '#server/cluster/node-service.ts';
import { openRemoteReadView, type MemberCalls, type ReadViewCalls } from '#server/cluster/read-view/remote-member.ts';
import type { Declarations } from '#server/graph/declarations.ts';
import type { NodeId } from '#server/graph/identifiers.ts';
import { callsBetween, readViewEvents, type ThreadPort } from '#server/node/thread-calls.ts';
import type { Log } from '#server/observability/logger.ts';
import { clusterId, limitsOf, timingsOf, type ClusterNode } from './cluster-node.ts';
import type { ClusterProfile } from './cluster-profile.ts';
import type { NodeView } from './checkers/cluster-observation.ts';
import type { LinksWorld } from './simulated-links.ts';

export interface ClusterThreadOptions {
  readonly node: ClusterNode;
  /** From 0. */
  readonly slot: number;
  readonly profile: ClusterProfile;
  readonly declarations: Declarations;
  readonly log: Log;
  readonly onAnswer: LinksWorld['onAnswer'];
  readonly onHung: () => void;
  /** The thread was further behind than the log of its member reaches back. */
  readonly onRestart: () => void;
  readonly onAssertion: (reason: Error) => void;
}

/** What a thread gets at each start. */
export interface ThreadParts {
  readonly clock: Clock;
  /** Runs later in this thread, or in that of its member. Messages of one direction keep their order. */
  readonly carry: (to: 'thread' | 'member', deliver: () => void) => void;
  /** The latest commits that the threads of this process have answered with. */
  readonly answered: Float64Array;
}

/** A read view in another thread of a node, across restarts of the thread. Clients use it like a node. */
export class ClusterThread {
  readonly id: NodeId;
  readonly node: ClusterNode;
  life = 0;
  isPaused = false;
  readonly #options: ClusterThreadOptions;
  #running: { readonly ofNode: number; readonly stop: () => void } | null = null;
  #opened: { readonly service: NodeService; readonly view: NodeView } | null = null;

  constructor(options: ClusterThreadOptions) {
    this.node = options.node;
    this.id = `${options.node.id}/${options.slot + 1}` as NodeId;
    this.#options = options;
  }

  /** A thread ends with its process. */
  get isUp(): boolean {
    return this.#running !== null && this.node.isUp && this.#running.ofNode === this.node.life;
  }

  get service(): NodeService | null {
    return this.isUp ? (this.#opened?.service ?? null) : null;
  }

  /** Null until it serves clients. */
  get view(): NodeView | null {
    return this.isUp ? (this.#opened?.view ?? null) : null;
  }

  start({ answered, carry, clock }: ThreadParts): void {
    const { declarations, log, node, onAnswer, onAssertion, onHung, onRestart, slot, profile } = this.#options;
    this.life += 1;
    this.#opened = null;
    const { life } = this;
    const channel = channelBy(carry);
    const ofReadView: Partial<ReadViewCalls> = {};
    const ofMember: Partial<MemberCalls> = {};
    const member = callsBetween<MemberCalls, Partial<ReadViewCalls>>(channel.thread, ofReadView);
    const calls = callsBetween<ReadViewCalls, Partial<MemberCalls>>(channel.member, ofMember, readViewEvents);
    const feed = node.service.feed({ name: this.id, readView: calls, onHung });
    Object.assign(ofMember, feed.calls);
    const stop = (): void => {
      feed.stop();
      calls.$close();
    };
    this.#running = { ofNode: node.life, stop };
    const request = async (...asked: Parameters<MemberCalls['request']>): Promise<Payload> => {
      const payload = await member.request(...asked);
      const [from, on, asking] = asked;
      onAnswer({ from, channel: on, request: asking, payload });
      return payload;
    };
    openRemoteReadView({
      member: new Proxy(member, { get: (all, name) => (name === 'request' ? request : Reflect.get(all, name)) }),
      self: this.id,
      config: { limits: limitsOf(profile), timings: timingsOf(profile) },
      clusterId,
      declarations,
      cacheBytesMax: profile.cacheBytesMax,
      log,
      clock,
      tracing: null,
      answered: { all: answered, slot },
      listen: (readView) => {
        const restarted = (mark: SnapshotMark): void => {
          onRestart();
          readView.onRestart(mark);
        };
        Object.assign(ofReadView, readView, { onRestart: restarted });
      },
      ended: onAssertion,
    }).then(({ cache, service }) => {
      const view: NodeView = {
        id: this.id,
        life,
        get appliedIndex() {
          return cache.appliedIndex;
        },
        cached: (key) => cache.valueAt(key),
        cachedValues: () => cache.cachedValues(),
        holdsWholeGraph: () => cache.coverage.isWhole,
      };
      if (this.life === life) this.#opened = { service, view };
    }, onAssertion);
  }

  /** Ends the thread at once. Its planned actions never happen. */
  end(): void {
    this.isPaused = false;
    if (this.isUp) this.#running?.stop();
    this.#running = null;
  }
}

/** Both ends of a channel that delivers copies. */
function channelBy(carry: ThreadParts['carry']): Readonly<Record<'thread' | 'member', ThreadPort>> {
  const listeners: Partial<Record<'thread' | 'member', Parameters<ThreadPort['on']>[1]>> = {};
  const end = (own: 'thread' | 'member', other: 'thread' | 'member'): ThreadPort => ({
    postMessage: (message) => {
      const copy = structuredClone(message) as readonly unknown[];
      carry(other, () => listeners[other]?.(copy));
    },
    on: (_event, listener) => {
      listeners[own] = listener;
    },
  });
  return { thread: end('thread', 'member'), member: end('member', 'thread') };
}

/** Commits that one thread of a node has answered with are seen in all of them. */
export function sharedBy(id: NodeId): string {
  return id.replace(/\/.*/, '/');
}
