// Goal: no commit leaves two entities with the same combination, or a key without its entity. Method: commands on a view that knows nothing at first.
import { beforeEach, expect, test } from 'vitest';
import { combinationOf } from '../combinations.ts';
import type { AssociationDeclaration, Declarations } from '../declarations.ts';
import { deletionUnderWay } from '../deletion/under-way.ts';
import { deletionStep } from '../deletion/large-deletion.ts';
import { idsPerEntryMax, type EntityId, type LogIndex } from '../identifiers.ts';
import type { Effect } from '../payload/log-payload.ts';
import { declarationsInForce, emptyStoredSchema, recordTypes } from '../stored-schema.ts';
import { PartialView } from '../testing/partial-view.ts';
import { ReplayedGraph } from '../testing/replayed-graph.ts';
import type { Operation } from './command.ts';
import { evaluate } from './evaluate.ts';
import type { DraftOptions } from './graph-draft.ts';
import { KeysMissing } from './graph-view.ts';

const properties = [{ name: 'label', isTime: true, defaultValue: null }];
const combination = combinationOf('Seat', { properties, associations: ['hall'] });

function schemaWith(combinations = [combination], rule: Pick<AssociationDeclaration, 'onDelete'> = {}): Declarations {
  return {
    entities: new Map([
      ['Hall', { type: 'Hall', key: null, properties: new Map() }],
      ['Seat', { type: 'Seat', key: null, properties: new Map(), combinations }],
    ]),
    associations: new Map([
      ['hall', { type: 'hall', inverse: 'seats', fromType: 'Seat', toType: 'Hall', single: true, ...rule }],
      ['seats', { type: 'seats', inverse: 'hall', fromType: 'Hall', toType: 'Seat', single: false }],
    ]),
    digest: '',
  };
}

const keys = new Set<string>();
let declarations: Declarations;
let graph: ReplayedGraph;
let hall: EntityId;
let index = 0;
beforeEach(() => {
  [declarations, graph] = [schemaWith(), new ReplayedGraph()];
  keys.clear();
  hall = mutate({ kind: 'create-entity', type: 'Hall', properties: {} });
});

function commit<Result extends { readonly effects: readonly Effect[] }>(
  act: (options: DraftOptions) => Result,
): Result {
  const options = { view: new PartialView(graph), declarations, index: ++index as LogIndex, now: index };
  for (let round = 0; round < 12; round++)
    try {
      const result = act(options);
      graph.apply(result.effects);
      for (const effect of result.effects)
        if (effect.kind === 'key-put') keys.add(effect.key);
        else if (effect.kind === 'key-removed') keys.delete(effect.key);
      return result;
    } catch (error) {
      if (!(error instanceof KeysMissing)) throw error;
      options.view.learn(error.keys);
    }
  throw new Error('the values are not loaded together');
}

/** Returns the id of the first new entity, and throws a refusal. */
function mutate(...operations: Operation[]): EntityId {
  const { outcome } = commit((options) => {
    let id = index * idsPerEntryMax;
    return evaluate({ ...options, command: { operations }, key: 'key', nextId: () => id++ as EntityId });
  });
  if (outcome.kind === 'refused') throw new Error(`${outcome.code} ${outcome.message}`);
  return (index * idsPerEntryMax) as EntityId;
}

const anyVersion = { expectedType: null, ifVersion: null };
const seat = (label: string | null, to: EntityId | null = hall, created = 0): Operation[] => [
  { kind: 'create-entity', type: 'Seat', properties: { label } },
  { kind: 'set-association', from: { created }, type: 'hall', to, properties: {} },
];
const relabel = (id: EntityId, label: string): Operation => ({
  kind: 'update-entity',
  id,
  properties: { label },
  ...anyVersion,
});
const remove = (id: EntityId): Operation => ({ kind: 'delete-entity', id, ...anyVersion });
const conflict = /^CONFLICT .*another Seat already has the same hall and label$/;

test.each([
  ['é', 'é'.normalize('NFD')],
  ['2027-05-01T12:00:00Z', '2027-05-01T14:00:00.000+02:00'],
])('%s is taken in any spelling, until its entity is deleted', (label, same) => {
  const first = mutate(...seat(label));
  expect(() => mutate(...seat(same))).toThrow(conflict);
  mutate(...seat(same), remove(first));
  expect(() => mutate(...seat(label))).toThrow(conflict);
});

test('a missing part leaves an entity free, until it gets that part from either end', () => {
  mutate(...seat('a'), ...seat(null, hall, 2), ...seat('a', null, 4));
  const [unnamed, to] = [mutate(...seat(null)), mutate(...seat('a', null))];
  expect(() => mutate(relabel(unnamed, 'a'))).toThrow(conflict);
  const edge = { from: hall, type: 'seats', to, time: null, properties: {} };
  expect(() => mutate({ kind: 'add-association', ...edge, ifPresent: 'keep' })).toThrow(conflict);
});

test('a batch can swap values, and its refusal names the operation', () => {
  const [a, b] = [mutate(...seat('a')), mutate(...seat('b'))];
  mutate(relabel(a, 'b'), relabel(b, 'a'));
  expect(keys.size).toBe(2);
  expect(() => mutate(...seat('c'), ...seat('c', hall, 2), ...seat('d', hall, 4))).toThrow(/3\D+another Seat/);
});

test.each([3, 250].flatMap((length) => [{ length }, { length, onDelete: 'CASCADE' as const }]))(
  'a deletion leaves no keys: %o',
  ({ length, ...rule }) => {
    declarations = schemaWith([combination], rule);
    mutate(...Array.from({ length }, (_, nth) => seat(`s${nth}`, hall, 2 * nth)).flat());
    expect(keys.size).toBe(length);
    mutate(remove(hall));
    while (graph.entity(hall) !== null) commit((options) => deletionStep({ ...options, id: hall }));
    expect([...keys].filter((key) => key !== deletionUnderWay.key)).toEqual([]);
  },
);

test('a leader whose schema lacks the combination takes it from the record', () => {
  mutate(...seat('a'));
  declarations = declarationsInForce(schemaWith([]), recordTypes(emptyStoredSchema, schemaWith()));
  expect(() => mutate(...seat('a'))).toThrow(conflict);
});

test('after a leader of 0.4.0, keys that it has left are free, and all entities are checked again', () => {
  const first = mutate(...seat('a'));
  declarations = schemaWith([]);
  mutate(relabel(first, 'b'));
  declarations = schemaWith();
  mutate(...seat('a'));
  const recorded = recordTypes(emptyStoredSchema, declarations);
  const built = {
    ...recorded,
    keys: new Map([...recorded.keys].map(([space, key]) => [space, { ...key, checked: true }])),
  };
  expect(recordTypes(built, declarations)).toBe(built);
  expect(recordTypes({ ...built, computed: new Map() }, declarations).keys.get(combination.space)?.checked).toBe(false);
});
