// What a reader needs to try one of the example apps.
import { execFileSync } from 'node:child_process';
import { chmodSync, cpSync } from 'node:fs';
import { dirname, join } from 'node:path';
import type { Browser } from 'playwright-core';
import { onTestFinished } from 'vitest';
import { findChromium, launch } from '#tests/e2e/chromium.ts';
import { environmentOutsideNpm, sharedPackage } from '#tests/support/installed-package.ts';
import { newMachine, type Machine } from './machine.ts';
import type { Page } from './page.ts';

/** Copies the app out of the package, and installs it as its README says. */
export async function machineWithApp(name: string, readme: Page): Promise<Machine> {
  const machine = await newMachine({ installed: false });
  const { file, app } = await sharedPackage();
  cpSync(join(app, 'node_modules', 'instaface', 'docs', name), machine.folder, { recursive: true });
  readme.split('npm install');
  readme.notRun('every test of the manual uses its result', 'npm pack');
  execFileSync('bash', ['-c', readme.take('npm install', { '/path/to/clone': dirname(file) })], {
    cwd: machine.folder,
    env: environmentOutsideNpm,
    stdio: ['ignore', 'pipe', 'pipe'],
  });
  return machine;
}

/** The browser needs only the network of the machine. Playwright talks to it over pipes. */
export async function browserOn(machine: Machine): Promise<Browser> {
  const chromium = findChromium();
  if (chromium.kind === 'none') throw new Error(chromium.reason);
  const program = join(machine.folder, 'chromium');
  machine.write('chromium', `#!/bin/sh\nexec nsenter ${machine.enter[0]} ${chromium.program} "$@"\n`);
  chmodSync(program, 0o755);
  const browser = await launch({ ...chromium, program });
  onTestFinished(() => browser.close());
  return browser;
}
