/** Decides the former and the new rules on the stored graph, and counts where somebody gains a right. */
import { typesIn, type Declarations } from '../declarations.ts';
import type { Entity } from '../entity.ts';
import type { EntityId } from '../identifiers.ts';
import type { Conditions } from '../query/indexed-query.ts';
import { isAnyPerson, isAboutCaller } from '../rules/client-conditions.ts';
import { nestedConditions } from '../rules/logic.ts';
import { complement, has, intersection, isEmpty, noClients, only, visitor, type Audience } from './audience.ts';
import { AudienceFinder } from './find-audiences.ts';
import { GraphSample } from './graph-sample.ts';
import type { SchemaChange } from './meanings.ts';
import { ofAction, specimensAt, type Specimen } from './specimens.ts';
import type { StoredValues } from './stored-values.ts';
import type { Suspect } from './suspects.ts';

/** `isReversed`: `now` is about the former schema and `before` about the new one, so that losses are counted. */
export type Question = Pick<Suspect, 'at' | 'now' | 'before' | 'stated'> & { readonly isReversed?: boolean };

/** Where somebody gains the right: at entities, or at associations. */
export interface Gains {
  count: number;
  /** At how many of these visitors do. */
  ofVisitors: number;
  /** Whether somewhere all people do, or all but some. */
  isForAll: boolean;
  /** Otherwise these do. It stops growing at `peopleMax`. */
  readonly people: Set<EntityId>;
  readonly example: { readonly entity: Specimen['entity']; readonly target: EntityId | null };
}

export interface Answer {
  /** How many entities were read, of all at which the rule stands. */
  read: number;
  readonly stored: number;
  /** Some entities, people or entries of lists were not read. */
  isSample: boolean;
  gains: Gains | null;
  /** Those that the author has not stated. */
  unstated: Gains | null;
  /** The people and the other ends that these name as examples. */
  examples: readonly (Entity | null)[];
}

export interface Pace {
  readonly nowMs: () => number;
  /** Lets the other work of the process run. */
  readonly pause: () => Promise<void>;
}

/** The work of one comparison (`GraphSample.work`). It is counted, so that `check` and the nodes read the same sample. */
const workMax = 100_000;
/** On a slow machine it ends sooner: after this long, each question gets only the work of one step. */
const msMax = 7_000;
const firstLength = 8;
/** The work between two pauses. */
const stepWorkMax = 2_000;
export const peopleMax = 1_000;
/** For how many people conditions on the caller are decided. */
const callersMax = 10_000;

export class GainCounter {
  readonly #change: SchemaChange;
  readonly #pace: Pace;
  readonly #sample: GraphSample;
  readonly #finders: Readonly<Record<'now' | 'before', AudienceFinder>>;
  #endMs: number | undefined;
  #people:
    | Promise<{ readonly ids: readonly EntityId[]; readonly all: Audience; readonly isSample: boolean }>
    | undefined;

  constructor(change: SchemaChange, values: StoredValues, pace: Pace) {
    this.#change = change;
    this.#pace = pace;
    this.#sample = new GraphSample(values);
    const finder = (declarations: Declarations) =>
      new AudienceFinder(declarations, this.#sample, async () => (await this.#callers()).ids);
    this.#finders = { now: finder(change.own), before: finder(change.former.declarations) };
  }

  /** `left`: how many questions remain, with this one. They share the rest of the work and of the time. */
  async answer(question: Question, left: number): Promise<Answer> {
    const [sample, { nowMs, pause }] = [this.#sample, this.#pace];
    const types = question.at.from === '' ? [] : typesIn(question.at.from);
    const counts = await Promise.all(types.map((type) => sample.count(type)));
    // The first read may have waited for the database to catch up.
    const allEndMs = (this.#endMs ??= nowMs() + msMax);
    const stored = counts.reduce((sum, count) => sum + count, 0);
    const answer: Answer = { read: 0, stored, isSample: false, gains: null, unstated: null, examples: [] };
    const cuts = (): number => this.#finders.now.cuts + this.#finders.before.cuts;
    const cutsBefore = cuts();
    if (types.length === 0) await this.#decide(question, [ofAction], answer);
    for (const [nth, type] of types.entries()) {
      const parts = left - 1 + types.length - nth;
      const share = Math.max(stepWorkMax, (workMax - sample.work) / parts);
      const [endWork, endMs] = [sample.work + share, nowMs() + (allEndMs - nowMs()) / parts];
      const leastWork = sample.work + stepWorkMax;
      sample.workMax = endWork + Math.max(share, 5 * stepWorkMax);
      let [length, read] = [firstLength, 0];
      pages: for await (const page of sample.pages(type))
        for (let start = 0; start < page.length;) {
          if (read > 0 && sample.work > (nowMs() > endMs ? leastWork : endWork)) {
            answer.isSample = true;
            break pages;
          }
          const [entities, workBefore] = [page.slice(start, (start += length)), sample.work];
          const { specimens, isCut } = await specimensAt(question.at, entities, { ...this.#change, sample });
          await this.#decide(question, specimens, answer);
          answer.isSample ||= isCut;
          read += entities.length;
          length = sample.work - workBefore > stepWorkMax ? Math.ceil(length / 2) : Math.min(2 * length, page.length);
          await pause();
        }
      answer.read += read;
    }
    answer.isSample ||= cuts() > cutsBefore;
    const named = [answer.gains, answer.unstated].flatMap((each) => [
      ...(each?.people.values().take(1) ?? []),
      each?.example.target,
    ]);
    answer.examples = await sample.entities(named.flatMap((id) => id ?? []));
    return answer;
  }

  async #decide(question: Question, specimens: readonly Specimen[], answer: Answer): Promise<void> {
    const { before, isReversed = false, now, stated } = question;
    const { now: own, before: former } = this.#finders;
    const candidates = specimens.map(({ candidate }) => candidate);
    const having = await (isReversed ? former : own).of(now, candidates, 'least');
    const had = await (isReversed ? own : former).of(before, candidates, 'most');
    const both = (...all: readonly Audience[]): Audience => intersection(all, own.charge);
    // What a caller meets is only known of the people who were read.
    const callers = [now, before, stated.granted, stated.denied].some(asksAboutCaller) ? await this.#callers() : null;
    answer.isSample ||= callers?.isSample === true;
    const gaining = specimens.flatMap((specimen, nth) => {
      const found = both(having[nth] ?? noClients, complement(had[nth] ?? noClients));
      const gained = callers === null ? found : both(found, callers.all);
      return isEmpty(gained) ? [] : { ...specimen, gained };
    });
    const gainers = gaining.map(({ candidate }) => candidate);
    const granted = await own.of(stated.granted, gainers, 'most');
    const denied = await former.of(stated.denied, gainers, 'least');
    for (const [nth, { gained, ...specimen }] of gaining.entries()) {
      answer.gains = counted(answer.gains, specimen, gained);
      const unstated = both(gained, complement(both(granted[nth] ?? noClients, complement(denied[nth] ?? noClients))));
      if (!isEmpty(unstated)) answer.unstated = counted(answer.unstated, specimen, unstated);
    }
  }

  #callers() {
    return (this.#people ??= (async () => {
      const type = this.#change.own.rules?.subject?.type ?? this.#change.former.declarations.rules?.subject?.type;
      const ids: EntityId[] = [];
      const endWork = this.#sample.work + 2 * callersMax;
      for await (const page of type === undefined ? [] : this.#sample.pages(type)) {
        if (ids.length >= callersMax || this.#sample.work > endWork)
          return { ids, all: only([visitor, ...ids]), isSample: true };
        ids.push(...page.map(({ id }) => id));
      }
      return { ids, all: only([visitor, ...ids]), isSample: false };
    })());
  }
}

function asksAboutCaller(where: Conditions): boolean {
  return nestedConditions(where).some((each) => isAboutCaller(each) && !isAnyPerson(each.caller));
}

function counted(known: Gains | null, { candidate, entity }: Specimen, gained: Audience): Gains {
  const example = { entity, target: candidate.target?.id ?? null };
  const gains = known ?? { count: 0, ofVisitors: 0, isForAll: false, people: new Set<EntityId>(), example };
  gains.count += 1;
  if (has(gained, visitor)) gains.ofVisitors += 1;
  gains.isForAll ||= gained.isComplement;
  if (!gained.isComplement)
    for (const id of gained.ids.values().take(peopleMax))
      if (id !== visitor && gains.people.size < peopleMax) gains.people.add(id);
  return gains;
}
