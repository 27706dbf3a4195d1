import { hash } from 'node:crypto';
import { Random } from '#tests/simulation/random.ts';

const combinationsSeedMin = 3_000;
const rolesSeedMin = 4_000;
const questionsSeedMin = 5_000;
const conditionsAfterSeedMin = 6_000;
const namedRightsSeedMin = 7_000;
const listConditionsSeedMin = 8_000;
const computedConditionsSeedMin = 9_000;
const privateDefaultsSeedMin = 10_000;
const repeatedStepsSeedMin = 12_000;
const pathConditionsSeedMin = 13_000;
const nullableRequiredSeedMin = 14_000;
const earlySeedMax = 999;
const lateSeedMin = 2_000;

/** The random choices of one step. They change little when other steps are left out, so that a failure can shrink. */
export class Draws extends Random {
  readonly #seed: number;
  readonly #nth: number;
  #aside: Draws | undefined;
  #tags = 0;

  /** `nth` is the position of the step in its whole run. */
  constructor(seed: number, nth: number) {
    super(seed * 2 ** 20 + nth);
    this.#seed = seed;
    this.#nth = nth;
  }

  /** A second stream. What is drawn from it leaves the other choices of the step as they are. */
  get aside(): Draws {
    return (this.#aside ??= new Draws(this.#seed, this.#nth + 2 ** 16));
  }

  /** Early seeds draw nothing that would change the course of their runs, so that they keep their kinds when a feature is added. */
  get isOfEarlySeed(): boolean {
    return this.#seed <= earlySeedMax;
  }

  /** Only late seeds draw types without grants and inherited rules, for the same reason. */
  get isOfLateSeed(): boolean {
    return this.#seed >= lateSeedMin;
  }

  get hasCombinations(): boolean {
    return this.#seed >= combinationsSeedMin;
  }

  /** Whether rules have memberships, `isMe`, steps with conditions, `signedIn` and long paths. */
  get hasRoles(): boolean {
    return this.#seed >= rolesSeedMin;
  }

  /** Whether functions ask questions all through a run, and not only at its end. */
  get hasQuestions(): boolean {
    return this.#seed >= questionsSeedMin;
  }

  /** Whether grants to update may have `after`. */
  get hasConditionsAfter(): boolean {
    return this.#seed >= conditionsAfterSeedMin;
  }

  /** Whether types have named rights, and rules join paths with `and`. */
  get hasNamedRights(): boolean {
    return this.#seed >= namedRightsSeedMin;
  }

  /** Whether the steps of lists along paths may have conditions. */
  get hasListConditions(): boolean {
    return this.#seed >= listConditionsSeedMin;
  }

  /** Whether computed properties may have conditions, and be a minimum or a maximum. */
  get hasComputedConditions(): boolean {
    return this.#seed >= computedConditionsSeedMin;
  }

  /** Whether private properties may have defaults, and queries ask about those of associated entities. */
  get hasPrivateDefaults(): boolean {
    return this.#seed >= privateDefaultsSeedMin;
  }

  /** Whether rules may repeat a step. */
  get hasRepeatedSteps(): boolean {
    return this.#seed >= repeatedStepsSeedMin;
  }

  /** Whether queries ask about lists along paths, and about entities that are up to four associations away. */
  get hasPathConditions(): boolean {
    return this.#seed >= pathConditionsSeedMin;
  }

  /** Whether `@constraint` may require a value in place of a `!`. */
  get hasNullableRequired(): boolean {
    return this.#seed >= nullableRequiredSeedMin;
  }

  newTag(): string {
    return `t${this.#nth}x${this.#tags++}`;
  }

  /** Unlike a choice by position, this one stays the same if other candidates are missing. */
  among<Item extends { readonly tag: string }>(items: readonly Item[]): Item | undefined {
    const salt = this.next();
    const ranked = items.map((item) => ({ item, rank: hash('md5', `${salt}${item.tag}`) }));
    return ranked.toSorted((a, b) => (a.rank < b.rank ? -1 : 1))[0]?.item;
  }

  maybe<Item>(probability: number, draw: () => Item): Item | undefined {
    return this.chance(probability) ? draw() : undefined;
  }

  some<Item>(probability: number, items: readonly Item[]): Item[] {
    return items.filter(() => this.chance(probability));
  }
}
