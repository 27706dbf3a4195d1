import type { MutationUndeleteEntitiesArgs } from '#schema/generated/server.ts';
import { besideApp } from '#server/declarations/later-files.ts';
import { withTraits } from '#server/gateway/resolvers/resolver.ts';
import type { Module } from '../module.ts';
import { undeleteOperation } from './evaluate-undelete.ts';

const undeleteEntities = withTraits({ role: 'operate' }, (_, { rows }: MutationUndeleteEntitiesArgs, context, info) =>
  context.once(info, async () => {
    const operations = [{ kind: 'module', name: 'undelete', input: { rows: rows.join('') } }] as const;
    return (await context.mutate(info, { operations, skipsFunctions: true }, null)).commit;
  }),
);

export const undelete: Module = {
  laterFiles: ['server/modules/undelete/undelete.graphql'],
  operations: { undelete: undeleteOperation },
  derivedResolvers: (known) => ({ Mutation: besideApp(known, 'Mutation', { undeleteEntities }) }),
};
