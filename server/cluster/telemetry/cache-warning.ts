import { nearlyFullShare } from '#server/graph/limits.ts';

/** A warning if the graph is about to outgrow the cache, or has; else null. `fill`: see `ReadView.cacheFill`. */
export function cacheWarning(fill: number | null, cacheBytes: number): string | null {
  if (fill === null || fill < nearlyFullShare) return null;
  const cache = `the cache of ${Math.round(cacheBytes / 2 ** 20)} MiB`;
  const state =
    fill < 1
      ? `the graph will soon outgrow ${cache}`
      : `the graph has outgrown ${cache}, so more reads need the database`;
  return `${state}: give the node more memory, or raise INSTAFACE_CACHE_BYTES_MAX if it is set (docs/scaling.md)`;
}
