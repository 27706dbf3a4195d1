import type { Entity } from '#server/graph/entity.ts';
import { isNamed, keysOfName, type NameKey } from '#server/graph/person-names.ts';
import type { SubjectProperty } from '#server/graph/rules/access-rules.ts';
import { allOf, andThen, type MaybePromise } from './maybe-promise.ts';
import type { Reader } from './reader.ts';

export type KeyReader = Pick<Reader, 'entity' | 'unique'>;

/** The people who have this name in any case or spelling, the one with exactly this name first. Rules must not bind the reader. */
export function readPeopleNamed(
  reader: KeyReader,
  name: string,
  subject: SubjectProperty,
): MaybePromise<readonly Entity[]> {
  return andThen(holdersOf(reader, keysOfName(name, subject)), (people) =>
    people.filter((person) => isNamed(person, name, subject)),
  );
}

/** The entity of each key, or null. All keys are looked up, so that the time does not tell which of them is there. */
export function holdersOf(
  reader: KeyReader,
  keys: readonly Pick<NameKey, 'key' | 'type'>[],
): MaybePromise<readonly (Entity | null)[]> {
  return allOf(
    keys.map(({ key, type }) => andThen(reader.unique(type, key), (id) => (id === null ? null : reader.entity(id)))),
  );
}
