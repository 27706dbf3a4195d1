import type { DeclaredDeletionArgs, DeclaredWhyArgs } from '#schema/generated/server.ts';
import { builtInName, isBuiltIn } from '#server/declarations/later-files.ts';
import { perform } from '#server/gateway/context/maybe-promise.ts';
import { boundedList } from '#server/gateway/resolvers/arguments.ts';
import type { FieldInfo } from '#server/gateway/resolvers/resolver.ts';
import type { Declarations } from '#server/graph/declarations.ts';
import { GraphError } from '#server/graph/errors.ts';
import { decodeGlobalId } from '#server/graph/opaque-text.ts';
import { entityTypeName } from '#server/graph/schema-names.ts';
import type { Module } from '../module.ts';
import { previewDeletion } from './deletion-preview.ts';
import { describeMutations, ownQueries } from './own-functions.ts';
import { why } from './why.ts';

export const inspection: Module = {
  laterFiles: ['server/modules/inspection/inspection.graphql'],
  resolvers: {
    Declared: {
      subject: (_, _args, { declarations }) => subjectOf(declarations),
      jobType: (_, _args, { declarations }, info) => jobTypeOf(declarations, info),
      queries: (_, _args, _context, { schema }) => ownQueries(schema),
      mutations: (_, _args, _context, { schema }) => describeMutations(schema),
      functionLog: (_, _args, context, info) => {
        if (context.isRestricted) throw new GraphError('FORBIDDEN', 'only operators may read the log of functions');
        // Jobs bring rules. Without them this client need not be an operator, and other nodes may have functions already.
        if (jobTypeOf(context.declarations, info) === null) return [];
        return context.once(info, () => context.service.functionLog());
      },
      why: (_, args: DeclaredWhyArgs, context, { schema }) => perform(why(context, args, schema)),
      deletion: (_, { ids }: DeclaredDeletionArgs, context) =>
        previewDeletion(
          context,
          boundedList(ids, 'ids').map((id) => decodeGlobalId(id, 'ids').id),
        ),
    },
  },
};

function subjectOf(declarations: Declarations) {
  const subject = declarations.rules?.subject;
  if (!subject) return null;
  const { renamed = subject.property } =
    declarations.entities.get(subject.type)?.properties.get(subject.property) ?? {};
  return { type: entityTypeName(declarations, subject.type), property: renamed };
}

function jobTypeOf({ entities }: Declarations, { schema }: FieldInfo): string | null {
  const isOfJobs = (type: string): boolean => builtInName(type) === 'Job' && isBuiltIn(schema.getType(type)?.astNode);
  return entities.keys().find(isOfJobs) ?? null;
}
