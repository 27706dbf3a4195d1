import { expect, test } from 'vitest';
import { GraphCache } from '#server/cache/graph-cache.ts';
import type { EntityId, LogIndex } from '#server/graph/identifiers.ts';
import { noteUncached, type Pages } from './note-uncached.ts';

test('a type is not whole while one of its entities is cached as deleted by an entry that is not applied', async () => {
  const [id, applied] = [1 as EntityId, 5 as LogIndex];
  const cache = new GraphCache({ bytesMax: 10_000, horizon: applied });
  cache.coverage.track(applied);
  cache.coverage.setPartial();
  for (let other = 2 as EntityId; cache.coverage.takesUncached; other++)
    cache.coverage.noteUncached({ kind: 'entity', id: other });
  cache.fill({ kind: 'entity', id }, { kind: 'entity', entity: null }, (applied + 1) as LogIndex);
  const onePage = (read: () => Promise<void> | void): Pages => {
    const pages = {
      isDone: false,
      unreadId: Infinity,
      next: async () => {
        await read();
        pages.isDone = true;
      },
    };
    return pages;
  };
  const noting = noteUncached(
    { entitiesUpTo: Infinity, listsUpTo: Infinity, examples: [] },
    {
      cache,
      types: ['User'],
      pages: () => onePage(() => undefined),
      pagesOfType: (type, take) => onePage(() => take([{ id, type }], applied, Infinity)),
      loadEntities: () => Promise.resolve(),
    },
  );
  await expect(noting).rejects.toMatchObject({ code: 'DATABASE_BEHIND' });
  expect(cache.coverage.coversType('User')).toBe(false);
});
