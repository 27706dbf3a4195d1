/** A person has a private file, until an operator removes it. The model needs no such property: whoever sees the person sees the file. */
import { deepStrictEqual, rejects } from 'node:assert/strict';
import { download } from '#server/modules/files/testing/photos.ts';
import { waitFor } from '#tests/support/wait.ts';
import type { Draws } from '../draw/draws.ts';
import { idOf, View } from '../model/reads.ts';
import type { Run } from '../run.ts';
import { waitMsMax } from '../site/site.ts';
import { NotApplicable, type Steps } from './step.ts';

export const takeDownSteps = { 'a file is taken down': { weight: 1, play: takeDown } } satisfies Steps;

async function takeDown(run: Run, draws: Draws): Promise<void> {
  const { app, graph, site } = run;
  const person = draws.among(graph.all().filter(({ type }) => type === app.person));
  if (person === undefined) throw new NotApplicable();
  const id = site.translate(idOf(person.tag));
  const change = async (query: string, variables: Readonly<Record<string, unknown>>): Promise<void> => {
    deepStrictEqual((await run.ask(run.operator(), { query, variables }, { isVerbatim: true })).errors, undefined);
    await run.commit(graph);
    await site.catchUp();
  };
  const attach = (attachment: string | null) =>
    change(
      `mutation ($values: JSONObject!) { updateEntity(input: { id: "${id}", properties: $values }) { commit { index } } }`,
      {
        values: { attachment },
      },
    );
  const file = Buffer.from(`<gpx>${person.tag}</gpx>`);
  const label = { name: `${draws.below(1e9)}.gpx`, type: 'application/gpx+xml' };
  const send = (): Promise<string> => run.sendPrivateFile(site.operator, file, label);
  const stored = await send();
  const remove = (field: string) =>
    change(`mutation ($stored: String!) { ${field}(address: $stored) { index } }`, { stored });
  const query = `{ it: node(id: "${id}") { ... on ${site.translate(app.person)} { attachmentDetails { url name type size } } } }`;
  const clients = [run.operator, ...Array.from({ length: 4 }, () => run.drawClient(draws, 0))];
  const addresses = new Set([stored]);
  const expectShown = async (isThere: boolean): Promise<void> => {
    for (const who of clients.map((client) => client()).filter(({ isRefused }) => !isRefused)) {
      const { data, errors } = await run.ask(who, { query }, { node: draws.below(3), isVerbatim: true });
      const [url] = /files\/[^"]+/.exec(JSON.stringify(data)) ?? [];
      const isVisible: boolean = new View(graph, who.actor).select(person, { properties: [], fields: [] }) !== null;
      const attachmentDetails = isThere ? { url, ...label, size: file.length } : null;
      deepStrictEqual(
        [JSON.stringify(data), errors],
        [JSON.stringify({ it: isVisible ? { attachmentDetails } : null }), undefined],
      );
      if (url !== undefined) deepStrictEqual(await download(draws.pick(site.urls), url, file), 'same');
      addresses.add(url ?? stored);
    }
  };
  await attach(stored);
  await remove('discardFile');
  await expectShown(true);
  await remove('takeDownFile');
  await expectShown(false);
  for (const address of addresses)
    for (const url of site.urls)
      // A node or thread that is behind may still show it.
      await waitFor('the address to end', async () => (await download(url, address)) === 404, waitMsMax);
  await attach(null);
  await rejects(send(), /was taken down/);
}
