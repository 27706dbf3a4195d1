import type { Declarations } from '#server/graph/declarations.ts';
import type { EntityId } from '#server/graph/identifiers.ts';
import { encodeGlobalId } from '#server/graph/opaque-text.ts';
import { andThen, type MaybePromise } from '../context/maybe-promise.ts';
import type { Reader } from '../context/reader.ts';
import type { Actor } from './actors.ts';
import { ScannedReader } from './scanned-reader.ts';

/** The id of the client's entity, or null if it has none. */
export function idOfCaller(
  client: Pick<Actor, 'person' | 'subject'>,
  unfiltered: Reader,
  declarations: Declarations,
): MaybePromise<string | null> {
  const type = declarations.rules?.subject?.type ?? '';
  return andThen(personOfCaller(client, unfiltered, declarations), (id) =>
    id === null ? null : encodeGlobalId(type, id),
  );
}

/** The same as a number. */
export function personOfCaller(
  client: Pick<Actor, 'person' | 'subject'>,
  unfiltered: Reader,
  declarations: Declarations,
): MaybePromise<EntityId | null> {
  const property = declarations.rules?.subject;
  return property ? new ScannedReader(unfiltered, declarations).personOf(client, property) : null;
}
