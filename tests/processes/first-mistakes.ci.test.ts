// Goal: the script `start` of a new app takes secrets and Vite's page, explains another origin, and stops with npm.
// Method: `init` in an empty folder, with the command of this clone.
import { execFileSync, spawn } from 'node:child_process';
import { once } from 'node:events';
import { appendFileSync, mkdirSync, writeFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { describeOn } from '#consensus/storage/testing/requirements.ts';
import { testFolder } from '#consensus/storage/testing/test-folder.ts';
import { freePorts } from '#tests/support/free-ports.ts';
import { waitFor } from '#tests/support/wait.ts';

const boundMs = 90_000;

function newApp(): string {
  const cwd = testFolder();
  const [bin, launcher] = [join(cwd, 'node_modules/.bin'), resolve(import.meta.dirname, '../../server/instaface.mjs')];
  mkdirSync(bin, { recursive: true });
  writeFileSync(join(bin, 'instaface'), `#!/bin/sh\nexec node "${launcher}" "$@"\n`, { mode: 0o755 });
  execFileSync(join(bin, 'instaface'), ['init'], { cwd, env: { ...process.env, INIT_CWD: cwd } });
  appendFileSync(join(cwd, 'secrets/development.env'), 'PAYMENT_SECRET=example\n');
  appendFileSync(
    join(cwd, 'instaface.functions.mts'),
    "if (process.env.PAYMENT_SECRET !== 'example') throw new Error('no secret');\n",
  );
  return cwd;
}

describeOn('Unix', 'the script `start` of a new app', () => {
  test.each(['0', '1'])('with %s gateway threads', { timeout: 3 * boundMs }, async (threads) => {
    const [port, peerPort] = await freePorts(2);
    const words = `start -- --nodes 1 --port ${port} --peer-port ${peerPort}`.split(' ');
    const npm = spawn('npm', words, {
      cwd: newApp(),
      detached: true,
      env: { ...process.env, INSTAFACE_GATEWAY_THREADS: threads },
    });
    let [output, isClosed] = ['', false];
    for (const stream of [npm.stdout, npm.stderr]) stream.on('data', (text: Buffer) => (output += text.toString()));
    const closed = once(npm, 'close').then(() => (isClosed = true));
    onTestFinished(async () => {
      if (!isClosed && npm.pid !== undefined) process.kill(-npm.pid, 'SIGTERM');
      await closed;
    });
    await waitFor('the start', () => /^ready$/m.test(output) || isClosed, boundMs);
    expect(output).toMatch(/^ready$/m);

    const preflight = async (origin: string): Promise<number> =>
      (await fetch(`http://127.0.0.1:${port}/graphql`, { method: 'OPTIONS', headers: { origin } })).status;
    expect(await preflight('http://localhost:5173')).toBe(204);
    expect(await preflight('http://127.0.0.1:5173')).toBe(204);
    expect(await preflight('http://localhost:5174')).toBe(403);
    await waitFor('the advice', () => /localhost:5174 .* --allowed-origins/.test(output), boundMs);

    npm.kill('SIGTERM');
    await waitFor('the end of `up`', () => isClosed, boundMs);
    await expect(preflight('http://localhost:5173')).rejects.toThrow('fetch failed');
  });
});
