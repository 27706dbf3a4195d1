// Goal: docs/deploying.md leads from the packed file to an app that stays alive. Method: its blocks run in an empty folder, with other ports and
// names. One machine runs the photo app, and three run the sample of `init`.
// The three machines are three loopback addresses of one Docker engine, and `ssh` runs its command in a folder for each.
import { execFile } from 'node:child_process';
import { createHmac, randomUUID } from 'node:crypto';
import { appendFileSync, copyFileSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as pause } from 'node:timers/promises';
import { promisify } from 'node:util';
import { expect, onTestFinished, test } from 'vitest';
import { testFolder } from '#consensus/storage/testing/test-folder.ts';
import { connect, sessionFields, type Client } from '#server/client/client.ts';
import { serveProvider } from '#server/modules/accounts/testing/provider.ts';
import { photo } from '#server/modules/files/testing/photos.ts';
import { codeBlocks } from '#tests/support/docs-blocks.ts';
import { freePorts } from '#tests/support/free-ports.ts';
import { environmentOutsideNpm, sharedPackage } from '#tests/support/installed-package.ts';
import { root } from '#tests/support/services/compose-stack.ts';
import { dockerMissing } from '#tests/support/services/docker-engine.ts';
import { ensureNginxImage } from '#tests/support/services/nginx.ts';
import { findS3Server, type S3Program, startS3Server } from '#tests/support/services/s3-server.ts';
import { describeWithService } from '#tests/support/services/services.ts';
import { waitFor } from '#tests/support/wait.ts';

/** Both are for a machine that is busy with other tests. */
const stepMsMax = 300_000;
const testMsMax = 1_500_000;
const visitEveryMs = 100;

const name = `instaface-deploying-${process.pid}`;
const password = 'correct horse battery';
const nextPassword = 'a second password';
/** A value that only means the same everywhere if quotes do. */
const webhookSecret = 'an $example # secret';
/** The limits of the containers. They leave 256 MiB of the manual's 3 GB to the system. */
const memoryMiB = { n1: 680, n2: 680, n3: 680, mysql: 520, 'daily-backup': 192, proxy: 64 };
const proxy = 'https://graph.example.org:8443';
const mysql = 'docker compose exec -T -e MYSQL_PWD=$(cat secrets/database-password) mysql mysql -u instaface';
const ssh = 'ssh() { (mkdir -p ../$1 && cd ../$1 && shift && bash --norc -c "$*"); }\n';
const emptyMachines =
  'for n in 1 2 3; do docker compose --file secrets/n$n/compose.yml down --volumes --timeout 0; done';
/** More than the logs of the three machines keep. */
const noteCount = 40;
const urlAt = (port = 0): string => `http://127.0.0.1:${port}`;
const blocks = (only: Parameters<typeof codeBlocks>[1], page = 'deploying.md') =>
  codeBlocks(join(root, 'docs', page), only).map(({ text }) => text);
const [create = ''] = blocks({ chapter: 'Create the app', language: 'sh' });
const [up = '', status = '', doctor = ''] = blocks({ chapter: 'One machine', language: 'sh' });
const [pagesLine = ''] = blocks({ chapter: 'Serve your pages', language: 'text' });
const [tls = ''] = blocks({ chapter: 'HTTPS and your domain', language: 'nginx' });
const [override = ''] = blocks({ chapter: 'HTTPS and your domain', language: 'yaml' });
const [restartProxy = ''] = blocks({ chapter: 'HTTPS and your domain', language: 'sh' });
const [secretLine = ''] = blocks({ chapter: 'Secrets and settings', language: 'text' });
const [build = '', replace = ''] = blocks({ chapter: 'Update the app', language: 'sh' });
const [warning = ''] = blocks({ chapter: 'Update the app', language: 'text' });
const [back = ''] = blocks({ chapter: 'Roll back', language: 'sh' });
const [restoreDatabase = '', backUp = '', restore = ''] = blocks({ chapter: 'Back up and restore', language: 'sh' });
const [bucket = ''] = blocks({ chapter: 'Three machines', language: 'text' });
const threeMachines = blocks({ chapter: 'Three machines', language: 'sh' });
const [folders = '', script = '', first = '', again = '', allBack = ''] = threeMachines;
const [remoteRestoreDatabase = '', remoteBackUp = '', restoreScript = '', remoteRestore = ''] = blocks(
  { chapter: 'Back up and restore three machines', language: 'sh' },
  'reference/deploying.md',
);

const reason = await dockerMissing();
const services = reason === null ? findS3Server() : ({ kind: 'none', reason } as const);

describeWithService('deploying an app', services, (s3: S3Program) => {
  test('an app survives a change, its rollback, and lost machines', { timeout: testMsMax }, async () => {
    const app = await newApp();
    const created = await app.run(create);
    expect(created).toMatch(/\bpass 1\b/);
    expect(created).not.toContain('Attention');
    await app.run(`mv instaface.{graphql,functions.mts} .. && npm pkg set type=module
      cp node_modules/instaface/docs/photo-app/instaface.{graphql,functions.ts} .`);
    await app.run(`mkdir -p web/dist && printf 'my page' > web/dist/index.html && touch web/dist/main.js
      cp Dockerfile .. && sed -i 's|^ENV INSTAFACE_PAGES=.*|${pagesLine.trim()}|' Dockerfile`);
    await onOneMachine(app);
    await app.run('rm instaface.functions.ts && mv ../instaface.* ../Dockerfile .');
    await onThreeMachines(app, s3);
  });
});

type App = Awaited<ReturnType<typeof newApp>>;

async function onOneMachine(app: App): Promise<void> {
  const { folder, ports, run, site } = app;
  await ensureNginxImage(/nginx:\S+/.exec(await run('docker compose config --images'))?.[0] ?? '');
  const secret = secretLine.replace('…', () => webhookSecret);
  appendFileSync(join(folder, 'secrets/app.env'), `${secret}INSTAFACE_NODES_PER_MACHINE=5\n`);
  appendFileSync(
    join(folder, 'instaface.graphql'),
    'type Essay @entity { text: String! @constraint(maxLength: 260000) }',
  );
  // A container that exceeds its limit must stay down, so that the test fails.
  const limits = Object.entries(memoryMiB).map(([service, size]) => [
    service,
    { mem_limit: `${size}m`, restart: 'no' },
  ]);
  writeFileSync(join(folder, 'docker-compose.override.yml'), JSON.stringify({ services: Object.fromEntries(limits) }));
  await run(up);
  expect(await run('docker compose exec -T n1 printenv INSTAFACE_NODES_PER_MACHINE INSTAFACE_SITE_URL')).toBe(
    `5\n${site}\n`,
  );
  expect((await run(doctor)).match(/\bworks$/gm), 'the decoder, the store and the disk').toHaveLength(3);
  await run('docker compose exec -T n1 test ! -e secrets && git init --quiet && git check-ignore secrets/app.env');
  const ada = await signUp([site]);
  const { me } = await ada.query<{ me: { id: string } }>('{ me { id } }');
  const picture = await ada.sendPicture(await photo('large', 2_000_000), { private: true });
  await ada.mutate(
    `mutation { createPhoto(input: { picture: "${picture}", caption: "", author: "${me.id}" }) { photo { id } } }`,
  );
  expect(await statusOf(`${site}/${picture}`)).toMatch(/^40[34] /);

  await loseDatabase(app);

  const stopVisits = keepVisiting(site, await photoAddress(ada));
  await changeAndGoBack(app, ada);
  expect(await stopVisits()).toEqual(['picture 200', 'webhook 204']);

  const leader = await waitFor('a leader', async () => (await healthAt(site)).leader, stepMsMax);
  await run(`docker compose kill ${leader}`);
  await ada.mutate(`mutation { updatePerson(input: { id: "${me.id}", readUpTo: "after" }) { person { id } } }`);
  expect(await run(`{ ${backUp} } 2>&1`)).not.toContain('Attention');
  await expect(run(restore)).rejects.toThrow('holds a log');
  await run('docker compose down --volumes --timeout 0 && docker image rm --no-prune my-app-node');
  await run(restore);
  await areReady(ports.map(urlAt), []);
  const restored = connect([site], { patienceMs: stepMsMax });
  await restored.signIn('ada', password);
  expect(await restored.query('{ me { isSupporter readUpTo } }')).toEqual({
    me: { isSupporter: true, readUpTo: 'after' },
  });
  expect(await statusOf(`${site}/${await photoAddress(restored)}`)).toBe(200);
  await servePagesWithTls(app);
  await run('docker compose rm --stop --force proxy n1 n2 n3 daily-backup');
}

/** Writes 45 MB, which is more than the logs keep, and deletes the volume of the database under the running nodes. */
async function loseDatabase({ run, site }: App): Promise<void> {
  const token = (await run('cut -d " " -f 2 secrets/tokens')).trim();
  const operator = connect([site], { token, patienceMs: stepMsMax });
  const essayText = (nth: number): string => `${nth} `.padEnd(250_000, 'word ');
  const ids: string[] = [];
  while (ids.length < 180) {
    const { createEssay } = await operator.mutate<{ createEssay: { essay: { id: string } } }>(
      'mutation ($text: String!) { createEssay(input: { text: $text }) { essay { id } } }',
      { text: essayText(ids.length) },
    );
    ids.push(createEssay.essay.id);
  }
  await untilOnlyArchived(site);
  await run('docker compose kill mysql && docker compose rm --force mysql && docker volume rm my-app_mysql');
  await run(restoreDatabase);
  for (const [nth, id] of ids.entries()) {
    const { node } = await operator.query<{ node: { text: string } | null }>(
      'query ($id: ID!) { node(id: $id) { ... on Essay { text } } }',
      { id },
    );
    expect(node?.text === essayText(nth), `essay ${nth}`).toBe(true);
  }
  expect(await run(doctor)).toMatch(/^ok +backup .* the archive of/m);
}

async function untilOnlyArchived(url = ''): Promise<void> {
  await expect
    .poll(() => healthAt(url), { timeout: stepMsMax, interval: 250 })
    .toMatchObject({ backup: { logs: [], archives: ['n1', 'n2', 'n3'] } });
}

async function loseRemoteDatabase({ run }: App, urls: readonly string[], ada: Client): Promise<void> {
  const backUps = 'for n in 1 2 3; do docker logs my-app-n$n-daily-backup-1 | grep "up to commit"; done';
  await waitFor('a backup on each machine', () => run(backUps), stepMsMax);
  for (let nth = 0; nth < noteCount; nth++) await ada.mutate('mutation { addNote(text: "kept") { id } }');
  await untilOnlyArchived(urls[0]);
  await run(`${mysql} -e 'drop database instaface'\n${ssh}${remoteRestoreDatabase}`);
  await areReady(urls, []);
}

async function servePagesWithTls({ folder, run }: App): Promise<void> {
  const [port] = await freePorts(1);
  const site = `https://127.0.0.1:${port}`;
  const file = join(folder, 'nginx.conf');
  writeFileSync(file, readFileSync(file, 'utf8').replace('listen 8080;', tls));
  expect(override).toContain('0.0.0.0:443');
  writeFileSync(join(folder, 'docker-compose.override.yml'), override.replace('0.0.0.0:443', `127.0.0.1:${port}`));
  await run(`mkdir secrets/tls
    openssl req -x509 -newkey rsa:2048 -nodes -subj /CN=site -addext subjectAltName=IP:127.0.0.1 -keyout secrets/tls/site.key -out secrets/tls/site.crt
    ${restartProxy}`);
  const curl = (path: string, options = ''): Promise<string> =>
    run(`curl -fsS --cacert secrets/tls/site.crt ${options} ${site}${path}`);
  await expect.poll(() => curl('/photos/1'), { timeout: stepMsMax }).toBe('my page');
  expect(await curl('/main.js', '--head')).toMatch(/^content-type: \w+\/javascript/im);
  const query = `-H 'Origin: ${site}' -H 'Content-Type: application/json' -d '{"query":"{ __typename }"}'`;
  expect(JSON.parse(await curl('/graphql', query))).toMatchObject({ data: { __typename: 'Query' } });
}

async function changeAndGoBack({ folder, ports, run }: App, ada: Client): Promise<void> {
  const urls = ports.map(urlAt);
  appendFileSync(
    join(folder, 'instaface.graphql'),
    'extend type Photo { isOld: Boolean! @default(value: false) } extend type Mutation { greet: String @access(call: ["signedIn"]) }',
  );
  appendFileSync(join(folder, 'instaface.functions.ts'), "export const greet = () => 'hello';");
  expect(await run(status + build)).toMatch(/^(mysql|mariadb): written[^]*It fits everything that is stored/m);
  // The nodes start, and later stop, with threads that share the ready port, as on a larger machine.
  await run('cp secrets/app.env .. && echo INSTAFACE_GATEWAY_THREADS=2 >> secrets/app.env');
  await run(replace.replace('n1 n2 n3 daily-backup', 'n1'));
  await areReady(urls, [warning.trim(), 'the functions of n1 differ from those of n2, n3']);
  await expect.poll(() => run(status), { timeout: stepMsMax }).toContain(warning.trim());
  await run(replace.replace('n1 n2 n3', 'n2 n3'));
  await areReady(urls, []);
  expect(await ada.mutate('mutation { greet }')).toEqual({ greet: 'hello' });
  expect(await ada.query('{ photos { nodes { isOld } } }')).toEqual({ photos: { nodes: [{ isOld: false }] } });
  await run(back);
  await run('mv ../app.env secrets');
  await areReady(urls, []);
  await expect(ada.mutate('mutation { greet }')).rejects.toThrow('Cannot query field');
}

/** Sends webhooks and loads a picture, and retries neither. The returned function ends this, and lists the distinct outcomes. */
function keepVisiting(site: string, picture: string): () => Promise<readonly string[]> {
  const outcomes = new Set<string>();
  const ending = new AbortController();
  onTestFinished(() => ending.abort());
  const pay = () => {
    const body = JSON.stringify({ event: randomUUID(), handle: 'ada' });
    const signature = createHmac('sha256', webhookSecret).update(body).digest('hex');
    return statusOf(`${site}/api/paid`, { method: 'POST', body, headers: { signature } });
  };
  const visits = Object.entries({ webhook: pay, picture: () => statusOf(`${site}/${picture}`) }).map(
    async ([kind, send]) => {
      while (!ending.signal.aborted) {
        outcomes.add(`${kind} ${await send().catch(String)}`);
        await pause(visitEveryMs);
      }
    },
  );
  return async () => {
    ending.abort();
    await Promise.all(visits);
    return [...outcomes].toSorted();
  };
}

/** Reads the whole response. A failure comes with its text. */
async function statusOf(url: string, request?: RequestInit): Promise<number | string> {
  const response = await fetch(url, request);
  const body = await response.blob();
  return response.ok ? response.status : `${response.status} ${await body.text()}`;
}

async function photoAddress(client: Client): Promise<string> {
  const { photos } = await client.query<{ photos: { nodes: { picture: string }[] } }>(
    '{ photos { nodes { picture } } }',
  );
  return photos.nodes[0]?.picture ?? expect.unreachable('there is no photo');
}

async function onThreeMachines(app: App, s3: S3Program): Promise<void> {
  const { folder, local, ports, run } = app;
  const urls = [1, 2, 3].map((last) => `http://127.0.0.${last}:${ports[0]}`);
  await run(`${mysql} -e 'drop database instaface'`);
  const format = '{{range .NetworkSettings.Networks}}{{.IPAddress}}{{end}}';
  const database = (await run(`docker inspect --format '${format}' $(docker compose ps --quiet mysql)`)).trim();
  const store = await startS3Server(s3);
  onTestFinished(store.stop);
  const settings = new Map(Object.entries(store.env));
  appendFileSync(
    join(folder, 'secrets/app.env'),
    bucket.replaceAll(/^(\w+)=.*/gm, (_, key: string) => `${key}=${settings.get(key)}`),
  );
  // This server has signed its own certificate.
  await run(folders.replace('db.example.org', database).replace('tls=on', 'tls=unverified'));
  // The engine has the image already.
  for (const [path, text] of Object.entries({ 'deploy.sh': script, 'restore.sh': restoreScript }))
    writeFileSync(join(folder, path), ssh + local(text).replace(/.*docker load\n/, ''));
  const file = join(folder, 'instaface.graphql');
  const schema = readFileSync(file, 'utf8');
  appendFileSync(
    file,
    'type Pin @entity @access(read: ["mayRead(note)"], write: ["mayUpdate(note)"]) { cover: Picture @intended(who: "everybody", may: ["download it"]) note: Note @association(type: "pins", inverse: "pinnedby") }',
  );
  const mail = 'export async function sendAccountLink({ link }) { console.log(link); }';
  appendFileSync(join(folder, 'instaface.functions.mts'), mail);
  const visitProvider = await addProvider(app);
  await run('echo INSTAFACE_RETAINED_ENTRIES=16 >> secrets/app.env');
  await run(first);
  expect(await run('docker exec my-app-n1 printenv WEBHOOK_SECRET')).toBe(`${webhookSecret}\n`);
  await areReady(urls, []);
  const ada = await signUp(urls);
  await resetPassword(ada, app);
  await loseRemoteDatabase(app, urls, ada);
  const picture = await ada.sendPicture(await photo('large'));
  for (const url of urls) await expect.poll(() => statusOf(`${url}/${picture}`), { timeout: stepMsMax }).toBe(200);
  await ada.mutate(`mutation { addOpenId(${await visitProvider(ada, nextPassword)}) }`);
  const { addNote } = await ada.mutate<{ addNote: { id: string } }>('mutation { addNote(text: "pinned") { id } }');
  await ada.mutate('mutation ($id: ID!) { createPin(input: { note: $id }) { pin { id } } }', addNote);
  writeFileSync(file, `${schema} extend type Person { city: String }`);
  await run(again);
  await areReady(urls, ['types that have stored data: Pin']);
  await run(status.replace('instaface status', 'instaface purge Pin --yes'));
  await areReady(urls, []);
  void ada.signOut();
  // One node begins the attempt, and another one takes the answer.
  const answer = await visitProvider(connect(urls.slice(2), { patienceMs: stepMsMax }));
  await ada.signInWith(`mutation { signInWithOpenId(${answer}) { ${sessionFields} } }`);
  expect(await ada.query('{ me { city notes { totalCount } } }')).toEqual({
    me: { city: null, notes: { totalCount: noteCount + 1 } },
  });
  expect(await run(`${ssh}{ ${remoteBackUp} } 2>&1`)).toMatch(/the graph of cluster .* MB\n$/);
  await run(allBack);
  await areReady(urls, []);
  await expect(ada.query('{ me { city } }')).rejects.toThrow('Cannot query field');

  await expect(run(remoteRestore)).rejects.toThrow('n1 still has its volume');
  await run(`${emptyMachines}; rm -r ../10.0.0.{1,2,3}`);
  await run(`${mysql} -e 'drop database instaface'`);
  // Nothing is stored under this prefix of the bucket.
  await run("sed -i '/^INSTAFACE_PICTURE_STORE=/s/?/-new?/' secrets/app.env");
  await run(remoteRestore);
  await areReady(urls, []);
  const restored = connect(urls, { patienceMs: stepMsMax });
  await restored.signIn('ada', nextPassword);
  expect(await restored.query('{ me { notes { totalCount } } }')).toEqual({
    me: { notes: { totalCount: noteCount + 1 } },
  });
  expect(await statusOf(`${urls[2]}/${picture}`)).toBe(200);
}

/** A folder with only the packed file, and a shell in it. */
async function newApp() {
  const parent = testFolder();
  const folder = join(parent, name);
  mkdirSync(folder);
  copyFileSync((await sharedPackage()).file, join(folder, 'instaface-0.tgz'));
  const [peerPort, readyPort, proxyPort, ...ports] = await freePorts(6);
  const own = Object.fromEntries(ports.map((port, nth) => [`N${nth + 1}_PORT`, String(port)]));
  const env = {
    ...environmentOutsideNpm,
    ...own,
    PROXY_PORT: String(proxyPort),
    SUBNET: `10.214.${process.pid % 256}`,
  };
  const local = (text: string): string =>
    text
      // One of the nodes stands for the proxy.
      .replaceAll(proxy, 'http://10.0.0.3:4000')
      .replaceAll('10.0.0.', '127.0.0.')
      .replaceAll(/(?<=[:=])4000\b/g, String(ports[0]))
      .replaceAll(/(?<=[:=])4100\b/g, String(peerPort))
      .replaceAll('=4200', `=${readyPort}`)
      .replaceAll('my-app', name);
  const run = async (commands: string): Promise<string> => {
    const running = promisify(execFile)('bash', ['--norc', '-eo', 'pipefail', '-c', local(commands)], {
      cwd: folder,
      env,
    });
    running.child.stdin?.end();
    // A build prints its errors to the standard output.
    const { stdout } = await running.catch((error: Error & { readonly stdout?: string }) => {
      throw new Error(`${error.message}${error.stdout}`);
    });
    return stdout;
  };
  onTestFinished(async () => {
    await run(`set +e; ${emptyMachines}
      docker compose down --volumes --timeout 0; docker image rm my-app{,:deployed,:previous} my-app-node{,:previous}; true`);
  }, stepMsMax);
  return { folder, local, ports, run, site: urlAt(proxyPort) };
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
  const { register, variables, visit } = await serveProvider();
  const returnTo = `${local(proxy)}/`;
  const redirectUri = `${returnTo}open-id/via/own/${returnTo.replace('://', '/')}`;
  register(redirectUri);
  const lines = Object.entries(variables('OWN')).map(([name, value]) => `${name}=${value}`);
  await run(`echo '${lines.join('\n')}' >> secrets/app.env`);
  return async (client: Client, own?: string): Promise<string> => {
    const { request } = await client.mutate<{ request: { url: string; attempt: string } }>(
      `mutation ($own: String) { request: openIdRequest(returnTo: "${returnTo}", password: $own) }`,
      { own },
    );
    const { headers } = await fetch(redirectUri + (await visit(request.url)), { redirect: 'manual' });
    return `attempt: "${request.attempt}", answer: "${new URL(headers.get('location') ?? '').search}"`;
  };
}

/** The links must lead to the proxy, and not to the node that was asked. */
async function resetPassword(ada: Client, { local, run }: App): Promise<void> {
  const codeFor = (purpose: string): Promise<string> => {
    const link = new RegExp(`${local(proxy)}/account-link/#${purpose}=([\\w-]+)`);
    const logs = (): Promise<string> => run('for n in 1 2 3; do docker logs my-app-n$n 2>&1; done');
    return waitFor('the link', async () => link.exec(await logs())?.[1] ?? null, stepMsMax);
  };
  await ada.mutate(`mutation { requestEmailConfirmation(email: "ada@example.org", password: "${password}") }`);
  await ada.mutate(`mutation { confirmEmail(code: "${await codeFor('confirm-email')}") }`);
  void ada.signOut();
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
