import { extname } from 'node:path';
import { Worker } from 'node:worker_threads';
import type { SchemaFinding } from '#server/checks/changes/schema-finding.ts';
import { callsBetween } from '#server/node/thread-calls.ts';

/** What is worth saying about an app that nodes can use. */
interface UsableApp {
  readonly warnings: readonly string[];
  readonly findings: readonly SchemaFinding[];
}

interface RefusedApp {
  readonly errors: readonly string[];
  /** The app would start without the stored data. */
  readonly isAboutData?: boolean;
}

export interface CheckCalls {
  /** `urls`: the nodes whose data is compared. Null: they already run this app, so only its schema is read. */
  readonly check: (urls: readonly string[] | null) => Promise<UsableApp | RefusedApp>;
  /** Writes the files that follow from the last checked schema. Returns whether `schema.graphql` has changed. */
  readonly generate: () => Promise<boolean>;
}

const threadFile = new URL(`check-thread${extname(import.meta.url)}`, import.meta.url);
/** How long a check may go on after its files have changed again. Most end sooner than a new thread would start. */
const outdatedMsMax = 1_000;

/** Checks the files of an app in a thread. The thread stays, since loading its code takes longer than a check. */
export class AppChecker {
  readonly #variables: Readonly<Record<string, string>>;
  #thread: { readonly worker: Worker; readonly calls: CheckCalls } | null = null;

  /** `variables`: those that name the app, and the token for its nodes. */
  constructor(variables: Readonly<Record<string, string>>) {
    this.#variables = variables;
  }

  /** Rejects if the signal has aborted. Call it only when the last check has ended. */
  async check(urls: readonly string[] | null, signal?: AbortSignal): ReturnType<CheckCalls['check']> {
    const { calls, worker } = (this.#thread ??= this.#start());
    const late = setInterval(() => {
      if (!signal?.aborted) return;
      this.#thread = null;
      void worker.terminate();
    }, outdatedMsMax);
    const result = await calls.check(urls).finally(() => clearInterval(late));
    signal?.throwIfAborted();
    return result;
  }

  readonly generate: CheckCalls['generate'] = async () => this.#thread?.calls.generate() ?? false;

  #start() {
    // What the functions print while they load must not get into the output of `up --json`.
    const worker = new Worker(threadFile, { name: 'check', env: { ...process.env, ...this.#variables }, stdout: true });
    worker.stdout.resume();
    const calls = callsBetween<CheckCalls, object>(worker, {});
    const end = (error: unknown): void => {
      if (this.#thread?.worker === worker) this.#thread = null;
      calls.$close(error instanceof Error ? error : undefined);
    };
    worker.on('error', end).on('exit', end);
    return { worker, calls };
  }
}
