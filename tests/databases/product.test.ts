// Goal: the whole product does the same on MySQL as on SQLite. Method: the random apps of `tests/product`.
import '#tests/product/small-bounds.ts';
import { test } from 'vitest';
import { play } from '#tests/product/play.ts';
import { freePorts } from '#tests/support/free-ports.ts';
import { describeWithService, sharedDatabase } from '#tests/support/services/services.ts';

const [nobody] = await freePorts(1);

describeWithService('a random app', await sharedDatabase(), (database) => {
  // The first server of the URL is away, so nodes and commands must find the second.
  const setup = { newDatabase: () => database.freshUrl().replace('@', `@127.0.0.1:${nobody},`) };
  test('does what the model does', { timeout: 1_200_000 }, () => play({ seed: 12, setup, seen: new Map() }));
});
