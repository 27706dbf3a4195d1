import type { Follower, Received } from './followers.ts';

/** The ids among these that the follower never received. */
export function missedBy({ received }: Follower, ids: Iterable<string>): readonly string[] {
  const receivedIds = new Set(received.map(({ to }) => to));
  return [...ids].filter((id) => !receivedIds.has(id));
}

/** Changes must arrive in commit order. After a reconnect, changes from the last known commit on may be repeated. */
export function outOfOrder({ received }: { readonly received: readonly Received[] }): readonly string[] {
  const times = new Map<string, number>();
  return received.flatMap(({ to, commit }, nth) => {
    const before = received[nth - 1]?.commit ?? 0;
    const known = times.get(to) ?? commit;
    times.set(to, commit);
    return commit < before || known !== commit ? [`${to} of ${commit} after ${before}, known as of ${known}`] : [];
  });
}
