import { readFileSync } from 'node:fs';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import { expect, onTestFinished, test } from 'vitest';
import { testFolder } from '#consensus/storage/testing/test-folder.ts';
import { exportGraph } from './export-graph.ts';

const page = { totalCount: 0, nodes: [], edges: [], pageInfo: { hasNextPage: false, endCursor: null } };

/** Starts a server that answers an export like a node with an empty graph, and reports these problems. */
async function nodeThatLacks(degraded: readonly string[]): Promise<string> {
  const node = createServer((request, response) => {
    void text(request).then((body) => {
      const [declared, undeclared] = [{ entityTypes: [] }, { entityTypes: [], associationTypes: [] }];
      const data = body.includes('query Begin') ? { cluster: { id: 'c' } } : { entities: page, declared, undeclared };
      const answer = { data, extensions: { instaface: { index: '7' } } };
      response.end(JSON.stringify(request.url === '/health/ready' ? { ready: true, degraded } : answer));
    });
  });
  await new Promise<void>((resolve) => void node.listen(0, '127.0.0.1', resolve));
  onTestFinished(() => void node.close());
  return `http://127.0.0.1:${(node.address() as AddressInfo).port}`;
}

test('an export says what nodes find wrong, such as types that it cannot see', async () => {
  const folder = testFolder();
  const lacking = 'the schema lacks types of which something is stored: Photo';
  const urls = [await nodeThatLacks([lacking]), await nodeThatLacks([lacking]), await nodeThatLacks([])];
  const file = join(folder, 'graph.jsonl');
  const summary = await exportGraph({ file, urls, onProgress: () => {} });
  expect(summary).toMatchObject({ entities: 0, isOneMoment: true, attention: [lacking] });
  expect(readFileSync(file, 'utf8').trimEnd().split('\n')).toHaveLength(2);
});
