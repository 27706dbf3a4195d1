// Goal: people sign in through a provider with the requirements of Apple.
import { generateKeyPairSync } from 'node:crypto';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, onTestFinished, test, vi } from 'vitest';
import { testFolder } from '#consensus/storage/testing/test-folder.ts';
import { readSettings } from '#server/config/config-source.ts';
import { readOpenId } from '#server/config/credentials/read-open-id.ts';
import { textAt } from '#server/gateway/testing/test-gateway.ts';
import { serveWithAccounts } from './testing/gateway-with-accounts.ts';
import { serveProvider } from './testing/provider.ts';

const { privateKey, publicKey } = generateKeyPairSync('ec', { namedCurve: 'P-256' });
const path = '/open-id/https/shop.example/back';

function settings(changes: Readonly<Record<string, string>>) {
  const folder = testFolder();
  writeFileSync(join(folder, 'key.p8'), privateKey.export({ type: 'pkcs8', format: 'pem' }));
  const env = {
    INSTAFACE_OIDC_ISSUER: 'https://id.example',
    INSTAFACE_OIDC_CLIENT_ID: 'app',
    INSTAFACE_OIDC_SECRET_FILE: join(folder, 'key.p8'),
    INSTAFACE_OIDC_KEY_ID: 'k1',
    INSTAFACE_OIDC_KEY_OWNER: 'team',
    INSTAFACE_OIDC_RESPONSE_MODE: 'form_post',
    ...changes,
  };
  return readSettings({ flags: {}, env }, readOpenId);
}

async function serve() {
  const { openId, register, state, visit } = await serveProvider({ appleKey: publicKey });
  register(`http://127.0.0.1:4000${path}`);
  const gateway = await serveWithAccounts(settings({ INSTAFACE_OIDC_ISSUER: openId.issuer }));
  const postForm = (to: string, form: string) =>
    fetch(new URL(to, gateway.url), {
      method: 'POST',
      body: new URLSearchParams(form),
      headers: { origin: openId.issuer },
      redirect: 'manual',
    });
  const signIn = async (returnTo = 'https://shop.example/back') => {
    const data = await gateway.data(`mutation { it: openIdRequest(returnTo: "${returnTo}") }`);
    const { headers } = await postForm(path, await visit(textAt(data, 'it', 'url')));
    const { search } = new URL(headers.get('location') ?? '');
    return gateway.ask(
      `mutation { it: signInWithOpenId(attempt: "${textAt(data, 'it', 'attempt')}", answer: "${search}") { name } }`,
    );
  };
  return { ...gateway, postForm, signIn, state };
}

test('people sign up and in, also after the first signed secret has expired', async () => {
  const { begin, data, signIn, state } = await serve();
  for (const [user, myEmail] of [
    ['ada', 'ada@example.org'],
    ['bob', null],
  ]) {
    Object.assign(state, { user, isVerified: myEmail !== null });
    const ticket = String((await signIn()).errors?.[0]?.extensions['ticket']);
    const person = await begin(`signUpWithOpenId(input: { handle: "${user}", name: "x" }, ticket: "${ticket}")`);
    expect(await data('{ myEmail }', person)).toEqual({ myEmail });
  }
  vi.setSystemTime(Date.now() + 24 * 3_600_000);
  onTestFinished(() => void vi.useRealTimers());
  expect((await signIn()).data).toEqual({ it: { name: 'bob' } });
});

test('only the answer is passed on, and only to a page that is allowed and registered', async () => {
  const { postForm, signIn } = await serve();
  const { headers, status } = await postForm(path, 'code=c&state=s&user=Ada');
  expect([status, headers.get('location')]).toEqual([303, 'https://shop.example/back?code=c&state=s']);
  for (const other of ['/open-id/', '/open-id/https/other.example/'])
    expect((await postForm(other, 'code=c')).status).toBe(400);
  expect((await postForm(path, `code=${'c'.repeat(8_192)}`)).status).toBe(413);
  await expect(signIn('https://shop.example/other')).rejects.toThrow('redirect_uri');
});

test('a key in a variable has its line breaks as \\n', () => {
  const line = privateKey.export({ type: 'pkcs8', format: 'pem' }).replaceAll('\n', '\\n');
  const { openId } = settings({ INSTAFACE_OIDC_SECRET_FILE: '', INSTAFACE_OIDC_SECRET: line });
  expect(openId?.[0]?.key).toEqual({ id: 'k1', owner: 'team' });
});

test.each([
  [{ INSTAFACE_OIDC_RESPONSE_MODE: 'fragment' }, 'query or form_post'],
  [{ INSTAFACE_OIDC_KEY_ID: '', INSTAFACE_OIDC_KEY_OWNER: '' }, 'a signed client secret needs'],
  [{ INSTAFACE_OIDC_SECRET_FILE: '' }, 'a signed client secret needs'],
])('%o is refused', (changes, problem) => {
  expect(() => settings(changes)).toThrow(problem);
});
