// Goal: the commands that server/operations/README.md gives work as written, and lose nothing. Method: its shell blocks,
// one after the other, in a copy of the project that contains nothing else. A client writes and records every answer, also during the blocks
// that must not interrupt it. After each block, every node must hold everything that was acknowledged.
import { execFile } from 'node:child_process';
import { cpSync } from 'node:fs';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { testFolder } from '#consensus/storage/testing/test-folder.ts';
import { buildImage, composeNodes, root } from '#tests/support/services/compose-stack.ts';
import { dockerMissing } from '#tests/support/services/docker-engine.ts';
import { freePorts } from '#tests/support/free-ports.ts';
import { codeBlocks } from '#tests/support/docs-blocks.ts';
import { createAuthor, checkJournal, readJournal, RecordingClient } from '#tests/support/load/recording-client.ts';
import { askUntilAnswered } from '#tests/support/cluster/cluster-process.ts';
import { describeWithService } from '#tests/support/services/services.ts';
import { waitFor } from '#tests/support/wait.ts';

const execute = promisify(execFile);
const buildBoundMs = 600_000;
const blockBoundMs = 300_000;
const stepBoundMs = 60_000;
const outputBytesMax = 64 * 2 ** 20;
const blocks = [...codeBlocks(join(root, 'server/operations/README.md'), { chapter: 'Containers', language: 'sh' })];

const reason = await dockerMissing();
const engine = reason === null ? { kind: 'docker', name: 'Docker' } : ({ kind: 'none', reason } as const);

interface Indexes {
  readonly commitIndex: string;
  readonly database: { readonly available: boolean; readonly materializedIndex: string };
}

describeWithService('the commands for the containers of a clone', engine, () => {
  let folder = '';
  let env: NodeJS.ProcessEnv = {};
  let urls: readonly string[] = [];
  let author = '';

  beforeAll(async () => {
    folder = testFolder();
    const { stdout } = await execute('git', ['ls-files', '--cached', '--others', '--exclude-standard'], { cwd: root });
    for (const file of stdout.trim().split('\n')) cpSync(join(root, file), join(folder, file));
    const ports = await freePorts(composeNodes.length);
    urls = ports.map((port) => `http://127.0.0.1:${port}`);
    const own = Object.fromEntries(ports.map((port, index) => [`NODE${index + 1}_PORT`, String(port)]));
    // The default of the MySQL image: the first start loads time zones. So the replication history of each server begins with different
    // transactions.
    const image = { MYSQL_SKIP_TIME_ZONES: '' };
    env = { ...process.env, ...own, ...image, COMPOSE_PROJECT_NAME: `instaface-operating-${process.pid}` };
    // Builds with the network of this host, because the build downloads packages. The network of an operator's machine has access anyway.
    await buildImage(folder);
  }, buildBoundMs);

  afterAll(async () => {
    await shell('docker compose --profile recover down --volumes --timeout 10');
  }, blockBoundMs);

  async function shell(text: string): Promise<string> {
    const options = { cwd: folder, env, maxBuffer: outputBytesMax };
    const { stdout } = await execute('bash', ['-c', `set -euo pipefail\n${text}`], options);
    return stdout;
  }

  /** Prints the logs of the containers if a command fails, since they are removed with the containers. */
  async function run(text: string): Promise<string> {
    try {
      return await shell(text);
    } catch (error) {
      console.error(await shell('docker compose ps --all && docker compose logs --tail 30'));
      throw error;
    }
  }

  /** Takes the block with this title, which must not have run yet. */
  function takeBlock(title: string): string {
    const index = blocks.findIndex((each) => each.title.includes(title));
    const [block] = blocks.splice(index, 1);
    expect(block?.title).toContain(title);
    return block?.text ?? '';
  }

  /**
   * Runs the commands line by line while a client writes, and waits for further acknowledgements after each line. Then compares every node
   * with the journal of the client.
   */
  async function whileWriting(commands: string): Promise<void> {
    // The image leaves out `*.log`, so the journal does not make Docker build it again.
    const journal = join(folder, 'journal.log');
    const client = new RecordingClient({ urls, author, journal, inFlight: 4, pauseMs: 100, requestTimeoutMs: 2_500 });
    client.start();
    try {
      for (const line of commands.trim().split('\n')) {
        await run(line);
        const wanted = client.acknowledgedAtMs.length + 20;
        await waitFor(`writes after «${line}»`, () => client.acknowledgedAtMs.length >= wanted, stepBoundMs);
      }
    } finally {
      await client.stop();
    }
    for (const url of urls)
      expect(await checkJournal(url, author, readJournal(journal))).toMatchObject({ lost: [], doubled: [] });
  }

  const expectWritableAndNothingLost = (): Promise<void> => whileWriting('true');

  async function indexes(): Promise<Indexes> {
    const query = '{ cluster { commitIndex database { available materializedIndex } } }';
    return (await askUntilAnswered<{ cluster: Indexes }>(urls[0] ?? '', query)).cluster;
  }

  /** Waits until the database holds everything that is committed now. */
  async function untilMaterialized(): Promise<void> {
    const { commitIndex } = await indexes();
    const isThere = async (): Promise<boolean> => {
      const { available, materializedIndex } = (await indexes()).database;
      return available && Number(materializedIndex) >= Number(commitIndex);
    };
    await waitFor('the database to have all of it', isThere, stepBoundMs);
  }

  const slow = { timeout: blockBoundMs };
  const databases = 'docker compose run --rm --no-deps -T databases';

  test('the cluster starts', slow, async () => {
    await run(takeBlock('Start'));
    // The bot edits statuses and deletes people, which the checker would take for lost writes.
    await run('docker compose stop bot');
    author = await createAuthor(urls[0] ?? '');
    await expectWritableAndNothingLost();
  });

  test('every node is replaced, one after the other', slow, () => whileWriting(takeBlock('Upgrade')));

  test('one node is killed, another suspended and a third restarted, and all come back', slow, () =>
    whileWriting(`
      docker compose kill node3 && docker compose pause node5
      docker compose unpause node5 && docker compose start node3
      docker compose restart node1`),
  );

  test('the secrets are changed', slow, async () => {
    await run(takeBlock('Change secrets'));
    await expectWritableAndNothingLost();
  });

  test('a node that lost its volume is removed and added again', slow, () => whileWriting(takeBlock('Replace a node')));

  test('a backup is restored, and the nodes write what is newer', slow, async () => {
    await whileWriting(takeBlock('Back up'));
    await run(takeBlock('Restore'));
    await expectWritableAndNothingLost();
  });

  test('the primary is killed, and a lagging replica promoted', slow, async () => {
    // The replica never receives the last writes of the primary. The nodes write them again from their log. (If the replica were only
    // paused, the kernel would keep some of them for it.)
    const stopReceiving = `MYSQL_PWD=$(cat /run/secrets/mysql-root-password) mysql --user=root --execute="stop replica io_thread"`;
    await whileWriting(`docker compose exec -T mysql2 sh -c '${stopReceiving}'`);
    await untilMaterialized();
    await whileWriting(`${takeBlock('Replace a failed primary')}docker compose restart mysql2`);
    await untilMaterialized();
  });

  test('the old primary becomes a replica, but only with an empty volume', slow, async () => {
    await run('docker compose up --detach --no-deps --wait mysql1');
    await expect(shell(`${databases} follow mysql1 mysql2`)).rejects.toThrow('writes of its own');
    // Starting the whole file again keeps these changes.
    await whileWriting(`${takeBlock('Make the old primary')}docker compose up --detach --no-build --scale bot=0`);
    expect(await run(`${databases} status`)).toMatch(/mysql1: .*read-only, follows mysql2.*\nmysql2: .*takes writes/);
  });

  test('a new cluster is founded from the database', slow, async () => {
    await untilMaterialized();
    await run(takeBlock('Recover'));
    await expectWritableAndNothingLost();
  });

  test('no block of the chapter is left out', () => {
    expect(blocks).toEqual([]);
  });
});
