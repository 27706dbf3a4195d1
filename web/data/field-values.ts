/** Values of properties as people write them in a form, and back. An empty text stands for no value. */
import { readValue } from '../social/actions/own-properties.tsx';
import { countOf, formatCount, wordFor } from '../parts/format.ts';
import type { Property } from './entity-types.ts';

/** What decides how a value is written. */
export type Written = Pick<Property, 'type' | 'values' | 'isList'>;
type Read = { readonly value: unknown } | { readonly problem: string };

/** The items of a list have a line each. */
export function writeField({ type, isList }: Written, value: unknown): string {
  if (value === null || value === undefined) return '';
  if (isList && Array.isArray(value)) return value.map((item) => writeItem(type, item)).join('\n');
  return writeItem(type, value);
}

function writeItem(type: string, value: unknown): string {
  if (type === 'DateTime' && typeof value === 'string') return localTime(value);
  return typeof value === 'string' && type !== 'JSON' ? value : JSON.stringify(value);
}

/** As `datetime-local` fields take it, without seconds if there are none: `2026-03-02T09:30`. */
function localTime(iso: string): string {
  const date = new Date(iso);
  if (Number.isNaN(date.getTime())) return iso;
  const pad = (value: number, length = 2): string => value.toString().padStart(length, '0');
  const day = `${pad(date.getFullYear(), 4)}-${pad(date.getMonth() + 1)}-${pad(date.getDate())}`;
  const [seconds, ms] = [date.getSeconds(), date.getMilliseconds()];
  const rest = seconds === 0 && ms === 0 ? '' : `:${pad(seconds)}${ms === 0 ? '' : `.${pad(ms, 3)}`}`;
  return `${day}T${pad(date.getHours())}:${pad(date.getMinutes())}${rest}`;
}

/** Null if the field is empty. */
export function readField(property: Property, written: string): Read {
  if (written.trim() === '')
    return property.isRequired && property.defaultValue === null
      ? { problem: 'This is needed.' }
      : { value: property.isRequired && property.isList ? [] : null };
  if (!property.isList) return readItem(property, written);
  const items = written.split('\n').filter((line) => line.trim() !== '');
  const read = items.map((line) => readItem(property, line));
  const wrong = read.findIndex((each) => 'problem' in each);
  const found = read[wrong];
  const { maxItems } = property;
  if (maxItems !== null && items.length > maxItems)
    return { problem: `At most ${countOf(maxItems, 'line', 'lines')}, not ${items.length}.` };
  if (found !== undefined && 'problem' in found) return { problem: `Line ${wrong + 1}: ${found.problem}` };
  return { value: read.flatMap((each) => ('value' in each ? [each.value] : [])) };
}

function readItem(property: Property, written: string): Read {
  const read = readAs(property, written);
  if ('problem' in read) return read;
  const wrong = constraintProblem(property, read.value);
  return wrong === null ? read : { problem: wrong };
}

const intMax = 2 ** 31 - 1;

function readAs({ type, values }: Written, written: string): Read {
  const text = written.trim();
  if (values !== null) return values.includes(text) ? { value: text } : { problem: `Choose ${values.join(', ')}.` };
  switch (type) {
    case 'Int':
      return /^-?\d+$/.test(text) && Math.abs(Number(text)) <= intMax
        ? { value: Number(text) }
        : { problem: `Enter a whole number, up to ${formatCount(intMax)}.` };
    case 'Float':
      return readValue('number', text);
    case 'Boolean':
      return text === 'true' || text === 'false' ? { value: text === 'true' } : { problem: 'Choose true or false.' };
    case 'DateTime': {
      const time = new Date(text);
      return Number.isNaN(time.getTime()) ? { problem: 'Enter a date and a time.' } : { value: time.toISOString() };
    }
    case 'JSON':
      return readValue('JSON', text);
    default:
      return { value: written };
  }
}

function constraintProblem(property: Property, value: unknown): string | null {
  const { min, max, minLength, maxLength } = property;
  const [size, least, most] =
    typeof value === 'string' ? [Array.from(value).length, minLength, maxLength] : [Number(value), min, max];
  const isMet = (least === null || size >= least) && (most === null || size <= most);
  if (isMet) return null;
  const range = constraintText(property);
  return typeof value === 'string' ? `${range}, not ${formatCount(size)}.` : `${range}.`;
}

/** The constraint for readers: `From 1 to 5`, `At most 60 characters`. Null: there is none. */
export function constraintText({ min, max, minLength, maxLength }: Property): string | null {
  const [least, most] = [min ?? minLength, max ?? maxLength];
  const unit = minLength === null && maxLength === null ? '' : ` ${wordFor(most ?? least, 'character', 'characters')}`;
  if (least !== null && most !== null) return `From ${least} to ${most}${unit}`;
  if (least !== null) return `At least ${least}${unit}`;
  return most === null ? null : `At most ${most}${unit}`;
}
