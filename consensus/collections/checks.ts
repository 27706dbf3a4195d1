/**
 * Checks of what comes from a link or a file, to be imported as `is`. A check tells TypeScript which type it has found. So the
 * check of a message is made of smaller ones, and the compiler compares it with the type of the message.
 */
export type Check<Value> = (value: unknown) => value is Value;
export type Checked<Of> = Of extends Check<infer Value> ? Value : never;

type Fields = Readonly<Record<string, Check<unknown>>>;
type RecordOf<Of extends Fields> = { readonly [Name in keyof Of]: Checked<Of[Name]> };

export function record(value: unknown): value is Readonly<Record<string, unknown>> {
  return typeof value === 'object' && value !== null && !Array.isArray(value);
}

export function count(value: unknown): value is number {
  return Number.isSafeInteger(value) && Number(value) >= 0;
}

export function number(value: unknown): value is number {
  return Number.isFinite(value);
}

export function flag(value: unknown): value is boolean {
  return typeof value === 'boolean';
}

export function string(value: unknown): value is string {
  return typeof value === 'string';
}

/** For what is trusted to be of this type, so that only its outer form is checked. */
export function recordOf<Value>(): Check<Value> {
  return (value): value is Value => record(value);
}

/** A number or text that has a type of its own, such as an index of the log or the id of a node. */
export function branded<Value extends number | string>(check: Check<Value extends number ? number : string>) {
  return check as Check<Value>;
}

export function orNull<Value>(check: Check<Value>): Check<Value | null> {
  return (value): value is Value | null => value === null || check(value);
}

/** For a field that may be missing. TypeScript takes it for present, so compare the whole with a declared type. */
export function optional<Value>(check: Check<Value>): Check<Value> {
  return (value): value is Value => value === undefined || check(value);
}

export function either<One, Other>(one: Check<One>, other: Check<Other>): Check<One | Other> {
  return (value): value is One | Other => one(value) || other(value);
}

export function oneOf<const Value extends string>(values: readonly Value[]): Check<Value> {
  return (value): value is Value => values.some((known) => known === value);
}

export function listOf<Value>(check: Check<Value>, lengthMax = Infinity): Check<readonly Value[]> {
  return (value): value is readonly Value[] =>
    Array.isArray(value) && value.length <= lengthMax && value.every((item) => check(item));
}

/** A record with at least these fields. */
export function fields<const Of extends Fields>(checks: Of): Check<RecordOf<Of>> {
  const entries = Object.entries(checks);
  return (value): value is RecordOf<Of> => {
    if (!record(value)) return false;
    // A fill has thousands of records, and a loop takes half the time of `every`.
    for (const [name, check] of entries) if (!check(value[name])) return false;
    return true;
  };
}

/** A record whose field `tag` says which other fields it has. */
export function variants<const Tag extends string, const Of extends Readonly<Record<string, Fields>>>(
  tag: Tag,
  kinds: Of,
) {
  type Variant = { [Kind in keyof Of]: { readonly [Name in Tag]: Kind } & RecordOf<Of[Kind]> }[keyof Of];
  const checks = new Map<unknown, Check<unknown>>(Object.entries(kinds).map(([kind, each]) => [kind, fields(each)]));
  return (value: unknown): value is Variant => record(value) && checks.get(value[tag])?.(value) === true;
}

/** The value of the JSON that `read` returns. Null if `read` throws, the JSON is invalid, or the value fails the check. */
export function parsed<Value>(check: Check<Value>, read: () => string): Value | null {
  try {
    const value: unknown = JSON.parse(read());
    return check(value) ? value : null;
  } catch {
    return null;
  }
}
