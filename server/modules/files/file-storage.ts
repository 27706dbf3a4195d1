import { LogPauses } from '#consensus/collections/log-pauses.ts';
import { clusterIn } from '#consensus/driver/identity.ts';
import type { Config } from '#server/config/config.ts';
import type { Log } from '#server/observability/logger.ts';
import { decoderBytesFor, type DecoderLimits } from './decoder-limits.ts';
import { DiskSpace } from './store/disk-space.ts';
import { openObjectStore } from './store/open-object-store.ts';
import { openScratchFolder } from './store/scratch-folder.ts';
import { ownedStore } from './store/store-owner.ts';

/** The store and the scratch folder of a node. Both log their failures. */
export function storageOf(
  config: Partial<Pick<Config, 'dataFolder' | 'pictures'>> & { readonly limits: DecoderLimits },
  log: Pick<Log, 'warn'>,
) {
  const { dataFolder, pictures } = config;
  const pauses = new LogPauses();
  const code = 'PICTURES_UNAVAILABLE';
  const onFailure = (cause: unknown): void => {
    if (pauses.isDue(code, performance.now()))
      log.warn({ code, reason: String(cause) }, 'the store of large pictures cannot be used');
  };
  const scratch = pictures === undefined ? null : openScratchFolder(pictures.scratch, onFailure);
  const cluster = () => (dataFolder === undefined ? null : (clusterIn(dataFolder)?.id ?? null));
  const store = ownedStore(openObjectStore(pictures?.store, onFailure), cluster, onFailure);
  const decoderBytes = (): number => decoderBytesFor(config.limits, process.memoryUsage.rss());
  return { store, scratch, space: new DiskSpace(config), decoderBytes };
}
