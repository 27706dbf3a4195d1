// Goal: a computed property equals the count, sum or average of its list, however changes and the pages of its first computation are interleaved. Method:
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
import type { Effect } from '../payload/log-payload.ts';
import { PartialView } from '../testing/partial-view.ts';
import { ReplayedGraph } from '../testing/replayed-graph.ts';
import { backfillCounts, backfillSums, type ListPart } from './backfill.ts';
import { computedValue } from './accumulator.ts';

const number = { kind: 'Int', list: false, required: false, defaultValue: undefined } as const;
const stars: PropertyDeclaration = { ...number, name: 'stars' };
const weight: PropertyDeclaration = { ...number, name: 'weight', defaultValue: 1 };
const ofReviews = { type: 'Tool', association: 'reviews' };
const members = { type: 'Review', inverse: 'about' };
const computations: readonly Computation[] = [
  { key: '__tally count', kind: 'count', ...ofReviews },
  { key: '__tally avg', kind: 'avg', ...ofReviews, property: stars, members },
  { key: '__tally sum', kind: 'sum', type: 'Tool', association: 'parts', property: weight, members: null },
];
const associations: readonly AssociationDeclaration[] = [
  { type: 'reviews', inverse: 'about', fromType: 'Tool', toType: 'Review', single: false },
  { type: 'about', inverse: 'reviews', fromType: 'Review', toType: 'Tool', single: true, onDelete: 'CASCADE' },
  { type: 'parts', inverse: 'partof', fromType: 'Tool', toType: 'Tool', single: false },
  { type: 'partof', inverse: 'parts', fromType: 'Tool', toType: 'Tool', single: false },
];
const computed = computations.map((each) => [each.kind, { ...number, name: each.kind, computed: each }] as const);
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
    for (const computation of computations.filter(({ key }) => this.progresses.get(key) === 'done'))
      for (const id of this.ids('Tool')) {
        const { edges } = this.graph.list(id, computation.association, Infinity);
        const values = edges.flatMap(({ to, properties }) => {
          if (computation.kind === 'count') return 1;
          return computation.kind === 'sum'
            ? (properties['weight'] ?? 1)
            : (this.graph.entity(to)?.properties['stars'] ?? []);
        });
        const sum = values.reduce<number>((all, each) => all + Number(each), 0);
        const expected = values.length === 0 ? undefined : computation.kind === 'avg' ? sum / values.length : sum;
        expect(computedValue(computation, this.graph.entity(id)?.properties ?? {}), computation.kind).toBe(expected);
      }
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
  if (kind <= 2) return [{ ...replaced, from, type: 'parts', to, properties: { weight: value } }];
  if (kind === 3) return [{ kind: 'remove-association', from, type: 'partof', to }];
  if (id === undefined || kind <= 6) return review(from, value, position);
  if (kind === 7) return [{ kind: 'update-entity', id, properties: { stars: value }, ...anyVersion }];
  if (kind === 8)
    return [{ kind: 'set-association', from: id, type: 'about', to: value ? from : null, properties: {} }];
  if (kind === 9) return [{ ...replaced, from, type: 'reviews', to: id, properties: {} }];
  return [{ kind: 'delete-entity', id, ...anyVersion }];
}

test('computed properties are true once they are done, whatever changes while they are computed', () => {
  const draw = fc.tuple(fc.nat(10), fc.nat(99), fc.nat(99), fc.nat(8));
  const step = fc.record({ draws: fc.array(draw, { minLength: 1, maxLength: 4 }), page: fc.nat(8) });
  fc.assert(
    fc.property(fc.array(step, { minLength: 40, maxLength: 90, size: 'max' }), (steps) => {
      const library = new Library();
      library.mutate([tool, tool, tool]);
      for (const [nth, { draws, page }] of steps.entries()) {
        const operations: Operation[] = [];
        for (const each of draws) operations.push(...operationsOf(library, each, operations.length));
        library.mutate(operations);
        const computation = computations[page % 3];
        if (nth > 15 && computation) library.compute(computation, 1 + Math.floor(page / 3));
        library.expectTrue();
      }
      for (const each of computations) while (library.progresses.get(each.key) !== 'done') library.compute(each, 3);
      library.expectTrue();
    }),
  );
});

test('computed properties are true between the changes of a function, also if some of them are refused', () => {
  const draw = fc.tuple(fc.nat(10), fc.nat(99), fc.nat(99), fc.nat(8));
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
  fc.assert(property, { numRuns: scaled(40) });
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
