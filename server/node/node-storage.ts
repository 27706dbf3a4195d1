import { join } from 'node:path';
import type { NodeId } from '#consensus/core/types.ts';
import { openIdentity, type Identity } from '#consensus/driver/identity.ts';
import { openFileLog } from '#consensus/storage/file-log.ts';
import { MemoryLog, type LogStorage, type RecoveredLog } from '#consensus/storage/log-storage.ts';
import { NodeDisk, type Disk } from '#consensus/storage/disk.ts';
import { ignoreFile, ignoreFolder } from '#server/config/ignore-files.ts';
import type { Config } from '#server/config/config.ts';
import type { Metrics } from '#server/observability/metrics.ts';
import type { NodeDisks } from './disks/node-disks.ts';

/** A file of the log that has reached this size is followed by a new one. */
export const segmentBytesMax = 16 * 1024 * 1024;

/** The identity and the log that a node finds in its data folder or in memory. */
export interface NodeStorage {
  readonly identity: Identity;
  readonly recovered: RecoveredLog;
  readonly storage: LogStorage;
}

export interface StorageOptions {
  /** Set for a single-node cluster, which does not open a port for other nodes. `inMemory`: it also writes nothing to disk. */
  readonly alone?: { readonly inMemory: boolean };
  /** Called once, when the node cannot continue (a log that cannot be written, a broken invariant). It must end the process. */
  readonly ended: (reason: Error) => void;
  /** Where the node reports its metrics. Null if nothing is measured. */
  readonly metrics: Metrics | null;
  /** Replaces the disk, for tests of what a killed node may lose. */
  readonly wrapDisk?: (disk: Disk) => Disk;
}

/** Opens the data folder, or creates an empty log in memory. Throws IdentityError or LogDamaged. */
export function openNodeStorage(
  config: Pick<Config, 'nodeId' | 'members' | 'dataFolder' | 'databaseUrl' | 'archive'>,
  { alone, ended, metrics, wrapDisk }: StorageOptions,
  disks: Pick<NodeDisks, 'onLogFull' | 'onLogWritten'>,
): NodeStorage {
  const nodeId = config.nodeId as NodeId;
  const members = config.members as readonly NodeId[];
  if (alone?.inMemory) {
    const storage = new MemoryLog();
    return { identity: { nodeId, state: { kind: 'empty' }, members }, recovered: storage.recovered, storage };
  }
  if (config.databaseUrl.startsWith('sqlite:'))
    ignoreFile(decodeURIComponent(config.databaseUrl.slice('sqlite:'.length)));
  if (config.archive !== undefined) ignoreFolder(config.archive.folder, ['*.commits']);
  const logFolder = join(config.dataFolder, 'log');
  const identity = openIdentity({ folder: config.dataFolder, nodeId, members, clusterId: null, logFolder });
  const nodeDisk = new NodeDisk(logFolder);
  const disk = wrapDisk?.(nodeDisk) ?? nodeDisk;
  const onSynced = (ms: number): void => {
    metrics?.log.synced(ms);
    disks.onLogWritten();
  };
  const onFull = (retry: () => void): void => disks.onLogFull(retry);
  return { identity, ...openFileLog({ disk, onFailure: ended, onFull, segmentBytesMax, onSynced }) };
}
