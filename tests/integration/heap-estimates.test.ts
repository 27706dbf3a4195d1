// Goal: a node charges for all that it keeps of what clients send, so its limits bound its real memory. Method: requests
// that are large in one way each, by every route, to a node in a process of its own. After a garbage collection, the
// growth of its heap is compared with that of its metrics. HEAP_SEED replays a run.
import { once } from 'node:events';
import { connect } from 'node:net';
import { describe, expect, onTestFinished, test } from 'vitest';
import { scaled } from '#consensus/collections/testing/scale.ts';
import { estimatedBytes } from '#server/gateway/memory/estimates.ts';
import { hashOfText } from '#server/graph/mix.ts';
import { Random } from '#tests/simulation/random.ts';
import { sqlOnly } from '#tests/support/cluster/sql-only.ts';
import { queryShapes, subscriptionShapes, waitingShapes, type Shape } from './heap/large-requests.ts';
import { startMeasuredNode, type MeasuredNode } from './heap/measured-node.ts';
import { routesOfQueries, routesOfStreams, type Route } from './heap/routes.ts';
import { fewerInCi } from '#tests/support/tiers.ts';

const seed = Number(process.env['HEAP_SEED'] ?? Date.now() % 1e9);
console.log(`HEAP_SEED=${seed}`);

/** The heap may grow by a tenth more than was charged, and by what V8 keeps of the code that has run. */
const margin = { factor: 1.1, bytes: 512 * 1024 };

/** The statements of the one read that is under way belong to no client. */
const oneReadBytesMax = 4 * 1024 * 1024;

/** Each shape needs a node of its own. So CI takes only some, which differ from run to run. */
function some<Each>(step: number, shapes: Readonly<Record<string, Each>>) {
  return fewerInCi(step, new Random(seed).shuffled(Object.entries(shapes)));
}

let rounds = 0;

function drawn({ make }: Shape, count: number, { posts }: MeasuredNode, random: Random) {
  const round = `R${rounds++}`;
  const many = <Item>(most: number, item: (nth: number) => Item): Item[] =>
    Array.from({ length: random.between(Math.ceil(most / 3), most) }, (_, nth) => item(nth));
  return Array.from({ length: count }, (_, nth) => make({ name: `${round}n${nth}x`, nth, round, many, posts }));
}

/** Measures the node. The returned function expects that it has grown by no more than it has charged since, and these bytes. */
async function watch(node: MeasuredNode) {
  await node.untilStreams(0);
  const before = await node.measure();
  return async (when: string, allowedBytes = 0): Promise<void> => {
    const after = await node.measure();
    const [grown, charged] = [after.held - before.held, Math.max(0, after.charged - before.charged) + allowedBytes];
    expect.soft(grown, when).toBeLessThan(charged * margin.factor + margin.bytes);
  };
}

/** Sends requests of one shape, and compares while their connections are open, and again when they are closed. */
async function check(shape: Shape, routes: Readonly<Record<string, Route>>): Promise<void> {
  const node = await startMeasuredNode();
  const random = new Random(seed + Math.abs(hashOfText(expect.getState().currentTestName ?? '')));
  const isRight = (text: string): boolean =>
    shape.answer === undefined ? text.includes('"data":{') && !text.includes('"errors"') : text.includes(shape.answer);
  const all = random.shuffled(Object.entries(routes));
  // The first few hundred requests at once make the heap grow by about 400 kB, and later ones do not.
  const small = queryShapes['small documents'] ?? expect.fail();
  (await all[0]?.[1](node.url, drawn(small, small.count, node, random)))?.close();
  for (const [name, route] of all.slice(0, scaled(all.length))) {
    // The first requests load code and build indexes.
    (await route(node.url, drawn(shape, Math.ceil(shape.count / 10), node, random))).close();
    const compare = await watch(node);
    const { answers, close } = await route(node.url, drawn(shape, shape.count, node, random));
    expect(answers.find((text) => !isRight(text))?.slice(0, 500), name).toBeUndefined();
    if (name in routesOfStreams && shape.answer === undefined) await node.untilStreams(shape.count);
    await compare(`${name}, open`);
    close();
    await node.untilStreams(0);
    await compare(`${name}, closed`);
  }
}

describe('the heap grows by no more than was charged', () => {
  test.each(some(12, queryShapes))('for queries with %s', (_, shape) => check(shape, routesOfQueries));
  test.each(some(4, subscriptionShapes))('for subscriptions to %s', (_, shape) => check(shape, routesOfStreams));

  test.each(some(3, waitingShapes))('for %s that wait for the database', async (_, shape) => {
    const node = await startMeasuredNode({ ...sqlOnly, INSTAFACE_READ_DEADLINE_MS: '60000' });
    const random = new Random(seed);
    const send = (count: number) =>
      drawn(shape, count, node, random).map(({ query, variables }) => {
        const body = JSON.stringify({ query: query.replace(' @live', ''), variables });
        const sent = fetch(`${node.url}/graphql`, {
          method: 'POST',
          headers: { 'content-type': 'application/json' },
          body,
        });
        // The node ends before it answers.
        return sent.then((answer) => answer.text(), String);
      });
    expect(await send(1)[0]).not.toContain('"errors"');
    const compare = await watch(node);
    await node.holdDatabase(shape.holdsFrom, () => void send(shape.count));
    await compare('waiting', oneReadBytesMax);
  });

  test('for tokens that come after a megabyte of blanks', async () => {
    const node = await startMeasuredNode();
    const tokens: string[] = [];
    for (let nth = 0; nth < 9; nth++) tokens.push(await node.signUp(`person${nth}`));
    const [first = [], ...others] = tokens.map((token) => [
      { query: '{ me { id } }', extensions: { token: ' '.repeat(900_000) + token } },
    ]);
    const route = routesOfStreams['a WebSocket for each'];
    (await route(node.url, first)).close();
    const compare = await watch(node);
    const { answers, close } = await route(node.url, others.flat());
    onTestFinished(close);
    expect(answers.filter((text) => !text.includes('"me":{"id"'))).toEqual([]);
    await compare('open');
  });

  test('for subscriptions that have each passed a large commit', async () => {
    const node = await startMeasuredNode();
    const query = `subscription { entityChanged(ids: ["${node.posts[999]}"], fromCommit: "1") { kind } }`;
    const subscribe = (count: number) =>
      routesOfStreams['shared WebSockets'](
        node.url,
        Array.from({ length: count }, () => ({ query, hasEvents: true })),
      );
    (await subscribe(10)).close();
    const compare = await watch(node);
    const { answers, close } = await subscribe(200);
    onTestFinished(close);
    expect(answers.filter((text) => text.includes('ADDED'))).toHaveLength(200);
    await compare('open');
  });
});

describe('a connection that no budget counts takes no more than is planned', () => {
  const headers = Array.from({ length: 1_500 }, (_, nth) => `x${nth}: 12\r\n`);
  const body = JSON.stringify({ query: '{ __typename }', variables: { unused: 'x'.repeat(100_000) } });
  const head = `POST /graphql HTTP/1.1\r\nhost: localhost\r\ncontent-type: application/json\r\n`;
  const whole = `${head}${headers.slice(0, 150).join('')}content-length: ${body.length}\r\n\r\n${body}`;

  test.each([
    ['after a large request', whole, estimatedBytes.socket],
    ['in the middle of its headers', head + headers.join(''), estimatedBytes.unfinishedHead],
  ])('%s', async (_, sent, bytes) => {
    const node = await startMeasuredNode();
    const open = async (): Promise<void> => {
      const socket = connect(Number(new URL(node.url).port), '127.0.0.1').on('error', () => {});
      onTestFinished(() => void socket.destroy());
      await new Promise((resolve) => socket.write(sent, resolve));
      if (sent === whole) await once(socket, 'data');
    };
    for (let nth = 0; nth < 50; nth++) await open();
    const compare = await watch(node);
    for (let nth = 0; nth < 500; nth++) await open();
    await compare('open', 500 * bytes);
  });
});
