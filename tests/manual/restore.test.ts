// Goal: the commands of docs/restore.md work as written, with the commit that the reader finds. The original has accounts, so commands need rights.
import { expect, test } from 'vitest';
import { waitFor } from '#tests/support/wait.ts';
import { newMachine, stepMsMax } from './machine.ts';
import { describePage } from './page.ts';

describePage('docs/restore.md', (page) => {
  test('a deleted person is found, restored into a copy, and brought back', async () => {
    const machine = await newMachine();
    await machine.up(`${page.take('mkdir archive').trim()} --nodes 1 --accounts`);
    await machine.run(page.take('backup monday.db'));
    const password = 'password: "seven green kettles"';
    const { signUp } = await machine.data<{ signUp: { token: string } }>(
      `mutation { signUp(input: { handle: "ada", name: "Ada" }, ${password}) { token } }`,
    );
    const people = '{ users { nodes { id handle createdAt } } }';
    const before = await machine.data<{ users: { nodes: { id: string }[] } }>(people, {}, signUp);
    await machine.data(
      `mutation { deleteUser(input: { id: "${before.users.nodes[0]?.id}" }) { deletedId } }`,
      {},
      signUp,
    );

    const line = /^(\d+) {2}\S+Z {2}.*deleted User \(1\)\n$/;
    expect(page.take('deleted User')).toMatch(line);
    const [, commit = ''] = await waitFor(
      'the deletion',
      async () => line.exec(await machine.run(page.take('archive --deletions'))),
      stepMsMax,
    );
    const until = { 1041: String(Number(commit) - 1) };
    const copy = await machine.up(page.take('--data copy', until));
    expect(await machine.data(people, {}, { url: 'http://127.0.0.1:5000' })).toEqual(before);
    await copy.stop();
    expect(copy.stdout).toContain('The bot stays off');
    expect(copy.stdout).not.toContain('The bot sends');
    await machine.run(page.take('on-hold'));

    await machine.run(page.take('--deleted-ids', { 1042: commit }));
    expect(await machine.run(page.take('undelete monday.db', until))).toBe('1 of 1 entities are in the graph.\n');
    await expect(machine.data(people, {}, signUp)).rejects.toThrow('UNAUTHENTICATED');
    const { signIn } = await machine.data<{ signIn: { token: string } }>(
      `mutation { signIn(name: "ada", ${password}) { token } }`,
    );
    expect(await machine.data(people, {}, signIn)).toEqual(before);
  });
});
