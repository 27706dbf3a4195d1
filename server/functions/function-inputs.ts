/** Reads the input of a call such as `graph.createTool(…)`. It does for functions what GraphQL does for clients. */
import { GraphQLError, Kind, specifiedScalarTypes, type InputValueDefinitionNode, type TypeNode } from 'graphql';
import * as is from '#consensus/collections/checks.ts';
import { entityTypes } from '#server/declarations/typed/entity-operations.ts';
import type { KnownDefinitions } from '#server/declarations/typed/known-definitions.ts';
import { scalars } from '#server/gateway/resolvers/scalars.ts';
import { GraphError } from '#server/graph/errors.ts';
import { oncePer } from '#server/graph/once-per.ts';
import { describe } from './given-values.ts';

type Values = Readonly<Record<string, unknown>>;

/** The members of every entity beside its id that `{ ...tool }` copies. They are no mistake of the author. */
const copiedMembers: ReadonlySet<string> = new Set(['type', 'createdAt', 'updatedAt']);

const typesByName = oncePer(
  (fields: readonly InputValueDefinitionNode[]) => new Map(fields.map(({ name, type }) => [name.value, type])),
);

/**
 * Unlike a client, a function may give an object with an id for an id, an id for an input that needs nothing else, and a number for a time.
 * Whether the values fit their properties is checked later, as for every command.
 */
export class FunctionInputs {
  readonly known: KnownDefinitions;
  /** By the names of the mutations. */
  readonly #inputTypes: ReadonlyMap<string, TypeNode | undefined>;

  constructor(known: KnownDefinitions) {
    this.known = known;
    this.#inputTypes = new Map(
      known
        .object('Mutation')
        ?.fields?.map((field) => [field.name.value, typesByName(field.arguments ?? []).get('input')]),
    );
  }

  /** `json`: the input. Throws GraphError BAD_INPUT. */
  read(mutation: string, json: string): Values {
    const type = this.#inputTypes.get(mutation);
    const input = type && this.#value(JSON.parse(json), type, `${mutation}: input`);
    if (!is.record(input)) throw new GraphError('BAD_INPUT', `${mutation}: the input is missing`);
    return input;
  }

  #value(value: unknown, type: TypeNode, path: string): unknown {
    if (value === null) return null;
    if (type.kind === Kind.NON_NULL_TYPE) return this.#value(value, type.type, path);
    if (type.kind === Kind.LIST_TYPE) {
      const items: readonly unknown[] = Array.isArray(value) ? value : [value];
      if (type.type.kind === Kind.NON_NULL_TYPE && items.includes(null))
        throw new GraphError('BAD_INPUT', `${path}[${items.indexOf(null)}] has no value`);
      return items.map((item, index) => this.#value(item, type.type, `${path}[${index}]`));
    }
    const fields = this.known.input(type.name.value)?.fields;
    return fields === undefined ? scalarOf(value, type.name.value, path) : this.#object(value, fields, path);
  }

  #object(given: unknown, fields: readonly InputValueDefinitionNode[], path: string): Values {
    const types = typesByName(fields);
    const hasId = types.has('id');
    const value = hasId && typeof given === 'string' ? { id: given } : given;
    if (!is.record(value)) throw new GraphError('BAD_INPUT', `${path} must be an object, not ${describe(value)}`);
    if (hasId && (value['id'] ?? null) === null) throw new GraphError('BAD_INPUT', `${path}.id is required`);
    const members: Record<string, unknown> = {};
    for (const name of Object.keys(value)) {
      const type = types.get(name);
      if (type !== undefined) members[name] = this.#value(value[name], type, `${path}.${name}`);
      else if (!hasId || !(copiedMembers.has(name) || this.#isCopiedProperty(value, name)))
        throw new GraphError(
          'BAD_INPUT',
          `${path} has no field ${JSON.stringify(name.slice(0, 100))}; there are ${[...types.keys()].join(', ')}`,
        );
    }
    return members;
  }

  /** A copy of an entity may stand where only its id is needed, as in `{ ...user, role }` for a membership. */
  #isCopiedProperty(value: Values, name: string): boolean {
    const declaring = entityTypes(this.known).filter(({ fields }) => fields?.some((each) => each.name.value === name));
    // The copy names its type, unless that has a field `type`.
    const isOfCopy = (type: string): boolean => value['type'] === type || this.known.field(type, 'type') !== undefined;
    return 'createdAt' in value && declaring.some((type) => isOfCopy(type.name.value));
  }
}

function scalarOf(value: unknown, type: string, path: string): unknown {
  if (type === 'ID') {
    const id = is.record(value) ? value['id'] : value;
    if (typeof id === 'string') return id;
    throw new GraphError('BAD_INPUT', `${path} must be an entity or an id, not ${describe(value)}`);
  }
  try {
    const written = type === 'DateTime' && typeof value === 'number' ? new Date(value).toJSON() : value;
    return scalars[type]?.coerceInputValue?.(written) ?? value;
  } catch (error) {
    throw error instanceof GraphQLError ? new GraphError('BAD_INPUT', `${path}: ${error.message}`) : error;
  }
}

/** The same where no later check finds a value of another kind, as in a condition. Throws GraphError BAD_INPUT. */
export function checkedLeaf(value: unknown, type: string, path: string, known: KnownDefinitions): unknown {
  const scalar = specifiedScalarTypes.find(({ name }) => name === type && name !== 'ID');
  const names = known.valuesOf(type);
  if (names !== undefined && !names.some((name) => name === value))
    throw new GraphError('BAD_INPUT', `${path} must be one of ${names.join(', ')}`);
  try {
    return scalar === undefined ? scalarOf(value, type, path) : scalar.coerceInputValue(value);
  } catch (error) {
    if (!(error instanceof GraphQLError)) throw error;
    throw new GraphError('BAD_INPUT', `${path} must have the type ${type}, and is ${describe(value)}`);
  }
}
