// Goal: operators learn that pictures cannot be taken, or that the graph outgrows the cache. Method: whole nodes in this process.
import { readdirSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { testFolder } from '#consensus/storage/testing/test-folder.ts';
import { degradedIn, healthAt } from '#server/client/node-health.ts';
import { start, type Graph } from '#server/embedded/start.ts';
import { download, photo } from '#server/modules/files/testing/photos.ts';
import { steadyEnv } from '#tests/support/cluster/steady-timings.ts';

const app = { schema: 'type Note @entity { text: String! photo: Picture }', social: false, port: 0 };
const patiently = { timeout: 60_000, interval: 200 };
const degraded = async ({ url }: Graph) => degradedIn(await healthAt(url ?? '', 10_000));

async function metric({ url }: Graph, name: string): Promise<number> {
  const text = await (await fetch(`${url}/metrics`)).text();
  return Number(new RegExp(`^instaface_${name}\\S* (\\S+)`, 'm').exec(text)?.[1]);
}

test('a store that cannot be written is reported without an upload, until it is mended', async () => {
  const folder = testFolder();
  const store = join(folder, 'store');
  writeFileSync(store, 'not a folder');
  const env = { ...steadyEnv, INSTAFACE_PICTURE_STORE: store };
  await using graph = await start({ ...app, data: testFolder(), env });
  await expect.poll(() => degraded(graph), patiently).toEqual([expect.stringContaining('cannot be written')]);
  expect(String(await degraded(graph))).not.toContain(folder);
  expect(await metric(graph, 'picture_store_writable')).toBe(0);
  await expect.poll(() => metric(graph, 'picture_decoder_available'), patiently).toBe(1);

  rmSync(store);
  await expect.poll(() => degraded(graph), patiently).toEqual([]);
  expect(await metric(graph, 'picture_store_writable')).toBe(1);
  expect(readdirSync(folder)).toEqual([]);
});

test('a growing graph is reported before and after it outgrows the cache, until the cache is larger', async () => {
  const data = testFolder();
  const startWith = (size: string) => start({ ...app, data, env: { ...steadyEnv, INSTAFACE_CACHE_BYTES_MAX: size } });
  const outgrown = [expect.stringMatching(/has outgrown the cache of 1 MiB.*INSTAFACE_CACHE_BYTES_MAX/)];
  {
    await using graph = await startWith('1 MiB');
    const write = async (notes: number): Promise<void> => {
      for (let nth = 0; nth < notes; nth++)
        await graph.mutate(`mutation { createNote(input: { text: "${'x'.repeat(8_000)}" }) { note { id } } }`);
    };
    await expect.poll(() => metric(graph, 'cache_whole'), patiently).toBe(1);
    // Cached pictures give way to the graph, so they do not count.
    const files = await Promise.all(Array.from({ length: 30 }, (_, nth) => photo(`${nth}`, 25_000)));
    const sent = new Map<string, Buffer>();
    for (const file of files) sent.set(await graph.sendPicture(file), file);
    for (const [address, file] of sent) await download(graph.url, address, file);
    expect(await metric(graph, 'cache_bytes')).toBeGreaterThan(700_000);
    expect(await degraded(graph)).toEqual([]);
    await write(78);
    expect(await degraded(graph)).toEqual([expect.stringContaining('will soon outgrow')]);
    await write(40);
    await expect
      .poll(() => graph.query('{ cluster { nodes { problems } } }'), patiently)
      .toEqual({ cluster: { nodes: [{ problems: outgrown }] } });
  }
  {
    await using graph = await startWith('1 MiB');
    await expect.poll(() => degraded(graph), patiently).toEqual(outgrown);
    expect(await metric(graph, 'cache_fill_ratio')).toBe(1);
  }
  await using graph = await startWith('4 MiB');
  await expect.poll(() => metric(graph, 'cache_fill_ratio'), patiently).toBeLessThan(0.5);
  expect(await degraded(graph)).toEqual([]);
});
