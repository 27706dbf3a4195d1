import { expect, test } from 'vitest';
import type { EntityId } from '#server/graph/identifiers.ts';
import { readNodeSchema } from '#server/node/node-schema.ts';
import { MemoryNode } from '../testing/memory-node.ts';
import { Reader } from './reader.ts';

test('a run records three dependencies for each of the 10,000 entities that a path may reach, but not any number', async () => {
  const node = new MemoryNode(readNodeSchema({}, null).declarations);
  const reader = new Reader(node.openRead({ consistency: 'LOCAL', atLeast: node.state.appliedIndex }));
  reader.noteDependencies();
  const dependenciesOf = async (entities: number): Promise<number | undefined> => {
    reader.beginRun();
    const ids = Array.from({ length: entities }, (_, nth) => (nth + 1) as EntityId);
    for (const id of ids) {
      await reader.entity(id);
      await reader.list(id, 'posted', 1);
      await reader.association(id, 'friend', id);
    }
    return reader.dependencies?.size;
  };
  expect(await dependenciesOf(10_000)).toBe(30_000);
  expect(await dependenciesOf(11_000)).toBeUndefined();
});
