/** Changes and reads through the functions of `site/functions.mjs`. */
import { deepStrictEqual, ok } from 'node:assert/strict';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { isDeepStrictEqual } from 'node:util';
import { waitFor } from '#tests/support/wait.ts';
import { drawCalls } from '../draw/draw-calls.ts';
import { handles } from '../draw/draw-changes.ts';
import type { Draws } from '../draw/draws.ts';
import { kinds } from '../kinds.ts';
import { keptSize, readFieldsOf, typeOf } from '../model/app.ts';
import { failsIfHidden } from '../model/inheritance.ts';
import type { Actor, Entity, Graph } from '../model/graph.ts';
import { idOf, View } from '../model/reads.ts';
import { deletionOf, type Change } from '../model/changes.ts';
import { callerIn, write, writeInFunction, type Call } from '../model/writes.ts';
import { shortened, sorted, visitor, type Run, type Who } from '../run.ts';
import { mutationRequest, typedOperation, withPositions } from '../site/documents.ts';
import { builtInType, uncapitalized, withNewNames } from '../site/names.ts';
import { waitMsMax } from '../site/site.ts';
import { sendTyped } from './mutations.ts';
import { NotApplicable, type Steps } from './step.ts';

export const functionSteps = {
  'a function': {
    weight: 5,
    async play(run, draws) {
      // Under rules, most changes that are drawn for an operator would be refused.
      const restricted = run.app.hasRules ? run.drawClient(draws, 0.1) : undefined;
      const changes = run.changes(draws, restricted?.().actor ?? 'operator').several(run.graph, draws.between(1, 3));
      const kept = changes.filter(({ act }) => act !== 'delete');
      const last = changes.at(-1)?.act === 'delete' ? undefined : kept.at(-1);
      const name = draws.pick(kinds.result.filter((each) => last !== undefined || each !== 'callForRequired'));
      const results = {
        callForNothing: () => true,
        callForOne: (view: View) => shown(run, view, last),
        callForRequired: (view: View) => shown(run, view, last) ?? (view.codes.add('NOT_FOUND') && null),
        callForList: (view: View) => kept.flatMap((change) => shown(run, view, change) ?? []),
      };
      const query = `mutation ($calls: JSON!) { it: ${name}(calls: $calls) ${name === 'callForNothing' ? '' : idAndTag(run)} }`;
      const client = restricted ?? run.drawClient(draws);
      const { actor } = client();
      const calls = drawCalls(draws.aside, run.graph, actor, changes);
      const mutation = { request: { query, variables: { calls: callsOf(run, calls) } }, result: results[name] };
      if (!(await run.mutate(draws, client, writeInFunction(run.graph, actor, calls), mutation))) return;
      run.saw(name);
      if (restricted === undefined || actor === 'operator') return;
      for (const { asOperator, caught } of calls) {
        run.saw(asOperator ? 'a change by graph.operator' : 'a change as the caller');
        if (caught) run.saw('a caught refusal');
      }
    },
  },
  'a function with a mistake': {
    weight: 1.5,
    async play(run, draws) {
      const changes = run
        .changes(draws, 'operator')
        .several(run.graph, 1)
        .map((change) => ({ ...change, asOperator: true }));
      const mistake = draws.pick(['invalid date', 'unknown field', 'no input', 'type error']);
      const faults = [
        ...writeInFunction(run.graph, 'operator', changes).faults,
        mistake === 'type error' ? 'FUNCTION_FAILED' : 'BAD_INPUT',
      ];
      const query = `mutation ($calls: JSON!) { it: makeMistake(calls: $calls, mistake: "${mistake}") }`;
      await run.mutate(
        draws,
        run.drawClient(draws),
        { after: run.graph, faults },
        { request: { query, variables: { calls: callsOf(run, changes) } } },
      );
    },
  },
  'a function that reads': {
    weight: 2,
    async play(run, draws) {
      await readInFunction(run, draws, run.operator());
      if (!run.app.hasRules) return;
      const { aside } = draws;
      for (const handle of aside.some(run.app.hasRules ? 1 : 0.2, [null, ...handles]))
        await readInFunction(run, aside, run.as(handle));
    },
  },
  'a job': {
    weight: 1.5,
    play: (run, draws) => runJobs(run, draws, draws.pick(['none', 'none', 'none', 'throws', 'exits'])),
  },
  'a job whose leader is killed': { weight: 0.2, play: (run, draws) => runJobs(run, draws, 'killed') },
} satisfies Steps;

export const guardSteps = {
  'deletions that a trigger of another entity refuses': {
    weight: 1,
    async play(run, draws) {
      const guarded = run.graph.all().filter(({ type }) => typeOf(run.app, type).guard !== undefined);
      const kept = draws.among(guarded.filter(({ ends }) => Object.values(ends).flat().length > 1));
      if (kept === undefined) throw new NotApplicable();
      const resize = (size: number): Promise<void> =>
        sendTyped(run, draws, run.operator, {
          act: 'update',
          type: kept.type,
          tag: kept.tag,
          values: { size },
          links: [],
        });
      await resize(keptSize);
      const refused = run.graph
        .all()
        .map(deletionOf)
        .filter(
          (change) => change.tag !== kept.tag && write(run.graph, 'operator', [change]).faults.includes('REFUSED'),
        );
      for (const change of refused.slice(0, 5)) {
        await sendTyped(run, draws, run.operator, change);
        const query = 'mutation ($calls: JSON!) { it: callForNothing(calls: $calls) }';
        const request = { query, variables: { calls: callsOf(run, [change]) } };
        await run.mutate(draws, run.operator, writeInFunction(run.graph, 'operator', [change]), { request });
      }
      await resize(1);
      if (refused.length === 0) throw new NotApplicable();
    },
  },
} satisfies Steps;

export const visitorSteps = {
  'a function for visitors': {
    weight: 1,
    async play(run, draws) {
      // A token of a session that has ended is still refused.
      for (const drawn of [...(run.app.hasAccounts ? [() => visitor] : []), run.drawClient(draws)]) {
        const client = () => (run.app.hasAccounts && drawn().token === null ? visitor : drawn());
        const who = client();
        const changes = run.changes(draws, 'operator').several(run.graph, draws.between(1, 2));
        const query = `mutation ($calls: JSON!, $caller: String) { it: callForVisitors(calls: $calls, caller: $caller) ${idAndTag(run)} }`;
        const calls = drawCalls(draws.aside, run.graph, who.actor, changes);
        const variables = { calls: callsOf(run, calls), caller: run.graph.personOf(who.actor)?.tag ?? null };
        const result = await run.mutate(draws, client, writeInFunction(run.graph, who.actor, calls), {
          request: { query, variables },
          result: (view) => changes.flatMap((change) => shown(run, view, change) ?? []),
        });
        if (result && who === visitor) run.saw('a change by a visitor');
      }
    },
  },
} satisfies Steps;

export const answerSteps = {
  'a function that returns a value': {
    weight: 1,
    async play(run, draws) {
      const changes = run.changes(draws, 'operator').several(run.graph, draws.between(1, 3));
      const query = `mutation ($calls: JSON!) { it: callForValue(calls: $calls) { count entities ${idAndTag(run)} } }`;
      const client = run.drawClient(draws);
      const calls = drawCalls(draws.aside, run.graph, client().actor, changes);
      await run.mutate(draws, client, writeInFunction(run.graph, client().actor, calls), {
        request: { query, variables: { calls: callsOf(run, calls) } },
        result: (view) => ({
          count: changes.length,
          entities: changes.flatMap((change) => shown(run, view, change) ?? []),
        }),
      });
    },
  },
  'an async function': {
    weight: 1,
    async play(run, draws) {
      for (const asOperator of [false, true, false, false]) {
        const client = run.drawClient(draws);
        const actor = asOperator ? 'operator' : client().actor;
        const change = run.changes(draws, actor).one(run.graph);
        const outcome = write(run.graph, actor, [change]);
        const query = `mutation ($request: JSON!) { it: relay(request: $request, asOperator: ${asOperator}) }`;
        const request = { query, variables: { request: mutationRequest(typedOperation(run.app, change)) } };
        await run.mutate(draws, client, outcome, {
          request,
          result: () => true,
        });
      }
    },
  },
  'a migration': {
    weight: 1,
    async play({ app, graph, site }, draws) {
      const file = join(site.folder, 'visited.log');
      const ask = async (query: string) => JSON.stringify((await site.ask(site.operator, { query })).data);
      const ids = graph
        .all()
        .flatMap(({ tag, type }) => (type === app.types[0]?.name ? site.translate(idOf(tag)) : []));
      writeFileSync(file, '');
      await ask(`mutation { startMigration(name: "visit", pageLength: ${draws.between(1, 5)}) { done } }`);
      if (draws.chance(0.2)) await site.killLeader();
      const progress = () => ask('{ it: migrationProgress(name: "visit") { isComplete done } }');
      await waitFor('the migration to be complete', async () => /true/.test(await progress()), waitMsMax);
      deepStrictEqual(JSON.parse(await progress()), { it: { isComplete: true, done: ids.length } });
      deepStrictEqual(new Set(readFileSync(file, 'utf8').split('\n').slice(0, -1)), new Set(ids));
      // Other steps wait until no job is left.
      const deletion = `delete${builtInType(app, 'Job')}s(input: { where: { function: { eq: "migration visit" } } })`;
      deepStrictEqual(await ask(`mutation { it: ${deletion} { count } }`), '{"it":{"count":1}}');
    },
  },
} satisfies Steps;

function idAndTag({ app }: Run): string {
  return `{ id ${app.types.map(({ name }) => `... on ${name} { tag }`).join(' ')} }`;
}

function shown({ graph }: Run, view: View, change: Change | undefined): object | null {
  return view.select(graph.entities.get(change?.tag ?? ''), { properties: [], fields: [] });
}

export function callsOf(run: Run, calls: readonly Call[]): unknown {
  return withPositions(
    calls.map((call) => ({
      ...typedOperation(run.app, call),
      asOperator: call.asOperator,
      caught: call.caught && typedOperation(run.app, call.caught),
    })),
  );
}

/** Reads all fields of an entity, perhaps after a change. The function then refuses, so nothing stays. */
async function readInFunction(run: Run, draws: Draws, who: Who): Promise<void> {
  const { app } = run;
  const changes = run.changes(draws.aside, who.actor).several(run.graph, draws.aside.below(2));
  const drawn = drawCalls(draws.aside, run.graph, who.actor, changes);
  const { after, faults } = writeInFunction(run.graph, who.actor, drawn);
  const [graph, calls] = faults.length === 0 ? [after, drawn] : [run.graph, []];
  const entity = draws.among(graph.all().filter(({ tag }) => run.graph.entities.has(tag)));
  if (entity === undefined) throw new NotApplicable();
  const asOperator = draws.aside.chance(0.15);
  const names = JSON.stringify(
    [...typeOf(app, entity.type).properties, ...readFieldsOf(app, entity.type)].map(({ name }) => name),
  );
  const given = `query: "${uncapitalized(entity.type)}", id: "${idOf(entity.tag)}", fields: ${names}, asOperator: ${asOperator}`;
  const query = `mutation ($calls: JSON!) { it: describe(${given}, calls: $calls) }`;
  const result = await run.ask(who, { query, variables: { calls: callsOf(run, calls) } }, { node: draws.below(3) });
  const expected = fieldsAsSeen(graph, asOperator ? 'operator' : callerIn(graph, run.graph, who.actor), entity);
  run.compareRefusal(result, [expected === null ? 'NOT_FOUND' : 'REFUSED']);
  if (expected === null) return;
  const { extensions, message = '' } = result.errors?.[0] ?? {};
  deepStrictEqual(
    [extensions?.['reason'], extensions?.['field']],
    ['READ', withNewNames(app, uncapitalized(entity.type))],
  );
  deepStrictEqual(
    sorted(JSON.parse(message)),
    sorted(JSON.parse(shortened(run.site.translate(JSON.stringify(expected))))),
  );
  if (!isDeepStrictEqual(expected, fieldsAsSeen(graph, 'operator', entity))) run.saw('a read that rules restrict');
}

/** The values of the entity's fields, as the actor sees them. Null if the entity is hidden. */
function fieldsAsSeen(graph: Graph, actor: Actor, entity: Entity): unknown[] | null {
  const [{ app }, view] = [graph, new View(graph, actor)];
  if (!view.sees(entity)) return null;
  const values = typeOf(app, entity.type).properties.map(({ name, read }) =>
    graph.allows(actor, read, entity) ? graph.value(entity, name) : null,
  );
  const ends = readFieldsOf(app, entity.type).map((field) => {
    const unordered = view.ends(entity, field.name).map(({ tag }) => tag);
    if (!field.isSingle) return { totalCount: unordered.length, unordered };
    return unordered[0] ?? (failsIfHidden(app, field) ? 'NOT_FOUND' : null);
  });
  return [...values, ...ends];
}

/** One job makes a change, which must take effect once whatever happens. Others beside it must not be disturbed. */
async function runJobs(run: Run, draws: Draws, trouble: 'none' | 'throws' | 'exits' | 'killed'): Promise<void> {
  const { site } = run;
  const change = run.changes(draws, 'operator').one(run.graph);
  const { after, faults } = write(run.graph, 'operator', [change]);
  const name = draws.newTag();
  const others = Array.from({ length: draws.below(40) }, () => ({ name: draws.newTag() }));
  const jobs = [{ name, trouble, request: mutationRequest(typedOperation(run.app, change)) }, ...others];
  const request = { query: 'mutation ($jobs: JSON!) { it: orderJobs(jobs: $jobs) }', variables: { jobs } };
  const term = await termOf(run);
  await run.mutate(draws, run.operator, { after: run.graph, faults: [] }, { request });
  if (faults.length === 0) run.history.expectEarly(after);
  if (trouble === 'killed') await site.killLeader();
  const isDone = async (): Promise<boolean> => {
    const query = `{ jobs: ${uncapitalized(builtInType(run.app, 'Job'))}s { totalCount } }`;
    const { data } = await site.ask(site.operator, { query });
    return JSON.stringify(data) === '{"jobs":{"totalCount":0}}';
  };
  await waitFor('the jobs to be done', isDone, waitMsMax);
  const lines = readFileSync(join(site.folder, 'jobs.log'), 'utf8').trim().split('\n');
  const attempts = Map.groupBy(
    lines.map((line): { name: string; errors: string[] } => JSON.parse(line)),
    (attempt) => attempt.name,
  );
  const counts = jobs.map((job) => attempts.get(job.name)?.length ?? 0);
  ok(!counts.includes(0), 'a job has not run');
  // A busy machine may cause an election too.
  if (trouble !== 'killed' && term === (await termOf(run)))
    deepStrictEqual(counts, [trouble === 'none' ? 1 : 2, ...others.map(() => 1)], 'a job has run twice');
  const [code] = attempts.get(name)?.at(-1)?.errors ?? [];
  ok(
    code === undefined ? faults.length === 0 : faults.includes(code),
    `the job got ${code}, and the model ${faults.join()}`,
  );
  if (code === undefined) await run.commit(after);
}

async function termOf({ site }: Run): Promise<string> {
  await site.catchUp();
  return JSON.stringify((await site.ask(site.operator, { query: '{ cluster { term } }' })).data);
}
