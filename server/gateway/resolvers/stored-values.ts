/** The fields of `Undeclared` through which `instaface check` reads `StoredValues`. No rule applies, so only operators may. */
import type {
  UndeclaredStoredCountArgs,
  UndeclaredStoredEntitiesArgs,
  UndeclaredStoredIdsArgs,
  UndeclaredStoredListsArgs,
} from '#schema/generated/server.ts';
import type { CacheKey, CacheValue } from '#server/graph/cache-key.ts';
import { assert, GraphError } from '#server/graph/errors.ts';
import type { EntityId } from '#server/graph/identifiers.ts';
import { listLengthMax } from '#server/graph/limits.ts';
import { storedValuesOf } from '#server/graph/schema-change/read-stored-values.ts';
import { edgesPerReadMax, idsPerReadMax, type StoredValues } from '#server/graph/schema-change/stored-values.ts';
import { allOf, andThen, type MaybePromise } from '../context/maybe-promise.ts';
import type { OperationContext } from '../operation/operation-context.ts';
import type { GraphReader } from '../context/reader.ts';
import type { FieldResolvers } from './resolver.ts';

export const storedValueResolvers: FieldResolvers = {
  storedCount(_, { type }: UndeclaredStoredCountArgs, context) {
    const values = valuesFor(context);
    return hasEntityType(context, type) ? values.count(type) : 0;
  },
  storedIds(_, { type, before = null, length }: UndeclaredStoredIdsArgs, context) {
    const values = valuesFor(context);
    checkRange('length', length, listLengthMax);
    const end = before === null ? null : idOf(before);
    return hasEntityType(context, type) ? values.ids(type, end, length) : [];
  },
  storedEntities: (_, { ids }: UndeclaredStoredEntitiesArgs, context) => valuesFor(context).entities(idsOf(ids)),
  storedLists(_, { from, type, length }: UndeclaredStoredListsArgs, context) {
    const [values, ids] = [valuesFor(context), idsOf(from)];
    checkRange('length', length, Math.floor(edgesPerReadMax / Math.max(1, ids.length)));
    const isKnown = context.service.storedTypes().associations.some((each) => each.type === type);
    return isKnown ? values.lists(ids, type, length) : ids.map(() => ({ edges: [], complete: true }));
  },
};

function valuesFor(context: OperationContext): StoredValues {
  if (!context.isOperator) throw new GraphError('FORBIDDEN', 'only operators may read values as they are stored');
  const graph = context.unfiltered.asStored;
  return storedValuesOf({
    values: async (keys) => allOf(keys.map((key) => valueOf(graph, key))),
    result: async (query) => graph.query(query),
  });
}

function valueOf(graph: GraphReader, key: CacheKey): MaybePromise<CacheValue> {
  if (key.kind === 'entity') return andThen(graph.entity(key.id), (entity) => ({ kind: 'entity', entity }));
  assert(key.kind === 'list', 'stored values are entities or lists');
  return andThen(graph.list(key.from, key.type, key.length), (prefix) => ({ kind: 'list', prefix }));
}

function hasEntityType({ service }: OperationContext, type: string): boolean {
  return service.storedTypes().entities.includes(type);
}

function idsOf(ids: readonly number[]): readonly EntityId[] {
  if (ids.length > idsPerReadMax) throw new GraphError('BAD_INPUT', `at most ${idsPerReadMax} ids may be given`);
  return ids.map(idOf);
}

function idOf(id: number): EntityId {
  if (!Number.isSafeInteger(id) || id < 0) throw new GraphError('BAD_INPUT', `${id} is not an internal id`);
  return id as EntityId;
}

function checkRange(name: string, value: number, max: number): void {
  if (value < 1 || value > max) throw new GraphError('BAD_INPUT', `${name} must be between 1 and ${max}`);
}
