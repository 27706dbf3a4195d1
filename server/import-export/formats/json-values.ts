/** Values in the JSON that other programs write. */

export function isObject(value: unknown): value is Readonly<Record<string, unknown>> {
  return typeof value === 'object' && value !== null && !Array.isArray(value);
}

export function stringOrJson(value: unknown): string {
  return typeof value === 'string' ? value : JSON.stringify(value);
}

/** What exports write as an object because JSON has no form for it: times, ids and references. */
export function plainValue(value: unknown): unknown {
  if (!isObject(value)) return value;
  const { __datatype__: kind, value: inner } = value;
  if (kind === 'timestamp') return statedTimeMs(inner) ?? value;
  if (kind === 'documentReference') return stringOrJson(inner).split('/').at(-1);
  const [[name, only] = [''], ...others] = Object.entries(value);
  return others.length === 0 && /^\$(?:oid|date|number\w+)$/.test(name) ? plainValue(only) : value;
}

/** A time of Firestore or MongoDB whose form states its unit, in milliseconds since 1970. Null: any other value. */
export function statedTimeMs(value: unknown): number | null {
  if (!isObject(value)) return null;
  if (value['__datatype__'] === 'timestamp') return statedTimeMs(value['value']);
  if ('$date' in value) return wholeNumberOf(plainValue(value));
  const seconds = wholeNumberOf(value['_seconds'] ?? value['seconds']);
  const nanoseconds = wholeNumberOf(value['_nanoseconds'] ?? value['nanoseconds'] ?? value['nanos'] ?? 0);
  // A date in parts has `seconds` too, beside its year.
  const isTimestamp = Object.keys(value).every((name) => /^_?(?:seconds|nanoseconds|nanos|type)$/.test(name));
  return isTimestamp && seconds !== null && nanoseconds !== null
    ? seconds * 1000 + Math.floor(nanoseconds / 1e6)
    : null;
}

function wholeNumberOf(value: unknown): number | null {
  return /^-?\d+$/.test(stringOrJson(value ?? null)) ? Number(value) : null;
}
