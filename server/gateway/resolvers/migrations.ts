/** The fields of `schema/functions/migrations.graphql`. Only apps with functions have them. */
import { callKey, type MigrationStart } from '../context/async-functions.ts';
import { forOperators, withTraits, type ResolverMap } from './resolver.ts';

const migrationProgress = withTraits(
  { ...forOperators, isAsync: true },
  (_, { name }: { readonly name: string }, context, info) =>
    context.once(info, () => context.asyncFunctions.migrationProgress(name)),
);

const startMigration = withTraits(forOperators, (_, start: Omit<MigrationStart, 'key'>, context, info) =>
  context.once(info, () =>
    context.asyncFunctions.startMigration({ ...start, key: callKey(context.idempotencyKeyOf(info, null), []) }),
  ),
);

export const migrationResolvers: ResolverMap = { Query: { migrationProgress }, Mutation: { startMigration } };
