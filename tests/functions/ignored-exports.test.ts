// Goal: an app whose table is exported in a wrong way starts, and its log says what to change.
import { expect, test } from 'vitest';
import { appWith } from './app-with-functions.ts';

const file = `
export function Room() {}
export async function job() {}
const schedule = { job: '0 3 * * *' };
const routes = { job: { method: 'GET', path: '/api/job' } };
const migrations = { job: 'Room' };
const triggers = { Room: { create: true } };
const [a, b, c, d] = [schedule, routes, migrations, triggers].map((table) => new Map(Object.entries(table)));
`;
const tables = ['schedule', 'routes', 'migrations', 'triggers'];

test.each([
  [
    'export { schedule as schedules, routes as Routes, migrations as migration, triggers as trigger }',
    tables.map((table) => `has no effect: call it ${table}`),
  ],
  [
    `export default { ${tables.join()} }`,
    tables.map((table) => `default.${table} has no effect: write export const ${table}`),
  ],
  [
    'export { a as schedule, b as routes, c as migrations, d as triggers }',
    tables.map((table) => `${table} has no effect: it must be a plain object`),
  ],
  ['export { triggers }; export default { triggers }; export async function route() {}', []],
])('the warnings for %s', async (exported, warnings) => {
  const { lines } = await appWith('type Room @entity { title: String }', file + exported, {
    memory: true,
    social: false,
  });
  expect(lines.filter((line) => line.includes('has no effect'))).toEqual(
    warnings.map((text) => expect.stringContaining(text)),
  );
});
