/** A person has a large private portrait for a while. The model needs no such property: whoever sees the person sees the file. Their badge has a limit. */
import { deepStrictEqual } from 'node:assert/strict';
import { download, photo } from '#server/modules/files/testing/photos.ts';
import { waitFor } from '#tests/support/wait.ts';
import type { Draws } from '../draw/draws.ts';
import { idOf, View } from '../model/reads.ts';
import { codesOf, type Run } from '../run.ts';
import { badgeBytesMax } from '../site/app-files.ts';
import { waitMsMax } from '../site/site.ts';
import { NotApplicable, type Steps } from './step.ts';

export const pictureSteps = { 'a private photo': { weight: 1, play: showPortrait } } satisfies Steps;

async function showPortrait(run: Run, draws: Draws): Promise<void> {
  const { app, graph, site } = run;
  const person = draws.among(graph.all().filter(({ type }) => type === app.person));
  if (person === undefined) throw new NotApplicable();
  const id = idOf(person.tag);
  const set = async (values: object, codes: readonly string[] = []): Promise<void> => {
    const query = `mutation ($values: JSONObject!) { updateEntity(input: { id: "${id}", properties: $values }) { commit { index } } }`;
    // Translating could change a part of the address.
    const request = { query: site.translate(query), variables: { values } };
    deepStrictEqual(codesOf(await run.ask(run.operator(), request, { isVerbatim: true })), codes);
    if (codes.length === 0) await run.commit(graph);
    await site.catchUp();
  };
  const file = await photo(person.tag);
  const send = (bytes: Buffer<ArrayBuffer>) => run.sendPicture(new Blob([bytes]), { private: true });
  const stored = await send(file);
  await set({ badge: await send(await photo('badge', badgeBytesMax(app) + 1)) }, ['TOO_LARGE']);
  await set({ portrait: stored, badge: await send(await photo('badge', badgeBytesMax(app))) });
  const shown = app.hasRules ? 'copy' : 'same';
  const addresses = new Set([stored]);
  const clients = [run.operator, ...Array.from({ length: 4 }, () => run.drawClient(draws, 0))];
  for (const who of clients.map((client) => client()).filter(({ isRefused }) => !isRefused)) {
    const query = `{ it: node(id: "${id}") { ... on ${app.person} { portrait } } }`;
    const { data, errors } = await run.ask(who, { query }, { node: draws.below(3) });
    const [address] = /pictures\/[^"]+/.exec(JSON.stringify(data)) ?? [];
    const isVisible: boolean = new View(graph, who.actor).select(person, { properties: [], fields: [] }) !== null;
    const got = address && (await download(draws.pick(site.urls), address, file));
    deepStrictEqual([got, errors], [isVisible ? shown : undefined, undefined]);
    addresses.add(address ?? stored);
  }
  deepStrictEqual(await download(draws.pick(site.urls), stored), 404);
  await set({ portrait: null, badge: null });
  for (const address of addresses) {
    const url = draws.pick(site.urls);
    // A node or thread that is behind may still show it.
    await waitFor('the address to end', async () => (await download(url, address)) === 404, waitMsMax);
  }
}
