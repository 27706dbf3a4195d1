/** Triggers that together need more time than a commit has. They are those of marks, which the model does not know. */
import { deepStrictEqual, ok } from 'node:assert/strict';
import { waitFor } from '#tests/support/wait.ts';
import { codesOf, itOf } from '../run.ts';
import { watchedOfMarks } from '../site/app-files.ts';
import { waitMsMax } from '../site/site.ts';
import type { Steps } from './step.ts';

export const slowTriggerSteps = {
  'slow triggers': {
    weight: 0.5,
    async play(run, draws) {
      const batch = (operations: readonly object[], { mayTimeOut = false } = {}) => {
        const query =
          'mutation ($operations: [BatchOperation!]!) { it: batch(input: { operations: $operations }) { ids } }';
        return run.ask(run.operator(), { query, variables: { operations } }, { node: draws.below(3), mayTimeOut });
      };
      const textOf = async (id: string) => {
        const result = await run.ask(run.operator(), { query: `{ it: mark(id: "${id}") { text } }` });
        return (itOf(result) as { readonly text: string }).text;
      };
      const counted = Array.from({ length: 35 + draws.below(10) }, () => ({
        createMark: { text: 'counted', next: ['#0'] },
      }));
      const created = await batch([{ createMark: { text: '0' } }, { createMark: { text: 'stamp' } }, ...counted]);
      const [counter = '', stamped = '', ...ids] = (itOf(created) as { readonly ids: readonly string[] }).ids;
      const stamp = await textOf(stamped);
      ok(/^stamp \d+ 0/.test(stamp));
      deepStrictEqual(codesOf(await batch([{ addAssociation: { from: stamped, type: 'marks', to: counter } }])), []);
      deepStrictEqual((await textOf(stamped)) !== stamp, watchedOfMarks(run.app).includes('next'));

      const other = run.drawClient(draws);
      const createOne = async () =>
        codesOf(await run.ask(other(), { query: 'mutation { createMark(input: {}) { __typename } }' }));
      const before = await createOne();
      const edits = ids.map((id) => ({ updateMark: { id, text: 'slow' } }));
      for (let tries = 0; tries < 2; tries++)
        deepStrictEqual(codesOf(await batch(edits, { mayTimeOut: true })), ['FUNCTION_FAILED']);
      deepStrictEqual(await createOne(), before);

      deepStrictEqual(codesOf(await batch(ids.map((id) => ({ deleteMark: { id } })))), []);
      await waitFor('the triggers', async () => Number(await textOf(counter)) >= ids.length, waitMsMax);
      deepStrictEqual(await textOf(counter), String(ids.length));
    },
  },
} satisfies Steps;
