// Goal: the whole product does the same on MySQL as on SQLite. Method: the random apps of `tests/product`.
import { test } from 'vitest';
import { play } from '#tests/product/play.ts';
import { describeWithService, sharedDatabase } from '#tests/support/services/services.ts';

describeWithService('a random app', await sharedDatabase(), (database) => {
  const setup = { newDatabase: () => database.freshUrl() };
  test('does what the model does', { timeout: 600_000 }, () => play({ seed: 12, setup, seen: new Map() }));
});
