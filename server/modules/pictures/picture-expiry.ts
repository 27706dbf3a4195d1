import type { LeaderTask, LeaderTools } from '#server/cluster/leader/background-work.ts';
import { leasesId, pictureLease, unusedPictureMs } from './stored-pictures.ts';

/** How often the leader looks for leases that have ended. */
const lookMs = 3_600_000;
/** The pause after the database did not answer, and between two parts of a long list. */
const pauseMs = 10_000;
const picturesMax = 100;

/**
 * Removes pictures to which nothing has referred for a day: the leader ends their leases, and the same commit removes those that are still unused
 * (`evaluate-pictures.ts`). So none is lost to which another commit refers in the meantime.
 */
export function pictureExpiry(leader: LeaderTools): LeaderTask {
  const run = async (): Promise<number> => {
    const before = leader.clock.nowMs() - unusedPictureMs;
    const ended = { from: leasesId, type: pictureLease.type, after: null, since: null, until: before };
    const page = await leader.query({ kind: 'page', ...ended, length: picturesMax });
    const edges = page?.kind === 'page' ? page.edges : [];
    const hashes = edges.map(({ properties }) => properties['hash']).filter((hash) => typeof hash === 'string');
    if (hashes.length > 0) await leader.commit('expire-pictures', { hashes, before });
    return hashes.length === picturesMax ? pauseMs : lookMs;
  };
  return { name: 'unused pictures', firstMs: pauseMs, retryMs: pauseMs, run };
}
