import { deepStrictEqual } from 'node:assert/strict';
import type { Draws } from '../draw/draws.ts';
import type { Run } from '../run.ts';

/** What a query for `checkBackwards` declares, passes to its list, and selects. */
export const backwards = {
  variables: '$last: Int, $before: String',
  arguments: 'last: $last, before: $before',
  selected: 'countBefore(cursor: $before, max: 1000) pageInfo { startCursor hasPreviousPage }',
};

interface Page {
  readonly entries: readonly unknown[];
  readonly countBefore: number | null;
  readonly pageInfo: { readonly startCursor: string | null; readonly hasPreviousPage: boolean };
}

/** Read from its end, a list has the entries that the model has confirmed for its pages forwards. `ask` selects them as `entries`. */
export async function checkBackwards(
  run: Run,
  { aside }: Draws,
  expected: readonly unknown[],
  ask: (variables: { readonly last: number; readonly before: string | null }, node: number) => Promise<unknown>,
): Promise<void> {
  let before: string | null = null;
  for (let left = expected.length; left > 0;) {
    const last = aside.between(1, 4);
    const { entries, countBefore, pageInfo } = (await ask({ last, before }, aside.below(3))) as Page;
    deepStrictEqual(
      { entries, countBefore, hasPreviousPage: pageInfo.hasPreviousPage },
      { entries: expected.slice(Math.max(0, left - last), left), countBefore: left, hasPreviousPage: left > last },
    );
    [before, left] = [pageInfo.startCursor, left - last];
    run.saw('a page backwards');
  }
}
