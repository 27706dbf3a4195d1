import type { Outline } from './outline.ts';

/** Times are sent as numbers or texts, and shown as dates. `type`: that of the value, if it holds times. */
export function withTimes(value: unknown, type: string | undefined, times: Outline['times']): unknown {
  if (type === undefined || value === null || value === undefined) return value;
  if (Array.isArray(value)) return value.map((each) => withTimes(each, type, times));
  if (type === 'DateTime') return typeof value === 'string' || typeof value === 'number' ? new Date(value) : value;
  const fields = times.get(type);
  return Object.fromEntries(
    Object.entries(value).map(([name, each]) => [name, withTimes(each, fields?.get(name), times)]),
  );
}
