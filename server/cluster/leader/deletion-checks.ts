import type { CheckProgress, LeaderState } from '#server/graph/deletion/check-progress.ts';
import { delay } from '#consensus/collections/timer-clock.ts';
import { assert, GraphError } from '#server/graph/errors.ts';
import type { LogIndex } from '#server/graph/identifiers.ts';
import type { Clock } from '../clock.ts';
import type { NodeCore } from '../node-core.ts';
import { fetchMsMax, type Fills } from '../read-view/fills.ts';

/** How long the checks of a large deletion run at a time. The leader answers nobody meanwhile. */
const turnMs = 10;
/** How long they pause for other deletions or commits to get further. */
const pauseMs = 25;
/** How long they may take in all. */
export const checkMsMax = 10 * 60_000;

/** The state for one evaluation of a command. */
export function leaderState(clock: Clock, known: Omit<LeaderState, 'isTimeUp'>): LeaderState {
  const beganMs = clock.monotonicMs();
  let untilMs: number | null = null;
  // Each evaluation repeats what comes before the checks, such as triggers that write. If that is much, fewer and longer turns save time.
  const endOfTurn = (nowMs: number): number => nowMs + Math.min(Math.max(turnMs, nowMs - beganMs), 4 * turnMs);
  // A command may have a thousand walks, which ask for the same changes.
  let last: { readonly index: LogIndex; readonly changes: ReturnType<LeaderState['changesAfter']> } | null = null;
  return {
    ...known,
    changesAfter: (index) => {
      if (last?.index !== index) last = { index, changes: known.changesAfter(index) };
      return last.changes;
    },
    isTimeUp: () => clock.monotonicMs() > (untilMs ??= endOfTurn(clock.monotonicMs())),
  };
}

/** Resolves when the paused checks of a command can go on. Rejects if they have taken too long, or the database fails. */
export async function untilResumable(
  { progress, arrivedAt }: { readonly progress: CheckProgress; readonly arrivedAt: number },
  { cache, clock, fills }: Pick<NodeCore, 'cache' | 'clock'> & { readonly fills: Pick<Fills, 'query'> },
): Promise<void> {
  const { awaited } = progress;
  progress.awaited = null;
  if (clock.monotonicMs() - arrivedAt > checkMsMax)
    throw new GraphError('BUSY', 'the deletion could not be checked in time, and nothing was changed: try again');
  if (awaited?.kind === 'deletions' || awaited?.kind === 'schema' || awaited?.kind === 'commits')
    await delay(clock, pauseMs);
  if (awaited?.kind === 'rest') await delay(clock, Math.ceil(awaited.ms));
  if (awaited?.kind === 'indexes') await awaited.built;
  if (awaited?.kind !== 'page') return;
  const options = { min: cache.appliedIndex, deadline: clock.monotonicMs() + fetchMsMax };
  const [page] = (await fills.query([awaited.query], options)).results;
  assert(page?.kind === 'page', `the database has answered a page with ${page?.kind}`);
  awaited.onLoaded(page);
}
