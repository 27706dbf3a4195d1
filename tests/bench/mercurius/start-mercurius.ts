import { fork } from 'node:child_process';
import { once } from 'node:events';
import { fileURLToPath } from 'node:url';

/** A process of the baseline. */
export interface Mercurius {
  /** Like a node's URL. */
  readonly url: string;
  readonly pid: number;
  stop(): void;
}

/** `databaseUrl` names the database in which the tables are created. Only `server` needs MySQL; the apps also run on PostgreSQL. */
export async function startMercurius(
  databaseUrl: string,
  program: 'server' | 'tracker' | 'chat' | 'friends' = 'server',
): Promise<Mercurius> {
  const child = fork(fileURLToPath(new URL(`${program}.ts`, import.meta.url)), [databaseUrl], {
    env: { ...process.env, NODE_ENV: 'production' },
    stdio: ['ignore', 'inherit', 'inherit', 'ipc'],
  });
  const started = once(child, 'message') as Promise<[number]>;
  const ended = once(child, 'exit').then(() => {
    throw new Error('the baseline ended before it listened');
  });
  const [port] = await Promise.race([started, ended]);
  // From now on its end is expected.
  ended.catch(() => undefined);
  return { url: `http://127.0.0.1:${port}`, pid: child.pid ?? 0, stop: () => void child.kill() };
}
