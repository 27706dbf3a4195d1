// Goal: the whole product does the same on MySQL as on SQLite. Method: the random apps of `tests/product`.
import { test } from 'vitest';
import { play } from '#tests/product/play.ts';
import { describeWithService, sharedDatabase } from '#tests/support/services/services.ts';

describeWithService('a random app', await sharedDatabase(), (database) => {
  const setup = { newDatabase: () => database.freshUrl() };
  test.for([1, 2])('seed %i', { timeout: 600_000 }, (seed) => play({ seed, setup, seen: new Map() }));
});
