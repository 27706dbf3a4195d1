import type { CacheKey } from '#server/graph/cache-key.ts';
import { hashCommand, type Command } from '#server/graph/evaluation/command.ts';
import { GraphError } from '#server/graph/errors.ts';
import type { LogIndex } from '#server/graph/identifiers.ts';
import type { IndexedQuery } from '#server/graph/query/indexed-query.ts';
import type { Consistency, MutationStatusAnswer, NodeService } from '#server/cluster/node-service.ts';
import { lookThrough, observedRefusal } from '#tests/support/load/client-calls.ts';
import type { Random } from '../random.ts';
import { sharedBy } from './cluster-thread.ts';
import type { ClientEndpoint, ClusterWorld } from './cluster-world.ts';
import type { ObservedMutation, ObservedRead } from './checkers/cluster-observation.ts';

export interface ReadAsked {
  readonly keys: readonly CacheKey[];
  readonly query: IndexedQuery | null;
  readonly consistency: Consistency;
  readonly atLeast: LogIndex;
}

/** A client waits this much longer than the node that it asks. */
const graceMs = 500;
/** Lower limit for pauses in the middle of a read. They are longer if the event loop is busy. */
const readMacrotaskUsMax = 500;
/** The gateway's time limit. */
const runsMax = 8;

/** Delivers client calls to nodes. A call takes time, and gets no answer if the process ends or is suspended. */
export class ClusterCalls {
  readonly #world: ClusterWorld;
  readonly #random: Random;

  constructor(world: ClusterWorld, random: Random) {
    this.#world = world;
    this.#random = random;
  }

  pause(ms: number): Promise<void> {
    const us = Math.max(1, Math.round(ms * 1000));
    return new Promise((resolve) => this.#world.plan(us, { node: null, label: 'client' }, resolve));
  }

  /** Sends one copy of a mutation. An answer that arrives after the client gave up is still recorded for the checkers. */
  async mutate(node: ClientEndpoint, command: Command, key: string): Promise<ObservedMutation['answer']> {
    const world = this.#world;
    const hash = hashCommand(command);
    world.observed.mutationsAsked.push({ key, hash });
    const answer = await this.#call({
      node,
      timeoutMs: world.profile.mutationDeadlineMs + graceMs,
      run: (service) =>
        service.mutate({ command, idempotencyKey: key, requestId: 'simulated', traceparent: null }).then(
          ({ commit, results }): ObservedMutation['answer'] => ({ kind: 'done', index: commit.index, results }),
          (error: unknown) => refusalOf(error),
        ),
      onAnswer: (said) => world.observed.mutationsObserved.push({ key, hash, node: node.id, answer: said }),
    });
    return answer ?? { kind: 'unknown' };
  }

  /** Null if the read failed, which proves nothing. */
  async read(node: ClientEndpoint, asked: ReadAsked): Promise<Pick<ObservedRead, 'index' | 'values'> | null> {
    const world = this.#world;
    const { consistency, atLeast } = asked;
    const acknowledgedBefore = world.acknowledgedIndex;
    const answeredBefore = world.answeredIndexes.get(sharedBy(node.id)) ?? (0 as LogIndex);
    const answer = await this.#call({
      node,
      timeoutMs: world.profile.readDeadlineMs + graceMs,
      run: (service) => this.#lookThrough(node, service, asked),
      onAnswer: (said) => {
        if (said !== null)
          world.observed.readsObserved.push({
            node: node.id,
            consistency,
            atLeast,
            acknowledgedBefore,
            answeredBefore,
            ...said,
          });
      },
    });
    return answer ?? null;
  }

  /** Asks for the outcome of a mutation. Null if the node could not tell or did not answer. */
  async status(node: ClientEndpoint, key: string): Promise<MutationStatusAnswer['status'] | null> {
    const world = this.#world;
    const wasSettled = world.settledKeys.has(key);
    const answer = await this.#call({
      node,
      timeoutMs: world.profile.mutationDeadlineMs + graceMs,
      run: (service) =>
        service.mutationStatus(key).catch((error: unknown) => {
          if (!(error instanceof GraphError)) throw error;
          return null;
        }),
      onAnswer: (said) => {
        if (said !== null) world.observed.statusesObserved.push({ key, node: node.id, wasSettled, answer: said });
      },
    });
    return answer?.status ?? null;
  }

  /** Undefined if no answer came in time. */
  #call<Answer>(call: {
    readonly node: ClientEndpoint;
    readonly timeoutMs: number;
    readonly run: (service: NodeService) => Promise<Answer>;
    readonly onAnswer: (answer: Answer) => void;
  }): Promise<Answer | undefined> {
    const world = this.#world;
    const { node, onAnswer, run, timeoutMs } = call;
    return new Promise((resolve, reject) => {
      world.plan(timeoutMs * 1000, { node: null, label: 'client gives up' }, () => resolve(undefined));
      world.planAt(node, this.#wayUs(), 'client asks', () => {
        // A thread that has just started does not serve yet.
        if (node.service === null) return;
        run(node.service).then((answer) => {
          world.plan(this.#wayUs(), { node: null, label: 'client receives' }, () => {
            onAnswer(answer);
            resolve(answer);
          });
        }, reject);
      });
    });
  }

  #wayUs(): number {
    const [least, most] = this.#world.profile.delayUs;
    return this.#random.between(least, most);
  }

  async #lookThrough(
    node: ClientEndpoint,
    service: NodeService,
    { keys, query, consistency, atLeast }: ReadAsked,
  ): Promise<Pick<ObservedRead, 'index' | 'values' | 'found'> | null> {
    try {
      const answer = await lookThrough(service, {
        keys,
        query,
        options: { consistency, atLeast, deadlineMs: this.#world.profile.readDeadlineMs },
        runsMax,
        otherTicks: () => (this.#random.chance(0.2) ? this.#turn(node) : null),
      });
      if (answer === null) this.#world.count('reads that never stood still');
      else if (answer.found !== null) this.#world.count('sorted lists');
      return answer;
    } catch (error) {
      if (!(error instanceof GraphError)) throw error;
      this.#world.count(`reads refused with ${error.code}`);
      return null;
    }
  }

  #turn(node: ClientEndpoint): Promise<void> {
    return new Promise((resolve) =>
      this.#world.planAt(
        node,
        this.#random.between(1, Math.max(readMacrotaskUsMax, this.#world.profile.macrotaskUsMax)),
        'turn of a read',
        resolve,
      ),
    );
  }
}

/** An error without one of the product's codes is a bug in the node, so it is a violation. */
function refusalOf(error: unknown): ObservedMutation['answer'] {
  if (!(error instanceof GraphError)) throw error;
  return observedRefusal(error);
}
