import { spawn } from 'node:child_process';
import { mkdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join, relative } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { programFolder } from '#server/config/program-folder.ts';

test('of several processes one builds, and only after a change', async () => {
  const folder = join(programFolder, '.cache', `build-test-${process.pid}`);
  onTestFinished(() => rmSync(folder, { recursive: true, force: true }));
  for (const name of ['sources', 'output']) mkdirSync(join(folder, name), { recursive: true });
  const [source, journal] = [join(folder, 'sources', 'a.ts'), join(folder, 'journal')];
  const path = relative(programFolder, folder);
  writeFileSync(
    join(folder, 'program.ts'),
    `import { appendFileSync } from 'node:fs';
    import { buildIfStale } from ${JSON.stringify(join(import.meta.dirname, 'build-if-stale.ts'))};
    await buildIfStale({
      name: ${JSON.stringify(`test-${process.pid}`)},
      output: ${JSON.stringify(`${path}/output`)},
      sources: [${JSON.stringify(`${path}/sources`)}],
      build: async () => appendFileSync(${JSON.stringify(journal)}, 'built\\n'),
    });`,
  );
  const buildAtOnce = (): Promise<unknown> => Promise.all([1, 2, 3].map(() => run(join(folder, 'program.ts'))));
  onTestFinished(() => rmSync(join(programFolder, '.cache', `build-test-${process.pid}.lock`), { force: true }));

  writeFileSync(source, '1');
  await buildAtOnce();
  expect(readFileSync(journal, 'utf8')).toBe('built\n');
  writeFileSync(source, '2');
  await buildAtOnce();
  expect(readFileSync(journal, 'utf8')).toBe('built\nbuilt\n');
});

async function run(program: string): Promise<void> {
  const child = spawn(process.execPath, [program], { stdio: 'ignore' });
  const code = await new Promise((resolve) => void child.once('exit', resolve));
  expect(code).toBe(0);
}
