// Goal: the packed package does what its manual says. Method: the random apps of `tests/product`, run by `instaface up` in an empty folder.
import '#tests/product/small-bounds.ts';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { play } from '#tests/product/play.ts';
import { sharedPackage } from '#tests/support/installed-package.ts';

test('a random app with accounts runs from the package', { timeout: 1_200_000 }, async () => {
  const program = join((await sharedPackage()).app, 'node_modules/instaface/server/instaface.mjs');
  const seen = new Map<string, number>();
  await play({ seed: 754, setup: { host: { program }, nodes: 3, lagMs: 0 }, seen });
  const wanted = [
    'accounts',
    'the social graph',
    'the leader is killed',
    'the schema changes',
    'seed',
    'export and import',
    'undelete',
    'purge',
    'an identity with an account',
    'a long text',
  ];
  expect(wanted.filter((kind) => !seen.has(kind))).toEqual([]);
});
