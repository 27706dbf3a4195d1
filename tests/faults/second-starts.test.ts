// Goal: a second process on a data folder is refused at once. The error names the process that uses the folder and says what to do, and no
// data is lost. Method: real commands in every combination of `up`, `node` and `recover`, also through links and as another user. Short
// commands are suspended in the middle of their work.
import { spawnSync } from 'node:child_process';
import { chmodSync, mkdirSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { testFolder } from '#consensus/storage/testing/test-folder.ts';
import { CommandProcess, nodeArguments, startUp, upArguments } from '#tests/support/command-process.ts';
import { waitFor } from '#tests/support/wait.ts';
import { Acknowledged } from './acknowledged.ts';

const otherUser = ['setpriv', '--reuid', '65534', '--regid', '65534', '--clear-groups'];
const mayBeOther =
  process.getuid?.() === 0 && spawnSync(otherUser[0] ?? '', [...otherUser.slice(1), 'true']).status === 0;

/** On a machine that is busy with other tests; alone each takes some seconds. */
const testMsMax = 300_000;

function newFolder(): { readonly data: string; readonly link: string } {
  const folder = testFolder();
  const [data, link] = [join(folder, 'data'), join(folder, 'link')];
  symlinkSync(data, link);
  // Other users can reach the data folder, but may not open it.
  chmodSync(folder, 0o755);
  return { data, link };
}

/** Runs the commands at the same time. Each must be refused, with `words` in its output. */
async function expectRefused(
  commands: readonly { readonly args: readonly string[]; readonly under?: readonly string[] }[],
  words: readonly string[],
): Promise<void> {
  const ends = await Promise.all(commands.map(({ args, under = [] }) => new CommandProcess(args, { under }).ended));
  for (const [nth, { code, output }] of ends.entries()) {
    const name = commands[nth]?.args.join(' ') ?? '';
    expect(code, `${name}: ${output}`).toBe(1);
    for (const word of words) expect(output, name).toContain(word);
  }
}

const recoverArguments = (data: string): readonly string[] => ['recover', '--yes', '--data', data, '--members', 'n1'];

test('while `up` runs, no other command can use its folder', { timeout: testMsMax }, async () => {
  const { data, link } = newFolder();
  const { up, url } = await startUp(data);
  const people = new Acknowledged();
  await people.add(url);
  const [again, byLink, fresh] = [
    await upArguments(data),
    await upArguments(link),
    await upArguments(link, ['--fresh']),
  ];
  await expectRefused([again, byLink, fresh], ['FOLDER_IN_USE', `process ${up.pid} (instaface up)`, '--data']);
  const [alone, aloneByLink] = [await nodeArguments(join(data, 'n1')), await nodeArguments(join(link, 'n1'))];
  await expectRefused([alone, aloneByLink], ['FOLDER_IN_USE', '(instaface node)', '--data']);
  await expectRefused([{ args: recoverArguments(link) }], ['LOG_FOUND', 'start the node that it belongs to']);
  if (mayBeOther) {
    const stranger = await upArguments(data);
    await expectRefused(
      [{ ...stranger, under: otherUser }],
      ['FOLDER_REFUSED', 'Start as the user that it belongs to'],
    );
  }
  await people.add(url);
  up.signal('SIGTERM');
  expect(await up.ended).toMatchObject({ signal: 'SIGTERM' });
  const next = await startUp(link);
  expect(await people.missingAt(next.url)).toEqual([]);
});

test('while a single node runs, no other command can use its folder', { timeout: testMsMax }, async () => {
  const { data, link } = newFolder();
  // Makes the folder look like one of `up`, which --fresh would remove.
  mkdirSync(data);
  writeFileSync(join(data, 'secret'), 'a secret of this test alone, of some length');
  const { args, url } = await nodeArguments(join(data, 'n1'));
  const node = new CommandProcess(args);
  await node.says('"listening"');
  const people = new Acknowledged();
  await waitFor('the node to take a mutation', () => people.add(url).then(() => true));
  const holder = ['FOLDER_IN_USE', `process ${node.pid} (instaface node)`];
  await expectRefused([await nodeArguments(join(link, 'n1')), await upArguments(data)], holder);
  // Not at the same time as the other `up`, because the error might name that one while it checks the folder.
  await expectRefused([await upArguments(data, ['--fresh'])], holder);
  expect(await people.missingAt(url)).toEqual([]);
  // `up` can continue with the data of this node, even after a kill.
  node.signal('SIGKILL');
  await node.ended;
  const next = await startUp(data);
  expect(await people.missingAt(next.url)).toEqual([]);
});

test('during a recovery or a removal, no other command can use the folder', { timeout: testMsMax }, async () => {
  const { data, link } = newFolder();
  const { up, url } = await startUp(data);
  const people = new Acknowledged();
  await people.add(url);
  up.signal('SIGTERM');
  await up.ended;

  const fresh = await upArguments(data, ['--fresh']);
  const clearing = new CommandProcess(fresh.args, {
    signalAt: { signal: 'SIGSTOP', call: 'fsyncSync', nth: 1 },
  });
  await clearing.isStopped();
  const others = [await upArguments(link), await nodeArguments(join(data, 'n1'))];
  await expectRefused(others, ['FOLDER_']);
  clearing.signal('SIGCONT');
  await clearing.says(/^ready$/m);
  await new Acknowledged().add(fresh.url);
  clearing.signal('SIGTERM');
  await clearing.ended;

  rmSync(join(data, 'n1', 'log'), { recursive: true });
  const recovering = new CommandProcess(recoverArguments(data), {
    signalAt: { signal: 'SIGSTOP', call: 'renameSync', nth: 1 },
  });
  await recovering.isStopped();
  await expectRefused(
    [await upArguments(link), await nodeArguments(join(link, 'n1')), { args: recoverArguments(link) }],
    ['FOLDER_IN_USE', `process ${recovering.pid} (instaface recover)`],
  );
  recovering.signal('SIGCONT');
  await recovering.succeeds();
  await startUp(data);
});
