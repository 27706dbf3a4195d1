/**
 * Records which processes have the database file open. Each process writes its pid and start time beside the file before it opens it. If a
 * stopped process keeps the lock from a new leader, the leader can end exactly that process. Without the start time, the pid might by then
 * belong to another process.
 */
import { spawnSync } from 'node:child_process';
import { existsSync, mkdirSync, readdirSync, readFileSync, renameSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { basename, dirname, join } from 'node:path';
import * as is from '#consensus/collections/checks.ts';

export interface Holder {
  readonly pid: number;
  /** When the process started, as the operating system writes it. It is only compared, never parsed. */
  readonly started: string;
  /** The inode of the folder that holds the file, since a copy of the folder has the same records. For stored data of 0.1.0: it may be absent. */
  readonly folder?: number;
}

const isHolder = is.fields({ pid: is.count, started: is.string, folder: is.optional(is.number) });

export class FileHolders {
  readonly #file: string;

  constructor(file: string) {
    this.#file = file;
  }

  /** To be called before the file is opened. */
  enter(): void {
    mkdirSync(dirname(this.#file), { recursive: true });
    const { pid } = process;
    const started = startOf(pid);
    if (started === null) return;
    const path = this.#pathOf(pid);
    const record = JSON.stringify({ pid, started, folder: this.#folder() });
    // The database is opened again after a failure, perhaps on a full disk.
    if (JSON.stringify(readHolder(path)) === record) return;
    writeFileSync(`${path}.new`, record);
    renameSync(`${path}.new`, path);
  }

  leave(): void {
    if (existsSync(this.#pathOf(process.pid))) rmSync(this.#pathOf(process.pid), { force: true });
  }

  /** The other live processes that have recorded that they have the file open. Removes the records of dead ones. */
  others(): readonly Holder[] {
    const prefix = basename(this.#pathOf(''));
    const holders: Holder[] = [];
    for (const name of readdirSync(dirname(this.#file))) {
      if (!name.startsWith(prefix) || name.endsWith('.new')) continue;
      const holder = readHolder(join(dirname(this.#file), name));
      if (holder === null || holder.pid === process.pid) continue;
      const isOfCopy = holder.folder !== undefined && holder.folder !== this.#folder();
      if (!isOfCopy && isAlive(holder)) holders.push(holder);
      else rmSync(this.#pathOf(holder.pid), { force: true });
    }
    return holders;
  }

  /** Ends the processes that lock the file, or all others that have it open if the system does not show which do. Returns them. */
  end(): readonly Holder[] {
    const others = this.others();
    const locking = pidsWithLocks([this.#file, `${this.#file}-wal`, `${this.#file}-shm`]);
    const guilty = others.filter(({ pid }) => locking.has(pid));
    const ended = guilty.length > 0 ? guilty : others;
    for (const holder of ended) {
      if (isAlive(holder)) process.kill(holder.pid, 'SIGKILL');
    }
    return ended;
  }

  #folder(): number | undefined {
    return inodeOf(dirname(this.#file)) ?? undefined;
  }

  #pathOf(pid: number | ''): string {
    return `${this.#file}.holder-${pid}`;
  }
}

/** Whether the process still runs: its pid exists and has the same start time. */
export function isAlive({ pid, started }: Holder): boolean {
  return startOf(pid) === started;
}

/** Null if the process has just removed the file, or it is not a record of ours. */
function readHolder(path: string): Holder | null {
  const holder = is.parsed(isHolder, () => readFileSync(path, 'utf8'));
  return holder !== null && holder.pid > 0 ? holder : null;
}

/** The start time of a process. Null: there is no such process, it is dead and not yet reaped, or this system does not report it. */
export function startOf(pid: number): string | null {
  if (process.platform !== 'linux') {
    const { stdout, status } = spawnSync('ps', ['-o', 'lstart=', '-p', String(pid)], { encoding: 'utf8' });
    return status === 0 && stdout.trim() !== '' ? stdout.trim() : null;
  }
  try {
    const stat = readFileSync(`/proc/${pid}/stat`, 'utf8');
    // The name, in parentheses, may contain anything. The state is the next field, the start time (ticks since boot) the 22nd.
    const fields = stat.slice(stat.lastIndexOf(')') + 2).split(' ');
    const [state, ticks] = [fields[0], fields[19]];
    if (state === 'Z' || state === 'X' || ticks === undefined) return null;
    return `${readFileSync('/proc/sys/kernel/random/boot_id', 'utf8').trim()}:${ticks}`;
  } catch {
    return null;
  }
}

/** Linux lists every lock with the pid of its process and the inode of its file. This does not open the files. */
function pidsWithLocks(files: readonly string[]): ReadonlySet<number> {
  try {
    const inodes = new Set(files.map(inodeOf));
    const pids = new Set<number>();
    for (const line of readFileSync('/proc/locks', 'utf8').split('\n')) {
      const [, , , access, pid, device] = line.trim().split(/\s+/);
      if (access === 'WRITE' && inodes.has(Number(device?.split(':')[2]))) pids.add(Number(pid));
    }
    return pids;
  } catch {
    return new Set();
  }
}

function inodeOf(file: string): number | null {
  return statSync(file, { throwIfNoEntry: false })?.ino ?? null;
}
