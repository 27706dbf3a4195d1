import type { ReadSession } from '#server/cluster/node-service.ts';
import { oncePer } from '#server/graph/once-per.ts';
import type { EntryIds, IdsKey, IdsCache } from '../context/ids-cache.ts';
import type { Reader } from '../context/reader.ts';
import { newSelection } from './operation-program.ts';
import { CacheBenefit, type ResponseCache } from './response-cache.ts';

/** A hit saves about as much as it costs to cache this many lists. */
const listsPerHit = 4;

const sharingOf = oncePer((_association: IdsKey['association']) => ({
  selection: newSelection(),
  benefit: new CacheBenefit(listsPerHit),
}));

/** Keeps the ids as parts of the response cache, which bounds their memory and knows when they are outdated. */
export class SharedIds implements IdsCache {
  readonly #cache: ResponseCache;
  readonly #reader: Reader;
  readonly #session: ReadSession;

  constructor(cache: ResponseCache, reader: Reader, session: ReadSession) {
    this.#cache = cache;
    this.#reader = reader;
    this.#session = session;
  }

  idsOf({ association, from, question }: IdsKey, read: () => EntryIds): EntryIds {
    const { selection, benefit } = sharingOf(association);
    const key = { selection, id: from, variant: question };
    const cached = this.#cache.findPart(key, this.#session);
    if (cached !== null && 'ids' in cached) {
      benefit.onHit();
      this.#reader.noteRead(cached.dependencies);
      return cached;
    }
    if (!this.#cache.isPartRequestedAgain(key) || !benefit.admits()) return read();
    // They count as wasted until hits pay for them.
    benefit.onWasted();
    const { value: entries, dependencies } = this.#reader.readPart(read);
    if (dependencies === null || this.#session.hasLeftIndex()) return entries;
    const index = this.#session.index();
    // Copies have no spare capacity.
    const copies = { ids: entries.ids.slice(), ends: entries.ends.slice(), dependencies: [...dependencies] };
    this.#cache.setPart({ ...key, ...copies, madeAt: index, trueSince: index });
    return entries;
  }
}
