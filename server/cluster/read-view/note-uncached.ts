/**
 * Reads the keys of the part of the graph that does not fit into the cache. The cache then knows that all other values are absent. Most lists
 * that a page asks for are empty, so this saves most misses.
 */
import type { GraphCache } from '#server/cache/graph-cache.ts';
import type { EntityId, EntityType, LogIndex } from '#server/graph/identifiers.ts';
import { isPreloaded, type PagedTable, type TableRow } from '#server/graph/query/table-page.ts';
import { behind } from './fills.ts';

/** A cursor over a table, which begins with the newest entities. */
export interface Pages {
  readonly isDone: boolean;
  /** All rows with a greater id have been read. */
  readonly unreadId: number;
  next(): Promise<void>;
}

/** It is called again with the same page, or a newer one, if it fails. */
export type TakePage<Row = TableRow> = (
  rows: readonly Row[],
  asOfIndex: LogIndex,
  deadline: number,
) => Promise<void> | void;

export type EntityRow = Pick<TableRow, 'id' | 'type'>;

/** The greatest ids of which entities and lists may not have been loaded. */
export interface Unread {
  readonly entitiesUpTo: number;
  readonly listsUpTo: number;
  /** An entity of each type that was loaded. */
  readonly examples: Iterable<EntityId>;
}

interface NoteOptions {
  readonly cache: GraphCache;
  readonly pages: (table: PagedTable, take: TakePage, after?: TableRow | null) => Pages;
  readonly types: readonly EntityType[];
  readonly pagesOfType: (type: EntityType, take: TakePage<EntityRow>) => Pages;
  /** Loads those of the entities that are not cached. */
  readonly loadEntities: (rows: readonly EntityRow[], deadline: number) => Promise<void>;
}

/** Goes on from the newest entities to the oldest, until the filter of the cache is full. Absent values of older ones stay misses. */
export async function noteUncached(unread: Unread, options: NoteOptions): Promise<void> {
  const { entitiesUpTo, examples, listsUpTo } = unread;
  const { cache, pages } = options;
  const { coverage } = cache;
  // This gives up the types that are too large already.
  for (const id of examples) cache.keepsTypeOf(id);
  const entities = pages('entities', (rows, _, deadline) => takeEntities(options, rows, deadline), above(entitiesUpTo));
  const lists = pages(
    'counts',
    (rows) => rows.forEach(({ id, type }) => coverage.noteUncached({ kind: 'count', from: id, type })),
    above(listsUpTo),
  );
  while (!(entities.isDone && lists.isDone) && coverage.takesUncached) {
    await (entities.isDone || (!lists.isDone && lists.unreadId > entities.unreadId) ? lists : entities).next();
    coverage.coverFrom(Math.max(entities.unreadId, lists.unreadId) + 1);
  }
  const keys = pages('keys', (rows) =>
    rows.forEach(({ type, key }) => coverage.noteUncached({ kind: 'unique', type, key })),
  );
  while (!keys.isDone && coverage.takesUncached) await keys.next();
  if (keys.isDone) coverage.coverAll();
  for (const type of options.types) await loadIfSmall(options, type);
}

/** The filter may be full before it reaches the oldest ids, where a small type such as people often is. So that is read by its own pages. */
async function loadIfSmall(options: NoteOptions, type: EntityType): Promise<void> {
  const { coverage } = options.cache;
  if (!isPreloaded(type) || coverage.coversType(type)) return;
  const entities = options.pagesOfType(type, (rows, _, deadline) => takeEntities(options, rows, deadline));
  while (!entities.isDone && coverage.keepsType(type)) await entities.next();
  if (entities.isDone) coverage.coverType(type);
}

/** The entities of a type are loaded for as long as the cache keeps that type whole. */
async function takeEntities({ cache, loadEntities }: NoteOptions, rows: readonly EntityRow[], deadline: number) {
  const { coverage } = cache;
  await loadEntities(
    rows.filter(({ type }) => !isPreloaded(type) || coverage.keepsType(type)),
    deadline,
  );
  for (const { id, type } of rows) {
    if (!isPreloaded(type) || cache.keepsTypeOf(id)) continue;
    // An entity that was deleted since its page was read leaves its type whole.
    if (!coverage.keepsType(type) || !cache.holds({ kind: 'entity', id }))
      coverage.noteUncached({ kind: 'entity', id }, type);
    // A reader has cached it as deleted by an entry after P. Until P is there, the type would lack it.
    else if (cache.entity(id) === undefined) throw behind();
  }
}

/** The position after which the rows with this id follow. */
function above(id: number): TableRow | null {
  return id === Infinity ? null : { id: (id + 1) as EntityId, type: '', key: '', count: 0 };
}
