import { connect } from '#server/client/client.ts';
import { startCluster } from '#tests/support/cluster/cluster-process.ts';
import { breakLeaderAgainAndAgain, type FaultRunOptions } from '#tests/support/scenarios/leader-faults.ts';
import { privateDatabase } from '#tests/support/services/services.ts';
import { createUser } from '#tests/support/load/recording-client.ts';
import { median, quantile } from '#tests/support/load/statistics.ts';
import { lostAndDoubled } from './support/lost-and-doubled.ts';
import { leftOut } from './support/on-each-database.ts';
import { roundsOf } from './support/parameters.ts';
import { atMost, type BenchRow, type Target } from './support/row.ts';

/** Mutations in flight of the client that checks that nothing is lost or duplicated. */
const inFlight = 4;
const kills = 100;
/** Number of rounds for the other faults. */
const roundsBeside = 20;

interface Measurement {
  readonly name: string;
  /** Null for SQLite. */
  readonly databaseUrl: string | null;
  readonly fault: FaultRunOptions['fault'];
  readonly rounds: number;
  readonly medianTarget: Target;
  readonly p99Target: Target;
}

/**
 * The time from `kill -9` of the leader, or from its unplugging, to the next mutation that any user of an app gets
 * acknowledged. Also checks that nothing is lost or duplicated. Takes about ten minutes, or BENCH_ROUNDS kills and at
 * most as many unpluggings.
 */
export async function run(): Promise<readonly BenchRow[]> {
  const rounds = roundsOf(kills);
  const beside = Math.min(rounds, roundsBeside);
  const sqlite = { name: 'SQLite', databaseUrl: null } as const;
  const rows = [
    ...(await measure({
      ...sqlite,
      fault: 'kill',
      rounds,
      medianTarget: atMost({ goal: 80, bound: 150 }),
      p99Target: atMost({ goal: 400, bound: 400 }),
    })),
    ...(await measure({
      ...sqlite,
      fault: 'unplug',
      rounds: beside,
      medianTarget: atMost({ goal: 1_000, bound: 800 }),
      p99Target: atMost({ goal: 1_000, bound: 1_200 }),
    })),
  ];
  const database = await privateDatabase();
  if (database.kind === 'none') return [...rows, leftOut(database.reason)];
  try {
    const { name, url: databaseUrl } = database;
    const mariadb = {
      name,
      databaseUrl,
      fault: 'kill',
      rounds: beside,
      medianTarget: atMost({ goal: 80, bound: 150 }),
      p99Target: atMost({ goal: 400, bound: 400 }),
    } as const;
    return [...rows, ...(await measure(mariadb))];
  } finally {
    await database.stop();
  }
}

async function measure(measurement: Measurement): Promise<readonly BenchRow[]> {
  const { databaseUrl, fault, rounds, medianTarget, p99Target } = measurement;
  const cluster = await startCluster(databaseUrl === null ? {} : { databaseUrl });
  const users = new Users(cluster.urls);
  try {
    await users.start();
    const { acknowledgedAtMs } = users;
    const { gapsMs, checks } = await breakLeaderAgainAndAgain(cluster, { rounds, inFlight, fault, acknowledgedAtMs });
    await users.stop();
    const name = `${measurement.name}, ${fault}`;
    const middle = median(gapsMs);
    const late = quantile(gapsMs, 0.99);
    const note = `longest ${Math.max(...gapsMs).toFixed(0)} ms`;
    const unit = 'ms';
    return [
      {
        name: `${name}: median gap of ${rounds}`,
        measured: middle,
        unit,
        target: medianTarget,
      },
      {
        name: `${name}: p99`,
        measured: late,
        unit,
        target: p99Target,
        note,
      },
      ...lostAndDoubled(name, checks),
    ];
  } finally {
    await cluster.stop();
  }
}

const usersAtOnce = 16;
const authorsCount = 400;
/** After so many statuses, another user replaces this one, and begins at another node. */
const statusesEach = 50;
const post = 'mutation ($input: PostStatusInput!) { postStatus(input: $input) { status { id } } }';

/** Users of an app, who post for many authors through all nodes. */
class Users {
  readonly #urls: readonly string[];
  #isStopped = false;
  #posting: readonly Promise<void>[] = [];
  readonly acknowledgedAtMs: number[] = [];

  constructor(urls: readonly string[]) {
    this.#urls = urls;
  }

  async start(): Promise<void> {
    const authors: string[] = [];
    while (authors.length < authorsCount)
      authors.push(await createUser(this.#urls, { handle: `author.${authors.length}`, name: 'An author' }));
    this.#posting = Array.from({ length: usersAtOnce }, (_, slot) => this.#post(authors, slot));
  }

  async stop(): Promise<void> {
    this.#isStopped = true;
    await Promise.all(this.#posting);
  }

  async #post(authors: readonly string[], slot: number): Promise<void> {
    for (let user = slot; !this.#isStopped; user += 1) {
      const first = user % this.#urls.length;
      const client = connect([...this.#urls.slice(first), ...this.#urls.slice(0, first)]);
      for (let nth = 0; nth < statusesEach && !this.#isStopped; nth += 1) {
        const author = authors[(slot + nth * usersAtOnce + user) % authors.length];
        await client.mutate(post, { input: { author, text: 'What there was to say' } });
        this.acknowledgedAtMs.push(performance.now());
      }
    }
  }
}
