import { expect, test } from 'vitest';
import type { AssociationDeclaration, Declarations } from './declarations.ts';
import { evaluate } from './evaluation/evaluate.ts';
import type { Operation } from './evaluation/command.ts';
import { idsPerEntryMax, type EntityId, type LogIndex } from './identifiers.ts';
import {
  declarationsInForce,
  emptyStoredSchema,
  isRecorded,
  recordTypes,
  schemaProperties,
  storedSchemaOf,
} from './stored-schema.ts';
import { ReplayedGraph } from './testing/replayed-graph.ts';
import { cut, join, remove } from './testing/social-graph.ts';

function schema(associations: readonly AssociationDeclaration[], types = ['User', 'Note']): Declarations {
  const entities = new Map(types.map((type) => [type, { type, key: null, properties: new Map() }]));
  return { entities, associations: new Map(associations.map((one) => [one.type, one])), digest: 'test' };
}

const noted = { type: 'noted', inverse: 'notedby', fromType: 'User', toType: 'Note', single: false };
const notedBy = { type: 'notedby', inverse: 'noted', fromType: 'Note', toType: 'User', single: true };
const about = { type: 'about', inverse: null, fromType: 'Note', toType: 'User', single: false };
const described = { type: 'described', inverse: 'about', fromType: 'User', toType: 'Note', single: false };
const withNotes = schema([noted, notedBy, about]);

/** A graph that is changed under one schema after another, with the record that a cluster keeps of them. */
class ChangingGraph {
  readonly graph = new ReplayedGraph();
  #stored = emptyStoredSchema;
  #index = 0;

  run(own: Declarations, ...operations: Operation[]): readonly (EntityId | null)[] {
    this.#stored = storedSchemaOf({ properties: schemaProperties(recordTypes(this.#stored, own)) });
    this.#index += 1;
    let position = 0;
    const { effects, outcome } = evaluate({
      view: this.graph,
      command: { operations },
      key: 'key',
      now: this.#index,
      index: this.#index as LogIndex,
      nextId: () => (this.#index * idsPerEntryMax + position++) as EntityId,
      declarations: declarationsInForce(own, this.#stored),
    });
    this.graph.apply(effects);
    if (outcome.kind !== 'done') throw new Error(JSON.stringify(outcome));
    return outcome.results.map(({ id }) => id);
  }

  create(own: Declarations, type: string): EntityId {
    const [id] = this.run(own, { kind: 'create-entity', type, properties: {} });
    if (typeof id !== 'number') throw new Error('nothing was created');
    return id;
  }

  edges(): readonly string[] {
    for (const [list, count] of this.graph.counts) {
      const found = [...this.graph.associations.keys()].filter((edge) => edge.startsWith(`${list} `));
      expect(found.length, list).toBe(count);
    }
    return [...this.graph.associations.values()].map(({ type }) => type).sort();
  }
}

test('an entity is deleted with its edges of a type that nobody declares any more', () => {
  const graph = new ChangingGraph();
  const [user, note] = [graph.create(withNotes, 'User'), graph.create(withNotes, 'Note')];
  graph.run(withNotes, join(user, 'noted', note));
  expect(graph.edges()).toEqual(['noted', 'notedby']);
  graph.run(schema([], ['User']), remove(user));
  expect(graph.edges()).toEqual([]);
  graph.run(withNotes, join(graph.create(withNotes, 'User'), 'noted', note));
});

test('an edge from before its type had an inverse, or had another one, is removed whole', () => {
  const withInverse = schema([noted, notedBy, { ...about, inverse: 'described' }, described]);
  const renamed = schema([noted, notedBy, { ...about, inverse: 'told' }, { ...described, type: 'told' }]);
  for (const [first, then] of [
    [withNotes, withInverse],
    [withInverse, renamed],
    [renamed, withInverse],
    [withInverse, withNotes],
  ] as const) {
    for (const act of ['cut', 'delete the user', 'delete the note', 'replace'] as const) {
      const graph = new ChangingGraph();
      const [user, note] = [graph.create(first, 'User'), graph.create(first, 'Note')];
      const other = graph.create(first, 'Note');
      graph.run(first, join(note, 'about', user));
      graph.run(then, join(other, 'about', user));
      if (act === 'replace') {
        graph.run(then, join(note, 'about', user, { ifPresent: 'replace', time: 1 }));
        graph.edges();
      }
      if (act === 'delete the user') graph.run(then, remove(user));
      else if (act === 'delete the note') graph.run(then, remove(note));
      else graph.run(then, cut(note, 'about', user));
      const inverse = then.associations.get('about')?.inverse ?? null;
      const known = first.associations.get('about')?.inverse ?? null;
      // An edge made without an inverse is not found when the user is deleted: it stays, leads to a missing entity, and can be removed.
      if (act === 'delete the user') {
        expect(graph.edges()).toEqual([...(known === null ? ['about'] : []), ...(inverse === null ? ['about'] : [])]);
      } else expect(graph.edges()).toEqual(inverse === null ? ['about'] : ['about', inverse]);
    }
  }
});

test('an edge of 0.1.0, which kept no record, can be removed after its type got an inverse', () => {
  const graph = new ChangingGraph();
  const withInverse = schema([{ ...about, inverse: 'described' }, described]);
  const [user, note] = [graph.create(withInverse, 'User'), graph.create(withInverse, 'Note')];
  const association = { from: note, type: 'about', to: user, time: 1, properties: {}, version: 1 as LogIndex };
  graph.graph.apply([
    { kind: 'association-put', association },
    { kind: 'count-put', from: note, type: 'about', count: 1 },
  ]);
  graph.run(withInverse, cut(note, 'about', user));
  expect(graph.edges()).toEqual([]);
});

test('a schema that says nothing new leaves the record as it is', () => {
  const stored = recordTypes(emptyStoredSchema, withNotes);
  expect(isRecorded(stored, withNotes)).toBe(true);
  expect(isRecorded(stored, schema([noted, notedBy], ['User']))).toBe(true);
  expect(isRecorded(stored, schema([noted, notedBy, { ...about, inverse: 'described' }, described]))).toBe(false);
  expect(storedSchemaOf({ properties: JSON.parse(JSON.stringify(schemaProperties(stored))) as never })).toEqual(stored);
});

test('an entity whose type has left an association is deleted with the edges that it had there', () => {
  const likes = { type: 'likes', inverse: 'likedby', fromType: 'User', toType: 'Note|Photo', single: false };
  const likedBy = { type: 'likedby', inverse: 'likes', fromType: 'Note|Photo', toType: 'User', single: false };
  const types = ['User', 'Note', 'Photo'];
  const both = schema([likes, likedBy], types);
  const notesAlone = schema(
    [
      { ...likes, toType: 'Note' },
      { ...likedBy, fromType: 'Note' },
    ],
    types,
  );
  const photosAlone = schema(
    [
      { ...likes, toType: 'Photo' },
      { ...likedBy, fromType: 'Photo' },
    ],
    types,
  );
  for (const [before, after] of [
    [both, notesAlone],
    [both, schema([], types)],
    [photosAlone, notesAlone],
  ] as const) {
    const changing = new ChangingGraph();
    const [user, photo] = [changing.create(before, 'User'), changing.create(before, 'Photo')];
    changing.run(before, join(user, 'likes', photo));
    changing.run(after, remove(photo));
    expect(changing.edges()).toEqual([]);
    expect([...changing.graph.associations.keys()]).toEqual([]);
  }
});
