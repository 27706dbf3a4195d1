/** An operator brings deleted entities back, or deletes those of a removed type. */
import { deepStrictEqual, ok } from 'node:assert/strict';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { findCommits } from '#server/node/archive/find-commits.ts';
import { markOfBackup } from '#server/store/backup-store.ts';
import { waitFor } from '#tests/support/wait.ts';
import { withoutType } from '../draw/draw-app.ts';
import type { Draws } from '../draw/draws.ts';
import { typeOf } from '../model/app.ts';
import { deletionOf } from '../model/changes.ts';
import { hasSurplus, type Entity, type Graph } from '../model/graph.ts';
import { idOf } from '../model/reads.ts';
import { undelete } from '../model/undelete.ts';
import { write } from '../model/writes.ts';
import type { Run } from '../run.ts';
import { waitMsMax } from '../site/site.ts';
import { changeSomething, sendTyped } from './mutations.ts';
import { deploy, succeed } from './operations.ts';
import { checkSession, signIn } from './people.ts';
import { askFavourites } from './reads.ts';
import { NotApplicable, type Steps } from './step.ts';

export const deletedDataSteps = {
  undelete: { weight: 1, play: undoDeletion },
  purge: { weight: 0.3, play: purge },
} satisfies Steps;

/** A person and another entity are deleted with their dependents. After some other changes, most of them are brought back from the archive. */
async function undoDeletion(run: Run, draws: Draws): Promise<void> {
  const { app, graph: before, site } = run;
  await site.catchUp();
  const until = site.atLeast;
  for (const isPerson of [false, true]) {
    const isDeletable = (entity: Entity): boolean =>
      (entity.type === app.person) === isPerson &&
      write(run.graph, 'operator', [deletionOf(entity)]).faults.length === 0;
    const entity = draws.among(run.graph.all().filter(isDeletable));
    if (entity !== undefined) await sendTyped(run, draws, run.operator, deletionOf(entity));
  }
  for (const entity of draws.some(0.3, deletedSince(before, run.graph))) await takeKey(run, draws, entity);
  for (let left = 3; left > 0; left--) await changeSomething(run, draws);
  await askFavourites(run);
  const chosen = draws.some(0.85, deletedSince(before, run.graph));
  if (chosen.length === 0) throw new NotApplicable();
  // The manual does not say which entry comes back to a single association that had several.
  if (hasSurplus(before)) throw new NotApplicable();
  const { after, isComplete } = undelete(run.graph, before, chosen);
  // No trigger runs, so a list may get longer than its trigger allows. The model has no such graphs.
  if (write(after, 'operator', []).faults.length > 0) throw new NotApplicable();
  const failure = await runUndelete(run, chosen, until);
  if (failure !== null) run.trace.push(failure);
  // A backup may have associations without an inverse whose ends were deleted earlier.
  if (failure === null) ok(isComplete, 'undelete has not said what it left out');
  else ok(failure.includes('Left out') && (!isComplete || app.fields.some(({ isOneWay }) => isOneWay)), failure);
  await run.commit(after);
  for (const { tag } of chosen) run.endSessions(tag);
  await run.audit(draws.below(3));
  await askFavourites(run);
  for (const { tag } of chosen)
    run.saw(after.entities.has(tag) ? 'an entity that comes back' : 'an entity that is left out');
  for (const { tag } of chosen.filter((each) => after.entities.has(each.tag) && run.passwords.has(each.tag))) {
    await signIn(run, draws, tag);
    for (const session of run.sessions.filter((each) => each.tag === tag).slice(-2))
      await checkSession(run, draws, session);
    run.saw('an account that comes back');
  }
}

function deletedSince(before: Graph, now: Graph): Entity[] {
  return before.all().filter(({ tag }) => !now.entities.has(tag));
}

async function takeKey(run: Run, draws: Draws, { type, values }: Entity): Promise<void> {
  const { key } = typeOf(run.app, type);
  if (key === undefined) return;
  const change = run.changes(draws, 'operator').one(run.graph, { act: 'create', type });
  await sendTyped(run, draws, run.operator, { ...change, values: { ...change.values, [key]: values[key] ?? null } });
}

export async function runUndelete(
  { site, trace }: Run,
  entities: readonly Entity[],
  until: number,
  ...flags: readonly string[]
): Promise<string | null> {
  const [archive, backup] = [join(site.folder, 'archive'), join(site.folder, `start-${site.clusters}.db`)];
  const { cluster } = await markOfBackup(backup);
  const later = () => findCommits({ archive, cluster, since: { kind: 'commit', index: until } }).next();
  await waitFor('the commit in the archive', async () => !(await later()).done, waitMsMax);
  const ids = entities.map(({ tag }) => idOf(tag));
  trace.push(`instaface undelete ${ids.join(' ')}`);
  writeFileSync(join(site.folder, 'ids.txt'), site.translate(ids.join('\n')));
  return site.command('undelete', backup, `--archive=${archive}`, `--until=${until}`, '--ids=ids.txt', ...flags);
}

/** A type is removed and purged. When it is declared again, no entity, key, association or computed value is left of it. */
async function purge(run: Run, draws: Draws): Promise<void> {
  const { app } = run;
  // No other type depends on the last one.
  const entities = run.graph.all(app.types.at(-1)?.name);
  const entity = draws.among(entities);
  if (entity === undefined) throw new NotApplicable();
  const { type } = entity;
  const checkStored = async (totalCount: number): Promise<void> => {
    const query = `{ undeclared { entities(type: "${type}") { totalCount } } }`;
    const { data } = await run.ask(run.operator(), { query }, { node: draws.below(3), isVerbatim: true });
    deepStrictEqual(data, { undeclared: { entities: { totalCount } } });
  };
  run.graph = write(run.graph, 'operator', entities.map(deletionOf)).after;
  run.gone = [...run.gone, ...entities];
  await deploy(run, draws, withoutType(app, type));
  await changeSomething(run, draws);
  await checkStored(entities.length);
  await succeed(run, 'purge', type, '--yes');
  await checkStored(0);
  await deploy(run, draws, app);
  await takeKey(run, draws, entity);
}
