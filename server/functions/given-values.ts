/** Checks what a function gives to `graph`, in its own thread, before the leader spends any time on it. */
import type { ErrorCode } from '#server/graph/errors.ts';
import { timeMsMax, timeMsMin } from '#server/graph/limits.ts';

/** The graph has refused what the function wants. If the function lets it pass, the client gets it. */
export class GraphRefusal extends Error {
  readonly #code: ErrorCode;

  constructor(code: ErrorCode, message: string) {
    super(message);
    this.#code = code;
  }

  get code(): ErrorCode {
    return this.#code;
  }
}

/** Ends the message of a refusal that rules may have caused. */
export const rightsHint = 'A function has the rights of its caller, unless it uses graph.operator';

/** For one input: enough for the properties of an entity, and for the 1,000 associations that one mutation can add. */
const valuesMax = 20_000;
const charactersMax = 1_000_000;
const resultValuesMax = 50_000;
/** Longer than any id, so a text that is cut here is still none. */
const idCharactersMax = 201;

/** An input as JSON, with ids in place of entities. Refuses what JSON would silently turn into null. `call`: the name for messages. */
export function jsonOf(call: string, input: unknown): string {
  let values = 0;
  let characters = 0;
  const check = function (this: Readonly<Record<string, unknown>>, name: string, value: unknown): unknown {
    characters += name.length + (typeof value === 'string' ? value.length : 0);
    if (++values > valuesMax || characters > charactersMax)
      throw new GraphRefusal(
        'TOO_LARGE',
        `${call}: the input has more than ${valuesMax} values or ${charactersMax} characters`,
      );
    const isNoNumber = typeof value === 'number' && !Number.isFinite(value);
    if (isNoNumber || (value === null && this[name] instanceof Date))
      throw new GraphRefusal(
        'BAD_INPUT',
        `${call}: ${name || 'the input'} is ${isNoNumber ? value : 'an invalid date'}`,
      );
    return value;
  };
  const text: string | undefined = JSON.stringify(input, check);
  return text ?? 'null';
}

/** The result of a function as JSON. Throws an error that counts as a bug. */
export function resultAsJson(result: unknown, bytesMax: number): string {
  let values = 0;
  const tooLarge = (): Error =>
    new RangeError(`the result has more than ${bytesMax} bytes or ${resultValuesMax} values`);
  const text: string | undefined = JSON.stringify(result, (_, value: unknown) => {
    if (++values > resultValuesMax) throw tooLarge();
    if (typeof value === 'number' && !Number.isFinite(value)) throw new TypeError(`the result holds ${value}`);
    return value;
  });
  if (Buffer.byteLength(text ?? '') > bytesMax) throw tooLarge();
  return text ?? 'null';
}

/** The id of an entity, of an object with an id, or the id itself. The leader refuses a text that is no id. */
export function idIn(reference: unknown): string {
  const id = typeof reference === 'object' && reference !== null && 'id' in reference ? reference.id : reference;
  return typeof id === 'string' ? id.slice(0, idCharactersMax) : describe(id);
}

/** The time of a job, as text. */
export function timeOf(at: unknown): string {
  if (at instanceof Date) {
    const time = new Date(at);
    if (time.getTime() >= timeMsMin && time.getTime() <= timeMsMax) return time.toISOString();
  }
  throw new GraphRefusal('BAD_INPUT', 'later: at must be a Date in the years 1 to 9999');
}

/** The length of a part of a list. */
export function lengthOf(length: unknown): number {
  if (typeof length === 'number' && length >= 0) return Math.floor(length);
  throw new GraphRefusal('BAD_INPUT', `first: the length must be a number from 0 on, not ${describe(length)}`);
}

/** A short text for a message. It runs no code of the app. */
export function describe(value: unknown): string {
  if (typeof value === 'number' || typeof value === 'boolean' || value === null || value === undefined)
    return String(value);
  if (Array.isArray(value)) return 'a list';
  return typeof value === 'object' ? 'an object' : `a ${typeof value}`;
}
