import { once } from 'node:events';
import { basename, extname } from 'node:path';
import { MessageChannel, receiveMessageOnPort, Worker, type MessagePort } from 'node:worker_threads';
import type { EntityOperations } from '#schema/typed/entity-operations.ts';
import { storedCommand } from '#server/gateway/context/operation-context.ts';
import { declaredAssociation, declaredEntity, idOfType } from '#server/gateway/resolvers/arguments.ts';
import type { ReadInput } from '#server/gateway/resolvers/mutations.ts';
import type { CacheKey } from '#server/graph/cache-key.ts';
import { SchemaContradiction } from '#server/gateway/schema-contradiction.ts';
import { followComputed } from '#server/graph/computed/follow-changes.ts';
import { isComputed, notComputedYet } from '#server/graph/computed/progress.ts';
import { keySpaces, type Declarations } from '#server/graph/declarations.ts';
import type { Entity, JsonValue } from '#server/graph/entity.ts';
import { errorCodes, GraphError } from '#server/graph/errors.ts';
import { subjectEntity } from '#server/graph/evaluation/access-rules.ts';
import {
  FunctionFailed,
  type AppFunctions,
  type EntityChange,
  type FunctionPlace,
} from '#server/graph/evaluation/app-functions.ts';
import type { Operation, PropertyChanges } from '#server/graph/evaluation/command.ts';
import { KeysMissing, Refusal, type GraphDraft } from '#server/graph/evaluation/graph-draft.ts';
import type { EntityId, EntityType } from '#server/graph/identifiers.ts';
import { spellingsOf } from '#server/graph/key-text.ts';
import { decodeGlobalId, encodeGlobalId } from '#server/graph/opaque-text.ts';
import { entityTypeName, shownProperties, toSchemaNames, valueIn } from '#server/graph/schema-names.ts';
import type { Log } from '#server/observability/logger.ts';
import type { FunctionThreadStart } from './function-thread.ts';
import type { FromFunction, FunctionCall, Job, LoadedFile, Question, SentEntity, ToFunction } from './messages.ts';
import type { Outline } from './outline.ts';

/** The leader answers nobody while a function runs, and is replaced if that takes as long as an election timeout. */
const functionMsMax = 100;
/** The same on a busy machine, where the thread of the function did not run for all of that time. */
const busyMsMax = 300;
/** A function that took too long twice may not be called for this long, so that retries cannot hold up the leader again and again. */
const pauseMs = 5_000;
const loadMsMax = 20_000;
/** More than this is a bug of the function, and must not take the memory of the node. */
const heapMbMax = 256;
const threadFile = new URL(`function-thread${extname(import.meta.url)}`, import.meta.url);

export interface FunctionsOptions {
  readonly file: string;
  readonly outline: Outline;
  /** How the input of each mutation becomes operations. */
  readonly writes: ReadonlyMap<string, ReadInput>;
  /** The names of the queries and mutations of jobs. */
  readonly jobs: EntityOperations;
  readonly log: Log;
}

interface Thread {
  readonly worker: Worker;
  readonly port: MessagePort;
  /** How many messages each side has sent: this one, then the thread. */
  readonly sent: Int32Array;
  received: number;
}

/** Runs the functions of an app that belong to a commit, in a thread of their own. Its caller waits for them. */
export class FunctionsOfApp implements AppFunctions {
  readonly file: string;
  readonly jobs: EntityOperations;
  readonly loaded: LoadedFile;
  loading: Promise<void> | null = null;
  readonly #options: FunctionsOptions;
  readonly #names: ReadonlySet<string>;
  /** When functions may be called again, and when they took too long for the last time. By their names, so there are few. */
  readonly #pausedUntilMs = new Map<string, number>();
  readonly #lateAtMs = new Map<string, number>();
  #thread: Thread;

  private constructor(options: FunctionsOptions, thread: Thread, loaded: LoadedFile) {
    this.#options = options;
    this.file = options.file;
    this.jobs = options.jobs;
    this.#thread = thread;
    this.loaded = loaded;
    this.#names = new Set(loaded.functions);
  }

  /** Loads the file. Rejects with the error of the file, if it has one. */
  static async open(options: FunctionsOptions): Promise<FunctionsOfApp> {
    const thread = startThread(options);
    const loaded = await loadedBy(thread, options.file);
    return new FunctionsOfApp(options, thread, loaded);
  }

  has(name: string): boolean {
    return this.#names.has(name);
  }

  judges(type: EntityType): boolean {
    return this.#names.has(type);
  }

  async close(): Promise<void> {
    await this.#thread.worker.terminate();
  }

  call(
    { name, input }: { readonly name: string; readonly input: PropertyChanges },
    place: FunctionPlace,
  ): readonly EntityId[] {
    if (!this.has(name))
      throw new FunctionFailed(`the leader has no function ${name}: finish the restart of all nodes`);
    const moment = this.#momentOf(place);
    return this.#run(name, { kind: 'call', name, input, ...moment }, place, true);
  }

  judge(changes: readonly EntityChange[], place: FunctionPlace): void {
    const { declarations } = place.draft;
    const sent = changes.map(({ now, before, isIncomplete }) => ({
      type: entityTypeName(declarations, (now ?? before)?.type ?? ''),
      now: now && sentEntity(now, declarations),
      before: before && { ...sentEntity(before, declarations), isBefore: true },
      isIncomplete,
    }));
    const names = new Set(sent.map(({ type }) => type));
    this.#run([...names].join(' and '), { kind: 'judge', changes: sent, ...this.#momentOf(place) }, place, false);
  }

  #momentOf({ actor, draft }: FunctionPlace): Pick<FunctionCall, 'nowMs' | 'me'> {
    const subject = draft.declarations.rules?.subject ?? null;
    const me = subject && typeof actor === 'string' ? (subjectEntity(draft, subject, actor) ?? null) : null;
    const entity = me === null ? null : draft.entity(me);
    return { nowMs: draft.now, me: entity && sentEntity(entity, draft.declarations) };
  }

  #run(name: string, call: FunctionCall, place: FunctionPlace, mayWrite: boolean): readonly EntityId[] {
    if (this.loading !== null) throw new KeysMissing([]);
    const beganMs = performance.now();
    const usedBefore = process.cpuUsage();
    if ((this.#pausedUntilMs.get(name) ?? 0) > beganMs)
      throw new FunctionFailed(`the function ${name} has just taken too long twice: try again in some seconds`);
    const missing: CacheKey[] = [];
    let isMissing = false;
    this.#send(call);
    for (;;) {
      const heard = this.#hear(beganMs, usedBefore);
      if (heard === null) throw this.#late(name, beganMs);
      if (heard.kind === 'log') {
        this.#options.log.info({ function: name }, heard.text);
        continue;
      }
      if (heard.kind === 'done' || heard.kind === 'thrown') {
        // What it did without these values does not count.
        if (isMissing) throw new KeysMissing(missing);
        if (heard.kind === 'thrown') throw this.#thrown(name, heard);
        if (heard.jobs.length > 0) place.carryOut(heard.jobs.map((job) => jobOperation(this.jobs.type, job)));
        return heard.ids.map((id) => decodeGlobalId(id).id);
      }
      try {
        this.#send({ kind: 'answer', value: this.#answer(heard, place, mayWrite) });
      } catch (error) {
        if (error instanceof KeysMissing) {
          isMissing = true;
          missing.push(...error.keys);
          this.#send({ kind: 'unknown' });
        } else if (error instanceof Refusal || error instanceof GraphError)
          this.#send({ kind: 'refused', code: error.code, message: error.message });
        else {
          // The function waits for an answer, so the next call needs another thread.
          this.#restart();
          throw error;
        }
      }
    }
  }

  #thrown(name: string, { code, message, stack }: Extract<FromFunction, { kind: 'thrown' }>): Error {
    // A refusal is logged, so a retry with the same key would get it again.
    if (code === 'DATABASE_BEHIND') return new FunctionFailed(message);
    const known = errorCodes.find((each) => each === code);
    if (known !== undefined) return new Refusal(known, message);
    this.#options.log.error({ function: name, stack }, 'a function of the app has failed');
    return new FunctionFailed(`the function ${name} has failed: the log of the leader has the error`);
  }

  #late(name: string, beganMs: number): Error {
    const { log } = this.#options;
    // Once may be the fault of a busy machine.
    if (beganMs - (this.#lateAtMs.get(name) ?? -Infinity) < 2 * pauseMs)
      this.#pausedUntilMs.set(name, performance.now() + pauseMs);
    this.#lateAtMs.set(name, beganMs);
    this.#restart();
    log.error({ function: name }, `a function of the app ran for more than ${functionMsMax} ms, and was ended`);
    return new FunctionFailed(`the function ${name} ran for more than ${functionMsMax} ms, and was ended`);
  }

  #answer(question: Question, place: FunctionPlace, mayWrite: boolean): unknown {
    const { draft } = place;
    const { declarations } = draft;
    switch (question.kind) {
      case 'entity': {
        const { type } = declaredEntity(declarations, question.type);
        const entity = draft.entity(idOfType(question.id, type, 'id', declarations));
        if (entity?.deletingKey === null) return sentEntity(entity, declarations);
        throw new Refusal('NOT_FOUND', `there is no ${question.type} ${question.id}`);
      }
      case 'unique':
        return entityByKey(question, draft);
      case 'ends': {
        const { from, type, graph } = listOf(question, place);
        const ids = graph
          .list(from, type, question.length)
          .edges.slice(0, question.length)
          .map(({ to }) => to);
        graph.need(ids.map((id) => ({ kind: 'entity', id })));
        const ends = ids.map((id) => graph.entity(id)).filter((entity) => entity !== null);
        return ends.map((entity) => ({ ...sentEntity(entity, declarations), isBefore: question.isBefore }));
      }
      case 'count': {
        const { from, type, graph } = listOf(question, place);
        return graph.count(from, type);
      }
      case 'edge': {
        const { from, type, graph } = listOf(question, place);
        const edge = graph.association(from, type, decodeGlobalId(question.to).id);
        return edge && toSchemaNames(edge.properties, declarations.associations.get(type)?.properties?.properties);
      }
      case 'computed':
        return computedValueOf(question, place);
      case 'mutate': {
        const { name, input } = question;
        const read = this.#options.writes.get(name);
        if (!mayWrite) throw new Refusal('FORBIDDEN', 'the function of a type may only refuse, or call later()');
        if (read === undefined) throw new Refusal('BAD_INPUT', `there is no mutation ${name}`);
        const { operations, payload } = read(input, declarations);
        const results = place.carryOut(storedCommand({ operations }, declarations).operations);
        const id = Object.values(payload(results)).find((value) => typeof value === 'number') as EntityId | undefined;
        const entity = id === undefined ? null : draft.entity(id);
        return entity && sentEntity(entity, declarations);
      }
    }
  }

  #send(message: ToFunction): void {
    const { port, sent } = this.#thread;
    port.postMessage(message);
    Atomics.add(sent, 0, 1);
    Atomics.notify(sent, 0);
  }

  /** Null: nothing came in time. `usedBefore`: the processor time of this process when the call began. */
  #hear(beganMs: number, usedBefore: NodeJS.CpuUsage): FromFunction | null {
    const thread = this.#thread;
    for (const msMax of [functionMsMax, busyMsMax]) {
      const waitMs = Math.max(0, beganMs + msMax - performance.now());
      if (Atomics.wait(thread.sent, 1, thread.received, waitMs) !== 'timed-out') {
        thread.received += 1;
        return (receiveMessageOnPort(thread.port) as { readonly message: FromFunction }).message;
      }
      const { user, system } = process.cpuUsage(usedBefore);
      const usedMs = (user + system) / 1_000;
      if (usedMs > 0.9 * functionMsMax) return null;
    }
    return null;
  }

  /** Commands wait until the new thread has loaded the file. */
  #restart(): void {
    void this.#thread.worker.terminate();
    this.#thread = startThread(this.#options);
    this.loading = loadedBy(this.#thread, this.#options.file).then(
      () => {
        this.loading = null;
      },
      (error: unknown) => {
        this.#options.log.error({ err: error }, 'the functions of the app cannot be loaded again');
        // The next call tries once more.
        this.loading = null;
      },
    );
  }
}

function startThread({ file, outline }: FunctionsOptions): Thread {
  const { port1: port, port2 } = new MessageChannel();
  const sent = new Int32Array(new SharedArrayBuffer(2 * Int32Array.BYTES_PER_ELEMENT));
  const workerData: FunctionThreadStart = { sent, port: port2, file, outline };
  const worker = new Worker(threadFile, {
    workerData,
    transferList: [port2],
    name: 'functions',
    resourceLimits: { maxOldGenerationSizeMb: heapMbMax },
  });
  return { worker, port, sent, received: 0 };
}

async function loadedBy({ worker }: Thread, file: string): Promise<LoadedFile> {
  const ended = new Error(`${file} has ended the thread that loads it`);
  const exited = once(worker, 'exit').then(() => Promise.reject(ended));
  const late = AbortSignal.timeout(loadMsMax);
  const [loaded] = (await Promise.race([once(worker, 'message', { signal: late }), exited])) as [LoadedFile];
  exited.catch(() => undefined);
  // From now on it never ends by itself.
  worker.unref();
  if (loaded.error === null) return loaded;
  await worker.terminate();
  throw new SchemaContradiction(loaded.error.place ?? basename(file), loaded.error.message);
}

function jobOperation(type: EntityType, { function: name, input, atMs }: Job): Operation {
  const properties = { function: name, at: new Date(atMs).toISOString(), ...(input === null ? {} : { input }) };
  return { kind: 'create-entity', type, properties };
}

/** An entity with the names of the schema. */
function sentEntity({ id, type, properties, createdAt, updatedAt }: Entity, declarations: Declarations): SentEntity {
  const shown = toSchemaNames(properties, declarations.entities.get(type)?.properties);
  return {
    id: encodeGlobalId(type, id),
    type: entityTypeName(declarations, type),
    properties: shown,
    createdAt,
    updatedAt,
  };
}

function entityByKey(
  { type: name, property, value }: Extract<Question, { kind: 'unique' }>,
  draft: GraphDraft,
): SentEntity | null {
  const declaration = declaredEntity(draft.declarations, name);
  const spaces = keySpaces(declaration).map(({ space, property: own }) => ({
    space,
    shown: declaration.properties.get(own)?.renamed ?? own,
  }));
  const found = spaces.find(({ shown }) => shown === property);
  if (found === undefined) {
    const names = spaces.map(({ shown }) => shown).join(', ') || 'nothing but its id';
    throw new Refusal('BAD_INPUT', `a ${name} is not found by ${property}, only by: ${names}`);
  }
  const spellings = spellingsOf(value);
  draft.need(spellings.map((key) => ({ kind: 'unique', type: found.space, key })));
  const id = spellings.map((key) => draft.unique(found.space, key)).find((each) => each !== null) ?? null;
  const entity = id === null ? null : draft.entity(id);
  return entity?.deletingKey === null ? sentEntity(entity, draft.declarations) : null;
}

/** The value includes what the function has changed so far. */
function computedValueOf(
  { id: text, name, isBefore }: Extract<Question, { kind: 'computed' }>,
  { before, draft }: FunctionPlace,
): JsonValue {
  const { declarations } = draft;
  const { id, type } = decodeGlobalId(text);
  const property = shownProperties(declarations.entities.get(type)?.properties ?? new Map()).get(name);
  if (property?.computed === undefined || !isComputed(declarations, property.computed)) throw notComputedYet(name);
  if (!isBefore) followComputed(draft, before.view);
  const entity = (isBefore ? before : draft).entity(id);
  return valueIn(property, entity?.properties ?? {}) ?? property.defaultValue ?? null;
}

function listOf(
  { association, id, isBefore }: Extract<Question, { readonly association: string }>,
  { before, draft }: FunctionPlace,
) {
  const { type } = declaredAssociation(draft.declarations, association);
  return { from: decodeGlobalId(id).id, type, graph: isBefore ? before : draft };
}
