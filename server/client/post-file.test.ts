import { afterEach, expect, test, vi } from 'vitest';
import { connect, downloadMyData } from './client.ts';
import { scriptedNode } from './testing/scripted-node.ts';

afterEach(() => {
  vi.unstubAllGlobals();
  vi.restoreAllMocks();
});

const taken = { body: { data: { file: 'files/x' } } };

test("an upload is free of Node's limit of five minutes", async () => {
  const client = connect([(await scriptedNode('n1', { replies: [taken] })).url]);
  await client.sendFile(Uint8Array.of(1));
  const usual: { dispatch(options: object): boolean } = Reflect.get(
    globalThis,
    Symbol.for('undici.globalDispatcher.2'),
  );
  const dispatch = vi.spyOn(usual, 'dispatch');
  await client.sendFile(Uint8Array.of(1));
  expect(dispatch.mock.calls[0]?.[0]).toMatchObject({ headersTimeout: 0 });
});

test('a node that cannot check a large file still gets it', async () => {
  const node = await scriptedNode('n1', { replies: [{ status: 405, body: '' }, taken] });
  expect(await connect([node.url]).sendFile(new Uint8Array(2_000_000))).toBe('files/x');
});

test('files are sent and received where a Blob takes no bytes, as in React Native', async () => {
  const lines = `{"text":"${'ก'.repeat(100_000)}"}\n{"kind":"end"}\n`;
  const client = connect([(await scriptedNode('n1', { replies: [taken, { body: lines }] })).url]);
  class BlobWithoutBytes extends Blob {
    constructor(parts: BlobPart[] = [], options?: BlobPropertyBag) {
      if (parts.some((part) => typeof part !== 'string' && 'byteLength' in part)) throw new Error('it takes no bytes');
      super(parts, options);
    }
  }
  vi.stubGlobal('Blob', BlobWithoutBytes);
  expect(await client.sendFile(new ArrayBuffer(3))).toBe('files/x');
  expect(await (await downloadMyData(client)).text()).toBe(lines);
});
