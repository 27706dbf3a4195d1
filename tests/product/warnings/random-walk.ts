/** Looks for a right that an edit has given. It uses stored graphs and the real evaluation, and nothing by which the product verifies advice. */
import { MemoryNode } from '#server/gateway/testing/memory-node.ts';
import { associationsFrom, typesIn } from '#server/graph/declarations.ts';
import type { AssociationDeclaration, Declarations, PropertyDeclaration } from '#server/graph/declarations.ts';
import type { JsonValue } from '#server/graph/entity.ts';
import type { Operation } from '#server/graph/evaluation/command.ts';
import type { EntityId } from '#server/graph/identifiers.ts';
import type { Draws } from '../draw/draws.ts';
import { send } from './real-graph.ts';

const people = ['ada', 'bob', 'eve'];

/**
 * People and an operator send random commands to a node with the edited schema. Each accepted one also goes to a node with the former schema, so
 * both have the same graph. `gain` is the first command that this node refuses.
 */
export async function randomWalk({ before, after }: Record<'before' | 'after', Declarations>, draws: Draws) {
  const [former, edited] = [new MemoryNode(before), new MemoryNode(after)];
  const commands = new Commands(before, draws);
  // A refused command uses up ids, so they differ between the nodes.
  const formerIds = new Map<unknown, unknown>();
  const translated = (operations: readonly Operation[]): readonly Operation[] =>
    JSON.parse(JSON.stringify(operations), (_, value: unknown) => formerIds.get(value) ?? value);
  let accepted = 0;
  for (let step = 0; step < 500; step++) {
    const operations = commands.draw(step);
    for (const sender of step < 40 || draws.chance(0.2) ? [undefined] : draws.shuffled(people)) {
      const { outcome, ids } = await send(edited, operations, sender);
      if (outcome !== 'done') continue;
      const same = await send(former, translated(operations), sender);
      if (same.outcome !== 'done') return { accepted, gain: JSON.stringify({ sender, operations, same }) };
      if (ids[0]) formerIds.set(ids[0], same.ids[0]);
      commands.note(operations[0], ids[0]);
      if (sender !== undefined) accepted++;
      break;
    }
  }
  return { accepted, gain: null };
}

class Commands {
  readonly #declarations: Declarations;
  readonly #draws: Draws;
  readonly #types = new Map<EntityId, string>();

  constructor(declarations: Declarations, draws: Draws) {
    this.#declarations = declarations;
    this.#draws = draws;
  }

  note(operation: Operation | undefined, id: EntityId | null | undefined): void {
    if (operation?.kind === 'create-entity' && id) this.#types.set(id, operation.type);
    if (operation?.kind === 'delete-entity' && typeof operation.id === 'number') this.#types.delete(operation.id);
  }

  draw(step: number): readonly Operation[] {
    const [draws, { entities, rules }] = [this.#draws, this.#declarations];
    const { type: person = '', property: key = '' } = rules?.subject ?? {};
    const name = people[step];
    if (name !== undefined) return this.#creation(person, { [key]: name });
    if (draws.chance(step < 40 ? 0.6 : 0.1))
      return this.#creation(draws.pick([...entities.keys()].filter((each) => each !== person)));
    const [id, type] = draws.pick([...this.#types]);
    const named = { id, expectedType: null, ifVersion: null };
    if (type !== person && draws.chance(0.05)) return [{ kind: 'delete-entity', ...named }];
    const associations = associationsFrom(this.#declarations, type).filter(({ field }) => field !== undefined);
    if (associations.length > 0 && draws.chance(0.6)) return this.#link(id, draws.pick(associations));
    // An update without properties needs only the right to read.
    const properties = draws
      .some(0.5, Object.entries(this.#properties(type)))
      .filter(([each]) => type !== person || each !== key);
    return [{ kind: 'update-entity', ...named, properties: Object.fromEntries(properties) }];
  }

  #creation(type: string, given = {}): readonly Operation[] {
    const links = associationsFrom(this.#declarations, type)
      .filter(({ required, single }) => required || (single && this.#draws.chance(0.5)))
      .flatMap((association) => this.#link({ created: 0 }, association));
    return [{ kind: 'create-entity', type, properties: { ...this.#properties(type), ...given } }, ...links];
  }

  #link(from: EntityId | { created: number }, { type, toType, single }: AssociationDeclaration): readonly Operation[] {
    const ends = [...this.#types].filter(([, each]) => typesIn(toType).includes(each));
    if (ends.length === 0) return [];
    const edge = { from, type, to: this.#draws.pick(ends)[0] };
    if (typeof from === 'number' && this.#draws.chance(0.3)) return [{ kind: 'remove-association', ...edge }];
    if (single) return [{ kind: 'set-association', ...edge, properties: {} }];
    return [{ kind: 'add-association', ...edge, properties: {}, time: null, ifPresent: 'replace' }];
  }

  #properties(type: string): Record<string, JsonValue> {
    const choices = ({ kind, values }: PropertyDeclaration): readonly JsonValue[] =>
      values ?? (kind === 'Boolean' ? [true, false] : kind === 'Int' ? [0, 1, 2, 3] : ['one', 'other']);
    const declared = [...(this.#declarations.entities.get(type)?.properties.values() ?? [])];
    return Object.fromEntries(declared.map((property) => [property.name, this.#draws.pick(choices(property))]));
  }
}
