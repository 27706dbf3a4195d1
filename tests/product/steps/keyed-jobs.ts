/** Functions and jobs replace and cancel jobs by their keys, and a job reads a person's private file. The model of these jobs is a map. */
import { deepStrictEqual } from 'node:assert/strict';
import { hash } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { waitFor } from '#tests/support/wait.ts';
import type { Draws } from '../draw/draws.ts';
import { idOf } from '../model/reads.ts';
import { codesOf, itOf, type Run } from '../run.ts';
import { builtInType, uncapitalized } from '../site/names.ts';
import { waitMsMax } from '../site/site.ts';
import { NotApplicable, type Steps } from './step.ts';

export const keyedJobSteps = {
  'jobs are moved and cancelled': { weight: 1, play: changeInCommits },
  'a job changes jobs and reads a file': { weight: 1, play: changeInJob },
} satisfies Steps;

/** Without a year, it cancels. */
type JobChange = Readonly<{ name: string; key: string; year: number | null }>;
/** The years of the waiting jobs, by their functions and keys. */
type Waiting = Map<string, number>;

function drawChanges(draws: Draws): readonly JobChange[] {
  return Array.from({ length: draws.between(1, 6) }, () => ({
    name: draws.pick(['remind', 'expire']),
    key: draws.pick(['a', 'A', 'ä b']),
    year: draws.chance(0.3) ? null : draws.between(3_000, 9_000),
  }));
}

function apply(waiting: Waiting, changes: readonly JobChange[]): void {
  for (const { name, key, year } of changes)
    if (year === null) waiting.delete(`#${name} ${key}`);
    else waiting.set(`#${name} ${key}`, year);
}

async function send(run: Run, query: string, variables = {}): Promise<readonly unknown[]> {
  return codesOf(await run.ask(run.operator(), { query, variables }, { isVerbatim: true }));
}

export async function jobsIn(run: Run) {
  const query = `{ it: ${uncapitalized(builtInType(run.app, 'Job'))}s { nodes { schedule input at } } }`;
  const result = await run.ask(run.operator(), { query }, { isVerbatim: true });
  return (itOf(result) as { nodes: { schedule: string | null; input: unknown; at: string }[] }).nodes;
}

async function compare(run: Run, waiting: Waiting): Promise<void> {
  deepStrictEqual(
    (await jobsIn(run)).map(({ schedule, input, at }) => JSON.stringify([schedule, input, at])).toSorted(),
    [...waiting].map(([name, year]) => JSON.stringify([name, year, `${year}-01-01T00:00:00.000Z`])).toSorted(),
  );
}

/** Other steps wait until no job is left. */
async function deleteJobs(run: Run): Promise<void> {
  const where = '{ function: { in: ["remind", "expire"] } }';
  const deletion = `mutation { delete${builtInType(run.app, 'Job')}s(input: { where: ${where} }) { count } }`;
  deepStrictEqual(await send(run, deletion), []);
}

/** Queues a job whose input is this id. It never comes due. */
export async function queueJobFor(run: Run, id: string): Promise<void> {
  const input = `{ function: "remind", input: "${id}", at: "3000-01-01T00:00:00Z" }`;
  const creation = `mutation { create${builtInType(run.app, 'Job')}(input: ${input}) { __typename } }`;
  deepStrictEqual(await send(run, creation), []);
}

/** Deletes the waiting jobs, and returns their inputs. */
export async function takeJobInputs(run: Run): Promise<readonly unknown[]> {
  const jobs = await jobsIn(run);
  await deleteJobs(run);
  return jobs.filter(({ at }) => at.startsWith('3000')).map(({ input }) => input);
}

async function changeInCommits(run: Run, draws: Draws): Promise<void> {
  const waiting: Waiting = new Map();
  for (let round = 0; round < 5; round++) {
    const [changes, refuses] = [drawChanges(draws), draws.chance(0.2)];
    const query = 'mutation ($changes: JSON!, $refuses: Boolean!) { changeJobs(changes: $changes, refuses: $refuses) }';
    deepStrictEqual(await send(run, query, { changes, refuses }), refuses ? ['REFUSED'] : []);
    if (!refuses) apply(waiting, changes);
    if (round === 2 && draws.chance(0.5)) await run.site.killLeader();
    await compare(run, waiting);
  }
  await deleteJobs(run);
}

async function changeInJob(run: Run, draws: Draws): Promise<void> {
  const { app, graph, site } = run;
  const person = draws.among(graph.all().filter(({ type }) => type === app.person));
  if (person === undefined) throw new NotApplicable();
  const id = site.translate(idOf(person.tag));
  const attach = async (attachment: string | null): Promise<void> => {
    const query = `mutation ($values: JSONObject!) { updateEntity(input: { id: "${id}", properties: $values }) { __typename } }`;
    deepStrictEqual(await send(run, query, { values: { attachment } }), []);
    await run.commit(graph);
  };
  const file = Buffer.from(Array.from({ length: draws.between(1, 3_500) }, () => draws.below(256)));
  await attach(await run.sendPrivateFile(site.operator, file, { name: 'tour.gpx', type: 'application/gpx+xml' }));

  const [changes, name, job] = [drawChanges(draws), draws.newTag(), builtInType(app, 'Job')];
  const query = `{ it: node(id: "${id}") { ... on ${site.translate(app.person)} { attachment } } }`;
  const creation = `mutation ($input: JSON) {
    create${job}(input: { function: "changeJobsAndRead", input: $input, at: "2020-01-01T00:00:00Z" }) { __typename }
  }`;
  deepStrictEqual(await send(run, creation, { input: { changes, query, name } }), []);
  if (draws.chance(0.5)) await site.killLeader();
  await waitFor('the jobs to be done', async () => (await jobsIn(run)).every(({ schedule }) => schedule), waitMsMax);
  const waiting: Waiting = new Map();
  apply(waiting, changes);
  await compare(run, waiting);
  // One job may run twice, but two jobs would have two keys.
  const lines = new Set(
    readFileSync(join(site.folder, `${name}.hashes`), 'utf8')
      .trim()
      .split('\n'),
  );
  deepStrictEqual(
    [...lines].map((line): unknown => JSON.parse(line)[1]),
    [hash('sha256', file)],
  );
  await deleteJobs(run);
  await attach(null);
}
