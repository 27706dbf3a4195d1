/** What happens to a cluster between the requests. The whole graph is compared after each. */
import { smallDeletionEdgesMax } from '#server/graph/limits.ts';
import { deepStrictEqual, match } from 'node:assert/strict';
import { readFileSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { markOfBackup } from '#server/store/backup-store.ts';
import { schemaChanges } from '../draw/draw-app.ts';
import { pictures } from '../draw/draw-changes.ts';
import type { Draws } from '../draw/draws.ts';
import { kinds } from '../kinds.ts';
import type { App } from '../model/app.ts';
import { Graph, hasSurplus } from '../model/graph.ts';
import { idOf } from '../model/reads.ts';
import { deletionOf, type Change } from '../model/changes.ts';
import { write } from '../model/writes.ts';
import { pictureFile, type Run } from '../run.ts';
import { schemaOf } from '../site/app-files.ts';
import { withNewNames } from '../site/names.ts';

import { queueJobFor, takeJobInputs } from './keyed-jobs.ts';
import { changeSomething, sendBatch, sendTyped } from './mutations.ts';
import { checkSession, signIn } from './people.ts';
import { NotApplicable, type Steps } from './step.ts';

export const operationSteps = {
  'the whole graph is read': { weight: 2, play: (run, draws) => run.audit(draws.below(3)) },
  'the leader is killed': {
    weight: 0.5,
    async play(run, draws) {
      if (run.site.setup.isCacheTiny) await outgrowCache(run);
      await whileLeaderIsKilled(run, async () => {
        for (let left = 5; left > 0; left--) await changeSomething(run, draws);
      });
      await run.audit(draws.below(3));
    },
  },
  'the schema changes': {
    weight: 0.9,
    async play(run, draws) {
      const names = kinds.schema.filter((name) => draws.chance(name === '@was' ? 0.7 : 0.4));
      const app = names.reduce((changed, name) => schemaChanges[name](draws, changed), run.app);
      await deploy(run, draws, app);
      for (const name of names) run.saw(name);
    },
  },
  'export and import': {
    weight: 0.25,
    async play(run, draws) {
      const hadSurplus = hasSurplus(run.graph);
      if (hadSurplus) {
        await succeed(run, 'export', 'surplus.jsonl');
        await setSinglesAgain(run, draws);
        // One commit cannot replace very many entries.
        if (hasSurplus(run.graph)) throw new NotApplicable();
      }
      const { app, graph, site } = run;
      const named = () =>
        graph
          .all()
          .slice(0, 2)
          .map(({ tag }) => site.translate(idOf(tag)));
      for (const id of named()) await queueJobFor(run, id);
      await succeed(run, 'export', 'graph.jsonl');
      run.forgetQueries();
      await site.newCluster();
      if (hadSurplus) {
        await succeed(run, 'import', 'surplus.jsonl');
        match(readFileSync(join(site.folder, 'surplus.jsonl.left-out'), 'utf8'), /"kind":"association"/);
        await site.newCluster();
      }
      await succeed(run, 'import', 'graph.jsonl');
      const inputs = await takeJobInputs(run);
      // Pictures keep their addresses. Entities get new ids, store the defaults of today, and have no accounts.
      site.ids = new Map([...site.ids].filter(([name]) => pictures.map(idOf).includes(name)));
      const imported = new Graph(app, graph.entities);
      for (const entity of imported.all())
        if ('size' in entity.values) entity.values['size'] = imported.value(entity, 'size');
      // Associations to deleted entities are not exported.
      for (const { ends } of imported.all())
        for (const [field, tags] of Object.entries(ends))
          ends[field] = tags.filter((tag) => imported.entities.has(tag));
      // An export does not say which removed properties had a rule.
      run.formerlyPrivate = [];
      run.passwords.clear();
      run.confirmed.clear();
      run.identities.clear();
      for (const session of run.sessions) session.isEnded = true;
      await moveInto(run, draws, imported);
      deepStrictEqual(inputs.toReversed(), named());
      if (app.hasAccounts) for (const { tag } of imported.all(app.person).slice(0, 3)) await signIn(run, draws, tag);
      for (const session of run.sessions.slice(-6)) await checkSession(run, draws, session);
    },
  },
  'a backup': {
    weight: 0.6,
    async play(run) {
      await succeed(run, 'backup', 'backup.db', '--overwrite');
      const {
        sessions,
        passwords,
        confirmed,
        identities,
        site: { ids, clusters },
      } = run;
      run.backup = {
        graph: run.graph,
        formerlyPrivate: run.formerlyPrivate,
        ...structuredClone({ sessions, passwords, confirmed, identities, ids, clusters }),
      };
    },
  },
  'a restore into the same cluster': {
    weight: 0.4,
    async play(run, draws) {
      if (run.backup?.clusters !== run.site.clusters) throw new NotApplicable();
      // The later commits come from the archive, or from the logs.
      const archive = draws.aside.chance(0.5) ? ['--archive=archive'] : [];
      await run.site.whileStopped(() => succeed(run, 'restore', 'backup.db', '--yes', ...archive));
      await run.audit(draws.below(3));
    },
  },
  'a return to the backup': {
    weight: 0.4,
    async play(run, draws) {
      const { backup, site } = run;
      if (backup === undefined) throw new NotApplicable();
      run.forgetQueries();
      await site.newCluster(async (database) => {
        const members = site.urls.map((_, nth) => `n${nth + 1}`);
        // Both ways lead to the same graph, and each app takes one of them.
        if (run.app.hasAccounts)
          return replayUntilBackup(run, { older: `start-${backup.clusters}.db`, database, members });
        await succeed(run, 'restore', 'backup.db');
        await succeed(run, 'recover', '--yes', '--members', members.join());
      });
      const ofLaterPeople = run.sessions.filter(({ tag }) => !backup.graph.entities.has(tag));
      run.sessions = [...ofLaterPeople, ...structuredClone(backup.sessions)];
      run.confirmed = new Set(backup.confirmed);
      run.identities = new Map(backup.identities);
      run.formerlyPrivate = backup.formerlyPrivate;
      [run.passwords, site.ids] = [new Map(backup.passwords), new Map(backup.ids)];
      await moveInto(run, draws, new Graph(run.app, backup.graph.entities));
      for (const session of run.sessions.slice(-3)) await checkSession(run, draws, session);
    },
  },
  'a crowd is deleted': { weight: 0.4, play: deleteCrowd },
} satisfies Steps;

/** Removes the older entries of single associations that were lists before. */
async function setSinglesAgain(run: Run, draws: Draws): Promise<void> {
  for (const { name: field, type } of run.app.fields.filter(({ isSingle }) => isSingle))
    for (const entity of run.graph.all(type)) {
      const [newest, older] = run.graph.storedEnds(entity, field);
      if (newest === undefined || older === undefined) continue;
      const links = [{ how: 'set', field, to: newest.tag }] as const;
      await sendTyped(run, draws, run.operator, {
        act: 'update',
        type: entity.type,
        tag: entity.tag,
        values: {},
        links,
      });
    }
}

async function whileLeaderIsKilled(run: Run, change: () => Promise<void>): Promise<void> {
  const killed = run.site.killLeader();
  // `start()` has no other node to which a request could go meanwhile.
  if (run.site.setup.host === 'start()') await killed;
  // Both end before the step does, also if one fails.
  const changed = change();
  await Promise.allSettled([changed, killed]);
  await Promise.all([changed, killed]);
}

export async function deploy(run: Run, draws: Draws, app: App): Promise<void> {
  run.trace.push(schemaOf(app));
  run.forgetQueries();
  await run.site.deploy(app);
  if (app.fields.some(({ name, spelling }) => spelling === 'short' && withNewNames(app, name) !== name))
    run.saw('a derived name that @was keeps');
  await run.begin(new Graph(app, run.graph.entities));
  await run.audit(draws.below(3));
}

/** Replays the archive onto an older backup, up to the commit of `backup.db`, and lets the new cluster do jobs. */
async function replayUntilBackup(
  run: Run,
  {
    older,
    database,
    members,
  }: { readonly older: string; readonly database: string; readonly members: readonly string[] },
): Promise<void> {
  const { folder } = run.site;
  const { index } = await markOfBackup(join(folder, 'backup.db'));
  await succeed(
    run,
    'restore',
    older,
    '--archive=archive',
    '--picture-store=former-pictures',
    `--until=${index}`,
    `--database=${database}`,
    `--members=${members.join()}`,
  );
  for (const member of members) rmSync(join(folder, '.instaface', member, 'on-hold'));
}

/** Adds more marks than a tiny cache holds. The nodes give up their threads and evict the graph, and one that starts again cannot preload all of it. */
async function outgrowCache(run: Run): Promise<void> {
  const operations = Array.from({ length: 100 }, () => ({ createMark: { text: 'x'.repeat(5_000) } }));
  const query = 'mutation ($operations: [BatchOperation!]!) { batch(input: { operations: $operations }) { ids } }';
  for (let times = 0; times < 2 * (1 + run.site.setup.gatewayThreads); times++)
    deepStrictEqual((await run.site.ask(run.site.operator, { query, variables: { operations } })).errors, undefined);
  if (run.site.setup.isPreloaded) run.saw('a graph that outgrows a preloaded cache');
}

export async function succeed(run: Run, ...args: readonly string[]): Promise<void> {
  run.trace.push(`instaface ${args.join(' ')}`);
  deepStrictEqual(await run.site.command(...args), null);
}

/** Goes on in a new cluster, which must have this graph and its pictures. */
async function moveInto(run: Run, draws: Draws, graph: Graph): Promise<void> {
  const { site } = run;
  await run.begin(graph);
  run.gone = [];
  await run.audit(draws.below(3));
  for (const name of pictures.filter((each) => graph.all().some(({ values }) => values['cover'] === idOf(each)))) {
    const response = await fetch(`${site.urls[0]}/${site.ids.get(idOf(name))}`);
    const text = await response.text();
    // These files cannot be decoded, so an app with rules finds them and refuses to serve them.
    if (run.app.hasRules) deepStrictEqual(response.status, 415);
    else deepStrictEqual(text, pictureFile(name));
  }
  await run.sendPictures();
}

/** An entity gets more dependents than one commit deletes, and is deleted. The leader may be killed meanwhile. */
async function deleteCrowd(run: Run, draws: Draws): Promise<void> {
  if (run.app.fields.some(({ onDelete }) => onDelete === 'RESTRICT')) throw new NotApplicable();
  const drawn = run.changes(draws, 'operator').one(run.graph, { act: 'create', type: 'Loan' });
  const links = drawn.links.filter(({ field }) => ['loanOwner', 'loanParent', 'topic'].includes(field));
  const parent = run.graph.entities.get(links.find(({ field }) => field === 'loanParent')?.to ?? '');
  const crowd = Array.from({ length: smallDeletionEdgesMax + 10 }, (): Change => {
    const tag = draws.newTag();
    return { ...drawn, tag, links, values: { tag, size: 1, ...('code' in drawn.values ? { code: tag } : {}) } };
  });
  const { after, faults } = write(run.graph, 'operator', crowd);
  if (parent === undefined || faults.length > 0) throw new NotApplicable();
  const deletion = deletionOf(parent);
  if (write(after, 'operator', [deletion]).after.entities.size > run.graph.entities.size) throw new NotApplicable();
  await sendBatch(run, draws, run.operator, crowd);
  const deleting = () => sendTyped(run, draws, run.operator, deletion);
  await (draws.chance(0.3) ? whileLeaderIsKilled(run, deleting) : deleting());
  await run.audit();
}
