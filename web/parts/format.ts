/**
 * Formats numbers, times and names for the whole client. A browser takes 20 to 50 ms to create the first `Intl` object, so the first paint
 * does without.
 */

/** Separates thousands by commas. Accepts whole numbers of any size, also as decimal strings. */
export function formatCount(value: number | bigint | string): string {
  const digits = typeof value === 'number' ? Math.round(value) : value;
  return `${digits}`.replace(/\B(?=(\d{3})+$)/g, ',');
}

/** Milliseconds, with more decimals for shorter times: `0.42`, `4.1`, `128`. */
export function formatMs(ms: number): string {
  if (ms < 1) return ms.toFixed(2);
  return ms < 100 ? ms.toFixed(1) : Math.round(ms).toString();
}

/** A share from 0 to 1 as a percentage with one decimal: `97.2%`. */
export function formatShare(share: number): string {
  return `${(share * 100).toFixed(1)}%`;
}

export function formatRate(perSecond: number): string {
  return perSecond < 100 ? perSecond.toFixed(1) : formatCount(perSecond);
}

const pad = (value: number, length = 2): string => value.toString().padStart(length, '0');

/** The reader's own date and time, to the minute: `2026-11-22 09:41`. */
export function formatTime(iso: string): string {
  const date = new Date(iso);
  if (Number.isNaN(date.getTime())) return iso;
  const day = `${pad(date.getFullYear(), 4)}-${pad(date.getMonth() + 1)}-${pad(date.getDate())}`;
  return `${day} ${pad(date.getHours())}:${pad(date.getMinutes())}`;
}

const MONTHS = ['Jan', 'Feb', 'Mar', 'Apr', 'May', 'Jun', 'Jul', 'Aug', 'Sep', 'Oct', 'Nov', 'Dec'];

/** How long ago something was, and after a week its day: `now`, `2 min`, `3 h`, `5 d`, `22 Nov`, `22 Nov 2025`. */
export function formatAgo(iso: string, nowMs: number): string {
  const date = new Date(iso);
  const minutes = Math.floor((nowMs - date.getTime()) / 60_000);
  if (Number.isNaN(minutes)) return iso;
  // The clocks of the reader and of the cluster may differ a little.
  if (minutes === 0 || minutes === -1) return 'now';
  if (minutes > 0 && minutes < 60) return `${minutes} min`;
  if (minutes > 0 && minutes < 24 * 60) return `${Math.floor(minutes / 60)} h`;
  if (minutes > 0 && minutes < 7 * 24 * 60) return `${Math.floor(minutes / (24 * 60))} d`;
  const day = `${date.getDate()} ${MONTHS[date.getMonth()]}`;
  return date.getFullYear() === new Date(nowMs).getFullYear() ? day : `${day} ${date.getFullYear()}`;
}

/** How long something has lasted: `0.4 s`, `12 s`, `3 min`, `2 h`. */
export function formatDuration(ms: number): string {
  if (ms < 10_000) return `${(ms / 1_000).toFixed(1)} s`;
  if (ms < 60_000) return `${Math.round(ms / 1_000)} s`;
  return ms < 3_600_000 ? `${Math.floor(ms / 60_000)} min` : `${Math.floor(ms / 3_600_000)} h`;
}

let graphemes: Intl.Segmenter | undefined;

/** The letters as a reader counts them: an accent belongs to its letter, and a flag is one letter. */
export function lettersOf(text: string): readonly string[] {
  if (/^[ -~]*$/.test(text)) return text.split('');
  graphemes ??= new Intl.Segmenter('en');
  return Array.from(graphemes.segment(text), (part) => part.segment);
}

/** The beginning of a text, with `…` if more follows. `max`: its length in UTF-16 units. Does not cut an emoji in half. */
export function beginningOf(text: string, max: number): string {
  return text.length > max ? `${text.slice(0, max).replace(/[\ud800-\udbff]$/, '')}…` : text;
}

/** The first letters of the first and the last word of a name. */
export function initialsOf(name: string): string {
  const words = name.split(/\s+/).filter((word) => word !== '');
  const first = words[0] ?? '?';
  const last = words.length > 1 ? (words.at(-1) ?? '') : '';
  return `${lettersOf(first)[0] ?? ''}${lettersOf(last)[0] ?? ''}`.toUpperCase();
}

/** Sorts the names of nodes by their numbers: n2 before n10. */
export function compareNodeNames(one: string, other: string): number {
  const [a, b] = [sortKey(one), sortKey(other)];
  return a === b ? 0 : a < b ? -1 : 1;
}

function sortKey(name: string): string {
  return name.replace(/\d+/g, (digits) => digits.padStart(12, '0'));
}

/** Null or undefined: it could not be read. A string has decimal digits. */
type Count = number | bigint | string | null | undefined;

/** A count, or a dash for one that could not be read. */
export function formatKnown(count: Count): string {
  return count === null || count === undefined ? '–' : formatCount(count);
}

/** A count with its noun: `1 miss`, `1,200 misses`. Every text that counts something is written with this. */
export function countOf(count: Count, one: string, many: string): string {
  return `${formatKnown(count)} ${wordFor(count, one, many)}`;
}

/** Only the word of `countOf`, for a text that shows the count in another way. */
export function wordFor(count: Count, one: string, many: string): string {
  return Number(count) === 1 ? one : many;
}
