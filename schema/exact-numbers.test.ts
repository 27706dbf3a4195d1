import * as fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import { isKept, roundedNumber } from './exact-numbers.ts';

const numberOf = 'is a whole number with more digits than are kept';

/** From 10^21 on JavaScript writes `-1.5e+21`. */
function digitsOf(written: string): string {
  const [, sign = '', first = '', rest = '', exponent = ''] = /^(-?)(\d)(?:\.(\d+))?e\+(\d+)$/.exec(written) ?? [];
  return exponent === '' ? written : `${sign}${`${first}${rest}`.padEnd(Number(exponent) + 1, '0')}`;
}

describe('whole numbers in JSON', () => {
  test('are kept where a double is written as they were', async () => {
    const whole = fc.oneof(fc.bigInt({ min: -(2n ** 70n), max: 2n ** 70n }), fc.maxSafeInteger().map(BigInt));
    await fc.assert(
      fc.property(whole, (number) => {
        const written = digitsOf(JSON.stringify(JSON.parse(String(number))));
        expect(isKept(String(number))).toBe(written === String(number));
      }),
    );
  });

  test.each(['9007199254740993', '-9007199254740993', '18446744073709551615', '9'.repeat(400)])(
    '%s would be rounded',
    (written) => expect(isKept(written)).toBe(false),
  );

  test.each(['0', '-0', '9007199254740992', '1152921504606847000', '1000000000000000000000'])('%s is kept', (written) =>
    expect(isKept(written)).toBe(true),
  );

  test('are found wherever they stand, and named', () => {
    const text = '{"variables":{"p":{"others":[{"id":1},{"id":-1234567890123456789}]}}}';
    expect(roundedNumber(text, 'variables')).toBe(
      `variables.p.others[1].id ${numberOf} (-1234567890123456789): write it as a string, in quotes`,
    );
    for (let before = 0; before < 40; before++)
      expect(roundedNumber(`["${'x'.repeat(before)}",9007199254740993]`)).toContain(numberOf);
  });

  test('are not looked for in texts, in fractions, or outside of the member that counts', () => {
    expect(roundedNumber('{"a":"1234567890123456789","b":0.12345678901234567890,"c":1766000000000000}')).toBeNull();
    expect(roundedNumber('{"variables":{},"extensions":{"trace":1234567890123456789}}', 'variables')).toBeNull();
    expect(roundedNumber('no JSON 1234567890123456789')).toBeNull();
  });

  test('are not hidden by a text that is nested too deep to be looked at', () => {
    const deep = `${'['.repeat(200_000)}${']'.repeat(200_000)}`;
    expect(roundedNumber(`{"x":${deep},"variables":1234567890123456789}`, 'variables')).not.toBeNull();
  });
});
