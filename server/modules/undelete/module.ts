import type { MutationUndeleteEntitiesArgs } from '#schema/generated/server.ts';
import { forOperators, withTraits } from '#server/gateway/resolvers/resolver.ts';
import type { Module } from '../module.ts';
import { undeleteOperation } from './evaluate-undelete.ts';
import { neededPaths } from './needed-paths.ts';

const undeleteEntities = withTraits({ role: 'operate' }, (_, { rows }: MutationUndeleteEntitiesArgs, context, info) =>
  context.once(info, async () => {
    const input = { rows: rows.join('') };
    const operations = [{ kind: 'module', name: 'undelete-with-needs', input }] as const;
    return (await context.mutate(info, { operations, skipsFunctions: true }, null)).commit;
  }),
);

const undeleteNeeds = withTraits(forOperators, (_, _arguments, context) => neededPaths(context.declarations));

export const undelete: Module = {
  laterFiles: ['server/modules/undelete/undelete.graphql'],
  operations: { 'undelete-with-needs': undeleteOperation },
  resolvers: { Query: { undeleteNeeds }, Mutation: { undeleteEntities } },
};
