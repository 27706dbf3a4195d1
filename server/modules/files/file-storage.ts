import { LogPauses } from '#consensus/collections/log-pauses.ts';
import type { Config } from '#server/config/config.ts';
import type { Log } from '#server/observability/logger.ts';
import { DiskSpace } from './store/disk-space.ts';
import type { ObjectStore } from './store/object-store.ts';
import { openObjectStore } from './store/open-object-store.ts';
import { openScratchFolder, type ScratchFolder } from './store/scratch-folder.ts';

/** The store and the scratch folder of a node. Both log their failures. */
export function storageOf(
  config: Partial<Pick<Config, 'dataFolder' | 'pictures'>>,
  log: Pick<Log, 'warn'>,
): { readonly store: ObjectStore; readonly scratch: ScratchFolder | null; readonly space: DiskSpace } {
  const { pictures } = config;
  const pauses = new LogPauses();
  const code = 'PICTURES_UNAVAILABLE';
  const onFailure = (cause: unknown): void => {
    if (pauses.isDue(code, performance.now()))
      log.warn({ code, reason: String(cause) }, 'the store of large pictures cannot be used');
  };
  const scratch = pictures === undefined ? null : openScratchFolder(pictures.scratch, onFailure);
  return { store: openObjectStore(pictures?.store, onFailure), scratch, space: new DiskSpace(config) };
}
