/** How often a benchmark injects a fault: BENCH_ROUNDS, for short runs. The bounds apply to the default. */
export function roundsOf(rounds: number): number {
  return positive('BENCH_ROUNDS', rounds);
}

/** Duration of an endurance benchmark: BENCH_MINUTES. */
export function minutesOf(minutes: number): number {
  return positive('BENCH_MINUTES', minutes);
}

/** Duration of one measurement: BENCH_SECONDS. */
export function secondsOf(seconds: number): number {
  return positive('BENCH_SECONDS', seconds);
}

/** A whole number from an environment variable that only one benchmark reads. */
export function countOf(variable: string, standard: number): number {
  const value = positive(variable, standard);
  if (!Number.isInteger(value)) throw new Error(`${variable} must be a whole number, got '${value}'`);
  return value;
}

/** The one part of a benchmark that runs: BENCH_ONLY. Null if all parts run. */
export function onlyOf<const Part extends string>(parts: readonly Part[]): Part | null {
  const text = process.env['BENCH_ONLY'];
  if (text === undefined) return null;
  const part = parts.find((each) => each === text);
  if (part === undefined) throw new Error(`BENCH_ONLY must be ${parts.join(' or ')}, got '${text}'`);
  return part;
}

function positive(variable: string, standard: number): number {
  const text = process.env[variable];
  if (text === undefined) return standard;
  const value = Number(text);
  if (!Number.isFinite(value) || value <= 0) throw new Error(`${variable} must be greater than 0, got '${text}'`);
  return value;
}

/** Number of inputs of each kind that a fuzzer sends: FUZZ_COUNT. */
export function fuzzCountOf(count: number): number {
  return positive('FUZZ_COUNT', count);
}
