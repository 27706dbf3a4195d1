// Goal: a computed property equals the count, sum, average, minimum or maximum of its list, however changes and the pages of its first computation are interleaved. Method:
// random commands on a view that knows nothing at first, compared with numbers that are computed from the whole graph.
import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { scaled } from '#consensus/collections/testing/scale.ts';
import type { AssociationDeclaration, Computation, Declarations, Progress } from '../declarations.ts';
import type { PropertyDeclaration } from '../declarations.ts';
import type { AppFunctions, FunctionContext } from '../evaluation/app-functions.ts';
import type { Operation } from '../evaluation/command.ts';
import { deletionStep } from '../deletion/large-deletion.ts';
import { evaluate } from '../evaluation/evaluate.ts';
import { GraphDraft } from '../evaluation/graph-draft.ts';
import { Refusal } from '../evaluation/refusal.ts';
import { KeysMissing, type GraphView } from '../evaluation/graph-view.ts';
import { idsPerEntryMax, type EntityId, type LogIndex } from '../identifiers.ts';
import { comparePositions } from '../opaque-text.ts';
import { sortableNumber } from '../query/property-indexes.ts';
import { associated } from '../query/where.ts';
import { not } from '../rules/logic.ts';
import type { Effect } from '../payload/log-payload.ts';
import { PartialView } from '../testing/partial-view.ts';
import { ReplayedGraph } from '../testing/replayed-graph.ts';
import { backfillCounts, backfillSums, type ListPart } from './backfill.ts';
import { computedValue } from './accumulator.ts';
import { isRanked, rankingOf } from './ranking-types.ts';

const number = { kind: 'Int', list: false, required: false, defaultValue: undefined } as const;
const stars: PropertyDeclaration = { ...number, name: 'stars', isIndexed: true };
const weight: PropertyDeclaration = { ...number, name: 'weight', kind: 'Float', defaultValue: 1, isIndexed: true };
const members = { type: 'Review', inverse: 'about' };
const all = { type: 'Tool', where: [], followed: [] };
const ofStars = { ...all, association: 'reviews', property: stars, isOfAssociation: false, members };
const ofWeights = { ...all, association: 'parts', property: weight, isOfAssociation: true, members: null };
const above = (property: string, value: number) =>
  ({ kind: 'value', property, operator: '>', values: [sortableNumber(value)] }) as const;
const answers = { type: 'answers', inverse: 'answeredby', fromType: 'Review', toType: 'Review', single: true };
const ofFirstWords = { ...ofStars, where: not([associated(answers, answers.inverse, [])]), followed: ['answers'] };
const max: Computation = { key: '__tally max', kind: 'max', ...ofFirstWords };

/** An entry of a list: the stars of a review, or the weight of a part. */
interface Entry {
  readonly value: number | null;
  readonly isAnswer: boolean;
}

const valuesOf = (entries: readonly Entry[]): number[] => entries.flatMap(({ value }) => value ?? []);
const sumOf = (values: readonly number[]): number => values.reduce((sum, each) => sum + each, 0);
const firstWords = (entries: readonly Entry[]): number[] => valuesOf(entries.filter(({ isAnswer }) => !isAnswer));

/** Each computation, with the values that it takes of a list. */
const taken = new Map<Computation, (entries: readonly Entry[]) => readonly number[]>([
  [{ key: '__tally count', kind: 'count', type: 'Tool', association: 'reviews' }, (entries) => entries.map(() => 1)],
  [{ key: '__tally avg', kind: 'avg', ...ofStars }, valuesOf],
  [{ key: '__tally sum', kind: 'sum', ...ofWeights }, valuesOf],
  [
    { key: '__tally good', kind: 'sum', ...ofStars, property: null, where: [above('stars', 1)] },
    (entries) => valuesOf(entries).flatMap((value) => (value > 1 ? 1 : [])),
  ],
  [max, firstWords],
  [
    { key: '__tally min', kind: 'min', ...ofWeights, where: [{ ...above('weight', -2), isOfAssociation: true }] },
    (entries) => valuesOf(entries).filter((value) => value > -2),
  ],
]);
const computations = [...taken.keys()];

function resultOf({ kind }: Computation, values: readonly number[]): number | undefined {
  if (values.length === 0) return undefined;
  if (kind === 'min' || kind === 'max') return Math[kind](...values);
  return kind === 'avg' ? sumOf(values) / values.length : sumOf(values);
}

const weights = { type: 'Part', properties: new Map([['weight', weight]]) };
const associations: readonly AssociationDeclaration[] = [
  { type: 'reviews', inverse: 'about', fromType: 'Tool', toType: 'Review', single: false },
  { type: 'about', inverse: 'reviews', fromType: 'Review', toType: 'Tool', single: true, onDelete: 'CASCADE' },
  { type: 'parts', inverse: 'partof', fromType: 'Tool', toType: 'Tool', single: false, properties: weights },
  { type: 'partof', inverse: 'parts', fromType: 'Tool', toType: 'Tool', single: false, properties: weights },
  answers,
  { type: 'answeredby', inverse: 'answers', fromType: 'Review', toType: 'Review', single: false },
  ...computations.filter(isRanked).map(rankingOf),
];
const computed = computations.map((each) => [each.key, { ...number, name: each.key, computed: each }] as const);
const declared: Declarations = {
  entities: new Map([
    ['Tool', { type: 'Tool', key: null, properties: new Map<string, PropertyDeclaration>(computed) }],
    ['Review', { type: 'Review', key: null, properties: new Map([['stars', stars]]) }],
  ]),
  associations: new Map(associations.map((each) => [each.type, each])),
  digest: '',
};
/** As many as the leader allows a command. */
const roundsMax = 20;
const functionRoundsMax = 200;

class Library {
  graph = new ReplayedGraph();
  readonly progresses = new Map<string, Progress | 'done'>();
  /** How many values the commits have loaded. */
  loaded = 0;
  #index = 0;

  ids(type: string): readonly EntityId[] {
    return [...this.graph.entities.values()].flatMap((each) => (each.type === type ? [each.id] : [])).toReversed();
  }

  mutate(operations: readonly Operation[], functions: AppFunctions | null = null): void {
    this.#commit(
      (context) => {
        let id = context.index * idsPerEntryMax;
        const nextId = (): EntityId => id++ as EntityId;
        return evaluate({ ...context, command: { operations }, key: 'key', nextId, functions }).effects;
      },
      functions === null ? roundsMax : functionRoundsMax,
    );
  }

  /** Commits what a function does. */
  call(act: (context: FunctionContext) => void): void {
    const call: AppFunctions['call'] = (_, context) => (act(context), []);
    const functions = {
      loading: null,
      has: () => true,
      triggerOf: () => undefined,
      runTriggers: () => undefined,
      call,
    };
    this.mutate([{ kind: 'call', name: 'act', input: {} }], functions);
  }

  finishDeletion(id: EntityId): void {
    while (this.graph.entity(id) !== null) this.#commit((context) => deletionStep({ ...context, id }).effects);
  }

  /** One step of the leader, with pages of this length. */
  compute(computation: Computation, length: number): void {
    const { key } = computation;
    const progress = this.progresses.get(key);
    if (progress === 'done') return;
    const next = (++this.#index * idsPerEntryMax) as EntityId;
    if (progress === undefined) return void this.progresses.set(key, { entity: next, place: null });
    const isLeft = (id: EntityId): boolean => id < progress.entity || (id === progress.entity && !!progress.place);
    const ids = this.ids('Tool').filter(isLeft).slice(0, length);
    if (ids.length === 0) return void this.progresses.set(key, 'done');
    const parts = ids.map((from) => this.#part(computation, from, { progress, length }));
    this.#commit((context) => {
      const draft = new GraphDraft(context);
      const reached =
        computation.kind === 'count'
          ? backfillCounts(draft, computation, ids)
          : backfillSums(draft, computation, parts);
      this.progresses.set(key, reached);
      return draft.takeEffects();
    });
  }

  expectTrue(): void {
    for (const [computation, take] of taken) {
      if (this.progresses.get(computation.key) !== 'done') continue;
      for (const id of this.ids('Tool')) {
        const values = take(this.#entries(id, computation.association));
        const value = computedValue(computation, this.graph.entity(id)?.properties ?? {});
        expect(value, computation.key).toBe(resultOf(computation, values));
        if (isRanked(computation)) expect(this.graph.count(id, computation.key)).toBe(values.length);
      }
    }
    const orphans = [...this.graph.associations.values()].filter(({ from }) => this.graph.entity(from) === null);
    expect(orphans).toEqual([]);
  }

  #entries(id: EntityId, type: string): readonly Entry[] {
    return this.graph.list(id, type, Infinity).edges.map(({ to, properties }) => {
      const value = type === 'parts' ? (properties['weight'] ?? 1) : this.graph.entity(to)?.properties['stars'];
      return { value: typeof value === 'number' ? value : null, isAnswer: this.graph.count(to, 'answers') > 0 };
    });
  }

  #part({ association }: Computation, from: EntityId, page: { progress: Progress; length: number }): ListPart {
    const after = from === page.progress.entity ? page.progress.place : null;
    const { edges: all } = this.graph.list(from, association, Infinity);
    const rest = all.filter((edge) => after === null || comparePositions(edge, after) > 0);
    const edges = rest.slice(0, page.length);
    return { from, after, edges, upTo: rest.length > page.length ? (edges.at(-1) ?? null) : null };
  }

  #commit(
    effectsOf: (context: {
      view: GraphView;
      declarations: Declarations;
      index: LogIndex;
      now: number;
    }) => readonly Effect[],
    rounds = roundsMax,
  ): void {
    const index = ++this.#index as LogIndex;
    const view = new PartialView(this.graph);
    const declarations = { ...declared, progresses: new Map(this.progresses) };
    for (let round = 0; round < rounds; round++)
      try {
        return this.graph.apply(effectsOf({ view, declarations, index, now: index }));
      } catch (error) {
        if (!(error instanceof KeysMissing)) throw error;
        view.learn(error.keys);
        for (const key of error.keys) this.loaded += key.kind === 'list' ? key.length : 1;
      }
    throw new Error(`values are still missing after ${rounds} rounds`);
  }
}

const tool: Operation = { kind: 'create-entity', type: 'Tool', properties: {} };
const anyVersion = { expectedType: null, ifVersion: null };

function review(of: EntityId, value: number | null, created: number): readonly Operation[] {
  return [
    { kind: 'create-entity', type: 'Review', properties: { stars: value } },
    { kind: 'set-association', from: { created }, type: 'about', to: of, properties: {} },
  ];
}

type Draw = readonly [kind: number, one: number, other: number, value: number];

function operationsOf(library: Library, [kind, one, other, drawn]: Draw, position: number): readonly Operation[] {
  const [tools, reviews] = [library.ids('Tool'), library.ids('Review')];
  const [from, to, id] = [tools[one % tools.length], tools[other % tools.length], reviews[other % reviews.length]];
  const value = drawn === 0 ? null : drawn - 3;
  // A time in the past moves the association within its list.
  const replaced = { kind: 'add-association', time: other, ifPresent: 'replace' } as const;
  if (from === undefined || to === undefined || (kind === 0 && one < 30)) return [tool];
  if (kind === 0) return one < 50 ? [{ kind: 'delete-entity', id: from, ...anyVersion }] : [];
  if (kind <= 2) return [{ ...replaced, from, type: 'parts', to, properties: { weight: value && value / 2 } }];
  if (kind === 3) return [{ kind: 'remove-association', from, type: 'partof', to }];
  if (id === undefined || kind <= 6) return review(from, value, position);
  if (kind === 7) return [{ kind: 'update-entity', id, properties: { stars: value }, ...anyVersion }];
  if (kind === 8)
    return [{ kind: 'set-association', from: id, type: 'about', to: value ? from : null, properties: {} }];
  if (kind === 9) return [{ ...replaced, from, type: 'reviews', to: id, properties: {} }];
  if (kind === 10) return [{ kind: 'delete-entity', id, ...anyVersion }];
  const answered = value ? (reviews[one % reviews.length] ?? null) : null;
  return [{ kind: 'set-association', from: id, type: 'answers', to: answered, properties: {} }];
}

const draw = fc.tuple(fc.nat(11), fc.nat(99), fc.nat(99), fc.nat(8));

test('computed properties are true once they are done, whatever changes while they are computed', async () => {
  const draws = fc.array(draw, { minLength: 1, maxLength: 4 });
  const step = fc.record({ draws, length: fc.integer({ min: 1, max: 3 }), computed: fc.subarray(computations) });
  await fc.assert(
    fc.property(fc.array(step, { minLength: 40, maxLength: 90, size: 'max' }), (steps) => {
      const library = new Library();
      library.mutate([tool, tool, tool]);
      for (const [nth, { draws: drawn, length, computed: some }] of steps.entries()) {
        const operations: Operation[] = [];
        for (const each of drawn) operations.push(...operationsOf(library, each, operations.length));
        library.mutate(operations);
        // For a while, the schema lacks the properties, and leaves their accumulators and rankings behind.
        if (nth === 30) library.progresses.clear();
        if (nth % 30 > 10) for (const each of some) library.compute(each, length);
        library.expectTrue();
      }
      for (const each of computations) while (library.progresses.get(each.key) !== 'done') library.compute(each, 3);
      library.expectTrue();
    }),
  );
});

test('computed properties are true between the changes of a function, also if some of them are refused', async () => {
  const call = fc.record({ draws: fc.array(draw, { minLength: 1, maxLength: 6 }), readsFrom: fc.nat(4) });
  const property = fc.property(fc.array(call, { minLength: 15, maxLength: 30, size: 'max' }), (calls) => {
    const library = new Library();
    for (const { key } of computations) library.progresses.set(key, 'done');
    library.mutate([tool, tool, tool]);
    for (const { draws, readsFrom } of calls) {
      const steps = draws.map((each) => operationsOf(library, each, 0)).filter(({ length }) => length > 0);
      library.call(({ execute, draft, followComputed }) => {
        for (const [nth, operations] of steps.entries()) {
          try {
            execute(operations);
          } catch (error) {
            if (!(error instanceof Refusal)) throw error;
          }
          if (nth < readsFrom) continue;
          followComputed();
          const seen = Object.assign(new Library(), { graph: library.graph.copy(), progresses: library.progresses });
          seen.graph.apply(draft.takeEffects());
          seen.expectTrue();
        }
      });
      library.expectTrue();
    }
  });
  await fc.assert(property, { numRuns: scaled(40) });
});

test('a deletion in several commits lowers the sums at the other ends of its associations', () => {
  const library = new Library();
  for (const { key } of computations) library.progresses.set(key, 'done');
  library.mutate(Array.from({ length: 400 }, () => tool));
  const [part = 0 as EntityId, ...others] = library.ids('Tool');
  const common = { kind: 'add-association', type: 'parts', to: part, time: null, ifPresent: 'keep' } as const;
  library.mutate(others.map((from) => ({ ...common, from, properties: { weight: 2 } })));
  library.expectTrue();
  library.mutate([{ kind: 'delete-entity', id: part, ...anyVersion }]);
  expect(library.graph.entity(part)?.deletingKey).toBe('key');
  library.finishDeletion(part);
  expect(others.map((id) => library.graph.entity(id)?.properties)).toEqual(others.map(() => ({})));
});

test('the change of 1,000 values loads what it needs in a few rounds', () => {
  const library = new Library();
  for (const { key } of computations) library.progresses.set(key, 'done');
  library.mutate(Array.from({ length: 500 }, () => tool));
  for (const value of [1, 2]) library.mutate(library.ids('Tool').flatMap((id, nth) => review(id, value, 2 * nth)));
  library.mutate(
    library.ids('Review').map((id) => ({ kind: 'update-entity', id, properties: { stars: 5 }, ...anyVersion })),
  );
  library.expectTrue();
  expect(
    Object.values(library.graph.entity(library.ids('Tool')[0] ?? (0 as EntityId))?.properties ?? {}),
  ).toContainEqual([2, '10']);
});

test('the deletion of the greatest value loads as little in a long list as in a short one', () => {
  const loadedAmong = (length: number): number => {
    const library = new Library();
    for (const { key } of computations) library.progresses.set(key, 'done');
    library.mutate([tool]);
    const [id = 0 as EntityId] = library.ids('Tool');
    library.mutate(Array.from({ length }, (_, nth) => review(id, nth, 2 * nth)).flat());
    library.loaded = 0;
    for (const each of library.ids('Review').slice(0, 3))
      library.mutate([{ kind: 'delete-entity', id: each, ...anyVersion }]);
    library.expectTrue();
    return library.loaded;
  };
  expect(loadedAmong(400)).toBe(loadedAmong(10));
});

test('a function sees the maximum that its large deletion will leave', () => {
  const library = new Library();
  for (const { key } of computations) library.progresses.set(key, 'done');
  library.mutate([tool]);
  const [id = 0 as EntityId] = library.ids('Tool');
  library.mutate(Array.from({ length: 250 }, (_, nth) => review(id, nth, 2 * nth)).flat());
  const [best = id, , ...others] = library.ids('Review');
  const answer = { kind: 'set-association', type: 'answers', to: best, properties: {} } as const;
  library.mutate(others.map((from) => ({ ...answer, from })));
  let seen: unknown;
  library.call(({ execute, followComputed, now }) => {
    execute([{ kind: 'delete-entity', id: best, ...anyVersion }]);
    followComputed();
    seen = computedValue(max, now.withComputed(id, max)?.properties ?? {});
  });
  expect(library.graph.entity(best)?.deletingKey).toBeTypeOf('string');
  expect(seen).toBe(248);
  library.finishDeletion(best);
  library.expectTrue();
});
