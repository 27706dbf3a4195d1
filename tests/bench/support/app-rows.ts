// Turns the rounds of `app.ts` into rows.
import { median } from '#tests/support/load/statistics.ts';
import type { ComparedApp, DrawRequest, ForEach } from './compared-app.ts';
import { atLeast, atMost, type BenchRow } from './row.ts';

/** What one request costs a server and its database. `fetches`: the statements of a node that read. */
export type Cost = Readonly<Record<'micros' | 'kiB' | 'statements' | 'fetches', number>>;
/** `mercurius` has MariaDB. `postgres` is the same server with PostgreSQL, where that is installed. */
export type Round = ForEach<Cost> & { readonly postgres?: Cost };
type Peer = Exclude<keyof Round, 'node'>;

const databaseOf: Readonly<Record<Peer, string>> = { mercurius: 'MariaDB', postgres: 'PostgreSQL' };

interface Measured<Ids> {
  /** The mix, from the start on. */
  readonly cold: Round;
  readonly rounds: ReadonlyMap<DrawRequest<Ids>, readonly Round[]>;
}

/** The factor by which the ratio of a mix may differ from what its pages predict. Beyond it, one of them is wrong. */
const mixFactor = { goal: 1.15, bound: 1.35 };

export function rowsOfApp<Ids>(
  app: Pick<ComparedApp<Ids>, 'name' | 'kinds' | 'anyPage' | 'allocatedKiB'>,
  { cold, rounds }: Measured<Ids>,
): readonly BenchRow[] {
  const roundsOf = (draw: DrawRequest<Ids>) => rounds.get(draw) ?? [];
  const sumOfPages = (server: keyof Round): number =>
    app.anyPage.parts.reduce((sum, page) => sum + medianOf(roundsOf(page), server, 'micros'), 0);
  return app.kinds.flatMap(({ name, draw, ...limits }): readonly BenchRow[] => {
    const [title, own] = [`${app.name}: ${name}`, roundsOf(draw)];
    const measured = lowerRatioOf(own);
    const row = {
      name: `${title}, against mercurius`,
      measured,
      unit: '×',
      target: atLeast(limits),
      note: noteOn(own),
    };
    if (draw !== app.anyPage) return [row];
    const predicted = sumOfPages(peersIn(own)[0]) / sumOfPages('node');
    return [
      { ...row, note: `${row.note}; in the first minute ${lowerRatioOf([cold]).toFixed(2)} ×, ${microsOf([cold])}` },
      {
        name: `${title}, off what its pages predict`,
        measured: Math.max(measured / predicted, predicted / measured),
        unit: '×',
        target: atMost(mixFactor),
        note: `they predict ${predicted.toFixed(2)} ×`,
      },
      {
        name: `${title}, allocated for a request`,
        measured: medianOf(own, 'node', 'kiB'),
        unit: 'KiB',
        target: atMost(app.allocatedKiB),
      },
    ];
  });
}

/** The mix of an app whose node has a cache of `cacheBytes`, for a graph of `graphBytes`. */
export function rowOfSmallCache(
  app: string,
  {
    cacheBytes,
    graphBytes,
    rounds,
  }: Record<'cacheBytes' | 'graphBytes', number> & { readonly rounds: readonly Round[] },
): BenchRow {
  const mebibytes = (bytes: number): string => `${(bytes / 2 ** 20).toFixed(1)} MiB`;
  return {
    name: `${app}: the mix with a cache of a quarter of the graph, against mercurius`,
    measured: lowerRatioOf(rounds),
    unit: '×',
    target: atLeast({ goal: 0.3, bound: 0.09 }),
    note: `${mebibytes(cacheBytes)} for ${mebibytes(graphBytes)}; ${noteOn(rounds)}`,
  };
}

/** The ratio of each round. */
function ratiosOf(rounds: readonly Round[], peer: Peer): readonly number[] {
  return rounds.flatMap(({ node, [peer]: cost }) => (cost === undefined ? [] : cost.micros / node.micros));
}

/** The peers that were measured, the faster one first. A row is judged beside that one. */
function peersIn(rounds: readonly Round[]): readonly [Peer, ...Peer[]] {
  if (ratiosOf(rounds, 'postgres').length === 0) return ['mercurius'];
  const isFaster = median(ratiosOf(rounds, 'postgres')) < median(ratiosOf(rounds, 'mercurius'));
  return isFaster ? ['postgres', 'mercurius'] : ['mercurius', 'postgres'];
}

function lowerRatioOf(rounds: readonly Round[]): number {
  return median(ratiosOf(rounds, peersIn(rounds)[0]));
}

function medianOf(rounds: readonly Round[], server: keyof Round, figure: keyof Cost): number {
  return median(rounds.flatMap((round) => round[server]?.[figure] ?? []));
}

function microsOf(rounds: readonly Round[]): string {
  const of = (server: keyof Round) => medianOf(rounds, server, 'micros').toFixed(0);
  const theirs = peersIn(rounds).map((peer) => `${of(peer)} µs with ${databaseOf[peer]}`);
  return `${of('node')} µs a request against ${theirs.join(' and ')}`;
}

function noteOn(rounds: readonly Round[]): string {
  const [peer] = peersIn(rounds);
  const ratios = ratiosOf(rounds, peer);
  const of = (server: keyof Round, figure: keyof Cost, digits = 0) => medianOf(rounds, server, figure).toFixed(digits);
  return (
    `${Math.min(...ratios).toFixed(2)} to ${Math.max(...ratios).toFixed(2)} in ${rounds.length} rounds; ${microsOf(rounds)}; ` +
    `${of('node', 'kiB')} KiB allocated against ${of(peer, 'kiB')} KiB; ` +
    `${of('node', 'statements', 2)} SQL statements (${of('node', 'fetches', 2)} to read) against ${of('mercurius', 'statements', 2)}`
  );
}
