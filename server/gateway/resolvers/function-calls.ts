/** The resolvers of the fields that an app declares itself. Its functions answer them (`server/functions`). */
import { Kind, print, type FieldDefinitionNode, type InputValueDefinitionNode, type TypeNode } from 'graphql';
import { memberTypes } from '#server/declarations/expand-interfaces.ts';
import { inputConstraintProblem, numbersIn } from '#server/declarations/property-constraint.ts';
import { directiveOf, directiveValue, namedType } from '#server/declarations/type-nodes.ts';
import type { KnownDefinitions } from '#server/declarations/typed/known-definitions.ts';
import type { JsonValue } from '#server/graph/entity.ts';
import { checkConstraint } from '#server/graph/evaluation/validate-properties.ts';
import { GraphError, withDetails } from '#server/graph/errors.ts';
import type { Command, PropertyChanges } from '#server/graph/evaluation/command.ts';
import { callKey, type FieldCall } from '../context/async-functions.ts';
import { allOf, andThen } from '../context/maybe-promise.ts';
import { computedTypeIn, readResult } from './function-results.ts';
import { withTraits, type FieldResolvers, type Resolver, type ResolverMap } from './resolver.ts';

/** The fields of Mutation that only functions can answer. `answered`: the resolvers of all others. */
export function ownMutations(known: KnownDefinitions, answered: FieldResolvers): readonly FieldDefinitionNode[] {
  return (known.object('Mutation')?.fields ?? []).filter(({ name }) => !Object.hasOwn(answered, name.value));
}

export function isAsync(field: FieldDefinitionNode): boolean {
  return directiveOf(field, 'async') !== undefined;
}

export function canBeLive(field: FieldDefinitionNode): boolean {
  const live = directiveValue(directiveOf(field, 'async'), 'live');
  return live?.kind === Kind.BOOLEAN && live.value;
}

export function functionCalls(known: KnownDefinitions, answered: ResolverMap): ResolverMap {
  const queries = (known.object('Query')?.fields ?? [])
    .filter((field) => isAsync(field) && !Object.hasOwn(answered['Query'] ?? {}, field.name.value))
    .map((field) => [field.name.value, asyncCallOf(field, known, 'Query')] as const);
  const mutations = ownMutations(known, answered['Mutation'] ?? {}).map(
    (field) =>
      [
        field.name.value,
        isAsync(field) ? asyncCallOf(field, known, 'Mutation') : callOf(field, known, answered),
      ] as const,
  );
  return { Query: Object.fromEntries(queries), Mutation: Object.fromEntries(mutations) };
}

/** What a function inside a commit returns. The log records the ids of `entities`, and a `value` as JSON. No function can return `other`. */
export type FunctionResult =
  /** A `Boolean` is true unless the function returns something falsy other than undefined, so that it need not return anything. */
  | { readonly kind: 'boolean'; readonly isRequired: boolean }
  | { readonly kind: 'value'; readonly isRequired: boolean }
  | { readonly kind: 'other'; readonly isRequired: boolean }
  | {
      readonly kind: 'entities';
      /** The entity types, by their names in the schema. */
      readonly types: readonly string[];
      readonly isList: boolean;
      readonly isRequired: boolean;
    };

export function resultOf(field: FieldDefinitionNode, known: KnownDefinitions, resolvers: ResolverMap): FunctionResult {
  const isRequired = field.type.kind === Kind.NON_NULL_TYPE;
  const type = nullable(field.type);
  const isList = type.kind === Kind.LIST_TYPE;
  const item = isList ? nullable(type.type) : type;
  const other = (): FunctionResult => ({
    kind: computedTypeIn(field, known, resolvers) === null ? 'value' : 'other',
    isRequired,
  });
  if (item.kind !== Kind.NAMED_TYPE) return other();
  const name = item.name.value;
  if (name === 'Boolean' && !isList) return { kind: 'boolean', isRequired };
  const types = (memberTypes(known.all).get(name) ?? [name]).filter((each) => {
    const object = known.object(each);
    return object !== undefined && directiveOf(object, 'entity') !== undefined;
  });
  return types.length === 0 ? other() : { kind: 'entities', types, isList, isRequired };
}

function nullable(type: TypeNode): TypeNode {
  return type.kind === Kind.NON_NULL_TYPE ? type.type : type;
}

/** The function runs once for an operation, at this node. Each run of the operation reads the entities of its result again. */
function asyncCallOf(field: FieldDefinitionNode, known: KnownDefinitions, type: FieldCall['type']): Resolver {
  const name = field.name.value;
  const resolver: Resolver = (_, { idempotencyKey, ...input }: PropertyChanges, context, info) => {
    const called = context.callOnce(info, async () => {
      checkConstraints(input, field.arguments ?? [], { known, path: '' });
      if (context.isOfFunction)
        throw new GraphError(
          'BAD_INPUT',
          `a function cannot execute the async field ${name}: call its function directly`,
        );
      const caller = await context.admitCaller(`${type}.${name}`);
      const given = context.idempotencyKeyOf(info, typeof idempotencyKey === 'string' ? idempotencyKey : null);
      const key = callKey(given, [caller.owner, name, input]);
      let seen = context.latestCommit;
      try {
        const { json, index } = await context.asyncFunctions.callField({ function: name, type, input, key, caller });
        seen = index;
        return readResult(json, field, { known, declarations: context.declarations });
      } finally {
        // The other fields get the whole time of a read, also if this one has failed.
        await context.include(seen);
        await context.checkCallerAgain(caller);
      }
    });
    return andThen(called, (show) => show(context.reader));
  };
  return withTraits(
    {
      callsFunction: true,
      isAsync: true,
      canBeLive: canBeLive(field),
      role: directiveOf(field, 'visitors') ? 'read' : 'write',
    },
    resolver,
  );
}

function callOf(field: FieldDefinitionNode, known: KnownDefinitions, resolvers: ResolverMap): Resolver {
  const name = field.name.value;
  const result = resultOf(field, known, resolvers);
  const resolver: Resolver = (_, { idempotencyKey, ...input }: PropertyChanges, context, info) => {
    checkConstraints(input, field.arguments ?? [], { known, path: '' });
    const key = typeof idempotencyKey === 'string' ? idempotencyKey : null;
    const command: Command = {
      operations: [{ kind: 'call', name, input }],
      ...(context.request.role === 'read' && { isOfReader: true }),
    };
    const called = context.once(info, () => context.mutate(info, command, key));
    return andThen(called, ({ results }): unknown => {
      const value = results[0]?.value;
      if (result.kind === 'boolean' && value === undefined) return true;
      if ((result.kind === 'value' || result.kind === 'boolean') && value !== undefined)
        return readResult(value, field, { known, declarations: context.declarations })(context.reader);
      // For stored data of 0.3.0: its recorded outcomes have no value.
      if (result.kind !== 'entities') {
        if (!result.isRequired) return null;
        throw new GraphError(
          'SCHEMA_DIFFERS',
          `${name} has taken effect, but the leader has recorded no ${print(field.type)}`,
        );
      }
      const entities = results.flatMap(({ id }) => id ?? []).map((id) => context.reader.entity(id));
      return andThen(allOf(entities), (all) => {
        const visible = all.filter((entity) => entity !== null);
        if (result.isList) return visible;
        if (visible.length > 0 || !result.isRequired) return visible[0] ?? null;
        throw new GraphError(
          'NOT_FOUND',
          `${name} has taken effect, but its result is deleted, or this client may not read it`,
        );
      });
    });
  };
  return withTraits({ callsFunction: true, ...(directiveOf(field, 'visitors') && { role: 'read' }) }, resolver);
}

/** Throws BAD_INPUT if a value is outside the `@constraint` of its field, in inputs at any depth. */
function checkConstraints(
  input: JsonValue,
  fields: readonly InputValueDefinitionNode[],
  { known, path }: { readonly known: KnownDefinitions; readonly path: string },
): void {
  const values = new Map<string, JsonValue>(Object.entries(input ?? {}));
  for (const field of fields) {
    const name = field.name.value;
    const directive = directiveOf(field, 'constraint');
    const constraint = directive && inputConstraintProblem(field, directive) === null ? numbersIn(directive) : null;
    const inner = known.input(namedType(field.type).name.value)?.fields;
    const check = (value: JsonValue, type: TypeNode, at: string): void => {
      if (value === null) return;
      const list = nullable(type);
      if (constraint !== null && (type === field.type || !Array.isArray(value))) checkConstraint(constraint, value, at);
      if (list.kind === Kind.LIST_TYPE && Array.isArray(value))
        value.forEach((item: JsonValue, index) => check(item, list.type, `${at}[${index}]`));
      else if (inner !== undefined) checkConstraints(value, inner, { known, path: `${at}.` });
    };
    try {
      check(values.get(name) ?? null, field.type, path + name);
    } catch (error) {
      throw withDetails(error, { field: name });
    }
  }
}
