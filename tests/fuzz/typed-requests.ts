// Goal: no value in a request ends a node, holds its thread or fails the requests of others. Method: an operator, people and a visitor send random
// operations of an app with rules to a cluster whose nodes have small heaps.
import { join } from 'node:path';
import { buildClientSchema, getIntrospectionQuery, type IntrospectionQuery } from 'graphql';
import { resolversOf } from '#server/gateway/resolvers/all-resolvers.ts';
import { operatorToken } from '#server/modules/accounts/accounts.ts';
import { readNodeSchema } from '#server/node/node-schema.ts';
import { Random } from '../simulation/random.ts';
import { ask, askForData } from '#tests/support/cluster/cluster-process.ts';
import { withWatchedCluster, type WatchedCluster } from '#tests/support/cluster/watched-cluster.ts';
import { bearing } from '#tests/support/stored-data/fixture-app.ts';
import { RandomOperations } from './random-operations.ts';
import { steadyEnv } from '#tests/support/cluster/steady-timings.ts';

export interface TypedFuzz {
  /** How many requests ended with each code; `done`: without an error. */
  readonly byCode: ReadonlyMap<string, number>;
  readonly findings: readonly string[];
  /** The longest time for which the event loop of a node did not go round, without waiting for a processor. */
  readonly longestStallMs: number;
}

/** The codes of a client's own mistakes. Any other one means that a request has harmed the cluster. */
const ownCodes =
  /^(BAD_INPUT|CONFLICT|FORBIDDEN|IDEMPOTENCY_MISMATCH|LIMIT_EXCEEDED|NOT_FOUND|RATE_LIMITED|TOO_LARGE|UNAUTHENTICATED)$/;
/** These would end the sessions or change the cluster that the run needs. */
const { modules, typeDefs } = readNodeSchema({ accounts: true });
const operatorFields = Object.entries(resolversOf(typeDefs, modules)['Mutation'] ?? {}).flatMap(([name, { role }]) =>
  role === 'operate' ? name : [],
);
const leftOut = new Set([...operatorFields, 'signOutEverywhere', 'reportBot', 'deleteUsers', 'updateUsers']);
/** Tokens are valid for ten minutes, and an operator may delete their people. */
const requestsPerSignUp = 500;
const clients = 4;

export function fuzzTypedRequests({
  seed,
  count,
  databaseUrl = null,
}: {
  readonly seed: number;
  readonly count: number;
  /** The database, or null for SQLite. */
  readonly databaseUrl?: string | null;
}): Promise<TypedFuzz> {
  const env = {
    ...steadyEnv,
    INSTAFACE_SCHEMA: join(import.meta.dirname, 'indexed-app'),
    INSTAFACE_ACCOUNTS: '1',
    ...(databaseUrl !== null && { DATABASE_URL: databaseUrl }),
    INSTAFACE_SIGN_UPS_PER_HOUR_MAX: '100000',
    INSTAFACE_READ_DEADLINE_MS: '30000',
    INSTAFACE_MUTATION_DEADLINE_MS: '30000',
  };
  return withWatchedCluster((cluster) => fuzz(cluster, new Random(seed), count), env);
}

async function fuzz(cluster: WatchedCluster, random: Random, count: number): Promise<TypedFuzz> {
  const leader = await cluster.leader();
  const schema = buildClientSchema(
    await askForData<IntrospectionQuery>(leader.url, getIntrospectionQuery({ oneOf: true })),
  );
  const operations = new RandomOperations(schema, random, (field) => leftOut.has(field));
  const [byCode, findings] = [new Map<string, number>(), [] as string[]];
  const beganAtMs = Date.now();
  const send = async (options: Parameters<typeof ask>[3]): Promise<void> => {
    const { query, variables } = operations.next();
    const sent = (): string =>
      JSON.stringify({ query, variables }, (_, value: unknown) =>
        typeof value === 'string' && value !== query ? value.slice(0, 80) : value,
      ).slice(0, 3_000);
    try {
      const { data, errors = [] } = await ask(random.pick(cluster.urls), query, variables, {
        ...options,
        timeoutMs: 60_000,
      });
      operations.learn(JSON.stringify(data ?? null));
      const codes = errors.map(({ extensions }) => String(extensions?.['code']));
      const [code = 'done'] = codes;
      byCode.set(code, (byCode.get(code) ?? 0) + 1);
      const harm = errors[codes.findIndex((each) => !ownCodes.test(each))];
      if (harm !== undefined) findings.push(`${JSON.stringify(harm)} for ${sent()}`);
    } catch (error) {
      findings.push(`${String(error)} for ${sent()}`);
    }
  };
  for (let first = 0; first < count && findings.length < 10; first += requestsPerSignUp) {
    const senders = await sendersOf(leader.url, leader.options.secret, first);
    let left = Math.min(requestsPerSignUp, count - first);
    const sendAll = async (): Promise<void> => {
      while (left-- > 0 && findings.length < 10) await send(random.pick(senders));
    };
    await Promise.all(Array.from({ length: clients }, sendAll));
  }
  for (const node of cluster.nodes) {
    if (!node.running) findings.push(`${node.options.id} has ended`);
    if (findings.length > 0)
      findings.push(
        ...node
          .lastLines(200)
          .split('\n')
          .filter((line) => /"level":"(error|fatal)"/.test(line))
          .slice(0, 5),
      );
  }
  return { byCode, findings, longestStallMs: cluster.longestStallMs(beganAtMs) };
}

/** The options of `ask` for a visitor, an operator and two new people. */
async function sendersOf(url: string, secret: string, nth: number): Promise<readonly Parameters<typeof ask>[3][]> {
  const signUp = async (handle: string): Promise<string> => {
    const mutation = `mutation { signUp(input: { handle: "${handle}", name: "A person" }, password: "for the fuzzer alone") { token } }`;
    return (await askForData<{ signUp: { token: string } }>(url, mutation)).signUp.token;
  };
  const operator = bearing(await operatorToken(secret));
  return [{}, operator, operator, bearing(await signUp(`one.${nth}`)), bearing(await signUp(`other.${nth}`))];
}
