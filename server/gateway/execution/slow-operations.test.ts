// Goal: operators learn why an operation was slow, and nobody else does. Method: a gateway over a node in memory whose cache is emptied, with a
// clock that only fills move.
import { expect, onTestFinished, test } from 'vitest';
import { gatewayConfig, serveGateway } from '../testing/served-gateway.ts';
import { stopClock } from '../testing/stopped-clock.ts';
import { TestGateway } from '../testing/test-gateway.ts';
import { fieldMissesMax } from './field-misses.ts';
import type { ResponseReport } from '#schema/response-report.ts';
import { linesPerMinuteMax } from './slow-operations.ts';

stopClock();

function pass(ms: number): void {
  const nowMs = Math.ceil(performance.now()) + ms;
  performance.now = () => nowMs;
}

async function missesOf(gateway: TestGateway, query: string): Promise<readonly string[] | undefined> {
  const { extensions = {} } = await gateway.execute(query);
  const { misses } = extensions['instaface'] as ResponseReport;
  return misses?.map(({ line, field, count, reason }) => `${line} ${field} ${count}: ${reason}`).toSorted();
}

test('each miss counts for its field, also after the field has waited beside others', async () => {
  const gateway = new TestGateway();
  const ada = await gateway.user('ada');
  for (const handle of ['bob', 'cyd']) await gateway.befriend(ada, await gateway.user(handle));
  const query = `{
    she: user(handle: "ada") { friends { nodes { ...Posts } } }
    nobody: user(handle: "eve") { name }
  }
  fragment Posts on User { statuses { totalCount } }`;
  gateway.node.forget();
  expect(await missesOf(gateway, query)).toEqual([
    '2 user 1: the entity is not in the cache',
    '2 user 1: the unique key is not in the cache',
    '2 user.friends.nodes 1: this part of the list is not in the cache',
    '2 user.friends.nodes 2: the entity is not in the cache',
    '3 user 1: the unique key is not in the cache',
    '5 User.statuses.totalCount 2: the count is not in the cache',
  ]);
  expect(await missesOf(gateway, query)).toBeUndefined();
});

test('an answer lists a bounded number of misses, and only for operators', async () => {
  const gateway = new TestGateway();
  const fields = Array.from({ length: fieldMissesMax + 1 }, (_, nth) => `u${nth}: user(handle: "u${nth}") { id }`);
  gateway.node.forget();
  expect(await missesOf(gateway, `{ ${fields.join(' ')} }`)).toHaveLength(fieldMissesMax);
  gateway.node.forget();
  gateway.subject = 'ada';
  expect(await missesOf(gateway, `{ ${fields.join(' ')} }`)).toBeUndefined();
});

/** Its clients are visitors, whom rules bind. */
async function serve(slowOperationMs: number) {
  const timings = { ...gatewayConfig.timings, slowOperationMs };
  const gateway = await serveGateway({
    timings,
    schema: { social: true, accounts: true },
    clusterSecret: 'of this test',
  });
  onTestFinished(() => gateway.close());
  let asked = 0;
  return {
    lines: () => gateway.log.lines.flatMap(({ message, details }) => (message.includes('slow') ? details : [])),
    take: (ms: number) => {
      pass(0);
      gateway.service.state.beforeFill = () => pass(ms);
      const query =
        'query Find($time: DateTime!) { secret: users(where: { createdAt: { gt: $time } }) { nodes { name } } }';
      return gateway.post(`${query} # secret`, { variables: { time: new Date(asked++) } });
    },
  };
}

test('a slow operation is logged with the figures that its client does not get, and without its values', async () => {
  const { lines, take } = await serve(3);
  await take(0);
  expect(lines()).toEqual([]);
  const { text } = await take(3);
  expect(text).toContain('hidesFigures');
  expect(text).not.toContain('"misses"');
  const miss = { field: 'users.nodes', asked: 'database' };
  expect(lines()).toMatchObject([{ operationName: 'Find', fields: ['users'], ms: { total: 3 }, misses: [miss] }]);
  expect(JSON.stringify(lines())).not.toMatch(/secret|1970-/);
});

test('the lines of a minute are bounded, and the next one says how many were left out', async () => {
  const { lines, take } = await serve(1);
  for (let nth = 0; nth < linesPerMinuteMax + 2; nth++) await take(1);
  expect(lines()).toHaveLength(linesPerMinuteMax);
  pass(60_000);
  await take(1);
  expect(lines().at(-1)).toMatchObject({ leftOut: 2 });
});

test('the setting 0 turns the log off', async () => {
  const { lines, take } = await serve(0);
  await take(3);
  expect(lines()).toEqual([]);
});
