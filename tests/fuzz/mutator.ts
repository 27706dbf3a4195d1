import type { Random } from '../simulation/random.ts';

/** Texts that often break parsers: limits of ranges, names of JavaScript internals, invalid text, and brackets without their other half. */
const hostile: readonly Buffer[] = [
  '{',
  '}',
  '[',
  '"',
  '\\',
  '\u0000',
  '...',
  '$',
  '@skip(if: true)',
  '@include(if: $x)',
  '__proto__',
  'constructor',
  'null',
  '-1',
  '1e999',
  '9007199254740993',
  '18446744073709551616',
  '{"a":'.repeat(200),
  '[['.repeat(300),
  '\\ud800',
  'query mutation subscription fragment on',
].map((text) => Buffer.from(text));
const rawBytes = [
  Buffer.from([0xff, 0xff, 0xff, 0xff]),
  Buffer.from([0, 0, 0, 0]),
  Buffer.from([0xc0, 0xaf]),
  Buffer.from([0xdf, 0xff, 0xff, 0xff, 0xff]),
  Buffer.from([0xdd, 0x7f, 0xff, 0xff, 0xff]),
  Buffer.from([0xc9, 0, 0, 0, 9]),
];
const changesMax = 4;

/** Returns a mutated copy; the same seed gives the same bytes. Inserted pieces may come from `others`. */
export function mutated(original: Buffer, others: readonly Buffer[], random: Random): Buffer {
  let bytes = original;
  for (let left = 1 + random.below(changesMax); left > 0; left -= 1) bytes = changedOnce(bytes, others, random);
  return bytes;
}

function changedOnce(bytes: Buffer, others: readonly Buffer[], random: Random): Buffer {
  const from = random.below(bytes.length + 1);
  const to = Math.min(bytes.length, from + random.below(12));
  switch (random.below(7)) {
    case 0: {
      const copy = Buffer.from(bytes);
      if (from < copy.length) copy[from] = (copy[from] ?? 0) ^ (1 << random.below(8));
      return copy;
    }
    case 1:
      return spliced(bytes, { from, to }, Buffer.alloc(0));
    case 2:
      return spliced(
        bytes,
        { from, to: from },
        Buffer.concat(Array(1 + random.below(40)).fill(bytes.subarray(from, to))),
      );
    case 3:
      return spliced(bytes, { from, to: from }, random.pick(hostile));
    case 4:
      return spliced(bytes, { from, to }, random.pick(rawBytes));
    case 5: {
      const other = random.pick(others);
      const start = random.below(other.length + 1);
      return spliced(bytes, { from, to }, other.subarray(start, start + random.below(60)));
    }
    default:
      return bytes.subarray(0, from);
  }
}

function spliced(bytes: Buffer, { from, to }: { readonly from: number; readonly to: number }, piece: Buffer): Buffer {
  return Buffer.concat([bytes.subarray(0, from), piece, bytes.subarray(to)]);
}

const values = ['null', '-1', '0', '1e999', '9007199254740993', '18446744073709551616', 'true', '__proto__'];

/**
 * Returns a copy of a text in which one to four words are replaced by others, or by values at the limits of ranges. Most results can still
 * be parsed.
 */
export function withOtherWords(original: Buffer, others: readonly Buffer[], random: Random): Buffer {
  let text = original.toString('latin1');
  for (let left = 1 + random.below(changesMax); left > 0; left -= 1) {
    const word = random.pick([...text.matchAll(/\w+/g)]);
    const other = random.pick(random.pick(others).toString('latin1').match(/\w+/g) ?? values);
    const piece = random.below(4) === 0 ? random.pick(values) : other;
    text = text.slice(0, word.index) + piece + text.slice(word.index + word[0].length);
  }
  return Buffer.from(text, 'latin1');
}
