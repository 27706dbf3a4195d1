import { LogPauses } from '#consensus/collections/log-pauses.ts';
import type { Config } from '#server/config/config.ts';
import type { Log } from '#server/observability/logger.ts';
import type { ObjectStore } from './store/object-store.ts';
import { openObjectStore } from './store/open-object-store.ts';

/** The store of a node, which logs its failures, and the node's scratch folder. */
export function storageOf(
  { pictures }: Pick<Config, 'pictures'>,
  log: Pick<Log, 'warn'>,
): { readonly store: ObjectStore; readonly scratch: string | null } {
  const pauses = new LogPauses();
  const code = 'PICTURES_UNAVAILABLE';
  const store = openObjectStore(pictures?.store, (cause) => {
    if (pauses.isDue(code, performance.now()))
      log.warn({ code, reason: String(cause) }, 'the store of large pictures cannot be used');
  });
  return { store, scratch: pictures?.scratch ?? null };
}
