import type { QueryImportMarksArgs, QueryTidiedKeysArgs } from '#schema/generated/server.ts';
import { allOf, andThen } from '#server/gateway/context/maybe-promise.ts';
import type { OperationContext } from '#server/gateway/operation/operation-context.ts';
import type { Resolver } from '#server/gateway/resolvers/resolver.ts';
import { GraphError } from '#server/graph/errors.ts';
import { decodeGlobalId } from '#server/graph/opaque-text.ts';
import { toSchemaNames, typeNamed } from '#server/graph/schema-names.ts';
import type { Module } from '../module.ts';
import { followTidiedKeys, indexKeyOf, markOf, markOfKey, marksMax, tidiedKeySpace } from './tidied-keys.ts';

const marks: Resolver = (_, { ids }: QueryImportMarksArgs, context) => {
  admit(context, ids);
  return allOf(ids.map((id) => decodeGlobalId(id, 'ids')).map(({ id }) => andThen(context.reader.entity(id), markOf)));
};

const tidiedKeys: Resolver = (_, { type, property, values }: QueryTidiedKeysArgs, context) => {
  admit(context, values);
  const declared = typeNamed(context.declarations.entities, type);
  if (declared === undefined) throw new GraphError('BAD_INPUT', 'the schema has no such type', { field: 'type' });
  const tidied = async (value: string): Promise<string | null> => {
    const id = await context.unfiltered.unique(tidiedKeySpace, indexKeyOf(declared.type, markOfKey(value)));
    const entity = id === null ? null : await context.reader.entity(id);
    const key = entity && toSchemaNames(entity.properties, declared.properties)[property];
    return typeof key === 'string' ? key : null;
  };
  return Promise.all(values.map(tidied));
};

export const importMarks: Module = {
  laterFiles: ['server/modules/import-marks/import-marks.graphql'],
  resolvers: { Query: { importMarks: marks, tidiedKeys } },
  afterCommand: followTidiedKeys,
};

function admit({ isRestricted }: OperationContext, asked: readonly string[]): void {
  if (isRestricted) throw new GraphError('FORBIDDEN', 'only operators may read the marks of imports');
  if (asked.length > marksMax)
    throw new GraphError('TOO_LARGE', `ask for at most ${marksMax} at once, not ${asked.length}`);
}
