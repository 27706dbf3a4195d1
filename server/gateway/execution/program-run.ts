import { AsyncResource } from 'node:async_hooks';
import { GraphQLError, locatedError, type FieldNode } from 'graphql';
import { GraphError } from '#server/graph/errors.ts';
import { askingField } from '../context/asking-field.ts';
import { isPromise, type MaybePromise } from '../context/maybe-promise.ts';
import type { OperationContext } from '../operation/operation-context.ts';
import { inLaterSlice, isSliceOver, shortWorkMs } from '../context/time-slices.ts';
import type { Entity, JsonValue } from '#server/graph/entity.ts';
import type { FieldInfo } from '../resolvers/resolver.ts';
import type { Inputs } from './compiled-inputs.ts';
import type { AnswerMemory } from '../memory/answer-memory.ts';
import { noMemory } from '../memory/memory-errors.ts';
import { heapBytes } from '#server/graph/heap-bytes.ts';

/** Errors in one answer. Of the others, only the first of each code is listed. */
export const errorsMax = 100;
/** The memory that the data of one answer may take. */
export const answerBytesMax = 32 * 1024 * 1024;
const uncheckedBytesMax = 256 * 1024;
const escaped = /[^ !#-[\]-\uffff]/;
/** The clock is read after this many objects. Reading it for each one would slow short answers. */
export const objectsPerClockReading = 8;

/** Ends a run. */
export const oversized = new GraphError(
  'LIMIT_EXCEEDED',
  `the answer would take more than ${answerBytesMax} bytes: ask for less at once`,
);
/** Thrown when the error of a field is recorded, and the object around it becomes null, too. */
export const nulled = new Error('a field that must not be null has failed');

let lastRun = 0;

type Path = (string | number)[];

/** A field or an item that has failed, or is completed in a later time slice. */
interface Unfinished {
  /** From the inside out. It grows while the objects around the field are completed. */
  readonly path: Path;
  /** How many keys at the beginning of the path lead to a value that must not be null. */
  required: number;
  readonly failure: { readonly error: unknown; readonly nodes: readonly FieldNode[] } | null;
}

/** A field, or the items of a list. */
export interface Slot {
  readonly nodes: readonly FieldNode[];
  readonly complete: Complete;
  /** If it fails, the object or the list around it becomes null, too. */
  readonly isRequired: boolean;
}

/** Where one value belongs in the answer. */
interface Place {
  readonly slot: Slot;
  readonly holder: object;
  readonly key: string | number;
}

interface Postponed extends Unfinished {
  readonly place: Place;
  /** Returns the value, or a promise of it. */
  read: () => unknown;
}

/** Makes what the answer shows of a value. */
export type Complete = (value: unknown, run: ProgramRun) => unknown;

/** Parts of the answer that may be cached (`AnswerParts`). */
export interface CachedParts {
  /** `selection`: identifies the selection set. `complete`: makes the part if it is not cached. */
  complete(selection: number, entity: Entity, run: ProgramRun, complete: Complete): unknown;
}

/** The arguments of a field at one place of an operation. */
export interface FieldArguments {
  readonly values: Inputs;
  readonly info: FieldInfo;
  /** See `inputBytes`. */
  readonly bytes: number;
}

export interface RunParts {
  readonly context: OperationContext;
  readonly variables: Inputs;
  /** Arguments with variables are evaluated once for all objects on which a field is read. */
  readonly args: (FieldArguments | undefined)[];
  /** The cached parts of answers. Null if the answer is not sent as JSON, or reads no graph. */
  readonly parts: CachedParts | null;
}

export interface ProgramResult {
  readonly data: Readonly<Record<string, unknown>> | null;
  readonly errors: readonly GraphQLError[];
  /** How many more errors there were. */
  readonly errorsLeftOut: number;
  /** An estimate of the memory that the data takes. */
  readonly bytes: number;
}

/** A field, as far as it is needed to read its value. */
export interface Readable {
  readonly nodes: readonly FieldNode[];
  readonly read: (source: unknown, run: ProgramRun) => unknown;
}

/** One attempt at the answer. It postpones a field that has to wait, and completes the other fields first. */
export class ProgramRun {
  readonly context: OperationContext;
  readonly variables: Inputs;
  readonly args: RunParts['args'];
  readonly parts: CachedParts | null;
  readonly unfinished: Unfinished[] = [];
  /** An estimate of the memory that the data takes. */
  #bytes = 0;
  readonly #memory: AnswerMemory | null;
  /** The weight of what was completed since the clock was last read. */
  #weight = 0;
  readonly #number = ++lastRun;
  /** The field whose resolver was called last. Null: it has returned. */
  #reading: Readable | null = null;
  /** Whether the run itself is at work, and not a resolver that has waited. */
  #isCompleting = true;
  /** It began before `askingField` was set. */
  #firstWaiting: FieldNode | undefined;
  #scopes: Map<Readable, AsyncResource> | null = null;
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
  #countedArguments: Set<FieldArguments> | null = null;

  /** `onLate`: called when the run begins to postpone fields. */
  constructor({ context, variables, args, parts }: RunParts, onLate: () => void = () => undefined) {
    this.context = context;
    this.variables = variables;
    this.args = args;
    this.parts = parts;
    this.#onLate = onLate;
    this.#memory = context.run.memory;
  }

  /** Counts data of the answer. Throws an error that ends the run. */
  addBytes(bytes: number): void {
    if ((this.#bytes += bytes) > answerBytesMax) throw oversized;
    this.#memory?.add(bytes);
  }

  /** The same for a string. Escapes can make its JSON six times as long, which is only worth checking in a large answer. */
  addText(text: string): void {
    this.addBytes(this.#bytes > uncheckedBytesMax && escaped.test(text) ? JSON.stringify(text).length : text.length);
  }

  addJson(value: JsonValue): void {
    this.addBytes(Math.max(heapBytes(value), this.#bytes > uncheckedBytesMax ? JSON.stringify(value).length : 0));
  }

  /** Counts them once in a run. A resolver keeps about two copies, as conditions and as keys. */
  addArguments(given: FieldArguments): void {
    if ((this.#countedArguments ??= new Set()).has(given)) return;
    this.#countedArguments.add(given);
    this.addBytes(2 * given.bytes);
  }

  read(field: Readable, source: unknown): unknown {
    this.#reading = field;
    const value =
      this.#firstWaiting === undefined
        ? field.read(source, this)
        : this.#scopeOf(field).runInAsyncScope(field.read, null, source, this);
    this.#reading = null;
    return value;
  }

  /** Entering a scope is several times cheaper than setting `askingField` for each object. */
  #scopeOf(field: Readable): AsyncResource {
    const scopes = (this.#scopes ??= new Map());
    let scope = scopes.get(field);
    if (scope === undefined)
      scopes.set(field, (scope = askingField.run({ run: this.#number, field: field.nodes[0] }, newScope)));
    return scope;
  }

  /** The field for which something is looked up now. */
  get askingField(): FieldNode | undefined {
    if (this.#isCompleting) return this.#reading?.nodes[0];
    const asking = askingField.getStore();
    return asking?.run === this.#number ? asking.field : this.#firstWaiting;
  }

  /** Whether there is more to read before anything has to be loaded. */
  get hasWork(): boolean {
    return this.#postponed.length > 0;
  }

  /** Whether the next field or item should be postponed. `weight`: how long it may take, in objects. */
  isLate(weight: number): boolean {
    if ((this.#weight += weight) < objectsPerClockReading) return false;
    if (this.#isTimeUp()) return true;
    this.#weight = 0;
    return false;
  }

  #isTimeUp(): boolean {
    if (!isSliceOver()) return false;
    const nowMs = performance.now();
    return nowMs >= (this.#shortUntilMs ??= nowMs + shortWorkMs);
  }

  /** Completes a field or an item in a later time slice. Returns what it is until then. */
  postpone(place: Place, read: () => unknown): null {
    this.#postponed.push(this.#addUnfinished(place, read));
    return null;
  }

  /** The same, but not before its value is there. */
  wait(place: Place, value: Promise<unknown>): null {
    const postponed = this.#addUnfinished(place, () => value);
    const resume = (read: () => unknown): void => {
      postponed.read = read;
      this.#paused -= 1;
      this.#postponed.push(postponed);
      this.#onResumed?.();
    };
    this.#paused += 1;
    this.#firstWaiting ??= place.slot.nodes[0];
    value.then(
      (ready) => resume(() => ready),
      (error: unknown) =>
        resume(() => {
          throw error;
        }),
    );
    return null;
  }

  #addUnfinished(place: Place, read: () => unknown): Postponed {
    if (this.#postponed.length === 0) this.#onLate();
    const postponed = { place, read, path: [], required: 0, failure: null };
    this.unfinished.push(postponed);
    return postponed;
  }

  /** Completes a postponed field. Returns false if it has failed, and must not be null. */
  #complete({ place, read }: Postponed): boolean {
    const { slot, holder, key } = place;
    try {
      const value = read();
      Reflect.set(holder, key, isPromise(value) ? this.wait(place, value) : slot.complete(value, this));
      return true;
    } catch (error) {
      this.fail(error, slot.nodes);
      return !slot.isRequired;
    }
  }

  /** Adds the key of a field or an item to the paths of what is unfinished within it. `before`: how many were unfinished before. */
  locate(before: number, keys: Path, required: number): void {
    for (const unfinished of this.unfinished.slice(before)) {
      if (unfinished.required === unfinished.path.length) unfinished.required += required;
      unfinished.path.push(...keys);
    }
  }

  /** Returns the value of a field or an item that has failed. Throws if the run ends. */
  fail(error: unknown, nodes: readonly FieldNode[]): null {
    if (error === oversized || error === noMemory) throw error;
    if (error === nulled) return null;
    this.#errors += 1;
    const code = codeOf(error);
    const codes = (this.#codes ??= new Set());
    if (this.#errors > errorsMax && codes.has(code)) return null;
    codes.add(code);
    this.unfinished.push({ failure: { error, nodes }, path: [], required: 0 });
    return null;
  }

  /** The answer, when nothing is postponed any more. */
  result(data: ProgramResult['data']): MaybePromise<ProgramResult> {
    this.#isCompleting = false;
    if (data === null || this.#postponed.length + this.#paused === 0) return this.#whole(data);
    return this.#completeAll(data).then((completed) => this.#whole(completed));
  }

  /** Completes the postponed fields, and returns the data. Null if a root field has failed that must not be null. */
  async #completeAll(data: NonNullable<ProgramResult['data']>): Promise<ProgramResult['data']> {
    const failed: Postponed[] = [];
    const completeSome = (): void => {
      this.#isCompleting = true;
      // The last first, so that what these postpone in turn does not pile up.
      for (
        let next = this.#postponed.pop();
        next !== undefined;
        next = isSliceOver() ? undefined : this.#postponed.pop()
      ) {
        const before = this.unfinished.length;
        if (!this.#complete(next)) failed.push(next);
        this.locate(before, next.path, next.required);
      }
      this.#isCompleting = false;
    };
    while (this.#postponed.length + this.#paused > 0) {
      if (this.#postponed.length === 0) await new Promise<void>((resolve) => (this.#onResumed = resolve));
      await inLaterSlice(this.context.clientName, completeSome);
    }
    if (failed.some(({ path, required }) => required === path.length)) return null;
    for (const { path, required } of failed) setNull(data, path.slice(required));
    return data;
  }

  #whole(data: ProgramResult['data']): ProgramResult {
    const errors = this.unfinished.flatMap(({ failure, path }) =>
      failure === null ? [] : [errorAt(failure.error, failure.nodes, path.toReversed())],
    );
    return { data, errors, errorsLeftOut: this.#errors - errors.length, bytes: this.#bytes };
  }
}

function newScope(): AsyncResource {
  return new AsyncResource('field');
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
