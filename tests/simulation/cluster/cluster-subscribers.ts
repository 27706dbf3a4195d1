import type { ChangeEvent } from '#server/cluster/node-service.ts';
import type { EntityId, LogIndex } from '#server/graph/identifiers.ts';
import type { Random } from '../random.ts';
import type { ClientEndpoint, ClusterWorld } from './cluster-world.ts';
import { nextAbout } from './checkers/changes-are-whole.ts';

const subscribers = 3;
const stayMsMax = 4_000;
/** How long a client takes to notice that its connection has ended. */
const noticeMs = 100;

/** A client that follows changes. It goes on elsewhere after its last one. */
interface Subscriber {
  topics: ReadonlySet<EntityId> | null;
  /** It has received everything up to here. Null: it has not received anything yet. */
  seen: LogIndex | null;
}

/** Clients that follow changes at any node or thread. They take part in runs with threads. */
export class ClusterSubscribers {
  readonly #world: ClusterWorld;
  readonly #random: Random;
  readonly #all: Subscriber[] = [];
  #isOver = false;

  constructor(world: ClusterWorld, random: Random) {
    this.#world = world;
    this.#random = random;
  }

  begin(): void {
    if (this.#world.profile.threads === 0) return;
    for (let nth = 0; nth < subscribers; nth += 1) {
      const subscriber: Subscriber = { topics: null, seen: null };
      this.#all.push(subscriber);
      void this.#live(subscriber);
    }
  }

  /** From now on, nobody leaves an endpoint that still answers. */
  end(): void {
    this.#isOver = true;
  }

  get isUpToDate(): boolean {
    const { graph } = this.#world;
    return this.#all.every(({ seen, topics }) => seen === null || nextAbout(graph, { after: seen, topics }) === null);
  }

  async #live(subscriber: Subscriber): Promise<void> {
    for (;;) {
      if (this.#random.chance(0.2) && !this.#isOver) this.#beginAnew(subscriber);
      const endpoint = this.#random.pick(this.#world.endpoints);
      if (endpoint.isUp && endpoint.service !== null) await this.#follow(subscriber, endpoint);
      await this.#pause(noticeMs);
    }
  }

  async #follow(subscriber: Subscriber, endpoint: ClientEndpoint): Promise<void> {
    const world = this.#world;
    const { life } = endpoint;
    const leaveUs = world.nowUs + 1_000 * this.#random.between(1, stayMsMax);
    const end = new AbortController();
    let isOpen = true;
    let lastUs = 0;
    const receive = (event: ChangeEvent): void => {
      lastUs = Math.max(lastUs + 1, world.nowUs + this.#random.between(50, 600));
      world.plan(lastUs - world.nowUs, { node: null, label: 'subscriber receives' }, () => {
        if (!isOpen) return;
        if (event.kind === 'gone') {
          world.count('subscriptions gone');
          isOpen = false;
          this.#beginAnew(subscriber);
          return;
        }
        const { index } = event.commit;
        const { seen: after, topics } = subscriber;
        world.observed.changesObserved.push({ node: endpoint.id, topics, after, index, effects: event.effects });
        world.count('changes observed');
        subscriber.seen = index;
      });
    };
    world.planAt(endpoint, this.#random.between(50, 600), 'client subscribes', () => {
      const { seen, topics } = subscriber;
      const fromCommit = seen === null ? null : ((seen + 1) as LogIndex);
      this.#send(endpoint, { fromCommit, topics, signal: end.signal }, receive).catch((error: unknown) => {
        world.plan(1, { node: null, label: 'a subscription fails' }, () => {
          throw error;
        });
      });
    });
    const isThere = (): boolean => isOpen && endpoint.isUp && endpoint.life === life;
    while (isThere() && (this.#isOver || world.nowUs < leaveUs)) await this.#pause(noticeMs);
    isOpen = false;
    world.planAt(endpoint, 1, 'subscription ends', () => end.abort());
  }

  async #send(
    endpoint: ClientEndpoint,
    options: Parameters<NonNullable<ClientEndpoint['service']>['changes']>[0],
    receive: (event: ChangeEvent) => void,
  ): Promise<void> {
    const { service } = endpoint;
    if (service === null) return;
    for await (const event of service.changes(options)) {
      receive(event);
      // A slow client.
      if (this.#random.chance(0.1))
        await new Promise<void>((resolve) => {
          this.#world.planAt(endpoint, this.#random.between(1, 50_000), 'turn of a subscription', resolve);
        });
    }
  }

  #beginAnew(subscriber: Subscriber): void {
    const people = [...this.#world.graph.keys()].flatMap((key) => (key.kind === 'entity' ? [key.id] : []));
    subscriber.seen = null;
    subscriber.topics = this.#random.chance(0.5) ? null : new Set(this.#random.shuffled(people).slice(0, 3));
  }

  #pause(ms: number): Promise<void> {
    return new Promise((resolve) => this.#world.plan(1_000 * ms, { node: null, label: 'subscriber' }, resolve));
  }
}
