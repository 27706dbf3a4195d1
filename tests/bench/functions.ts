import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { testFolder } from '#consensus/storage/testing/test-folder.ts';
import { ask } from '#tests/support/cluster/cluster-process.ts';
import { withWatchedCluster, type WatchedCluster } from '#tests/support/cluster/watched-cluster.ts';
import { elapse } from '#tests/support/elapse.ts';
import { KeepAlivePost } from '#tests/support/load/keep-alive-post.ts';
import { costOf, measureLoad, type LoadStats } from '#tests/support/load/measured-load.ts';
import { median } from '#tests/support/load/statistics.ts';
import { roundsOf, secondsOf } from './support/parameters.ts';
import { atMost, zero, type BenchRow } from './support/row.ts';

const timeoutMs = 60_000;
const clients = 32;
const schema = `
type Plain @entity { text: String! }
type Triggered @entity { text: String! }
extend type Mutation { add(text: String!): Plain!  loop: Boolean }`;
const functions = `
export const add = ({ text }, graph) => graph.createPlain({ text });
export const Triggered = (now) => { if (now?.text === '') throw new Error('a text is not empty'); };
export const loop = () => { for (;;); };`;
const plainField = 'createPlain(input: { text: $text }) { commit { index } }';
const kinds = [
  {
    name: 'checks its entity',
    field: 'createTriggered(input: { text: $text }) { commit { index } }',
    target: atMost({ goal: 65, bound: 130 }),
  },
  { name: 'makes its entity', field: 'add(text: $text) { id }', target: atMost({ goal: 120, bound: 240 }) },
];

/** What functions of an app add to a mutation on three nodes, and what a function without end costs the cluster. */
export async function run(): Promise<readonly BenchRow[]> {
  const folder = testFolder();
  writeFileSync(join(folder, 'instaface.graphql'), schema);
  writeFileSync(join(folder, 'instaface.functions.ts'), functions);
  return await withWatchedCluster(
    async (cluster) => [...(await compare(cluster)), ...(await loopWithoutEnd(cluster))],
    { INSTAFACE_SCHEMA: join(folder, 'instaface.graphql') },
  );
}

/** The kinds alternate, so that other work on the machine slows all of them. */
async function compare(cluster: WatchedCluster): Promise<readonly BenchRow[]> {
  const leader = await cluster.leader();
  const posts = new KeepAlivePost();
  const fields = [plainField, ...kinds.map(({ field }) => field)];
  const figures = fields.map((): LoadStats[] => []);
  try {
    for (let round = 0; round < roundsOf(4); round++)
      for (const [nth, field] of fields.entries()) {
        const body = JSON.stringify({ query: `mutation ($text: String!) { ${field} }`, variables: { text: 'A text' } });
        const load = await measureLoad({
          inFlight: clients,
          warmUpMs: 300,
          measureMs: secondsOf(2) * 1_000,
          pids: new Map([['leader', leader.pid ?? 0]]),
          send: () => posts.send(`${leader.url}/graphql`, body, timeoutMs),
        });
        figures[nth]?.push(load);
      }
  } finally {
    posts.close();
  }
  const [plain = [], ...others] = figures;
  const micros = (load: LoadStats | undefined): number => load?.cpuMicros.get('leader') ?? Number.NaN;
  return kinds.map(({ name, target }, nth) => {
    const own = others[nth] ?? [];
    const last = own.at(-1);
    return {
      name: `CPU time of the leader that a function adds to a mutation if it ${name}`,
      measured: median(own.map((load, round) => micros(load) - micros(plain[round]))),
      unit: 'µs',
      target,
      note: last === undefined ? '' : `${Math.round(last.perSecond)}/s; ${costOf(last)}`,
    };
  });
}

async function loopWithoutEnd(cluster: WatchedCluster): Promise<readonly BenchRow[]> {
  const leader = await cluster.leader();
  const termOf = async (): Promise<number> => Number((await (await cluster.leader()).health(1_000))?.['term']);
  const before = { term: await termOf(), atMs: Date.now() };
  const over = new AbortController();
  let written = 0;
  const writer = (async () => {
    while (!over.signal.aborted) {
      const { errors } = await ask(
        leader.url,
        'mutation { createPlain(input: { text: "x" }) { commit { index } } }',
        {},
        { timeoutMs },
      );
      if (errors === undefined) written += 1;
    }
  })();
  const callers = Array.from({ length: 4 }, async () => {
    while (!over.signal.aborted) await ask(leader.url, 'mutation { loop }', {}, { timeoutMs });
  });
  await elapse(secondsOf(4) * 5_000);
  over.abort();
  await Promise.all([writer, ...callers]);
  const changes = (await termOf()) - before.term;
  return [
    {
      name: 'the longest stall of the leader while four clients call a function without end',
      measured: cluster.longestStallMs(before.atMs),
      unit: 'ms',
      target: atMost({ goal: 150, bound: 150 }),
      note: `${written} other mutations took effect`,
    },
    { name: 'changes of leader meanwhile', measured: changes, unit: '', target: zero },
  ];
}
