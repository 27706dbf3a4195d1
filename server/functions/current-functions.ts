import type { AppFunctions } from '#server/graph/evaluation/app-functions.ts';
import type { FunctionsOfApp } from './functions-of-app.ts';
import type { FunctionsCode, LoadedFile } from './messages.ts';

type Open = (code: FunctionsCode) => Promise<FunctionsOfApp>;

/** The version of the app's functions that a node uses now. All versions have the same schema. */
export class CurrentFunctions implements AppFunctions {
  readonly jobs: FunctionsOfApp['jobs'];
  readonly outline: FunctionsOfApp['outline'];
  readonly #open: Open;
  readonly #listeners: (() => unknown)[] = [];
  #current: FunctionsOfApp;
  #isClosed = false;

  constructor(first: FunctionsOfApp, open: Open) {
    this.jobs = first.jobs;
    this.outline = first.outline;
    this.#current = first;
    this.#open = open;
  }

  get version(): object {
    return this.#current;
  }

  get code(): FunctionsCode {
    return this.#current.code;
  }

  get loaded(): LoadedFile {
    return this.#current.loaded;
  }

  get loading(): Promise<void> | null {
    return this.#current.loading;
  }

  readonly has: AppFunctions['has'] = (name) => this.#current.has(name);
  readonly triggerOf: AppFunctions['triggerOf'] = (type) => this.#current.triggerOf(type);
  readonly call: AppFunctions['call'] = (mutation, context) => this.#current.call(mutation, context);
  readonly runTriggers: AppFunctions['runTriggers'] = (changes, context) => this.#current.runTriggers(changes, context);

  /** All listeners are called in the tick of the replacement, which then waits for their results. */
  whenReplaced(listener: () => unknown): void {
    this.#listeners.push(listener);
  }

  /**
   * Loads another version while the present one serves, and then changes to it. If the code has errors, it rejects
   * with SchemaError and changes nothing. Call it only when the last replacement has ended.
   */
  async replace(code: FunctionsCode): Promise<void> {
    const next = await this.#open(code);
    if (this.#isClosed) return next.close();
    const former = this.#current;
    this.#current = next;
    await Promise.all([former.close(), ...this.#listeners.map((listener) => listener())]);
  }

  close(): Promise<void> {
    this.#isClosed = true;
    return this.#current.close();
  }
}
