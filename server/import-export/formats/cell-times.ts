/** The forms in which files write times, and which of them a column has. */
import { isMissing, numberIn, yearLast } from './cell-values.ts';
import { FormatError } from './format-error.ts';
import { plainValue, statedTimeMs, stringOrJson } from './json-values.ts';

/** Years of friendships. Other small numbers count steps. */
const years = { min: 1800, max: 2200 };
/** KONECT and others write one of these for an unknown time. */
const unknownTimes: ReadonlySet<number> = new Set([0, -1]);

/** A value of a column, to name in a message. */
export interface Example {
  readonly line: number;
  readonly text: string;
}

/** A value in a column of times as a string. One that states its unit becomes ISO 8601, so that nothing is guessed. */
export function timeText(value: unknown): string {
  if (typeof value === 'string') return value;
  const timeMs = statedTimeMs(value);
  if (timeMs === null) return stringOrJson(plainValue(value) ?? '');
  return new Date(timeMs).toJSON() ?? JSON.stringify(value);
}

/** Gephi writes spans and several times as `<[2013-01-01, 2014-01-01]>`. The first one is the time of an edge. */
export function beginningOf(text: string): string {
  return /^<?[[(]\s*([^\s,;\])>]+)/.exec(text)?.[1] ?? text;
}

/** Whether the value has more than one time. */
export function isSpan(value: unknown): boolean {
  return typeof value === 'string' && /^<?[[(].*[,;]/.test(value);
}

/** The values of a column of times. Whether a number is a year, a step or seconds since 1970 shows only in all of them. */
export class TimesSeen {
  #min = Number.POSITIVE_INFINITY;
  #max = Number.NEGATIVE_INFINITY;
  #isWhole = true;
  #orders: readonly DateOrder[] = ['day first', 'month first'];
  #number: Example | null = null;
  /** The number that is farthest from zero, the first that may be a year, and the first that may not. */
  #largest: Example | null = null;
  #year: Example | null = null;
  #noYear: Example | null = null;
  /** The units that the numbers suggest, each with the first that does. */
  readonly #units = new Map<number, Example>();
  #date: Example | null = null;
  #other: Example | null = null;

  see(text: string, line: number): 'date' | 'other' {
    if (isMissing(text)) return 'other';
    const value = numberIn(text);
    if (value !== null) {
      if (unknownTimes.has(value)) return 'other';
      this.#min = Math.min(this.#min, value);
      this.#max = Math.max(this.#max, value);
      this.#isWhole &&= Number.isInteger(value);
      this.#number ??= { text, line };
      if (Math.abs(value) > Math.abs(Number(this.#largest?.text ?? 0))) this.#largest = { text, line };
      if (isYear(value)) this.#year ??= { text, line };
      else this.#noYear ??= { text, line };
      const unit = unitOf(value);
      if (unit !== undefined && !this.#units.has(unit)) this.#units.set(unit, { text, line });
      return 'other';
    }
    const orders = ordersOf(text);
    if (orders !== null) {
      this.#orders = this.#orders.filter((order) => orders.includes(order));
      this.#date ??= { text, line };
    } else if (isTime(text)) return 'date';
    else this.#other ??= { text, line };
    return 'other';
  }

  get #numbersAre(): 'seconds' | 'years' | 'steps' {
    if (this.#min >= secondsMin && this.#since1970(this.#max) !== null) return 'seconds';
    return this.#isWhole && this.#min >= years.min && this.#max < years.max ? 'years' : 'steps';
  }

  /** The time that a number since 1970 stands for. Null if the column does not show one unit that fits the number. */
  #since1970(value: number): string | null {
    const [unit, other] = this.#units.keys();
    if (unit === undefined || other !== undefined || isYear(value) || Math.abs(value) >= secondsMax * unit) return null;
    return new Date(Math.round((value / unit) * 1000)).toISOString();
  }

  /** Values whose meaning depends on the column. If these can be read, all can. */
  get open(): readonly (Example | null)[] {
    return [this.#date, ...[...this.#units.values()].slice(1), this.#largest, this.#year, this.#noYear];
  }

  /** The value of a declared property. Until the whole column `isKnown`, any meaning will do. Throws FormatError. */
  declaredTime(text: string, { isKnown }: { readonly isKnown: boolean }): string {
    const value = numberIn(text);
    if (value === null || unknownTimes.has(value))
      return timeIn(text, isKnown ? this.order : (ordersOf(text)?.[0] ?? null));
    if (!isKnown) return text;
    const time = isYear(value) && this.#units.size === 0 ? timeIn(`${value}-01-01`) : this.#since1970(value);
    if (time !== null) return time;
    throw new FormatError(`the unit of the time ${text.slice(0, 60)} is not clear: write it like 2024-12-31T18:30:00Z`);
  }

  get order(): DateOrder | null {
    const [order = null, other] = this.#orders;
    return other === undefined ? order : null;
  }

  timeOf(text: string): string | null | undefined {
    const value = numberIn(text);
    if (value === null) {
      try {
        return timeIn(text, this.order);
      } catch {
        return null;
      }
    }
    const are = this.#numbersAre;
    if (are === 'steps') return null;
    if (unknownTimes.has(value)) return undefined;
    return are === 'years' ? `${value}-01-01T00:00:00.000Z` : this.#since1970(value);
  }

  /** A value that is not surely a time. */
  get doubt(): Example | null {
    const step = this.#numbersAre === 'steps' ? this.#number : null;
    return step ?? (this.order === null ? this.#date : null) ?? this.#other;
  }
}

/** Also `2024/1/5 9:30`, as spreadsheets write it in Japan and China, and the zone `+00` of PostgreSQL. */
const dateTime =
  /^(\d{4})[-/](\d{1,2})[-/](\d{1,2})(?:[T ](\d{1,2}:\d\d)(?::(\d\d(?:\.\d+)?))?(?: ?([AP])M)?)?\s*(Z|UTC|[+-]\d\d:?\d\d|(?<=:[\d.]+)[+-]\d\d)?$/i;
/** `5 January 2024`, `Jan 5, 2024`, `Wed, 10 Oct 2018 20:19:24 +0000` of mails, `Wed Oct 10 20:19:24 +0000 2018` of Twitter. */
const withMonthName =
  /^(?:[A-Z][a-z]{2},? )?(\d{1,2} [A-Z][a-z]{2,8}|[A-Z][a-z]{2,8} \d{1,2}),?(?: (\d{4}))?( \d{1,2}:\d\d(?::\d\d)?)?(?:( [+-]\d{4})| GMT)?(?: (\d{4}))?$/;
const months = 'Jan Feb Mar Apr May Jun Jul Aug Sep Oct Nov Dec'.split(' ');
/** A number suggests the unit in which it is a time from 1973 to 2199, or as long before 1970. */
export const secondsMin = 1e8;
const secondsMax = Date.UTC(years.max) / 1000;
/** `202412311830` would also be milliseconds in 1976. */
const digitsOfDate = /^(?:19|20)\d\d(?:0[1-9]|1[0-2])(?:0[1-9]|[12]\d|3[01])(?:[01]\d|2[0-3])[0-5]\d$/;

type DateOrder = 'day first' | 'month first';

/** Which orders of day and month the date allows. Null: it does not begin with a day or a month, or has dots, so that the day comes first. */
function ordersOf(cell: string): readonly DateOrder[] | null {
  const [, first, sign, second] = yearLast.exec(cell) ?? [];
  if (sign === undefined || sign === '.') return null;
  return [
    ...(Number(second) <= 12 ? ['day first' as const] : []),
    ...(Number(first) <= 12 ? ['month first' as const] : []),
  ];
}

/** Seconds, milliseconds or microseconds, as their number in a second. */
function unitOf(value: number): number | undefined {
  if (digitsOfDate.test(String(value))) return undefined;
  return [1, 1e3, 1e6].find((unit) => Math.abs(value) >= secondsMin * unit && Math.abs(value) < secondsMax * unit);
}

function isYear(value: number): boolean {
  return Number.isInteger(value) && value >= 1000 && value < 3000;
}

/** `Jan 5, 2024` becomes `2024-1-5`. Date would also take unknown months and days, and read them as others. */
function withMonthNumber(cell: string): string {
  const [, date, early, clock = '', zone = '', year = early] = withMonthName.exec(cell) ?? [];
  if (date === undefined || year === undefined) return cell;
  return `${year}-${months.findIndex((name) => date.includes(name)) + 1}-${date.replaceAll(/\D/g, '')}${clock}${zone}`;
}

/** A time as ISO 8601, in UTC if it names no zone. `order`: how to read `02/01/2024`, refused without it. Throws FormatError. */
function timeIn(cell: string, order: DateOrder | null = null): string {
  const written = withMonthNumber(cell).replace(
    yearLast,
    (whole, first: string, sign: string, second: string, year: string) => {
      if (sign === '.' || order === 'day first') return [year, second, first].join('-');
      return order === 'month first' ? [year, first, second].join('-') : whole;
    },
  );
  const [, year, month = '', day = '', clock = '0:00', seconds = '00', half, zone = 'Z'] = dateTime.exec(written) ?? [];
  const date = [year, month.padStart(2, '0'), day.padStart(2, '0')].join('-');
  const offset = zone.toUpperCase() === 'UTC' ? 'Z' : /^[+-]\d\d$/.test(zone) ? `${zone}:00` : zone;
  const time = new Date(`${date}T${in24Hours(clock, half)}:${seconds}${offset}`);
  // Date takes 2024-02-30 for a day in March.
  const isDay = new Date(`${date}T00:00Z`).getUTCDate() === Number(day);
  if (!Number.isNaN(time.getTime()) && isDay) return time.toISOString();
  throw new FormatError(
    `${JSON.stringify(cell.slice(0, 60))} is no time that can be read: write it like 2024-12-31T18:30:00Z`,
  );
}

/** `half`: the first letter of AM or PM. */
function in24Hours(clock: string, half: string | undefined): string {
  const [hours = '', minutes] = clock.split(':');
  const hour = half === undefined ? Number(hours) : (Number(hours) % 12) + (half.toUpperCase() === 'P' ? 12 : 0);
  return `${String(hour).padStart(2, '0')}:${minutes}`;
}

export function isTime(cell: string): boolean {
  const value = numberIn(cell);
  if (value !== null) return isYear(value) || (value >= secondsMin && value < secondsMax * 1e6);
  try {
    timeIn(cell);
    return true;
  } catch {
    return false;
  }
}
