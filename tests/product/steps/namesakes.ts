/** The types of an app that have the names of built-in ones work like any other. */
import { deepStrictEqual } from 'node:assert/strict';
import { download, photo } from '#server/modules/files/testing/photos.ts';
import type { Run } from '../run.ts';
import type { Steps } from './step.ts';

export const namesakeSteps = {
  'an entity whose type has a built-in name': { weight: 1, play: showLogos },
} satisfies Steps;

async function showLogos(run: Run): Promise<void> {
  const file = await photo('logo');
  const url = await run.sendPicture(new Blob([file]));
  deepStrictEqual(await download(run.site.urls[0] ?? '', url, file), run.app.hasRules ? 'copy' : 'same');
  const mutate = async (field: string): Promise<unknown> => {
    const { data, errors } = await run.ask(
      run.operator(),
      { query: `mutation { it: ${field} }` },
      { isVerbatim: true },
    );
    deepStrictEqual(errors, undefined);
    await run.commit(run.graph);
    return JSON.parse(JSON.stringify(data));
  };
  for (const { name } of run.app.namesakes.filter(({ kind }) => kind === 'entity')) {
    const created = await mutate(`createEntity(input: { type: "${name}", properties: { logo: "${url}" } }) {
      entity { id ... on ${name} { logoDetails { url } } } }`);
    const [, id] = /"id":"([^"]+)"/.exec(JSON.stringify(created)) ?? [];
    deepStrictEqual(created, { it: { entity: { id, logoDetails: { url } } } });
    await mutate(`deleteEntity(input: { id: "${id}" }) { deletedId }`);
  }
}
