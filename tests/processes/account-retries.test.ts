// Goal: each mutation of accounts takes effect once if its answer is lost, and the client reports no refusal. Method: the
// first answer under each idempotency key is dropped, so that the client retries at the other node.
import { expect, onTestFinished, test, vi } from 'vitest';
import { connect, sessionFields, type Client } from '#server/client/client.ts';
import { operatorToken } from '#server/modules/accounts/accounts.ts';
import { Authenticator } from '#server/modules/accounts/testing/authenticator.ts';
import { startSteadyCluster } from '#tests/support/cluster/cluster-process.ts';

const [first, second, third] = ['seven herons at dusk', 'nine otters at dawn', 'four badgers at noon'];
const origin = 'https://graph.example';

function dropFirstAnswers(): void {
  const send = fetch;
  const seen = new Set<string | null>([null]);
  const spy = vi.spyOn(globalThis, 'fetch').mockImplementation(async (url, options) => {
    const [key, response] = [new Headers(options?.headers).get('idempotency-key'), await send(url, options)];
    if (seen.has(key)) return response;
    seen.add(key);
    await response.text();
    throw new Error('the answer is lost');
  });
  onTestFinished(() => spy.mockRestore());
}

async function addPasskey(graph: Client): Promise<void> {
  const { options } = await graph.mutate<{ options: Parameters<Authenticator['create']>[0] }>(
    `mutation { options: passkeyOptions(site: "graph.example", password: "${first}") }`,
  );
  const answer = new Authenticator().create(options, origin);
  await graph.mutate('mutation ($answer: JSON!) { addPasskey(answer: $answer) }', { answer });
}

test('an account goes through its life although each answer is lost once', async () => {
  const codes: string[] = [];
  const say = (line: string): void => {
    if (line.startsWith('Link for')) codes.push(line.replace(/.*=/, ''));
  };
  const env = { INSTAFACE_ACCOUNTS: '1', INSTAFACE_SITE_URL: origin };
  const cluster = await startSteadyCluster({ nodes: 2, env, overrides: () => ({ say }) });
  onTestFinished(() => cluster.stop());
  dropFirstAnswers();
  const graph = connect(cluster.urls);
  await graph.signInWith(
    `mutation { signUp(input: { handle: "ada", name: "Ada" }, password: "${first}", email: "ada@example.org") { ${sessionFields} } }`,
  );
  await addPasskey(graph);
  await expect.poll(() => codes).toHaveLength(1);
  await graph.mutate(`mutation { confirmEmail(code: "${codes.pop()}", password: "${first}") }`);
  await graph.mutate(`mutation { requestEmailConfirmation(email: "ada@example.org", password: "${first}") }`);
  await expect.poll(() => codes).toHaveLength(1);
  await graph.mutate(`mutation { confirmEmail(code: "${codes[0]}") removePasskeys requestPasswordReset(name: "ada") }`);
  await expect.poll(() => codes).toHaveLength(2);
  await graph.signInWith(`mutation { resetPassword(code: "${codes[1]}", password: "${second}") { ${sessionFields} } }`);
  await graph.changePassword(second, third);
  expect(await graph.query('{ myEmail }')).toEqual({ myEmail: 'ada@example.org' });

  // A node that has applied the end of the session refuses the retry. One that has not recognises it.
  const { errors = [] } = await graph.ask({ query: 'mutation { signOutEverywhere }' });
  for (const { extensions } of errors) {
    expect(extensions.code).toBe('OUTCOME_UNKNOWN');
    const status = `{ it: mutationStatus(idempotencyKey: "${String(extensions['idempotencyKey'])}") { status } }`;
    expect(await graph.query(status)).toEqual({ it: { status: 'COMMITTED' } });
  }
  const operator = connect(cluster.urls, { token: await operatorToken(cluster.node('n1').options.secret) });
  await operator.mutate(`mutation { setAccount(name: "ada", password: "${first}") }`);
  await expect(graph.signIn('nobody', third)).rejects.toMatchObject({ code: 'UNAUTHENTICATED' });
  await graph.signIn('ada', first);
  await expect(graph.mutate(`mutation { deleteAccount(password: "${first}") }`)).rejects.toMatchObject({
    code: 'OUTCOME_UNKNOWN',
  });
  expect(codes).toHaveLength(2);
});
