/** Checks what a function has returned against the type of its field, and shows it to a client. */
import { Kind, print, specifiedScalarTypes, type FieldDefinitionNode, type TypeNode } from 'graphql';
import { memberTypes } from '#server/declarations/expand-interfaces.ts';
import { directiveOf, namedType } from '#server/declarations/type-nodes.ts';
import { associationProperties } from '#server/declarations/typed/association-properties.ts';
import type { KnownDefinitions } from '#server/declarations/typed/known-definitions.ts';
import type { Declarations } from '#server/graph/declarations.ts';
import { GraphError } from '#server/graph/errors.ts';
import { oncePer } from '#server/graph/once-per.ts';
import { decodeGlobalId } from '#server/graph/opaque-text.ts';
import { entityTypeName } from '#server/graph/schema-names.ts';
import { allOf, andThen } from '../context/maybe-promise.ts';
import type { GraphReader } from '../context/reader.ts';
import { scalars } from './scalars.ts';
import type { ResolverMap } from './resolver.ts';

/** The value for one run of an operation. Its entities are read then, with the rights of the client. */
export type ShownResult = (reader: GraphReader) => unknown;

/** The message says where the result is wrong. It has none of its values, so clients may see it. */
export class WrongResult extends GraphError {
  constructor(path: string, problem: string) {
    super('FUNCTION_FAILED', `the result ${path} ${problem}`);
  }
}

const objectsMax = 10_000;
const depthMax = 32;
const membersIn = oncePer((known: KnownDefinitions) => memberTypes(known.all));

/** A type in the result of a field whose own fields the engine computes, such as a connection. No function can return it. */
export function computedTypeIn(
  field: FieldDefinitionNode,
  known: KnownDefinitions,
  resolvers: ResolverMap,
): string | null {
  const ofAssociations = new Set(associationProperties(known).values());
  const reached = new Set([namedType(field.type).name.value]);
  for (const name of reached) {
    for (const member of membersIn(known).get(name) ?? []) reached.add(member);
    const object = known.object(name);
    if (object === undefined || directiveOf(object, 'entity')) continue;
    const has = (...fields: string[]): boolean => fields.every((each) => known.field(name, each) !== undefined);
    // An object with a function `then` would count as a promise.
    if (
      Object.hasOwn(resolvers, name) ||
      ofAssociations.has(name) ||
      has('then') ||
      has('edges', 'pageInfo') ||
      has('cursor', 'node')
    )
      return name;
    for (const { type } of object.fields ?? []) reached.add(namedType(type).name.value);
  }
  return null;
}

interface Schema {
  readonly known: KnownDefinitions;
  readonly declarations: Declarations;
}

/** Throws WrongResult. */
export function readResult(json: string, field: FieldDefinitionNode, schema: Schema): ShownResult {
  return new ResultReader(schema).field(JSON.parse(json), field.type, field.name.value);
}

class ResultReader {
  readonly #schema: Schema;
  #objects = 0;

  constructor(schema: Schema) {
    this.#schema = schema;
  }

  field(value: unknown, type: TypeNode, path: string): ShownResult {
    const show = this.#value(value, type, path);
    return (reader) =>
      andThen(show(reader), (shown) => {
        if (shown !== null || type.kind !== Kind.NON_NULL_TYPE) return shown;
        throw new GraphError(
          'NOT_FOUND',
          `the function has run, but its result ${path} is deleted, or this client may not read it`,
        );
      });
  }

  #value(value: unknown, type: TypeNode, path: string): ShownResult {
    if (type.kind === Kind.NON_NULL_TYPE) {
      if (value === null) throw new WrongResult(path, `is missing, and its type is ${print(type)}`);
      return this.#value(value, type.type, path);
    }
    if (value === null) return () => null;
    if (type.kind === Kind.LIST_TYPE) return this.#list(value, type.type, path);
    const name = type.name.value;
    if (!this.#schema.known.isLeaf(name)) return this.#object(value, name, path);
    const leaf = this.#leaf(value, name);
    if (leaf === undefined) throw new WrongResult(path, `is no ${name}`);
    return () => leaf;
  }

  /** Leaves out the entities that the client cannot read. */
  #list(value: unknown, item: TypeNode, path: string): ShownResult {
    if (!Array.isArray(value)) throw new WrongResult(path, 'is no list');
    if (value.length > objectsMax) throw new WrongResult(path, `has more than ${objectsMax} items`);
    const items = value.map((each, index) => this.#value(each, item, `${path}[${index}]`));
    return (reader) =>
      andThen(allOf(items.map((show) => show(reader))), (all) =>
        all.filter((shown, index) => shown !== null || value[index] === null),
      );
  }

  /** The value as a scalar or enum of the type. Undefined if it is not of this type. */
  #leaf(value: unknown, type: string): unknown {
    const values = enumValuesIn(this.#schema.known).get(type);
    if (values !== undefined) return values.find((each) => each === value);
    const scalar = specifiedScalarTypes.find(({ name }) => name === type) ?? scalars[type];
    // Files are given as paths.
    if (scalar === undefined) return typeof value === 'string' ? value : undefined;
    return unlessThrown(() => scalar.coerceInputValue?.(value));
  }

  #object(value: unknown, type: string, path: string): ShownResult {
    const { known } = this.#schema;
    if (++this.#objects > objectsMax || path.split('.').length > depthMax)
      throw new WrongResult(path, `is beyond ${objectsMax} objects or a depth of ${depthMax}`);
    const members = membersIn(known).get(type);
    const name = members === undefined ? type : members.find((each) => each === memberOf(value, '__typename'));
    const object = known.object(name ?? '');
    if (object === undefined || directiveOf(object, 'entity')) return this.#entity(value, members ?? [type], path);
    if (typeof value !== 'object' || Array.isArray(value)) throw new WrongResult(path, `is no ${type}`);
    // The executor calls the members that are functions, so only the selected entities are read.
    const fields = (object.fields ?? []).map(({ name: { value: field }, type: ofField }) => {
      const show = this.field(memberOf(value, field), ofField, `${path}.${field}`);
      return [field, (_: unknown, { reader }: { readonly reader: GraphReader }) => show(reader)] as const;
    });
    const shown = { ...Object.fromEntries(fields), __typename: name };
    return () => shown;
  }

  #entity(value: unknown, types: readonly string[], path: string): ShownResult {
    const text = memberOf(value, 'id') ?? value;
    const named = typeof text === 'string' ? unlessThrown(() => decodeGlobalId(text)) : undefined;
    if (named === undefined || !types.includes(entityTypeName(this.#schema.declarations, named.type)))
      throw new WrongResult(path, `is no ${types.join(' or ')}`);
    return (reader) => andThen(reader.entity(named.id), (entity) => (entity?.type === named.type ? entity : null));
  }
}

const enumValuesIn = oncePer((known: KnownDefinitions) => {
  const enums = known.all.filter((each) => each.kind === Kind.ENUM_TYPE_DEFINITION);
  return new Map(enums.map(({ name, values = [] }) => [name.value, values.map((each) => each.name.value)]));
});

function memberOf(value: unknown, name: string): unknown {
  return typeof value === 'object' && value !== null && Object.hasOwn(value, name) ? Reflect.get(value, name) : null;
}

function unlessThrown<Value>(parse: () => Value): Value | undefined {
  try {
    return parse();
  } catch {
    return undefined;
  }
}
