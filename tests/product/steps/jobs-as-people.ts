/** A job changes and reads the graph as people. It is tried twice, and may lose its leader. */
import { deepStrictEqual, ok } from 'node:assert/strict';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { waitFor } from '#tests/support/wait.ts';
import { QueryDraws } from '../draw/draw-queries.ts';
import type { Draws } from '../draw/draws.ts';
import { View } from '../model/reads.ts';
import { write } from '../model/writes.ts';
import { codesOf, sorted, type Run } from '../run.ts';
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
} satisfies Steps;

type PersonRequest = Request & { readonly handle: string | null };
type Answer = Readonly<{ code?: string; data: { readonly it?: unknown } | null }>;

async function changeAs(run: Run, draws: Draws, handle: string): Promise<void> {
  const change = run.changes(draws, { handle }).one(run.graph);
  const { after, faults } = write(run.graph, { handle }, [change]);
  if (faults.length === 0) run.history.expectEarly(after);
  const [answer] = await inJob(run, draws, [{ handle, ...mutationRequest(typedOperation(run.app, change)) }]);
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
  const requests = reads.map(({ handle, query }) => ({ handle, ...queryRequest(run.app, query) }));
  deepStrictEqual(
    (await inJob(run, draws, requests)).map(({ data }) => sorted(data?.it ?? null)),
    reads.map(({ handle, query }) => sorted(run.site.translated(new View(run.graph, { handle }).answer(query)))),
  );
}

/** Returns the answers of the last attempt. */
async function inJob(run: Run, draws: Draws, requests: readonly PersonRequest[]): Promise<readonly Answer[]> {
  const { app, site } = run;
  const name = draws.newTag();
  const query = `mutation ($input: JSON) {
    create${builtInType(app, 'Job')}(input: { function: "actAsPeople", input: $input, at: "2020-01-01T00:00:00Z" }) { __typename }
  }`;
  // The schema may have renamed `handle`, but the job knows it by that name.
  const translated = requests.map(({ handle, ...request }) => ({ handle, ...site.translated(request) }));
  // Long texts do not fit into the input of a job.
  writeFileSync(join(site.folder, `${name}.requests`), JSON.stringify(translated));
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
