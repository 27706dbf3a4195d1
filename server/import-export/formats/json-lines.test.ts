import { expect, test } from 'vitest';
import { isLineOfExport, refuseOtherJson } from './json-lines.ts';
import type { FormatOptions } from './format-options.ts';
import { graphOf as graphOfText, recordsOf as read } from './testing/records-of.ts';

async function* linesOf(values: readonly unknown[]): AsyncGenerator<readonly string[]> {
  yield values.map((value) => (typeof value === 'string' ? value : JSON.stringify(value)));
}

async function recordsOf(values: readonly unknown[], options: FormatOptions = {}): Promise<readonly unknown[]> {
  const found = await read(() => linesOf(values), options);
  return found.records.map(({ line: _line, ...record }) => record);
}

test('objects of edges and nodes are read like the rows of tables with the same titles', async () => {
  const lines = [
    { source: 0, target: 'ada', Weight: 2, id: 7, note: null, date: '2024-12-31' },
    { from: 'ada', to: 'bob', time: 3, tags: ['a', 'b'], place: { x: 1 } },
    { id: 'ada', Label: 'Ada', age: 36 },
  ];
  expect(await recordsOf(lines)).toEqual([
    { kind: 'edge', from: '0', to: 'ada', time: '2024-12-31T00:00:00.000Z', properties: { weight: 2 } },
    { kind: 'edge', from: 'ada', to: 'bob', time: null, properties: { time: 3, tags: ['a', 'b'], place: { x: 1 } } },
    { kind: 'node', name: 'ada', properties: { name: 'Ada', age: 36 } },
  ]);
});

test('the user names the fields that have other names', async () => {
  const line = { Kunde: 'ada', Kontakt: 'bob' };
  expect(await recordsOf([line], { from: 'Kunde', to: 'Kontakt' })).toMatchObject([{ from: 'ada', to: 'bob' }]);
  expect(await recordsOf([line], { id: 'Kontakt' })).toMatchObject([{ name: 'bob', properties: { Kunde: 'ada' } }]);
  expect(await recordsOf([line])).toMatchObject([{ kind: 'unread', cause: expect.stringMatching(/--from and --to/) }]);
});

test('values get the declared kinds', async () => {
  const kinds = new Map([
    ['code', 'text'],
    ['minutes', 'number'],
    ['takenAt', 'time'],
  ] as const);
  const line = { url: 'sea.jpg', code: 7, minutes: '12', takenAt: '2024-12-31' };
  expect(await recordsOf([line], { key: 'url', kinds })).toEqual([
    { kind: 'node', name: 'sea.jpg', properties: { code: '7', minutes: 12, takenAt: '2024-12-31T00:00:00.000Z' } },
  ]);
});

const [ada, bob] = [0, 1].map((id) => ({
  type: 'node',
  id: `${id}`,
  labels: ['User'],
  properties: { born: 1815 + id },
}));
const film = { type: 'node', id: '2', labels: ['Film'], properties: {} };
const relationship = {
  id: '0',
  type: 'relationship',
  label: 'KNOWS',
  properties: { since: 1993 },
  start: ada,
  end: bob,
};

test('an export of Neo4j is read, unless it joins types and no association is named', async () => {
  expect(await recordsOf([ada, relationship])).toEqual([
    { kind: 'node', name: '0', properties: { label: 'User', born: 1815 } },
    { kind: 'edge', from: '0', to: '1', time: null, properties: { type: 'KNOWS', since: 1993 } },
  ]);
  const likes = { ...relationship, end: film };
  expect(await recordsOf([ada, film, likes])).toMatchObject([
    { kind: 'node' },
    { kind: 'unread', cause: expect.stringMatching(/joins User with Film: import one type at a time/) },
    { kind: 'unread', cause: expect.stringMatching(/joins User with Film: name an association .* with --edge/) },
  ]);
  expect(await recordsOf([likes], { joinsTypes: true })).toMatchObject([{ from: '0', to: '2' }]);
});

test('an id that a reader of JSON would round, and a line that is cut off, are reported', async () => {
  expect(await recordsOf([{ id: 'a' }, '{"id":12345678901234567890}', '{"id":"b'])).toMatchObject([
    { kind: 'node' },
    { kind: 'unread', cause: expect.stringContaining('12345678901234567890') },
    { kind: 'unread', cause: 'it is no JSON object' },
  ]);
});

test('an object that holds a whole graph is refused with the command that takes it apart', () => {
  const graph = { directed: false, nodes: [{ id: 'a' }], links: [{ source: 'a', target: 'a' }] };
  expect(() => refuseOtherJson(JSON.stringify(graph))).toThrow("`jq -c '.nodes[], .links[]' FILE`");
});

test('options that a format cannot follow are refused', async () => {
  await expect(recordsOf([{ a: 1, b: 2 }], { columns: ['from', 'to'] })).rejects.toThrow(/leave out --columns/);
  await expect(recordsOf(['<graphml></graphml>'], { id: 'name' })).rejects.toThrow(/leave out --id/);
});

test('lines of an export, also damaged ones, are left to the import of exports', () => {
  for (const line of ['{"kind":"graph","version":1}', '{"kind":"entity","id":"1"}', '{"kind":"gra'])
    expect(isLineOfExport(line)).toBe(true);
  for (const line of ['{"kind":"cat","id":"1"}', '{', '1 2']) expect(isLineOfExport(line)).toBe(false);
});

test('edges that name their ends by position are refused, wherever the nodes stand', async () => {
  const edges = ['{"source":0,"target":1}', '{"source":1,"target":2}'];
  const nodes = (...ids: readonly unknown[]) => ids.map((id) => JSON.stringify({ id }));
  for (const named of [nodes('ana', 'ben', 'cem'), nodes(1, 2, 3)])
    for (const lines of [
      [...named, ...edges],
      [...edges, ...named],
    ])
      await expect(graphOfText(lines.join('\n'))).rejects.toThrow(/no node has the id 0, .* by position/);
  for (const named of [nodes(2, 0, 1), nodes('ana'), nodes()])
    expect(await graphOfText([...named, ...edges].join('\n'))).toContain('1 2');
});
