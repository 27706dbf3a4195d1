import type { Browser } from 'playwright-core';
import { afterAll, beforeAll } from 'vitest';
import { updateClient } from '#server/command-line/start/prepare-folder.ts';
import {
  startSteadyCluster,
  untilCurrent,
  type StartClusterOptions,
  type TestCluster,
} from '../support/cluster/cluster-process.ts';
import { launch, type ChromiumService } from './chromium.ts';

/** How long the cluster and the browser of a suite may take to start. */
export const startBoundMs = 300_000;

/** For pages whose node is cut off. They try a request for 10 s, so the node must refuse it soon enough for another one to answer. */
export const cutOffEnv = { INSTAFACE_MUTATION_DEADLINE_MS: '4000', INSTAFACE_READ_DEADLINE_MS: '5000' };

/** Waits until every node answers with all that was acknowledged so far. */
export async function untilAllHaveApplied({ urls }: TestCluster): Promise<void> {
  await Promise.all(urls.map((url) => untilCurrent(url)));
}

export interface ServedClient {
  readonly cluster: TestCluster;
  readonly browser: Browser;
  close(): Promise<void>;
}

/** A cluster that serves the client as it is now, and a browser in front of it. */
export async function serveClient(chromium: ChromiumService, options: StartClusterOptions = {}): Promise<ServedClient> {
  updateClient();
  const cluster = await startSteadyCluster(options);
  const browser = await launch(chromium).catch(async (error: unknown) => {
    await cluster.stop();
    throw error;
  });
  const close = async (): Promise<void> => {
    await browser.close();
    await cluster.stop();
  };
  return { cluster, browser, close };
}

/** The cluster, browser and graph of a suite, available once its tests begin. */
export interface ServedSuite<Graph> {
  readonly cluster: TestCluster;
  readonly browser: Browser;
  /** The result of `write`. */
  readonly graph: Graph;
}

/**
 * Serves the client from before the first test of a suite until after the last one. `write` creates the data that the tests need, at the
 * leader.
 */
export function serveSuite<Graph>(
  chromium: ChromiumService,
  write: (leaderUrl: string) => Promise<Graph>,
  options: StartClusterOptions = {},
): ServedSuite<Graph> {
  let served: ServedClient | undefined;
  let graph: Graph | undefined;
  beforeAll(async () => {
    served = await serveClient(chromium, options);
    graph = await write((await served.cluster.leader()).url);
    await untilAllHaveApplied(served.cluster);
  }, startBoundMs);
  afterAll(() => served?.close());
  const begun = (): ServedClient => {
    if (served === undefined) throw new Error('nothing is served before the tests begin');
    return served;
  };
  return {
    get cluster() {
      return begun().cluster;
    },
    get browser() {
      return begun().browser;
    },
    get graph() {
      begun();
      return graph as Graph;
    },
  };
}
