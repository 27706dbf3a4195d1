/** The forms in which people write entities in JSON, and in which exports of Firebase, Prisma, Supabase and MongoDB have them. */
import { ofEveryEntity, plain } from '#server/import-export/formats/columns.ts';
import { isObject, plainValue, stringOrJson } from '#server/import-export/formats/json-values.ts';
import type { JsonObject } from './located-json.ts';

/** Beside the types: the files to which entities refer. */
export const filesMember = '$files';

/** An entity in a file. `name`: its key, if it is a member of an object such as `{ "ada": { … } }`. */
export interface SeedItem {
  readonly name?: string | undefined;
  readonly fields: JsonObject;
}

const fieldsOfCluster = new Set([...ofEveryEntity].map(plain));

/** Whether the cluster sets this field of each entity. */
export function isOfCluster(field: string): boolean {
  return fieldsOfCluster.has(plain(field));
}

/** The entities of a type. They are a list, the members of an object, or a single entity. Null for any other value. */
export function itemsIn(group: unknown): readonly SeedItem[] | null {
  if (Array.isArray(group)) return group.every(isObject) ? group.map((fields) => ({ fields })) : null;
  return isObject(group) ? (namedItems(group) ?? [{ fields: group }]) : null;
}

function namedItems(group: JsonObject): readonly SeedItem[] | null {
  const members = Object.entries(group);
  const areItems = members.every((member): member is [string, JsonObject] => isObject(member[1]));
  return areItems ? members.map(([name, fields]) => ({ name, fields })) : null;
}

/**
 * Splits the members of an entity into its type, its id and its values. A member `type` is a value if the entity has
 * such a property. `unused` names the members that contradict an earlier type or id.
 */
export function entityParts(fields: JsonObject, hasProperty: (name: string) => boolean) {
  // Firestore has the lists below an entity apart from its values.
  const { __collections__: lists, ...own } = fields;
  const all = [...Object.entries(own), ...Object.entries(isObject(lists) ? lists : {})];
  const isType = (name: string): boolean => /^(?:type|__typename|_type)$/.test(name) && !hasProperty(name);
  const isId = (name: string): boolean => /^_?id$/.test(name);
  const unused: string[] = [];
  const first = (isIt: (name: string) => boolean): string | null => {
    let found: string | null = null;
    for (const [name, value] of all) {
      if (!isIt(name) || value === null) continue;
      const text = stringOrJson(plainValue(value));
      found ??= text;
      if (text !== found) unused.push(name);
    }
    return found;
  };
  return { type: first(isType), id: first(isId), unused, values: all.filter(([name]) => !isType(name) && !isId(name)) };
}

/** The entities at the other end of an association. Each is given by its name, or with its fields. */
export function endsIn(value: unknown, isList: boolean): readonly (string | SeedItem)[] {
  const given = plainValue(value);
  if (given === null) return [];
  if (Array.isArray(given)) return given.flatMap((each) => endsIn(each, false));
  if (!isObject(given)) return [stringOrJson(given)];
  const members = Object.entries(given);
  // Prisma writes `{ create: [{ … }], connect: { id: 1 } }`.
  if (members.every(([name]) => name === 'create' || name === 'connect'))
    return members.flatMap(([, each]) => endsIn(each, isList));
  if (!isList) return [{ fields: given }];
  // Firebase writes `{ ada: true, bob: true }`.
  if (members.every(([, each]) => each === true)) return members.map(([name]) => name);
  return namedItems(given) ?? [{ fields: given }];
}
