/**
 * How the lists of an operation were read, for an operator who has asked. A resolver wraps each read of a list in `planned`. The reader and the
 * rules then note what they do, and the notes of all rows are added up by field.
 */
import type { FieldNode } from 'graphql';
import type { ListSource, PlanOfList, Wanted } from '#schema/response-report.ts';
import type { EntityId } from '#server/graph/identifiers.ts';
import type { ListSource as PlannedSource } from '#server/graph/lists/plan.ts';
import { askingField } from './asking-field.ts';
import { isPromise, type MaybePromise } from './maybe-promise.ts';

/** How the rules were applied to a list, as operators read it. */
const ruleWays = {
  none: 'none',
  owner: 'decided by the owner or a named entity',
  caller: 'decided by who asks',
  checked: 'checked for each entry',
  conditions: 'added as conditions',
  unused: 'no entry had to be checked',
  hidden: 'all entries are hidden',
} as const;

export type RuleWay = keyof typeof ruleWays;

/** Only the first ones of an operation are noted. */
export const plansMax = 64;

/** A field of the document. */
export interface FieldPlace {
  readonly field: string;
  readonly line: number;
  /** How many fields come before it. */
  readonly position: number;
  /** The field in whose selection it stands. Null: it is at the top of an operation or a fragment. */
  readonly parent: FieldPlace | null;
}

/** A list's length may be read only to choose the way, and so may its head. So only the look-ups of the highest rank are its source. */
const ranks = { count: 0, edges: 1, query: 2 } as const;

/** The notes on one read of one list. */
class ListRead {
  readonly plans: ExplainedLists;
  readonly tried = new Set<PlannedSource>();
  readonly ways = new Set<RuleWay>();
  readonly checked = new Set<EntityId>();
  /** By their details. */
  readonly sources = new Map<string, ListSource>();
  steps = 0;
  #rank = 0;

  constructor(plans: ExplainedLists) {
    this.plans = plans;
  }

  noteSource(lookup: keyof typeof ranks, source: ListSource): void {
    if (ranks[lookup] < this.#rank) return;
    if (ranks[lookup] > this.#rank) this.sources.clear();
    this.#rank = ranks[lookup];
    this.sources.set(source.detail, source);
  }

  /** A head that grows is checked again, but each entry counts once. */
  noteChecked(ids: readonly EntityId[]): void {
    if (ids.length > 0) this.ways.add('checked');
    for (const id of ids) this.checked.add(id);
  }
}

/** Reads a list, and notes its plan if the request asks for plans. `list`: the field at work, or the one around it, as for `totalCount`. */
export function planned<Value>(
  plans: ExplainedLists | null,
  read: { readonly wanted: Wanted; readonly list: 'field' | 'parent' },
  look: () => MaybePromise<Value>,
): MaybePromise<Value> {
  return plans === null ? look() : plans.read(read, look);
}

/** The plans of the last run of one operation. */
export class ExplainedLists {
  readonly #places: ReadonlyMap<FieldNode, FieldPlace>;
  /** Tells which field is being resolved. Null if no run is being noted. */
  #fieldAtWork: (() => FieldNode | undefined) | null = null;
  /** Bounded by the fields of the document. Null: the plan is left out. */
  #sums = new Map<FieldPlace, Map<Wanted, PlanSum | null>>();
  #count = 0;

  constructor(places: ReadonlyMap<FieldNode, FieldPlace>) {
    this.#places = places;
  }

  beginRun(fieldAtWork: () => FieldNode | undefined): void {
    this.#fieldAtWork = fieldAtWork;
    this.#sums = new Map();
    this.#count = 0;
  }

  /** Keeps the plans as they are. An operation that gives up runs once more without look-ups, which would tell nothing. */
  stop(): void {
    this.#fieldAtWork = null;
  }

  /** The read that is at work, also after it has waited. Operations share time slices, so the store may hold that of another one. */
  get current(): ListRead | undefined {
    const read = askingField.getStore()?.list;
    return read instanceof ListRead && read.plans === this ? read : undefined;
  }

  /** See `planned`. */
  read<Value>({ wanted, list }: Parameters<typeof planned>[1], look: () => MaybePromise<Value>): MaybePromise<Value> {
    const node = this.#fieldAtWork?.();
    const own = node && this.#places.get(node);
    const sum = own && this.#sumOf(list === 'parent' ? (own.parent ?? own) : own, wanted);
    if (!sum) return this.outside(look);
    const read = new ListRead(this);
    try {
      const value = within(read, look);
      if (isPromise(value))
        value.then(
          () => sum.add(read),
          () => sum.addFailed(read),
        );
      else sum.add(read);
      return value;
    } catch (error) {
      sum.addFailed(read);
      throw error;
    }
  }

  /** Reads without noting it in the list's plan. This is for other data, such as the memberships that a rule checks. */
  outside<Value>(look: () => Value): Value {
    return within(undefined, look);
  }

  /** The plans are in the order of the document, whichever list was read first. */
  report(): { readonly plans: readonly PlanOfList[]; readonly plansLeftOut?: number } {
    const fields = [...this.#sums].sort(([one], [other]) => one.position - other.position);
    const plans = fields.flatMap(([{ field, line }, sums]) =>
      byKey(sums).flatMap(([wanted, sum]) => (sum?.times ? [{ field, line, wanted, ...sum.report() }] : [])),
    );
    return { plans, ...(this.#count > plansMax && { plansLeftOut: this.#count - plansMax }) };
  }

  #sumOf(place: FieldPlace, wanted: Wanted): PlanSum | null {
    const sums = this.#sums.getOrInsertComputed(place, () => new Map<Wanted, PlanSum | null>());
    return sums.getOrInsertComputed(wanted, () => (++this.#count > plansMax ? null : new PlanSum()));
  }
}

function within<Value>(list: ListRead | undefined, look: () => Value): Value {
  // No run has the number 0.
  return askingField.run({ run: 0, field: undefined, ...askingField.getStore(), list }, look);
}

function byKey<Key extends string, Value>(map: ReadonlyMap<Key, Value>): readonly (readonly [Key, Value])[] {
  return [...map].sort(([one], [other]) => (one < other ? -1 : 1));
}

/** Adds up the reads of one plan. */
class PlanSum {
  times = 0;
  #tried = new Set<PlannedSource>();
  readonly #ways = new Map<RuleWay, number>();
  readonly #sources = new Map<string, PlanOfList['sources'][number]>();
  #entries = 0;
  #steps = 0;
  #failures = 0;

  add({ checked, sources, steps, tried, ways }: ListRead): void {
    this.#tried = this.#tried.union(tried);
    this.times += 1;
    this.#entries += checked.size;
    this.#steps += steps;
    if (ways.has('checked') || ways.has('conditions')) ways.delete('unused');
    for (const way of ways.size === 0 ? (['none'] as const) : ways) this.#ways.set(way, (this.#ways.get(way) ?? 0) + 1);
    for (const [detail, source] of sources)
      this.#sources.set(detail, { ...source, times: (this.#sources.get(detail)?.times ?? 0) + 1 });
  }

  addFailed(read: ListRead): void {
    this.#failures += 1;
    this.add(read);
  }

  report(): Omit<PlanOfList, 'field' | 'line' | 'wanted'> {
    const rules = byKey(this.#ways).map(([way, times]) => ({
      how: ruleWays[way],
      times,
      ...(way === 'checked' && { entries: this.#entries }),
    }));
    const [sources, steps] = [byKey(this.#sources).map(([, source]) => source), Math.ceil(this.#steps)];
    const tried = this.#tried.size > 0 && { tried: [...this.#tried] };
    return {
      times: this.times,
      ...tried,
      rules,
      sources,
      steps,
      ...(this.#failures > 0 && { failures: this.#failures }),
    };
  }
}
