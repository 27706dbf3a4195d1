import { execFileSync } from 'node:child_process';
import { readdirSync } from 'node:fs';
import { expect, onTestFinished, test } from 'vitest';
import { testFolder } from '#consensus/storage/testing/test-folder.ts';
import { RepeatedItems } from './repeated-items.ts';

function newItems(): RepeatedItems {
  const items = new RepeatedItems();
  onTestFinished(() => items[Symbol.dispose]());
  return items;
}

test('many items are compared as a set compares them', () => {
  const items = newItems();
  const numbers = Array.from({ length: 300_000 }, (_, nth) => (nth * 48_271) % 200_003);
  for (const [nth, number] of numbers.entries()) items.add(`${number}`, nth);
  const seen = new Set<number>();
  expect(items.count()).toBe(new Set(numbers).size);
  const wrong = numbers.filter((number, nth) => {
    const isRepeated = seen.has(number);
    seen.add(number);
    return items.isRepeated(nth) !== isRepeated;
  });
  expect(wrong).toEqual([]);
});

test('the first of equal items counts, whenever it is added', () => {
  const items = newItems();
  for (const number of [7, 3, 9, 0]) items.add('a', number);
  expect(items.count()).toBe(1);
  expect([0, 3, 7, 9].map((number) => items.isRepeated(number))).toEqual([false, true, true, true]);
});

test('a process that ends without closing them leaves no files', () => {
  const folder = testFolder();
  const program = `import { readdirSync } from 'node:fs';
    import { RepeatedItems } from ${JSON.stringify(new URL('repeated-items.ts', import.meta.url).href)};
    const items = new RepeatedItems();
    for (let nth = 0; nth < 300_000; nth += 1) items.add(String(nth), nth);
    console.log(readdirSync(process.env.TMPDIR).length);
    process.exit();`;
  const env = { ...process.env, TMPDIR: folder };
  const held = execFileSync(process.execPath, ['--input-type=module', '--eval', program], { env, encoding: 'utf8' });
  expect([Number(held), readdirSync(folder)]).toEqual([0, []]);
});
