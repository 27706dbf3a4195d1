/**
 * Runs the functions of an app that belong to a commit. The leader waits for them, so this thread waits for nothing but the leader: after it has
 * loaded the file, its event loop never turns again. A function that does not end is ended with the thread.
 */
import { pathToFileURL } from 'node:url';
import { format } from 'node:util';
import { parentPort, receiveMessageOnPort, workerData, type MessagePort } from 'node:worker_threads';
import type { Properties } from '#server/graph/entity.ts';
import type { FromFunction, FunctionCall, Job, LoadedFile, Question, SentEntity, ToFunction } from './messages.ts';
import type { FieldOutline, Outline } from './outline.ts';

export interface FunctionThreadStart {
  /** How many messages each side has sent: the leader, then this thread. */
  readonly sent: Int32Array;
  readonly port: MessagePort;
  readonly file: string;
  readonly outline: Outline;
}

const { sent, port: leader, file: appFile, outline } = workerData as FunctionThreadStart;
/** A thread wakes faster if it looks for the next message a little while before it sleeps. */
const looksMax = 2_000;
let received = 0;

function send(message: FromFunction, port: MessagePort = leader): void {
  port.postMessage(message);
  Atomics.add(sent, 1, 1);
  Atomics.notify(sent, 1);
}

function receive(): ToFunction {
  for (let looks = 0; looks < looksMax && Atomics.load(sent, 0) === received; looks++);
  Atomics.wait(sent, 0, received);
  received += 1;
  return (receiveMessageOnPort(leader) as { readonly message: ToFunction }).message;
}

/** A value is not in the leader's memory. It loads the value, and calls the function again. */
class ValueUnknown extends Error {
  override readonly message = 'a value is being loaded: let this error pass, the function is then called again';
}

/** The graph has refused what the function wants. If the function lets it pass, the client gets it. */
class GraphRefusal extends Error {
  readonly code: string;

  constructor(code: string, message: string) {
    super(message);
    this.code = code;
  }
}

function ask(question: Question): unknown {
  send(question);
  const answer = receive();
  if (answer.kind === 'answer') return answer.value;
  if (answer.kind === 'refused') throw new GraphRefusal(answer.code, answer.message);
  throw new ValueUnknown();
}

/** Calls `act` for all items, so that all values that it lacks are loaded together. */
function forAll<Item, Value>(items: readonly Item[], act: (item: Item, place: number) => Value): Value[] {
  let unknown: ValueUnknown | null = null;
  const values: Value[] = [];
  for (const [place, item] of items.entries())
    try {
      values.push(act(item, place));
    } catch (error) {
      if (!(error instanceof ValueUnknown)) throw error;
      unknown = error;
    }
  if (unknown !== null) throw unknown;
  return values;
}

/** An entity, as a function sees it. Its fields are those of the schema. */
interface Shown {
  readonly id: string;
  readonly type: string;
}

/** The other ends of a list. Its methods load what all items lack together. */
class Ends extends Array<Shown> {
  static override get [Symbol.species](): ArrayConstructor {
    return Array;
  }

  override map<Value>(act: (item: Shown, place: number, all: Shown[]) => Value): Value[] {
    const items = Array.from(this);
    return forAll(items, (item, place) => act(item, place, items));
  }

  override filter(test: Test): Shown[] {
    const isKept = this.map(test);
    return Array.from(this).filter((_, place) => isKept[place]);
  }

  override find(test: Test): Shown | undefined {
    const place = this.map(test).findIndex(Boolean);
    return place < 0 ? undefined : this[place];
  }

  override some(test: Test): boolean {
    return this.filter(test).length > 0;
  }

  override every(test: Test): this is Shown[] {
    return this.filter(test).length === this.length;
  }
}

type Test = (item: Shown, place: number, all: Shown[]) => unknown;

const entities = new WeakMap<object, SentEntity>();
const prototypes = new Map(Object.entries(outline.types).map(([type, fields]) => [type, prototypeOf(type, fields)]));

function prototypeOf(type: string, fields: readonly FieldOutline[]): object {
  const prototype = { toJSON: idOf };
  for (const field of fields)
    Object.defineProperty(prototype, field.name, {
      enumerable: true,
      get(this: object) {
        const entity = entities.get(this);
        if (entity === undefined) return undefined;
        if (field.association !== null) return associated(entity, field.association, field.isList);
        const { id, isBefore = false } = entity;
        if (field.isComputed) return ask({ kind: 'computed', id, name: field.name, isBefore });
        return withTimes(entity.properties[field.name] ?? field.fallback, outline.times[type]?.[field.name]);
      },
    });
  return prototype;
}

function associated({ id, isBefore = false }: SentEntity, association: string, isList: boolean): unknown {
  const list = { id, association, isBefore };
  const first = (length: number): Ends =>
    Ends.from((ask({ kind: 'ends', ...list, length }) as readonly SentEntity[]).map(shown));
  if (!isList) return first(1)[0] ?? null;
  const propertiesOf = (other: unknown): unknown => ask({ kind: 'edge', ...list, to: idIn(other) });
  return {
    get count() {
      return ask({ kind: 'count', ...list });
    },
    first,
    has: (other: unknown) => propertiesOf(other) !== null,
    propertiesOf,
  };
}

function shown(entity: SentEntity): Shown {
  const { id, type, createdAt, updatedAt } = entity;
  const own = { id, type, createdAt: new Date(createdAt), updatedAt: new Date(updatedAt) };
  const object = Object.assign(Object.create(prototypes.get(type) ?? null) as object, own);
  entities.set(object, entity);
  return object;
}

function shownOrNull(entity: SentEntity | null): Shown | null {
  return entity === null ? null : shown(entity);
}

/** Times are sent as numbers or texts. `type`: that of the value, if it holds times. */
function withTimes(value: unknown, type: string | undefined): unknown {
  if (type === undefined || value === null || value === undefined) return value;
  if (Array.isArray(value)) return value.map((each) => withTimes(each, type));
  if (type === 'DateTime') return new Date(value as number | string);
  const fields = outline.times[type] ?? {};
  return Object.fromEntries(Object.entries(value).map(([name, each]) => [name, withTimes(each, fields[name])]));
}

/** What JSON.stringify writes for an entity: its id. So inputs may hold entities. */
function idOf(this: Shown): string {
  return this.id;
}

/** An entity, its id, or an object with it. */
function idIn(value: unknown): string {
  return String(typeof value === 'object' && value !== null && 'id' in value ? value.id : value);
}

function sentForm(value: unknown): Properties[string] {
  return value === undefined ? null : (JSON.parse(JSON.stringify(value)) as Properties[string]);
}

type AnyFunction = (...given: unknown[]) => unknown;
let app: Readonly<Record<string, unknown>> = {};
let jobs: Job[] = [];

/** What the functions of types may do: look, and ask for jobs. */
const look: Record<string, unknown> = {
  later: (job: unknown, input: unknown, { at }: { readonly at?: Date } = {}) => {
    const name = Object.keys(app).find((each) => app[each] === job);
    if (name === undefined) throw new TypeError('later() takes a function that the file exports');
    jobs.push({ function: name, input: sentForm(input), atMs: (at ?? (look['now'] as Date)).getTime() });
  },
};
for (const [name, type] of Object.entries(outline.reads))
  look[name] = (by: unknown) => {
    const [[property, value] = []] = typeof by === 'object' && by !== null && !('id' in by) ? Object.entries(by) : [];
    if (property === undefined) return shown(ask({ kind: 'entity', type, id: idIn(by) }) as SentEntity);
    return shownOrNull(ask({ kind: 'unique', type, property, value: String(value) }) as SentEntity | null);
  };

/** What the functions of mutations may do. */
const graph = Object.create(look) as typeof look;
for (const name of outline.writes)
  graph[name] = (input: unknown) =>
    shownOrNull(ask({ kind: 'mutate', name, input: sentForm(input) as Properties }) as SentEntity | null);

function run(call: FunctionCall): FromFunction {
  jobs = [];
  look['now'] = new Date(call.nowMs);
  look['me'] = shownOrNull(call.me);
  try {
    if (call.kind === 'judge') {
      forAll(call.changes, judge);
      return { kind: 'done', ids: [], jobs };
    }
    const result = (app[call.name] as AnyFunction)(withTimes(call.input, `Mutation.${call.name}`), graph);
    refusePromise(call.name, result);
    const returned = [result].flat().filter((each) => typeof each === 'object' && each !== null);
    return { kind: 'done', ids: returned.map(idIn), jobs };
  } catch (error) {
    const { message, stack = '' } = error instanceof Error ? error : new Error(String(error));
    return { kind: 'thrown', message, stack, code: codeOf(error) };
  }
}

function judge({ type, now, before, isIncomplete }: Extract<FunctionCall, { kind: 'judge' }>['changes'][number]): void {
  const askedBefore = jobs.length;
  try {
    refusePromise(type, (app[type] as AnyFunction)(shownOrNull(now), shownOrNull(before), look));
  } catch (error) {
    if (!isIncomplete || error instanceof ValueUnknown || codeOf(error) !== null) throw error;
  }
  if (isIncomplete) jobs.length = askedBefore;
}

function refusePromise(name: string, result: unknown): void {
  if (result instanceof Promise)
    throw new TypeError(`${name} must not be async: it is a part of a commit. Use later() for what has to wait`);
}

/** The code for the client. Authors refuse with a plain Error. All other errors are bugs. */
function codeOf(error: unknown): string | null {
  if (error instanceof GraphRefusal) return error.code;
  return error instanceof Error && Object.getPrototypeOf(error) === Error.prototype ? 'REFUSED' : null;
}

/** An async function runs after the commit, as a job. */
function isJob(value: unknown): boolean {
  return Object.prototype.toString.call(value) === '[object AsyncFunction]';
}

/** The node waits for this message with its event loop. */
function tellOf(file: LoadedFile, port: Pick<MessagePort, 'postMessage'> | null): void {
  port?.postMessage(file);
}

function reasonOf(error: unknown): LoadedFile['error'] {
  const { message, stack = '' } = error instanceof Error ? error : new Error(String(error));
  // The first place outside of Node: `/app/instaface.functions.ts:34`, also after `file://` and with a column.
  const place = /[\\/]([^\\/\s]+\.[cm]?[jt]s:\d+)/.exec(stack)?.[1] ?? null;
  return { place, message };
}

async function load(): Promise<LoadedFile> {
  try {
    app = (await import(pathToFileURL(appFile).href)) as typeof app;
    const names = Object.keys(app).filter((name) => typeof app[name] === 'function');
    return {
      functions: names.filter((name) => !isJob(app[name])),
      jobs: names.filter((name) => isJob(app[name])),
      schedule: (app['schedule'] ?? {}) as LoadedFile['schedule'],
      error: null,
    };
  } catch (error) {
    return { functions: [], jobs: [], schedule: {}, error: reasonOf(error) };
  }
}

const loaded = await load();
// Output would wait for the event loop, so the leader logs it.
const say = (...given: unknown[]): void => send({ kind: 'log', text: format(...given).slice(0, 10_000) });
Object.assign(console, { log: say, info: say, warn: say, error: say, debug: say });
// Nothing of this can work here. An author gets an error instead of silence.
for (const name of ['fetch', 'setTimeout', 'setInterval', 'setImmediate', 'WebSocket'])
  Reflect.deleteProperty(globalThis, name);
tellOf(loaded, parentPort);
for (;;) {
  const message = receive();
  if (message.kind === 'call' || message.kind === 'judge') send(run(message));
}
