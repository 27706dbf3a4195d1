/** A person sends all the bytes that they may leave unused. Each node then refuses them, and nobody else. */
import { deepStrictEqual, rejects } from 'node:assert/strict';
import { randomBytes } from 'node:crypto';
import type { Draws } from '../draw/draws.ts';
import type { Run } from '../run.ts';
import { unusedUploadBytesMax } from '../site/site.ts';
import { NotApplicable, type Steps } from './step.ts';

export const unusedUploadSteps = { 'a person leaves too many bytes unused': { weight: 1, play } } satisfies Steps;

async function play(run: Run, draws: Draws): Promise<void> {
  const { app, graph, site } = run;
  const people = graph.all(app.person);
  const sender = draws.among(people);
  const other = draws.among(people.filter((each) => each !== sender));
  if (!app.hasRules || sender === undefined || other === undefined) throw new NotApplicable();
  const send = ({ values }: typeof sender, bytes: number, urls = site.urls): Promise<string> =>
    run.sendPrivateFile(run.as(String(values['handle'])), randomBytes(bytes), { name: 'a.gpx', urls });
  await site.catchUp();
  const query = `mutation { discardFile(address: "${await send(sender, unusedUploadBytesMax)}") { index } }`;
  for (const url of site.urls) await rejects(send(sender, 10, [url]), { reason: 'UNUSED_UPLOADS' });
  await send(other, 10);
  deepStrictEqual((await run.ask(run.operator(), { query }, { isVerbatim: true })).errors, undefined);
  await run.commit(graph);
  await send(sender, 10);
}
