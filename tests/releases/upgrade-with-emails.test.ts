// Goal: where names are email addresses, the accounts of earlier releases are safe and can be used during an upgrade.
// Method: 0.6.0 has stored them, since it took any name, and has moved Ada from her desk's address to her own. The former
// release goes on, and its nodes are replaced one by one.
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { ownProgram } from '#server/config/program-folder.ts';
import { operatorToken } from '#server/modules/accounts/accounts.ts';
import { ask, askForData, startSteadyCluster } from '#tests/support/cluster/cluster-process.ts';
import { RollingCluster } from '#tests/support/scenarios/replace-nodes.ts';
import { fixturesFolder, formerRelease, readFixture } from '#tests/support/stored-data/data-fixture.ts';
import { bearing } from '#tests/support/stored-data/fixture-app.ts';
import { unpackProgram } from '#tests/support/stored-data/program-copy.ts';
import { waitFor } from '#tests/support/wait.ts';

const password = 'password: "seven herons at dusk"';
const signIn = (name: string) => `signIn(name: "${name}", ${password}) { name }`;

test('a former mailbox stays closed, and first links work at both releases', { timeout: 480_000 }, async () => {
  const folder = join(fixturesFolder, 'files', 'emails');
  const [schema, data] = [join(folder, 'instaface.graphql'), join(folder, 'data')];
  const env = { INSTAFACE_ACCOUNTS: '1', INSTAFACE_SOCIAL: '0', INSTAFACE_SCHEMA: schema };
  const { program } = unpackProgram(readFixture(formerRelease).program);
  const links: string[] = [];
  const say = (line: string): void => {
    if (line.startsWith('Link for')) links.push(line);
  };
  const cluster = new RollingCluster(await startSteadyCluster({ data, program, env, overrides: () => ({ say }) }));
  onTestFinished(() => cluster.stop());
  const [first = '', , last = ''] = cluster.urls;
  const operator = bearing(await operatorToken(cluster.node('n1').options.secret));
  const outcome = async (url: string, field: string, headers = {}) =>
    (await ask(url, `mutation { ${field} }`, {}, headers)).errors?.[0]?.extensions?.['code'] ?? 'done';
  const mailedCode = async (): Promise<string> => {
    await waitFor('the link', () => links.length > 0, 60_000);
    return `code: "${links.pop()?.split('=').at(-1)}"`;
  };
  const signUp = async (email: string, at: string, confirmedAt: string): Promise<void> => {
    expect(await outcome(at, `signUp(input: { email: "${email}" }, ${password}) { name }`)).toBe('done');
    expect(await outcome(confirmedAt, `confirmEmail(${await mailedCode()}, ${password})`)).toBe('done');
  };

  const codeFor = (email: string) => outcome(first, `requestSignInLink(email: "${email}")`).then(mailedCode);
  const invite = async (email: string): Promise<string> => {
    expect(await outcome(first, `createPerson(input: { email: "${email}" }) { __typename }`, operator)).toBe('done');
    return `signInWithLink(${await codeFor(email)}) { name }`;
  };

  const signInByLinks = async (): Promise<void> => {
    await outcome(last, 'transferLeadership(to: "n3") { term }', operator);
    expect((await cluster.leader()).options.program).toBe(program);
    const create = `signUpWithLink(input: { email: "cy@new.example" }, ${await codeFor('cy@new.example')}) { name }`;
    expect([await outcome(first, create), await outcome(first, create)]).toEqual(['done', 'BAD_INPUT']);
    await outcome(last, `signUp(input: { email: "di@new.example" }, ${password}) { name }`).then(mailedCode);
    expect(await outcome(first, await invite('early@new.example'))).toBe('done');
    const signInCy = `mutation { it: signInWithLink(${await codeFor('cy@new.example')}) { token } }`;
    const cy = bearing((await askForData<{ it: { token: string } }>(first, signInCy)).it.token);
    expect(await outcome(first, 'requestEmailConfirmation(email: "cy@home.example")', cy)).toBe('done');
    expect(await outcome(last, `confirmEmail(${await mailedCode()})`, cy)).toBe('done');
    for (const [email, byPassword] of Object.entries({
      'n1@last.example': 'done',
      'di@new.example': 'UNAUTHENTICATED',
    })) {
      const code = await codeFor(email);
      for (const field of [`resetPassword(${code}, ${password}) { name }`, `confirmEmail(${code}, ${password})`])
        expect(await outcome(last, field)).toBe('BAD_INPUT');
      const uses = await Promise.all([1, 2].map(() => outcome(first, `signInWithLink(${code}) { name }`)));
      expect([new Set(uses), await outcome(last, signIn(email))]).toEqual([new Set(['done', 'BAD_INPUT']), byPassword]);
    }
  };

  await outcome(last, 'requestPasswordReset(name: "post@firm.example")');
  const reset = `resetPassword(${await mailedCode()}, ${password}) { name }`;
  const query = '{ person(email: "post@firm.example") { id } }';
  const { person } = await askForData<{ person: { id: string } }>(last, query, {}, operator);
  const move = `updatePerson(input: { id: "${person.id}", email: "eve@home.example" }) { __typename }`;
  expect(await outcome(last, move, operator)).toBe('done');

  await cluster.replaceEach(
    (options) => ({ ...options, program: ownProgram, env: { ...options.env, INSTAFACE_SIGN_IN_BY_LINK: 'all' } }),
    async ({ options: { id } }) => {
      expect(await outcome(first, reset)).toBe('BAD_INPUT');
      for (const name of ['desk@firm.example', 'post@firm.example'])
        expect(await outcome(first, signIn(name))).toBe('UNAUTHENTICATED');
      for (const name of ['ada@home.example', 'jo@xn--bcher-kva.example ', 'AL@bücher.example', 'bo@a..example'])
        expect(await outcome(first, signIn(name)), name).toBe('done');
      await signUp(`${id}@first.example`, first, last);
      await signUp(`${id}@last.example`, last, first);
      // While n1 alone is new, the leader is of the former release.
      if (id === 'n1') await signInByLinks();
    },
  );
  await signUp('desk@firm.example', first, last);
  const accept = await invite('late@new.example');
  const uses = await Promise.all(cluster.urls.map((url) => outcome(url, accept)));
  expect(uses.filter((each) => each !== 'BAD_INPUT')).toEqual(['done']);
});
