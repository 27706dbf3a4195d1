import { expect, test } from 'vitest';
import type { EntityId } from '#server/graph/identifiers.ts';
import { readNodeSchema } from '#server/node/node-schema.ts';
import { MemoryNode } from '../testing/memory-node.ts';
import { isPromise } from './maybe-promise.ts';
import { readAtOneIndex } from './read-at-one-index.ts';

test('a read that does not wait for a value that it has missed runs again when that is loaded', async () => {
  const node = new MemoryNode(readNodeSchema({}, null).declarations);
  node.forget();
  const session = node.openRead({ consistency: 'LOCAL', atLeast: node.state.appliedIndex });
  const missed: boolean[] = [];
  await readAtOneIndex(session, (reader) => missed.push(isPromise(reader.entity(1 as EntityId))));
  expect(missed).toEqual([true, false]);
});
