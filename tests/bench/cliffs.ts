// A page's cost must not grow with other people's data. This draws apps with tenants and their pages at random, and measures each page with the
// same own data twice: beside a few other tenants, and beside ten times as many. A case is a cliff if its cost doubles, if it asks SQL, if it
// fails, or if its answer changes. Each cliff is printed with its rules, its query and the command that replays it.
// One own person is a celebrity, who also has ten times as many followers in the larger graph.
//
// A page can also be slow at any size. So the cases are then ranked twice: by their CPU time, and by the memory that
// they allocate, for each entity that they need.
//
// BENCH_ONLY: `growth` or `ranking` runs only that part.
// BENCH_SEED: of the first app; the others count on from it. BENCH_APPS, BENCH_PAGES: the number of apps, and of cases in each.
// BENCH_TENANTS: the few other tenants. BENCH_ROUNDS: of a measurement. BENCH_CASE: only this case runs, such as `4711.3`.
// BENCH_FOLLOWERS: of the celebrity in the larger graph.
// BENCH_CASES: a regular expression. Only the cases whose names match it run, and all of them are printed.
import { randomInt } from 'node:crypto';
import { median } from '#tests/support/load/statistics.ts';
import { upTo } from './support/app-graph.ts';
import { countOf, onlyOf, roundsOf } from './support/parameters.ts';
import { atMost, zero, type BenchRow } from './support/row.ts';
import { detailsOf, headlineOf, priceLineOf } from './tenants/describe-case.ts';
import { drawApp, type App } from './tenants/draw-app.ts';
import { drawCase, type Case } from './tenants/draw-case.ts';
import { drawTenants, ownTenants } from './tenants/draw-tenant.ts';
import { isCliff, judgeCase, type Graphs, type Verdict } from './tenants/judge-case.ts';
import { priceCases, type Price, type Ranked } from './tenants/price-cases.ts';
import { TenantGraph } from './tenants/tenant-graph.ts';

const defaults = { apps: 5, pages: 40, tenants: 4, followers: 100_000, rounds: 5 };
const factor = 10;
/** `requestsOfSingle` warms up a case that runs without the others. Cold code costs the same in both graphs, which would hide the growth. */
const warmUps = { cases: 60, requestsOfSingle: 1_000 };
/** How many of the dearest cases are printed, and how many of those with their rules and queries. */
const printed = { lines: 25, details: 10 };

interface Plan {
  /** Null: both parts run. */
  readonly only: 'growth' | 'ranking' | null;
  readonly seeds: readonly number[];
  /** The numbers of the cases of each app. */
  readonly numbers: readonly number[];
  readonly otherTenants: number;
  /** Of the celebrity in the larger graph. */
  readonly followers: number;
  /** The cases to run. If it is null, all run, and only cliffs and the dearest are printed. */
  readonly chosen: RegExp | null;
}

/** What the cases of one app have shown. */
interface Findings {
  readonly verdicts: readonly Verdict[];
  readonly prices: readonly (Price & { readonly app: App })[];
  /** The number of cases that failed in the ranking. */
  readonly failures: number;
}

/** The standard output is kept for the figures, which may be JSON. */
const print = (line: string): void => void process.stderr.write(`${line}\n`);

export async function run(): Promise<readonly BenchRow[]> {
  const plan = planOf();
  print(`cliffs: BENCH_SEED=${plan.seeds[0]}`);
  await warmUp(plan);
  const findings: Findings[] = [];
  for (const seed of plan.seeds) {
    const found = await measureApp(drawApp(seed), plan);
    if (found !== null) findings.push(found);
  }
  if (findings.length === 0) throw new Error('BENCH_CASES matches no case');
  return [
    ...(plan.only === 'ranking' ? [] : growthRows(findings, plan)),
    ...(plan.only === 'growth' ? [] : rank(findings, plan)),
  ];
}

/** Prints the dearest cases and all that ask SQL, and returns the figures. */
function rank(findings: readonly Findings[], plan: Plan): readonly BenchRow[] {
  const prices = findings.flatMap((found) => found.prices);
  const detailed = new Set<Price>();
  const rankBy = (figure: Ranked, title: string): readonly number[] => {
    print(`by ${title}:`);
    const ranked = prices.toSorted((one, other) => other[figure] - one[figure]);
    for (const [nth, price] of ranked.entries()) {
      const hasDetails = (nth < printed.details || price.statements > 0) && !detailed.has(price);
      if (hasDetails || nth < printed.lines || plan.chosen !== null) print(priceLineOf(price));
      if (!hasDetails) continue;
      printDetails(price.app, price.page, plan);
      detailed.add(price);
    }
    return ranked.map((price) => price[figure]);
  };
  const times = rankBy('microsecondsEach', 'CPU time');
  const sizes = rankBy('kiBEach', 'allocated memory');
  const failed = findings.reduce((sum, { failures }) => sum + failures, 0);
  return [
    {
      name: 'CPU time of the dearest case',
      measured: times[0] ?? Number.NaN,
      unit: 'µs for an entity',
      target: atMost({ goal: 50, bound: 500 }),
      note: `the median of ${prices.length} cases is ${median(times).toFixed(1)} µs; seed ${plan.seeds[0]}`,
    },
    {
      name: 'memory that the most wasteful case allocates',
      measured: sizes[0] ?? Number.NaN,
      unit: 'KiB for an entity',
      target: atMost({ goal: 50, bound: 500 }),
      note: `the median is ${median(sizes).toFixed(1)} KiB`,
    },
    {
      name: 'cases of the ranking that ask SQL or fail',
      measured: failed + prices.filter(({ statements }) => statements > 0).length,
      unit: '',
      target: zero,
    },
  ];
}

function growthRows(findings: readonly Findings[], plan: Plan): readonly BenchRow[] {
  const verdicts = findings.flatMap((found) => found.verdicts);
  const measured = verdicts.filter((verdict) => verdict.kind === 'measured');
  const count = (has: 'grows' | 'asksSql' | 'hasResults'): number => measured.filter((verdict) => verdict[has]).length;
  return [
    {
      name: `cases whose cost doubles with ${factor} times as many other tenants and followers, or that ask SQL or fail`,
      measured: verdicts.filter(isCliff).length,
      unit: '',
      target: zero,
      note:
        `of ${verdicts.length} cases, ${count('grows')} grow, ${count('asksSql')} ask SQL, ` +
        `${verdicts.length - measured.length} fail, and ${count('hasResults')} have results; seed ${plan.seeds[0]}`,
    },
  ];
}

function planOf(): Plan {
  const { BENCH_CASE: single, BENCH_CASES: pattern } = process.env;
  const only = onlyOf(['growth', 'ranking']);
  const otherTenants = countOf('BENCH_TENANTS', defaults.tenants);
  const followers = countOf('BENCH_FOLLOWERS', defaults.followers);
  if (single !== undefined) {
    const [, seed, number] = /^(\d+)\.(\d+)$/.exec(single) ?? [];
    if (seed === undefined) throw new Error(`BENCH_CASE must be a seed and a number, such as 4711.3, got '${single}'`);
    return { only, seeds: [Number(seed)], numbers: [Number(number)], otherTenants, followers, chosen: /./ };
  }
  const first = countOf('BENCH_SEED', randomInt(1, 1_000_000));
  return {
    only,
    seeds: upTo(countOf('BENCH_APPS', defaults.apps)).map((nth) => first + nth),
    numbers: upTo(countOf('BENCH_PAGES', defaults.pages)),
    otherTenants,
    followers,
    chosen: pattern === undefined ? null : new RegExp(pattern),
  };
}

/** Lets V8 compile the product's code. It uses a separate graph, so that it leaves no index and no result behind. */
async function warmUp({ seeds: [seed = 0], numbers }: Plan): Promise<void> {
  const app = drawApp(seed);
  const tenants = drawTenants(app, 0);
  await using graph = await TenantGraph.start(app, tenants);
  const requests = upTo(warmUps.cases).flatMap((number) => drawCase(app, tenants, number).requestsOf(0));
  const [single, ...others] = numbers;
  if (single !== undefined && others.length === 0) {
    const { requestsOf } = drawCase(app, tenants, single);
    requests.push(
      ...upTo(Math.ceil(warmUps.requestsOfSingle / requestsOf(0).length)).flatMap((round) => requestsOf(round)),
    );
  }
  for (const request of requests) await graph.prepare(request)();
}

/** Resolves to null if none of its cases is chosen. */
async function measureApp(app: App, plan: Plan): Promise<Findings | null> {
  const { only, numbers, otherTenants, followers, chosen } = plan;
  const tenants = drawTenants(app, factor * otherTenants);
  const cases = numbers
    .map((number) => drawCase(app, tenants, number))
    .filter(({ id, name }) => chosen?.test(`${id} ${name}`) ?? true);
  if (cases.length === 0) return null;
  await using few =
    only === 'ranking'
      ? null
      : await TenantGraph.start(app, tenants.slice(0, ownTenants + otherTenants), Math.floor(followers / factor));
  await using many = await TenantGraph.start(app, tenants, followers);
  const verdicts = few === null ? [] : await judgeCases(cases, { few, many }, { app, plan });
  const { prices, failures } = await priceCases(only === 'growth' ? [] : cases, many, roundsOf(defaults.rounds));
  for (const [page, message] of failures) {
    print(headlineOf(page, { kind: 'failed', message }));
    printDetails(app, page, plan);
  }
  return { verdicts, prices: prices.map((price) => ({ ...price, app })), failures: failures.size };
}

async function judgeCases(
  cases: readonly Case[],
  graphs: Graphs,
  { app, plan }: { app: App; plan: Plan },
): Promise<readonly Verdict[]> {
  const verdicts: Verdict[] = [];
  for (const page of cases) {
    const verdict = await judgeCase(page, graphs, roundsOf(defaults.rounds));
    verdicts.push(verdict);
    if (isCliff(verdict) || plan.chosen !== null) print(headlineOf(page, verdict));
    if (isCliff(verdict) || cases.length === 1) printDetails(app, page, plan);
  }
  return verdicts;
}

function printDetails(app: App, page: Case, { otherTenants, followers }: Plan): void {
  const size =
    (otherTenants === defaults.tenants ? '' : `BENCH_TENANTS=${otherTenants} `) +
    (followers === defaults.followers ? '' : `BENCH_FOLLOWERS=${followers} `);
  for (const line of [...detailsOf(app, page), `${size}BENCH_CASE=${page.id} npm run bench -- cliffs`])
    print(`    ${line}`);
}
