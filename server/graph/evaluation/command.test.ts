import { hash } from 'node:crypto';
import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { hashCommand, type Command } from './command.ts';
import type { EntityId, LogIndex } from '../identifiers.ts';
import { commandOf, commandSketch } from '../testing/arbitrary-command.ts';

function create(properties: Record<string, never>): Command {
  return { operations: [{ kind: 'create-entity', type: 'Photo', properties }] };
}

test('a hash does not depend on the order of names, and does on everything else', () => {
  const expected = hashCommand(create({ a: 1, b: { c: [1, 2], d: 0 } } as never));
  expect(expected).toMatch(/^[\w-]{43}$/);
  expect(hashCommand(create({ b: { d: -0, c: [1, 2] }, a: 1 } as never))).toBe(expected);
  for (const other of [{ a: 1, b: { c: [2, 1], d: 0 } }, { a: '1', b: { c: [1, 2], d: 0 } }, { a: 1 }, {}]) {
    expect(hashCommand(create(other as never))).not.toBe(expected);
  }
});

test('a command is the same one whether or not the node that hashes it knows that properties are kept', () => {
  const edge = { kind: 'add-association', from: 1 as EntityId, type: 'friend', to: 2 as EntityId } as const;
  const operation = { ...edge, time: null, properties: {}, ifPresent: 'replace' } as const;
  const expected = hashCommand({ operations: [operation] });
  expect(hashCommand({ operations: [{ ...operation, keepsProperties: true }] })).toBe(expected);
  expect(hashCommand({ operations: [{ ...operation, properties: { since: 1 } }] })).not.toBe(expected);
});

test('every kind of command has the hash that every release has given it', async () => {
  const ids = new Map([['User', [4_096 as EntityId, 8_192 as EntityId]]]);
  const choice = { ids, edges: [], versionOf: () => 7 as LogIndex };
  const sorted = (_name: string, value: unknown): unknown =>
    typeof value === 'object' && value !== null && !Array.isArray(value)
      ? Object.fromEntries(Object.entries(value).sort(([one], [other]) => (one < other ? -1 : 1)))
      : value;
  await fc.assert(
    fc.property(commandSketch, fc.option(fc.string()), (sketch, actor) => {
      const { operations } = commandOf(sketch, choice);
      const known = operations.map((operation) => ({ ...operation, keepsProperties: undefined }));
      const hashOf = (value: unknown): string => hash('sha256', JSON.stringify(value, sorted), 'base64url');
      expect(hashCommand({ operations })).toBe(hashOf(known));
      expect(hashCommand({ operations, actor })).toBe(hashOf({ operations: known, actor }));
    }),
  );
});
