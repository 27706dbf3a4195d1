// Three nodes on three database servers. While clients write and read, the server that the leader uses fails in each way. It is repaired
// only after the cluster has gone on without it.
import assert from 'node:assert/strict';
import { join } from 'node:path';
import { setTimeout as pause } from 'node:timers/promises';
import { askForData, startCluster, type TestCluster } from '#tests/support/cluster/cluster-process.ts';
import { longestGap } from '#tests/support/cluster/longest-gap.ts';
import { antiJoins } from '#tests/support/graphs/anti-joins.ts';
import { checkJournal, createAuthor, readJournal, RecordingClient } from '#tests/support/load/recording-client.ts';
import { sqlOnly } from '#tests/support/cluster/sql-only.ts';
import { waitFor } from '#tests/support/wait.ts';
import { startGroup, urlOf, type GroupServer, type ServerGroup } from './server-group.ts';

const failoverMsMax = 120_000;
const clientPauseMs = 50;

interface Stage extends ServerGroup {
  readonly cluster: TestCluster;
}

/** Each resolves to the function that ends it. */
const faults: Readonly<Record<string, (primary: GroupServer, stage: Stage) => Promise<() => void>>> = {
  killed: async (primary) => {
    await primary.process.kill();
    return () => {};
  },
  frozen: async (primary) => {
    await primary.process.pause();
    return () => primary.process.resume();
  },
  'cut off': async (primary, stage) => cutOff(primary, stage),
  'cut off, with the leader frozen': async (primary, stage) => {
    const leader = await stage.cluster.leader();
    const reconnect = cutOff(primary, stage);
    // Its sessions stay open on a server where the next leader cannot end them.
    leader.signal('SIGSTOP');
    return () => {
      reconnect();
      leader.signal('SIGCONT');
    };
  },
};

/** The nodes still reach the server, so it can answer them with old data. */
function cutOff(primary: GroupServer, { net, servers }: Stage): () => void {
  const others = servers.filter((server) => server !== primary);
  const links = others.flatMap(({ id }) => [[primary.id, id] as const, [id, primary.id] as const]);
  for (const link of links) net.silence(...link);
  return () => {
    for (const link of links) net.restore(...link);
  };
}

/**
 * Reports the longest pauses during each fault. Rejects if anything was lost, doubled or answered with old data. Nodes and servers then end
 * with the namespaces of the run.
 */
export async function failPrimaries(kind: string, say: (line: string) => void): Promise<void> {
  const group = await startGroup(kind);
  const cluster = await startCluster({ databaseUrl: urlOf(group.servers), env: sqlOnly });
  const stage = { ...group, cluster };
  try {
    const author = await createAuthor((await cluster.leader()).url);
    const journal = join(cluster.folder, 'journal.jsonl');
    const { urls } = cluster;
    const writer = new RecordingClient({
      urls,
      author,
      journal,
      inFlight: 2,
      pauseMs: clientPauseMs,
      requestTimeoutMs: 1_000,
    });
    writer.start();
    const readers = startReaders(urls, journal);
    const answers = { writes: writer.acknowledgedAtMs, ...readers.answeredAtMs };
    const allAnswered = async (): Promise<void> => {
      await caughtUp(cluster);
      const fromMs = performance.now();
      for (const [name, times] of Object.entries(answers))
        await waitFor(name, () => (times.at(-10) ?? 0) > fromMs, failoverMsMax);
    };
    await allAnswered();
    for (const [name, inject] of Object.entries(faults)) {
      const primary = await serverInUse(group);
      const fromMs = performance.now();
      const repair = await inject(primary, stage);
      await allAnswered();
      const window = { fromMs, endMs: performance.now() };
      const pauses = Object.entries(answers).map(
        ([what, times]) => `${what} ${longestGap(times, window).toFixed(0)} ms`,
      );
      say(`${primary.id} ${name}; longest pause of ${pauses.join(', ')}`);
      repair();
      await primary.join();
      await allAnswered();
      await allHave(group, await caughtUp(cluster));
    }
    await writer.stop();
    assert.deepEqual(await readers.stop(), [], 'no read misses an acknowledged status');
    await checkEverywhere(stage, author, journal);
    say(`${writer.acknowledgedAtMs.length} acknowledged mutations are on every node and every server, each once`);
  } catch (error) {
    for (const node of cluster.nodes) say(`${node.options.id}: ${node.lastLines(15)}`);
    throw error;
  }
  await cluster.stop();
  for (const server of group.servers) await server.process.kill();
}

const reads = {
  'cached reads': (id: string) => `node(id: "${id}") { id }`,
  searches: (_id: string, key: string) => `searchStatuses(text: "${key.slice(-12)}") { nodes { id } }`,
};

/** For each node and kind of read, a client that looks for the last acknowledged status. `stop` resolves to the answers that lacked it. */
function startReaders(urls: readonly string[], journal: string) {
  const answeredAtMs: Record<string, number[]> = {};
  const wrong: string[] = [];
  const stopped = new AbortController();
  const clients = Object.entries(reads).flatMap(([name, fieldOf]) => {
    const times: number[] = (answeredAtMs[name] = []);
    return urls.map(async (url, nth) => {
      await pause(nth * clientPauseMs);
      while (!stopped.signal.aborted) {
        await pause(urls.length * clientPauseMs);
        const [key, id] = [...readJournal(journal).keys].findLast(([, status]) => status !== null) ?? [];
        if (!key || !id) continue;
        const query = `query @read(consistency: LINEARIZABLE) { ${fieldOf(id, key)} }`;
        const answer = await askForData(url, query).then(JSON.stringify, () => null);
        if (answer === null) continue;
        times.push(performance.now());
        if (!answer.includes(`"${id}"`)) wrong.push(`${query}: ${answer}`);
      }
    });
  });
  const stop = async (): Promise<readonly string[]> => {
    stopped.abort();
    await Promise.all(clients);
    return wrong;
  };
  return { answeredAtMs, stop };
}

function serverInUse({ servers }: ServerGroup): Promise<GroupServer> {
  const sessions = `select 1 from information_schema.processlist where db = 'instaface' and user = 'instaface'`;
  const only = async (): Promise<GroupServer | null> => {
    const used: GroupServer[] = [];
    for (const server of servers) if ((await server.rows(sessions)).length > 0) used.push(server);
    return used.length === 1 ? (used[0] ?? null) : null;
  };
  return waitFor('all sessions of the nodes to be on one server', only, failoverMsMax);
}

/** Waits until the database has all that is committed now, and returns that index. */
async function caughtUp(cluster: TestCluster): Promise<number> {
  /** A number from the leader's health report. Null if the leader has ended, or has not answered in time. */
  const ofLeader = async (name: string): Promise<number | null> => {
    const value = (await (await cluster.leader()).health(1_000))?.[name];
    return typeof value === 'number' ? value : null;
  };
  const index = await waitFor('a leader', () => ofLeader('commitIndex'), failoverMsMax);
  const isThere = async () => ((await ofLeader('materializedIndex')) ?? -1) >= index;
  await waitFor(`the database to have entry ${index}`, isThere, failoverMsMax);
  return index;
}

async function allHave({ servers }: ServerGroup, index: number): Promise<void> {
  const mark = `select 1 from instaface.materialized where log_index >= ${index}`;
  for (const server of servers)
    await waitFor(
      `${server.id} to have entry ${index}`,
      async () => (await server.rows(mark)).length > 0,
      failoverMsMax,
    );
}

async function checkEverywhere(stage: Stage, author: string, file: string): Promise<void> {
  const journal = readJournal(file);
  for (const url of stage.cluster.urls) {
    const { lost, doubled } = await checkJournal(url, author, journal);
    assert.deepEqual({ lost, doubled }, { lost: [], doubled: [] }, url);
  }
  await allHave(stage, await caughtUp(stage.cluster));
  const acknowledged = [...journal.keys.keys()].filter((key) => journal.keys.get(key) !== null);
  for (const server of stage.servers) {
    const statuses = await server.rows(
      `select json_value(convert(properties using utf8mb4), '$.text') as text from instaface.entity where type = 'Status'`,
    );
    const stored = statuses.map((row) => String(row['text'])).filter((key) => journal.keys.get(key) !== null);
    assert.deepEqual(stored.toSorted(), acknowledged.toSorted(), server.id);
    // The counts of types are kept by adding, so they show a transaction that was applied twice.
    const counts = await server.rows(`select count from instaface.entity_type_count where type = 'Status'`);
    assert.deepEqual(counts, [{ count: statuses.length }], server.id);
    assert.deepEqual(await antiJoins(urlOf([server])), [], server.id);
  }
}
