// A page's cost must not grow with other people's data. This draws apps with tenants and their pages at random, and measures each page with the
// same own data twice: beside a few other tenants, and beside ten times as many. A case is a cliff if its cost doubles, if it asks SQL, if it
// fails, or if its answer changes. Each cliff is printed with its rules, its query and the command that replays it.
//
// BENCH_SEED: of the first app; the others count on from it. BENCH_APPS, BENCH_PAGES: the number of apps, and of cases in each.
// BENCH_TENANTS: the few other tenants. BENCH_ROUNDS: of a measurement. BENCH_CASE: only this case runs, such as `4711.3`.
// BENCH_CASES: a regular expression. Only the cases whose names match it run, and all of them are printed.
import { randomInt } from 'node:crypto';
import { upTo } from './support/app-graph.ts';
import { countOf, roundsOf } from './support/parameters.ts';
import { zero, type BenchRow } from './support/row.ts';
import { detailsOf, headlineOf } from './tenants/describe-case.ts';
import { drawApp } from './tenants/draw-app.ts';
import { drawCase } from './tenants/draw-case.ts';
import { drawTenants, ownTenants } from './tenants/draw-tenant.ts';
import { isCliff, judgeCase, type Verdict } from './tenants/judge-case.ts';
import { TenantGraph } from './tenants/tenant-graph.ts';

const defaults = { apps: 5, pages: 40, tenants: 4, rounds: 5 };
const factor = 10;
/** `requestsOfSingle` warms up a case that runs without the others. Cold code costs the same in both graphs, which would hide the growth. */
const warmUps = { cases: 60, requestsOfSingle: 1_000 };

interface Plan {
  readonly seeds: readonly number[];
  /** The numbers of the cases of each app. */
  readonly numbers: readonly number[];
  readonly otherTenants: number;
  /** The cases to run. If it is null, all run, and only cliffs are printed. */
  readonly chosen: RegExp | null;
}

/** The standard output is kept for the figures, which may be JSON. */
const print = (line: string): void => void process.stderr.write(`${line}\n`);

export async function run(): Promise<readonly BenchRow[]> {
  const plan = planOf();
  print(`cliffs: BENCH_SEED=${plan.seeds[0]}`);
  await warmUp(plan);
  const verdicts: Verdict[] = [];
  for (const seed of plan.seeds) verdicts.push(...(await judgeApp(seed, plan)));
  if (verdicts.length === 0) throw new Error('BENCH_CASES matches no case');
  const measured = verdicts.filter((verdict) => verdict.kind === 'measured');
  const count = (has: 'grows' | 'asksSql' | 'hasResults'): number => measured.filter((verdict) => verdict[has]).length;
  return [
    {
      name: `cases whose cost doubles with ${factor} times as many other tenants, or that ask SQL or fail`,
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
  const otherTenants = countOf('BENCH_TENANTS', defaults.tenants);
  if (single !== undefined) {
    const [, seed, number] = /^(\d+)\.(\d+)$/.exec(single) ?? [];
    if (seed === undefined) throw new Error(`BENCH_CASE must be a seed and a number, such as 4711.3, got '${single}'`);
    return { seeds: [Number(seed)], numbers: [Number(number)], otherTenants, chosen: /./ };
  }
  const first = countOf('BENCH_SEED', randomInt(1, 1_000_000));
  return {
    seeds: upTo(countOf('BENCH_APPS', defaults.apps)).map((nth) => first + nth),
    numbers: upTo(countOf('BENCH_PAGES', defaults.pages)),
    otherTenants,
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

async function judgeApp(seed: number, { numbers, otherTenants, chosen }: Plan): Promise<readonly Verdict[]> {
  const app = drawApp(seed);
  const tenants = drawTenants(app, factor * otherTenants);
  const cases = numbers
    .map((number) => drawCase(app, tenants, number))
    .filter(({ id, name }) => chosen?.test(`${id} ${name}`) ?? true);
  if (cases.length === 0) return [];
  await using few = await TenantGraph.start(app, tenants.slice(0, ownTenants + otherTenants));
  await using many = await TenantGraph.start(app, tenants);
  const size = otherTenants === defaults.tenants ? '' : `BENCH_TENANTS=${otherTenants} `;
  const verdicts: Verdict[] = [];
  for (const page of cases) {
    const verdict = await judgeCase(page, { few, many }, roundsOf(defaults.rounds));
    verdicts.push(verdict);
    if (isCliff(verdict) || chosen !== null) print(headlineOf(page, verdict));
    if (isCliff(verdict) || cases.length === 1)
      for (const line of [...detailsOf(app, page), `${size}BENCH_CASE=${page.id} npm run bench -- cliffs`])
        print(`    ${line}`);
  }
  return verdicts;
}
