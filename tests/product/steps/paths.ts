/** What a query of a whole list along paths does not show: its order by time, its pages, and where each entry comes from. */
import { deepStrictEqual, ok } from 'node:assert/strict';
import { QueryDraws } from '../draw/draw-queries.ts';
import type { Draws } from '../draw/draws.ts';
import { fieldOf, throughOf, type Through } from '../model/app.ts';
import { withoutForReads } from '../model/features.ts';
import type { Entity } from '../model/graph.ts';
import type { Arrival, Entry } from '../model/paths.ts';
import { idOf, View } from '../model/reads.ts';
import { itOf, type Run, type Who } from '../run.ts';
import { filterOf, literal } from '../site/documents.ts';
import { associationType, uncapitalized } from '../site/names.ts';
import { backwards, checkBackwards } from './backwards.ts';
import { NotApplicable, type Steps } from './step.ts';

export const pathSteps = {
  'pages along paths': { weight: 5, play: readPages },
} satisfies Steps;

interface Edge {
  readonly time: string;
  readonly path: string;
  readonly node: { readonly id: string };
  readonly from: { readonly id: string } | null;
}

interface Page {
  readonly totalCount: number;
  readonly isCut: boolean;
  readonly edges: readonly Edge[];
  readonly pageInfo: { readonly endCursor: string | null; readonly hasNextPage: boolean };
}

async function readPages(run: Run, draws: Draws): Promise<void> {
  const who = run.drawClient(draws)();
  const view = new View(run.graph, who.actor);
  if (who.isRefused || run.app.throughs.length === 0) throw new NotApplicable();
  const list = draws.pick(run.app.throughs);
  const start = draws.among(view.matching(list.type, undefined).filter((each) => view.entries(each, list).length > 1));
  if (start === undefined) throw new NotApplicable();
  await readList(run, draws, { who, start, list });
}

export async function readList(
  run: Run,
  draws: Draws,
  { who, start, list }: Pick<Paging, 'who' | 'start' | 'list'>,
): Promise<void> {
  const view = new View(run.graph, who.actor);
  const where = draws.maybe(list.to === 'Entity' ? 0 : 0.3, () => new QueryDraws(draws, run.graph).condition(list.to));
  const timed = await withTimes(run, view.entries(start, list, where));
  const [since, until] = [0.3, 0.2].map((likelihood) =>
    draws.maybe(timed.length === 0 ? 0 : likelihood, () => draws.pick(timed).time),
  );
  const expected = timed.filter(
    ({ time }) => (since === undefined || time >= since) && (until === undefined || time < until),
  );
  const given = Object.entries({ since, until, where: where && filterOf(where) }).filter(([, value]) => value);
  const edges = await allEdges(run, draws, {
    who,
    start,
    list,
    selecting: given.map(([name, value]) => `${name}: ${literal(value)}`).join(', '),
    count: expected.length,
  });
  const times = expected.map(({ time }) => time).toSorted();
  deepStrictEqual(
    edges.map(({ time }) => time),
    times.toReversed(),
  );
  const left = new Set(expected);
  for (const edge of edges) {
    const fits = ({ end, by, path }: Arrival): boolean =>
      run.site.translate(`${idOf(end.tag)} ${by ? idOf(by.from.tag) : undefined} ${path}`) ===
      `${edge.node.id} ${edge.from?.id} ${edge.path}`;
    const entry = [...left].find(({ time, newest }) => time === edge.time && newest.some(fits));
    ok(entry !== undefined && left.delete(entry), `the model has no entry ${JSON.stringify(edge)}`);
  }
  if (expected.length > 0 && expected.length < timed.length) run.saw('a span of time');
  if (where === undefined && expected.length === timed.length)
    run.noteFeatures(
      withoutForReads,
      (graph) => new View(graph, who.actor).entries(start, throughOf(graph.app, list.name) ?? list).length,
    );
  if (list.to === 'Entity') run.saw('paths to several types');
}

interface Paging {
  readonly who: Who;
  readonly start: Entity;
  readonly list: Through;
  /** The arguments that choose entries. */
  readonly selecting: string;
  /** How many entries the model has. */
  readonly count: number;
}

/** Each page comes from any node, and has another size. */
async function allEdges(run: Run, draws: Draws, { who, start, list, selecting, count }: Paging): Promise<Edge[]> {
  const selected = 'totalCount isCut edges { time path node { id } from { id } } pageInfo { endCursor hasNextPage }';
  const field = `page: ${list.name}(first: $first, after: $after, ${selecting}) { ${selected} }`;
  const query = `query ($first: Int, $after: String) { it: ${uncapitalized(list.type)}(id: "${idOf(start.tag)}") { ${field} } }`;
  const all: Edge[] = [];
  let after: string | null = null;
  do {
    const first = draws.between(1, 4);
    const result = await run.ask(who, { query, variables: { first, after } }, { node: draws.below(3) });
    deepStrictEqual(result.errors, undefined);
    const { edges, isCut, pageInfo, totalCount } = (itOf(result) as { readonly page: Page }).page;
    const left = count - all.length;
    deepStrictEqual(
      { length: edges.length, hasNextPage: pageInfo.hasNextPage, totalCount, isCut },
      { length: Math.min(first, left), hasNextPage: left > first, totalCount: count, isCut: false },
    );
    all.push(...edges);
    after = pageInfo.endCursor;
  } while (all.length < count);
  const fromEnd = `query (${backwards.variables}) { it: ${uncapitalized(list.type)}(id: "${idOf(start.tag)}") {
    page: ${list.name}(${backwards.arguments}, ${selecting}) { entries: edges { time path node { id } from { id } } ${backwards.selected} } } }`;
  await checkBackwards(run, draws, all, async (variables, node) => {
    const result = await run.ask(who, { query: fromEnd, variables }, { node });
    deepStrictEqual(result.errors, undefined);
    return (itOf(result) as { readonly page: unknown }).page;
  });
  return all;
}

/** The model has no clock. So it asks the product for the time of each single association. */
async function withTimes(run: Run, entries: readonly Entry[]): Promise<{ time: string; newest: Arrival[] }[]> {
  const timed = [];
  for (const { arrivals } of entries) {
    const times: string[] = [];
    for (const arrival of arrivals) times.push(await timeOf(run, arrival));
    const time = times.toSorted().at(-1) ?? '';
    timed.push({ time, newest: arrivals.filter((_, nth) => times[nth] === time) });
  }
  return timed;
}

async function timeOf({ app, site }: Run, { by, end }: Arrival): Promise<string> {
  const to = `"${idOf(end.tag)}"`;
  const field = by
    ? `associations(from: "${idOf(by.from.tag)}", type: "${associationType(app, fieldOf(app, by.field))}", to: [${to}]) { edges { time } }`
    : `node(id: ${to}) { ... on Entity { time: createdAt } }`;
  const result = await site.ask(site.operator, { query: `{ ${field} }` });
  const time = /"time":"(.*?)"/.exec(JSON.stringify(result.data))?.[1];
  ok(time !== undefined, `${field} has no time: ${JSON.stringify(result)}`);
  return time;
}
