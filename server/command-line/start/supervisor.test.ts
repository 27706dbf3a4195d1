import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { testFolder } from '#consensus/storage/testing/test-folder.ts';
import { Supervisor } from './supervisor.ts';

const addresses = { port: 0, peerPort: 0, peers: '', publicUrls: '', databaseUrl: '', redisUrl: null, secret: '' };

test('a node that cannot start as things are is not started again: its words end the start of all', async () => {
  const dataFolder = testFolder();
  const program = join(dataFolder, 'node.mjs');
  writeFileSync(
    program,
    `import { sendExitReport } from ${JSON.stringify(new URL('../../node/process/exit-report.ts', import.meta.url).href)};
    await sendExitReport(Object.assign(new Error('two\\nproblems'), { code: 'BAD_CONFIG' }));
    process.exit(1);`,
  );
  const said: string[] = [];
  const supervisor = new Supervisor([{ id: 'n1', dataFolder, program, ...addresses }], {
    restart: true,
    say: (line) => said.push(line),
    onRemoved: () => {},
  });
  supervisor.start();
  await expect(supervisor.waitUntilReady(30_000)).rejects.toThrow(/^BAD_CONFIG: two\nproblems\n/);
  await supervisor.stop();
  expect(said, 'no word of another start').toEqual([]);
});

test('a node that ends by itself is reported with its last line', async () => {
  const dataFolder = testFolder();
  const program = join(dataFolder, 'node.mjs');
  writeFileSync(program, "console.error('SCHEMA_CONTRADICTION: photos.graphql:2: why'); process.exitCode = 1;");
  const said = await new Promise((say) => {
    new Supervisor([{ id: 'n1', dataFolder, program, ...addresses }], {
      restart: false,
      say,
      onRemoved: () => {},
    }).start();
  });
  expect(said).toContain('n1 ended with code 1 (SCHEMA_CONTRADICTION: photos.graphql:2: why)');
});
