// Goal: `doctor` notices that sharp is missing. Method: a copy of the compiled program without its optional packages.
import { cpSync, symlinkSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { testFolder } from '#consensus/storage/testing/test-folder.ts';
import { CommandProcess } from '#tests/support/command-process.ts';
import { freePorts } from '#tests/support/free-ports.ts';
import { packagedProgram } from '#tests/support/packaged-program.ts';

test('a missing decoder is a problem until it is installed', async () => {
  const [original, copy] = [join(packagedProgram, '../..'), testFolder()];
  for (const path of ['package.json', 'dist', 'schema', 'server'])
    cpSync(join(original, path), join(copy, path), { recursive: true });
  const [port, peerPort] = await freePorts(2);
  const args = ['doctor', '--id=n1', `--port=${port}`, `--peer-port=${peerPort}`];
  const options = { program: join(copy, 'dist/instaface.js'), cwd: testFolder() };
  const doctor = async (): Promise<string> => (await new CommandProcess(args, options).ended).stdout;
  expect(await doctor()).toMatch(/^PROBLEM +pictures +decoder: .*sharp/m);
  symlinkSync(join(original, 'node_modules'), join(copy, 'node_modules'), 'junction');
  expect(await doctor()).toMatch(/^ok +pictures +decoder/m);
});
