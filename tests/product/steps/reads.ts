import { deepStrictEqual, ok } from 'node:assert/strict';
import { isDeepStrictEqual } from 'node:util';
import type { GraphResult } from '#server/client/client.ts';
import { waitFor } from '#tests/support/wait.ts';
import { checkPlans } from '../checks/plans.ts';
import type { Wanted } from '../draw/draw-changes.ts';
import { QueryDraws } from '../draw/draw-queries.ts';
import type { Draws } from '../draw/draws.ts';
import { abstractOf, readFieldsOf, typeOf } from '../model/app.ts';
import { appsWithoutFeatures, withoutForReads } from '../model/features.ts';
import type { Entity, Graph } from '../model/graph.ts';
import { measures, View, type Query, type Selection } from '../model/reads.ts';
import type { Change } from '../model/changes.ts';
import { write } from '../model/writes.ts';
import { itOf, sorted, type Client, type Run } from '../run.ts';
import { afterList, filterOf, mutationRequest, queryRequest, typedOperation } from '../site/documents.ts';
import { plural, uncapitalized } from '../site/names.ts';
import { waitMsMax } from '../site/site.ts';
import { changeSomething, sendTyped } from './mutations.ts';
import { backwards, checkBackwards } from './backwards.ts';
import { NotApplicable, type Steps } from './step.ts';

export const readSteps = {
  'a query': {
    weight: 18,
    async play(run, draws) {
      const [client, query] = [run.drawClient(draws, 0.15), new QueryDraws(draws, run.graph).query()];
      const asking = {
        way: run.drawWay(draws, client(), ['POST', 'POST', 'GET', 'WebSocket', 'the client']),
        node: draws.below(3),
      };
      await run.read(client, query, asking);
      await run.read(client, query, asking);
      if (asking.way !== 'start()' && draws.aside.chance(0.4)) await checkPlans(run, client(), query, asking);
      run.favourites = [...run.favourites.slice(-5), { client, query }];
      run.noteRead(client(), query);
      run.saw(query.kind);
      if ('where' in query && query.where) run.saw('a filter');
      if ('order' in query && query.order) run.saw('an order');
      if (listsOf(query).some(({ order }) => measures.some((name) => name === order?.by)))
        run.saw('an order by the paths');
      await readRanking(run, draws.aside, client);
    },
  },
  'earlier queries again': { weight: 8, play: askFavourites },
  'a query from cached parts': {
    weight: 3,
    async play(run, draws) {
      const [client, query] = [run.drawClient(draws, 0.15), new QueryDraws(draws, run.graph).query()];
      await readAround(run, client, { query, after: draws.pick(run.app.types).name }, () =>
        changeSomething(run, draws),
      );
    },
  },
  'a right is withdrawn': {
    weight: 3,
    async play(run, draws) {
      const client = run.drawClient(draws, 0);
      const { actor } = client();
      const lostIn = (after: Graph): Entity | undefined =>
        after.all().find((entity) => {
          const before = run.graph.entities.get(entity.tag);
          return before !== undefined && run.graph.may(actor, 'read', before) && !after.may(actor, 'read', entity);
        });
      const change = findChange(run, draws, (after) => lostIn(after) !== undefined);
      const lost = change && lostIn(write(run.graph, 'operator', [change]).after);
      // A list in which the entity stays.
      const fields = readFieldsOf(run.app, lost?.type ?? '').filter(
        ({ name, to }) => lost?.ends[name]?.length && !abstractOf(run.app, to),
      );
      if (change === undefined || lost === undefined || fields.length === 0) throw new NotApplicable();
      const { inverse, to } = draws.pick(fields);
      const select = { properties: [], fields: [{ field: inverse, select: { properties: [], fields: [] } }] };
      const query = { kind: 'list', type: to, select } as const;
      await readAround(run, client, { query, after: lost.type }, () => sendTyped(run, draws, run.operator, change));
    },
  },
  pages: {
    weight: 2,
    async play(run, draws) {
      const who = run.drawClient(draws)();
      const { name: type } = draws.pick(run.app.types);
      const where = draws.maybe(0.5, () => new QueryDraws(draws, run.graph).condition(type));
      if (who.isRefused) throw new NotApplicable();
      const order =
        typeOf(run.app, type).isBuiltIn || type === run.app.person ? '' : draws.pick(['', 'orderBy: { size: DESC }']);
      const list = `${uncapitalized(plural(type))}(first: ${draws.between(1, 3)}, after: $after, where: $where, ${order})`;
      const query = `query ($after: String, $where: ${type}Filter) { it: ${list} { nodes { tag } pageInfo { endCursor hasNextPage } } }`;
      const unordered: unknown[] = [];
      for (let after: string | null = null, isLast = false, pages = 0; !isLast; pages++) {
        // A page may be empty, but it must get past at least one entity.
        ok(pages <= run.graph.all(type).length, 'the pages do not end');
        const result = await run.ask(
          who,
          { query, variables: { after, where: where && filterOf(where) } },
          { node: draws.below(3) },
        );
        deepStrictEqual(result.errors, undefined);
        const { nodes, pageInfo } = itOf(result) as Page;
        unordered.push(...nodes.map(({ tag }) => tag));
        [after, isLast] = [pageInfo.endCursor, !pageInfo.hasNextPage];
      }
      run.compare({ data: { it: { unordered } } }, who, (view) => ({
        unordered: view.matching(type, where).map(({ tag }) => tag),
      }));
      const fromEnd = `query (${backwards.variables}, $where: ${type}Filter) {
        it: ${uncapitalized(plural(type))}(${backwards.arguments}, where: $where, ${order}) { entries: nodes { tag } ${backwards.selected} } }`;
      const entries = unordered.map((tag) => ({ tag }));
      await checkBackwards(run, draws, entries, async (page, node) =>
        itOf(await run.ask(who, { query: fromEnd, variables: { ...page, where: where && filterOf(where) } }, { node })),
      );
    },
  },
  'a live query': {
    weight: 2,
    async play(run, draws) {
      const [client, query] = [run.drawClient(draws), new QueryDraws(draws, run.graph).query()];
      if (client().isRefused) throw new NotApplicable();
      await watch(run, client, query);
    },
  },
  'a query that one feature decides': {
    weight: 6,
    async play(run, draws) {
      const apps = [...appsWithoutFeatures(run.app)].filter(([feature]) => feature in withoutForReads);
      for (const [, app] of draws.shuffled(apps).slice(0, 4))
        for (let tries = 0; tries < 15; tries++) {
          const [client, queries] = [run.drawClient(draws, 0.1), new QueryDraws(draws, run.graph)];
          const query = draws.maybe(0.4, () => queries.alongPaths()) ?? queries.query();
          const [answer, other] = [run.graph, run.graph.under(app)].map((graph) => answerIn(graph, client, query));
          if (client().isRefused || isDeepStrictEqual(answer, other)) continue;
          run.noteRead(client(), query);
          await run.read(client, query, { node: draws.below(3) });
          return;
        }
      throw new NotApplicable();
    },
  },
  'a watched list along paths changes': {
    weight: 3,
    async play(run, draws) {
      const query = new QueryDraws(draws, run.graph).alongPaths();
      if (query === undefined) throw new NotApplicable();
      await watchChange(run, draws, run.drawClient(draws), query);
    },
  },
  'a watched answer changes': {
    weight: 3,
    play: (run, draws) => watchChange(run, draws, run.drawClient(draws, 0), new QueryDraws(draws, run.graph).query()),
  },
  'a change of what is hidden': {
    weight: 3,
    async play(run, draws) {
      const client = run.drawClient(draws, 0);
      const known = (graph: Graph): unknown => new View(graph, client().actor).everything();
      const change = findChange(
        run,
        draws,
        (after, { tag, links }) =>
          isDeepStrictEqual(known(after), known(run.graph)) &&
          !isDeepStrictEqual(after.entities, run.graph.entities) &&
          // An association that is added again gets a new time, which the model does not know.
          !links.some(
            ({ how, field, to }) => how !== 'remove' && run.graph.entities.get(tag)?.ends[field]?.includes(to ?? ''),
          ),
      );
      if (change === undefined || client().isRefused) throw new NotApplicable();
      const queries = Array.from({ length: 3 }, () => queryRequest(run.app, new QueryDraws(draws, run.graph).query()));
      // The refusal for a hidden entity must be that for a deleted one, unless the client may take it back.
      const isHidden =
        change.act === 'delete' && write(run.graph, client().actor, [change]).faults.includes('NOT_FOUND');
      const requests = [...queries, ...(isHidden ? [mutationRequest(typedOperation(run.app, change))] : [])];
      const responses = async (): Promise<unknown[]> => {
        const all = [];
        for (const request of requests) all.push(withoutMoment(await run.ask(client(), request)));
        return all;
      };
      const before = await responses();
      await sendTyped(run, draws, run.operator, change);
      if (!client().isRefused) deepStrictEqual(await responses(), before);
    },
  },
} satisfies Steps;

export const aggregateSteps = {
  // The database answers it, so it depends on single properties of a whole type.
  'an update changes a watched aggregate': {
    weight: 1,
    async play(run, draws) {
      const summed = run.app.types.filter(({ properties }) => properties.some(({ isSearched }) => isSearched));
      const { type } = draws.among(summed.flatMap(({ name }) => run.graph.all(name))) ?? {};
      if (type === undefined) throw new NotApplicable();
      for (const client of [run.operator, run.drawClient(draws, 0)])
        await watchChange(run, draws, client, { kind: 'aggregate', type }, { act: 'update', type });
    },
  },
} satisfies Steps;

interface Page {
  readonly nodes: readonly { readonly tag: string }[];
  readonly pageInfo: { readonly endCursor: string | null; readonly hasNextPage: boolean };
}

/** It stays live for a while, so later steps check that their changes reach it. */
async function readRanking(run: Run, draws: Draws, client: Client): Promise<void> {
  const query = new QueryDraws(draws, run.graph).ranking();
  for (let times = 0; times < 2; times++) await run.read(client, query, { node: draws.below(3) });
  if (client().isRefused) return;
  if (draws.chance(0.15)) await watch(run, client, query);
  if (query.kind === 'leaderboard') run.saw('leaderboard');
  if (query.kind === 'search' && query.order) run.saw('a sorted search');
  if (query.kind === 'list' && query.order?.isMissingGreatest === true) run.saw('missing values as the greatest');
}

export function answerIn(graph: Graph, client: Client, query: Query): unknown {
  return sorted(new View(graph, client().actor).answer(query));
}

function listsOf(query: Query): Selection['fields'] {
  return 'select' in query ? query.select.fields : [];
}

/** Asks until the parts of the answer are cached, makes a change, and asks again. Then everybody else asks, who may get the same parts. */
export async function readAround(
  run: Run,
  client: Client,
  { after, query }: { readonly query: Query; readonly after: string },
  change: () => Promise<void>,
): Promise<void> {
  const read = async (first: number, who = client()): Promise<void> => {
    const result = await run.ask(who, afterList(queryRequest(run.app, query), after, first));
    run.compare(result, who, (view) => view.answer(query));
  };
  // The repeated request is also cached as a whole, for all people.
  for (const first of [50, 51, 52, 54, 54]) await read(first);
  await change();
  await read(53);
  if (!run.app.hasRules) return;
  const handles = run.graph.all(run.app.person).map(({ values }) => String(values['handle']));
  for (const handle of [...handles, null]) await read(54, run.as(handle));
  await read(54, run.operator());
}

export async function watch(run: Run, client: Client, query: Query): Promise<void> {
  const request = queryRequest(run.app, query);
  run.trace.push(`${JSON.stringify(client().actor)}, live: ${request.query}`);
  run.live.push({ client, query, ...run.site.watch(client(), request) });
  if (run.live.length > 4) run.live.shift()?.stop();
  await checkLive(run);
}

/** A query is live and its answer is cached. Then a change alters that answer, often only by the rules. */
async function watchChange(run: Run, draws: Draws, client: Client, query: Query, wanted?: Wanted): Promise<void> {
  const answer = answerIn(run.graph, client, query);
  const change = findChange(run, draws, (after) => !isDeepStrictEqual(answerIn(after, client, query), answer), wanted);
  if (change === undefined || client().isRefused) throw new NotApplicable();
  await watch(run, client, query);
  // Those who see it alike share its runs.
  const others = [0, 1, 2].map(() => run.drawClient(draws.aside, 0)).filter((other) => !other().isRefused);
  const request = queryRequest(run.app, query);
  const beside = others.map((other) => ({ client: other, query, ...run.site.watch(other(), request) }));
  run.live.push(...beside);
  await checkLive(run);
  for (let times = 0; times < 2; times++) await run.read(client, query);
  run.noteRead(client(), query);
  await sendTyped(run, draws, run.operator, change);
  await run.read(client, query);
  await checkLive(run);
  for (const { stop } of beside) stop();
  run.live = run.live.filter((each) => !beside.includes(each));
}

export async function askFavourites(run: Run): Promise<void> {
  for (const { client, query } of run.favourites) await run.read(client, query);
  await checkLive(run);
}

/** Waits until the last answer of each live query is that of the model. */
export async function checkLive(run: Run): Promise<void> {
  for (const { client, stop } of run.live) if (client().isRefused) stop();
  run.live = run.live.filter(({ client }) => !client().isRefused);
  for (const { client, query, results } of run.live) {
    const isCurrent = (): boolean => {
      const last = results.at(-1);
      if (last !== undefined) run.compare(last, client(), (view) => view.answer(query));
      return last !== undefined;
    };
    await waitFor(`the live query ${queryRequest(run.app, query).query}`, isCurrent, waitMsMax / 3);
  }
}

/** A change by an operator that leads to such a graph. */
export function findChange(
  run: Run,
  draws: Draws,
  isWanted: (after: Graph, change: Change) => boolean,
  among?: Wanted,
): Change | undefined {
  for (let tries = 0; tries < 30; tries++) {
    const change = run.changes(draws, 'operator').one(run.graph, among);
    const { after, faults } = write(run.graph, 'operator', [change]);
    if (faults.length === 0 && isWanted(after, change)) return change;
  }
  return undefined;
}

/** What tells when and where a response was made. */
const ofMoment = new Set(['index', 'commit', 'node', 'role', 'term', 'leaderHeardMs', 'idempotencyKey']);

function withoutMoment(result: GraphResult): unknown {
  return JSON.parse(JSON.stringify(result), (name, value: unknown) => (ofMoment.has(name) ? undefined : value));
}
