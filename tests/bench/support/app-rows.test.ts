import { expect, test } from 'vitest';
import { rowsOfApp, type Round } from './app-rows.ts';
import { anyOf, type DrawRequest } from './compared-app.ts';
import { meets } from './row.ts';

const newPage = (): DrawRequest<null> => () => expect.fail('no request is drawn');
const costOf = (micros: number) => ({ micros, kiB: 1, statements: 0, fetches: 0 });
const round = (node: number, mercurius: number): Round => ({ node: costOf(node), mercurius: costOf(mercurius) });

test.each([
  ['accepts a mix that its pages predict', round(900, 1_800), true],
  ['refuses a mix that is better than its pages', round(722, 2_682), false],
  ['refuses a mix that is worse than its pages', round(1_800, 1_800), false],
])('the benchmark %s', (_, mix, isAccepted) => {
  const [history, sidebar] = [newPage(), newPage()];
  const anyPage = anyOf([history, history, sidebar]);
  const kinds = [history, sidebar, anyPage].map((draw) => ({ name: 'page', draw, goal: 0, bound: 0 }));
  const rounds = new Map([
    [history, [round(781, 2_378), round(781, 9_000), round(781, 2_000)]],
    [sidebar, [round(1_193, 641)]],
    [anyPage, [mix]],
  ]);
  const rows = rowsOfApp({ name: 'chat', kinds, anyPage, allocatedKiB: { goal: 1, bound: 1 } }, { cold: mix, rounds });
  expect(rows[0]).toMatchObject({ measured: 2_378 / 781, note: expect.stringMatching(/^2.56 to 11.52 in 3 rounds/) });
  expect(rows.every((row) => meets(row, 'bound'))).toBe(isAccepted);
});

test.each([
  [300, 3, '300 µs with PostgreSQL and 400 µs with MariaDB'],
  [500, 4, '400 µs with MariaDB and 500 µs with PostgreSQL'],
])('a row has the lower ratio if the peer takes %i µs with PostgreSQL', (micros, measured, times) => {
  const page = newPage();
  const both = { ...round(100, 400), postgres: costOf(micros) };
  const kinds = [{ name: 'page', draw: page, goal: 0, bound: 0 }];
  const app = { name: 'chat', kinds, anyPage: anyOf([page]), allocatedKiB: { goal: 1, bound: 1 } } as const;

  expect(rowsOfApp(app, { cold: both, rounds: new Map([[page, [both]]]) })).toMatchObject([
    { measured, note: expect.stringContaining(times) },
  ]);
});
