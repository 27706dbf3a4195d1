import { CacheRecords } from '../cache-records.ts';

/** The records of a cache without a log, so that a value can be replaced directly. */
export function plainRecords(bytesMax: number): CacheRecords {
  const ignore = (): void => undefined;
  return new CacheRecords({
    bytesMax,
    onForgotten: ignore,
    onFull: ignore,
    onEvicted: ignore,
    keeps: () => false,
    spareBytes: () => 0,
  });
}
