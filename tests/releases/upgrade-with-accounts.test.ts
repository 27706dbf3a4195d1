// Goal: the accounts and sessions of the former release go on while its nodes are replaced, whichever version leads and whichever is asked. Method: the
// original program continues with data that it wrote.
import { expect, onTestFinished, test } from 'vitest';
import { ownProgram } from '#server/config/program-folder.ts';
import { operatorToken } from '#server/modules/accounts/accounts.ts';
import { Authenticator } from '#server/modules/accounts/testing/authenticator.ts';
import { ask, askForData, startSteadyCluster } from '#tests/support/cluster/cluster-process.ts';
import { RollingCluster } from '#tests/support/scenarios/replace-nodes.ts';
import { formerRelease, readFixture } from '#tests/support/stored-data/data-fixture.ts';
import { bearing, signIn } from '#tests/support/stored-data/fixture-app.ts';
import { unpackProgram } from '#tests/support/stored-data/program-copy.ts';
import { waitFor } from '#tests/support/wait.ts';

const stepMsMax = 60_000;
const password = 'correct horse';
const me = 'query @read(consistency: LINEARIZABLE) { me { handle } }';

async function codeOf(url: string, query: string, token?: string, variables = {}): Promise<unknown> {
  return (
    (await ask(url, query, variables, token === undefined ? {} : bearing(token))).errors?.[0]?.extensions?.['code'] ??
    'done'
  );
}

/** `mutation`: a field that returns a session, with its arguments. */
async function begin(url: string, mutation: string, token?: string) {
  type Session = { readonly token: string; readonly person: { readonly id: string } };
  const query = `mutation { session: ${mutation} { token person { id } } }`;
  return (await askForData<{ session: Session }>(url, query, {}, token === undefined ? {} : bearing(token))).session;
}

const signUp = (handle: string): string => `signUp(input: { handle: "${handle}", name: "x" }, password: "${password}")`;

/** A person signs up at one node, and changes their account at each. */
async function changeAccountAtEach(urls: readonly string[], handle: string): Promise<void> {
  let { token } = await begin(urls[0] ?? '', signUp(handle));
  for (const [nth, url] of urls.entries()) {
    await waitFor('the session to arrive', async () => (await codeOf(url, me, token)) === 'done', stepMsMax);
    const [present, ended] = [`${password}${'!'.repeat(nth)}`, token];
    ({ token } = await begin(url, `changePassword(password: "${present}", next: "${present}!")`, token));
    expect(await codeOf(url, me, ended)).toBe('UNAUTHENTICATED');
  }
}

async function usePasskeyTwice(url: string, handle: string): Promise<readonly unknown[]> {
  const { token } = await begin(url, signUp(handle));
  const [device, origin] = [new Authenticator(), url.replace('127.0.0.1', 'localhost')];
  const options = async (more: string) => {
    const query = `mutation { options: passkeyOptions(site: "localhost" ${more}) }`;
    return (await askForData<{ options: Parameters<Authenticator['create']>[0] }>(url, query, {}, bearing(token)))
      .options;
  };
  const created = { answer: device.create(await options(`, password: "${password}"`), origin) };
  await askForData(url, 'mutation ($answer: JSON!) { addPasskey(answer: $answer) }', created, bearing(token));
  const answer = device.get(await options(''), origin);
  const use = () =>
    codeOf(url, 'mutation ($answer: JSON!) { signInWithPasskey(answer: $answer) { name } }', undefined, { answer });
  return [await use(), await use()];
}

/** `lines`: the links that the node has for the terminal of `up`. */
async function useResetLinkTwice(url: string, handle: string, lines: string[]): Promise<readonly unknown[]> {
  const { token } = await begin(url, signUp(handle));
  const mailed = async (field: string) => {
    await askForData(url, `mutation { ${field} }`, {}, bearing(token));
    await waitFor('the link', () => lines.length > 0, stepMsMax);
    return lines.pop()?.split('=').at(-1);
  };
  const code = await mailed(`requestEmailConfirmation(email: "a@example.org", password: "${password}")`);
  await askForData(
    url,
    `mutation { confirmEmail(code: "${code}") requestPasswordReset(name: "nobody") }`,
    {},
    bearing(token),
  );
  const next = await mailed(`requestPasswordReset(name: "${handle}")`);
  const use = () => codeOf(url, `mutation { resetPassword(code: "${next}", password: "${password}!") { name } }`);
  return [await use(), await use()];
}

test('accounts go on while the nodes of the former release are replaced', { timeout: 480_000 }, async () => {
  const fixture = readFixture(formerRelease);
  const old = unpackProgram(fixture.program);
  const env = { ...fixture.env, INSTAFACE_ACCOUNTS: '1' };
  const cluster = new RollingCluster(await startSteadyCluster({ data: fixture.data, program: old.program, env }));
  onTestFinished(() => cluster.stop());
  const { urls } = cluster;
  const [first = '', , last = ''] = urls;
  const operator = await operatorToken(cluster.node('n1').options.secret);
  const lead = async (id: string): Promise<void> => {
    const leads = async (): Promise<boolean> => {
      const leader = await cluster.leader();
      if (leader.options.id !== id)
        await codeOf(leader.url, `mutation { transferLeadership(to: "${id}") { term } }`, operator);
      return leader.options.id === id;
    };
    await waitFor(`${id} to lead`, leads, stepMsMax);
  };
  const noor = await signIn(last, 'noor');
  const capitals = await begin(last, signUp('AdaLovelace'));
  const post = `mutation { postStatus(input: { author: "${noor.person.id}", text: "x", idempotencyKey: "once" }) { commit { replayed } } }`;
  await askForData(last, post, {}, bearing(noor.token));
  const befriend = `mutation { befriend(input: { user: "${noor.person.id}", friend: "${capitals.person.id}", properties: { met: 1 } }) { changed } }`;

  const lines: string[] = [];
  const keepLink = (line: string): void => {
    if (line.includes('a@example.org')) lines.push(line);
  };
  await cluster.replaceEach(
    (options) => ({ ...options, program: ownProgram, say: keepLink }),
    async ({ options: { id } }) => {
      if (id !== 'n1') return;
      for (const leader of ['n3', 'n1']) {
        await lead(leader);
        await changeAccountAtEach([first, last], `under.${leader}`);
        expect(await useResetLinkTwice(first, `link.${leader}`, lines)).toEqual(['done', 'BAD_INPUT']);
        expect(await codeOf(last, `mutation { ${signUp(`link.${leader}`)} { name } }`)).toBe('CONFLICT');
        expect(await usePasskeyTwice(first, `passkey.${leader}`)).toEqual(['done', 'UNAUTHENTICATED']);
        expect(await askForData(first, post, {}, bearing(noor.token))).toEqual({
          postStatus: { commit: { replayed: true } },
        });
        expect(await codeOf(first, befriend, noor.token)).toBe('done');
      }
    },
  );

  for (const name of ['mira', 'noor'] as const) expect((await signIn(last, name)).person.handle).toBe(name);
  expect(await askForData(last, me, {}, bearing(noor.token))).toEqual({ me: { handle: 'noor' } });
  expect((await begin(last, `renewSession(renewal: "${noor.renewal}")`)).person.id).toBe(noor.person.id);
  expect((await begin(last, `signIn(name: "adalovelace", password: "${password}")`)).person.id).toBe(
    capitals.person.id,
  );
  expect(await codeOf(last, `mutation { ${signUp('ADAlovelace')} { name } }`)).toBe('CONFLICT');

  // A node that is cut off still takes the token, but the leader does not.
  const [away] = await cluster.followers();
  const url = away?.url ?? '';
  const plug = (plugged: boolean) =>
    codeOf(url, `mutation { setPlugged(node: "${away?.options.id}", plugged: ${plugged}) { id } }`, operator);
  await askForData(url, me, {}, bearing(noor.token));
  await plug(false);
  await askForData((await cluster.leader()).url, 'mutation { signOutEverywhere }', {}, bearing(noor.token));
  const late = codeOf(url, post.replace('once', 'late'), noor.token);
  expect(await codeOf(url, 'query @read(consistency: LOCAL) { me { id } }', noor.token)).toBe('done');
  await plug(true);
  expect(await late).toBe('UNAUTHENTICATED');
});
