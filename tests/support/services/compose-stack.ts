import { execFile } from 'node:child_process';
import { randomBytes } from 'node:crypto';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { testFolder } from '#consensus/storage/testing/test-folder.ts';
import { freePorts } from '../free-ports.ts';
import { waitFor } from '../wait.ts';

const run = promisify(execFile);
export const root = join(import.meta.dirname, '..', '..', '..');
const outputBytesMax = 64 * 2 ** 20;
const secrets = [
  'cluster-secret',
  'mysql-root-password',
  'database-password',
  'replication-password',
  'redis-password',
  'grafana-password',
] as const;

export const composeNodes = ['node1', 'node2', 'node3', 'node4', 'node5'] as const;
export type ComposeNode = (typeof composeNodes)[number];

/** Builds the project's image, from this folder or from a copy. */
export async function buildImage(folder = root): Promise<void> {
  await run('docker', ['build', '--network', 'host', '--quiet', '--tag', 'instaface', '.'], { cwd: folder });
}

/** Starts docker-compose.yml under a name, ports and secrets that belong to one test. */
export class ComposeStack {
  readonly project: string;
  /** URLs of node1, node2, … on loopback. */
  readonly urls: readonly string[];
  /** The folder of this test. Removed with the stack. */
  readonly folder: string;
  readonly #env: NodeJS.ProcessEnv;

  private constructor(project: string, folder: string, ports: readonly number[]) {
    this.project = project;
    this.folder = folder;
    this.urls = ports.map((port) => `http://127.0.0.1:${port}`);
    const own = Object.fromEntries(ports.map((port, nth) => [`NODE${nth + 1}_PORT`, String(port)]));
    this.#env = { ...process.env, ...own, INSTAFACE_SECRETS: folder };
  }

  static async make(): Promise<ComposeStack> {
    const folder = testFolder();
    // Must be readable for the users inside the containers, which have other ids.
    for (const name of secrets)
      writeFileSync(join(folder, name), randomBytes(16).toString('base64url'), { mode: 0o644 });
    return new ComposeStack(`instaface-test-${process.pid}`, folder, await freePorts(composeNodes.length));
  }

  /** Sets a variable as an operator would in `.env`. */
  set(name: string, value: string): void {
    this.#env[name] = value;
  }

  /** Resolves with the command's output, and rejects with its error output. */
  async compose(...args: readonly string[]): Promise<string> {
    const docker = (...rest: readonly string[]): Promise<string> => this.docker('compose', '-p', this.project, ...rest);
    return docker(...args).catch(async (error: unknown) => {
      // Compose reports only the exit code of a service that ended, so its log is added.
      const said = await docker('logs', '--no-color', '--tail', '20', 'databases').catch(String);
      throw new Error(`${String(error)}\nThe databases said last:\n${said}`, { cause: error });
    });
  }

  async docker(...args: readonly string[]): Promise<string> {
    const { stdout } = await run('docker', args, { cwd: root, env: this.#env, maxBuffer: outputBytesMax });
    return stdout;
  }

  /** Runs a command of the `instaface` command line in the container of a node. */
  async instaface(node: ComposeNode, ...args: readonly string[]): Promise<string> {
    return this.compose('exec', '-T', node, 'instaface', ...args);
  }

  /** Runs a command of `server/operations/databases`. */
  async databases(...args: readonly string[]): Promise<string> {
    return this.compose('run', '--rm', '--no-deps', '-T', 'databases', ...args);
  }

  url(node: ComposeNode): string {
    return this.urls[composeNodes.indexOf(node)] ?? '';
  }

  async waitUntilReady(nodes: readonly ComposeNode[], boundMs: number): Promise<void> {
    const end = performance.now() + boundMs;
    for (const node of nodes) {
      const url = `${this.url(node)}/health/ready`;
      await waitFor(
        `${node} to be ready`,
        async () => (await fetch(url, { signal: AbortSignal.timeout(2_000) })).ok,
        Math.max(end - performance.now(), 1_000),
      );
    }
  }

  async down(): Promise<void> {
    await this.compose('down', '--volumes', '--timeout', '10');
  }
}
