// Goal: docs/small-server.md leads from the packed file to a safe app on one server, and from there to three machines. Method: its blocks run
// in an empty folder, against servers with systemd and Debian's Caddy, which signs its own certificate. A person uses the app over HTTPS.
import sharp from 'sharp';
import { expect, test } from 'vitest';
import { scaled } from '#consensus/collections/testing/scale.ts';
import { photo } from '#server/modules/files/testing/photos.ts';
import * as s3 from '#tests/support/services/s3-server.ts';
import { describeWithService } from '#tests/support/services/services.ts';
import { waitFor } from '#tests/support/wait.ts';
import { edit, newStarterApp, serversMissing, site, siteAddress, until } from './deployed-app.ts';
import { stepMsMax, type Machine } from './machine.ts';
import { startMariadb } from './mariadb.ts';
import { describePage, testMsMax } from './page.ts';
import { newServer, ownAddress, type Server } from './servers.ts';

const backups = '/var/lib/instaface/backups';
const secret = 'an $example # secret';
/** At full length, they are more than the cache holds. */
const fillingNotes = scaled(20_000);
/** A server with 1 GB has about 960 MiB. The rest is for the system. */
const memoryMiBMax = 800;

const isPublic = '@intended(who: "everybody", may: ["download it"])';
const schema = `
  extend type Note { body: String cover: Picture ${isPublic} attachment: File ${isPublic} }
  extend type Mutation { noteSecretLater: Boolean @access(call: ["signedIn"]) }`;

const functions = `
  export const noteSecretLater = (_, graph) => (graph.later(noteSecret, { author: graph.me.id }), true);
  export async function noteSecret({ author }, client) {
    await client.execute('mutation ($input: CreateNoteInput!) { createNote(input: $input) { __typename } }', {
      input: { author, text: process.env.WEBHOOK_SECRET },
    });
  }`;

/** Ada's client keeps its session in a file, as a browser would. */
const client = `import assert from 'node:assert/strict';
  import { existsSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
  import { connect, sessionFields } from 'instaface/client';
  const storage = {
    getItem: () => (existsSync('/run/session') ? readFileSync('/run/session', 'utf8') : null),
    setItem: (_, text) => writeFileSync('/run/session', text),
    removeItem: () => rmSync('/run/session', { force: true }),
  };
  const graph = connect(['${site}'], { storage, patienceMs: ${stepMsMax} });
  const password = 'correct horse battery';
  const report = 'A line of the report.\\n'.repeat(200_000);
  const note = (text) => graph.mutate('mutation ($text: String!) { addNote(text: $text) { id } }', { text });
  const found = (word) => \`{ notes: searchNotes(text: "\${word}") { nodes { id text attachment coverDetails(size: TINY) { url } } } }\`;`;

const signUp = `await graph.signInWith(\`mutation { signUp(input: { handle: "ada" }, password: "\${password}") { \${sessionFields} } }\`);
  const cover = await graph.sendPicture(new File([readFileSync('/run/photo')], 'photo'));
  const attachment = await graph.sendFile(new File([report], 'report.txt', { type: 'text/plain' }));
  const input = { text: 'first', author: graph.session.person.id, cover, attachment };
  await graph.mutate('mutation ($input: CreateNoteInput!) { createNote(input: $input) { __typename } }', { input });
  await graph.mutate('mutation { noteSecretLater }');
  for await (const { notes } of graph.live(found('example'))) if (notes.nodes[0]?.text === '${secret}') break;`;

const keptThings = `assert.deepEqual(await graph.query('{ me { handle } }'), { me: { handle: 'ada' } });
  await connect(['${site}']).signIn('ada', password);
  const [{ attachment, coverDetails }] = (await graph.query(found('first'))).notes.nodes;
  assert.ok((await (await fetch('${site}/' + attachment)).text()) === report);
  const part = await fetch('${site}/' + attachment, { headers: { range: 'bytes=0-9999', 'accept-encoding': 'gzip' } });
  assert.deepEqual([part.status, part.headers.get('content-encoding')], [206, null]);
  assert.equal((await fetch('${site}/' + coverDetails.url)).headers.get('content-type'), 'image/webp');`;

const fill = `let left = ${fillingNotes};
  const fields = Array.from({ length: 25 }, (_, nth) => \`n\${nth}: createNote(input: { text: "filling", body: $body, author: $author }) { __typename }\`);
  await Promise.all(Array.from({ length: 8 }, async () => {
    while ((left -= fields.length) >= 0)
      await graph.mutate(\`mutation ($body: String, $author: ID!) { \${fields} }\`, { body: String(left).padEnd(8_000, '.'), author: graph.session.person.id });
  }));
  for (let after = null, more = true; more; ) {
    const { notes } = await graph.query('query ($after: String) { notes(first: 100, after: $after) { nodes { body } pageInfo { endCursor hasNextPage } } }', { after });
    ({ endCursor: after, hasNextPage: more } = notes.pageInfo);
  }`;

/** A sign-in, a job and a large photo each need memory of their own. */
const demandingSteps = `await connect(['${site}']).signIn('ada', password);
  await graph.mutate('mutation { noteSecretLater }');
  for await (const { notes } of graph.live(found('example'))) if (notes.nodes.length === 2) break;
  const cover = await graph.sendPicture(new File([readFileSync('/run/large-photo')], 'photo'));
  const input = { text: 'large', author: graph.session.person.id, cover };
  await graph.mutate('mutation ($input: CreateNoteInput!) { createNote(input: $input) { __typename } }', { input });
  const [{ coverDetails }] = (await graph.query(found('large'))).notes.nodes;
  assert.equal((await fetch('${site}/' + coverDetails.url)).status, 200);`;

const asAda = (machine: Machine, steps: string): Promise<string> =>
  machine.run('node --input-type=module', `${client}\n${steps}\nprocess.exit();`);

const countNotes = async (machine: Machine, word: string): Promise<number> =>
  Number(await asAda(machine, `console.log((await graph.query(found('${word}'))).notes.nodes.length);`));

const services = serversMissing ?? s3.findS3Server();

describePage('docs/small-server.md', (page) => {
  const [install = '', deploy = '', status = ''] = page.takeAll('Deploy', 'sh');
  const [update = ''] = page.takeAll('Update the app', 'sh');
  const [fetchBackup = '', restore = ''] = page.takeAll('Back up and restore', 'sh');
  const [move = '', updateThree = ''] = page.takeAll('Move to three machines', 'sh');
  const [localCertificate, upstreams, settings] = [
    page.take('local_certs'),
    page.take('lb_policy'),
    page.take('INSTAFACE_PEERS'),
  ];

  /** The servers have no way to the packages of Debian, but see those of this computer. */
  async function newSite(machine: Machine): Promise<Server> {
    expect(install).toContain('apt-get install -y caddy');
    const server = await newServer(machine, siteAddress);
    await server.run('systemctl enable --now caddy');
    return server;
  }

  describeWithService('on servers', services, (store: s3.S3Program) => {
    test(
      'an app is deployed, updated, restored and moved, and keeps its people and files',
      { timeout: 2 * testMsMax },
      async () => {
        const machine = await newApp(localCertificate);
        let server = await newSite(machine);
        await machine.run(deploy);
        await trust(machine, server);
        expect(await machine.run(status)).toMatch(/n1 +leads/);
        await measure(server, 'after the start');
        await asAda(machine, `{ ${signUp} } ${keptThings}`);
        await isSafe(machine, server);
        await restarts(machine, server);
        await updates(machine, server, update);

        await nextDay(server);
        await server.run(`ls ${backups}/stored-files/*`);
        await machine.run(fetchBackup);
        await asAda(machine, 'await note("late")');
        const halfOfBackup = `head -c 9000 backup.db > half.db\n${restore.replace('backup.db', 'half.db')}`;
        await expect(machine.run(halfOfBackup)).rejects.toThrow('restore');
        await server.run('systemctl start instaface');
        expect(await countNotes(machine, 'late')).toBe(1);
        await machine.run(restore);
        expect(await countNotes(machine, 'late')).toBe(0);

        await fitsInMemory(machine, server, update);

        await server.remove();
        server = await newSite(machine);
        await machine.run(deploy.replace(/.*systemctl enable.*/, '') + restore);
        await trust(machine, server);
        await asAda(machine, `${keptThings} await note('moved');`);

        const first = await newServer(machine, '10.0.0.1');
        const others = [await newServer(machine, '10.0.0.2'), await newServer(machine, '10.0.0.3')];
        await prepareMove(machine, { store, settings, upstreams, nodes: [first, ...others] });
        machine.write('move.sh', move);
        await machine.run('bash move.sh');
        for (const nth of [1, 2, 3]) await until(machine, `curl -fs 10.0.0.${nth}:4200/health/ready`);
        await asAda(machine, keptThings);
        expect(await countNotes(machine, 'moved')).toBe(1);
        expect(await server.run('pgrep --count --uid instaface || true')).toBe('0\n');
        expect(await whileWriting(machine, 'rolling', updateThree)).toMatch(/(n\d +(leads|follows)[^]*){3}/);
        await until(first, `ls ${backups}/*Z-*.db`);
        // The first node that is repaired cannot become ready by itself.
        for (const node of [first, ...others]) await node.run('systemctl stop instaface');
        expect(await machine.run(`{ ${updateThree} } 2>&1`)).toMatch(/waits for the other nodes[^]*n\d +leads/);
        await first.powerOff();
        await asAda(machine, `await note('survived');`);
        await waitFor('Caddy to leave the lost node', () => asAda(machine, keptThings), stepMsMax);
      },
    );
  });
});

/** The app of `init`, with a page, files, a job and a secret. */
async function newApp(localCertificate: string): Promise<Machine> {
  const machine = await newStarterApp(localCertificate);
  await machine.run('cat >> instaface.graphql', schema);
  await machine.run('cat >> instaface.functions.mts', functions);
  await machine.run('cat >> secrets/app.env', `WEBHOOK_SECRET='${secret}'\nINSTAFACE_SIGN_UPS_PER_HOUR_MAX=1\n`);
  machine.write('photo', await photo('cover'));
  const large = sharp({ create: { width: 4_000, height: 3_000, channels: 3, background: 'teal' } });
  machine.write('large-photo', await large.withMetadata({ orientation: 6 }).jpeg().toBuffer());
  await machine.run('mv photo large-photo /run');
  return machine;
}

/** Lets the programs of the test trust the certificate of this Caddy, and waits until the app answers. */
async function trust(machine: Machine, server: Server): Promise<void> {
  const certificate = await until(server, 'cat /var/lib/caddy/.local/share/caddy/pki/authorities/local/root.crt');
  await machine.run('cat > /run/root.crt', certificate);
  Object.assign(machine.env, { CURL_CA_BUNDLE: '/run/root.crt', NODE_EXTRA_CA_CERTS: '/run/root.crt' });
  await until(machine, `curl -fsS ${site}/health/ready`);
}

async function isSafe(machine: Machine, server: Server): Promise<void> {
  const unfinished = machine.start(
    'openssl s_client -quiet -connect app.example.org:443 || true',
    'GET / HTTP/1.1\r\n',
  );
  await unfinished.prints('verify return');
  const listening = await server.run("ss -Hltn | awk '{ print $4 }' | sort");
  expect(listening.trim().split('\n').toSorted()).toEqual([
    '*:443',
    '*:80',
    '127.0.0.1:4000',
    '127.0.0.1:4100',
    '127.0.0.1:4200',
  ]);
  expect(await machine.run("curl -s -w '%{redirect_url}' http://app.example.org/a")).toBe(`${site}/a`);
  expect(await machine.run(`curl -si ${site}/`)).toMatch(/^strict-transport-security: [^]*first page$/m);
  expect(await machine.run(`curl -sH 'accept-encoding: gzip' ${site}/large.js | gunzip | wc -l`)).toBe('99999\n');
  expect(await server.run('systemctl show --property MemoryMax caddy')).toMatch(/=\d+/);
  for (const path of ['metrics', 'secrets/tokens.txt', 'small-server/node.env'])
    expect(await machine.run(`curl -s -o /dev/null -w '%{http_code}' ${site}/${path}`), path).toMatch(/^40[134]$/);
  const stranger = { url: site };
  expect(JSON.stringify(await machine.ask('{ notes { nodes { text } } }', {}, stranger))).not.toContain('first');
  await expect(machine.data('mutation { noteSecretLater }', {}, stranger)).rejects.toThrow('FORBIDDEN');

  // Ada has used the one sign-up of her address. The node tells clients apart by the address that Caddy has seen.
  const query = 'mutation { signUp(input: { handle: "bob" }, password: "correct horse battery") { token } }';
  const signUpWith = (option: string) =>
    machine.run(`curl -sS ${option} --json @- ${site}/graphql`, JSON.stringify({ query }));
  expect(await signUpWith("-H 'x-forwarded-for: 10.0.0.77'")).toContain('RATE_LIMITED');
  await machine.run('ip address add 10.0.0.77/24 dev hub');
  expect(await signUpWith('--interface 10.0.0.77')).toContain('"token":');

  const events = machine.start(
    `curl -sSN --compressed -H 'accept: text/event-stream' --json @- ${site}/graphql`,
    JSON.stringify({ query: `query @live { ${'x'.repeat(1_000)}: people { totalCount } }` }),
  );
  await events.prints('"totalCount":2');
  await events.stop();

  const may = async (user: string, what: string) =>
    (await server.run(`runuser -u ${user} -- test ${what} && echo yes || true`)) !== '';
  for (const path of ['/opt/instaface/app/secrets/tokens', '/var/lib/instaface/data/graph.db', backups])
    expect([await may('instaface', `-r ${path}`), await may('caddy', `-r ${path}`)], path).toEqual([true, false]);
  expect(await may('instaface', '-w /opt/instaface/app/instaface.functions.mts')).toBe(false);
  expect(await server.run('ls /opt/instaface/app/secrets | xargs')).toBe(
    'app.env cluster-secret database-password tokens\n',
  );
  expect(await server.run('systemd-analyze verify /etc/systemd/system/instaface*.service 2>&1')).toBe('');
  expect(await server.run('journalctl --unit instaface')).toContain('"operationsPerSecondMax":1000');

  // Caddy itself refuses long headers, and ends a request whose headers never end.
  const long = await machine.run(`curl -si --http1.1 -H 'x-long: ${'x'.repeat(30_000)}' ${site}/`);
  expect([long.split(' ')[1], /strict-transport-security/i.test(long)]).toEqual(['431', false]);
  await unfinished.succeeds();
}

async function restarts(machine: Machine, server: Server): Promise<void> {
  await asAda(machine, 'await note("acknowledged")');
  await server.run('for unit in caddy instaface-backup instaface; do systemctl kill --signal KILL $unit; done');
  await asAda(machine, 'await note("acknowledged")');
  await until(server, 'systemctl is-active instaface-backup');
  await server.powerOff();
  await server.powerOn();
  expect(await countNotes(machine, 'acknowledged')).toBe(2);
  await until(server, 'systemctl is-active instaface-backup');
}

async function updates(machine: Machine, server: Server, update: string): Promise<void> {
  const nodePid = () => server.run('systemctl show --property MainPID instaface');
  const before = await nodePid();
  const refuses = async (file: string, change: string, message: string | RegExp): Promise<void> => {
    const text = machine.read(file);
    await expect(machine.run(`${change} ${file}\n${update}`)).rejects.toThrow(message);
    machine.write(file, text);
  };
  await refuses('instaface.graphql', "sed -i 's/author/writer/g'", 'contradicts what is stored');
  await refuses('secrets/app.env', 'echo INSTAFACE_LOG_LEVEL=loud >>', /INSTAFACE_LOG_LEVEL.*loud/);
  await refuses('secrets/app.env', 'echo KEY: private >>', /line \d+: it is left out/);
  await refuses('small-server/Caddyfile', "sed -i 's|^app.example.org {|&\\ntls /no.crt /no.key|'", 'open /no.crt');
  expect(await nodePid()).toBe(before);
  expect(await server.run('systemctl is-active instaface-backup')).toBe('active\n');

  // Only systemd sets this variable, so the checks pass.
  const failsInService = `echo 'if (process.env.INVOCATION_ID) throw new Error("no");' >>`;
  await refuses('instaface.functions.mts', failsInService, /\nThe former version starts again/);
  expect(await countNotes(machine, 'acknowledged')).toBe(2);

  await machine.run(`mkdir -p private lib/secrets && touch private/notes lib/secrets/code.js lib/copy.db dump
    printf 'private/\\n/dump\\n' >> .dockerignore`);
  await machine.run(`echo 'extend type Person { city: String }' >> instaface.graphql
    printf 'second page' > page.html
    echo operate $(openssl rand -hex 16) > secrets/tokens`);
  await whileWriting(machine, 'updating', update);
  await asAda(machine, `assert.deepEqual(await graph.query('{ me { city } }'), { me: { city: null } });`);
  const sent = 'cd /opt/instaface/app && ls -d private dump lib/* lib/*/* 2>/dev/null | xargs || true';
  expect(await server.run(sent)).toBe('lib/secrets lib/secrets/code.js\n');

  // A page waits for the node. Other requests fail, and Caddy does not log their queries.
  await server.run('systemctl stop instaface');
  const waiting = machine.start(`curl -fsS ${site}/`);
  const failing = machine.start(`curl -s -w '%{http_code}' -d x '${site}/api/hook?signature=private'`);
  await server.run('systemctl start instaface');
  expect([await waiting.succeeds(), await failing.succeeds()]).toEqual(['second page', '502']);
  const log = await server.run('journalctl --unit caddy');
  expect([log.includes('http.log.error'), log.includes('signature=')]).toEqual([true, false]);
}

/** Ada writes notes while the command runs. None may fail, or take effect twice. Returns the output of the command. */
async function whileWriting(machine: Machine, word: string, command: string): Promise<string> {
  const steps = `let count = 0;
    for (; !existsSync('/run/${word}'); count++) {
      await note('${word}');
      if (count === 0) console.log('began');
      await new Promise((resolve) => setTimeout(resolve, 100));
    }
    const { notes } = await graph.query('{ notes: searchNotes(text: "${word}") { totalCount } }');
    assert.equal(notes.totalCount, count);`;
  const writer = machine.start('node --input-type=module', `${client}\n${steps}\nprocess.exit();`);
  await writer.prints('began\n');
  const output = await machine.run(`${command}\ntouch /run/${word}`);
  await writer.succeeds();
  return output;
}

/** Makes the daily backups look old, and waits for the next one. */
async function nextDay(server: Server): Promise<void> {
  await until(server, `ls ${backups}/*Z-*.db`);
  await server.run(`cd ${backups} && for file in *Z-*.db; do mv $file 2000\${file#????}; done`);
  await until(server, `ls ${backups}/*Z-*.db | grep -v /2000-`);
}

async function fitsInMemory(machine: Machine, server: Server, update: string): Promise<void> {
  const during = async (what: string, work: () => Promise<unknown>): Promise<void> => {
    // PSS counts the pages that processes share only once.
    const samples = machine.start(
      `ssh root@${siteAddress} bash`,
      `rm -f /run/measured
      until [ -e /run/measured ]; do
        pgrep --uid instaface,caddy | sed 's|.*|/proc/&/smaps_rollup|' | xargs cat | awk '$1 == "Pss:" { sum += $2 } END { print sum }'
        sleep 0.1
      done`,
    );
    await samples.prints(/^\d+$/m);
    await work();
    await server.run('touch /run/measured');
    const peak = Math.round(Math.max(...(await samples.succeeds()).split('\n').map(Number)) / 1_024);
    console.log(`${what}, all processes: at most ${peak} MiB`);
    expect.soft(peak, what).toBeLessThan(memoryMiBMax);
  };
  await during('with a small graph', () => asAda(machine, keptThings));
  await during(`while ${fillingNotes} notes are written and read`, () => asAda(machine, fill));
  await during('during their backup', () => nextDay(server));
  expect(await measure(server, `after ${fillingNotes} notes and their backup`)).toBeLessThan(memoryMiBMax);
  await during('during a sign-in, a job and a large photo', () => asAda(machine, demandingSteps));
  await during('during an update', () => machine.run(update));
}

/** Prints the resident memory of each service, and returns the sum of the peaks of all their processes, in MiB. */
async function measure(server: Server, when: string): Promise<number> {
  let sum = 0;
  for (const unit of ['instaface', 'instaface-backup', 'caddy']) {
    const text = await server.run(
      `sed 's|.*|/proc/&/status|' /sys/fs/cgroup/system.slice/${unit}.service/cgroup.procs | xargs cat`,
    );
    const mebibytes = (name: string) =>
      [...text.matchAll(new RegExp(`^${name}:\\s+(\\d+)`, 'gm'))].map(([, size]) => Math.round(Number(size) / 1_024));
    const peaks = mebibytes('VmHWM');
    expect(peaks, unit).not.toEqual([]);
    console.log(`${when}, ${unit}: ${mebibytes('VmRSS').join(' + ')} MiB, at most ${peaks.join(' + ')} MiB`);
    for (const peak of peaks) sum += peak;
  }
  return sum;
}

interface Move {
  readonly store: s3.S3Program;
  readonly settings: string;
  readonly upstreams: string;
  readonly nodes: readonly Server[];
}

/** Starts a database with TLS and a bucket on the reader's machine, and edits the files of the app. */
async function prepareMove(machine: Machine, { store, settings, upstreams, nodes }: Move): Promise<void> {
  const ports = s3.portFlags.map((_, nth) => 9_000 + nth);
  await machine.run('mkdir /run/s3 && cat > /run/s3/s3.json', s3.s3Identities);
  // SeaweedFS leaves sockets in /tmp.
  const weed = s3.s3Command(store.program, { folder: '/run/s3', ports, host: ownAddress }).join(' ');
  machine.start(`cd /run/s3 && unshare --mount sh -ec 'mount -t tmpfs none /tmp; exec ${weed}'`);
  const certificate = await machine.run(`openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:prime256v1 -nodes \\
    -subj /CN=db -addext subjectAltName=DNS:db.example.org -keyout /run/db.key | tee /run/db.crt`);
  await startMariadb(machine, '--ssl-cert=/run/db.crt --ssl-key=/run/db.key');
  const password = machine.read('secrets/database-password').trim();
  await machine.run(
    'mysql',
    `create user instaface identified by '${password}'; grant all on instaface.* to instaface`,
  );
  for (const node of nodes) await node.run(`echo '${certificate}' > /etc/db.crt`);

  const endpoint = `http://${ownAddress}:${ports[0]}`;
  const put = `curl -fsS -X PUT --aws-sigv4 aws:amz:eu-west-1:s3 -u ${s3.accessKey}:${s3.secretKey} -H 'x-amz-content-sha256: UNSIGNED-PAYLOAD'`;
  await until(
    machine,
    `${put} ${endpoint}/${s3.bucket} || true; ${put} -d ${'x'.repeat(10_000)} ${endpoint}/${s3.bucket}/ready`,
  );
  const own = settings
    .replace('?region', `?endpoint=${endpoint}&region`)
    .replace('…', s3.accessKey)
    .replace('…', s3.secretKey);
  await machine.run('cat >> secrets/app.env', `${own}NODE_EXTRA_CA_CERTS=/etc/db.crt\n`);
  edit(machine, 'small-server/Caddyfile', /^\s*to .*\n/m, upstreams);
}
