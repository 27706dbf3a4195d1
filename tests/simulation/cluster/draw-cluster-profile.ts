import { Random } from '../random.ts';
import type { ClusterProfile, ClusterProfileKind } from './cluster-profile.ts';
import { drawAnyClusterProfile } from './fault-profiles/any-cluster-profile.ts';
import { drawBusyLoops } from './fault-profiles/busy-loops.ts';
import { drawHubs } from './fault-profiles/hubs.ts';
import { drawNewClusterDisks } from './fault-profiles/new-cluster-disks.ts';
import { drawSecondThoughts } from './fault-profiles/second-thoughts.ts';
import { drawShortLogs } from './fault-profiles/short-logs.ts';
import { drawSmallCaches } from './fault-profiles/small-caches.ts';
import { drawStalls } from './fault-profiles/stalls.ts';
import { drawUnsteadyDatabase } from './fault-profiles/unsteady-database.ts';

/**
 * Larger than any seed. Determines which fault profile each seed gets. The value keeps `any` fault profile for the seeds that were
 * stored before the kinds existed.
 */
const beyondSeeds = 139 * 2 ** 41;
/** The same for threads. */
const beyondKinds = 150 * 2 ** 41;
const threadsShare = 0.3;
/** The same for preloading. */
const beyondThreads = 161 * 2 ** 41;
const preloadingShare = 0.4;
/** The same for full disks. */
const beyondPreloading = 172 * 2 ** 41;
const fullDisksShare = 0.2;

/**
 * Four in ten seeds use the fault profile `any`. The others use kinds that create rare situations. `random` belongs to the run,
 * and the kind is drawn with a separate generator. So a seed with `any` fault profile always gives the same run, whatever other
 * kinds exist.
 */
export function drawClusterProfile(seed: number, random: Random): ClusterProfile {
  const profile = withThreads(new Random(seed + beyondKinds), drawWithoutThreads(seed, random));
  return withFullDisks(new Random(seed + beyondPreloading), withPreloading(new Random(seed + beyondThreads), profile));
}

/** Full disks join in any kind of fault profile. */
function withFullDisks(random: Random, profile: ClusterProfile): ClusterProfile {
  if (!random.chance(fullDisksShare)) return profile;
  const sum = Object.values(profile.faults).reduce((all, weight) => all + weight, 0);
  return { ...profile, faults: { ...profile.faults, 'disk-full': sum * random.next() } };
}

/** So does preloading. It may take many seconds, and the cache may fill up during it or afterwards. */
function withPreloading(random: Random, profile: ClusterProfile): ClusterProfile {
  if (!random.chance(preloadingShare)) return profile;
  const cacheBytesMax = random.pick([profile.cacheBytesMax, 15_000, 40_000, 100_000, 300_000]);
  return { ...profile, cacheBytesMax, preloadPercent: random.pick([5, 30, 100]) };
}

/** Threads join in any kind of fault profile. */
function withThreads(random: Random, profile: ClusterProfile): ClusterProfile {
  if (!random.chance(threadsShare)) return profile;
  const sum = Object.values(profile.faults).reduce((all, weight) => all + weight, 0);
  const faults = { ...profile.faults, 'thread-ends': sum * random.next(), 'thread-hangs': (sum * random.next()) / 2 };
  return { ...profile, threads: random.between(1, 2), faults };
}

function drawWithoutThreads(seed: number, random: Random): ClusterProfile {
  const any = drawAnyClusterProfile(random);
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

function kindOf(drawn: number): ClusterProfileKind {
  if (drawn < 0.4) return 'any';
  if (drawn < 0.5) return 'short-logs';
  if (drawn < 0.6) return 'unsteady-database';
  if (drawn < 0.68) return 'small-caches';
  if (drawn < 0.76) return 'hubs';
  if (drawn < 0.83) return 'busy-loops';
  if (drawn < 0.88) return 'second-thoughts';
  return drawn < 0.95 ? 'stalls' : 'new-disks';
}
