import { waitFor } from '../wait.ts';

const preloadedMsMax = 300_000;

/** The sum of a metric of a node, over all its labels. */
export async function metricOf(url: string, name: string, options?: RequestInit): Promise<number> {
  const lines = (await (await fetch(`${url}/metrics`, options)).text())
    .split('\n')
    .filter((line) => line.startsWith(`${name}{`));
  if (lines.length === 0) throw new Error(`${url} has no metric ${name}`);
  return lines.reduce((sum, line) => sum + Number(line.slice(line.lastIndexOf(' '))), 0);
}

/** Waits until every cache of a node holds the graph, or as much of it as fits. */
export async function untilPreloaded(url: string): Promise<void> {
  const isLoaded = async (): Promise<boolean> => (await metricOf(url, 'instaface_cache_loading')) === 0;
  await waitFor(`${url} to have preloaded the graph`, isLoaded, preloadedMsMax);
}
