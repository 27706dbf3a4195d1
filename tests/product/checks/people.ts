/** Rules are decided in memory for some queries, and in SQL for others. For each person, all of them must agree with the model. */
import { deepStrictEqual } from 'node:assert/strict';
import { words } from '../draw/draw-changes.ts';
import { QueryDraws } from '../draw/draw-queries.ts';
import type { Draws } from '../draw/draws.ts';
import { abstractOf, hasSecret, readFieldsOf } from '../model/app.ts';
import { idOf, View, type Query } from '../model/reads.ts';
import { itOf, type Run, type Who } from '../run.ts';
import type { Request } from '../site/documents.ts';
import { newNames } from '../site/names.ts';
import { checkExplanation } from './explanations.ts';
import { checkRelevance } from './relevance.ts';
import { checkTextOrder } from './text-order.ts';

export async function auditPeople(run: Run, draws: Draws): Promise<void> {
  if (!run.app.hasRules) return;
  const { length } = run.trace;
  const queries = run.app.types.flatMap(({ name }) => queriesOf(run, draws, name));
  for (const handle of [null, ...run.graph.all(run.app.person).map(({ values }) => String(values['handle']))]) {
    const [who, node] = [run.as(handle), draws.below(3)];
    await lookUpAll(run, who, node);
    await explainSome(run, draws.aside, handle, node);
    await checkTextOrder(run, who, node);
    await checkRelevance(run, who, node);
    for (const query of queries) {
      await run.read(() => who, query, { node });
      run.noteRead(who, query);
      run.trace.length = length;
    }
  }
}

async function explainSome(run: Run, draws: Draws, handle: string | null, node: number): Promise<void> {
  const ask = async (request: Request): Promise<unknown> => {
    const result = await run.ask(run.operator(), request, { node });
    deepStrictEqual(result.errors, undefined);
    const { errors } = await run.ask(run.as(handle), request, { node });
    deepStrictEqual(errors?.[0]?.extensions.code, 'FORBIDDEN');
    return itOf(result);
  };
  for (const { name } of run.app.types) {
    const entity = draws.among(run.graph.all(name));
    if (entity !== undefined) await checkExplanation(ask, { graph: run.graph, entity, handle });
  }
}

function queriesOf({ app, graph }: Run, draws: Draws, type: string): Query[] {
  const select = { properties: [], fields: [] };
  // An association with `!` to a hidden entity would turn the whole entry into null.
  const fields = readFieldsOf(app, type)
    .filter(({ isRequired, isNullable }) => !isRequired || isNullable)
    .map(({ name: field }) => ({ field, select }));
  const { name: field, isSingle } = draws.pick(readFieldsOf(app, type).filter(({ to }) => !abstractOf(app, to)));
  const any = { kind: 'value', property: 'tag', operator: 'startsWith', value: 't' } as const;
  const lists: Query[] = [
    { kind: 'list', type, select: { properties: hasSecret(app, type) ? ['secret'] : [], fields } },
    { kind: 'list', type, select, where: { kind: isSingle ? 'leadsTo' : 'some', field, to: any } },
  ];
  lists.push(new QueryDraws(draws.aside.aside, graph).ranking(type));
  if (type === 'User') lists.push(...new QueryDraws(draws.aside.aside.aside, graph).ofUsers());
  if (type === app.person || type === 'Status') return lists;
  return [...lists, { kind: 'aggregate', type }, { kind: 'search', type, word: draws.pick(words), select }];
}

/** Looks up each entity by its id. Its `properties` have no hidden secret, also if the schema no longer declares that. */
async function lookUpAll(run: Run, who: Who, node: number): Promise<void> {
  const [entities, view] = [run.graph.all(), new View(run.graph, who.actor)];
  const query = 'query ($ids: [ID!]!) { it: nodes(ids: $ids) { ... on Entity { properties } } }';
  const result = await run.ask(who, { query, variables: { ids: entities.map(({ tag }) => idOf(tag)) } }, { node });
  deepStrictEqual(result.errors, undefined);
  const found = itOf(result) as readonly ({ readonly properties: Record<string, unknown> } | null)[];
  for (const [nth, entity] of entities.entries()) {
    const { tag, type, values } = entity;
    const properties = found[nth]?.properties;
    deepStrictEqual(properties?.['tag'], view.sees(entity) ? tag : undefined);
    const wasPrivate = run.formerlyPrivate.includes(type);
    if (properties === undefined || !(wasPrivate || hasSecret(run.app, type))) continue;
    const secret = properties[newNames.get('secret') ?? ''] ?? properties['secret'] ?? null;
    deepStrictEqual({ tag, secret }, { tag, secret: view.secretOf(entity) });
    if (wasPrivate && typeof values['secret'] === 'number') run.saw('a removed property that stays hidden');
  }
}
