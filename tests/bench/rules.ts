// The cost of access rules: the CPU time of a node for the reads of a person to whom the rules apply, compared
// with an operator, to whom they do not apply. Both send the same requests to the same node alternately, and get the same
// answers.
import { writeFileSync } from 'node:fs';
import { startCluster } from '#tests/support/cluster/cluster-process.ts';
import { KeepAlivePost } from '#tests/support/load/keep-alive-post.ts';
import {
  bodyOf,
  createNeighbourhood,
  microsecondsAlternating,
  reads,
  requestTimeoutMs,
} from './support/neighbourhood.ts';
import type { ReadTarget, Read } from './support/neighbourhood.ts';
import { roundsOf } from './support/parameters.ts';
import { atMost, type BenchRow, type Target } from './support/row.ts';

const requestsPerRound = 2_000;
const tokens = { operator: 'operator-of-this-benchmark', reader: 'reader-of-this-benchmark' };

interface Rules {
  readonly name: string;
  readonly types: string;
  readonly target: Target;
}

const statuses = `extend type Status @access(read: ["author", "author.friends"], write: ["author"]) { pictures: [PrivatePicture!] }`;
const kinds: readonly Rules[] = [
  {
    name: 'statuses for friends',
    types: `extend type User @subject @access(read: ["everybody"], write: ["self"])\n${statuses}`,
    target: atMost({ goal: 1.2, bound: 1.8 }),
  },
  {
    // To count likes, the node must check for each one whether its user is visible.
    name: 'users and statuses for friends',
    types: `extend type User @subject @access(read: ["self", "friends"], write: ["self"]) { picture: PrivatePicture }\n${statuses}`,
    target: atMost({ goal: 1.3, bound: 1.8 }),
  },
];

export async function run(): Promise<readonly BenchRow[]> {
  const rows: BenchRow[] = [];
  for (const kind of kinds) rows.push(...(await measure(kind)));
  return rows;
}

async function measure({ name, types, target }: Rules): Promise<readonly BenchRow[]> {
  const cluster = await startCluster({
    nodes: 1,
    overrides: ({ folder }) => {
      const files = { schema: `${folder}.graphql`, tokens: `${folder}.tokens` };
      writeFileSync(files.schema, types);
      writeFileSync(files.tokens, `operate ${tokens.operator}\nread ${tokens.reader} bench.reader\n`, { mode: 0o600 });
      return { env: { INSTAFACE_SCHEMA: files.schema, INSTAFACE_TOKEN_FILE: files.tokens } };
    },
  });
  const clients = [tokens.operator, tokens.reader].map(
    (token) => new KeepAlivePost({ headers: { authorization: `Bearer ${token}` } }),
  );
  try {
    const [node] = cluster.nodes;
    if (node === undefined) throw new Error('a cluster of no nodes');
    const id = await createNeighbourhood(node.url, tokens.operator);
    const server = { url: `${node.url}/graphql`, pids: [node.pid ?? 0], requestsPerRound, id };
    const rows: BenchRow[] = [];
    for (const read of reads) {
      await checkSame(read, clients, server);
      const asked = clients.map((posts) => ({ target: server, posts, isNew: true }));
      const [without = 0, bounded = 0] = await microsecondsAlternating(read, asked, roundsOf(8));
      rows.push({
        name: `${name}: ${read.name}, CPU time with rules against without`,
        measured: bounded / without,
        unit: '×',
        target,
        note: `${bounded.toFixed(0)} µs against ${without.toFixed(0)} µs a request`,
      });
    }
    return rows;
  } finally {
    for (const client of clients) client.close();
    await cluster.stop();
  }
}

async function checkSame(read: Read, clients: readonly KeepAlivePost[], target: ReadTarget): Promise<void> {
  const sent = clients.map((posts) => posts.send(target.url, bodyOf(read, target), requestTimeoutMs));
  const [whole, seen] = (await Promise.all(sent)).map((answer) =>
    JSON.stringify((answer as { readonly data?: unknown }).data),
  );
  if (whole === undefined || whole !== seen) throw new Error(`${read.name}: the reader gets ${seen}, not ${whole}`);
}
