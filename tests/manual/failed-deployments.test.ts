// Goal: whatever goes wrong in a deployment, the former version runs afterwards, and the message names the cause. Method: an app is deployed to
// servers with systemd and Caddy. Each version has a page of its own, which a visitor asks for.
import { execFileSync } from 'node:child_process';
import { cpSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, test } from 'vitest';
import { testFolder } from '#consensus/storage/testing/test-folder.ts';
import { describeWithService } from '#tests/support/services/services.ts';
import { formerRelease, readFixture } from '#tests/support/stored-data/data-fixture.ts';
import { installPackage, npm } from '#tests/support/installed-package.ts';
import { unpackProgram } from '#tests/support/stored-data/program-copy.ts';
import { edit, newStarterApp, prepareServerFiles, serversMissing, site, siteAddress, until } from './deployed-app.ts';
import { root } from './examples.ts';
import type { Machine, Terminal } from './machine.ts';
import { namespaces, testMsMax } from './page.ts';
import { newServer, type Server } from './servers.ts';

const localCertificate = 'local_certs\nskip_install_trust\n';
const deploy = 'bash small-server/deploy.sh root@app.example.org';
const nodeUnit = 'small-server/instaface.service';
const secret = 'sesame-0123456789';
/** Only systemd sets this variable, so the checks pass. */
const failInService = `echo 'if (process.env.INVOCATION_ID) throw new Error("no " + process.env.KEY);' >> instaface.functions.mts`;
const systemFiles = 'cat /etc/systemd/system/instaface{,-backup}.service /etc/caddy/Caddyfile';

class Site {
  readonly machine: Machine;
  readonly server: Server;

  constructor(machine: Machine, server: Server) {
    this.machine = machine;
    this.server = server;
  }

  /** Deploys a copy of the app with these changes and the page `changed`. */
  start(changes: string, command = deploy): Terminal {
    return this.machine.start(`copy=$(mktemp -d /run/copy.XXXX)
      trap 'rm -rf $copy' EXIT
      tar -c --exclude ./node_modules . | tar -x -C $copy && ln -s $PWD/node_modules $copy && cd $copy
      printf changed > page.html
      ${changes}
      ${command}`);
  }

  /** Expects that a deployment fails, and that everything is as before. Returns its messages. */
  async refuses(changes: string, cause: RegExp, command = deploy): Promise<string> {
    const [page, files] = [await this.page(), await this.server.run(systemFiles)];
    const deployment = this.start(changes, command);
    await expect(deployment.succeeds(), changes).rejects.toThrow('has ended with 1');
    expect(deployment.stderr, changes).toMatch(cause);
    expect(deployment.stdout + deployment.stderr).not.toContain(secret);
    expect([await this.page(), await this.server.run(systemFiles)], changes).toEqual([page, files]);
    await this.settles();
    return deployment.stderr;
  }

  page(): Promise<string> {
    return this.machine.run(`curl -fksS ${site}/`);
  }

  nodePid(): Promise<string> {
    return this.server.run('systemctl show --property MainPID --value instaface');
  }

  /** Waits until all services run, and nothing is left of a deployment. */
  async settles(): Promise<void> {
    await until(this.server, `test "$(ls /opt/instaface | grep -v lock)" = app`);
    await until(this.server, 'for unit in instaface instaface-backup caddy; do systemctl is-active $unit; done');
    await until(this.machine, `curl -fks ${site}/health/ready`);
  }

  /** Waits until the node of an unfinished deployment serves. */
  async isOnTrial(): Promise<void> {
    await until(this.server, 'curl -fs 127.0.0.1:4000 | grep changed && test -d /opt/instaface/switch');
  }
}

async function newSite(prepare: (machine: Machine) => Promise<unknown> = async () => {}): Promise<Site> {
  const machine = await newStarterApp(localCertificate);
  await machine.run(`echo KEY=${secret} >> secrets/app.env`);
  await prepare(machine);
  const app = new Site(machine, await newServer(machine, siteAddress));
  await app.server.run('systemctl enable --now caddy');
  await machine.run(`${deploy} && ssh root@app.example.org systemctl enable --now instaface`);
  await app.settles();
  return app;
}

describeWithService('failed deployments', serversMissing ?? namespaces, () => {
  describe('on servers', { timeout: 2 * testMsMax }, () => {
    test('the node gets each setting as the reader of the product reads it, and the journal gets none', async () => {
      const lines = [`export A='${secret} $HOME # x'`, 'B="two\nlines \\"é\\""', 'C=a#b\\c$d # a comment', '9D=1'];
      const text = Buffer.from(`\uFEFF${lines.join('\n')}\n`.replaceAll('\n', '\r\n'), 'utf16le');
      const app = await newSite(async (machine) => machine.write('secrets/app.env', text));
      const { server } = app;
      await server.run(`echo 'export E=${secret}' > /etc/instaface.env && echo ${secret} >> /etc/instaface.env
        systemctl restart instaface`);
      await until(server, 'instaface status | grep leads');
      const variables = (await server.run(`cat /proc/${(await app.nodePid()).trim()}/environ`)).split('\0');
      const wanted = [`A=${secret} $HOME # x`, 'B=two\nlines "é"', 'C=a#b\\c$d', '9D=1', `E=${secret}`];
      expect(variables).toEqual(expect.arrayContaining([...wanted, 'MALLOC_ARENA_MAX=2']));
      const journal = await server.run('journalctl --all');
      expect(journal).toContain('/etc/instaface.env, line 2: it is left out');
      expect(journal).not.toContain(secret);
    });

    test('a version that can be refused early never stops the node', async () => {
      const app = await newSite();
      const before = await app.nodePid();
      await app.refuses(`printf 'NAME=caf\\351' >> secrets/app.env`, /app.env, line 3: .* not in UTF-8/);
      await app.refuses(`printf "INSTAFACE_LOG_LEVEL='info\\nB=${secret}'" >> secrets/app.env`, /spans several lines/);
      await app.refuses(`npm pkg set scripts.build=false`, /`npm run build` has failed/);
      await app.refuses(failInService.replace('INVOCATION_ID', 'KEY'), /no \[secret\][^]*`instaface check` refuses/);
      await app.refuses(`sed -i 's/^ExecStart=/#&/' ${nodeUnit}`, /no ExecStart[^]*systemd refuses instaface.service/);
      await app.refuses(`echo ':4000 {\n}' >> small-server/Caddyfile`, /already in use[^]*Caddy does not start/);
      await app.server.run('echo INSTAFACE_TICK_MS=never > /etc/instaface.env');
      await app.refuses('', /INSTAFACE_TICK_MS is "never"[^]*`instaface doctor` refuses/);
      await app.server.run(': > /etc/instaface.env');
      const cutShort = `mkdir bin && printf '#!/bin/sh\\nhead -c 5120000 | %s "$@"' $(which ssh) > bin/ssh && chmod +x bin/ssh`;
      await app.refuses(`${cutShort} && PATH=$PWD/bin:$PATH`, /has not arrived whole/);
      expect(await app.nodePid()).toBe(before);
    });

    test('a version without its page or its data is refused, and a link may lead to a path of the server', async () => {
      const app = await newSite((machine) => machine.run('ln -s /only/on/the/server link'));
      expect(await app.server.run('readlink /opt/instaface/app/link')).toContain('/only/on/the/server');
      const before = await app.nodePid();
      await app.refuses(
        `npm pkg set scripts.build='rm -rf web/dist && mkdir -p web/dist'`,
        /web\/dist has no index.html/,
      );
      expect(await app.nodePid()).toBe(before);
      await app.refuses(
        `sed -i 's|instaface/data/|instaface/archive/other/|' small-server/node.env`,
        /another graph.*DATABASE_URL[^]*It is ready/,
      );
    });

    test('a version that fails after its start is replaced by the former one', async () => {
      const app = await newSite();
      const startWith = (program: string) => `sed -i 's|^ExecStart=.*|ExecStart=${program}|' ${nodeUnit}`;
      const alsoCaddy = `echo '# changed' >> small-server/Caddyfile`;
      await app.refuses(
        `${failInService}; ${alsoCaddy}`,
        /no \[secret\][^]*ended before[^]*again\.\n[.\n]*It is ready/,
      );
      await app.refuses(startWith('/no/node'), /\/no\/node[^]*ended before it became ready/);
      await app.refuses(startWith('/bin/sleep infinity'), /not ready after \d+ s: it does not/, `${deploy} --wait 30`);
      await app.refuses(
        `sed -i 's/backups/nowhere/' small-server/instaface-backup.service`,
        /needs an existing folder[^]*no longer runs/,
      );
      await app.refuses(`sed -i 's/:4200/:4300/' small-server/Caddyfile`, /Caddy no longer leads from https:/);
      const crashing = app.refuses('', /status=9\/KILL[^]*The node has ended/);
      await app.isOnTrial();
      await app.server.run('systemctl kill --signal KILL instaface');
      await crashing;
    });

    test('an interrupted deployment is rolled back by the server itself', async () => {
      const app = await newSite();
      const { machine, server } = app;
      const interruptions: Record<string, (deployment: Terminal) => Promise<unknown>> = {
        'Ctrl-C': (deployment) => deployment.stop(),
        'a killed installer': () => server.run(`kill -9 $(pgrep -f '^/opt/.*small-server.js install')`),
        'a lost connection': () => machine.run('kill $(cat /run/relay)'),
        'a loss of power': () => server.powerOff().then(() => server.powerOn()),
      };
      // Like the real one, this ssh leaves the remote command with nothing but a closed output.
      const relayed = `mkdir bin && cat > bin/ssh <<END && chmod +x bin/ssh && PATH=$PWD/bin:$PATH
#!/bin/bash
$(which ssh) "\\$@" 2>&1 | sh -c 'echo \\$\\$ > /run/relay; exec cat' || exit 255
exit 1
END`;
      for (const [name, interrupt] of Object.entries(interruptions)) {
        const deployment = app.start(`mkdir -p /run/private && export TMPDIR=/run/private\n${relayed}`);
        await app.isOnTrial();
        await interrupt(deployment);
        await expect(deployment.succeeds(), name).rejects.toThrow('has ended');
        await app.settles();
        expect(await app.page(), name).toBe('first page');
      }
      expect(await machine.run('ls /run/private')).not.toContain('instaface-deploy');

      const checking = app.start(
        `echo 'await new Promise(() => setInterval(() => {}, 100));' >> instaface.functions.mts`,
      );
      await until(server, `pgrep -f 'instaface.js [c]heck'`);
      await checking.stop();
      await app.settles();
    });

    test('the new version stays if the former one refuses what it has stored', async () => {
      const type =
        'type Post @entity @access(read: ["everybody"], where: { state: { eq: OPEN } }) { state: State! @index }';
      const types = `${type}\nenum State { OPEN CLOSED }\n`;
      const app = await newSite((machine) => machine.run('cat >> instaface.graphql', types));
      const deployment = app.start(
        `sed -i 's/CLOSED/& DRAFT/' instaface.graphql && sed -i 's/:4200/:4300/' small-server/Caddyfile`,
      );
      await app.isOnTrial();
      const token = app.machine.read('secrets/tokens').trim().split(' ')[1];
      const body = JSON.stringify({ query: 'mutation { createPost(input: { state: DRAFT }) { __typename } }' });
      const post = `curl -s 127.0.0.1:4000/graphql -H 'authorization: Bearer ${token}' --json '${body}'`;
      await until(app.server, `${post} | grep PostPayload`);
      await expect(deployment.succeeds()).rejects.toThrow(/refuses what the new one has stored[^]*It is ready/);
      await app.settles();
      expect(await app.page()).toBe('changed');
    });

    test('a full disk refuses a release, and does not keep the former one from returning', async () => {
      const app = await newSite();
      await app.server.run(`systemctl stop instaface && mv /opt/instaface /opt/copy && mkdir /opt/instaface
        mount -t tmpfs -o size=1g none /opt/instaface && cp -a /opt/copy/. /opt/instaface && systemctl start instaface`);
      await app.settles();
      const fill = 'cat /dev/zero > /opt/instaface/app/filler || true';
      const filling = app.refuses('', /The node has ended[^]*It is ready/);
      await app.isOnTrial();
      await app.server.run(`${fill}\nsystemctl kill --signal KILL instaface`);
      await filling;
      await app.server.run(fill);
      await app.refuses('', /The disk is too full: \/opt\/instaface has 0 MiB free/);
    });

    test('a broken version can be repaired, and two deployments at once take turns', async () => {
      const app = await newSite();
      await app.server.run(`cd /opt/instaface/app && ${failInService} && systemctl restart instaface`);
      await until(app.server, 'test $(systemctl show --property NRestarts --value instaface) != 0');
      await expect(app.start(failInService).succeeds()).rejects.toThrow('it was not ready before either');
      const first = app.start('');
      await app.isOnTrial();
      // The first one waits, so the second arrives in time on any machine.
      const installer = await app.server.run(`pgrep -f '^/opt/.*small-server.js install'`);
      await app.server.run(`kill -STOP ${installer}`);
      const second = app.start('printf second > page.html');
      await second.prints('Waiting for another deployment');
      await app.server.run(`kill -CONT ${installer}`);
      await Promise.all([first.succeeds(), second.succeeds()]);
      await app.settles();
      expect(await app.page()).toBe('second');
    });

    test('if one of several servers fails, all run the former version', async () => {
      const app = await newSite();
      const other = await newServer(app.machine, '10.0.0.1');
      await app.machine.run('instaface deploy root@10.0.0.1 && ssh root@10.0.0.1 systemctl enable --now instaface');
      await until(other, 'curl -fs 127.0.0.1:4200');
      const before = await app.nodePid();
      await app.refuses('', /root@10.0.0.2 cannot be reached.\nNo server was changed/, `${deploy} root@10.0.0.2`);
      expect(await app.nodePid()).toBe(before);

      const both = `${deploy} root@10.0.0.1`;
      await other.run('echo FAILS=1 > /etc/instaface.env');
      const failing = failInService.replace('INVOCATION_ID', 'INVOCATION_ID && process.env.FAILS');
      const changes = `${failing}; echo '# changed' | tee -a ${nodeUnit} >> small-server/Caddyfile`;
      await app.refuses(changes, /The node is ready[^]*The deployment has failed on root@10.0.0.1/, both);
      const state = 'curl -fs 127.0.0.1:4200 && ls /opt/instaface';
      expect(await other.run(state)).toBe('first pageapp\nlock\n');
      await app.start('', both).succeeds();
      for (const server of [app.server, other]) expect(await server.run(state)).toBe('changedapp\nlock\n');
    });

    test('the files and the package of 0.9.0 work before and after the new ones', async () => {
      const app = await newSite(async (machine) => {
        packFormerRelease(join(machine.folder, 'instaface-0.9.0.tgz'));
        await machine.run('mv small-server /run/new-files && cp instaface.graphql /run/new.graphql');
        // The schema of 0.9.0 states this.
        edit(machine, 'instaface.graphql', / @accounts @noSocial/, ' @strict$&');
        await useFormerFiles(machine);
        await machine.run('npm install ./instaface-0.9.0.tgz');
      });
      const { machine, server } = app;
      const runs = async (version: string, command = deploy): Promise<void> => {
        await machine.run(`printf '${command} ${version}' > page.html && ${command}`);
        await app.settles();
        expect(await app.page()).toBe(`${command} ${version}`);
        expect(await server.run('instaface --version && instaface status')).toMatch(
          new RegExp(`^${version}\n[^]*leads`),
        );
      };
      const version = (await machine.run(`tar -xOf instaface-0.tgz package/package.json | jq -r .version`)).trim();
      const command = 'npx instaface deploy root@app.example.org';

      await machine.run('npm install ./instaface-0.tgz');
      await app.refuses(failInService, /It is ready/, command);
      expect(await server.run('instaface --version')).toBe('0.9.0\n');
      await runs(version);
      await machine.run(`echo 'export OTHER=${secret}' >> secrets/app.env`);
      await runs(version, command);
      expect(await server.run('journalctl --all')).not.toContain(`OTHER=${secret}`);
      await machine.run('mv instaface.graphql /run/old.graphql && cp /run/new.graphql instaface.graphql');
      await machine.run(`sed -i '$d' secrets/app.env && mv small-server /run/old-files && npx instaface init`);
      prepareServerFiles(machine, localCertificate);
      expect(await machine.run('diff -r small-server /run/new-files')).toBe('');
      await runs(version);

      await machine.run('mv /run/old.graphql instaface.graphql');
      await machine.run('rm -r small-server && mv /run/old-files small-server && npm install ./instaface-0.9.0.tgz');
      await runs('0.9.0');
      await server.powerOff();
      await server.powerOn();
      await app.settles();
    });
  });
});

async function useFormerFiles(machine: Machine): Promise<void> {
  await machine.run(`cp -r ${join(root, 'tests/fixtures/small-server-0.9.0')} small-server`);
  prepareServerFiles(machine, localCertificate);
}

/** Builds the program of 0.9.0 from its sources, and packs it without the console. */
function packFormerRelease(file: string): void {
  const { folder } = unpackProgram(readFixture(formerRelease).program);
  // The archive lacks these. Only fault tests load the second.
  for (const path of ['tsconfig.base.json', 'consensus/storage/testing'])
    cpSync(join(root, path), join(folder, path), { recursive: true });
  // Node 26 never loads this file, and its package is not installed.
  writeFileSync(join(folder, 'server/modules/accounts/argon2-thread.ts'), '');
  const build = `await (await import('./server/build/build-parts.ts')).buildProgram('dist');`;
  execFileSync(process.execPath, ['--input-type=module', '--eval', build], { cwd: folder });
  execFileSync('tar', ['-czf', file, '--exclude=./node_modules', '--transform=s/^\\./package/', '.'], { cwd: folder });
  // The machine has no network, so npm's cache must have the Node that this release brings. With a lock file, npm asks for it in another way.
  const app = testFolder();
  installPackage(app, file);
  npm(app, 'ci', '--no-fund');
}
