import { existsSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { UsageError } from '#server/config/usage-error.ts';
import { parseJson } from '#server/import-export/text/parse-json.ts';
import { readTextFile } from '#server/import-export/text/read-text-file.ts';
import { nodesMax, portOffsetOf, writeWhole } from './cluster-plan.ts';
import type { NodeProcessOptions } from './node-process.ts';

/**
 * The nodes that `add` put into a cluster of `up`, and those that `remove` took out, listed in the cluster's data folder. `add` and
 * `remove` write the lists; `up` starts and ends processes accordingly. A removed node is neither run nor waited for, even if it is one of
 * the planned nodes: it could never become ready.
 */
const addedFile = 'added.json';
const removedFile = 'removed.json';
const lookMs = 500;

export function noteAdded(dataFolder: string, id: string): void {
  list(dataFolder, addedFile, id, true);
  list(dataFolder, removedFile, id, false);
}

export function noteRemoved(dataFolder: string, id: string): void {
  list(dataFolder, addedFile, id, false);
  list(dataFolder, removedFile, id, true);
}

/** Takes back `noteAdded` for a node that certainly was not added. The node does not count as removed. */
export function forgetAdded(dataFolder: string, id: string): void {
  list(dataFolder, addedFile, id, false);
}

/** The node is a member again, even if it was removed before. */
export function forgetRemoved(dataFolder: string, id: string): void {
  list(dataFolder, removedFile, id, false);
}

export function withoutRemoved(plan: readonly NodeProcessOptions[]): readonly NodeProcessOptions[] {
  const removed = readIds(plan[0]?.dataFolder ?? '', removedFile);
  return plan.filter(({ id }) => !removed.includes(id));
}

/** A warning about nodes that an earlier start with more nodes has left in the folder. This plan does not start them. Null: there are none. */
export function describeNotPlanned(plan: readonly NodeProcessOptions[]): string | null {
  const dataFolder = plan[0]?.dataFolder ?? '';
  const known = new Set([...[...plan, ...planAdded(plan)].map(({ id }) => id), ...readIds(dataFolder, removedFile)]);
  const others = Array.from({ length: nodesMax }, (_, offset) => `n${offset + 1}`).filter(
    (id) => !known.has(id) && existsSync(join(dataFolder, id, 'identity.json')),
  );
  const last = others.at(-1);
  if (last === undefined) return null;
  return (
    `Not started: ${others.join(', ')}, which an earlier start has left in this folder. A cluster serves only while a majority of its ` +
    `members runs: --nodes ${portOffsetOf(last) + 1} starts all of them.`
  );
}

function list(dataFolder: string, file: string, id: string, isListed: boolean): void {
  const ids = readIds(dataFolder, file);
  if (ids.includes(id) === isListed) return;
  const changed = isListed ? [...ids, id] : ids.filter((each) => each !== id);
  writeWhole(join(resolve(dataFolder), file), `${JSON.stringify(changed)}\n`);
}

function readIds(dataFolder: string, name: string): readonly string[] {
  const file = join(resolve(dataFolder), name);
  if (!existsSync(file)) return [];
  const ids = parseJson(file, readTextFile(file));
  if (!Array.isArray(ids) || !ids.every((id) => typeof id === 'string'))
    throw new UsageError(`${file} is not a valid list of nodes: write their ids, such as ["n4"].`);
  return ids;
}

/** The added nodes that the plan does not contain anyway. The number in a node's name determines its ports. */
export function planAdded(plan: readonly NodeProcessOptions[]): readonly NodeProcessOptions[] {
  const [first] = plan;
  if (first === undefined) return [];
  const kept = withoutRemoved(plan);
  const ids = readIds(first.dataFolder, addedFile).filter((id) => kept.every((node) => node.id !== id));
  return ids.map((id) => {
    const offset = portOffsetOf(id);
    const port = first.port + offset;
    const peerPort = first.peerPort + offset;
    return {
      ...first,
      id,
      port,
      peerPort,
      // One peer is enough: it knows the addresses of the others.
      peers: `${first.id}=127.0.0.1:${first.peerPort},${id}=127.0.0.1:${peerPort}`,
      publicUrls: `${id}=http://127.0.0.1:${port}`,
    };
  });
}

/** The nodes for which a start waits: those of the plan. If all of them were removed, the added ones are the cluster. */
export function planStart(plan: readonly NodeProcessOptions[]): readonly NodeProcessOptions[] {
  const kept = withoutRemoved(plan);
  return kept.length > 0 ? kept : planAdded(plan);
}

/** Starts nodes when they are added and ends them when they are removed, those of the plan too. Returns a function that stops this. */
export function followAdded(
  supervisor: { runOnly(wanted: readonly NodeProcessOptions[]): void },
  plan: readonly NodeProcessOptions[],
  say: (line: string) => void,
): () => void {
  let said = '';
  const look = (): void => {
    try {
      supervisor.runOnly([...withoutRemoved(plan), ...planAdded(plan)]);
      said = '';
    } catch (error) {
      // The running nodes continue, and the file may be repaired.
      if (String(error) !== said) say(String(error));
      said = String(error);
    }
  };
  look();
  const timer = setInterval(look, lookMs);
  return () => clearInterval(timer);
}
