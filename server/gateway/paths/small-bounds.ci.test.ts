// Goal: the streams that only long lists need give the same pages. Method: the random lists again, with bounds that their small graphs exceed.
import './random-paths.test.ts';

import { expect, test } from 'vitest';
import { bound } from '#server/graph/bound.ts';

test('the bounds are small in a file of this name', () => {
  expect(bound(2, { small: 1 })).toBe(1);
});
