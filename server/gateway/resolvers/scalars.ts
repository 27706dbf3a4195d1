import { GraphQLError, Kind, valueFromASTUntyped, type GraphQLScalarType, type ValueNode } from 'graphql';
import { isKept, roundedMessage } from '#schema/exact-numbers.ts';
import type { ReferenceScalar } from '#server/graph/declarations.ts';
import { jsonDepthMax, timeMsMax, timeMsMin } from '#server/graph/limits.ts';

/** `coerceInputLiteral` would get the variables within a JSON literal as literals, and could not tell their numbers from written ones. */
type Scalar = Partial<Pick<GraphQLScalarType, 'coerceOutputValue' | 'coerceInputValue' | 'parseLiteral'>>;

/** How the schema's own scalars are read and written. Internally, times are milliseconds; log indexes and sequences are whole numbers. */
export const scalars: Readonly<Record<string, Scalar>> = {
  DateTime: {
    coerceOutputValue: (value) => (typeof value === 'number' ? timeText(value) : inUtc(value)),
    coerceInputValue: parseDateTime,
    parseLiteral: (node) => withLocation(node, () => parseDateTime(node.kind === Kind.STRING ? node.value : undefined)),
  },
  LogIndex: wholeNumber('LogIndex'),
  Sequence: wholeNumber('Sequence'),
  JSON: {
    coerceOutputValue: (value) => value,
    coerceInputValue: parseJson,
    parseLiteral: (node, variables) => withLocation(node, () => parseJsonLiteral(node, variables)),
  },
  JSONObject: {
    coerceOutputValue: (value) => value,
    coerceInputValue: (value) => parseJsonObject(parseJson(value)),
    parseLiteral: (node, variables) => withLocation(node, () => parseJsonObject(parseJsonLiteral(node, variables))),
  },
};

/** Adds the location in the document to an error, because graphql-js reports the error of a scalar as it is. */
function withLocation<Value>(node: ValueNode, parse: () => Value): Value {
  try {
    return parse();
  } catch (error) {
    if (!(error instanceof GraphQLError) || error.locations !== undefined) throw error;
    throw new GraphQLError(error.message, { nodes: node });
  }
}

function wholeNumber(scalar: string): Scalar {
  const digitsOf = (node: ValueNode) => (node.kind === Kind.STRING || node.kind === Kind.INT ? node.value : undefined);
  return {
    coerceOutputValue: String,
    coerceInputValue: (value) => parseWholeNumber(scalar, value),
    parseLiteral: (node) => withLocation(node, () => parseWholeNumber(scalar, digitsOf(node))),
  };
}

/** Properties that were given as JSON hold a time as it was written, such as with an offset. */
function inUtc(value: unknown): unknown {
  if (typeof value !== 'string' || (value.length === utcLength && value.endsWith('Z'))) return value;
  const time = Date.parse(value);
  return Number.isNaN(time) ? value : new Date(time).toISOString();
}

const utcLength = '2026-11-22T09:41:08.120Z'.length;
const dateTimePattern = /^(\d{4})-(\d{2})-(\d{2})T\d{2}:\d{2}:\d{2}(\.\d{1,9})?(Z|[+-]\d{2}:\d{2})$/;

function parseDateTime(value: unknown): number {
  // ISO 8601 also allows an offset without a colon, as the archives of other networks have it.
  const text = typeof value === 'string' ? value.replace(/([+-]\d{2})(\d{2})$/, '$1:$2') : '';
  const time = isDateTime(text) ? Date.parse(text) : Number.NaN;
  if (!(time >= timeMsMin && time <= timeMsMax))
    throw new GraphQLError(`DateTime must be a string like "2026-11-22T09:41:08.120Z", not ${shown(value)}`);
  return time;
}

/** Whether the date exists. `Date.parse` would turn 31 February into 3 March. */
function isDateTime(text: string): boolean {
  const [, year, month, day] = dateTimePattern.exec(text) ?? [];
  return day !== undefined && Number(day) <= new Date(Date.UTC(Number(year), Number(month), 0)).getUTCDate();
}

/** The scalar that a module declares. Undefined if no module has a scalar of this name. */
export function referenceScalar(name: string, ofModules: ReadonlyMap<string, ReferenceScalar>): Scalar | undefined {
  const reference = ofModules.get(name);
  if (reference === undefined) return undefined;
  const coerceInputValue = (input: unknown): unknown => {
    const value = reference.stored?.(input) ?? input;
    if (reference.isValid(value)) return value;
    throw new GraphQLError(`${name} must be ${reference.wanted}, not ${shown(value)}`);
  };
  return {
    coerceInputValue,
    parseLiteral: (node) =>
      withLocation(node, () => coerceInputValue(node.kind === Kind.STRING ? node.value : undefined)),
  };
}

/** Reads a log index from a header or variable. Throws GraphQLError. */
export function parseLogIndex(value: unknown): number {
  return parseWholeNumber('LogIndex', value);
}

function parseWholeNumber(scalar: string, value: unknown): number {
  const number =
    typeof value === 'number' || (typeof value === 'string' && /^\d{1,16}$/.test(value)) ? Number(value) : -1;
  if (!Number.isSafeInteger(number) || number < 0)
    throw new GraphQLError(`${scalar} must be a whole number as a decimal string, not ${shown(value)}`);
  return number;
}

function parseJsonLiteral(node: ValueNode, variables?: Readonly<Record<string, unknown>> | null): unknown {
  checkNumbers(node);
  // An absent variable is left out of an object, and is null in a list, as for typed inputs.
  return JSON.parse(JSON.stringify(parseJson(valueFromASTUntyped(node, variables)) ?? null));
}

/** Rejects whole numbers that `valueFromASTUntyped` would round. The recursion is safe, since the depth of a document is bounded. */
function checkNumbers(node: ValueNode, path = ''): void {
  if (node.kind === Kind.INT && !isKept(node.value))
    throw new GraphQLError(roundedMessage(path, node.value), { nodes: node });
  if (node.kind === Kind.LIST)
    for (const [position, item] of node.values.entries()) checkNumbers(item, `${path}[${position}]`);
  if (node.kind === Kind.OBJECT)
    for (const { name, value } of node.fields) checkNumbers(value, path === '' ? name.value : `${path}.${name.value}`);
}

/**
 * Copies a value with ordinary prototypes, since objects in literals have none. A value that is nested deeper than the graph allows is
 * rejected here, before other code recurses into it.
 */
function parseJson(value: unknown, depth = 0): unknown {
  if (typeof value === 'number' && !Number.isFinite(value)) throw new GraphQLError(`JSON has no ${value}`);
  if (typeof value !== 'object' || value === null) return value;
  if (depth > jsonDepthMax) throw new GraphQLError(`JSON must not be nested deeper than ${jsonDepthMax}`);
  if (Array.isArray(value)) return value.map((item) => parseJson(item, depth + 1));
  // The copy has `__proto__` like any other member, so it can be assigned. The graph then rejects that name.
  const copy: Record<string, unknown> = { ...value };
  for (const name in copy) if (typeof copy[name] !== 'string') copy[name] = parseJson(copy[name], depth + 1);
  return copy;
}

function parseJsonObject(value: unknown): object {
  if (typeof value !== 'object' || value === null || Array.isArray(value))
    throw new GraphQLError(`JSONObject must be an object, not ${shown(value)}`);
  return value;
}

/** The beginning of a value as JSON, for a message. It may be nested too deep to be written as a whole. */
export function shown(value: unknown): string {
  let values = 0;
  const text = JSON.stringify(value, (_name, each: unknown) => (++values > 60 ? undefined : each)) ?? 'nothing';
  return text.length > 60 ? `${text.slice(0, 60)}…` : text;
}

const dayMs = 86_400_000;
/** The characters of the time that was written last, and its day. A text that is made in one piece is written as JSON faster. */
const last = { day: Number.NaN, codes: Array.from('0000-00-00T00:00:00.000Z', (each) => each.charCodeAt(0)) };

/** The same as `toISOString`, which is slow enough to matter in an answer with many times. */
function timeText(ms: number): string {
  const day = Math.floor(Math.trunc(ms) / dayMs);
  if (day !== last.day) {
    const date = new Date(ms);
    const year = date.getUTCFullYear();
    if (!(year >= 0 && year <= 9_999)) return date.toISOString();
    last.day = day;
    writeDigits(year, 0, 4);
    writeDigits(date.getUTCMonth() + 1, 5, 7);
    writeDigits(date.getUTCDate(), 8, 10);
  }
  const ofDay = Math.trunc(ms) - day * dayMs;
  writeDigits(ofDay / 3_600_000, 11, 13);
  writeDigits(Math.floor(ofDay / 60_000) % 60, 14, 16);
  writeDigits(Math.floor(ofDay / 1_000) % 60, 17, 19);
  writeDigits(ofDay, 20, 23);
  return String.fromCharCode(...last.codes);
}

/** Writes the last digits of a number's whole part. */
function writeDigits(number: number, start: number, end: number): void {
  for (let at = end - 1, rest = number | 0; at >= start; at--, rest = (rest / 10) | 0)
    last.codes[at] = 0x30 + (rest % 10);
}
