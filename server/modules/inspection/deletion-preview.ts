import type { DeletionPreview, EntitiesOfType } from '#schema/generated/server.ts';
import { allOf, andThen, type MaybePromise } from '#server/gateway/context/maybe-promise.ts';
import type { OperationContext } from '#server/gateway/operation/operation-context.ts';
import { dependentsOn, constrains } from '#server/graph/declarations.ts';
import type { Entity } from '#server/graph/entity.ts';
import type { EntityId } from '#server/graph/identifiers.ts';
import { entityTypeName } from '#server/graph/schema-names.ts';

const countedMax = 1_000;
const levelsMax = 20;

/** Follows `onDelete` from the entities, one level at a time. An entity that depends on several of them counts once. */
export function previewDeletion(
  { declarations, reader }: OperationContext,
  ids: readonly EntityId[],
): MaybePromise<DeletionPreview> {
  const deleted = new Map<EntityId, Entity>();
  const restricting = new Map<EntityId, Entity>();
  const chosen = new Set(ids);
  const stays = ({ id }: Entity): boolean => !chosen.has(id) && !deleted.has(id);
  let [left, isCut] = [countedMax, false];

  const entitiesOf = (wanted: readonly EntityId[]): MaybePromise<readonly Entity[]> =>
    andThen(allOf(wanted.map((id) => reader.entity(id))), (all) => all.filter((entity) => entity !== null));

  const dependentsOf = ({ id, type }: Entity) =>
    dependentsOn(declarations, type).map(({ association, inverse, rule }) =>
      andThen(reader.count(id, association.type), (count) => {
        const length = Math.min(count, left);
        left -= length;
        isCut ||= length < count;
        if (length === 0) return [];
        const listed = andThen(reader.list(id, association.type, length), ({ edges }) =>
          entitiesOf(edges.slice(0, length).map(({ to }) => to)),
        );
        return andThen(listed, (entities) => {
          const found = entities.filter((entity) => stays(entity) && constrains(inverse, entity.type));
          for (const entity of found) (rule === 'CASCADE' ? deleted : restricting).set(entity.id, entity);
          return rule === 'CASCADE' ? found : [];
        });
      }),
    );

  const counted = (entities: Iterable<Entity>): readonly EntitiesOfType[] =>
    [...Map.groupBy(entities, ({ type }) => entityTypeName(declarations, type))]
      .map(([type, { length }]) => ({ type, count: length }))
      .sort((one, other) => (one.type < other.type ? -1 : 1));

  const follow = (level: readonly Entity[], depth: number): MaybePromise<DeletionPreview> =>
    level.length > 0 && depth < levelsMax
      ? andThen(allOf(level.flatMap(dependentsOf)), (next) => follow(next.flat(), depth + 1))
      : {
          deleted: counted(deleted.values()),
          restricting: counted(restricting.values().filter(stays)),
          isCut: isCut || level.length > 0,
        };

  return andThen(entitiesOf([...chosen]), (level) => follow(level, 0));
}
