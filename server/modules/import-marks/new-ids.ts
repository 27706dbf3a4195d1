import type { EntityId } from '#server/graph/identifiers.ts';
import { encodeGlobalId, globalIdOrNull } from '#server/graph/opaque-text.ts';

/** No cluster gives out ids this large. */
const unusedIds = 2 ** 52;

/**
 * Replaces each id in the strings of a JSON value by the one that an import has given its entity. The id of an entity
 * that was not imported must not come to mean another one, so it becomes an id that nothing has.
 */
export function withNewIds<Json>(value: Json, newIdOf: (id: string) => string | undefined): Json {
  const replace = (word: string): string => {
    const former = globalIdOrNull(word);
    if (former === null || former.id >= unusedIds) return word;
    return newIdOf(word) ?? encodeGlobalId(former.type, (former.id + unusedIds) as EntityId);
  };
  // The first alternatives skip the escapes of JSON, such as the n of \n.
  return JSON.parse(JSON.stringify(value).replaceAll(/\\u.{4}|\\.|[A-Za-z\d]+/g, replace));
}
