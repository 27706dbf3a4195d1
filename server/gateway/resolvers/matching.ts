/** Mutations of all entities that meet conditions, in one commit: `updateTools`, `deleteTools`. */
import { Kind, visit } from 'graphql';
import type { Entity, JsonValue } from '#server/graph/entity.ts';
import { GraphError } from '#server/graph/errors.ts';
import { errorOfInput } from '#server/graph/evaluation/operation-prefix.ts';
import type { Declarations } from '#server/graph/declarations.ts';
import { isOutdated } from '#server/graph/evaluation/changed-matches.ts';
import type { Operation } from '#server/graph/evaluation/command.ts';
import type { EntityId, LogIndex } from '#server/graph/identifiers.ts';
import { withClient } from '#server/graph/query/id-parameters.ts';
import { sortForm } from '#server/graph/query/property-indexes.ts';
import { conditionsOf, meansAll, type Where } from '#server/graph/query/where.ts';
import { dependsOnClient } from '#server/graph/rules/client-conditions.ts';
import type { Commit } from '#server/cluster/node-service.ts';
import type { OperationContext } from '../operation/operation-context.ts';
import { declaredEntity } from './arguments.ts';
import { personOfClient, withCaller } from '../lists/caller-in-where.ts';
import { entitiesOf } from '../lists/connections.ts';
import { filterableOf } from '../lists/filterable.ts';
import { listOfType } from '../lists/filtered-list.ts';
import { mutationOutcome } from './mutations.ts';
import type { TypedInput } from './input-operations.ts';
import type { FieldInfo, Resolver } from './resolver.ts';

/** The most entities that one mutation changes. */
const matchesMax = 1_000;
/** How often the entities are looked for, if others meet the conditions by the time of the commit. */
const attemptsMax = 8;

type Match = Pick<Entity, 'id' | 'type' | 'version'>;

interface Matches {
  readonly count: number;
  readonly commit: Commit | null;
}

/**
 * The node finds the entities, and the leader checks that they are still the right ones (`changed-matches.ts`). `operationsFor`: the same number of
 * operations for each of them.
 */
export function matchingMutation(
  { name, mutation }: { readonly name: string; readonly mutation: string },
  operationsFor: (entity: Match, set: TypedInput, declarations: Declarations) => readonly Operation[],
): Resolver {
  interface Input {
    readonly where?: Where | null;
    readonly all?: boolean | null;
    readonly set?: TypedInput;
    readonly idempotencyKey?: string | null;
  }
  return (_, { input }: { readonly input: Input }, context, info) =>
    context.once(info, async (): Promise<Matches> => {
      const { declarations } = context;
      const [given, set] = [input.where ?? {}, input.set ?? {}];
      const { type } = declaredEntity(declarations, name);
      const variables = variablesInWhere(info) ?? given;
      if (!input.all && Object.keys(given).length === 0) throw meansAll('where');
      // What the document itself leaves empty, as in `some: {}`, is meant. A variable may have lost what was `undefined`.
      const refusesAll = !input.all && /\{\}|""|null/.test(JSON.stringify(variables));
      const asked = filterableOf(context, info, { type, association: null });
      // The example also shows mistakes in the input if no entity is found.
      const perEntity = operationsFor({ id: 1 as EntityId, type, version: 0 as LogIndex }, set, declarations).length;
      const intent = JSON.parse(JSON.stringify([mutation, given, set])) as JsonValue;
      const idempotencyKey = context.idempotencyKeyOf(info, input.idempotencyKey);
      for (let attempt = 1; ; attempt++) {
        const { value, index } = await context.readLatest(async (latest) => {
          const where = await withCaller(given, latest);
          const stated = conditionsOf(asked, where, sortForm, { isStrict: true, refusesAll });
          // A step of a field with `@through` may name the client.
          const conditions = stated.some(dependsOnClient) ? withClient(stated, await personOfClient(latest)) : stated;
          return { conditions, found: await find(latest, { name, where, info }) };
        });
        const { conditions, found } = value;
        if (found.length === 0) return earlier(context, idempotencyKey, perEntity);
        const operations = found.flatMap((entity) => operationsFor(entity, set, declarations));
        const matches = { type, where: conditions, asOfIndex: index, ids: found.map(({ id }) => id) };
        try {
          const { commit, results } = await context.mutate(info, { operations, intent, matches }, idempotencyKey);
          return { count: results.length / perEntity, commit };
        } catch (error) {
          if (!isOutdated(error) || attempt === attemptsMax) throw errorOfInput(error);
        }
      }
    });
}

/**
 * The values of the variables in `where`, or null if the whole input is a variable. Throws if one has no value: GraphQL leaves such a
 * condition out, which would widen the mutation to other entities.
 */
function variablesInWhere({ fieldNodes, variableValues: { coerced } }: FieldInfo): readonly unknown[] | null {
  const input = fieldNodes[0]?.arguments?.find(({ name }) => name.value === 'input')?.value;
  const where = input?.kind === Kind.OBJECT ? input.fields.find(({ name }) => name.value === 'where') : undefined;
  if (where === undefined) return null;
  const values: unknown[] = [];
  visit(where, {
    [Kind.VARIABLE]: ({ name: { value: name } }) => {
      if (Object.hasOwn(coerced, name)) return void values.push(coerced[name]);
      throw new GraphError('BAD_INPUT', `the variable $${name} in where has no value, so nothing was changed`);
    },
  });
  return values;
}

/** The result of the first attempt, which has changed the entities so that they no longer meet the conditions. Otherwise nothing was changed. */
async function earlier(context: OperationContext, idempotencyKey: string | null, perEntity: number): Promise<Matches> {
  const answer = idempotencyKey === null ? null : await context.service.mutationStatus(idempotencyKey, context.owner);
  if (answer?.recorded?.outcome.kind !== 'done') return { count: 0, commit: null };
  return { count: answer.recorded.outcome.results.length / perEntity, commit: mutationOutcome(answer).commit };
}

async function find(
  context: OperationContext,
  { name, where, info }: { readonly name: string; readonly where: Where; readonly info: FieldInfo },
): Promise<readonly Entity[]> {
  const { edges, hasNextPage } = await listOfType(context, name, { where, first: matchesMax }, info).page();
  if (hasNextPage)
    throw new GraphError(
      'LIMIT_EXCEEDED',
      `more than ${matchesMax} entities meet the conditions: add one, and repeat the mutation for the others`,
    );
  const entities = await entitiesOf(
    context,
    edges.map(({ to }) => to),
  );
  // One that is deleted in several commits can still be read.
  return entities.filter((entity) => entity !== null);
}
