// Goal: docs/deploying.md leads from the packed file to an app that stays alive. Method: its blocks run in an empty folder, with other ports and
// names. The three machines are three loopback addresses of one Docker engine, and `ssh` runs its command in a folder for each.
import { execFile } from 'node:child_process';
import { appendFileSync, copyFileSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { expect, onTestFinished, test } from 'vitest';
import { testFolder } from '#consensus/storage/testing/test-folder.ts';
import { connect, sessionFields, type Client } from '#server/client/client.ts';
import { serveProvider } from '#server/modules/accounts/testing/provider.ts';
import { codeBlocks } from '#tests/support/docs-blocks.ts';
import { freePorts } from '#tests/support/free-ports.ts';
import { environmentOutsideNpm, sharedPackage } from '#tests/support/installed-package.ts';
import { root } from '#tests/support/services/compose-stack.ts';
import { dockerMissing } from '#tests/support/services/docker-engine.ts';
import { describeWithService } from '#tests/support/services/services.ts';
import { waitFor } from '#tests/support/wait.ts';

/** Both are for a machine that is busy with other tests. */
const stepMsMax = 300_000;
const testMsMax = 1_500_000;

const name = `instaface-deploying-${process.pid}`;
const password = 'correct horse battery';
const nextPassword = 'a second password';
const proxy = 'https://graph.example.org:8443';
const blocks = (only: Parameters<typeof codeBlocks>[1]) =>
  codeBlocks(join(root, 'docs', 'deploying.md'), only).map(({ text }) => text);
const [create = ''] = blocks({ chapter: 'Create the app', language: 'sh' });
const [up = '', status = ''] = blocks({ chapter: 'One machine', language: 'sh' });
const [build = '', replace = ''] = blocks({ chapter: 'Change the app', language: 'sh' });
const [warning = ''] = blocks({ chapter: 'Change the app', language: 'text' });
const [folders = '', script = '', first = '', again = ''] = blocks({ chapter: 'Three machines', language: 'sh' });

const reason = await dockerMissing();
const engine = reason === null ? { kind: 'docker', name: 'Docker' } : ({ kind: 'none', reason } as const);

describeWithService('deploying an app', engine, () => {
  test('a new app survives a changed schema and the loss of its leader', { timeout: testMsMax }, async () => {
    const app = await newApp();
    const created = await app.run(create);
    expect(created).toMatch(/\bpass 1\b/);
    expect(created).not.toContain('Attention');
    await onOneMachine(app);
    await onThreeMachines(app);
  });
});

type App = Awaited<ReturnType<typeof newApp>>;

async function onOneMachine({ folder, ports, run }: App): Promise<void> {
  const urls = ports.map((port) => `http://127.0.0.1:${port}`);
  await run(up);
  await run('docker compose exec -T n1 test ! -e secrets');
  const ada = await signUp(urls);
  await ada.mutate('mutation { addNote(text: "before") { id } }');

  appendFileSync(join(folder, 'instaface.graphql'), 'extend type Note { isDone: Boolean! @default(value: false) }');
  const functions = join(folder, 'instaface.functions.mts');
  writeFileSync(functions, readFileSync(functions, 'utf8').replace('text.trim()', 'text.toUpperCase()'));
  expect(await run(status + build)).toMatch(/^(mysql|mariadb): written[^]*It fits everything that is stored/m);
  await run(replace.replace('n1 n2 n3', 'n1'));
  await areReady(urls, [warning.trim(), 'the functions of n1 differ from those of n2, n3']);
  await expect.poll(() => run(status), { timeout: stepMsMax }).toContain(warning.trim());
  await run(replace.replace('n1 n2 n3', 'n2 n3'));
  await areReady(urls, []);

  const leader = await waitFor('a leader', async () => (await healthAt(urls[0])).leader, stepMsMax);
  await run(`docker compose kill ${leader}`);
  await ada.mutate('mutation { addNote(text: "after") { id } }');
  expect(await ada.query('{ notes { nodes { text isDone } } }')).toEqual({
    notes: { nodes: ['AFTER', 'before'].map((text) => ({ text, isDone: false })) },
  });
  await run('docker compose rm --stop --force n1 n2 n3');
}

async function onThreeMachines(app: App): Promise<void> {
  const { folder, local, ports, run } = app;
  const urls = [1, 2, 3].map((last) => `http://127.0.0.${last}:${ports[0]}`);
  const mysql = 'docker compose exec -T -e MYSQL_PWD=$(cat secrets/database-password) mysql mysql -u instaface';
  await run(`${mysql} -e 'drop database instaface'`);
  const format = '{{range .NetworkSettings.Networks}}{{.IPAddress}}{{end}}';
  const database = (await run(`docker inspect --format '${format}' $(docker compose ps --quiet mysql)`)).trim();
  // This server has signed its own certificate.
  await run(folders.replace('db.example.org', database).replace('tls=on', 'tls=unverified'));
  const ssh = 'ssh() { (mkdir -p ../$1 && cd ../$1 && shift && bash --norc -c "$*"); }\n';
  // The engine has the image already.
  writeFileSync(join(folder, 'deploy.sh'), ssh + local(script).replace(/.*docker load\n/, ''));
  const file = join(folder, 'instaface.graphql');
  const schema = readFileSync(file, 'utf8');
  appendFileSync(
    file,
    'type Pin @entity @access(read: ["mayRead(note)"], write: ["mayUpdate(note)"]) { note: Note @association(type: "pins", inverse: "pinnedby") }',
  );
  const mail = 'export async function sendAccountLink({ link }) { console.log(link); }';
  appendFileSync(join(folder, 'instaface.functions.mts'), mail);
  const visitProvider = await addProvider(app);
  await run(first);
  await areReady(urls, []);
  const ada = await signUp(urls);
  await resetPassword(ada, app);
  await ada.mutate(`mutation { addOpenId(${await visitProvider(ada, nextPassword)}) }`);
  const { addNote } = await ada.mutate<{ addNote: { id: string } }>('mutation { addNote(text: "pinned") { id } }');
  await ada.mutate('mutation ($id: ID!) { createPin(input: { note: $id }) { pin { id } } }', addNote);
  writeFileSync(file, `${schema} extend type Person { city: String }`);
  await run(again);
  await areReady(urls, ['types that have stored data: Pin']);
  await run(status.replace('instaface status', 'instaface purge Pin --yes'));
  await areReady(urls, []);
  ada.signOut();
  // One node begins the attempt, and another one takes the answer.
  const answer = await visitProvider(connect(urls.slice(2), { patienceMs: stepMsMax }));
  await ada.signInWith(`mutation { signInWithOpenId(${answer}) { ${sessionFields} } }`);
  expect(await ada.query('{ me { city notes { totalCount } } }')).toEqual({
    me: { city: null, notes: { totalCount: 1 } },
  });
}

/** A folder with only the packed file, and a shell in it. */
async function newApp() {
  const parent = testFolder();
  const folder = join(parent, name);
  mkdirSync(folder);
  copyFileSync((await sharedPackage()).file, join(folder, 'instaface-0.tgz'));
  const [peerPort, ...ports] = await freePorts(4);
  const own = Object.fromEntries(ports.map((port, nth) => [`N${nth + 1}_PORT`, String(port)]));
  const env = { ...environmentOutsideNpm, ...own };
  const local = (text: string): string =>
    text
      // One of the nodes stands for the proxy.
      .replaceAll(proxy, 'http://10.0.0.3:4000')
      .replaceAll('10.0.0.', '127.0.0.')
      .replaceAll(/(?<=[:=])4000\b/g, String(ports[0]))
      .replaceAll(/(?<=[:=])4100\b/g, String(peerPort))
      .replaceAll('my-app', name);
  const run = async (commands: string): Promise<string> => {
    const running = promisify(execFile)('bash', ['--norc', '-eo', 'pipefail', '-c', local(commands)], {
      cwd: folder,
      env,
    });
    running.child.stdin?.end();
    return (await running).stdout;
  };
  onTestFinished(async () => {
    await run(`set +e; docker rm --force my-app-n{1,2,3}; docker volume rm my-app-n{1,2,3}
      docker compose down --volumes --timeout 0; docker image rm my-app my-app-node; true`);
  }, stepMsMax);
  return { folder, local, ports, run };
}

async function signUp(urls: readonly string[]): Promise<Client> {
  const client = connect(urls, { patienceMs: stepMsMax });
  await client.signInWith(
    `mutation { signUp(input: { handle: "ada" }, password: "${password}") { ${sessionFields} } }`,
  );
  return client;
}

/** Gives the nodes a provider. The returned function goes there and back, and returns the arguments for the next mutation. */
async function addProvider({ local, run }: App) {
  const { openId, register, visit } = await serveProvider();
  const returnTo = `${local(proxy)}/`;
  register(returnTo);
  await run(`for folder in secrets/n{1,2,3}; do
    echo '${openId.secret}' > $folder/client-secret
    chmod a+r $folder/client-secret
    printf 'INSTAFACE_OIDC_%s\\n' ISSUER=${openId.issuer} CLIENT_ID=${openId.clientId} SECRET_FILE=/run/secrets/client-secret >> $folder/env
  done`);
  return async (client: Client, own?: string): Promise<string> => {
    const { request } = await client.mutate<{ request: { url: string; attempt: string } }>(
      `mutation ($own: String) { request: openIdRequest(returnTo: "${returnTo}", password: $own) }`,
      { own },
    );
    return `attempt: "${request.attempt}", answer: "${await visit(request.url)}"`;
  };
}

/** The links must lead to the proxy, and not to the node that was asked. */
async function resetPassword(ada: Client, { local, run }: App): Promise<void> {
  const codeFor = (purpose: string): Promise<string> => {
    const link = new RegExp(`${local(proxy)}/#${purpose}=([\\w-]+)`);
    const logs = (): Promise<string> => run('for n in 1 2 3; do docker logs my-app-n$n 2>&1; done');
    return waitFor('the link', async () => link.exec(await logs())?.[1] ?? null, stepMsMax);
  };
  await ada.mutate(`mutation { requestEmailConfirmation(email: "ada@example.org", password: "${password}") }`);
  await ada.mutate(`mutation { confirmEmail(code: "${await codeFor('confirm-email')}") }`);
  ada.signOut();
  await ada.mutate('mutation { requestPasswordReset(name: "ada") }');
  const code = await codeFor('reset-password');
  await ada.signInWith(`mutation { resetPassword(code: "${code}", password: "${nextPassword}") { ${sessionFields} } }`);
  await expect(ada.signIn('ada', password)).rejects.toMatchObject({ code: 'UNAUTHENTICATED' });
}

async function healthAt(url = ''): Promise<{ readonly leader: string | null }> {
  return JSON.parse(await (await fetch(`${url}/health/ready`)).text());
}

async function areReady(urls: readonly string[], warnings: readonly string[]): Promise<void> {
  const degraded = warnings.map((text) => expect.stringContaining(text));
  for (const url of urls)
    await expect
      .poll(() => healthAt(url), { timeout: stepMsMax, interval: 250 })
      .toMatchObject({ ready: true, degraded });
}
