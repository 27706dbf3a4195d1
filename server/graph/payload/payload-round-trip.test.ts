// Goal: decoding returns exactly what was encoded and rejects everything else. Method: random payloads, then every way to damage their
// bytes.
import * as fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import { v7 } from 'uuid';
import { scaled } from '#consensus/collections/testing/scale.ts';
import type { JsonValue, Properties } from '../entity.ts';
import { AssertionFailed, errorCodes } from '../errors.ts';
import type { EntityId, LogIndex, NodeId } from '../identifiers.ts';
import { schemaEntityId } from '../stored-schema.ts';
import { nestedJson } from '../testing/arbitrary-json.ts';
import type { Effect, CommandRecord, LogPayload, Outcome } from './log-payload.ts';
import { encodePayload } from './encode-payload.ts';
import { decodeEffect, decodeHead, decodePayload, decodeRecord, scanPayload } from './decode-payload.ts';

const index = 88_234 as LogIndex;
const time = 1_790_000_000_000;
const leader = 'n1' as NodeId;

const id = fc.oneof(
  fc.nat(4_095).map((offset) => (index * 4_096 + offset) as EntityId),
  fc.nat(2 ** 31 - 1).map((n) => (n * 4_096) as EntityId),
);
const type = fc.constantFrom('User', 'Status', 'friend', 'likes');
const moment = fc.oneof(fc.constant(time), fc.integer({ min: -62_135_596_800_000, max: 253_402_300_799_999 }));
const version = fc.oneof(
  fc.constant(index),
  fc.nat(2 ** 40).map((n) => n as LogIndex),
);
const properties = fc.oneof(
  fc.constant({}),
  fc
    .dictionary(fc.string(), nestedJson, { maxKeys: 4 })
    .map((value) => JSON.parse(JSON.stringify(value)) as Properties),
);
const effect: fc.Arbitrary<Effect> = fc.oneof(
  fc.record({
    kind: fc.constant('entity-put' as const),
    created: fc.boolean(),
    entity: fc.record({
      id,
      type,
      properties,
      createdAt: moment,
      updatedAt: moment,
      version,
      deletingKey: fc.option(fc.string()),
    }),
  }),
  fc.record({ kind: fc.constant('entity-removed' as const), id, type }),
  fc.record({ kind: fc.constant('key-put' as const), type, key: fc.string({ unit: 'grapheme' }), id }),
  fc.record({ kind: fc.constant('key-removed' as const), type, key: fc.string({ unit: 'grapheme' }) }),
  fc.record({
    kind: fc.constant('association-put' as const),
    association: fc.record({ from: id, type, to: id, time: moment, properties, version }),
    created: fc.boolean(),
  }),
  fc.record({ kind: fc.constant('association-removed' as const), from: id, type, to: id }),
  fc.record({ kind: fc.constant('count-put' as const), from: id, type, count: fc.nat() }),
);
const record: fc.Arbitrary<CommandRecord> = fc.record({
  key: fc.oneof(fc.uuid(), fc.string({ unit: 'grapheme' })),
  hash: fc.oneof(fc.uint8Array({ minLength: 32, maxLength: 32 }).map(base64url), fc.string()),
  outcome: withClient(
    fc.record({
      kind: fc.constant('done' as const),
      results: fc.array(fc.record({ id: fc.option(id), changed: fc.boolean(), type: fc.option(type) }), {
        maxLength: 4,
      }),
    }),
    fc.record(
      {
        kind: fc.constant('refused' as const),
        code: fc.constantFrom(...errorCodes),
        message: fc.string(),
        field: fc.constant('days'),
        reason: fc.constant('TOO_LONG'),
        position: fc.nat(999),
      },
      { requiredKeys: ['kind', 'code', 'message'] },
    ),
    fc.constant({ kind: 'pending' as const }),
  ),
  effects: fc.array(effect, { maxLength: 8 }),
});
/** Outcomes, some of them with the client that chose the key. */
function withClient(...outcomes: readonly fc.Arbitrary<Outcome>[]): fc.Arbitrary<Outcome> {
  return fc
    .tuple(fc.oneof(...outcomes), fc.option(fc.string()))
    .map(([outcome, client]) => (client === null ? outcome : { ...outcome, client }));
}

const keyTimes = fc.record({
  forgottenUntil: moment,
  futureUntil: moment,
  unseen: fc.record({ since: moment, ms: fc.nat(), msBefore: fc.nat() }),
});
const payload: fc.Arbitrary<LogPayload> = fc.oneof(
  fc.record(
    {
      kind: fc.constant('mutations' as const),
      time: fc.constant(time),
      leader: fc.constant(leader),
      records: fc.array(record, { maxLength: 4 }),
      keyTimes,
    },
    { requiredKeys: ['kind', 'time', 'leader', 'records'] },
  ),
  fc.record(
    {
      kind: fc.constant('expiry' as const),
      time: fc.constant(time),
      leader: fc.constant(leader),
      before: moment,
      keyTimes,
    },
    { requiredKeys: ['kind', 'time', 'leader', 'before'] },
  ),
);

function base64url(bytes: Uint8Array): string {
  return Buffer.from(bytes).toString('base64url');
}

function friendships(count: number): LogPayload {
  const records = Array.from({ length: count }, (_, i): CommandRecord => {
    const a = ((index - 7_000 - i) * 4_096) as EntityId;
    const b = ((index - 90 - 3 * i) * 4_096) as EntityId;
    const edge = (from: EntityId, to: EntityId): Effect => ({
      kind: 'association-put',
      association: { from, type: 'friend', to, time, properties: {}, version: index },
      created: true,
    });
    return {
      key: v7(),
      hash: base64url(new Uint8Array(32).fill(i)),
      outcome: { kind: 'done', results: [{ id: null, changed: true }] },
      effects: [
        edge(a, b),
        edge(b, a),
        { kind: 'count-put', from: a, type: 'friend', count: i },
        { kind: 'count-put', from: b, type: 'friend', count: 200 },
      ],
    };
  });
  return { kind: 'mutations', time, leader, records };
}

/** Whether the effect removes an entity, marks one for a large deletion, or changes the schema. */
function reachesBeyondCache(effect: Effect): boolean {
  if (effect.kind !== 'entity-put') return effect.kind === 'entity-removed';
  return effect.entity.deletingKey !== null || effect.entity.id === schemaEntityId;
}

describe('a payload', () => {
  test('comes back as it was', async () => {
    await fc.assert(
      fc.property(payload, (written) => {
        expect(decodePayload(encodePayload(written, index), index)).toEqual(written);
      }),
    );
  });

  test('is scanned for its times, its keys and the offsets of its records and effects', async () => {
    await fc.assert(
      fc.property(payload, (written) => {
        const bytes = encodePayload(written, index);
        const scanned = scanPayload(bytes, index);
        if (written.kind === 'expiry') expect(scanned).toEqual(written);
        if (written.kind !== 'mutations' || scanned.kind !== 'mutations') return;
        expect({ ...scanned, records: written.records }).toEqual(written);
        const head = decodeHead(bytes);
        const read = scanned.records.map(({ key, offset, effects }) => {
          const { record } = decodeRecord(bytes, { index, offset });
          expect(record.key).toBe(key);
          return {
            ...record,
            effects: effects.map((effect) => decodeEffect(bytes, { index, head, offset: effect.offset })),
          };
        });
        expect(read).toEqual(written.records);
      }),
    );
  });

  test('is scanned for what its effects change', async () => {
    await fc.assert(
      fc.property(fc.array(record, { maxLength: 4 }), (records) => {
        const scanned = scanPayload(encodePayload({ kind: 'mutations', time, leader, records }, index), index);
        const found = scanned.kind === 'mutations' ? scanned.records : [];
        records.forEach(({ effects }, nth) => {
          // A head is a part of its effect.
          expect(effects).toMatchObject(found[nth]?.effects.map(({ head }) => head) ?? [null]);
          expect(found[nth]?.reachesBeyondCache).toBe(effects.some(reachesBeyondCache));
        });
      }),
    );
  });

  test('keeps names in properties that objects treat specially', () => {
    const odd = JSON.parse('{"__proto__":{"a":[null,-0.5,1e300]},"constructor":"x","half":"\\ud800"}') as JsonValue;
    const put: Effect = {
      kind: 'entity-put',
      created: false,
      entity: {
        id: 5 as EntityId,
        type: 'User',
        properties: odd as Properties,
        createdAt: time,
        updatedAt: time,
        version: index,
        deletingKey: null,
      },
    };
    const records: CommandRecord[] = [{ key: 'k', hash: 'h', outcome: { kind: 'pending' }, effects: [put] }];
    const read = decodePayload(encodePayload({ kind: 'mutations', time, leader, records }, index), index);
    const [effect] = read.kind === 'mutations' ? (read.records[0]?.effects ?? []) : [];
    expect(JSON.stringify(effect?.kind === 'entity-put' ? effect.entity.properties : null)).toBe(JSON.stringify(odd));
  });

  test('of 1,000 friendships takes at most 150,000 bytes', () => {
    expect(encodePayload(friendships(1_000), index).length).toBeLessThanOrEqual(150_000);
  });
});

describe.each([
  { reader: 'decoding', read: decodePayload },
  { reader: 'a scan', read: scanPayload },
])('bytes that are no payload: $reader', ({ read: readBytes }) => {
  const whole = encodePayload(friendships(3), index);

  test('of another version are refused by name', () => {
    const bytes = Uint8Array.from(whole);
    bytes[0] = 9;
    expect(() => readBytes(bytes, index)).toThrow('entry 88234 has payload version 9, this node reads 1');
    expect(() => readBytes(new Uint8Array(0), index)).toThrow(AssertionFailed);
  });

  test('cut at any byte fail an assertion', () => {
    for (let length = 0; length < whole.length; length++) {
      expect(() => readBytes(whole.subarray(0, length), index), `${length} bytes`).toThrow(AssertionFailed);
    }
  });

  test('followed by others fail an assertion', () => {
    expect(() => readBytes(Buffer.concat([whole, Buffer.of(1)]), index)).toThrow(AssertionFailed);
  });

  test('at random either fail an assertion or are a payload of the right form', async () => {
    await fc.assert(
      fc.property(fc.nat(whole.length - 2), fc.integer({ min: 1, max: 255 }), (at, flip) => {
        const bytes = Uint8Array.from(whole);
        bytes[at + 1] = (bytes[at + 1] ?? 0) ^ flip;
        try {
          const read = readBytes(bytes, index);
          expect(['mutations', 'expiry']).toContain(read.kind);
        } catch (error) {
          expect(error).toBeInstanceOf(AssertionFailed);
        }
      }),
      { numRuns: scaled(2_000) },
    );
  });
});
