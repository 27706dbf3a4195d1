import type { Random } from '../random.ts';
import { StoreError } from '#server/graph/store-port.ts';
import type { GraphStore, MaterializedMark, StoreAnswer, StoreRead } from '#server/graph/store-port.ts';
import type { NodeId } from '#server/graph/identifiers.ts';
import type { ClusterProfile } from './cluster-profile.ts';
import type { DatabaseSession, SimulatedDatabase } from './simulated-database.ts';

/** The state of the database connection, for all nodes or for one. */
export type DatabaseMood = 'well' | 'away' | 'hangs';

export interface SimulatedStoreOptions {
  readonly node: NodeId;
  readonly database: SimulatedDatabase;
  readonly random: Random;
  readonly profile: ClusterProfile;
  readonly mood: () => DatabaseMood;
  /** Runs in the simulation, even if the process ends: a statement that was sent to the database still runs there. */
  readonly planAtDatabase: (delayUs: number, run: () => void) => void;
  /** Runs in this process only. */
  readonly plan: (delayUs: number, run: () => void) => void;
}

/**
 * A process's connection to the database. Calls take time, get lost on the way there or back, hang, and may run long
 * after the caller gave up, unless their session was ended.
 */
export class SimulatedStore implements GraphStore {
  readonly kind = 'simulated';
  statements = 0;
  readonly #options: SimulatedStoreOptions;
  #session: DatabaseSession | null = null;

  constructor(options: SimulatedStoreOptions) {
    this.#options = options;
  }

  open(): Promise<void> {
    return this.#call(() => undefined);
  }

  claim(claim: Parameters<GraphStore['claim']>[0]): Promise<MaterializedMark> {
    // A new connection. The claim ends what an old connection of this node is still doing.
    this.#session = null;
    return this.#call((session) => this.#options.database.claim(session, claim));
  }

  /** The row is locked between these two statements, even if this process ends. */
  async materialize(write: Parameters<GraphStore['materialize']>[0]): Promise<void> {
    const { database } = this.#options;
    await this.#call((session) => database.compareAndSet(session, write));
    await this.#call((session) => database.commit(session, write));
  }

  read(request: StoreRead): Promise<StoreAnswer> {
    this.statements += 1;
    const { database } = this.#options;
    return this.#call(() => database.read(request)).then((answer) => {
      // Check the value on arrival too, because the cache receives it now.
      database.reads.push({ from: 'database', asOfIndex: answer.asOfIndex, keys: request.keys, values: answer.values });
      return answer;
    });
  }

  close(): Promise<void> {
    const { database } = this.#options;
    if (this.#session !== null) database.kill(this.#session);
    this.#session = null;
    return Promise.resolve();
  }

  #call<Result>(run: (session: DatabaseSession) => Result): Promise<Result> {
    const { database, random, mood, node, plan, planAtDatabase, profile } = this.#options;
    const state = mood();
    if (state === 'away') return this.#refused(plan, 'connection refused');
    // If the server has closed the connection, a new one is opened.
    if (this.#session?.isAlive !== true) this.#session = database.connect(node);
    const session = this.#session;
    return new Promise((resolve, reject) => {
      const fail = (reason: string): void => {
        if (this.#session === session) this.#session = null;
        reject(new StoreError('unavailable', reason));
      };
      const [least, most] = profile.databaseUs;
      const isHanging = state === 'hangs';
      if (isHanging) plan(profile.databaseTimeoutMs * 1000, () => fail('no answer in time'));
      const isLostOnTheWayBack = random.chance(profile.lostAnswerProbability);
      const backUs = random.between(least, most);
      planAtDatabase(
        isHanging ? random.between(1, 3 * profile.databaseTimeoutMs * 1000) : random.between(least, most),
        () => {
          const outcome = session.isAlive
            ? attempt(() => run(session))
            : { error: new StoreError('unavailable', 'killed') };
          if (isHanging) return;
          plan(backUs, () => {
            if (isLostOnTheWayBack) fail('the connection broke');
            else if ('error' in outcome) reject(outcome.error);
            else resolve(outcome.result);
          });
        },
      );
    });
  }

  #refused(plan: SimulatedStoreOptions['plan'], reason: string): Promise<never> {
    this.#session = null;
    return new Promise((_resolve, reject) => plan(500, () => reject(new StoreError('unavailable', reason))));
  }
}

function attempt<Result>(run: () => Result): { readonly result: Result } | { readonly error: Error } {
  try {
    return { result: run() };
  } catch (error) {
    return { error: error instanceof Error ? error : new Error(String(error)) };
  }
}
