/** A person with a file downloads their data and is deleted. They come back, although their file was discarded. */
import { deepStrictEqual, ok } from 'node:assert/strict';
import { downloadMyData } from '#server/client/client.ts';
import type { Draws } from '../draw/draws.ts';
import { deletionOf } from '../model/changes.ts';
import { hasSurplus } from '../model/graph.ts';
import { idOf } from '../model/reads.ts';
import { undelete } from '../model/undelete.ts';
import { write } from '../model/writes.ts';
import type { Run } from '../run.ts';
import { clientOf } from '../site/transports.ts';
import { runUndelete } from './deleted-data.ts';
import { sendTyped } from './mutations.ts';
import { NotApplicable, type Steps } from './step.ts';

export const lostFileSteps = {
  'somebody comes back without their file': { weight: 1, play: loseFile },
} satisfies Steps;

async function loseFile(run: Run, draws: Draws): Promise<void> {
  const { app, graph: before, site } = run;
  const returning = before.all(app.person).filter((each) => {
    const deleted = write(before, 'operator', [deletionOf(each)]);
    if (deleted.faults.length > 0) return false;
    const { after } = undelete(deleted.after, before, [each]);
    return after.entities.has(each.tag) && write(after, 'operator', []).faults.length === 0;
  });
  const person = draws.among(returning);
  if (person === undefined || hasSurplus(before)) throw new NotApplicable();
  const id = site.translate(idOf(person.tag));
  const change = async (field: string): Promise<void> => {
    const { errors } = await run.ask(
      run.operator(),
      { query: `mutation { ${field} { __typename } }` },
      { isVerbatim: true },
    );
    deepStrictEqual(errors, undefined);
    await run.commit(run.graph);
    await site.catchUp();
  };
  const attach = (address: string | null) =>
    change(`updateEntity(input: { id: "${id}", properties: { attachment: ${JSON.stringify(address)} } })`);
  const file = Buffer.from(`<gpx>${draws.below(1e9)}</gpx>`);
  const operator = clientOf({ ...site.operator, urls: site.urls, atLeast: '0' });
  const address = await operator
    .sendFile(file, { name: 'a.gpx', type: 'application/gpx+xml', private: true })
    .finally(() => operator.close());
  await attach(address);
  if (app.hasRules) {
    const own = clientOf({ ...run.as(String(person.values['handle'])), urls: [draws.pick(site.urls)], atLeast: '0' });
    const download = await (await downloadMyData(own).finally(() => own.close())).text();
    deepStrictEqual(download.includes(file.toString('base64')), download.includes(`/${address}?`));
  }
  const until = site.atLeast;
  await change(`discardFile(address: "${address}")`);
  await sendTyped(run, draws, run.operator, deletionOf(person));
  const failure = await runUndelete(run, [person], until, '--picture-store=empty');
  ok(failure?.includes(`Left out: the file of ${address}`), `undelete has not named the file: ${failure}`);
  await run.commit(undelete(run.graph, before, [person]).after);
  run.endSessions(person.tag);
  await attach(null);
  await run.audit(draws.below(3));
}
