// Goal: an answer belongs to one moment, also in what only the database can answer, and on every node, while others write all the time.
// Method: each commit closes one task, opens another one, and exchanges the ranks of two. So at every moment half of the tasks are open, and
// each rank is taken once. An answer that mixes two moments breaks this.
import { expect, onTestFinished, test } from 'vitest';
import { schemaWith } from '#server/gateway/testing/test-gateway.ts';
import { gatewayOf, type Execute } from '#tests/support/cluster/gateway-of-node.ts';
import { InProcessCluster } from '#tests/support/cluster/in-process-cluster.ts';
import { waitFor } from '#tests/support/wait.ts';

const boundMs = 180_000;
const tasks = 20;
const answersWanted = 60;
const served = schemaWith(`
  type Board @entity { tasks: [Task!]! @association(type: "holds", inverse: "ison") }
  type Task @entity { word: String! @search rank: Int! @index state: String! @index board: Board @association(type: "ison", inverse: "holds") }
`);
const open = 'where: { state: { eq: "open" } }, first: 50';
const lists = `
  open: tasks(${open}) { totalCount nodes { id state word } }
  ranked: tasks(orderBy: { rank: ASC }, first: 50) { nodes { id rank state } }
  found: searchTasks(text: "open", first: 50) { totalCount nodes { id word } }
  boards { nodes { tasks(${open}) { totalCount nodes { id state } } } }`;
/** Only the database answers this. It lags, so the lists must then be read at an earlier index too. */
const fromDatabase = 'randomUsers(count: 1) { id }';

interface List {
  readonly totalCount: number;
  readonly nodes: readonly {
    readonly id: string;
    readonly state: string;
    readonly word: string;
    readonly rank: number;
  }[];
}
type Answer = Readonly<Record<'open' | 'ranked' | 'found', List>> & {
  readonly boards: { readonly nodes: readonly { readonly tasks: List }[] };
};

/** For what the test prepares. */
async function dataOf(execute: Execute, text: string): Promise<Readonly<Record<string, unknown>>> {
  const { data, errors } = await execute(undefined, text);
  if (errors !== undefined) throw new AggregateError(errors, errors.map(String).join('\n'));
  return JSON.parse(JSON.stringify(data)) as Readonly<Record<string, unknown>>;
}

async function batch(execute: Execute, operations: readonly string[]): Promise<readonly string[]> {
  const data = await dataOf(execute, `mutation { batch(input: { operations: [${operations.join(' ')}] }) { ids } }`);
  return (data['batch'] as { readonly ids: readonly string[] }).ids;
}

const propertiesOf = (isOpen: boolean, rank: number): string => {
  const state = isOpen ? 'open' : 'done';
  return `properties: { state: "${state}", word: "${state}", rank: ${rank} }`;
};

/** Writes until it is stopped. */
async function startWriting(execute: Execute) {
  const boards = await batch(execute, [
    '{ createEntity: { type: "Board", properties: {} } }',
    '{ createEntity: { type: "Board", properties: {} } }',
  ]);
  const state = Array.from({ length: tasks }, (_, nth) => ({ isOpen: nth % 2 === 0, rank: nth }));
  const created = state.flatMap(({ isOpen, rank }, nth) => [
    `{ createEntity: { type: "Task", ${propertiesOf(isOpen, rank)} } }`,
    `{ addAssociation: { from: "#${2 * nth}", type: "ison", to: "${boards[nth % 3 === 0 ? 0 : 1]}" } }`,
  ]);
  const ids = (await batch(execute, created)).filter((id) => id !== null);
  let isOver = false;
  let commits = 0;
  const writing = (async (): Promise<void> => {
    for (; ; commits += 1) {
      if (isOver) return;
      const one = (commits * 7) % tasks;
      const other = state.findIndex(({ isOpen }, position) => isOpen !== state[one]?.isOpen && position > commits % 9);
      const [first, second] = [state[one], state[other]];
      if (first === undefined || second === undefined) throw new Error('all tasks have the same state');
      [state[one], state[other]] = [second, first];
      const changes = [one, other].map((position) => {
        const { isOpen, rank } = state[position] ?? first;
        return `{ updateEntity: { id: "${ids[position]}", ${propertiesOf(isOpen, rank)} } }`;
      });
      await batch(execute, changes);
    }
  })();
  const stop = (): Promise<void> => {
    isOver = true;
    return writing;
  };
  return { stop, commits: () => commits };
}

function check({ open: listed, ranked, found, boards }: Answer): void {
  const idsOf = (nodes: List['nodes']): readonly string[] => nodes.map(({ id }) => id).toSorted();
  const half = tasks / 2;
  expect(ranked.nodes.map(({ rank }) => rank)).toEqual(Array.from({ length: tasks }, (_, rank) => rank));
  const truth = idsOf(ranked.nodes.filter(({ state }) => state === 'open'));
  expect(truth).toHaveLength(half);
  expect([idsOf(listed.nodes), listed.totalCount]).toEqual([truth, half]);
  expect([idsOf(found.nodes), found.totalCount]).toEqual([truth, half]);
  const ofBoards = boards.nodes.map((board) => board.tasks);
  expect(idsOf(ofBoards.flatMap(({ nodes }) => nodes))).toEqual(truth);
  expect(ofBoards.reduce((sum, { totalCount }) => sum + totalCount, 0)).toBe(half);
  const words = [...listed.nodes, ...found.nodes].map(({ word }) => word);
  expect(new Set([...words, ...listed.nodes.map(({ state }) => state)])).toEqual(new Set(['open']));
}

test.each([
  { source: 'memory', memoryIndexes: 1, query: `{ ${lists} }` },
  { source: 'the database', memoryIndexes: 0, query: `{ ${lists} }` },
  { source: 'both', memoryIndexes: 1, query: `{ ${lists} ${fromDatabase} }` },
])('every answer from $source belongs to one moment', async ({ memoryIndexes, query }) => {
  const cluster = await InProcessCluster.startSteady({
    declarations: () => served.declarations,
    limits: { memoryIndexes },
  });
  onTestFinished(async () => {
    await cluster.close();
    expect(cluster.ends).toEqual([]);
  });
  const leader = await cluster.leader();
  const [follower] = await cluster.followers();
  const write = gatewayOf(leader, served);
  const { stop, commits } = await startWriting(write);
  const read = async (node: typeof leader): Promise<void> => {
    const ask = gatewayOf(node, served);
    const whole = `query @read(consistency: LINEARIZABLE) ${query}`;
    await waitFor('the new database', async () => (await ask(undefined, whole)).errors === undefined, boundMs);
    for (let answers = 0; answers < answersWanted || commits() <= answersWanted;) {
      const consistency = answers % 2 === 0 ? 'SESSION' : 'LINEARIZABLE';
      const { data, errors = [] } = await ask(undefined, `query @read(consistency: ${consistency}) ${query}`);
      // A busy machine may take longer than a node waits for another.
      const isLate = errors.some(({ extensions }) => extensions['code'] === 'DEADLINE_EXCEEDED');
      if (isLate) continue;
      expect(errors).toEqual([]);
      check(JSON.parse(JSON.stringify(data)) as Answer);
      answers += 1;
    }
  };
  await Promise.all([read(leader), read(follower ?? leader)]);
  await stop();
});
