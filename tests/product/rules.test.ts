// Goal: rules decide as the model does, their explanations agree, and a schema without one of its grants gives nobody more.
// Method: random apps on a gateway over a node in memory. Without a cluster, this tries far more schemas than `product.test.ts`.
import { deepStrictEqual, ok } from 'node:assert/strict';
import { isDeepStrictEqual } from 'node:util';
import { expect, test } from 'vitest';
import { scaled } from '#consensus/collections/testing/scale.ts';
import { at, TestGateway, textAt, type Data } from '#server/gateway/testing/test-gateway.ts';
import { checkExplainedChange, checkExplanation, checkNamedRights, questionAbout } from './checks/explanations.ts';
import { ChangeDraws, handles } from './draw/draw-changes.ts';
import { withoutInvalidGrants } from './draw/draw-inherited.ts';
import { QueryDraws } from './draw/draw-queries.ts';
import { drawVouching } from './draw/draw-roles.ts';
import { Draws } from './draw/draws.ts';
import { hasSecret, readFieldsOf, type App } from './model/app.ts';
import type { Change } from './model/changes.ts';
import {
  withoutForListReads,
  withoutForNamedChanges,
  withoutForNamedReads,
  withoutForRepeatedReads,
  withoutForRoleChanges,
  withoutForRoleReads,
  withoutRepetitions,
  withoutStatements,
} from './model/features.ts';
import { Graph, type Actor } from './model/graph.ts';
import { idOf, View, type Query } from './model/reads.ts';
import { isUnfounded, write } from './model/writes.ts';
import { drawPlainApp, served } from './plain-apps.ts';
import { shortened, sorted } from './run.ts';
import { schemaOf } from './site/app-files.ts';
import { mutationRequest, queryRequest, typedOperation, withPositions, type Request } from './site/documents.ts';
import { withLongForms } from './site/long-forms.ts';

const { RULES_SEED: chosen, RULES_SEEDS: count } = process.env;
const seedsFrom = (first: number, length: number): readonly number[] => Array.from({ length }, (_, nth) => first + nth);
/** These have every feature between them. After a change of the draws, choose others by what a run of RULES_SEED prints. */
const coveringSeeds = [
  13_000, 12_000, 10_000, 8_000, 7_000, 13_001, 12_001, 10_001, 8_001, 13_002, 13_006, 6_008, 12_006,
];
/** Seeds from each of these on draw further features. */
const firstSeeds = [4_000, 6_000, 7_000, 8_000, 10_000, 12_000, 13_000];
const seeds =
  chosen === undefined
    ? [...new Set([...coveringSeeds, ...firstSeeds.flatMap((first) => seedsFrom(first, scaled(10)))])]
    : seedsFrom(Number(chosen), Number(count ?? 100));

/** The features that have not decided an answer yet. */
const unseen = {
  reads: new Map(Object.entries({ ...withoutForRoleReads, ...withoutForNamedReads, ...withoutForRepeatedReads })),
  changes: new Map(Object.entries({ ...withoutForRoleChanges, ...withoutForNamedChanges })),
  lists: new Map(Object.entries(withoutForListReads)),
  vouching: new Set(['a change', 'a batch']),
  forms: new Set(['a long form']),
};

const unseenNames = (): string[] => Object.values(unseen).flatMap((features) => [...features.keys()]);

test.for(seeds)('seed %i', async (seed) => {
  const before = unseenNames();
  await play(seed, (app) => app);
  const added = new Set(before).difference(new Set(unseenNames()));
  if (chosen !== undefined && added.size > 0) process.stdout.write(`seed ${seed} adds ${[...added].join(', ')}\n`);
});

/** Lists along paths have no long form, so their seeds run once. */
const withNamedRights = seeds.filter((seed) => {
  const { hasNamedRights, hasListConditions } = new Draws(seed, 0);
  return hasNamedRights && !hasListConditions;
});

// The model still has the short forms, and the draws are the same. So both forms give the same answers.
test.for(withNamedRights)('seed %i in its long form', (seed) =>
  play(seed, (app) => {
    const long = withLongForms(app);
    if (schemaOf(long) !== schemaOf(app)) unseen.forms.clear();
    return long;
  }),
);

/** `spelled`: gives the app the form that the gateway gets. */
async function play(seed: number, spelled: (app: App) => App): Promise<void> {
  const draws = new Draws(seed, 0);
  const app = drawPlainApp(draws);
  // Cycles can be stored only before a rule repeats their step.
  const storesCycles = draws.hasRepeatedSteps && seed % 2 === 1;
  const trial = new Trial(storesCycles ? withoutRepetitions(() => true)(app) : app, spelled);
  for (let nth = 0; nth < 120; nth++) {
    if (nth === 50 && draws.hasRepeatedSteps) await trial.nestTools(draws);
    const actor = nth < 50 ? 'operator' : { handle: draws.pick(handles) };
    const wanted = nth < 25 ? ({ act: 'create', ...(nth < 5 && { type: app.person }) } as const) : {};
    await trial.change(actor, new ChangeDraws(draws, actor, []).one(trial.graph, wanted));
    if (actor !== 'operator' && nth % 4 === 0) await trial.change(actor, ...drawVouching(draws, trial.graph, actor));
  }
  if (storesCycles) trial.deploy(app);
  const rights = await trial.checkRights();
  await trial.checkRankings(draws.aside);
  if (draws.hasListConditions) await trial.checkListsAlongPaths();
  if (draws.hasPrivateDefaults) await trial.checkPrivateValues(draws.aside);
  await trial.checkExclusions(draws.aside);
  if (draws.hasPathConditions) await trial.checkFarConditions(draws.aside);
  const fewer = withoutOneGrant(draws, app);
  if (fewer === undefined) return;
  trial.deploy(fewer);
  expect((await trial.checkRights()).difference(rights)).toEqual(new Set());
}

if (chosen === undefined)
  test('each feature of roles and of paths has decided an answer', () => {
    expect(unseenNames()).toEqual([]);
  });

function noteFeatures(features: typeof unseen.reads, graph: Graph, answerOf: (graph: Graph) => unknown): void {
  const answer = features.size > 0 && answerOf(graph);
  for (const [name, without] of features)
    if (!isDeepStrictEqual(answerOf(graph.under(without(graph.app))), answer)) features.delete(name);
}

function withoutOneGrant(draws: Draws, app: App): App | undefined {
  const statements = app.types.flatMap(({ rules }) => Object.values(rules).flatMap((rule) => rule ?? []));
  return draws
    .shuffled(statements.filter(({ isDenial }) => !isDenial))
    .map((grant) => withoutStatements((_, statement) => statement === grant)(app))
    .find((fewer) => withoutInvalidGrants(fewer) === fewer);
}

/** A gateway and its model, side by side. */
class Trial {
  graph: Graph;
  #gateway: TestGateway;
  readonly #ids = new Map<string, string>();
  readonly #spelled: (app: App) => App;

  constructor(app: App, spelled: (app: App) => App) {
    this.graph = new Graph(app);
    this.#spelled = spelled;
    this.#gateway = new TestGateway(served(spelled(app)));
  }

  deploy(app: App): void {
    this.graph = this.graph.under(app);
    this.#gateway = new TestGateway(served(this.#spelled(app)), this.#gateway.node);
  }

  async change(actor: Actor, ...changes: readonly Change[]): Promise<void> {
    if (changes.length === 0) return;
    const { after, faults } = write(this.graph, actor, changes);
    noteFeatures(unseen.changes, this.graph, (graph) => write(graph, actor, changes).faults.length === 0);
    if (isUnfounded({ after, faults })) unseen.vouching.delete(changes.length === 1 ? 'a change' : 'a batch');
    const typed = withPositions(changes.map((change) => typedOperation(this.graph.app, change)));
    const operations = typed.map(({ name, input }) => ({ [name]: input }));
    const request = mutationRequest({ name: 'batch', input: { operations } }, '{ ids }');
    const only = changes.length === 1 ? changes[0] : undefined;
    const question = only && actor !== 'operator' && questionAbout(this.graph.app, actor.handle, only);
    const explained = question && (await this.#ask('operator', question));
    const { data, errors } = await this.#ask(actor, request);
    if (explained)
      checkExplainedChange(at(explained.data, 'it'), errors ? textAt(errors, 0, 'extensions', 'code') : 'done');
    const isExpected = errors ? faults.includes(textAt(errors, 0, 'extensions', 'code')) : faults.length === 0;
    ok(isExpected, isExpected ? '' : shortened(JSON.stringify({ actor, faults, errors, changes })));
    if (errors) return;
    this.graph = after;
    for (const [nth, { act, tag }] of changes.entries())
      if (act === 'create') this.#ids.set(idOf(tag), textAt(data, 'it', 'ids', nth));
  }

  /** Random changes seldom make long chains. */
  async nestTools(draws: Draws): Promise<void> {
    const field = this.graph.app.fields.find(({ name }) => name === 'toolAbove');
    if (field === undefined) return;
    for (let nth = 0; nth < 5; nth++)
      await this.change(
        'operator',
        new ChangeDraws(draws, 'operator', []).one(this.graph, { act: 'create', type: 'Tool' }),
      );
    const tags = draws.shuffled(this.graph.all('Tool')).map(({ tag }) => tag);
    for (const [nth, tag] of tags.entries()) {
      const to = draws.chance(0.8) ? (tags[nth + 1] ?? tag) : draws.pick(tags);
      const links = [{ how: field.isSingle ? 'set' : 'add', field: field.name, to }] as const;
      await this.change('operator', { act: 'update', type: 'Tool', tag, values: {}, links });
    }
  }

  /** Compares what everybody reads, and the explanations. Returns all rights that anybody has. */
  async checkRights(): Promise<Set<string>> {
    const { graph } = this;
    const rights = new Set<string>();
    const ask = (request: Request) => this.#read('operator', request);
    for (const handle of [null, ...handles]) {
      for (const query of graph.app.types.map(({ name }) => listOf(graph.app, name))) {
        noteFeatures(unseen.reads, graph, (each) => new View(each, { handle }).answer(query));
        const expected = this.#withIds(new View(graph, { handle }).answer(query));
        deepStrictEqual(sorted(await this.#read({ handle }, queryRequest(graph.app, query))), sorted(expected));
      }
      for (const entity of graph.all()) {
        await checkNamedRights((request) => this.#read({ handle }, request), { graph, entity, handle });
        for (const right of await checkExplanation(ask, { graph, entity, handle }))
          rights.add(`${handle} ${right} ${entity.tag}`);
      }
    }
    return rights;
  }

  /** A count or an order could tell what the rules hide. */
  checkRankings(draws: Draws): Promise<void> {
    return this.#checkForAll((type) => new QueryDraws(draws, this.graph).ranking(type));
  }

  /** A hidden value is null in a condition, and not its default. */
  checkPrivateValues(draws: Draws): Promise<void> {
    const select = { properties: [], fields: [] };
    return this.#checkForAll((type) => ({
      kind: 'list',
      type,
      select,
      where: new QueryDraws(draws, this.graph).aboutPrivate(type),
    }));
  }

  /** Everybody sends the same query, so that they share its cached parts. */
  async checkExclusions(draws: Draws): Promise<void> {
    const queryOf = (name: string): Query => new QueryDraws(draws, this.graph).excluding(name);
    const queries = new Map(this.graph.app.types.map(({ name }) => [name, queryOf(name)]));
    this.#gateway.asText = true;
    await this.#checkForAll((type) => queries.get(type) ?? expect.fail(type));
    this.#gateway.asText = false;
  }

  /** Conditions on lists along paths and on entities that are far away, and the aggregates of such lists. */
  async checkFarConditions(draws: Draws): Promise<void> {
    const [select, queries] = [{ properties: [], fields: [] }, new QueryDraws(draws, this.graph)];
    for (const about of ['aboutPaths', 'aboutPaths', 'farAway'] as const)
      await this.#checkForAll((type) => ({ kind: 'list', type, select, where: queries[about](type) }));
    await this.#checkForAll((type) => {
      const lists = this.graph.app.throughs.filter((list) => list.type === type && list.to !== 'Entity');
      // With one property, the aggregate is read too.
      const fields = lists.map(({ name: field, to }) => ({
        field,
        select: { ...select, properties: ['tag'] },
        where: draws.maybe(0.5, () => queries.condition(to)),
      }));
      return { kind: 'list', type, select: { ...select, fields } };
    });
  }

  /** Compares one query of each type for everybody. */
  async #checkForAll(queryOf: (type: string) => Query): Promise<void> {
    const { graph } = this;
    for (const handle of [null, ...handles])
      for (const { name } of graph.app.types) {
        const query = queryOf(name);
        const request = queryRequest(graph.app, query);
        const expected = this.#withIds(new View(graph, { handle }).answer(query));
        deepStrictEqual(
          { request, it: sorted(await this.#read({ handle }, request)) },
          { request, it: sorted(expected) },
        );
      }
  }

  /** The conditions of their steps could tell it too. */
  async checkListsAlongPaths(): Promise<void> {
    const { graph } = this;
    for (const actor of ['operator' as const, ...[null, ...handles].map((handle) => ({ handle }))])
      for (const { type, name: field } of graph.app.throughs.filter(({ to }) => to !== 'Entity')) {
        const fields = [{ field, select: { properties: [], fields: [] } }];
        const query: Query = { kind: 'list', type, select: { properties: [], fields } };
        noteFeatures(unseen.lists, graph, (each) => sorted(new View(each, actor).answer(query)));
        const request = queryRequest(graph.app, query);
        const expected = this.#withIds(new View(graph, actor).answer(query));
        deepStrictEqual({ request, it: sorted(await this.#read(actor, request)) }, { request, it: sorted(expected) });
      }
  }

  async #read(actor: Actor, request: Request): Promise<Data> {
    const { data, errors } = await this.#ask(actor, request);
    deepStrictEqual(errors, undefined);
    return at(data, 'it');
  }

  async #ask(actor: Actor, request: Request): Promise<{ readonly data?: Data; readonly errors?: Data }> {
    const { query, variables } = this.#withIds(request);
    this.#gateway.subject = actor === 'operator' ? undefined : actor.handle;
    return JSON.parse(JSON.stringify(await this.#gateway.execute(query, { ...variables })));
  }

  #withIds<Value>(value: Value): Value {
    return JSON.parse(JSON.stringify(value).replace(/«\w+»/g, (name) => this.#ids.get(name) ?? name));
  }
}

/** All entities of a type with their secrets and associations. A required one that leads to a hidden entity would be an error. */
function listOf(app: App, type: string): Query {
  const optional = readFieldsOf(app, type).filter(({ isRequired }) => !isRequired);
  const fields = optional.map(({ name: field }) => ({ field, select: { properties: [], fields: [] } }));
  return { kind: 'list', type, select: { properties: hasSecret(app, type) ? ['secret'] : [], fields } };
}
