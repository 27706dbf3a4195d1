// Goal: the bot's removals take effect, and spare the demo graph. Method: a whole node in this process, with the demo graph.
import { readFileSync } from 'node:fs';
import { base, en, Faker } from '@faker-js/faker';
import { expect, test } from 'vitest';
import { hasJoined, KnownGraph, nextAction, type ActionResult } from '#bot/actions.ts';
import { runBot } from '#bot/bot.ts';
import { seedDemo } from '#bot/demo.ts';
import { appWith } from '#tests/functions/app-with-functions.ts';

const people = '{ users(first: 1000) { nodes { id handle friends { totalCount } likes { totalCount } } } }';

interface People {
  readonly users: { readonly nodes: readonly { readonly id: string; readonly handle: string }[] };
}

async function startDemo() {
  const { graph } = await appWith('type Note @entity { text: String }', {}, { memory: true, port: 0 });
  await seedDemo([graph.url], 30_000);
  return graph;
}

test('each removal of the usual mix removes something, and the bot adds nothing that it cannot remove', async () => {
  const graph = await startDemo();
  const known = new KnownGraph();
  const before = await graph.query<People>(people);
  for (const user of before.users.nodes) known.addPerson(user.id, { hasJoined: hasJoined(user) });
  const faker = new Faker({ locale: [en, base], seed: 1 });
  const removals: string[] = [];
  const act = async (...mix: [Parameters<typeof nextAction>[2]?]): Promise<void> => {
    const action = nextAction(faker, known, ...mix);
    const data = await graph.mutate<ActionResult>(action.document, { input: action.input });
    known.learn(action, data);
    if (action.name === 'leave') expect(data.result).toMatchObject({ deletedId: action.input['id'] });
    else if (action.name === 'unlike' || action.name === 'unfriend') expect(data.result.changed).toBe(true);
    else return;
    removals.push(action.name);
  };
  for (let nth = 0; nth < 300; nth++) await act();
  expect(new Set(removals)).toEqual(new Set(['unlike', 'unfriend', 'leave']));

  const nothing = { join: 0, befriend: 0, unfriend: 0, post: 0, like: 0, unlike: 0, edit: 0, leave: 0 };
  while (known.joined.length > 0) await act({ ...nothing, leave: 1 });
  while (known.likes.length > 0) await act({ ...nothing, unlike: 1 });
  while (known.friendships.length > 0) await act({ ...nothing, unfriend: 1 });
  expect(await graph.query(people)).toEqual(before);
});

test('a later bot tells the people of an earlier one from those of the demo, and the first query of the README keeps its answer', async () => {
  const graph = await startDemo();
  const demo = (await graph.query<People>(people)).users.nodes.map(({ id }) => id);
  const run = (seed: number, count: number) =>
    runBot({ urls: [graph.url], rate: 200, seed, count, signal: AbortSignal.timeout(60_000) });
  await run(1, 200);
  const earlier = (await graph.query<People>(people)).users.nodes;
  expect(earlier.filter(hasJoined).map(({ id }) => id)).toEqual(
    earlier.map(({ id }) => id).filter((id) => !demo.includes(id)),
  );
  await run(2, 400);
  expect(await graph.query('query ($ids: [ID!]!) { nodes(ids: $ids) { id } }', { ids: demo })).toEqual({
    nodes: demo.map((id) => ({ id })),
  });
  const [, query = ''] = /```graphql\n([^]*?)```/.exec(readFileSync('README.md', 'utf8')) ?? [];
  expect(await graph.query(query)).toMatchObject({ user: { friends: { nodes: [{}, {}] }, likes: { nodes: [{}] } } });
});
