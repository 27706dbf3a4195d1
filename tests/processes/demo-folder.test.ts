// Goal: `up` invents people only in the folder of a demo, unless it is asked to.
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { testFolder } from '#consensus/storage/testing/test-folder.ts';
import { askForData } from '#tests/support/cluster/cluster-process.ts';
import { CommandProcess, upArguments } from '#tests/support/command-process.ts';

/** Runs `up` with these flags, and resolves to what it has said once it is stopped. `act` runs in between. */
async function run(data: string, flags: readonly string[], act: (up: CommandProcess, url: string) => Promise<unknown>) {
  const { args, url } = await upArguments(data);
  const up = new CommandProcess([...args.filter((word) => !/^--no-(bot|demo)$/.test(word)), ...flags]);
  await up.says(/^ready$/m);
  await act(up, url);
  up.signal('SIGTERM');
  return (await up.ended).stdout;
}

const untilBot = (up: CommandProcess) => up.says('The bot sends');
/** It takes more requests than `up` needs to decide on the bot. */
const addPeople = async (_up: CommandProcess, url: string): Promise<void> => {
  for (let nth = 0; nth < 20; nth++)
    await askForData(
      url,
      `mutation { createUser(input: { handle: "u${crypto.randomUUID().slice(-12)}", name: "A" }) { __typename } }`,
    );
};

test('a demo has the bot at each start, until it gets a schema', async () => {
  const [data, schema] = [testFolder(), join(testFolder(), 'app.graphql')];
  expect(await run(data, [], untilBot)).toMatch(/^The demo graph was created\.\nready$/m);
  expect(await run(data, [], untilBot)).not.toContain('The demo graph was created');
  writeFileSync(schema, 'extend type User { motto: String }');
  expect(await run(data, ['--schema', schema], addPeople)).not.toContain('The bot');
  expect(await run(testFolder(), ['--schema', schema], addPeople)).not.toMatch(/The (bot|demo)/);
});

test('a graph that began without the demo gets the bot only if asked', async () => {
  const data = testFolder();
  expect(await run(data, ['--no-demo'], addPeople)).not.toMatch(/The (bot|demo)/);
  expect(await run(data, [], addPeople)).not.toMatch(/The (bot|demo)/);
  await run(data, ['--bot'], untilBot);
});
