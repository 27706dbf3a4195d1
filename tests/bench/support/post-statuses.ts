import { newKey } from '#server/cluster/read-view/mutation-forwarder.ts';
import type { KeepAlivePost } from '#tests/support/load/keep-alive-post.ts';
import { measureLoad, type LoadStats } from '#tests/support/load/measured-load.ts';

const warmUpMs = 3_000;
const requestTimeoutMs = 10_000;
const post = 'mutation ($input: PostStatusInput!) { postStatus(input: $input) { status { id } } }';

/** The URLs for new statuses, and the processes whose time is counted, by name. */
export interface WriteTarget {
  readonly urls: readonly string[];
  readonly author: string;
  readonly pids: ReadonlyMap<string, number>;
}

/** Sends complete mutations, each with its own key. Stops at the first failure, since none is expected. */
export function postStatuses(
  { urls, author, pids }: WriteTarget,
  options: { readonly posts: KeepAlivePost; readonly inFlight: number; readonly measureMs: number },
): Promise<LoadStats> {
  const { posts, inFlight, measureMs } = options;
  return measureLoad({
    inFlight,
    warmUpMs,
    measureMs,
    pids,
    send: async (client) => {
      const key = newKey();
      const body = JSON.stringify({ query: post, variables: { input: { author, text: key, idempotencyKey: key } } });
      const answer = await posts.send(`${urls[client % urls.length]}/graphql`, body, requestTimeoutMs);
      if (typeof answer !== 'object' || answer === null || 'errors' in answer) throw new Error(JSON.stringify(answer));
    },
  });
}
