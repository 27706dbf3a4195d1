// Goal: the accounts and sessions of the former release go on while its nodes are replaced, whichever version leads and whichever is asked. Method: the
// original program continues with data that it wrote.
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { testFolder } from '#consensus/storage/testing/test-folder.ts';
import { ownProgram } from '#server/config/program-folder.ts';
import { operatorToken } from '#server/modules/accounts/accounts.ts';
import { Authenticator } from '#server/modules/accounts/testing/authenticator.ts';
import { serveProvider } from '#server/modules/accounts/testing/provider.ts';
import {
  ask,
  askForData,
  startSteadyCluster,
  type StartClusterOptions,
} from '#tests/support/cluster/cluster-process.ts';
import { RollingCluster } from '#tests/support/scenarios/replace-nodes.ts';
import { fixturesFolder, formerRelease, readFixture } from '#tests/support/stored-data/data-fixture.ts';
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

/** Sends a mutation, and returns the code of its link. `lines`: the links that the nodes have for the terminal of `up`. */
async function mailed(url: string, field: string, token: string, lines: string[]): Promise<string | undefined> {
  await askForData(url, `mutation { ${field} }`, {}, bearing(token));
  await waitFor('the link', () => lines.length > 0, stepMsMax);
  return lines.pop()?.split('=').at(-1);
}

/** A new person tries to confirm an address. Returns their token, and the code of the error or `done`. */
async function joinWithEmail(url: string, handle: string, email: string, lines: string[]) {
  const { token } = await begin(url, signUp(handle));
  const code = await mailed(url, `requestEmailConfirmation(email: "${email}", password: "${password}")`, token, lines);
  return { token, outcome: await codeOf(url, `mutation { confirmEmail(code: "${code}") }`, token) };
}

async function useResetLinkTwice(
  url: string,
  name: string,
  token: string,
  lines: string[],
): Promise<readonly unknown[]> {
  const code = await mailed(url, `requestPasswordReset(name: "${name}")`, token, lines);
  const use = () => codeOf(url, `mutation { resetPassword(code: "${code}", password: "${password}!") { name } }`);
  return [await use(), await use()];
}

/** Starts nodes with a provider, which listens at `port` if that is given. */
async function startWithProvider(options: StartClusterOptions, port = 0) {
  const { openId, register, visit } = await serveProvider({ port });
  const secretFile = join(testFolder(), 'secret');
  writeFileSync(secretFile, openId.secret);
  const env = {
    ...options.env,
    INSTAFACE_ACCOUNTS: '1',
    INSTAFACE_OIDC_ISSUER: openId.issuer,
    INSTAFACE_OIDC_CLIENT_ID: openId.clientId,
    INSTAFACE_OIDC_SECRET_FILE: secretFile,
  };
  const lines: string[] = [];
  const say = (line: string): void => {
    if (line.includes('@example.org')) lines.push(line);
  };
  const cluster = new RollingCluster(await startSteadyCluster({ ...options, env, overrides: () => ({ say }) }));
  onTestFinished(() => cluster.stop());
  const [first = '', , last = ''] = cluster.urls;
  const operator = await operatorToken(cluster.node('n1').options.secret);
  register(`${last}/`);
  const visitProvider = async (more: string, token: string): Promise<string> => {
    const query = `mutation { it: openIdRequest(returnTo: "${last}/" ${more}) }`;
    const { it } = await askForData<{ it: { url: string; attempt: string } }>(last, query, {}, bearing(token));
    return `attempt: "${it.attempt}", answer: "${await visit(it.url)}"`;
  };
  const joinOlder = async (): Promise<void> => {
    const older = await joinWithEmail(last, 'older', 'shared@example.org', lines);
    const added = `mutation { addOpenId(${await visitProvider(`password: "${password}"`, older.token)}) }`;
    expect([older.outcome, await codeOf(last, added, older.token)]).toEqual(['done', 'done']);
  };

  const untilHolder = (email: string, holder: string) => {
    const query = `query @read(consistency: LINEARIZABLE) { it: accountWithEmail(email: "${email}") { name } }`;
    return expect
      .poll(async () => (await ask(last, query, {}, bearing(operator))).data, { timeout: stepMsMax })
      .toEqual({ it: { name: holder } });
  };
  const expectOlderToSignIn = async (): Promise<void> => {
    await untilHolder('SHARED@example.org', 'older');
    const byEmail = await begin(last, `signIn(name: "shared@example.org", password: "${password}")`);
    const byProvider = await begin(last, `signInWithOpenId(${await visitProvider('', byEmail.token)})`);
    expect(byProvider.person).toEqual(byEmail.person);
    expect(await askForData(last, '{ myOpenIdProviders }', {}, bearing(byEmail.token))).toEqual({
      myOpenIdProviders: [new URL(openId.issuer).host],
    });
    expect((await joinWithEmail(last, 'third', 'shared@example.org', lines)).outcome).toBe('CONFLICT');
  };
  return { cluster, first, last, lines, operator, joinOlder, untilHolder, expectOlderToSignIn };
}

test('accounts of 0.5.0 keep an email address that they share, which leads to the oldest', async () => {
  // `older` has connected a provider at this port, which neither `freePorts` nor the system gives out. `newer` has
  // confirmed `Shared@example.org` afterwards.
  const data = join(fixturesFolder, 'strict', 'shared-email', 'data');
  const { last, lines, expectOlderToSignIn } = await startWithProvider({ data }, 31_050);
  await expectOlderToSignIn();
  const newer = await begin(last, `signIn(name: "newer", password: "${password}")`);
  expect(await useResetLinkTwice(last, 'newer', newer.token, lines)).toEqual(['done', 'BAD_INPUT']);
});

test('accounts go on while the nodes of the former release are replaced', { timeout: 480_000 }, async () => {
  const { data, env, program } = readFixture(formerRelease);
  const { cluster, first, last, lines, operator, joinOlder, untilHolder, expectOlderToSignIn } =
    await startWithProvider({ data, env, program: unpackProgram(program).program });
  await joinOlder();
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

  await cluster.replaceEach(
    (options) => ({ ...options, program: ownProgram }),
    async ({ options: { id } }) => {
      if (id !== 'n1') return;
      // The former release leads last, so that it stores an address after today's has looked at all.
      for (const leader of ['n1', 'n3']) {
        await lead(leader);
        await changeAccountAtEach([first, last], `under.${leader}`);
        const early = await joinWithEmail(first, `early.${leader}`, `early.${leader}@example.org`, lines);
        expect(early.outcome).toBe('done');
        const { token } = await joinWithEmail(last, `link.${leader}`, `${leader}@example.org`, lines);
        expect(await useResetLinkTwice(first, `link.${leader}`, token, lines)).toEqual(['done', 'BAD_INPUT']);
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

  for (const id of ['n1', 'n3']) await untilHolder(`${id}@example.org`, `link.${id}`);
  await expectOlderToSignIn();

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
