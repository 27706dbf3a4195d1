/**
 * Chooses how a list is read. Fields, paths, rules and functions state the facts of their list, and try the sources of the plan in turn.
 * All sources give the same entries, and differ only in their cost.
 */
import { bound } from '../bound.ts';

/**
 * - `named`: the entries that a condition or a rule names.
 * - `all`: all entries, each checked.
 * - `head`: the head of the list, until the page is full.
 * - `query`: an index in memory answers, or the database.
 */
export type ListSource = 'named' | 'all' | 'head' | 'query';

/** The first source is expected to be the cheapest. Each further one is the fallback of the one before. */
export type Plan = readonly ListSource[];

/** The longest list that is read as a whole, by what has to be done for each of its entries. */
export const wholeLengths = {
  /** A condition names where the entries lead, such as their project. A query decides the rules once at that entity, and more clients share it. */
  nothing: 0,
  /** Any conditions, or an order. A longer list gets indexes. */
  conditions: bound(32, { small: 1 }),
  /** Conditions on its own values, and its rules. No index can spare it these. */
  valuesAndRules: bound(256, { small: 3 }),
  /** Only its rules, but it may have to be loaded. */
  loadingAndRules: bound(1_000, { small: 1 }),
  /** It is looked for in a set of the client, such as its friends. */
  set: bound(1_024, { small: 5 }),
  /** It is sorted with the entries of other lists. Only the index of their whole type has them together. */
  sortingAcrossLists: bound(2_000, { small: 40 }),
  /** Only its rules. */
  rules: bound(10_000, { small: 8 }),
};

export interface ListFacts {
  /** `head`: a page in the order in which the list is stored. `all`: every match is needed, for a count, groups or another order. */
  readonly wanted: 'head' | 'all';
  /** `entries`: a condition or a rule names them. `lists`: it leads back from the client through other lists. */
  readonly names: 'entries' | 'lists' | null;
  /** With the hidden entries. Infinity if that is not known. */
  readonly length: number;
  readonly work: keyof typeof wholeLengths;
  /** Whether most entries probably pass, as under rules or with `parent: null`. */
  readonly isDense: boolean;
}

/** A page has a list in each row, so the plans are made only once. */
const plans = {
  all: withNamed(['all', 'query']),
  head: withNamed(['head', 'query']),
  queryOrHead: withNamed(['query', 'head']),
  queryOrAll: withNamed(['query', 'all']),
};

export function planOf({ wanted, names, length, work, isDense }: ListFacts): Plan {
  const isShort = length <= wholeLengths[work];
  // One set of the client costs less than the lists that lead back from it.
  if (isShort && work === 'set' && names !== 'entries') return plans.all.plain;
  const long = wanted === 'head' ? plans.queryOrHead : plans.queryOrAll;
  const { plain, named } = wanted === 'head' && isDense ? plans.head : isShort ? plans.all : long;
  return names === null ? plain : named;
}

function withNamed(plain: Plan): Record<'plain' | 'named', Plan> {
  return { plain, named: ['named', ...plain] };
}
