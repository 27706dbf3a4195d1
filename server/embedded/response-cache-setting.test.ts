import { expect, onTestFinished, test } from 'vitest';
import { start } from './start.ts';

test.each([
  { setting: '1', runs: 0 },
  { setting: '0', runs: 1 },
])('with INSTAFACE_RESPONSE_CACHE=$setting, a repeated query takes $runs runs', async ({ setting, runs }) => {
  const graph = await start({ memory: true, port: 0, env: { INSTAFACE_RESPONSE_CACHE: setting } });
  onTestFinished(() => graph.stop());
  await graph.mutate('mutation { createUser(input: { handle: "ada", name: "Ada" }) { user { id } } }');
  const url = new URL('/graphql?query={user(handle:"ada"){name}}', graph.url);
  const ask = async (): Promise<unknown> => (await fetch(url)).json();
  for (let times = 0; times < 3; times++) await ask();
  expect(await ask()).toMatchObject({ data: { user: { name: 'Ada' } }, extensions: { instaface: { runs } } });
});
