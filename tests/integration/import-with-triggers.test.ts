// Goal: bulk work succeeds whatever the triggers of its entities cost or change, and a second run adds nothing.
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, test } from 'vitest';
import { connect } from '#server/client/client.ts';
import { importMarkProperty } from '#server/graph/entity.ts';
import { migrateCommand } from '#server/command-line/migrate-command.ts';
import { appWith, change, countOnlyProcessorTime } from '#tests/functions/app-with-functions.ts';
import { importFile } from '#server/import-export/transfer/import-file.ts';
import { seedGraph } from '#server/import-export/transfer/seed-graph.ts';

type Rows = readonly Readonly<Record<string, string>>[];

const schema = `
  type Tag @entity(key: "name") { name: String! about: String }
  type Note @entity { text: String! slug: String code: String @unique tag: Tag @association(type: "tagged", inverse: "notes") }
  type Hint @entity { text: String! }`;
const slow = 'for (const end = performance.now() + 6; performance.now() < end; );';
const manyJobs = `for (let nth = 0; nth < 50; nth++) graph.later(nothing, {}, { at: new Date('2999-01-01') });`;

async function open(way: string, functions: string, types = schema) {
  countOnlyProcessorTime();
  const { folder, graph } = await appWith(types, functions, { memory: true, social: false, port: 0 });
  const urls = [graph.url ?? ''];
  const write = async (type: string, rows: Rows): Promise<unknown> => {
    const file = join(folder, way === 'seed' ? 'rows.json' : 'rows.csv');
    const table = [Object.keys(rows[0] ?? {}), ...rows.map((row) => Object.values(row))];
    writeFileSync(file, way === 'seed' ? JSON.stringify(rows) : `${table.join('\n')}\n`);
    return way === 'seed'
      ? seedGraph({ file, type, urls })
      : importFile({ file, type, urls, onProgress: () => undefined });
  };
  const all = async (list: string) =>
    (
      await graph.query<{ all: { nodes: { id: string; properties: object }[] } }>(
        `{ all: ${list}(first: 100) { nodes { id properties } } }`,
      )
    ).all.nodes;
  return { all, graph, urls, write };
}

describe.each(['import', 'seed'])('%s', (way) => {
  test.each([
    ['are slow', slow, { slug: 'a' }],
    ['are slow for rows with associations', slow, { tag: 'a' }],
    ['ask for many jobs', manyJobs, { slug: 'a' }],
  ])('makes its commits smaller if triggers %s', async (_, work, more) => {
    const { all, write } = await open(
      way,
      `export async function nothing() {}
      export function Note(now, before, graph) { if (before) return; ${work} graph.operator.createHint({ text: now.text }); }`,
    );
    await write('Tag', [{ name: 'a', about: 'b' }]);
    for (let run = 0; run < 2; run++) {
      await write(
        'Note',
        Array.from({ length: 90 }, () => ({ text: 'the same', ...more })),
      );
      expect([(await all('notes')).length, (await all('hints')).length]).toEqual([90, 90]);
    }
  });

  test('finds its entities after triggers have changed values, keys and associations', async () => {
    const { all, graph, write } = await open(
      way,
      `export function Tag(now, before, graph) { if (!before) graph.operator.updateTag({ id: now.id, name: now.name.toLowerCase() }); }
      export function Note(now, before, { operator }) {
        if (before) return;
        const tag = now.tag ?? operator.createTag({ name: now.id });
        operator.updateNote({ id: now.id, text: now.text.replace('...', '…'), slug: now.id, code: now.code?.toLowerCase() ?? null, tag });
      }`,
    );
    const writeAll = async () => {
      await write('Tag', [
        { name: 'SEA', about: 'water' },
        { name: 'sky', about: 'air' },
      ]);
      await write(
        'Note',
        ['wait…', 'wait...', 'wait...'].map((text) => ({ text, tag: 'SEA' })),
      );
      await write('Note', [{ text: 'wait...', tag: 'sky' }]);
      await write('Note', [{ text: 'wait...', createdAt: '2026-01-01' }]);
      await write('Note', [{ text: 'plain', code: 'AB' }]);
      return { notes: await all('notes'), tags: await all('tags') };
    };
    const first = await writeAll();
    expect([first.notes.length, first.tags.length]).toEqual([6, 4]);
    expect(JSON.stringify(first)).not.toMatch(/__imported|\.\.\.|"SEA"/);
    expect(await writeAll()).toEqual(first);
    await change(graph, `{ updateTag(input: { id: "${first.tags.at(-1)?.id}", name: "lake" }) { __typename } }`);
    await write('Tag', [{ name: 'SEA', about: 'water' }]);
    expect(await all('tags')).toHaveLength(5);
  });
});

describe('a seed whose trigger needs a list', () => {
  const types = `type Person @entity(key: "name") { name: String! }
    type Firm @entity(key: "name") { name: String! admins: [Person!]! founder: Person! sites: [Site!]! @association(of: "firm") }
    type Site @entity { firm: Firm! }`;
  const functions = `export function Firm(now) { if (now && now.admins.count * now.sites.count === 0) throw new Error('a firm needs an admin and a site'); }`;
  const names = Array.from({ length: 70 }, (_, nth) => `n${nth}`);
  const Person = ['ada', ...names].map((name) => ({ name }));
  const Firm = names.map((name) => ({ name, admins: [name], founder: 'ada' }));

  const Site = names.map((firm) => ({ firm }));

  async function seed(content: object) {
    countOnlyProcessorTime();
    const { folder, graph } = await appWith(types, functions, { memory: true, social: false, port: 0 });
    const file = join(folder, 'seed.json');
    writeFileSync(file, JSON.stringify(content).replaceAll('{"name"', '\n{"name"'));
    await seedGraph({ file, urls: [graph.url ?? ''] });
    return graph.query('{ firms(where: { admins: { some: {} } }) { totalCount } }');
  }

  test.each([[{ Person, Firm, Site }], [{ Site, Firm, Person }]])(
    'is written in any length and order: %#',
    async (content) => {
      expect(await seed(content)).toEqual({ firms: { totalCount: 70 } });
    },
  );

  test.each([
    [{ name: 'bad', founder: 'ada' }, 'line 2: a firm needs an admin'],
    [{ name: 'bad', founder: 'ada', admins: ['n69'] }, 'line 2: a firm needs an admin'],
    [{ name: 'bad', admins: ['n69'] }, 'line 2: founder is required'],
  ])('is still refused for %j', async (bad, message) => {
    await expect(seed({ Firm: [bad, ...Firm], Person, Site })).rejects.toThrow(message);
  });
});

test('a migration shortens its pages if their triggers are slow', async () => {
  const { all, urls, write } = await open(
    'seed',
    `export function Hint() { ${slow} }
    export const migrations = { hint: 'Note' };
    export async function hint({ ids }, client) {
      const input = { operations: ids.map((text) => ({ createHint: { text } })) };
      await client.execute('mutation ($input: BatchInput!) { batch(input: $input) { ids } }', { input });
    }`,
  );
  await write(
    'Note',
    Array.from({ length: 90 }, () => ({ text: 'a' })),
  );
  await migrateCommand('hint', { urls, json: true, again: false });
  expect(await all('hints')).toHaveLength(90);
});

test('a client that rules bind can neither read nor write marks', async () => {
  const types =
    'type Person @entity(key: "name") @subject @access(read: ["everybody"], write: ["self"]) { name: String! }';
  const { urls } = await open('seed', 'export function Person() {}', types);
  const ada = connect(urls, { token: 'as:ada' });
  for (const field of ['importMarks(ids: [])', 'tidiedKeys(type: "Person", property: "name", values: [])'])
    await expect(ada.query(`{ ${field} }`)).rejects.toMatchObject({ code: 'FORBIDDEN' });
  const input = { type: 'Person', properties: { name: 'ada', [importMarkProperty]: 'key:a' } };
  await expect(
    change(ada, '($input: CreateEntityInput!) { createEntity(input: $input) { __typename } }', { input }),
  ).rejects.toMatchObject({ code: 'FORBIDDEN', message: expect.stringContaining(importMarkProperty) });
});
