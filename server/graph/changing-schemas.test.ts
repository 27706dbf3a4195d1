/**
 * Goal: whatever an association was declared as before, no edge is left without its inverse or its ends, and everything can be deleted in the
 * end. Method: random commands under one random declaration of the same association after another.
 */
import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { scaled } from '#consensus/collections/testing/scale.ts';
import type { AssociationDeclaration, Declarations } from './declarations.ts';
import { GraphError } from './errors.ts';
import type { Operation } from './evaluation/command.ts';
import { evaluate } from './evaluation/evaluate.ts';
import { validateCommand } from './evaluation/validate.ts';
import { idsPerEntryMax, type EntityId, type LogIndex } from './identifiers.ts';
import { declarationsInForce, emptyStoredSchema, recordTypes } from './stored-schema.ts';
import { checkGraph } from './testing/check-graph.ts';
import { ReplayedGraph } from './testing/replayed-graph.ts';
import { cut, join, remove } from './testing/social-graph.ts';

const types = ['Photo', 'Note', 'Album', 'Shelf'];
const entities = new Map(types.map((type) => [type, { type, key: null, properties: new Map() }]));

/** The association type `in`, with the inverse `holds`. */
const schemas = fc
  .record({
    fromType: fc.constantFrom('Photo', 'Note', 'Note|Photo'),
    toType: fc.constantFrom('Album', 'Shelf', 'Album|Shelf'),
    single: fc.boolean(),
    isInverseSingle: fc.boolean(),
    required: fc.boolean(),
    onDelete: fc.constantFrom('CASCADE', 'RESTRICT', null),
    isDeclared: fc.integer({ min: 0, max: 3 }).map((pick) => pick > 0),
  })
  .map(({ fromType, toType, single, isInverseSingle, required, onDelete, isDeclared }): Declarations => {
    const rule = onDelete ?? (required ? 'RESTRICT' : null);
    const rules = single ? { required, ...(rule === null ? {} : { onDelete: rule }) } : {};
    const there: AssociationDeclaration = { type: 'in', inverse: 'holds', fromType, toType, single, ...rules };
    const back = { type: 'holds', inverse: 'in', fromType: toType, toType: fromType, single: isInverseSingle };
    return {
      entities,
      associations: new Map(isDeclared ? [there, back].map((one) => [one.type, one]) : []),
      digest: '',
    };
  });

const steps = fc.record({
  kind: fc.constantFrom('create', 'create in', 'join', 'join', 'cut', 'set', 'clear', 'remove'),
  type: fc.constantFrom(...types),
  association: fc.constantFrom('in', 'holds'),
  first: fc.nat(50),
  second: fc.nat(50),
});
type Step = typeof steps extends fc.Arbitrary<infer Value> ? Value : never;

function operationsOf(
  { kind, type, association, first, second }: Step,
  ids: readonly EntityId[],
): readonly Operation[] {
  const [from, to] = [ids[first % ids.length], ids[second % ids.length]];
  const create = { kind: 'create-entity', type, properties: {} } as const;
  if (kind === 'create' || from === undefined || to === undefined) return [create];
  if (kind === 'create in') return [create, join({ created: 0 }, association, to)];
  if (kind === 'join') return [join(from, association, to)];
  if (kind === 'cut') return [cut(from, association, to)];
  if (kind === 'remove') return [remove(from)];
  return [{ kind: 'set-association', from, type: association, to: kind === 'set' ? to : null, properties: {} }];
}

/** A graph whose leader knows all schemas so far. */
class ChangingGraph {
  readonly graph = new ReplayedGraph();
  #stored = emptyStoredSchema;
  #index = 0;

  /** The code of the refusal, or null. */
  run(own: Declarations, operations: readonly Operation[]): string | null {
    this.#stored = recordTypes(this.#stored, own);
    const declarations = declarationsInForce(own, this.#stored);
    try {
      validateCommand({ operations }, own);
    } catch (error) {
      if (error instanceof GraphError) return error.code;
      throw error;
    }
    this.#index += 1;
    const index = this.#index as LogIndex;
    let position = 0;
    const nextId = (): EntityId => (index * idsPerEntryMax + position++) as EntityId;
    const command = { operations };
    const { effects, outcome } = evaluate({
      view: this.graph,
      command,
      key: 'key',
      now: index,
      index,
      nextId,
      declarations,
    });
    this.graph.apply(effects);
    checkGraph(this.graph, declarations);
    return outcome.kind === 'refused' ? outcome.code : null;
  }
}

test('an association stays whole while its declaration changes', async () => {
  const phases = fc.array(fc.tuple(schemas, fc.array(steps, { maxLength: 20, size: 'max' })), {
    minLength: 1,
    maxLength: 4,
  });
  const property = fc.property(phases, (all) => {
    const changing = new ChangingGraph();
    const { entities: present } = changing.graph;
    for (const [own, chosen] of all)
      for (const step of chosen) changing.run(own, operationsOf(step, [...present.keys()]));
    const own = all.at(-1)?.[0] ?? expect.fail('there is a schema');
    // RESTRICT demands that what depends on others is deleted first.
    for (const type of types)
      for (const { id } of [...present.values()].filter((entity) => entity.type === type))
        if (present.has(id)) expect(changing.run(own, [remove(id)])).toBeNull();
    expect([present.size, changing.graph.associations.size]).toEqual([0, 0]);
  });
  await fc.assert(property, { numRuns: scaled(2_000) });
});
