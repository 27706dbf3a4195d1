/** A job changes and reads the graph as people. It is tried twice, and may lose its leader. */
import { deepStrictEqual, ok } from 'node:assert/strict';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { waitFor } from '#tests/support/wait.ts';
import { QueryDraws } from '../draw/draw-queries.ts';
import type { Draws } from '../draw/draws.ts';
import { idOf, View } from '../model/reads.ts';
import { rightsOf } from '../model/rights.ts';
import { write } from '../model/writes.ts';
import { codesOf, sorted, type Run, type Who } from '../run.ts';
import { mutationRequest, queryRequest, typedOperation, type Request } from '../site/documents.ts';
import { builtInType } from '../site/names.ts';
import { waitMsMax } from '../site/site.ts';
import { jobsIn } from './keyed-jobs.ts';
import { NotApplicable, type Steps } from './step.ts';

export const personJobSteps = {
  'a job acts as people': {
    weight: 1,
    async play(run, draws) {
      const people = run.graph.all().filter(({ type }) => type === run.app.person);
      if (!run.app.hasRules || people.length === 0) throw new NotApplicable();
      const handles = people.map(({ values }) => String(values['handle']));
      for (let round = 0; round < 3; round++) await changeAs(run, draws, draws.pick(handles));
      await readAs(run, draws, [...handles, 'stranger', null]);
    },
  },
  'a job attaches the file of a session': { weight: 1, play: attachAs },
} satisfies Steps;

type PersonRequest = Request & { readonly handle: string | null };
type Answer = Readonly<{ code?: string; data: { readonly it?: unknown } | null }>;

async function changeAs(run: Run, draws: Draws, handle: string): Promise<void> {
  const change = run.changes(draws, { handle }).one(run.graph);
  const { after, faults } = write(run.graph, { handle }, [change]);
  if (faults.length === 0) run.history.expectEarly(after);
  const request = run.site.translated(mutationRequest(typedOperation(run.app, change)));
  const [answer] = await inJob(run, draws, [{ handle, ...request }]);
  const code = answer?.code;
  ok(
    code === undefined ? faults.length === 0 : faults.includes(code),
    `the job got ${code}, and the model ${faults.join()}`,
  );
  if (code === undefined) await run.commit(after);
}

async function readAs(run: Run, draws: Draws, handles: readonly (string | null)[]): Promise<void> {
  const reads = Array.from({ length: 10 }, () => ({
    handle: draws.pick(handles),
    query: new QueryDraws(draws, run.graph).query(),
  }));
  const requests = reads.map(({ handle, query }) => ({ handle, ...run.site.translated(queryRequest(run.app, query)) }));
  deepStrictEqual(
    (await inJob(run, draws, requests)).map(({ data }) => sorted(data?.it ?? null)),
    reads.map(({ handle, query }) => sorted(run.site.translated(new View(run.graph, { handle }).answer(query)))),
  );
}

/** A private file belongs to a person, whether a session or their name has sent it. The model needs no such property. */
async function attachAs(run: Run, draws: Draws): Promise<void> {
  const { app, graph, site } = run;
  const people = graph.all(app.person);
  const owners = people.filter((each) => rightsOf(graph, { handle: String(each.values['handle']) }).update(each));
  const session = draws.among(
    run.sessions.filter(({ isEnded, tag }) => !isEnded && owners.some((each) => each.tag === tag)),
  );
  const other = draws.among(people.filter(({ tag }) => tag !== session?.tag));
  if (session === undefined || other === undefined) throw new NotApplicable();
  const handle = String(graph.entities.get(session.tag)?.values['handle']);
  const withSession = run.clientOf(session)();
  const update = site.translated(mutationRequest({ name: `update${app.person}`, input: {} }));
  const attach = (attachment: string | null): Request => ({
    ...update,
    variables: { input: { id: site.translate(idOf(session.tag)), attachment } },
  });
  const send = (who: Who): Promise<string> =>
    run.sendPrivateFile(who, Buffer.from(`<gpx>${draws.newTag()}</gpx>`), { name: 'a.gpx' });
  await site.catchUp();
  const foreign = await send(run.as(String(other.values['handle'])));
  const inJobs = [await send(withSession), foreign].map((file) => ({ handle, ...attach(file) }));
  const answers = await inJob(run, draws, inJobs);
  const codes = answers.map(({ code }) => code);
  for (const file of [await send(run.as(handle)), foreign, null])
    codes.push(codesOf(await run.ask(withSession, attach(file), { isVerbatim: true }))[0]);
  deepStrictEqual(codes, [undefined, 'NOT_FOUND', undefined, 'NOT_FOUND', undefined]);
  await run.commit(graph);
}

/** Returns the answers of the last attempt. The requests are translated, apart from `handle`, which the job knows by that name. */
async function inJob(run: Run, draws: Draws, requests: readonly PersonRequest[]): Promise<readonly Answer[]> {
  const { app, site } = run;
  const name = draws.newTag();
  const query = `mutation ($input: JSON) {
    create${builtInType(app, 'Job')}(input: { function: "actAsPeople", input: $input, at: "2020-01-01T00:00:00Z" }) { __typename }
  }`;
  // Long texts do not fit into the input of a job.
  writeFileSync(join(site.folder, `${name}.requests`), JSON.stringify(requests));
  run.trace.push(`in a job: ${JSON.stringify(requests)}`);
  const created = await run.ask(run.operator(), { query, variables: { input: { name } } }, { isVerbatim: true });
  deepStrictEqual(codesOf(created), []);
  if (draws.chance(0.2)) await site.killLeader();
  await waitFor('the job to be done', async () => (await jobsIn(run)).length === 0, waitMsMax);
  const attempts = readFileSync(join(site.folder, `${name}.answers`), 'utf8')
    .trim()
    .split('\n');
  return JSON.parse(attempts.at(-1) ?? '');
}
