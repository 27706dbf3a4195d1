import type { Declarations } from '#server/graph/declarations.ts';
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
  const property = declarations.rules?.subject;
  if (!property) return null;
  const id = new ScannedReader(unfiltered, declarations).personOf(client, property);
  return andThen(id, (found) => (found === null ? null : encodeGlobalId(property.type, found)));
}
