import type { MutationUndeleteEntitiesArgs } from '#schema/generated/server.ts';
import { namedType } from '#server/declarations/type-nodes.ts';
import { withTraits } from '#server/gateway/resolvers/resolver.ts';
import type { Module } from '../module.ts';
import { undeleteOperation } from './evaluate-undelete.ts';

const undeleteEntities = withTraits({ role: 'operate' }, (_, { rows }: MutationUndeleteEntitiesArgs, context, info) =>
  context.once(info, async () => {
    const operations = [{ kind: 'module', name: 'undelete', input: { rows } }] as const;
    return (await context.mutate(info, { operations, skipsFunctions: true }, null)).commit;
  }),
);

export const undelete: Module = {
  laterFiles: ['server/modules/undelete/undelete.graphql'],
  operations: { undelete: undeleteOperation },
  derivedResolvers: (known) => {
    // An app may have a function of this name, which cannot return a commit.
    const field = known.field('Mutation', 'undeleteEntities');
    return field && namedType(field.type).name.value === 'Commit' ? { Mutation: { undeleteEntities } } : {};
  },
};
