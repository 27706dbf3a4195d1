// Goal: components show the answer to a query and follow it, with one live query for all that ask the same. Method: React without a browser,
// and a node that speaks the protocol by a script.
import { setFlagsFromString } from 'node:v8';
import { runInNewContext } from 'node:vm';
import { createElement } from 'react';
import { renderToString } from 'react-dom/server';
import { expect, expectTypeOf, onTestFinished, test, vi } from 'vitest';
import { runHook } from './testing/run-hook.ts';
import { type Client, connect, type TypedDocument } from './client.ts';
import { useLive, useLiveList } from './react.ts';
import { scriptedNode } from './testing/scripted-node.ts';

interface Props {
  readonly graph: Client;
  readonly document: string | null;
}

function show(props: Props) {
  const shown = runHook(({ graph, document }: Props) => useLive(graph, document), props);
  onTestFinished(shown.stop);
  return shown;
}

async function oneNode() {
  const node = await scriptedNode('n1');
  const graph = connect([node.url]);
  onTestFinished(() => graph.close());
  return { node, graph };
}

test('components that ask the same share one live query, which ends with the last of them', async () => {
  const { node, graph } = await oneNode();
  const [first, second] = [show({ graph, document: '{ event }' }), show({ graph, document: '{ event }' })];
  expect(first.result()).toEqual({});
  await expect.poll(node.asked).toHaveLength(1);
  node.sendEvent(1);
  await expect.poll(first.result).toEqual({ data: { event: 1 } });
  expect(second.result()).toEqual({ data: { event: 1 } });
  first.stop();
  node.sendEvent(2);
  await expect.poll(second.result).toEqual({ data: { event: 2 } });
  second.stop();
  await expect.poll(() => node.sent.at(-1)?.type).toBe('complete');
  expect(node.asked()).toHaveLength(1);
});

test('the data stays if a later answer fails', async () => {
  const { node, graph } = await oneNode();
  const shown = show({ graph, document: '{ event }' });
  await expect.poll(node.asked).toHaveLength(1);
  node.sendEvent(1);
  const error = { message: 'gone', extensions: { code: 'NOT_FOUND' } };
  node.say('next', { data: null, errors: [error] });
  await expect.poll(shown.result).toEqual({ data: { event: 1 }, error });
});

test('without a document nothing is asked, and another document begins anew', async () => {
  const { node, graph } = await oneNode();
  const shown = show({ graph, document: null });
  expect(shown.result()).toEqual({});
  shown.rerun({ graph, document: '{ event }' });
  await expect.poll(node.asked).toHaveLength(1);
  node.sendEvent(1);
  await expect.poll(shown.result).toEqual({ data: { event: 1 } });
  shown.rerun({ graph, document: '{ other }' });
  expect(shown.result()).toEqual({});
});

test('the data stays while only `first` grows', async () => {
  const { node, graph } = await oneNode();
  const shown = runHook((variables) => useLive(graph, '{ event }', variables), { id: 1, first: 10 });
  onTestFinished(shown.stop);
  const answer = async (event: number): Promise<void> => {
    await expect.poll(() => node.sent.at(-1)?.payload?.variables).toMatchObject({ first: event });
    node.sendEvent(event);
    await expect.poll(shown.result).toEqual({ data: { event } });
  };
  await answer(10);
  for (const first of [20, 30]) shown.rerun({ id: 1, first });
  expect(shown.result()).toEqual({ data: { event: 10 } });
  await answer(30);
  shown.rerun({ id: 1, first: 5 });
  expect(shown.result()).toEqual({});
  await answer(5);
  shown.rerun({ id: 2, first: 40 });
  expect(shown.result()).toEqual({});
});

test('a live list has the types of its document, and asks nothing on a server', () => {
  interface Edge {
    readonly cursor: string;
    readonly node: { readonly id: string; readonly text: string } | null;
  }
  interface Data {
    readonly posts: { readonly edges: Edge[]; readonly pageInfo: { hasNextPage: boolean; endCursor: string | null } };
  }
  const document = '{ posts }' as TypedDocument<Data, { id: string; first: number; after: string | null }>;
  const graph = connect(['http://127.0.0.1:1']);
  const watch = vi.spyOn(graph, 'watch');
  const Page = (): string => {
    const { edges, data, isLoading } = useLiveList(graph, document, { id: '1', first: 5 }, { list: (it) => it.posts });
    expectTypeOf(edges).toEqualTypeOf<readonly Edge[]>();
    expectTypeOf(data).toEqualTypeOf<Data | undefined>();
    // @ts-expect-error -- `id` is missing
    useLiveList(graph, document, { first: 5 }, { list: (it) => it.posts });
    return `${edges.length} ${isLoading}`;
  };
  expect(renderToString(createElement(Page))).toBe('0 true');
  expect(watch).not.toHaveBeenCalled();
});

test('rendering on a server leaves nothing behind', async () => {
  setFlagsFromString('--expose-gc');
  const collectGarbage = runInNewContext('gc') as () => void;
  const graph = connect(['http://127.0.0.1:1']);
  const used: WeakRef<object>[] = [];
  const Page = (): string => {
    const variables = { id: '1' };
    used.push(new WeakRef(variables));
    return JSON.stringify(useLive(graph, 'query ($id: ID!) { name(id: $id) }', variables));
  };
  // React keeps the last render.
  for (let pages = 0; pages < 2; pages++) renderToString(createElement(Page));
  await expect.poll(() => (collectGarbage(), used[0]?.deref() === undefined)).toBe(true);
  graph.close();
});
