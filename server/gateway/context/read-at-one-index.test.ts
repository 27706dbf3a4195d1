import { expect, test } from 'vitest';
import type { EntityId } from '#server/graph/identifiers.ts';
import { readNodeSchema } from '#server/node/node-schema.ts';
import { MemoryNode } from '../testing/memory-node.ts';
import { isPromise } from './maybe-promise.ts';
import { readAtOneIndex } from './read-at-one-index.ts';

function coldNode(): MemoryNode {
  const node = new MemoryNode(readNodeSchema({}, null).declarations);
  node.forget();
  return node;
}

/** For each run, whether it has missed its value. */
async function missesAt(node: MemoryNode): Promise<readonly boolean[]> {
  const session = node.openRead({ consistency: 'LOCAL', atLeast: node.state.appliedIndex });
  const missed: boolean[] = [];
  await readAtOneIndex(session, (reader) => {
    const entity = reader.entity(1 as EntityId);
    missed.push(isPromise(entity));
    return entity;
  });
  return missed;
}

test('a read waits for a missing value, and runs once', async () => {
  expect(await missesAt(coldNode())).toEqual([true]);
});

test('a read that has left its index runs again', async () => {
  const node = coldNode();
  node.state.beforeFill = () => {
    node.state.appliedIndex++;
  };
  expect(await missesAt(node)).toEqual([true, false]);
});
