/**
 * For clients of 0.4.0, which may have stored its cursors. That release sorted a filtered list of associations by the
 * age of its entities. So a cursor has the time at which its entity was created, instead of that of the association.
 */
import { createdIn } from '#server/graph/identifiers.ts';
import { decodeCursor, encodeCursor } from '#server/graph/opaque-text.ts';
import type { IndexedList } from '#server/graph/query/indexed-query.ts';
import { allOf, andThen, type MaybePromise } from '../context/maybe-promise.ts';
import type { OperationContext } from '../context/operation-context.ts';
import { Connection } from './connections.ts';
import type { PagingArguments } from './paging.ts';

/** A connection in which such a cursor stands for the present position of its entry. */
export function withFormerCursors(
  context: OperationContext,
  list: IndexedList,
  args: PagingArguments,
  connect: (args: PagingArguments) => Connection,
): Connection {
  const given = connect(args);
  const present = (cursor: string | null = null) => cursor && presentCursor(context, list, cursor);
  return new Connection({
    page: () =>
      !args.after && !args.before
        ? given.page()
        : andThen(allOf([present(args.after), present(args.before)]), ([after = null, before = null]) =>
            connect({ ...args, after, before }).page(),
          ),
    count: () => given.count(),
    countBefore: (cursor, max) => andThen(present(cursor), (each) => given.countBefore(each, max)),
  });
}

function presentCursor(context: OperationContext, list: IndexedList, cursor: string): MaybePromise<string> {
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
