import type { Answer, TestCluster } from '#tests/support/cluster/cluster-process.ts';
import { KeepAlivePost } from '#tests/support/load/keep-alive-post.ts';
import { scheduledSeconds } from '#tests/support/load/process-usage.ts';
import { median } from '#tests/support/load/statistics.ts';
import type { DatabaseService } from '#tests/support/services/service.ts';
import { headersOf } from './app-graph.ts';
import { roundsOf } from './parameters.ts';

const perRound = { requests: 400, msMax: 3_000 };
const warmUpRounds = 3;
const requestTimeoutMs = 120_000;

export interface TimedRequest {
  readonly url: string;
  /** Who sends the request. Null if an operator sends it. */
  readonly login: string | null;
  readonly query: string;
  readonly variables?: Readonly<Record<string, unknown>>;
}

/** The processes of the nodes, and that of the database server if it runs on this machine. */
export function pidsOf(cluster: TestCluster, server: DatabaseService | null): readonly number[] {
  return [...cluster.nodes.map(({ pid }) => pid), server?.pid()].filter((pid) => typeof pid === 'number');
}

/** The CPU time that these processes have used so far. */
export function usedMs(pids: readonly number[]): number {
  return pids.reduce((sum, pid) => sum + 1_000 * scheduledSeconds(pid), 0);
}

let sent = 0;

/**
 * The CPU time of these processes for each request, in milliseconds. One client repeats one request for a round, and then the next.
 * The median of these rounds counts. Rejects if an answer has errors.
 */
export async function processorMsOf(
  requests: readonly TimedRequest[],
  pids: readonly number[],
): Promise<readonly number[]> {
  const clients = requests.map((request) => ({
    ...request,
    posts: new KeepAlivePost({ headers: headersOf(request.login) }),
    samples: [] as number[],
  }));
  try {
    for (let round = -warmUpRounds; round < roundsOf(7); round += 1)
      for (const { url, query, variables, posts, samples } of clients) {
        const [beforeMs, sentBefore, endMs] = [usedMs(pids), sent, performance.now() + perRound.msMax];
        do {
          // Each request differs from all others, so that no response is cached.
          const body = JSON.stringify({ query, variables: { ...variables, request: (sent += 1) } });
          const { errors } = (await posts.send(`${url}/graphql`, body, requestTimeoutMs)) as Answer<unknown>;
          if (errors !== undefined) throw new Error(`${query}: ${JSON.stringify(errors)}`);
        } while (sent - sentBefore < perRound.requests && performance.now() < endMs);
        if (round >= 0) samples.push((usedMs(pids) - beforeMs) / (sent - sentBefore));
      }
    return clients.map(({ samples }) => median(samples));
  } finally {
    for (const { posts } of clients) posts.close();
  }
}
