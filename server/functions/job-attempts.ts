/** Decides what an attempt of a job continues, and when the next one is due. */
import { growingPauseMs } from '#consensus/collections/retry.ts';
import type { JsonValue } from '#server/graph/entity.ts';
import { nextTime } from './open-functions.ts';

/** As `schema/functions/jobs.graphql` declares it. */
export interface Job {
  readonly id: string;
  readonly function: string;
  readonly input: JsonValue;
  readonly at: string;
  readonly schedule: string | null;
  readonly firstAt: string | null;
  readonly failures: number | null;
  readonly error: string | null;
  readonly receipts: JsonValue;
  readonly updatedAt: string;
}

/** The pauses after failures. */
const pauses = { firstMs: 1_000, maxMs: 3_600_000 };
/** About three days. After that, an operator has to decide. */
const failuresMax = 80;

/**
 * The job as its next attempt sees it. `times`: those of its schedule, or null. If one of them has come since the last failure, the attempt
 * is the run for that time, and no repetition: it gets a key of its own.
 */
export function attemptOf(job: Job, times: string | null, nowMs: number): Job {
  const next = times === null || job.firstAt === null ? null : nextTime(times, new Date(job.updatedAt));
  return next !== null && next.getTime() <= nowMs ? { ...job, firstAt: null, receipts: null } : job;
}

/** The same in all attempts of one run, and at every leader. */
export function jobRunKey({ id, firstAt, at }: Job): string {
  return `${id}-${Date.parse(firstAt ?? at)}`;
}

/** `firstAt`: null if the next attempt is the run for the next time of the schedule. `at`: null if there is no next attempt. */
export function afterFailure(
  job: Job,
  times: string | null,
  nowMs: number,
): { readonly at: string | null; readonly firstAt: string | null; readonly failures: number } {
  const failures = (job.failures ?? 0) + 1;
  const retryMs = failures < failuresMax ? nowMs + growingPauseMs(failures - 1, pauses) : Infinity;
  const next = times === null ? null : nextTime(times, new Date(nowMs));
  if (next !== null && next.getTime() <= retryMs) return { at: next.toISOString(), firstAt: null, failures };
  return {
    at: retryMs === Infinity ? null : new Date(retryMs).toISOString(),
    firstAt: job.firstAt ?? job.at,
    failures,
  };
}
