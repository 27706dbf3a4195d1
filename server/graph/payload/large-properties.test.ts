// Goal: large properties are not parsed until they are read, and are the same then.
import { expect, test, vi } from 'vitest';
import type { Entity } from '../entity.ts';
import type { EntityId, LogIndex, NodeId } from '../identifiers.ts';
import {
  eagerCharactersMax,
  heldPropertiesBytes,
  propertiesJson,
  unparsedSigns,
  withoutProperties,
} from './large-properties.ts';
import type { LogPayload } from './log-payload.ts';
import { encodePayload } from './encode-payload.ts';
import { decodePayload } from './decode-payload.ts';

const index = 7 as LogIndex;
const properties = { list: Array.from({ length: eagerCharactersMax }, () => ({})), text: 'line\n"é", [{' };
/** One such character doubles the heap that a text takes. */
const wide = { ...properties, text: 'line\n"𝄞", [{' };
const head = { id: 5 as EntityId, type: 'User', createdAt: 1, updatedAt: 2, version: index, deletingKey: null };
const entity: Entity = { ...head, properties };
const edge = { from: entity.id, type: 'friend', to: 6 as EntityId, time: 3, version: index, properties: wide };
const effects = [
  { kind: 'entity-put', entity, created: true },
  { kind: 'association-put', association: edge, created: true },
] as const;
const records = [{ key: 'k', hash: 'h', outcome: { kind: 'done', results: [] }, effects }] as const;
const payload: LogPayload = { kind: 'mutations', time: 2, leader: 'n1' as NodeId, records };

test('an entry is decoded, measured and encoded again without parsing them', () => {
  const bytes = encodePayload(payload, index);
  using parse = vi.spyOn(JSON, 'parse');
  const decoded = decodePayload(bytes, index);
  const effect = decoded.kind === 'mutations' ? decoded.records[0]?.effects[0] : undefined;
  if (effect?.kind !== 'entity-put') throw new Error('the entry begins with an entity');
  expect(propertiesJson(effect.entity)).toBe(JSON.stringify(properties));
  expect(heldPropertiesBytes(effect.entity)).toBeLessThan(heldPropertiesBytes(entity) / 10);
  // The braces around all, the list with its objects and commas, and the comma before the text.
  expect(unparsedSigns(effect.entity)).toBe(2 * eagerCharactersMax + 2);
  expect(withoutProperties(effect.entity)).toEqual({ ...head, properties: {} });
  expect(encodePayload(decoded, index)).toEqual(bytes);
  expect(parse).not.toHaveBeenCalled();
  expect(decoded).toEqual(payload);
});
