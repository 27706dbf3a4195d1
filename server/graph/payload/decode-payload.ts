/**
 * Reads the format of `encode-payload.ts` in place, without the arrays that the bytes describe. Every node scans every entry, and decodes only
 * those records and effects that it needs. Both check the type of every value that they read.
 */
import { assert, errorCodes, refusalDetails } from '../errors.ts';
import { idsPerEntryMax, type EntityId, type LogIndex, type NodeId, type TimeMs, type Term } from '../identifiers.ts';
import type { Association } from '../entity.ts';
import { payloadVersion } from './encode-payload.ts';
import { noProperties, withProperties } from './large-properties.ts';
import { schemaEntityId } from '../stored-schema.ts';
import type {
  Effect,
  CommandRecord,
  KeyTimes,
  LogPayload,
  Outcome,
  PayloadOf,
  ScannedPayload,
  EffectHead,
  OperationResult,
  ScannedEffect,
  ScannedRecord,
  AppliedEntry,
} from './log-payload.ts';
import { PackedReader } from './msgpack.ts';

/** Throws AssertionFailed on anything that `encodePayload` of this version does not write: a corrupt entry must not be applied. */
export function decodePayload(bytes: Uint8Array, index: LogIndex): LogPayload {
  return readWhole(bytes, index, readRecord);
}

/** Reads what an entry is about, without decoding its values. Throws AssertionFailed if the bytes are not a payload. */
export function scanPayload(bytes: Uint8Array, index: LogIndex): ScannedPayload {
  return readWhole(bytes, index, scanRecord);
}

function readWhole<Record>(
  bytes: Uint8Array,
  index: LogIndex,
  readOne: (reader: PackedReader, context: EntryContext) => Record,
): PayloadOf<Record> {
  assert(
    bytes[0] === payloadVersion,
    `entry ${index} has payload version ${bytes[0] ?? 'none'}, this node reads ${payloadVersion}`,
  );
  const reader = new PackedReader(bytes, headAt);
  try {
    const { fields, kind, types, time, leader } = readHead(reader);
    let payload: PayloadOf<Record>;
    if (kind === 'expiry')
      payload = { kind, time, leader, before: reader.number(), ...readKeyTimes(reader, fields - 4) };
    else if (kind === 'mutations') {
      const context = { index, time, types };
      const records = reader.each(() => readOne(reader, context));
      payload = { kind, time, leader, records, ...readKeyTimes(reader, fields - 5) };
    } else throw new Error(`unknown kind ${JSON.stringify(kind)}`);
    if (reader.at !== bytes.length) throw new Error(`the payload ends at ${reader.at} of ${bytes.length} bytes`);
    return payload;
  } catch (error) {
    assert(false, `entry ${index} is corrupt: ${error instanceof Error ? error.message : String(error)}`);
  }
}

/** The fields of an encoded entry that come before its records. */
export interface PayloadHead {
  readonly time: TimeMs;
  readonly leader: NodeId;
  /** Names of types. Records refer to them by their position. Empty for an expiry. */
  readonly types: readonly string[];
}

/** Decodes only the head, without the records. The entry must have been read and checked before. */
export function decodeHead(bytes: Uint8Array): PayloadHead {
  const { time, leader, types } = readHead(new PackedReader(bytes, headAt));
  return { time, leader, types };
}

/** `fields`: the length of the array that holds the whole entry. */
function readHead(reader: PackedReader): PayloadHead & { readonly fields: number; readonly kind: string } {
  const fields = reader.list();
  const kind = reader.text();
  const time = reader.number();
  const leader = reader.text() as NodeId;
  return { fields, kind, time, leader, types: kind === 'mutations' ? reader.each(() => reader.text()) : [] };
}

/** Decodes one record of an entry that was read and checked before. `offset`: as `scanPayload` reports it. */
export function decodeRecord(
  bytes: Uint8Array,
  { index, offset }: { readonly index: LogIndex; readonly offset: number },
): PayloadHead & { readonly record: CommandRecord } {
  const head = decodeHead(bytes);
  return { ...head, record: readRecord(new PackedReader(bytes, offset), { index, ...head }) };
}

/** Decodes one effect. `head`: of the same entry. `offset`: as `scanPayload` reports it. */
export function decodeEffect(
  bytes: Uint8Array,
  { index, head, offset }: { readonly index: LogIndex; readonly head: PayloadHead; readonly offset: number },
): Effect {
  return readEffect(new PackedReader(bytes, offset), { index, time: head.time, types: head.types });
}

/** The number of mutations in an entry that is not applied yet; null for an entry of another kind. Never throws. */
export function countRecords(bytes: Uint8Array): number | null {
  try {
    const reader = new PackedReader(bytes, headAt);
    return bytes[0] === payloadVersion && readHead(reader).kind === 'mutations' ? reader.list() : null;
  } catch {
    return null;
  }
}

/** The body begins after the version byte. */
const headAt = 1;

/** Values of an entry that all its records share. */
type EntryContext = Pick<PayloadHead, 'time' | 'types'> & { readonly index: LogIndex };

/** Reads the last `fields` of an entry: the key times, and what later versions may add. For stored data of 0.1.0: there may be none. */
function readKeyTimes(reader: PackedReader, fields: number): { readonly keyTimes?: KeyTimes } {
  if (fields === 0) return {};
  const [forgottenUntil = 0, futureUntil = 0, since = 0, ms = 0, msBefore = 0] = reader.each(() => reader.number());
  reader.skipRest(fields, 1);
  return { keyTimes: { forgottenUntil, futureUntil, unseen: { since, ms, msBefore } } };
}

/** Reads one record with the length that stands before it. */
function readRecord(reader: PackedReader, context: EntryContext): CommandRecord {
  const length = reader.length();
  const end = reader.at + length;
  const fields = reader.list();
  const key = readKey(reader);
  const hash = reader.isText() ? reader.text() : reader.binary('base64url');
  let outcome = readOutcome(reader, context);
  const effects = reader.each(() => readEffect(reader, context));
  // Most records have neither a client to whom their key belongs, nor the value of a function.
  const fifth = fields > 4 ? reader.text() : undefined;
  const value = fields > 5 && reader.isText() ? reader.text() : null;
  const client = value !== null && fifth === '' ? undefined : fifth;
  reader.skipRest(fields, Math.min(fields, value === null ? 5 : 6));
  if (value !== null && outcome.kind === 'done')
    outcome = { ...outcome, results: outcome.results.map((result) => ({ ...result, value })) };
  if (reader.at !== end) throw new Error(`a record ends at ${reader.at} instead of ${end}`);
  return { key, hash, outcome: client === undefined ? outcome : { ...outcome, client }, effects };
}

/** The idempotency key with which a record begins. */
function readKey(reader: PackedReader): string {
  return reader.isText() ? reader.text() : reader.uuid();
}

/**
 * Reads the key of a record and the heads of its effects. Every node does this with every entry. Few effects change something that a node
 * has cached, and only those are decoded.
 */
function scanRecord(reader: PackedReader, context: EntryContext): ScannedRecord {
  const offset = reader.at;
  const length = reader.length();
  const end = reader.at + length;
  const fields = reader.list();
  const key = readKey(reader);
  // The hash of the command, and the outcome.
  reader.skipMany(2);
  let reachesBeyondCache = false;
  const effects = reader.each((): ScannedEffect => {
    const offset = reader.at;
    const fields = reader.list();
    const head = readEffectHead(reader, context);
    let read = headFields[head.kind];
    if (head.kind === 'entity-removed') reachesBeyondCache = true;
    if (head.kind === 'entity-put') {
      // Two times and the version come before the mark of a large deletion.
      reader.skipMany(3);
      if (!reader.isNothing() || head.entity.id === schemaEntityId) reachesBeyondCache = true;
      read += 4;
    }
    reader.skipRest(fields, read);
    return { offset, head };
  });
  // The client that chose the key, if it is recorded.
  reader.skipRest(fields, 4);
  if (reader.at !== end) throw new Error(`a record ends at ${reader.at} instead of ${end}`);
  return { key, offset, effects, reachesBeyondCache };
}

/** The first field of an outcome or an effect is its kind. */
function readOutcome(reader: PackedReader, context: EntryContext): Outcome {
  const fields = reader.list();
  const kind = reader.number();
  switch (kind) {
    case 0: {
      const results: OperationResult[] = [];
      if (fields % 3 !== 1) throw new Error('results that do not come in threes');
      for (let field = 1; field < fields; field += 3) {
        const id = reader.isNull() ? null : readId(reader, context);
        const changed = reader.flag();
        results.push({ id, changed, type: reader.isNull() ? null : readType(reader, context) });
      }
      return { kind: 'done', results };
    }
    case 1: {
      const name = reader.text();
      const code = errorCodes.find((known) => known === name);
      if (code === undefined) throw new Error(`unknown error code ${JSON.stringify(name)}`);
      const message = reader.text();
      const details = fields < 5 ? null : refusalDetails({ field: reader.text(), reason: reader.text() });
      const position = fields < 6 ? null : { position: reader.number() };
      reader.skipRest(fields, details === null ? 3 : Math.min(fields, 6));
      return { kind: 'refused', code, message, ...details, ...position };
    }
    case 2:
      reader.skipRest(fields, 1);
      return { kind: 'pending' };
    default:
      throw new Error(`unknown outcome ${kind}`);
  }
}

/** Reads one effect: first its head, then the new value. */
function readEffect(reader: PackedReader, context: EntryContext): Effect {
  const fields = reader.list();
  const head = readEffectHead(reader, context);
  switch (head.kind) {
    case 'entity-put': {
      const createdAt = readOrOwn(reader, context.time);
      const updatedAt = readOrOwn(reader, context.time);
      const version = readOrOwn(reader, context.index) as LogIndex;
      const deletingKey = reader.isNull() ? null : reader.text();
      const properties = readProperties(reader);
      reader.skipRest(fields, 9);
      const { id, type } = head.entity;
      const entity = { id, type, properties: noProperties, createdAt, updatedAt, version, deletingKey };
      return { kind: head.kind, entity: withProperties(entity, properties), created: head.created };
    }
    case 'association-put': {
      const { from, type, to } = head.association;
      const created = reader.isNull() ? null : reader.flag();
      // An edge without properties, made by this entry, has only the first five fields.
      const isPlain = fields === 5;
      const time = isPlain ? context.time : readOrOwn(reader, context.time);
      const version = isPlain ? context.index : (readOrOwn(reader, context.index) as LogIndex);
      const properties = isPlain ? '{}' : readProperties(reader);
      if (!isPlain) reader.skipRest(fields, 8);
      const association = withProperties({ from, type, to, time, properties: noProperties, version }, properties);
      return created === null ? { kind: head.kind, association } : { kind: head.kind, association, created };
    }
    case 'key-put': {
      const effect = { ...head, id: readId(reader, context) };
      reader.skipRest(fields, 4);
      return effect;
    }
    case 'count-put': {
      const effect = { kind: head.kind, from: head.from, type: head.type, count: reader.number() };
      reader.skipRest(fields, 4);
      return effect;
    }
    case 'entity-removed':
    case 'key-removed':
    case 'association-removed':
      reader.skipRest(fields, headFields[head.kind]);
      return head;
  }
}

/** How many fields of an effect its head takes. */
const headFields: Readonly<Record<EffectHead['kind'], number>> = {
  'entity-put': 4,
  'entity-removed': 3,
  'key-put': 3,
  'key-removed': 3,
  'association-put': 4,
  'association-removed': 4,
  'count-put': 3,
};

/** Reads the first fields of an effect. The number of all its fields has been read. */
function readEffectHead(reader: PackedReader, context: EntryContext): EffectHead {
  const tag = reader.number();
  switch (tag) {
    case 0: {
      const entity = { id: readId(reader, context), type: readType(reader, context) };
      return { kind: 'entity-put', entity, created: reader.flag() };
    }
    case 1:
      return { kind: 'entity-removed', id: readId(reader, context), type: readType(reader, context) };
    case 2:
      return { kind: 'key-put', type: readType(reader, context), key: reader.text() };
    case 3:
      return { kind: 'key-removed', type: readType(reader, context), key: reader.text() };
    case 4:
      return { kind: 'association-put', association: readEdge(reader, context) };
    case 5:
      return { kind: 'association-removed', ...readEdge(reader, context) };
    case 6:
      return { kind: 'count-put', from: readId(reader, context), type: readType(reader, context) };
    default:
      throw new Error(`unknown effect ${tag}`);
  }
}

function readEdge(reader: PackedReader, context: EntryContext): Pick<Association, 'from' | 'type' | 'to'> {
  return { from: readId(reader, context), type: readType(reader, context), to: readId(reader, context) };
}

/** An id that the entry itself creates is stored as -1 minus its position in the entry. */
function readId(reader: PackedReader, context: Pick<EntryContext, 'index'>): EntityId {
  const id = reader.number();
  if (!Number.isSafeInteger(id) || id < -idsPerEntryMax) throw new Error(`id ${id}`);
  return (id < 0 ? context.index * idsPerEntryMax - 1 - id : id) as EntityId;
}

function readType(reader: PackedReader, { types }: EntryContext): string {
  const position = reader.number();
  const type = types[position];
  if (type === undefined) throw new Error(`type ${position} of ${types.length}`);
  return type;
}

/** Returns their JSON. */
function readProperties(reader: PackedReader): string {
  const text = reader.text();
  if (!text.startsWith('{')) throw new Error('properties that are no object');
  return text;
}

/** Null stands for the entry's own time or index. */
function readOrOwn(reader: PackedReader, own: number): number {
  return reader.isNull() ? own : reader.number();
}

/** An entry with the bytes that the log has. They are decoded when the payload is first read: most entries are only scanned. */
export class LoggedEntry implements AppliedEntry {
  readonly index: LogIndex;
  readonly term: Term;
  /** The encoded payload. Null if the entry has no payload. */
  readonly data: Uint8Array | null;
  #payload: LogPayload | null = null;

  /** Of an entry of the log or the archive. Only a command has a payload. */
  static of(entry: Pick<LoggedEntry, 'index' | 'term' | 'data'> & { readonly kind: string }): LoggedEntry {
    return new LoggedEntry(entry.kind === 'command' ? entry : { ...entry, data: null });
  }

  constructor({ index, term, data }: Pick<LoggedEntry, 'index' | 'term' | 'data'>) {
    this.index = index;
    this.term = term;
    this.data = data;
  }

  get payload(): LogPayload | null {
    if (this.data !== null) this.#payload ??= decodePayload(this.data, this.index);
    return this.#payload;
  }
}
