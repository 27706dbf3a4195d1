import { timeMsMax, timeMsMin } from './limits.ts';

const pattern =
  /^(\d{4})-(0[1-9]|1[0-2])-(0[1-9]|[12]\d|3[01])T([01]\d|2[0-3]):[0-5]\d:[0-5]\d(\.\d{1,9})?(Z|[+-]([01]\d|2[0-3]):[0-5]\d)$/;
const daysOfMonth = [31, 28, 31, 30, 31, 30, 31, 31, 30, 31, 30, 31];

/** Whether a text is a date and time in RFC 3339 format, on a day that exists. Leap seconds are refused: most clients cannot read them. */
export function isDateTime(text: string): boolean {
  if (!pattern.test(text)) return false;
  const day = Number(text.slice(8, 10));
  if (day <= 28) return true;
  const [year, month] = [Number(text.slice(0, 4)), Number(text.slice(5, 7))];
  const isLeapYear = year % 4 === 0 && (year % 100 !== 0 || year % 400 === 0);
  return day <= (daysOfMonth[month - 1] ?? 0) + (month === 2 && isLeapYear ? 1 : 0);
}

/** The instant that such a text stands for, in milliseconds since 1970; NaN for another text. */
export function instantOf(text: string): number {
  // oxlint-disable-next-line no-restricted-globals -- The result depends on the text alone, not on the clock.
  return isDateTime(text) ? Date.parse(text) : Number.NaN;
}

/** The opposite of `instantOf`. An instant outside of the years 1 to 9999 gives the nearest one within them. */
export function dateTimeOf(instant: number): string {
  // oxlint-disable-next-line no-restricted-globals -- The result depends on the number alone, not on the clock.
  return new Date(Math.max(timeMsMin, Math.min(instant, timeMsMax))).toISOString();
}
