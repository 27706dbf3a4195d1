/** What the data browser and the settings page ask of the nodes. */
import { deepStrictEqual } from 'node:assert/strict';
import { QueryDraws } from '../draw/draw-queries.ts';
import type { Draws } from '../draw/draws.ts';
import { fieldsOf } from '../model/app.ts';
import { deletionOf } from '../model/changes.ts';
import type { Actor, Entity, Graph } from '../model/graph.ts';
import { idOf } from '../model/reads.ts';
import { write } from '../model/writes.ts';
import type { Client, Run } from '../run.ts';
import { associationType } from '../site/names.ts';
import { sendTyped } from './mutations.ts';
import { checkSession, drawAsking, isRefusedRetry } from './people.ts';
import { NotApplicable, type Steps } from './step.ts';
import { isGradual } from '../site/gradual.ts';

export const pageSteps = {
  'an operator views as a person': {
    weight: 1,
    async play(run, draws) {
      const person = draws.among(run.graph.all(run.app.person));
      if (!run.app.hasRules || person === undefined) throw new NotApplicable();
      const actor = { handle: String(person.values['handle']) };
      const client: Client = () => ({ actor, token: `as:${actor.handle};by=${run.site.operator.token ?? ''}` });
      for (const way of ['POST', 'GET', 'WebSocket'] as const) {
        const [query, node] = [new QueryDraws(draws, run.graph).query(), draws.below(3)];
        // Neither may get the cached answer of the other.
        for (const each of [run.operator, client, run.operator]) await run.read(each, query, { way, node });
        await sendTyped(run, draws, client, run.changes(draws, actor).any(run.graph));
      }
    },
  },
  'a deletion is previewed': {
    weight: 1,
    async play(run, draws) {
      const all = run.graph.all();
      const deletions = all.flatMap((entity) => {
        const { after, faults } = write(run.graph, 'operator', [deletionOf(entity)]);
        const along = all.filter(({ tag }) => tag !== entity.tag && !after.entities.has(tag));
        return faults.length === 0 && along.length > 0 ? [{ tag: entity.tag, along }] : [];
      });
      const { tag, along = [] } = draws.among(deletions) ?? {};
      if (tag === undefined) throw new NotApplicable();
      const query = `{ it: declared { deletion(ids: ["${idOf(tag)}"]) { unordered: deleted { type count } restricting { type } } } }`;
      const unordered = [...Map.groupBy(along, ({ type }) => type)].map(([type, { length }]) => ({
        type,
        count: length,
      }));
      const result = await run.ask(run.operator(), { query }, { node: draws.below(3) });
      run.compare(result, run.operator(), () => ({ deletion: { unordered, restricting: [] } }));
    },
  },
  'somebody deletes their account': { weight: 1, play: deleteAccount },
} satisfies Steps;

async function deleteAccount(run: Run, draws: Draws): Promise<void> {
  const { app, graph } = run;
  const session = draws.among(run.sessions.filter((each) => !run.hasEnded(each) && run.passwords.has(each.tag)));
  const person = session && graph.entities.get(session.tag);
  if (session === undefined || person === undefined) throw new NotApplicable();
  const who = run.clientOf(session)();
  const ways = fieldsOf(app, person.type)
    .filter(({ to }) => to !== person.type)
    .flatMap((field) => {
      const { name } = field;
      // Hidden entities stay, unless they are the person's own.
      const staysIn = (each: Graph, entity: Entity): boolean =>
        write(each, who.actor, [deletionOf(entity)]).faults.includes('NOT_FOUND');
      const { staying = [], going = [] } = Object.groupBy(graph.storedEnds(person, name), (entity) =>
        staysIn(graph, entity) ? 'staying' : 'going',
      );
      const graphs = deletingEach(graph, who.actor, going);
      const isCertain = graphs.every((each) => staying.every((entity) => staysIn(each, entity)));
      return graphs.length > 1 && isCertain ? [{ tag: name, along: [associationType(run.app, field)], graphs }] : [];
    });
  const { along = [], graphs = [graph] } = draws.maybe(0.8, () => draws.among(ways)) ?? {};
  const asking = drawAsking(run, draws);
  const send = (password = run.passwords.get(person.tag)) =>
    run.ask(
      who,
      { query: `mutation { it: deleteAccount(password: "${password}", along: ${JSON.stringify(along)}) }` },
      asking,
    );
  run.compareRefusal(await send('not the password'), ['UNAUTHENTICATED']);
  const emptied = graphs.at(-1) ?? graph;
  // The password is the proof that a session alone lacks.
  const { after, faults } = write(emptied, { handle: String(person.values['handle']) }, [deletionOf(person)]);

  const result = await send();
  if (faults.length > 0) run.compareRefusal(result, faults);
  else if (!isRefusedRetry(asking, result)) deepStrictEqual([result.errors, result.data], [undefined, { it: true }]);
  await run.site.catchUp();
  // What was deleted before a refusal stays deleted.
  await run.commit(faults.length > 0 ? emptied : after, graphs);
  if (along.length > 0) run.saw('an account that is deleted along a list');
  await checkSession(run, draws, session);
}

/**
 * The graphs that may arise while a few entities are deleted in any order. The last one has none of them. There are no graphs if the outcome could
 * depend on timing: if a deletion is refused in some order, or goes on after its answer.
 */
function deletingEach(graph: Graph, actor: Actor, entities: readonly Entity[]): Graph[] {
  if (entities.length > 4) return [];
  const rests = entities.map((entity) => {
    const { after, faults } = write(graph, actor, [deletionOf(entity)]);
    const goesOn = isGradual(after) && after.entities.size < graph.entities.size - 1;
    if (goesOn || faults.length > 0) return [];
    return deletingEach(
      after,
      actor,
      entities.filter(({ tag }) => after.entities.has(tag)),
    );
  });
  return rests.some(({ length }) => length === 0) ? [] : [graph, ...rests.flat()];
}
