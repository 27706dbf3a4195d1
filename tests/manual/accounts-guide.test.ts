// Goal: people get into and out of their accounts with the code of the guide. Method: its examples are one app in a real browser, with a mail
// service and a provider of OpenID Connect on loopback, and a virtual authenticator.
import { once } from 'node:events';
import { mkdirSync, readFileSync } from 'node:fs';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { join } from 'node:path';
import { json } from 'node:stream/consumers';
import { parseEnv } from 'node:util';
import type { Page as Tab } from 'playwright-core';
import { beforeAll, expect, test } from 'vitest';
import { serveProvider } from '#server/modules/accounts/testing/provider.ts';
import { waitFor } from '#tests/support/wait.ts';
import { buildGuideApp, serveGuideApp } from './guide-app.ts';
import { newMachine, stepMsMax } from './machine.ts';
import { describePage, testMsMax } from './page.ts';
import { submit } from './tutorial-app.ts';

const [email, password] = ['ada@example.org', 'correct horse battery'];

/** The files of the page, each with a part of its example. */
const examples = {
  'sign-up.tsx': 'function SignUp',
  'sign-in.tsx': 'function SignInOrOut',
  'greeting.tsx': 'function Greeting',
  'verify.tsx': 'function VerifyEmail',
  'forgot.tsx': 'function ForgotPassword',
  'magic-link.tsx': 'function MagicLink',
  'welcome.tsx': 'function Welcome',
  'google.tsx': 'function BackFromGoogle',
  'passkeys.ts': 'function addPasskey',
  'delete.ts': 'function deleteAccount',
  'no-password.ts': 'const Leave',
  'export.ts': 'function saveMyData',
};

const main = `import { StrictMode } from 'react';
  import { createRoot } from 'react-dom/client';
  import { Form } from './form.tsx';
  import * as app from './examples.ts';
  const home = <>
    <app.Greeting /><app.SignUp /><app.SignInOrOut /><app.VerifyEmail /><app.ForgotPassword /><app.MagicLink /><app.GoogleButton />
    <Form button="Use a passkey" send={app.signInWithPasskey} />
    <Form button="Export" send={app.saveMyData} />
  </>;
  const shown = { '/welcome': <app.Welcome />, '/back': <app.BackFromGoogle /> }[location.pathname] ?? home;
  Object.assign(window, { app });
  createRoot(document.querySelector('main')!).render(<StrictMode>{shown}</StrictMode>);`;

const greets = (tab: Tab, name: string) => tab.getByText(`Hello, ${name}`).waitFor();

async function signUp(tab: Tab): Promise<void> {
  await submit(tab, 'Sign up', { email, name: 'Ada', password });
  await greets(tab, 'Ada');
}

async function signOut(tab: Tab): Promise<void> {
  await submit(tab, 'Sign out');
  await greets(tab, 'visitor');
}

describePage('docs/accounts.md', (page) => {
  let folder: string;
  const mails: { to: string; subject: string; text: string }[] = [];

  beforeAll(async () => {
    const service = createServer((request, response) => {
      void json(request).then((mail) => response.end(String(mails.push(mail as (typeof mails)[number]))));
    }).listen(0, '127.0.0.1');
    await once(service, 'listening');
    const here = { 'https://mail.example': `http://127.0.0.1:${(service.address() as AddressInfo).port}` };
    folder = await buildGuideApp({
      'instaface.graphql': page.take('type Person'),
      'instaface.functions.mts': page.take('function sendAccountLink', here),
      'web/main.tsx': main,
      'web/examples.ts': Object.keys(examples)
        .map((name) => `export * from './${name}';`)
        .join('\n'),
      ...Object.fromEntries(Object.entries(examples).map(([name, part]) => [`web/${name}`, page.take(part)])),
    });
    return () => service.close().closeAllConnections();
  }, testMsMax);

  function serve(more = {}) {
    mails.length = 0;
    return serveGuideApp(folder, { INSTAFACE_LINK_PAGE: '/welcome', INSTAFACE_SIGN_IN_BY_LINK: 'all', ...more });
  }

  async function mailedLink(subject: string, to = email): Promise<string> {
    const mail = await waitFor('a mail', () => mails.shift() ?? null, stepMsMax);
    expect(mail).toMatchObject({ to, subject });
    return mail.text.replace('Please open ', '');
  }

  test('signs up, verifies the email address, resets the password, exports the data and deletes the account', async () => {
    const { graph, onNewDevice } = await serve();
    const laptop = await onNewDevice();
    await signUp(laptop);
    await mailedLink('Confirm your email address');
    await submit(laptop, 'Send the link again', { password });
    const phone = await onNewDevice(await mailedLink('Confirm your email address'));
    await submit(phone, 'Continue as', { password });
    await greets(phone, 'Ada');
    await laptop.getByText('Please open the link').waitFor({ state: 'detached' });

    await signOut(laptop);
    await submit(laptop, 'Reset my password', { email });
    await laptop.goto(await mailedLink('Choose a new password'));
    await submit(laptop, 'Continue as', { password: 'another long phrase' });
    await greets(laptop, 'Ada');
    await greets(phone, 'visitor');
    await submit(phone, 'Sign in', { email, password: 'another long phrase' });
    await greets(phone, 'Ada');

    const [download] = await Promise.all([phone.waitForEvent('download'), submit(phone, 'Export')]);
    expect(readFileSync(await download.path(), 'utf8')).toMatch(/"name":"Ada".*"kind":"end"/s);
    await phone.evaluate("app.deleteAccount('another long phrase')");
    await greets(phone, 'visitor');
    expect(await graph.query('{ people { totalCount } }')).toEqual({ people: { totalCount: 0 } });
  });

  test('signs up and in by a magic link', async () => {
    const { onNewDevice } = await serve();
    for (const [subject, fields] of [
      ['Create your account', { name: 'Ada' }],
      ['Sign in', {}],
    ] as const) {
      await submit(await onNewDevice(), 'Mail me a link', { email });
      const phone = await onNewDevice(await mailedLink(subject));
      await submit(phone, 'Continue as', fields);
      await greets(phone, 'Ada');
    }
  });

  test('an invited person signs in, changes their email address and leaves, all without a password', async () => {
    const { graph, onNewDevice } = await serve();
    await graph.mutate('mutation { createPerson(input: { email: "Ada@firm.example", name: "Ada" }) { __typename } }');
    const tab = await onNewDevice();
    const follow = async (subject: string, to?: string): Promise<void> => {
      await tab.goto(await mailedLink(subject, to));
      await submit(tab, 'Continue as');
      await greets(tab, 'Ada');
    };
    await submit(tab, 'Mail me a link', { email: 'ada@firm.example' });
    await follow('Sign in', 'Ada@firm.example');
    expect(await tab.evaluate(`app.changeEmail('${email}')`)).toBe('done');
    await follow('Confirm your email address');
    expect(await tab.evaluate('app.leave()')).toBe('mailed');
    await follow('Sign in');
    expect(await tab.evaluate('app.leave()')).toBe('done');
    expect(await graph.query('{ people { totalCount } }')).toEqual({ people: { totalCount: 0 } });
  });

  test('signs up and in with a provider, but not into the account of another identity', async () => {
    const { openId, register, state } = await serveProvider();
    const here = {
      'https://accounts.google.com': openId.issuer,
      YOUR_CLIENT_ID: openId.clientId,
      YOUR_SECRET: openId.secret,
    };
    const { onNewDevice, origin } = await serve(parseEnv(page.take('INSTAFACE_OIDC_GOOGLE_ISSUER', here)));
    register(`${origin}/open-id/via/google/${origin.replace('://', '/')}/back`);
    const tab = await onNewDevice();
    await submit(tab, 'Continue with Google');
    await submit(tab, 'Create my account', { email, name: 'Ada' });
    await greets(tab, 'Ada');
    expect(await tab.getByText('Please open the link').count()).toBe(0);
    await signOut(tab);
    await submit(tab, 'Continue with Google');
    await greets(tab, 'Ada');

    state.user = 'another';
    const other = await onNewDevice();
    await submit(other, 'Continue with Google');
    await other.getByRole('alert').getByText('account').waitFor();
  });

  test('adds a passkey, and signs in with it', async () => {
    const { onNewDevice, origin } = await serve();
    const tab = await onNewDevice(origin.replace('127.0.0.1', 'localhost'));
    const device = await tab.context().newCDPSession(tab);
    await device.send('WebAuthn.enable');
    const abilities = { hasResidentKey: true, hasUserVerification: true, isUserVerified: true };
    await device.send('WebAuthn.addVirtualAuthenticator', {
      options: { protocol: 'ctap2', transport: 'internal', ...abilities },
    });
    await signUp(tab);
    await mailedLink('Confirm your email address');
    await tab.evaluate(`app.addPasskey('${password}')`);
    await signOut(tab);
    await submit(tab, 'Use a passkey');
    await greets(tab, 'Ada');
  });

  test('prints the links while the app has no function for them', async () => {
    const machine = await newMachine();
    machine.write('instaface.graphql', page.take('type Person'));
    const plain = page.take('npx instaface up --allowed-origins http://localhost:5173').trim();
    const command = page.take('--sign-in-by-link').trim();
    expect(command).toBe(`${plain} --sign-in-by-link all`);
    mkdirSync(join(machine.folder, 'secrets'));
    machine.write(
      'secrets/development.env',
      page.take('INSTAFACE_OIDC_GOOGLE_ISSUER', { 'https://accounts.google.com': 'http://127.0.0.1:4999' }),
    );
    const up = await machine.up(`${command} --link-page http://localhost:5173/welcome --nodes 1`);
    expect(await machine.data('{ openIdProviders }')).toEqual({ openIdProviders: ['google'] });
    await machine.data(`mutation { requestSignInLink(email: "${email}") }`);
    await up.prints(`<${email}>: http://localhost:5173/welcome#account-link=`);
  });
});
