/** The resolvers of the mutations that an app declares itself. Its functions carry them out, at the leader (`server/functions`). */
import { Kind, print, type FieldDefinitionNode, type TypeNode } from 'graphql';
import { memberTypes } from '#server/declarations/expand-interfaces.ts';
import { directiveOf } from '#server/declarations/type-nodes.ts';
import type { KnownDefinitions } from '#server/declarations/typed/known-definitions.ts';
import { GraphError } from '#server/graph/errors.ts';
import type { PropertyChanges } from '#server/graph/evaluation/command.ts';
import { allOf, andThen } from '../context/maybe-promise.ts';
import { withTraits, type FieldResolvers, type Resolver } from './resolver.ts';

/** The fields of Mutation that only functions can answer. `answered`: the resolvers of all others. */
export function ownMutations(known: KnownDefinitions, answered: FieldResolvers): readonly FieldDefinitionNode[] {
  return (known.object('Mutation')?.fields ?? []).filter(({ name }) => !Object.hasOwn(answered, name.value));
}

export function functionCalls(known: KnownDefinitions, answered: FieldResolvers): FieldResolvers {
  return Object.fromEntries(ownMutations(known, answered).map((field) => [field.name.value, callOf(field, known)]));
}

/** What a mutation of an app returns. The log records only ids, so no function can return `other`. */
export type FunctionResult =
  | { readonly kind: 'true' }
  | { readonly kind: 'other'; readonly isRequired: boolean }
  | {
      readonly kind: 'entities';
      /** The entity types, by their names in the schema. */
      readonly types: readonly string[];
      readonly isList: boolean;
      readonly isRequired: boolean;
    };

export function resultOf(field: FieldDefinitionNode, known: KnownDefinitions): FunctionResult {
  const isRequired = field.type.kind === Kind.NON_NULL_TYPE;
  const type = nullable(field.type);
  const isList = type.kind === Kind.LIST_TYPE;
  const item = isList ? nullable(type.type) : type;
  if (item.kind !== Kind.NAMED_TYPE) return { kind: 'other', isRequired };
  const name = item.name.value;
  if (name === 'Boolean' && !isList) return { kind: 'true' };
  const types = (memberTypes(known.all).get(name) ?? [name]).filter((each) => {
    const object = known.object(each);
    return object !== undefined && directiveOf(object, 'entity') !== undefined;
  });
  return types.length === 0 ? { kind: 'other', isRequired } : { kind: 'entities', types, isList, isRequired };
}

function nullable(type: TypeNode): TypeNode {
  return type.kind === Kind.NON_NULL_TYPE ? type.type : type;
}

function callOf(field: FieldDefinitionNode, known: KnownDefinitions): Resolver {
  const name = field.name.value;
  const result = resultOf(field, known);
  const resolver: Resolver = (_, { idempotencyKey, ...input }: PropertyChanges, context, info) => {
    const key = typeof idempotencyKey === 'string' ? idempotencyKey : null;
    const called = context.once(info, () => context.mutate(info, { operations: [{ kind: 'call', name, input }] }, key));
    return andThen(called, ({ results }): unknown => {
      if (result.kind === 'true') return true;
      if (result.kind === 'other') {
        if (!result.isRequired) return null;
        throw new GraphError(
          'SCHEMA_DIFFERS',
          `${name} has taken effect, but a function cannot return ${print(field.type)}`,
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
