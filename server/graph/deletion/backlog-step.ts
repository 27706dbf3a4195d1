import { GraphError } from '../errors.ts';
import { FunctionsUnavailable, FunctionTimeout, type AppFunctions } from '../evaluation/app-functions.ts';
import { runDeferredTrigger } from '../evaluation/evaluate.ts';
import type { Deletion } from '../evaluation/graph-draft.ts';
import { Refusal } from '../evaluation/refusal.ts';
import { idsOfEntry } from '../evaluation/triggers.ts';
import { deletionStepEffectsMax } from '../limits.ts';
import { actorOf, nextTriggers, shortenBacklog, type Backlog } from './deferred-triggers.ts';
import type { DeletionScope } from './doomed.ts';

/** A step takes no further trigger once its effects have this size as JSON. */
const stepBytesMax = 512 * 1024;

interface BacklogStepOptions extends DeletionScope {
  readonly backlog: Backlog;
  /** A leader without functions runs no triggers. */
  readonly functions: AppFunctions | null;
  /** The other deletions whose losses the triggers find by walks, and not by waiting for their end. */
  readonly others: readonly Deletion[];
  /** A trigger that runs out of time is tried again later, and does not count as failed. */
  readonly isPatient?: boolean;
}

/**
 * Puts the next commit of deferred triggers into an empty draft. A trigger that fails now changes nothing, and cannot
 * undo the deletion: its error is returned. Throws KeysMissing, and FunctionFailed if it is to be tried again.
 */
export function backlogStep(options: BacklogStepOptions): Error | null {
  const { backlog, draft, functions, isPatient = false, others, progress } = options;
  const { roots } = backlog;
  const triggers = nextTriggers(draft, backlog);
  const nextId = idsOfEntry(draft.index);
  draft.need(triggers.map(([id]) => ({ kind: 'entity', id })));
  draft.takeOver([], [...roots, ...others]);
  const { deletions } = draft;
  let [count, bytes] = [0, 0];
  let failure: Error | null = null;
  for (const trigger of triggers) {
    const isFull = bytes > stepBytesMax || draft.effectsCount > deletionStepEffectsMax / 2;
    if ((progress.leader?.isTimeUp() || isFull) && count > 0) break;
    try {
      const run = { trigger, roots, nextId, key: String(backlog.id), actor: actorOf(draft, backlog), cause: null };
      const result = functions && runDeferredTrigger({ draft, progress }, functions, run);
      if (result !== null) draft.takeOver(result.effects, result.deletions);
      bytes += result?.bytes ?? 0;
    } catch (error) {
      // It may only have lacked room. It is the first of the next step, which also loads what it needs.
      if (count > 0) break;
      if (error instanceof FunctionsUnavailable || !(error instanceof Refusal || error instanceof GraphError))
        throw error;
      if (error instanceof FunctionTimeout && isPatient) throw error;
      failure = error;
    }
    count += 1;
    // The leader learns of a new mark from its commit.
    if (draft.deletions.some((each, nth) => each.isLarge && nth >= deletions.length)) break;
  }
  progress.awaited = null;
  shortenBacklog(draft, backlog, count);
  return failure;
}
