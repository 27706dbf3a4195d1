import { GraphQLError, parseValue } from 'graphql';
import { expect, test } from 'vitest';
import { scalars } from './scalars.ts';

const parse = (text: string): unknown => scalars['DateTime']?.coerceInputValue?.(text);

test.each([
  ['2026-03-29T02:30:00+01:00', '2026-03-29T01:30:00.000Z'],
  ['1945-05-08T23:01:00+02:00', '1945-05-08T21:01:00.000Z'],
  ['2011-06-01T12:00:00+0000', '2011-06-01T12:00:00.000Z'],
  ['2011-06-01T12:00:00.25-0330', '2011-06-01T15:30:00.250Z'],
])('a time with an offset is the instant that it means: %s', (text, instant) => {
  expect(parse(text)).toBe(Date.parse(instant));
});

test.each(['2011-06-01T12:00:00', '2011-06-01', '2011-06-01T12:00:00+00000', '2011-02-31T12:00:00+0000', '20110601'])(
  'what is no instant is refused: %s',
  (text) => {
    expect(() => parse(text)).toThrow('DateTime must be a string like');
  },
);

test.each([
  ['DateTime', '"yesterday"'],
  ['LogIndex', '-1'],
  ['Sequence', 'true'],
  ['JSON', '1e999'],
  ['JSONObject', '[]'],
])('a wrong %s in a document is reported with its location', (scalar, text) => {
  let error: unknown;
  try {
    scalars[scalar]?.parseLiteral?.(parseValue(text), null);
  } catch (thrown) {
    error = thrown;
  }
  expect(error).toBeInstanceOf(GraphQLError);
  expect(error).toMatchObject({ locations: [{ line: 1, column: 1 }] });
});

test.each([
  ['2026-12-20T10:00:00+02:00', '2026-12-20T08:00:00.000Z'],
  ['2026-12-20T08:00:00Z', '2026-12-20T08:00:00.000Z'],
  ['2026-12-20T08:00:00.1234567Z', '2026-12-20T08:00:00.123Z'],
  ['2026-12-20T08:00:00.123Z', '2026-12-20T08:00:00.123Z'],
])('a time that is stored as %s is written in UTC', (stored, written) => {
  expect(scalars['DateTime']?.coerceOutputValue?.(stored)).toBe(written);
});

test('a time of any year is written as `toISOString` does it', () => {
  for (let ms = -62_135_596_800_000; ms < 260e12; ms += 314_159_265_359)
    expect(scalars['DateTime']?.coerceOutputValue?.(ms)).toBe(new Date(ms).toISOString());
});

test('an absent variable is left out of a JSON object, and is null in a list', () => {
  const literal = parseValue('{ a: $given, b: $absent, c: [$absent] }');
  expect(scalars['JSON']?.parseLiteral?.(literal, { given: null })).toStrictEqual({ a: null, c: [null] });
});
