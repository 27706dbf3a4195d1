// Goal: a schema answers alike whether or not it states the names of its associations. Method: a random app is written in
// both forms, each on a gateway over a node in memory. Both get the same requests.
import { printSchema } from 'graphql';
import { expect, test } from 'vitest';
import { scaled } from '#consensus/collections/testing/scale.ts';
import { stopClock } from '#server/gateway/testing/stopped-clock.ts';
import { TestGateway, textAt, type Data } from '#server/gateway/testing/test-gateway.ts';
import { questionAbout } from './checks/explanations.ts';
import { ChangeDraws, handles } from './draw/draw-changes.ts';
import { QueryDraws } from './draw/draw-queries.ts';
import { Draws } from './draw/draws.ts';
import { withFields } from './model/features.ts';
import { Graph, type Actor } from './model/graph.ts';
import { idOf } from './model/reads.ts';
import { write } from './model/writes.ts';
import { drawPlainApp, served } from './plain-apps.ts';
import { mutationRequest, queryRequest, typedOperation, type Request } from './site/documents.ts';

// Errors are listed in the order in which their fields complete. That would depend on where a time slice ends.
stopClock();

test.for(Array.from({ length: scaled(40) }, (_, nth) => 4_000 + nth))('seed %i', async (seed) => {
  const draws = new Draws(seed, 0);
  const app = drawPlainApp(draws);
  const [short, long] = [served(app), served(withFields(() => ({ spelling: undefined }))(app))];
  expect(printSchema(short.schema)).toBe(printSchema(long.schema));

  const gateways = [new TestGateway(short), new TestGateway(long)];
  const ids = new Map<string, string>();
  const askBoth = async (actor: Actor, request: Request): Promise<{ readonly data?: Data; readonly errors?: Data }> => {
    const withIds = JSON.stringify(request).replace(/«\w+»/g, (name) => ids.get(name) ?? name);
    const { query, variables }: Request = JSON.parse(withIds);
    const answers = [];
    for (const gateway of gateways) {
      gateway.subject = actor === 'operator' ? undefined : actor.handle;
      const { data, errors } = await gateway.execute(query, { ...variables });
      answers.push(JSON.parse(JSON.stringify({ data, errors })));
    }
    expect(answers[0], withIds).toEqual(answers[1]);
    return answers[0];
  };

  let graph = new Graph(app);
  for (let nth = 0; nth < 100; nth++) {
    const actor = nth < 50 ? 'operator' : { handle: draws.pick(handles) };
    const wanted = nth < 25 ? ({ act: 'create', ...(nth < 5 && { type: app.person }) } as const) : {};
    const change = new ChangeDraws(draws, actor, []).one(graph, wanted);
    const question = actor !== 'operator' && questionAbout(app, actor.handle, change);
    if (question) await askBoth('operator', question);
    const { name, input } = typedOperation(app, change);
    const request = mutationRequest({ name: 'batch', input: { operations: [{ [name]: input }] } }, '{ ids }');
    const { data, errors } = await askBoth(actor, request);
    if (errors === undefined) graph = write(graph, actor, [change]).after;
    if (errors === undefined && change.act === 'create') ids.set(idOf(change.tag), textAt(data, 'it', 'ids', 0));
    if (nth >= 25) await askBoth(actor, queryRequest(app, new QueryDraws(draws, graph).query()));
  }
  expect(ids.size).toBeGreaterThan(5);
});
