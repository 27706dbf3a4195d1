/**
 * For clients of 0.4.0, which may have stored its cursors. That release sorted a filtered list of associations by the
 * age of its entities. So a cursor has the time at which its entity was created, instead of that of the association.
 */
import { createdIn } from '#server/graph/identifiers.ts';
import { decodeCursor, encodeCursor } from '#server/graph/opaque-text.ts';
import type { IndexedList } from '#server/graph/query/indexed-query.ts';
import { andThen, type MaybePromise } from '../context/maybe-promise.ts';
import type { OperationContext } from '../operation/operation-context.ts';

/** The cursor for the present position of the entry that such a cursor stands for. Other cursors stay as they are. */
export function presentCursor(context: OperationContext, list: IndexedList, cursor: string): MaybePromise<string> {
  const { reader } = context;
  const { time, to } = decodeCursor(cursor);
  const upgradeIndex = context.storedSchema()?.upgradeIndex ?? Infinity;
  if (createdIn(to) >= upgradeIndex) return cursor;
  return andThen(reader.association(list.from, list.association, to), (edge) => {
    // An entry that has changed since the upgrade may have moved, and a cursor does not move with its entry.
    if (edge === null || edge.time === time || edge.version > upgradeIndex) return cursor;
    return andThen(reader.entity(to), (entity) => (entity?.createdAt === time ? encodeCursor(edge) : cursor));
  });
}
