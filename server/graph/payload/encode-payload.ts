/**
 * Converts a LogPayload to the data of an entry. The log, every link and every node's memory hold these bytes, so fields are
 * identified by position, not by name: a version byte, then one msgpack array. Values that an entry repeats are left out: its own time and
 * index, and the ids that it creates. Names of types are stored once, in a table.
 *
 * Properties are stored as JSON text, so they come back exactly as they were, including names such as `__proto__`.
 */
import { idsPerEntryMax, type EntityId, type LogIndex, type TimeMs } from '../identifiers.ts';
import { propertiesJson } from './large-properties.ts';
import type { Effect, CommandRecord, KeyTimes, LogPayload, Outcome } from './log-payload.ts';
import { PackedWriter } from './msgpack.ts';

/** To be raised when older nodes could not read what newer ones write. */
export const payloadVersion = 1;

/** Values that all records of an entry share. */
interface WrittenEntry {
  readonly index: LogIndex;
  readonly time: TimeMs;
  /** Names of entity and association types, in the order they were met. */
  readonly types: Map<string, number>;
}

/** Collects the records of an entry, so that its size is known before it is finished. */
export class PayloadEncoder {
  readonly #context: WrittenEntry;
  readonly #leader: string;
  /** The records that were added, and perhaps one more that was packed. */
  readonly #records = new PackedWriter();
  #count = 0;
  #bytes = 0;

  constructor(entry: { readonly index: LogIndex; readonly time: TimeMs; readonly leader: string }) {
    this.#context = { index: entry.index, time: entry.time, types: new Map() };
    this.#leader = entry.leader;
  }

  /** Bytes so far, without the few bytes of the head. */
  get bytes(): number {
    return this.#bytes;
  }

  /** Encodes a record for this entry and returns its size. `add` puts it into the entry; otherwise the next one overwrites it. */
  pack({ key, hash, outcome, effects }: CommandRecord): number {
    const writer = this.#records;
    writer.cut(this.#bytes);
    writer.enclosed(() => {
      const value = outcome.kind === 'done' ? outcome.results[0]?.value : undefined;
      writer.list(value !== undefined ? 6 : outcome.client === undefined ? 4 : 5);
      if (!writer.uuid(key)) writer.text(key);
      // A hash is stored as the bytes that it encodes; any other text is stored as it is.
      if (hashForm.test(hash)) writer.base64url(hash);
      else writer.text(hash);
      writeOutcome(writer, outcome, this.#context);
      writer.list(effects.length);
      for (const effect of effects) writeEffect(writer, effect, this.#context);
      // The value is the sixth field, so it needs a fifth.
      if (outcome.client !== undefined || value !== undefined) writer.text(outcome.client ?? '');
      if (value !== undefined) writer.text(value);
    });
    return writer.length - this.#bytes;
  }

  /** Adds the record that was packed last. */
  add(): void {
    this.#bytes = this.#records.length;
    this.#count += 1;
  }

  finish(keyTimes?: KeyTimes): Uint8Array {
    const { time, types } = this.#context;
    const head = new PackedWriter();
    head.list(keyTimes === undefined ? 5 : 6);
    writeHead(head, { kind: 'mutations', time, leader: this.#leader });
    head.list(types.size);
    for (const type of types.keys()) head.text(type);
    head.list(this.#count);
    this.#records.cut(this.#bytes);
    if (keyTimes !== undefined) writeKeyTimes(this.#records, keyTimes);
    return withVersion(head, this.#records);
  }
}

export function encodePayload(payload: LogPayload, index: LogIndex): Uint8Array {
  if (payload.kind === 'expiry') {
    const { before, keyTimes } = payload;
    const writer = new PackedWriter();
    writer.list(keyTimes === undefined ? 4 : 5);
    writeHead(writer, payload);
    writer.number(before);
    if (keyTimes !== undefined) writeKeyTimes(writer, keyTimes);
    return withVersion(writer);
  }
  const encoder = new PayloadEncoder({ index, time: payload.time, leader: payload.leader });
  for (const record of payload.records) {
    encoder.pack(record);
    encoder.add();
  }
  return encoder.finish(payload.keyTimes);
}

function writeHead(
  writer: PackedWriter,
  { kind, time, leader }: Pick<LogPayload, 'kind' | 'time'> & { readonly leader: string },
): void {
  writer.text(kind);
  writer.number(time);
  writer.text(leader);
}

/** The key times are the last field of an entry. */
function writeKeyTimes(writer: PackedWriter, { forgottenUntil, futureUntil, unseen }: KeyTimes): void {
  writer.list(5);
  for (const time of [forgottenUntil, futureUntil, unseen.since, unseen.ms, unseen.msBefore]) writer.number(time);
}

function withVersion(...parts: readonly PackedWriter[]): Uint8Array {
  const bytes = new Uint8Array(parts.reduce((length, part) => length + part.length, 1));
  bytes[0] = payloadVersion;
  let offset = 1;
  for (const part of parts) {
    part.copyTo(bytes, offset);
    offset += part.length;
  }
  return bytes;
}

const hashForm = /^[A-Za-z0-9_-]{42}[AEIMQUYcgkosw048]$/;

/** An id that the entry itself creates is stored as -1 minus its position in the entry; any other id is stored as it is. */
function writeId(writer: PackedWriter, id: EntityId, context: WrittenEntry): void {
  const position = id - context.index * idsPerEntryMax;
  writer.number(position >= 0 && position < idsPerEntryMax ? -1 - position : id);
}

function writeType(writer: PackedWriter, type: string, { types }: WrittenEntry): void {
  writer.number(types.getOrInsert(type, types.size));
}

function writeOutcome(writer: PackedWriter, outcome: Outcome, context: WrittenEntry): void {
  switch (outcome.kind) {
    case 'done':
      writer.tagged(1 + 3 * outcome.results.length, 0);
      for (const { id, changed, type = null } of outcome.results) {
        if (id === null) writer.null();
        else writeId(writer, id, context);
        writer.flag(changed);
        if (type === null) writer.null();
        else writeType(writer, type, context);
      }
      return;
    case 'refused': {
      const { code, message, field = '', reason = '', position } = outcome;
      const texts =
        field === '' && reason === '' && position === undefined ? [code, message] : [code, message, field, reason];
      writer.tagged(texts.length + (position === undefined ? 1 : 2), 1);
      for (const text of texts) writer.text(text);
      if (position !== undefined) writer.number(position);
      return;
    }
    case 'pending':
      writer.list(1);
      return writer.number(2);
  }
}

/** Null stands for the entry's own time or index. */
function writeUnlessSame(writer: PackedWriter, value: number, own: number): void {
  if (value === own) writer.null();
  else writer.number(value);
}

function writeEffect(writer: PackedWriter, effect: Effect, context: WrittenEntry): void {
  switch (effect.kind) {
    case 'entity-put': {
      const { entity } = effect;
      writer.tagged(9, 0);
      writeId(writer, entity.id, context);
      writeType(writer, entity.type, context);
      writer.flag(effect.created);
      writeUnlessSame(writer, entity.createdAt, context.time);
      writeUnlessSame(writer, entity.updatedAt, context.time);
      writeUnlessSame(writer, entity.version, context.index);
      if (entity.deletingKey === null) writer.null();
      else writer.text(entity.deletingKey);
      return writer.text(propertiesJson(entity));
    }
    case 'entity-removed':
      writer.tagged(3, 1);
      writeId(writer, effect.id, context);
      return writeType(writer, effect.type, context);
    case 'key-put':
      writer.tagged(4, 2);
      writeType(writer, effect.type, context);
      writer.text(effect.key);
      return writeId(writer, effect.id, context);
    case 'key-removed':
      writer.tagged(3, 3);
      writeType(writer, effect.type, context);
      return writer.text(effect.key);
    case 'association-put':
      return writeAssociationPut(writer, effect, context);
    case 'association-removed':
      writer.tagged(4, 5);
      writeId(writer, effect.from, context);
      writeType(writer, effect.type, context);
      return writeId(writer, effect.to, context);
    case 'count-put':
      writer.tagged(4, 6);
      writeId(writer, effect.from, context);
      writeType(writer, effect.type, context);
      return writer.number(effect.count);
  }
}

function writeAssociationPut(
  writer: PackedWriter,
  { association, created }: Extract<Effect, { kind: 'association-put' }>,
  context: WrittenEntry,
): void {
  const { from, type, to, time, version } = association;
  const properties = propertiesJson(association);
  const isPlain = time === context.time && version === context.index && properties === '{}';
  writer.tagged(isPlain ? 5 : 8, 4);
  writeId(writer, from, context);
  writeType(writer, type, context);
  writeId(writer, to, context);
  if (created === undefined) writer.null();
  else writer.flag(created);
  if (isPlain) return;
  writeUnlessSame(writer, time, context.time);
  writeUnlessSame(writer, version, context.index);
  writer.text(properties);
}
