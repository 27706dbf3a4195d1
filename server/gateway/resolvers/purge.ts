/** `purgeType`: deletes the stored data of a type that the schema no longer declares, one page in each commit. */
import type { MutationPurgeTypeArgs } from '#schema/generated/server.ts';
import { idsIn } from '#server/graph/cache-key.ts';
import { inverseTypes } from '#server/graph/declarations.ts';
import { GraphError } from '#server/graph/errors.ts';
import { errorOfInput } from '#server/graph/evaluation/operation-prefix.ts';
import type { Operation } from '#server/graph/evaluation/command.ts';
import { operationsMax } from '#server/graph/limits.ts';
import { associationName, isOwnAssociationName, typeNamed } from '#server/graph/schema-names.ts';
import type { OperationContext } from '../operation/operation-context.ts';
import { allOfType, entitiesOf } from '../lists/connections.ts';
import { withTraits, type Resolver, type ResolverMap } from './resolver.ts';

/** The next operations. Null: nothing is left. */
type NextPage = (context: OperationContext, type: string, first: number) => Promise<readonly Operation[] | null>;

const purgeType: Resolver = (_, { type, first = 1 }: MutationPurgeTypeArgs, context, info) =>
  context.once(info, async () => {
    checkPageLength(first);
    const nextPage = pagesOf(context, type);
    refuseOtherSchemas(context);
    const { value: operations } = await context.readLatest((latest) => nextPage(latest, type, first));
    if (operations === null) return { count: 0 };
    if (operations.length === 0) throw new GraphError('BUSY', `earlier deletions of ${type} are under way: try again`);
    const { results } = await context
      .mutate(info, { operations, purges: type, intent: ['purgeType', type, first] }, null)
      .catch((error: unknown) => {
        throw errorOfInput(error);
      });
    // Another purge may have been faster, and 0 would say that nothing is left.
    return { count: results.filter(({ changed }) => changed).length || results.length };
  });

function pagesOf({ declarations, service }: OperationContext, type: string): NextPage {
  const { entities, associations } = service.storedTypes();
  const isStored = associations.some((each) => each.type === type);
  const isDeclared = isStored ? isOwnAssociationName(declarations, type) : typeNamed(declarations.associations, type);
  if (isDeclared || typeNamed(declarations.entities, type) !== undefined)
    throw new GraphError(
      'BAD_INPUT',
      `the schema declares ${type}: only types that were removed from it can be purged`,
    );
  if (entities.includes(type)) return nextEntities;
  if (!isStored)
    throw new GraphError('BAD_INPUT', `no schema of this cluster has had a type ${JSON.stringify(type.slice(0, 100))}`);
  const inverse = associations.find(
    (each) => declarations.associations.has(each.type) && inverseTypes(each).includes(type),
  );
  if (inverse === undefined) return nextAssociations;
  throw new GraphError(
    'BAD_INPUT',
    `${type} was the inverse of ${associationName(inverse)}, which is declared and would be deleted with it`,
  );
}

export function checkPageLength(first: number): void {
  if (first < 1 || first > operationsMax)
    throw new GraphError('BAD_INPUT', `first must be from 1 to ${operationsMax}, not ${first}`);
}

/** A node that lacks a file by mistake must not delete what the others serve. */
export function refuseOtherSchemas({ service }: OperationContext): void {
  const digests = new Set(service.clusterState().members.map(({ report }) => report.appDigests?.schema));
  if (digests.size > 1)
    throw new GraphError(
      'SCHEMA_DIFFERS',
      'all members must run with the same schema and version before data is purged',
    );
}

const nextEntities: NextPage = async (context, type, first) => {
  const { edges, hasNextPage } = await allOfType(context, type, { first }).page();
  if (edges.length === 0 && !hasNextPage) return null;
  const entities = await entitiesOf(
    context,
    edges.map(({ to }) => to),
  );
  return entities.flatMap((entity) =>
    entity?.deletingKey === null ? { kind: 'delete-entity', id: entity.id, expectedType: type, ifVersion: null } : [],
  );
};

const nextAssociations: NextPage = async ({ reader }, type, first) => {
  const starts = idsIn(await reader.query({ kind: 'most-connected', type, length: first }));
  if (starts.length === 0) return null;
  const length = Math.floor(first / starts.length);
  const lists = await Promise.all(
    starts.map(async (from) => (await reader.list(from, type, length)).edges.slice(0, length)),
  );
  return lists.flat().map(({ from, to }) => ({ kind: 'remove-association', from, type, to }));
};

export const purgeResolvers: ResolverMap = { Mutation: { purgeType: withTraits({ role: 'operate' }, purgeType) } };
