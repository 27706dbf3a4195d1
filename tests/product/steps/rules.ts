/** Steps that bring rules to where they may fail: long lists, half finished deletions, and data that is older than its schema. */
import { auditPeople } from '../checks/people.ts';
import { auditTables } from '../checks/tables.ts';
import { manyToMany, possibleSingles, withoutSecrets, withSingle } from '../draw/draw-app.ts';
import type { Draws } from '../draw/draws.ts';
import { fieldOf, fieldsOf, hasSecret, throughOf, type Field, type Property } from '../model/app.ts';
import { deletionOf, type Change, type Link } from '../model/changes.ts';
import { followedLists } from '../model/features.ts';
import { hasSurplus, type Entity } from '../model/graph.ts';

import { write } from '../model/writes.ts';
import type { Run } from '../run.ts';
import { changeSomething, sendBatch, sendTyped } from './mutations.ts';
import { deploy } from './operations.ts';
import { readList } from './paths.ts';
import { NotApplicable, type Steps } from './step.ts';

export const ruleSteps = {
  'each person reads everything': { weight: 0.7, play: auditPeople },
  'the tables are checked': { weight: 0.5, play: (run) => auditTables(run.site, run.graph) },
  'a list grows': {
    weight: 4,
    async play(run, draws) {
      const lists = manyToMany(run.app);
      const followed = lists.filter(({ name }) => followedLists(run.app).has(name));
      if (lists.length === 0) throw new NotApplicable();
      await grow(run, draws, draws.pick([...lists, ...followed, ...followed]));
    },
  },
  'an entity with dependents is deleted': {
    weight: 1,
    async play(run, draws) {
      const { graph } = run;
      const entity = draws.among(
        graph.all().filter((each) => {
          const { after, faults } = write(graph, 'operator', [deletionOf(each)]);
          return each.type !== run.app.person && faults.length === 0 && after.entities.size < graph.entities.size - 1;
        }),
      );
      if (entity === undefined) throw new NotApplicable();
      await sendTyped(run, draws, run.operator, deletionOf(entity));
    },
  },
  'somebody takes back what is hidden': { weight: 2, play: takeBack },
  'somebody mutes a friend': { weight: 1, play: mute },
} satisfies Steps;

export const olderDataSteps = {
  'a list becomes single': {
    weight: 0.6,
    async play(run, draws) {
      const lists = possibleSingles(run.app);
      const inRules = lists.filter(({ name }) =>
        run.app.types.some(({ rules }) => JSON.stringify(rules.read ?? []).includes(name)),
      );
      if (lists.length === 0) throw new NotApplicable();
      const field = draws.pick(inRules.length > 0 ? inRules : lists);
      for (let left = 3; left > 0; left--) await grow(run, draws, field);
      await deploy(run, draws, withSingle(run.app, field.name));
      if (hasSurplus(run.graph)) run.saw('a single association with older entries');
      await auditPeople(run, draws);
      for (let left = 8; left > 0; left--) await changeSomething(run, draws);
    },
  },
  'a property is removed': {
    weight: 0.3,
    async play(run, draws) {
      const { app } = run;
      if (!hasSecret(app, app.person)) throw new NotApplicable();
      run.formerlyPrivate = app.types.filter(({ properties }) => properties.some(isPrivate)).map(({ name }) => name);
      await deploy(run, draws, withoutSecrets(app));
      await auditPeople(run, draws);
    },
  },
} satisfies Steps;

/** A person deletes a hidden entity, or removes an association to one. Most often it is one of the few that are theirs. */
async function takeBack(run: Run, draws: Draws): Promise<void> {
  const { app, graph } = run;
  const client = run.drawClient(draws, 0);
  const { actor } = client();
  const hidden = new Set(graph.all().filter((entity) => !graph.may(actor, 'read', entity)));
  const removalsAt = (from: Entity): Change[] =>
    fieldsOf(app, from.type)
      .filter(({ isSingle }) => !isSingle)
      .flatMap(({ name }) =>
        graph.ends(from, name).flatMap((to) => (hidden.has(to) ? linking(from, 'remove', name, to) : [])),
      );
  const changes = graph.all().flatMap((entity) => (hidden.has(entity) ? deletionOf(entity) : removalsAt(entity)));
  const allowed = changes.filter((change) => write(graph, actor, [change]).faults.length === 0);
  const change = draws.maybe(0.7, () => draws.among(allowed)) ?? draws.among(changes);
  if (change === undefined) throw new NotApplicable();
  await sendTyped(run, draws, client, change);
  if (run.graph !== graph)
    run.saw(change.act === 'delete' ? 'a hidden entity is taken back' : 'an association is taken back');
}

/** Adds up to three entries to one list. */
async function grow(run: Run, draws: Draws, { type, name, to }: Field): Promise<void> {
  const from = draws.among(run.graph.all(type));
  const others = run.graph.all(to).filter((end) => end !== from && !from?.ends[name]?.includes(end.tag));
  if (from === undefined || others.length === 0) return;
  const rank = fieldOf(run.app, name).hasRank ? draws.below(4) : undefined;
  await sendBatch(
    run,
    draws,
    run.operator,
    draws
      .shuffled(others)
      .slice(0, 3)
      .map((end) => linking(from, 'add', name, end, rank)),
  );
}

function linking({ type, tag }: Entity, how: Link['how'], field: string, to: Entity, rank?: number): Change {
  return { act: 'update', type, tag, values: {}, links: [{ how, field, to: to.tag, rank }] };
}

function isPrivate({ read = [] }: Property): boolean {
  return (
    read.some(({ isDenial }) => !isDenial) && read.every(({ paths, where }) => where || !paths.includes('everybody'))
  );
}

/** A new friend is among the notices until they are muted. */
async function mute(run: Run, draws: Draws): Promise<void> {
  const client = run.drawClient(draws, 0);
  const [user, list] = [run.graph.personOf(client().actor), throughOf(run.app, 'notices')];
  const friend = draws.among(run.graph.all('User').filter((other) => other !== user));
  if (!run.app.hasAccounts || !user || !friend || !list) throw new NotApplicable();
  for (const [by, field] of [
    [run.operator, 'friends'],
    [client, 'muted'],
  ] as const) {
    await sendTyped(run, draws, by, linking(user, 'add', field, friend));
    await readList(run, draws, { who: client(), list, start: run.graph.entities.get(user.tag) ?? user });
  }
}
