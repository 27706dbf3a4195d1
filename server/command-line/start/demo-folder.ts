/**
 * The folder of a demo is the only one in which `up` invents people unasked. Its file `demo` is empty until the cluster is
 * ready, and then names it. So a graph that is restored there is no demo.
 */
import { existsSync, readFileSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { healthAt } from '#server/client/node-health.ts';
import { writeWhole } from './cluster-plan.ts';

const healthMsMax = 30_000;

/** Call it before the nodes start. `isOfApp`: there is a schema or a database of the user, which ends a demo for good. */
export function markDemo(folder: string, { begins, isOfApp }: Readonly<Record<'begins' | 'isOfApp', boolean>>): void {
  if (isOfApp) rmSync(join(folder, 'demo'), { force: true });
  else if (begins) writeWhole(join(folder, 'demo'), '');
}

/** Whether the cluster at this URL, which is ready, began as a demo in this folder. */
export async function isDemo(folder: string, url: string): Promise<boolean> {
  const file = join(folder, 'demo');
  const cluster = existsSync(file) && (await healthAt(url, healthMsMax))?.['cluster'];
  if (typeof cluster !== 'string' || !['', cluster].includes(readFileSync(file, 'utf8'))) return false;
  writeWhole(file, cluster);
  return true;
}
