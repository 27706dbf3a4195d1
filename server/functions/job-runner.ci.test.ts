// Goal: whatever a job does wrong, only it fails. Method: real processes, and a sound job that runs until the test lets it end.
import { readFileSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { testFolder } from '#consensus/storage/testing/test-folder.ts';
import { JobRunner, type JobOutcome } from './job-runner.ts';

const jobs = `
export async function sound(_, client) { await client.execute('wait'); }
export async function faulty(code, client) {
  await client.execute('begin');
  await new Function('client', code)(client);
}
export async function pid(_, client) { await client.execute(String(process.pid)); }`;

function runnerWith({ text = jobs, jobMsMax = 60_000 } = {}) {
  const folder = testFolder();
  const file = join(folder, 'jobs.mjs');
  writeFileSync(file, text);
  const [queries, lines, released] = [[] as string[], [] as string[], Promise.withResolvers<void>()];
  const runner = new JobRunner({
    code: () => ({ file, packageFolder: dirname(file), texts: {} }),
    jobMsMax,
    execute: async (_, { query }) => {
      queries.push(query);
      if (query === 'wait') await released.promise;
      return { data: null, error: query === 'wrong' ? { message: 'no such field', code: 'BAD_INPUT' } : null };
    },
    log: (level, name, line) => lines.push(`${level} ${name}: ${line}`),
  });
  onTestFinished(() => runner.stop());
  const run = (name: string, input = '', lastError: string | null = null): Promise<JobOutcome> =>
    runner.run({ function: name, input, key: name }, lastError);
  const count = (query: string): number => queries.filter((each) => each === query).length;
  return { runner, run, count, queries, lines, file, release: released.resolve };
}

const failedWith = (message: string): object => ({
  kind: 'failed',
  error: { message: expect.stringContaining(message) as unknown },
});
const patiently = { timeout: 40_000 };

test('an error that nothing catches fails its job, and the others go on', async () => {
  const { count, lines, release, run } = runnerWith();
  const sound = run('sound');
  for (const [code, message] of [
    ['client.execute("wrong")', 'no such field'],
    ['Promise.reject(new Error("not awaited"))', 'not awaited'],
    ['process.exit(1)', 'it has called process.exit(1)'],
    ['try { process.exit(0); } catch {}', 'it has called process.exit(0)'],
    ['throw Object.create(null)', 'null prototype'],
    ['return client.execute("wrong").catch((error) => { throw error.code; })', 'BAD_INPUT'],
  ] as const)
    expect(await run('faulty', code), code).toMatchObject(failedWith(message));
  expect(
    await run(
      'faulty',
      'process.send(null); process.send("ready"); setTimeout(() => { throw new Error("late"); }, 300)',
    ),
  ).toEqual({ kind: 'done' });
  await expect
    .poll(() => lines.join(), patiently)
    .toMatch(/^error faulty: an error outside of any running job: Error: late/);
  release();
  expect([await sound, count('wait')]).toEqual([{ kind: 'done' }, 1]);
});

test('a job that cannot be stopped fails once the others in its process have ended, and new jobs do not wait for that', async () => {
  const { count, queries, release, run } = runnerWith();
  const sound = run('sound');
  let hasEnded = false;
  const stuck = run('faulty', 'return new Promise(() => setTimeout(() => { throw new Error("in a timer"); }))');
  void stuck.then(() => (hasEnded = true));
  const processes = async (): Promise<number> => {
    await run('pid');
    return new Set(queries.filter((query) => /^\d+$/.test(query))).size;
  };
  await Promise.all([run('pid'), expect.poll(processes, patiently).toBe(2)]);
  expect(hasEnded).toBe(false);
  release();
  expect([await stuck, await sound, count('wait')]).toMatchObject([failedWith('in a timer'), { kind: 'done' }, 1]);
});

test('if the process ends, only the job that ends it again alone has failed', async () => {
  const { count, release, run } = runnerWith();
  const sound = run('sound');
  await expect.poll(() => count('wait'), patiently).toBe(1);
  expect(await run('faulty', 'process.kill(process.pid, "SIGKILL")')).toMatchObject(
    failedWith('its process has ended: SIGKILL'),
  );
  release();
  expect([await sound, count('wait'), count('begin')]).toEqual([{ kind: 'done' }, 2, 2]);
});

test('a job that has ended its process before gets one of its own', async () => {
  const { count, release, run } = runnerWith();
  const sound = run('sound');
  await expect.poll(() => count('wait'), patiently).toBe(1);
  const outcome = await run('faulty', 'process.kill(process.pid, "SIGKILL")', 'its process has ended: SIGKILL');
  release();
  expect([outcome.kind, await sound, count('wait'), count('begin')]).toEqual(['failed', { kind: 'done' }, 1, 1]);
});

test('a job fails after its time, whether it waits or blocks', async () => {
  const { run } = runnerWith({ jobMsMax: 2_000 });
  // A process that is slow to start counts as blocked.
  const untilStarted = () => expect.poll(() => run('pid'), patiently).toEqual({ kind: 'done' });
  await untilStarted();
  expect(await run('sound')).toMatchObject(failedWith('it took more than 2 s'));
  await untilStarted();
  expect(await run('faulty', 'Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0)')).toMatchObject(
    failedWith('blocked for more than 2 s'),
  );
});

test('a file that cannot be loaded is loaded again for the next attempt', async () => {
  const { file, run } = runnerWith({ text: 'throw new Error("half written");' });
  expect(await run('pid')).toMatchObject(failedWith('half written'));
  writeFileSync(file, jobs);
  expect(await run('pid')).toEqual({ kind: 'done' });
});

test('jobs that are stopped have not failed', async () => {
  const { count, run, runner } = runnerWith();
  const sound = run('sound');
  await expect.poll(() => count('wait'), patiently).toBe(1);
  await runner.stop();
  expect([await sound, await run('pid')]).toEqual([{ kind: 'interrupted' }, { kind: 'done' }]);
});

test("a client that blocks a process does not hold up another's jobs, and cannot end their next process", async () => {
  const { count, release, runner } = runnerWith();
  const run = (client: string, name: string, input = '') =>
    runner.run({ function: name, input, key: name, client }, null);
  void run('ada', 'faulty', 'client.execute("blocks"); for (;;);');
  await expect.poll(() => count('blocks'), patiently).toBe(1);
  const sound = run('bob', 'sound');
  await expect.poll(() => count('wait'), patiently).toBe(1);
  expect(await run('ada', 'faulty', 'process.kill(process.pid, "SIGKILL")')).toMatchObject(failedWith('SIGKILL'));
  release();
  expect([(await sound).kind, count('wait')]).toEqual(['done', 1]);
});

test.runIf(process.platform === 'linux')(
  'a machine without memory ends the process of jobs before the node',
  async () => {
    const { queries, run } = runnerWith();
    await run('pid');
    expect(readFileSync(`/proc/${queries[0]}/oom_score_adj`, 'utf8')).toBe('1000\n');
  },
);
