// Goal: in an app whose names are addresses, an address has one account across nodes and a failover, and an operator gives them to many people.
// Method: three processes with gateway threads, and a trigger that allows one domain and removes `+tags`.
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { testFolder } from '#consensus/storage/testing/test-folder.ts';
import { connect, sessionFields, type Client } from '#server/client/client.ts';
import { operatorToken } from '#server/modules/accounts/accounts.ts';
import { startSteadyCluster } from '#tests/support/cluster/cluster-process.ts';
import { CommandProcess } from '#tests/support/command-process.ts';
import { waitFor } from '#tests/support/wait.ts';

const password = 'seven herons at dusk';
const stepMsMax = 60_000;
const imported = 200;
const schema = `
  extend schema @strict
  extend type Mutation { move(id: ID!): Boolean @access(call: []) }
  type Person @entity(plural: "people") @access(read: ["self"], write: ["self"]) { email: String! @unique @subject }`;
const functions = `
  export function move({ id }, graph) {
    graph.updatePerson({ id, email: 'moved@example.org' });
    return true;
  }
  export function Person(person, _, graph) {
    if (person && !person.email.endsWith('@example.org')) throw new Error('only for members');
    if (person?.email.includes('+'))
      graph.operator.updatePerson({ id: person.id, email: person.email.replace(/[+].*@/, '@') });
  }`;

test('an address has one account, whichever node is asked and whichever leads', { timeout: 240_000 }, async () => {
  const folder = testFolder();
  writeFileSync(join(folder, 'instaface.graphql'), schema);
  writeFileSync(join(folder, 'instaface.functions.mts'), functions);
  const env = {
    INSTAFACE_ACCOUNTS: '1',
    INSTAFACE_SIGN_IN_BY_LINK: 'all',
    INSTAFACE_SOCIAL: '0',
    INSTAFACE_GATEWAY_THREADS: '1',
    INSTAFACE_SCHEMA: join(folder, 'instaface.graphql'),
  };
  const lines: string[] = [];
  const cluster = await startSteadyCluster({
    env,
    overrides: () => ({ say: (line: string) => void lines.push(line) }),
  });
  onTestFinished(() => cluster.stop());
  const urls = (await cluster.followers()).map(({ url }) => url);
  const clientAt = (nth: number): Client => connect(urls.slice(nth, nth + 1), { patienceMs: stepMsMax });
  const codeTo = async (email: string): Promise<string> => {
    const find = (): number => lines.findIndex((line) => line.includes(`<${email}>`));
    await waitFor('the link', () => find() >= 0, stepMsMax);
    return lines.splice(find(), 1).join().replace(/.*=/, '');
  };
  const askToChange = async (client: Client, email: string): Promise<string> => {
    await client.mutate(`mutation { requestEmailConfirmation(email: "${email}", password: "${password}") }`);
    return `mutation { confirmEmail(code: "${await codeTo(email)}") }`;
  };

  const [ada, bob] = [clientAt(0), clientAt(1)];
  for (const [client, email] of [
    [ada, 'ada@example.org'],
    [bob, 'bob@example.org'],
  ] as const) {
    await client.signInWith(
      `mutation { signUp(input: { email: "${email}" }, password: "${password}") { ${sessionFields} } }`,
    );
    await client.mutate(`mutation { confirmEmail(code: "${await codeTo(email)}") }`);
  }
  await expect(ada.mutate(await askToChange(ada, 'ada@example.net'))).rejects.toMatchObject({ code: 'REFUSED' });
  await expect(ada.mutate(await askToChange(ada, 'ada+news@example.org'))).rejects.toMatchObject({
    code: 'BAD_INPUT',
    message: 'the app stores ada+news@example.org as ada@example.org: use that address',
  });
  expect(await ada.query('{ myEmail }')).toEqual({ myEmail: 'ada@example.org' });
  const [ofAda, ofBob] = [await askToChange(ada, 'chair@example.org'), await askToChange(bob, 'Chair@example.org')];
  await ada.mutate('mutation { requestSignInLink(email: "ada@example.org") }');
  const byLink = `mutation { signInWithLink(code: "${await codeTo('ada@example.org')}") { name } }`;
  await (await cluster.leader()).kill();
  const signIns = await Promise.all([0, 1].map((nth) => clientAt(nth).ask({ query: byLink })));
  expect(new Set(signIns.map(({ errors }) => errors?.[0]?.extensions.code))).toEqual(new Set([undefined, 'BAD_INPUT']));
  const answers = await Promise.all([ada.ask({ query: ofAda }), bob.ask({ query: ofBob })]);
  expect(new Set(answers.map(({ errors }) => errors?.[0]?.extensions.code ?? 'done'))).toEqual(
    new Set(['done', 'CONFLICT']),
  );
  const winner = answers[0].errors === undefined ? ada : bob;
  const { person } = await clientAt(0).signIn('CHAIR@example.org', password);
  expect([await winner.query('{ me { id } }'), winner.session?.person]).toEqual([{ me: { id: person?.id } }, person]);

  const token = await operatorToken(cluster.node('n1').options.secret);
  const names = Array.from({ length: imported }, (_, nth) => `p${nth}@example.org`);
  for (let at = 0; at < imported; at += 100)
    await connect(urls, { token }).mutate(
      'mutation ($all: [BatchOperation!]!) { batch(input: { operations: $all }) { ids } }',
      { all: names.slice(at, at + 100).map((email) => ({ createPerson: { email } })) },
    );
  const file = join(folder, 'people.csv');
  writeFileSync(file, ['nobody,nobody@example.org', ...names.map((name) => `${name},${name}`)].join('\n'));
  const words = ['account', '--emails', file, '--url', urls.join()];
  expect(await new CommandProcess(words, { env: { INSTAFACE_TOKEN: token }, cwd: folder }).ended).toMatchObject({
    code: 1,
    stdout: `addresses set: ${imported}, refused: 1\n`,
    stderr: 'line 1: there is no nobody\n',
  });
  const newcomer = clientAt(1);
  await newcomer.mutate('mutation { requestPasswordReset(name: "p7@example.org") }');
  const code = await codeTo('p7@example.org');
  await newcomer.signInWith(
    `mutation { resetPassword(code: "${code}", password: "${password}") { ${sessionFields} } }`,
  );
  expect(await newcomer.query('{ myEmail }')).toEqual({ myEmail: 'p7@example.org' });

  await newcomer.mutate('mutation { requestPasswordReset(name: "p7@example.org") }');
  const late = `mutation { resetPassword(code: "${await codeTo('p7@example.org')}", password: "${password}") { name } }`;
  await connect(urls, { token }).mutate(`mutation { move(id: "${newcomer.session?.person?.id}") }`);
  await expect(clientAt(0).mutate(late)).rejects.toMatchObject({ code: 'BAD_INPUT' });
  const show = ['account', 'moved@example.org', '--show', '--url', urls.join()];
  const { stdout } = await new CommandProcess(show, { env: { INSTAFACE_TOKEN: token }, cwd: folder }).ended;
  expect(stdout).toContain('email: none\npendingEmail: moved@example.org\n');
});
