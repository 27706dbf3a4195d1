import { deepStrictEqual, ok } from 'node:assert/strict';
import { isDeepStrictEqual } from 'node:util';
import { waitFor } from '#tests/support/wait.ts';
import { associationsSubscription, Knowledge, toldByEvent, type ChangeEvent } from '../checks/facts.ts';
import { handles } from '../draw/draw-changes.ts';
import type { Draws } from '../draw/draws.ts';
import { fieldOf, isOf, type Rule } from '../model/app.ts';
import { deletionOf } from '../model/changes.ts';

import type { Actor, Entity, Graph } from '../model/graph.ts';
import { withInherited } from '../model/inheritance.ts';
import { idOf, View } from '../model/reads.ts';
import { write } from '../model/writes.ts';
import { itOf, type Run, type Who } from '../run.ts';
import { waitMsMax } from '../site/site.ts';
import { associationType } from '../site/names.ts';
import { changeSomething, sendTyped } from './mutations.ts';
import { NotApplicable, type Steps } from './step.ts';
import { isGradual } from '../site/gradual.ts';

export const subscriptionSteps = {
  'a subscription that resumes': { weight: 2, play: resume },
  'a subscription to a list': { weight: 3, play: followList },
  'a replay of many commits': { weight: 2, play: replay },
} satisfies Steps;

/** The events of a subscription before the one that has `last` in it. `mayBeGone`: a restart or a tiny cache may have dropped its first commit. */
async function eventsOf<Event>(
  run: Run,
  who: Who,
  query: string,
  last: string,
  { mayBeGone = false } = {},
): Promise<Event[]> {
  run.trace.push(`${JSON.stringify(who.actor)}: ${query}`);
  const { results, stop } = run.site.watch(who, { query });
  const isOver = (): boolean => results.some((result) => result.errors || JSON.stringify(result).includes(last));
  await waitFor('the last event', isOver, waitMsMax).finally(stop);
  if (mayBeGone && results.at(-1)?.errors?.[0]?.extensions.code === 'HISTORY_GONE') throw new NotApplicable();
  deepStrictEqual(
    results.flatMap(({ errors = [] }) => errors),
    [],
  );
  return results.slice(0, -1).map((result) => itOf(result) as Event);
}

/** Adds an association from a new mark, whose id it returns. Its event is the last one. */
async function markEnd({ site }: Run): Promise<string> {
  const query =
    'mutation { it: batch(input: { operations: [{ createMark: {} }, { createMark: { next: ["#0"] } }] }) { ids } }';
  const { ids } = itOf(await site.ask(site.operator, { query })) as { readonly ids: readonly [string, string] };
  return ids[1];
}

/** Somebody asks for the past of all lists. They hear of nothing that was hidden from them then, unless they see it now. */
async function replay(run: Run, draws: Draws): Promise<void> {
  const { history, site } = run;
  if (!run.app.hasRules) throw new NotApplicable();
  const who = run.as(draws.pick([null, ...handles]));
  const ids = [...run.graph.all(), ...run.gone].map(({ tag }) => idOf(tag));
  const fromCommit = history.startOfLast(15);
  const query = associationsSubscription([...ids, await markEnd(run)], fromCommit);
  const knowledge = new Knowledge(site, who.actor);
  for (const event of await eventsOf<ChangeEvent>(run, who, query, '"marks"', { mayBeGone: true })) {
    const told = toldByEvent(event);
    knowledge.check(history, told);
    const isVisibleNow = told.facts.every((fact) => knowledge.of(run.graph).has(fact));
    // What a query would not show now must have been visible at its commit.
    if (!isVisibleNow) knowledge.check(history, { ...told, source: 'REMOVED' });
  }
}

/** One association is added or removed. A subscriber hears of it if it may read it, and not if it never could. */
async function followList(run: Run, draws: Draws): Promise<void> {
  const { site, graph: before } = run;
  const who = run.drawClient(draws, 0.1)();
  const entity = draws.among(before.all().filter((each) => before.may(who.actor, 'read', each)));
  if (entity === undefined || who.isRefused) throw new NotApplicable();
  const drawn = run.changes(draws, 'operator').update(before, entity);
  const change = { ...drawn, values: {}, links: drawn.links.slice(0, 1) };
  const [link] = change.links;
  const { after, faults } = write(before, 'operator', [change]);
  if (link === undefined || faults.length > 0) throw new NotApplicable();
  await site.catchUp();
  const fromCommit = site.atLeast + 1;
  await sendTyped(run, draws, run.operator, change);
  const lists = `from: ["${idOf(entity.tag)}", "${await markEnd(run)}"], types: ["${associationType(run.app, fieldOf(run.app, link.field))}", "marks"]`;
  const query = `subscription { it: associationsChanged(${lists}, fromCommit: "${fromCommit}") { kind type to totalCount } }`;
  const events = await eventsOf<{ kind: string; to: string; totalCount: number }>(run, who, query, '"marks"');
  const endsIn = (graph: Graph): readonly string[] => graph.entities.get(entity.tag)?.ends[link.field] ?? [];
  const isShownIn = (graph: Graph, tag: string): boolean => {
    const [view, from, to] = [new View(graph, who.actor), graph.entities.get(entity.tag), graph.entities.get(tag)];
    return view.sees(from) && view.sees(to) && graph.shows(who.actor, from, link.field, to);
  };
  const field = fieldOf(run.app, link.field);
  const isPastKnown = knowsPast(
    run,
    who.actor,
    [field.type, field.to],
    field.read,
    fieldOf(run.app, field.inverse).read,
  );
  const received = new Set(events.map(({ kind, to }) => `${kind} ${to}`));
  for (const tag of new Set([...endsIn(before), ...endsIn(after)])) {
    const [was, is] = [before, after].map((graph) => endsIn(graph).includes(tag));
    if (was && is && tag !== link.to) continue;
    const kind = was && is ? 'CHANGED' : is ? 'ADDED' : 'REMOVED';
    const isReported = received.delete(site.translate(`${kind} ${idOf(tag)}`));
    const wasShown = isShownIn(before, tag);
    const isShown = isShownIn(after, tag);
    // An association that is added again may not change at all.
    const allowed =
      kind === 'CHANGED' ? [false, isShown] : kind === 'ADDED' ? [isShown] : [wasShown, wasShown && isPastKnown];
    ok(
      allowed.includes(isReported),
      `${kind} ${tag} is ${isReported ? '' : 'not '}reported: ${JSON.stringify(events)}`,
    );
    if (kind !== 'CHANGED')
      run.saw(isReported ? 'an association that is reported' : 'an association that is not reported');
  }
  deepStrictEqual([...received], []);
  if (field.isOneWay) return;
  const { length } = endsIn(after).filter((tag) => isShownIn(after, tag));
  if (new View(after, who.actor).sees(after.entities.get(entity.tag)))
    for (const { totalCount } of events) deepStrictEqual(totalCount, length);
}

/** Conditions need the values of that time. A node has only those that were in its cache. */
function knowsPast(
  { app, site: { setup } }: Run,
  actor: Actor,
  types: readonly string[],
  ...others: readonly Rule[]
): boolean {
  const rules = JSON.stringify(
    [
      ...app.types.filter(({ name }) => types.some((type) => isOf(app, name, type))).map((type) => type.rules.read),
      ...others,
    ].flatMap((rule) => withInherited(app, rule)),
  );
  if (actor === 'operator' || !/"(where|caller|update|delete|signedIn)"|\(\w+:/.test(rules)) return true;
  return setup.isPreloaded && !setup.isCacheTiny;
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
    seen && (() => sendTyped(run, draws, run.operator, deletionOf(seen))),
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
  const events = await eventsOf<{ entityId: string; kind: string }>(run, client(), query, '"Mark"');
  const received = events.map(({ entityId, kind }) => `${kind} ${entityId}`);
  checkResumed(run, { actor, graphs, received });
}

/** Whether the entity has other values, or a new end of a single association. */
function hasNewVersion({ tag, values, ends }: Entity, { before, after }: Record<'before' | 'after', Graph>): boolean {
  const old = before.entities.get(tag);
  if (old === undefined || !isDeepStrictEqual(values, old.values)) return true;
  return Object.entries(ends).some(([name, tags]) => {
    const { isSingle, isUndeclared } = fieldOf(after.app, name);
    return isSingle && !isUndeclared && tags.some((end) => after.entities.has(end) && !old.ends[name]?.includes(end));
  });
}

function checkResumed(
  run: Run,
  { actor, graphs, received }: { actor: Actor; graphs: readonly Graph[]; received: readonly string[] },
): void {
  const { site } = run;
  const visible = run.graph
    .all()
    .filter((entity) => run.graph.may(actor, 'read', entity))
    .map(({ tag }) => tag);
  const changes = graphs.slice(1).flatMap((after, nth) => {
    const before = graphs[nth] ?? after;
    const removed = before
      .all()
      .filter((entity) => !after.entities.has(entity.tag) && before.may(actor, 'read', entity));
    const put = after
      .all()
      .filter((entity) => visible.includes(entity.tag) && hasNewVersion(entity, { before, after }));
    const kindOf = (tag: string) =>
      !after.entities.has(tag) ? 'REMOVED' : before.entities.has(tag) ? 'CHANGED' : 'ADDED';
    return [...removed, ...put].map((entity) => {
      const { tag, type } = entity;

      const wasVisible = removed.includes(entity) || after.may(actor, 'read', entity);
      const isLast = !removed.includes(entity) && after === run.graph && !isGradual(after);
      const isCertain = isLast || (wasVisible && knowsPast(run, actor, [type]));
      if (isCertain) run.saw(kindOf(tag));
      return { event: site.translate(`${kindOf(tag)} ${idOf(tag)}`), isCertain };
    });
  });
  const expected = changes.filter(({ isCertain }) => isCertain).map(({ event }) => event);
  // Computed properties cause further changes. An entity whose removal is received may have been added or changed before it.

  const gone = graphs.flatMap((before, nth) =>
    before
      .all()
      .filter(({ tag }) => graphs[nth + 1]?.entities.has(tag) === false)
      .filter((entity) => before.may(actor, 'read', entity))
      .map(({ tag }) => tag),
  );
  const possible = [
    ...[...visible, ...gone].map((tag) => `CHANGED ${idOf(tag)}`),
    ...gone.map((tag) => `REMOVED ${idOf(tag)}`),
    ...gone.filter((tag) => !graphs[0]?.entities.has(tag)).map((tag) => `ADDED ${idOf(tag)}`),
  ].map((event) => site.translate(event));
  const isRight =
    expected.every((event) => received.includes(event)) &&
    received.every((event) => [...changes.map((change) => change.event), ...possible].includes(event));
  ok(isRight, `received ${received.join(', ')}, and expected ${expected.join(', ')}`);
}
