import { deepStrictEqual, ok } from 'node:assert/strict';
import { isDeepStrictEqual } from 'node:util';
import type { GraphResult } from '#server/client/client.ts';
import { waitFor } from '#tests/support/wait.ts';
import { QueryDraws } from '../draw/draw-queries.ts';
import type { Draws } from '../draw/draws.ts';
import { fieldsOf, typeOf } from '../model/app.ts';
import type { Entity, Graph } from '../model/graph.ts';
import { idOf, View, type Query } from '../model/reads.ts';
import type { Change } from '../model/changes.ts';
import { write } from '../model/writes.ts';
import { itOf, type Client, type Run } from '../run.ts';
import { afterList, filterOf, mutationRequest, queryRequest, typedOperation } from '../site/documents.ts';
import { plural, uncapitalized } from '../site/names.ts';
import { waitMsMax } from '../site/site.ts';
import { changeSomething, sendTyped } from './mutations.ts';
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
      run.favourites = [...run.favourites.slice(-5), { client, query }];
      run.saw(query.kind);
      if ('where' in query && query.where) run.saw('a filter');
      if ('order' in query && query.order) run.saw('an order');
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
      const fields = fieldsOf(run.app, lost?.type ?? '').filter(({ name }) => lost?.ends[name]?.length);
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
      for (let after: string | null = null, isLast = false; !isLast && unordered.length < 100;) {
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
    },
  },
  'a live query': {
    weight: 2,
    async play(run, draws) {
      const [client, query] = [run.drawClient(draws), new QueryDraws(draws, run.graph).query()];
      if (client().isRefused) throw new NotApplicable();
      const request = queryRequest(run.app, query);
      run.trace.push(`${JSON.stringify(client().actor)}, live: ${request.query}`);
      run.live.push({ client, query, ...run.site.watch(client(), request) });
      if (run.live.length > 3) run.live.shift()?.stop();
      await checkLive(run);
    },
  },
  'a subscription that resumes': { weight: 2, play: resume },
  'a change of what is hidden': {
    weight: 3,
    async play(run, draws) {
      const client = run.drawClient(draws, 0);
      const known = (graph: Graph): unknown => new View(graph, client().actor).everything();
      const change = findChange(
        run,
        draws,
        (after) =>
          isDeepStrictEqual(known(after), known(run.graph)) && !isDeepStrictEqual(after.entities, run.graph.entities),
      );
      if (change === undefined || client().isRefused) throw new NotApplicable();
      const queries = Array.from({ length: 3 }, () => queryRequest(run.app, new QueryDraws(draws, run.graph).query()));
      // The refusal for a hidden entity must be that for a deleted one.
      const isHidden =
        change.act === 'delete' && !new View(run.graph, client().actor).sees(run.graph.entities.get(change.tag));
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

interface Page {
  readonly nodes: readonly { readonly tag: string }[];
  readonly pageInfo: { readonly endCursor: string | null; readonly hasNextPage: boolean };
}

/** Asks until the parts of the answer are cached, makes a change, and asks again. */
async function readAround(
  run: Run,
  client: Client,
  { after, query }: { readonly query: Query; readonly after: string },
  change: () => Promise<void>,
): Promise<void> {
  const read = async (first: number): Promise<void> => {
    const result = await run.ask(client(), afterList(queryRequest(run.app, query), after, first));
    run.compare(result, client(), (view) => view.answer(query));
  };
  for (const first of [50, 51, 52]) await read(first);
  await change();
  await read(53);
}

async function askFavourites(run: Run): Promise<void> {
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
function findChange(run: Run, draws: Draws, isWanted: (after: Graph) => boolean): Change | undefined {
  for (let tries = 0; tries < 30; tries++) {
    const change = run.changes(draws, 'operator').one(run.graph);
    const { after, faults } = write(run.graph, 'operator', [change]);
    if (faults.length === 0 && isWanted(after)) return change;
  }
  return undefined;
}

/** What tells when and where a response was made. */
const ofMoment = new Set(['index', 'commit', 'node', 'role', 'term', 'leaderHeardMs', 'idempotencyKey']);

function withoutMoment(result: GraphResult): unknown {
  return JSON.parse(JSON.stringify(result), (name, value: unknown) => (ofMoment.has(name) ? undefined : value));
}

/** A subscriber comes back after some commits. It hears of what it sees now, and of the removal of what it saw then. */
async function resume(run: Run, draws: Draws): Promise<void> {
  const { site } = run;
  await site.catchUp();
  const from = site.atLeast + 1;
  const graphs = [run.graph];
  const client = run.drawClient(draws, 0.15);
  const seen = draws.among(
    run.graph.all().filter((entity) => entity.type !== run.app.person && run.graph.may(client().actor, 'read', entity)),
  );
  const self = run.graph.personOf(client().actor);
  const changes = [
    seen &&
      (() =>
        sendTyped(run, draws, run.operator, { act: 'delete', type: seen.type, tag: seen.tag, values: {}, links: [] })),
    self && (() => sendTyped(run, draws, run.operator, run.changes(draws, 'operator').update(run.graph, self))),
    () => changeSomething(run, draws),
    () => changeSomething(run, draws),
  ];
  for (const change of draws.shuffled(draws.some(0.6, changes))) {
    await change?.();
    graphs.push(run.graph);
  }
  const { actor, isRefused } = client();
  if (isRefused || graphs.some((graph) => graph.personOf(actor)?.tag !== run.graph.personOf(actor)?.tag))
    throw new NotApplicable();
  await site.ask(site.operator, { query: 'mutation { createMark(input: {}) { __typename } }' });
  const types = JSON.stringify([...run.app.types.map(({ name }) => name), 'Mark']);
  const query = `subscription { it: entitiesChanged(types: ${types}, fromCommit: "${from}") { entityId kind entity { __typename } } }`;
  run.trace.push(`${JSON.stringify(actor)}: ${query}`);
  const watched = site.watch(client(), { query });
  const isOver = (): boolean =>
    watched.results.some((result) => result.errors || JSON.stringify(result).includes('"Mark"'));
  await waitFor('the last event', isOver, waitMsMax).finally(() => watched.stop());
  deepStrictEqual(
    watched.results.flatMap(({ errors = [] }) => errors),
    [],
  );
  const events = watched.results.slice(0, -1).map((result) => itOf(result) as { entityId: string; kind: string });
  const received = events.map(({ entityId, kind }) => `${kind} ${entityId}`);
  const visible = run.graph
    .all()
    .filter((entity) => run.graph.may(actor, 'read', entity))
    .map(({ tag }) => tag);
  const expected = graphs.slice(1).flatMap((after, nth) => {
    const before = graphs[nth] ?? after;
    const removed = before
      .all()
      .filter((entity) => !after.entities.has(entity.tag) && before.may(actor, 'read', entity));
    const put = after
      .all()
      .filter(
        ({ tag, values }) => visible.includes(tag) && !isDeepStrictEqual(values, before.entities.get(tag)?.values),
      );
    const kindOf = (tag: string) =>
      !after.entities.has(tag) ? 'REMOVED' : before.entities.has(tag) ? 'CHANGED' : 'ADDED';
    for (const { tag } of [...removed, ...put]) run.saw(kindOf(tag));
    return [...removed, ...put].map(({ tag }) => site.translate(`${kindOf(tag)} ${idOf(tag)}`));
  });
  // Computed properties cause further changes. An entity whose removal is received may have been added or changed before it.
  const gone = [...new Set(graphs.flatMap((graph) => graph.all().map(({ tag }) => tag)))].filter((tag) =>
    expected.includes(site.translate(`REMOVED ${idOf(tag)}`)),
  );
  const possible = [
    ...[...visible, ...gone].map((tag) => `CHANGED ${idOf(tag)}`),
    ...gone.filter((tag) => !graphs[0]?.entities.has(tag)).map((tag) => `ADDED ${idOf(tag)}`),
  ].map((event) => site.translate(event));
  const isRight =
    expected.every((event) => received.includes(event)) &&
    received.every((event) => [...expected, ...possible].includes(event));
  ok(isRight, `received ${received.join(', ')}, and expected ${expected.join(', ')}`);
}
