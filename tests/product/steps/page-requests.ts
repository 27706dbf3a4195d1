/** What the data browser and the settings page ask of the nodes. */
import { deepStrictEqual } from 'node:assert/strict';
import { QueryDraws } from '../draw/draw-queries.ts';
import type { Change } from '../model/changes.ts';
import type { Entity } from '../model/graph.ts';
import { idOf } from '../model/reads.ts';
import { write } from '../model/writes.ts';
import type { Client } from '../run.ts';
import { sendTyped } from './mutations.ts';
import { checkSession } from './people.ts';
import { NotApplicable, type Steps } from './step.ts';

const deletionOf = ({ tag, type }: Entity): Change => ({ act: 'delete', type, tag, values: {}, links: [] });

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
  'somebody deletes their account': {
    weight: 1,
    async play(run, draws) {
      const session = draws.among(run.sessions.filter((each) => !run.hasEnded(each) && run.passwords.has(each.tag)));
      const person = session && run.graph.entities.get(session.tag);
      if (session === undefined || person === undefined) throw new NotApplicable();
      const who = run.clientOf(session)();
      const send = (password = run.passwords.get(person.tag)) =>
        run.ask(who, { query: `mutation { it: deleteAccount(password: "${password}") }` }, { node: draws.below(3) });
      run.compareRefusal(await send('not the password'), ['UNAUTHENTICATED']);
      const { after, faults } = write(run.graph, who.actor, [deletionOf(person)]);
      if (faults.length > 0) return run.compareRefusal(await send(), faults);
      deepStrictEqual((await send()).data, { it: true });
      await run.commit(after);
      await checkSession(run, draws, session);
    },
  },
} satisfies Steps;
