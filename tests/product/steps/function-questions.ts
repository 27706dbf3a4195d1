/** A function makes changes, and then asks for rights, combinations and filtered lists. It refuses with the answers, so nothing stays. */
import { deepStrictEqual } from 'node:assert/strict';
import { handles } from '../draw/draw-changes.ts';
import { QueryDraws } from '../draw/draw-queries.ts';
import type { Draws } from '../draw/draws.ts';
import type { kinds } from '../kinds.ts';
import { abstractOf, namedRightsOf, propertyOf, readFieldsOf, typeOf } from '../model/app.ts';
import { deletionOf } from '../model/changes.ts';
import type { Actor, Entity, Graph } from '../model/graph.ts';
import { idOf, View } from '../model/reads.ts';
import { callerIn, faultsOfCaller, write, writeInFunction } from '../model/writes.ts';
import type { Run, Who } from '../run.ts';
import { directionOf, filterOf, typedOperation } from '../site/documents.ts';
import { uncapitalized } from '../site/names.ts';
import { callsOf } from './functions.ts';
import type { Steps } from './step.ts';

interface Question {
  /** For `answer` in `site/functions.mjs`. */
  readonly asked: object;
  readonly expected: unknown;
  readonly kind: (typeof kinds.question)[number];
}

interface Scene {
  readonly run: Run;
  readonly draws: Draws;
  /** After the changes of the function. */
  readonly graph: Graph;
  /** The entities that exist before and after them. */
  readonly lasting: readonly Entity[];
  readonly caller: Actor;
  /** Whose rights `graph` has. */
  readonly reader: Actor;
}

export const questionSteps = {
  'a function that asks questions': {
    weight: 2,
    async play(run, draws) {
      const people = run.app.hasRules ? draws.shuffled([null, ...handles]).slice(0, 3) : [];
      for (const who of [run.operator(), ...people.map((handle) => run.as(handle))]) await ask(run, draws, who);
    },
  },
} satisfies Steps;

async function ask(run: Run, draws: Draws, who: Who): Promise<void> {
  const changes = run.changes(draws, 'operator').several(run.graph, draws.below(4));
  const drawn = changes.map((change) => ({ ...change, asOperator: true }));
  const { after, faults } = writeInFunction(run.graph, who.actor, drawn);
  const [graph, calls] = faults.length === 0 ? [after, drawn] : [run.graph, []];
  const person = graph.entities.get(run.graph.personOf(who.actor)?.tag ?? '');
  const scene = {
    run,
    draws,
    graph,
    lasting: graph.all().filter(({ tag }) => run.graph.entities.has(tag)),
    caller: person ? { handle: String(person.values['handle']) } : who.actor,
    reader: callerIn(graph, run.graph, who.actor),
  };
  const questions = [...aboutRights(scene), ...aboutCombinations(scene), ...aboutLists(scene)];
  const query = 'mutation ($calls: JSON!, $questions: JSON!) { it: answer(calls: $calls, questions: $questions) }';
  const variables = { calls: callsOf(run, calls), questions: questions.map(({ asked }) => asked) };
  // The first time, the leader may begin to build indexes.
  for (let round = 0; round < 2; round++) {
    const result = await run.ask(who, { query, variables }, { node: draws.below(3) });
    run.compareRefusal(result, ['REFUSED']);
    const answers: readonly unknown[] = JSON.parse(result.errors?.[0]?.message ?? '');
    for (const [nth, { asked, expected }] of questions.entries())
      deepStrictEqual({ asked, answer: answers[nth] }, { asked, answer: expected });
  }
  for (const { kind } of questions) run.saw(kind);
}

function* aboutRights({ run, draws, graph, lasting, caller, reader }: Scene): Iterable<Question> {
  const { app } = graph;
  const other = app.hasRules ? draws.among(lasting.filter(({ type }) => type === app.person)) : undefined;
  const people: (readonly [Actor, readonly object[]])[] = [[caller, []]];
  if (other) people.push([{ handle: String(other.values['handle']) }, [{ person: idOf(other.tag) }]]);
  for (const [actor, options] of people) {
    const question = (right: string, what: unknown, expected: boolean): Question => ({
      asked: { may: [right, what, ...options], asOperator: options.length > 0 },
      expected,
      kind: expected ? 'a right that a function confirms' : 'a right that a function denies',
    });
    for (const entity of draws.shuffled(lasting).slice(0, 3)) {
      const mayRead = graph.may(actor, 'read', entity);
      yield question('read', idOf(entity.tag), mayRead);
      yield question('update', idOf(entity.tag), mayRead && graph.may(actor, 'update', entity));
      yield question('delete', idOf(entity.tag), faultsOfCaller(graph, actor, deletionOf(entity)).length === 0);
      const isSeen = options.length > 0 || graph.may(reader, 'read', entity);
      for (const right of namedRightsOf(app, entity.type))
        yield question(right, idOf(entity.tag), isSeen && graph.has(actor, right, entity));
    }
    for (const by of [actor, actor, 'operator'] as const) {
      const change = run.changes(draws, by).one(run.graph);
      if (change.act === 'delete' || write(graph, 'operator', [change]).faults.length > 0) continue;
      const { name, input } = typedOperation(app, change);
      yield question(name, input, faultsOfCaller(graph, actor, change).length === 0);
    }
  }
}

/** Asks for the combinations that entities have, and for those that they had. */
function* aboutCombinations({ run, draws, graph, reader }: Scene): Iterable<Question> {
  const { app } = graph;
  const view = new View(graph, reader);
  for (const state of [run.graph, graph])
    for (const { name: type, combination } of app.types) {
      if (combination === undefined) continue;
      for (const entity of draws.shuffled(state.all(type)).slice(0, 4)) {
        const values = combination.properties.map((name) => [name, state.value(entity, name)] as const);
        const ends = combination.fields.map((name) => [name, state.ends(entity, name)[0]?.tag ?? null] as const);
        if (ends.some(([, tag]) => tag !== null && !run.graph.entities.has(tag))) continue;
        const reads = (each: Entity, name: string) => graph.allows(reader, propertyOf(app, type, name).read, each);
        const found = view
          .matching(type, undefined)
          .find(
            (each) =>
              values.every(
                ([name, value]) => value !== null && reads(each, name) && graph.value(each, name) === value,
              ) && ends.every(([name, tag]) => view.ends(each, name)[0]?.tag === tag),
          );
        const by = Object.fromEntries([...values, ...ends.map(([name, tag]) => [name, tag && idOf(tag)])]);
        yield {
          asked: { query: uncapitalized(type), by },
          expected: found?.tag ?? null,
          kind: found ? 'a combination that a function finds' : 'a combination that a function misses',
        };
      }
    }
}

function* aboutLists({ run, draws, graph, lasting, reader }: Scene): Iterable<Question> {
  const { app } = graph;
  const view = new View(graph, reader);
  const lists = lasting
    .filter((owner) => view.sees(owner))
    .flatMap((owner) =>
      readFieldsOf(app, owner.type)
        .filter(({ name, to, isSingle }) => !isSingle && !abstractOf(app, to) && graph.ends(owner, name).length > 0)
        .map((field) => ({ owner, field, length: graph.ends(owner, field.name).length })),
    );
  const longestFirst = draws
    .shuffled(lists)
    .toSorted((one, other) => Math.min(other.length, 3) - Math.min(one.length, 3));
  for (const { owner, field } of longestFirst.slice(0, 8)) {
    const where = draws.maybe(0.8, () => new QueryDraws(draws, run.graph).condition(field.to));
    // `isMe` names the caller, also where the function has all rights.
    if (reader === 'operator' && JSON.stringify(where ?? null).includes('isMe')) continue;
    const sortable = typeOf(app, field.to).properties.filter(({ kind, isIndexed }) => isIndexed && kind !== 'String');
    const order = draws.maybe(sortable.length === 0 ? 0 : 0.6, () => ({
      by: draws.pick(sortable).name,
      isDescending: draws.chance(0.5),
      isMissingGreatest: draws.chance(0.3),
      first: draws.between(1, 4),
    }));
    if (where === undefined && order === undefined) continue;
    yield {
      asked: {
        query: uncapitalized(owner.type),
        id: idOf(owner.tag),
        list: field.name,
        where: where && filterOf(where),
        orderBy: order && { [order.by]: directionOf(order) },
        first: order?.first,
      },
      expected: view.tagsIn(owner, field.name, { where, order }),
      kind: order ? 'a list that a function sorts' : 'a list that a function filters',
    };
  }
}
