// Goal: one signal to the launcher, or the end of npm, counts as one request to stop, even if it arrives several times. Method: the
// launcher runs a small test program that records the requests.
import { type ChildProcess, spawn } from 'node:child_process';
import { readFileSync, writeFileSync } from 'node:fs';
import { join, relative, resolve } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { describeOn } from '#consensus/storage/testing/requirements.ts';
import { testFolder } from '#consensus/storage/testing/test-folder.ts';

const root = resolve(import.meta.dirname, '../../..');

interface Launched {
  readonly launcher: ChildProcess;
  readonly pid: number;
  readonly said: () => readonly string[];
}

/** `shells`: how many start the launcher, one in the other. The first stands in for npx, and `launcher` is that shell. */
async function launch({ shells = 0 } = {}): Promise<Launched> {
  const folder = testFolder();
  const [program, output] = [join(folder, 'program.ts'), join(folder, 'output')];
  writeFileSync(
    program,
    `import { appendFileSync } from 'node:fs';
    import { endBySignal, handleStopSignals } from ${JSON.stringify(join(root, 'server/node/process/stop-signals.ts'))};
    const say = (line: string) => appendFileSync(${JSON.stringify(output)}, line + '\\n');
    handleStopSignals({
      onStop: (signal) => { say('stop ' + signal); if (signal === null) process.exit(0); },
      onInsist: (signal) => { say('insist ' + signal); endBySignal(signal); },
    });
    setInterval(() => {}, 1_000_000);
    say(String(process.pid));`,
  );
  writeFileSync(output, '');
  const args = [join(root, 'server/launch.mjs'), relative(root, program)];
  const [command = '', ...words] = [
    ...Array.from({ length: shells }, () => ['sh', '-c', '"$@"; :', 'sh']).flat(),
    process.execPath,
    ...args,
  ];
  const env = { ...process.env, npm_lifecycle_event: 'npx' };
  const launcher = spawn(command, words, { stdio: 'ignore', detached: true, env });
  const said = (): readonly string[] => readFileSync(output, 'utf8').split('\n').slice(0, -1);
  await expect.poll(said).toHaveLength(1);
  const pid = Number(said()[0]);
  onTestFinished(() => {
    launcher.kill('SIGKILL');
    if (isRunning(pid)) process.kill(pid, 'SIGKILL');
  });
  return { launcher, pid, said: () => said().slice(1) };
}

function isRunning(pid: number): boolean {
  try {
    return process.kill(pid, 0);
  } catch {
    return false;
  }
}

describeOn('Unix', 'signals to the launcher', () => {
  test.each(['SIGINT', 'SIGTERM', 'SIGHUP'] as const)(
    '%s to the whole group counts once, and a later one insists',
    async (signal) => {
      const { launcher, said } = await launch();
      const ended = new Promise((end) => launcher.once('exit', (code, by) => end(by ?? code)));
      // As with a terminal: the signal goes to the whole group, and npm passes it on as well.
      if (launcher.pid !== undefined) process.kill(-launcher.pid, signal);
      launcher.kill(signal);
      await expect.poll(said).toEqual([`stop ${signal}`]);
      await expect.poll(() => (launcher.kill(signal), said()), { interval: 200 }).toContain(`insist ${signal}`);
      // It ends by the signal itself, for the shell that waits for it.
      expect(await ended).toBe(signal);
    },
  );

  test('an npm that is killed takes its program along', () => killNpm({ shells: 1 }));
});

describeOn('Linux', 'a script with a shell of its own', () => {
  test('ends with its npm', () => killNpm({ shells: 2 }));
});

async function killNpm(options: { readonly shells: number }): Promise<void> {
  const { launcher, pid, said } = await launch(options);
  launcher.kill('SIGKILL');
  await expect.poll(said).toEqual(['stop null']);
  await expect.poll(() => isRunning(pid)).toBe(false);
}
