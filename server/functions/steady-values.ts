/**
 * A trigger that changes its entity runs again, until it changes nothing. With the real clock or with new random values,
 * that would end only by luck. So this file replaces both for the triggers in its thread.
 */
import crypto from 'node:crypto';
import { syncBuiltinESMExports } from 'node:module';
import { LRUCache } from 'lru-cache';
import * as is from '#consensus/collections/checks.ts';
import { effectsPerCommandMax } from '#server/graph/limits.ts';

/** After this many readings in one run, the clock goes on. Otherwise a loop that waits for it would never end. */
const steadyReadingsMax = 100;
/**
 * This many runs in a chain get new random values for one entity. A later one gets those of the run before, if that has
 * only updated its own entity.
 */
const drawingRunsMax = 3;
const keptDrawsMax = 100;

/** The run of a trigger. */
interface SteadyRun {
  readonly id: string;
  /** The time of the commit. */
  readonly nowMs: number;
  /** How many runs for the same entity have led to it. */
  readonly repeats: number;
}

interface Draw {
  /** The function with its arguments. */
  readonly call: string;
  readonly value: unknown;
}

/** By the ids of entities. */
const keptDraws = new LRUCache<string, Draw[]>({ max: effectsPerCommandMax });
let running: (SteadyRun & { readonly beganMs: number; readings: number; draws: number }) | null = null;

/** Call it before the app's file is loaded, which may keep references to these functions. */
export function replaceClockAndRandom(): void {
  const realNow = Date.now;
  Date.now = () => steadyNow() ?? realNow();
  globalThis.Date = new Proxy(Date, {
    construct: (real, given, subclass): object =>
      Reflect.construct(real, given.length === 0 ? [real.now()] : given, subclass),
    apply: () => new Date().toString(),
  });
  Object.assign(Date.prototype, { constructor: Date });
  replaceTemporalClock();
  repeatDraws(Math, 'random');
  repeatDraws(globalThis.crypto, 'randomUUID');
  for (const name of ['randomUUID', 'randomInt', 'randomBytes'] as const) repeatDraws(crypto, name);
  syncBuiltinESMExports();
}

function replaceTemporalClock(): void {
  const { Now } = Temporal;
  const realInstant = Now.instant.bind(Now);
  Now.instant = () => {
    const nowMs = steadyNow();
    return nowMs === null ? realInstant() : Temporal.Instant.fromEpochMilliseconds(nowMs);
  };
  Now.zonedDateTimeISO = (zone = Now.timeZoneId()) => Now.instant().toZonedDateTimeISO(zone);
  Now.plainDateTimeISO = (zone) => Now.zonedDateTimeISO(zone).toPlainDateTime();
  Now.plainDateISO = (zone) => Now.zonedDateTimeISO(zone).toPlainDate();
  Now.plainTimeISO = (zone) => Now.zonedDateTimeISO(zone).toPlainTime();
}

export function withSteadyValues(run: SteadyRun, trigger: () => void): void {
  running = { ...run, beganMs: performance.now(), readings: 0, draws: 0 };
  if (run.repeats === drawingRunsMax - 1 || (run.repeats >= drawingRunsMax && !keptDraws.has(run.id)))
    keptDraws.set(run.id, []);
  try {
    trigger();
  } finally {
    running = null;
  }
}

/**
 * Call it for each write with its input as JSON, and for each job. A random value that leaves the trigger's entity may
 * be somebody's secret, such as the code of a ticket, so it is never repeated.
 */
export function noteEffect(input?: string): void {
  if (running === null || running.repeats < drawingRunsMax - 1) return;
  const written: unknown = JSON.parse(input ?? 'null');
  if (!hasId(written) || written.id !== running.id) keptDraws.delete(running.id);
}

const hasId = is.fields({ id: is.string });

function steadyNow(): number | null {
  if (running === null) return null;
  return running.nowMs + (++running.readings > steadyReadingsMax ? Math.floor(performance.now() - running.beganMs) : 0);
}

function repeatDraws<Name extends string>(owner: Record<Name, (...given: never[]) => unknown>, name: Name): void {
  const real = owner[name];
  owner[name] = (...given) => {
    const value = real.apply(owner, given);
    const kept = running !== null && running.repeats >= drawingRunsMax - 1 ? keptDraws.get(running.id) : undefined;
    if (running === null || kept === undefined || running.draws === keptDrawsMax) return value;
    const call = JSON.stringify([name, given]);
    const draw = (kept[running.draws++] ??= { call, value });
    return draw.call === call ? draw.value : value;
  };
}
