import { Random } from '../random.ts';
import type { ClusterWeather, ClusterWeatherKind } from './cluster-weather.ts';
import { drawAnyClusterWeather } from './weathers/any-cluster-weather.ts';
import { drawBusyLoops } from './weathers/busy-loops.ts';
import { drawHubs } from './weathers/hubs.ts';
import { drawNewClusterDisks } from './weathers/new-cluster-disks.ts';
import { drawSecondThoughts } from './weathers/second-thoughts.ts';
import { drawShortLogs } from './weathers/short-logs.ts';
import { drawSmallCaches } from './weathers/small-caches.ts';
import { drawStalls } from './weathers/stalls.ts';
import { drawUnsteadyDatabase } from './weathers/unsteady-database.ts';

/**
 * Larger than any seed. Determines which weather each seed gets. The value keeps `any` weather for the seeds that were
 * stored before the kinds existed.
 */
const beyondSeeds = 139 * 2 ** 41;
/** The same for threads. */
const beyondKinds = 150 * 2 ** 41;
const threadsShare = 0.3;
/** The same for preloading. */
const beyondThreads = 161 * 2 ** 41;
const preloadingShare = 0.4;

/**
 * Four in ten seeds use the weather `any`. The others use kinds that create rare situations. `random` belongs to the run,
 * and the kind is drawn with a separate generator. So a seed with `any` weather always gives the same run, whatever other
 * kinds exist.
 */
export function drawClusterWeather(seed: number, random: Random): ClusterWeather {
  const weather = withThreads(new Random(seed + beyondKinds), drawWithoutThreads(seed, random));
  return withPreloading(new Random(seed + beyondThreads), weather);
}

/** So does preloading. It may take many seconds, and the cache may fill up during it or afterwards. */
function withPreloading(random: Random, weather: ClusterWeather): ClusterWeather {
  if (!random.chance(preloadingShare)) return weather;
  const cacheBytesMax = random.pick([weather.cacheBytesMax, 15_000, 40_000, 100_000, 300_000]);
  return { ...weather, cacheBytesMax, preloadPercent: random.pick([5, 30, 100]) };
}

/** Threads join in any kind of weather. */
function withThreads(random: Random, weather: ClusterWeather): ClusterWeather {
  if (!random.chance(threadsShare)) return weather;
  const sum = Object.values(weather.faults).reduce((all, weight) => all + weight, 0);
  const faults = { ...weather.faults, 'thread-ends': sum * random.next(), 'thread-hangs': (sum * random.next()) / 2 };
  return { ...weather, threads: random.between(1, 2), faults };
}

function drawWithoutThreads(seed: number, random: Random): ClusterWeather {
  const any = drawAnyClusterWeather(random);
  const ofKind = new Random(seed + beyondSeeds);
  const kind = kindOf(ofKind.next());
  switch (kind) {
    case 'any':
      return any;
    case 'short-logs':
      return { ...any, ...drawShortLogs(ofKind) };
    case 'unsteady-database':
      return { ...any, ...drawUnsteadyDatabase(ofKind) };
    case 'small-caches':
      return { ...any, ...drawSmallCaches(ofKind) };
    case 'hubs':
      return { ...any, ...drawHubs(ofKind) };
    case 'busy-loops':
      return { ...any, ...drawBusyLoops(ofKind) };
    case 'second-thoughts':
      return { ...any, ...drawSecondThoughts(ofKind) };
    case 'stalls':
      return { ...any, ...drawStalls(ofKind) };
    case 'new-disks':
      return { ...any, ...drawNewClusterDisks(ofKind) };
  }
}

function kindOf(drawn: number): ClusterWeatherKind {
  if (drawn < 0.4) return 'any';
  if (drawn < 0.5) return 'short-logs';
  if (drawn < 0.6) return 'unsteady-database';
  if (drawn < 0.68) return 'small-caches';
  if (drawn < 0.76) return 'hubs';
  if (drawn < 0.83) return 'busy-loops';
  if (drawn < 0.88) return 'second-thoughts';
  return drawn < 0.95 ? 'stalls' : 'new-disks';
}
