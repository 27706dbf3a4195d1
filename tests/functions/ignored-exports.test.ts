// Goal: an app whose table is exported in a wrong way is refused, and learns what to change.
import { expect, test } from 'vitest';
import { appWith } from './app-with-functions.ts';

const file = `
export function Room() {}
export async function job() {}
const schedule = { job: '0 3 * * *' };
const routes = { job: { method: 'GET', path: '/api/job' } };
const migrations = { job: 'Room' };
const triggers = { Room: { create: true } };
const [a, d] = [schedule, triggers].map((table) => new Map(Object.entries(table)));
`;
const start = (exported: string) =>
  appWith('type Room @entity { title: String }', file + exported, { memory: true, social: false });

test.each([
  ['export { schedule as schedules }', 'schedules would have no effect: write export const schedule'],
  ['export { routes as Routes }', 'Routes would have no effect: write export const routes'],
  ['export default { migrations }', 'migrations would have no effect: write export const migrations'],
  ['export { triggers as trigger }', 'trigger would have no effect: write export const triggers'],
  ['export { a as schedule }', 'schedule must be a plain object'],
  ['export { d as triggers }', 'triggers must be a plain object'],
])('%s is refused', async (exported, error) => {
  await expect(start(exported)).rejects.toThrow(error);
});

test('a table may also be in the default export, and a function may have a similar name', async () => {
  const { graph } = await start('export { triggers }; export default { triggers }; export async function route() {}');
  expect(await graph.query('{ rooms { totalCount } }')).toEqual({ rooms: { totalCount: 0 } });
});
