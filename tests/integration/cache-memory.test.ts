// Goal: cached responses give their memory to a graph that needs it. Method: a whole node in this process, with the smallest cache.
import { expect, test } from 'vitest';
import { appWith, change } from '#tests/functions/app-with-functions.ts';

const cacheBytes = 2 ** 20;

test('a graph of two thirds of the cache is held as a whole, and cached responses make space for it', async () => {
  const env = { INSTAFACE_CACHE_BYTES_MAX: `${cacheBytes}` };
  const options = { memory: true, social: false, port: 0, env };
  const { graph } = await appWith('type Note @entity { text: String! }', {}, options);
  const metric = async (name: string): Promise<number> => {
    const text = await (await fetch(`${graph.url}/metrics`)).text();
    return Number(new RegExp(`^instaface_${name}\\S* (\\d+)`, 'm').exec(text)?.[1]);
  };
  const write = (length: number) =>
    change<{ createNote: { note: { id: string } } }>(
      graph,
      `{ createNote(input: { text: "${'x'.repeat(length)}" }) { note { id } } }`,
    );
  const { id } = (await write(2_000)).createNote.note;
  const readOften = async (): Promise<void> => {
    for (let nth = 0; nth < 240; nth++) await graph.query(`{ n${nth >> 1}: note(id: "${id}") { text } }`);
  };
  await expect.poll(() => metric('cache_whole')).toBe(1);
  await readOften();
  expect(await metric('kept_answer_bytes')).toBeGreaterThan(cacheBytes / 5);

  for (let nth = 0; nth < 90; nth++) await write(8_000);
  expect(await metric('cache_bytes')).toBeGreaterThan((cacheBytes * 2) / 3);
  expect(await metric('cache_whole')).toBe(1);
  await expect.poll(() => metric('kept_answer_bytes')).toBeLessThan(cacheBytes / 7);
  await readOften();
  expect(await metric('kept_answer_bytes')).toBeLessThan(cacheBytes / 7);
  expect(await metric('kept_answer_bytes')).toBeGreaterThan(cacheBytes / 16);
});
