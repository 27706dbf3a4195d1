/**
 * A computed property (`@computed`) is the count, sum, average, minimum or maximum of a list. Its entity holds an accumulator of the list, in a hidden property. The value follows
 * from the accumulator, so caches, indexes and live queries treat it like that of any other property.
 */
import { dateTimeOf } from '../date-time.ts';
import type { Computation } from '../declarations.ts';
import type { Entity, Properties } from '../entity.ts';
import { assert } from '../errors.ts';

/**
 * How many values there are, and their sum. The sum is a decimal number with all of its digits, such as `25e-1`. A floating-point sum would collect rounding
 * errors while values come and go. For a minimum or maximum, it holds only that one value (`rankings.ts`).
 */
export type Accumulator = readonly [count: number, sum: string];

export const emptyAccumulator: Accumulator = [0, '0'];

/** The names of the properties that hold accumulators begin with this. Clients can neither read nor write them. */
export const accumulatorPrefix = '__tally ';

export function accumulatorIn({ key }: Computation, properties: Properties): Accumulator {
  // Only `withAccumulator` writes it.
  return (properties[key] as Accumulator | undefined) ?? emptyAccumulator;
}

/** The entity keeps its version and `updatedAt`, so that a new review does not make the edit of its tool a CONFLICT. Null: it has this accumulator already. */
export function withAccumulator(entity: Entity, computation: Computation, accumulator: Accumulator): Entity | null {
  const [count, sum] = accumulatorIn(computation, entity.properties);
  if (count === accumulator[0] && sum === accumulator[1]) return null;
  if (accumulator[0] !== 0) return { ...entity, properties: { ...entity.properties, [computation.key]: accumulator } };
  const { [computation.key]: _, ...others } = entity.properties;
  return { ...entity, properties: others };
}

/** The properties that count towards the limits of an entity. */
export function withoutAccumulators(properties: Properties): Properties {
  const isAccumulator = (name: string): boolean => name.startsWith(accumulatorPrefix);
  if (!Object.keys(properties).some(isAccumulator)) return properties;
  return Object.fromEntries(Object.entries(properties).filter(([name]) => !isAccumulator(name)));
}

/** The value of a computed property. Undefined if the list has no values. */
export function computedValue(computation: Computation, properties: Properties): number | string | undefined {
  // An array pattern would make an iterator for each row.
  const { 0: count, 1: sum } = accumulatorIn(computation, properties);
  if (count === 0) return undefined;
  if (computation.kind === 'count') return count;
  if (computation.property?.kind === 'DateTime') return dateTimeOf(Number(sum));
  return computation.kind === 'avg' ? Number(sum) / count : Number(sum);
}

/** Takes one value out of an accumulator, and another one into it. Null: none. */
export function exchanged(
  [count, sum]: Accumulator,
  { before, now }: { readonly before: number | null; readonly now: number | null },
): Accumulator {
  if (before === now) return [count, sum];
  const values = count - (before === null ? 0 : 1) + (now === null ? 0 : 1);
  return [values, exactSum([sum, String(-(before ?? 0)), String(now ?? 0)])];
}

/** The accumulator of the values of both. */
export function combined(one: Accumulator, other: Accumulator): Accumulator {
  return [one[0] + other[0], exactSum([one[1], other[1]])];
}

/** Adds decimal numbers. The same sum always has the same text. */
function exactSum(texts: readonly string[]): string {
  // Floating point adds a few such whole numbers exactly.
  if (texts.every((text) => /^-?\d{1,15}$/.test(text)))
    return String(texts.reduce((sum, text) => sum + Number(text), 0));
  const numbers = texts.map(decimalOf);
  let exponent = Math.min(0, ...numbers.map((each) => each.exponent));
  let digits = numbers.reduce((sum, each) => sum + each.digits * 10n ** BigInt(each.exponent - exponent), 0n);
  for (; exponent < 0 && digits % 10n === 0n; exponent++) digits /= 10n;
  return exponent === 0 ? `${digits}` : `${digits}e${exponent}`;
}

/** The number is `digits` × 10 to the power of `exponent`. */
function decimalOf(text: string): { readonly digits: bigint; readonly exponent: number } {
  const [, whole, fraction = '', exponent = '0'] = /^(-?\d+)(?:\.(\d+))?(?:e([+-]?\d+))?$/.exec(text) ?? [];
  assert(whole !== undefined, `${text} is a decimal number`);
  return { digits: BigInt(whole + fraction), exponent: Number(exponent) - fraction.length };
}
