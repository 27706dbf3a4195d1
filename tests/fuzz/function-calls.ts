/** Calls the functions of `fuzzed-app/` on one node with a small heap, and checks the node and its graph afterwards. */
import { join } from 'node:path';
import { Random } from '../simulation/random.ts';
import { ask, askUntilAnswered, startSteadyCluster } from '#tests/support/cluster/cluster-process.ts';

export interface FunctionFuzz {
  /** How many calls ended with each code; `done`: without an error. */
  readonly byCode: ReadonlyMap<string, number>;
  readonly findings: readonly string[];
}

const clients = 4;
/** The errors with which a function can fail by itself. With these, nothing is changed. */
const ownCodes = new Set([
  'BAD_INPUT',
  'NOT_FOUND',
  'CONFLICT',
  'TOO_LARGE',
  'FORBIDDEN',
  'REFUSED',
  'FUNCTION_FAILED',
]);

export async function fuzzFunctions({
  seed,
  count,
}: {
  readonly seed: number;
  readonly count: number;
}): Promise<FunctionFuzz> {
  const findings: string[] = [];
  const byCode = new Map<string, number>();
  let isStopping = false;
  const cluster = await startSteadyCluster({
    nodes: 1,
    env: {
      INSTAFACE_SCHEMA: join(import.meta.dirname, 'fuzzed-app', 'instaface.graphql'),
      INSTAFACE_MUTATION_DEADLINE_MS: '30000',
      NODE_OPTIONS: '--max-old-space-size=400',
    },
    onExit: () => {
      if (!isStopping) findings.push('the node has ended');
    },
  });
  const [url = ''] = cluster.urls;
  const random = new Random(seed);
  let sent = 0;
  const callAll = async (): Promise<void> => {
    while (sent++ < count && findings.length === 0) {
      const name = random.pick(['flag', 'one', 'many']);
      const call = `mutation { ${name}(seed: ${random.below(2 ** 31)}) ${name === 'flag' ? '' : '{ name weight }'} }`;
      const { errors: [error] = [] } = await ask(url, call, {}, { timeoutMs: 60_000 });
      const code = error === undefined ? 'done' : String(error.extensions?.['code']);
      byCode.set(code, (byCode.get(code) ?? 0) + 1);
      if (error !== undefined && !ownCodes.has(code)) findings.push(`${call}: ${code}, ${error.message}`);
    }
  };
  try {
    await Promise.all(Array.from({ length: clients }, callAll));
    findings.push(...(await findingsInGraph(url, byCode.get('done') ?? 0)));
  } catch (error) {
    findings.push(`${String(error)}; the log ends with ${cluster.nodes[0]?.lastLines(3)}`);
  } finally {
    isStopping = true;
    await cluster.stop();
  }
  return { byCode, findings };
}

interface Graph {
  readonly runs: { readonly totalCount: number };
  readonly tools: {
    readonly nodes: readonly {
      readonly name: string;
      readonly weight: number;
      readonly parts: { readonly nodes: readonly { readonly weight: number | null }[] };
    }[];
  };
}

/** The sorted list comes from the database, which must have taken all that the functions wrote. */
async function findingsInGraph(url: string, done: number): Promise<readonly string[]> {
  const { runs, tools } = await askUntilAnswered<Graph>(
    url,
    `query @read(consistency: LINEARIZABLE) {
      runs { totalCount }
      tools(first: 50, orderBy: { updatedAt: DESC }) {
        nodes { name kind price due tags notes weight parts(first: 500) { nodes { weight } } fits { edges { properties { since grade } } } }
      }
    }`,
  );
  const wrong = tools.nodes.filter(
    ({ parts, weight }) => parts.nodes.reduce((sum, part) => sum + (part.weight ?? 0), 0) !== weight,
  );
  return [
    ...(runs.totalCount === done ? [] : [`${done} calls have succeeded, and ${runs.totalCount} have taken effect`]),
    ...wrong.map(({ name }) => `the weight of ${name} is not that of its parts`),
  ];
}
