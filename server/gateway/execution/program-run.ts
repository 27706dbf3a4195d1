import { GraphQLError, locatedError, type FieldNode } from 'graphql';
import { GraphError } from '#server/graph/errors.ts';
import type { MaybePromise } from '../context/maybe-promise.ts';
import type { OperationContext } from '../context/operation-context.ts';
import { missed } from '../context/reader.ts';
import { inLaterSlice, isSliceOver, shortWorkMs } from '../context/time-slices.ts';
import type { Entity } from '#server/graph/entity.ts';
import type { Inputs } from './compiled-inputs.ts';

/** Errors in one answer. Of the others, only the first of each code is listed. */
export const errorsMax = 100;
/** The memory that the data of one answer may take. */
export const answerBytesMax = 32 * 1024 * 1024;
/** The clock is read after this many objects. Reading it for each one would slow short answers. */
export const objectsPerClockReading = 8;

/** Ends a run. */
export const oversized = new GraphError(
  'LIMIT_EXCEEDED',
  `the answer would take more than ${answerBytesMax} bytes: ask for less at once`,
);
/** Thrown when the error of a field is recorded, and the object around it becomes null, too. */
export const nulled = new Error('a field that must not be null has failed');

/** Thrown in place of the value of a field or an item whose resolver goes on in a later time slice. */
export class Paused extends Error {
  readonly value: Promise<unknown>;

  constructor(value: Promise<unknown>) {
    super('the resolver has not ended yet');
    this.value = value;
  }
}

type Path = (string | number)[];

/** A field or an item that has failed, or is completed in a later time slice. */
interface Unfinished {
  /** From the inside out. It grows while the objects around the field are completed. */
  readonly path: Path;
  /** How many keys at the beginning of the path lead to a value that must not be null. */
  required: number;
  readonly failure: { readonly error: unknown; readonly nodes: readonly FieldNode[] } | null;
}

interface Postponed extends Unfinished {
  /** Throws `nulled` if it has failed and must not be null. */
  readonly complete: () => void;
}

/** Makes what the answer shows of a value. */
export type Complete = (value: unknown, run: ProgramRun) => unknown;

/** Parts of the answer that may be cached (`AnswerParts`). */
export interface CachedParts {
  /** `selection`: identifies the selection set. `complete`: makes the part if it is not cached. */
  complete(selection: number, entity: Entity, run: ProgramRun, complete: Complete): unknown;
}

export interface RunParts {
  readonly context: OperationContext;
  readonly variables: Inputs;
  /** Arguments with variables are evaluated once for all objects on which a field is read. */
  readonly args: (Inputs | undefined)[];
  /** Null: the answer is not sent as JSON, or reads no graph. */
  readonly parts: CachedParts | null;
}

export abstract class ProgramRun {
  readonly context: OperationContext;
  readonly variables: Inputs;
  readonly args: (Inputs | undefined)[];
  readonly parts: CachedParts | null;
  readonly unfinished: Unfinished[] = [];
  /** An estimate of the memory that the data takes. */
  bytes = 0;
  /** The weight of what was completed since the clock was last read. */
  #weight = 0;

  constructor({ context, variables, args, parts }: RunParts) {
    this.context = context;
    this.variables = variables;
    this.args = args;
    this.parts = parts;
  }

  /** Whether the next field or item should be postponed. `weight`: how long it may take, in objects. */
  isLate(weight: number): boolean {
    if ((this.#weight += weight) < objectsPerClockReading) return false;
    if (this.isTimeUp()) return true;
    this.#weight = 0;
    return false;
  }

  protected isTimeUp(): boolean {
    return isSliceOver();
  }

  /** Completes a field or an item in a later time slice. `after`: not before this resolves. */
  abstract postpone(complete: () => void, after?: Promise<void>): void;
  /** For a value that is not there yet. Returns what stands for it, or throws. */
  abstract wait(value: Promise<unknown>, complete: (value: unknown) => unknown): unknown;
  /** For a field or an item that has failed. Throws if the run ends. */
  abstract fail(error: unknown, nodes: readonly FieldNode[]): void;

  /** Adds the key of a field or an item to the paths of what is unfinished within it. `before`: how many were unfinished before. */
  locate(before: number, keys: Path, required: number): void {
    for (const unfinished of this.unfinished.slice(before)) {
      if (unfinished.required === unfinished.path.length) unfinished.required += required;
      unfinished.path.push(...keys);
    }
  }
}

export interface ProgramResult {
  readonly data: Readonly<Record<string, unknown>> | null;
  readonly errors: readonly GraphQLError[];
  /** How many more errors there were. */
  readonly errorsLeftOut: number;
}

export function nullIfMissed(error: unknown): null {
  if (error !== missed) throw error;
  return null;
}

/** Makes the answer from memory, or ends with `missed`. */
export class AnswerRun extends ProgramRun {
  readonly #onLate: () => void;
  /** Monotonic milliseconds. Null: the time slice was not over so far. */
  #shortUntilMs: number | null = null;
  /** Those that can be completed now. */
  readonly #postponed: Postponed[] = [];
  /** How many others wait for their resolvers. */
  #paused = 0;
  #onResumed: (() => void) | null = null;
  /** The codes of the listed errors. Null: nothing has failed, as in nearly all answers. */
  #codes: Set<unknown> | null = null;
  #errors = 0;

  /** `onLate`: called when the run begins to postpone fields. */
  constructor(parts: RunParts, onLate: () => void) {
    super(parts);
    this.#onLate = onLate;
  }

  protected override isTimeUp(): boolean {
    if (!isSliceOver()) return false;
    const nowMs = performance.now();
    return nowMs >= (this.#shortUntilMs ??= nowMs + shortWorkMs);
  }

  postpone(complete: () => void, after?: Promise<void>): void {
    if (this.#postponed.length === 0) this.#onLate();
    const postponed = { complete, path: [], required: 0, failure: null };
    this.unfinished.push(postponed);
    if (after === undefined) return void this.#postponed.push(postponed);
    this.#paused += 1;
    void after.then(() => {
      this.#paused -= 1;
      this.#postponed.push(postponed);
      this.#onResumed?.();
    });
  }

  wait(value: Promise<unknown>): never {
    throw new Paused(value);
  }

  fail(error: unknown, nodes: readonly FieldNode[]): void {
    if (error === missed || error === oversized) throw error;
    if (error === nulled) return;
    this.#errors += 1;
    const code = codeOf(error);
    const codes = (this.#codes ??= new Set());
    if (this.#errors > errorsMax && codes.has(code)) return;
    codes.add(code);
    this.unfinished.push({ failure: { error, nodes }, path: [], required: 0 });
  }

  /** The answer, when nothing is postponed any more. */
  result(data: ProgramResult['data']): MaybePromise<ProgramResult> {
    if (data === null || this.#postponed.length + this.#paused === 0) return this.#whole(data);
    return this.#completeAll(data).then((completed) => this.#whole(completed));
  }

  /** Null: a root field has failed that must not be null. */
  async #completeAll(data: NonNullable<ProgramResult['data']>): Promise<ProgramResult['data']> {
    const failed: Postponed[] = [];
    const completeSome = (): void => {
      // The last first, so that what these postpone in turn does not pile up.
      for (
        let next = this.#postponed.pop();
        next !== undefined;
        next = isSliceOver() ? undefined : this.#postponed.pop()
      ) {
        const before = this.unfinished.length;
        try {
          next.complete();
        } catch (error) {
          if (error !== nulled) throw error;
          failed.push(next);
        }
        this.locate(before, next.path, next.required);
      }
    };
    while (this.#postponed.length + this.#paused > 0) {
      if (this.#postponed.length === 0) await new Promise<void>((resolve) => (this.#onResumed = resolve));
      await inLaterSlice(completeSome);
    }
    if (failed.some(({ path, required }) => required === path.length)) return null;
    for (const { path, required } of failed) setNull(data, path.slice(required));
    return data;
  }

  #whole(data: ProgramResult['data']): ProgramResult {
    const errors = this.unfinished.flatMap(({ failure, path }) =>
      failure === null ? [] : [errorAt(failure.error, failure.nodes, path.toReversed())],
    );
    return { data, errors, errorsLeftOut: this.#errors - errors.length };
  }
}

/** `path`: from the inside out. Nothing happens if a value around that path is null already. */
function setNull(data: object, [key = '', ...around]: Path): void {
  const owner = around.reduceRight(
    (value: object | null, outer) => value && (Reflect.get(value, outer) as object | null),
    data,
  );
  if (owner !== null) Reflect.set(owner, key, null);
}

/** The tokens know their lines. Given nodes, graphql-js would count the lines of the document for each error. */
function errorAt(thrown: unknown, nodes: readonly FieldNode[], path: Path): GraphQLError {
  const error = locatedError(thrown, undefined, path);
  const locations = nodes.flatMap(({ loc }) =>
    loc ? { line: loc.startToken.line, column: loc.startToken.column } : [],
  );
  return error.locations === undefined && locations.length > 0 ? Object.assign(error, { locations }) : error;
}

function codeOf(error: unknown): unknown {
  if (error instanceof GraphError) return error.code;
  return error instanceof GraphQLError ? error.extensions['code'] : null;
}

/**
 * Reads all that the answer needs, so that what is missing in memory is loaded. What it makes is dropped: the values may be of different log
 * indexes. So it can do its work in time slices, and let other work of the node through.
 */
export class SearchRun extends ProgramRun {
  #tasks: (() => void)[] = [];
  /** How many values are being loaded. */
  #waiting = 0;
  #isPlanned = false;
  readonly #ended = Promise.withResolvers<void>();

  /** Whether there is more to read before anything has to be loaded. */
  get hasTasks(): boolean {
    return this.#tasks.length > 0;
  }

  /** Resolves when nothing is left to read. Never rejects. */
  begin(work: () => void): Promise<void> {
    this.postpone(work);
    return this.#ended.promise;
  }

  /** Drops the rest of the work. */
  end(): void {
    this.#tasks = [];
    this.#ended.resolve();
  }

  postpone(complete: () => void): void {
    this.#tasks.push(complete);
    this.#plan();
  }

  wait(value: Promise<unknown>, complete: (value: unknown) => unknown): null {
    this.#waiting += 1;
    value.then(
      (ready) => {
        this.#waiting -= 1;
        this.postpone(() => complete(ready));
      },
      () => {
        this.#waiting -= 1;
        this.#plan();
      },
    );
    return null;
  }

  /** The answer will report it. */
  fail(): void {}

  #plan(): void {
    if (this.#isPlanned) return;
    this.#isPlanned = true;
    // After all values that arrived together, so that what they lead to is loaded together as well.
    process.nextTick(() => this.#take());
  }

  #take(): void {
    const tasks = this.#tasks;
    this.#tasks = [];
    let taken = 0;
    for (; taken < tasks.length && !this.isLate(1); taken++) {
      try {
        tasks[taken]?.();
      } catch {
        // The answer will report it.
      }
    }
    this.#tasks = taken < tasks.length ? [...tasks.slice(taken), ...this.#tasks] : this.#tasks;
    this.#isPlanned = this.#tasks.length > 0;
    if (this.#isPlanned) void inLaterSlice(() => this.#take());
    else if (this.#waiting === 0) this.#ended.resolve();
  }
}
