/** The operators of conditions on values. Memory, the planner and SQL all go by this table, so the type checker asks for what a new one needs. */

export const indexOperators = ['=', '<', '<=', '>', '>=', 'contains'] as const;
export type IndexOperator = (typeof indexOperators)[number];

/**
 * Where an index has the values that meet a condition. `values`: at each of the given ones. `bound`: on one side of the given one. `scattered`:
 * anywhere, so each value must be tested.
 */
type Matches =
  | { readonly kind: 'values' | 'scattered' }
  | { readonly kind: 'bound'; readonly isLower: boolean; readonly isInclusive: boolean };

interface Operator {
  readonly holds: (value: string, given: readonly string[]) => boolean;
  readonly matches: Matches;
  /** It tests all of a text. An index holds only the beginning. */
  readonly needsWholeText: boolean;
}

export const operators = {
  '=': { holds: (value, given) => given.includes(value), matches: { kind: 'values' }, needsWholeText: false },
  '<': comparison({ isLower: false, isInclusive: false }),
  '<=': comparison({ isLower: false, isInclusive: true }),
  '>': comparison({ isLower: true, isInclusive: false }),
  '>=': comparison({ isLower: true, isInclusive: true }),
  contains: {
    holds: (value, [part = '']) => value.includes(part),
    matches: { kind: 'scattered' },
    needsWholeText: true,
  },
} as const satisfies Record<IndexOperator, Operator>;

export type WholeTextOperator = {
  [Name in IndexOperator]: (typeof operators)[Name]['needsWholeText'] extends true ? Name : never;
}[IndexOperator];

/** `name`: that of any operator of a filter. One that needs the whole text has the same name in this table. */
export function isWholeTextOperator(name: string): name is WholeTextOperator {
  return indexOperators.some((each) => each === name && operators[each].needsWholeText);
}

/** Whether no range of an index holds the matches of a condition. */
export function isScattered({ operator }: { readonly operator: IndexOperator }): boolean {
  return operators[operator].matches.kind === 'scattered';
}

function comparison(bound: { readonly isLower: boolean; readonly isInclusive: boolean }): Operator {
  const [sign, least] = [bound.isLower ? 1 : -1, bound.isInclusive ? 0 : 1];
  return {
    holds: (value, given) => sign * compareValues(value, given[0] ?? '') >= least,
    matches: { kind: 'bound', ...bound },
    needsWholeText: false,
  };
}

/** Compares values as databases do: by their UTF-8. */
export function compareValues(left: string, right: string): number {
  if (left === right) return 0;
  // Below the surrogates, UTF-16 has the same order.
  if (!highUnits.test(left) || !highUnits.test(right)) return left < right ? -1 : 1;
  return Buffer.compare(Buffer.from(left), Buffer.from(right));
}

const highUnits = /[\ud800-\uffff]/;
