// Goal: entries keep their format. Method: random values, written one by one and by msgpackr, which wrote the entries of 0.1.0.
import * as fc from 'fast-check';
import { Packr } from 'msgpackr';
import { expect, test } from 'vitest';
import { scaled } from '#consensus/collections/testing/scale.ts';
import { PackedWriter, uuidAt, writeUuid } from './msgpack.ts';

const packr = new Packr({ useRecords: false, variableMapSize: true, copyBuffers: true, useToJSON: false });

type Value = null | boolean | number | string | Uint8Array | readonly Value[];

const length = fc.oneof(fc.nat(70), fc.constantFrom(255, 256, 65_535, 65_536));
const number = fc.oneof(
  fc.integer({ min: -40, max: 300 }),
  fc.integer({ min: -70_000, max: 70_000 }),
  fc.integer(),
  fc.maxSafeInteger(),
  fc.double({ noNaN: true }),
);
const text = fc.oneof(
  fc.string({ unit: 'grapheme' }),
  fc.tuple(length, fc.constantFrom('a', 'é', '€', '😀')).map(([size, unit]) => unit.repeat(size)),
);
const leaf: fc.Arbitrary<Value> = fc.oneof(fc.constant(null), fc.boolean(), number, text);
const value: fc.Arbitrary<Value> = fc.oneof(
  leaf,
  fc.array(leaf, { maxLength: 20, size: 'max' }),
  fc.array(fc.array(leaf, { maxLength: 3 }), { maxLength: 3 }),
  length.map((size) => new Uint8Array(size).fill(7)),
);

function write(writer: PackedWriter, written: Value): void {
  if (written === null) writer.null();
  else if (typeof written === 'boolean') writer.flag(written);
  else if (typeof written === 'number') writer.number(written);
  else if (typeof written === 'string') writer.text(written);
  else if (written instanceof Uint8Array) writer.enclosed(() => written.forEach((byte) => writer.number(byte)));
  else {
    writer.list(written.length);
    for (const each of written) write(writer, each);
  }
}

function bytesOf(writer: PackedWriter): Buffer {
  const bytes = Buffer.alloc(writer.length);
  writer.copyTo(bytes, 0);
  return bytes;
}

test('values are written as msgpackr writes them', async () => {
  const property = fc.property(fc.array(value, { maxLength: 5 }), (written) => {
    const writer = new PackedWriter();
    for (const each of written) write(writer, each);
    expect(bytesOf(writer).equals(Buffer.concat(written.map((each) => packr.pack(each))))).toBe(true);
  });
  await fc.assert(property, { numRuns: scaled(1_000) });
});

test('hashes and UUIDs are written as their bytes', async () => {
  const hash = fc.uint8Array({ minLength: 32, maxLength: 32 });
  const property = fc.property(hash, fc.uuid(), (bytes, uuid) => {
    const writer = new PackedWriter();
    writer.base64url(Buffer.from(bytes).toString('base64url'));
    expect(writer.uuid(uuid)).toBe(true);
    expect(writer.uuid(uuid.slice(1))).toBe(false);
    const expected = [packr.pack(bytes), packr.pack(Buffer.from(uuid.replaceAll('-', ''), 'hex'))];
    expect(bytesOf(writer)).toEqual(Buffer.concat(expected));
  });
  await fc.assert(property);
});

function uuidBytes(text: string): Uint8Array | null {
  const bytes = new Uint8Array(16);
  return writeUuid(text, bytes, 0) ? bytes : null;
}

test('the bytes of a UUID give the same text again', async () => {
  await fc.assert(
    fc.property(fc.uuid(), (uuid) => {
      const bytes = uuidBytes(uuid);
      expect(bytes).toEqual(new Uint8Array(Buffer.from(uuid.replaceAll('-', ''), 'hex')));
      expect(bytes && uuidAt(Buffer.concat([Buffer.of(7), bytes]), 1)).toBe(uuid);
    }),
  );
});

test('any other text has no bytes, since it would come back changed', async () => {
  const uuid = '0190163d-8694-739b-aea5-966c26f8ad91';
  await fc.assert(
    fc.property(
      fc.nat(uuid.length - 1),
      fc.string({ unit: 'binary', minLength: 1, maxLength: 1 }),
      (position, unit) => {
        const other = uuid.slice(0, position) + unit + uuid.slice(position + 1);
        const isUuid = /^[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}$/.test(other);
        expect(uuidBytes(other) !== null).toBe(isUuid);
      },
    ),
  );
  for (const other of ['', uuid.toUpperCase(), uuid.slice(1), `${uuid}0`]) expect(uuidBytes(other)).toBeNull();
});
