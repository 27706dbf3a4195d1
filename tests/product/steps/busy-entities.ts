/** Mutations at the same time, whose triggers update one mark. The model does not know marks. */
import { deepStrictEqual } from 'node:assert/strict';
import { v7 as newKey } from 'uuid';
import { waitFor } from '#tests/support/wait.ts';
import { codesOf, itOf } from '../run.ts';
import { waitMsMax } from '../site/site.ts';
import type { Steps } from './step.ts';

interface Counter {
  readonly id: string;
  readonly text: string;
  readonly version: string;
}

interface Committed {
  readonly commit: { readonly index: string };
}

interface Counted extends Committed {
  readonly mark: { readonly text: string; readonly next: { readonly nodes: readonly Counter[] } };
}

export const busyEntitySteps = {
  'a busy entity': {
    weight: 1,
    async play(run, draws) {
      const ask = async <It>(query: string, asking = {}): Promise<It> => {
        const result = await run.ask(run.operator(), { query }, { node: draws.below(3), ...asking });
        deepStrictEqual(codesOf(result), []);
        return itOf(result) as It;
      };
      const create = 'mutation { it: createMark(input: { text: "0" }) { mark { id version } } }';
      const { id, version } = (await ask<{ mark: Counter }>(create)).mark;
      const query = `subscription { it: entityChanged(ids: ["${id}"], fromCommit: "${Number(version) + 1}") { commit { index } } }`;
      const count = `mutation { it: createMark(input: { text: "counts", next: ["${id}"] }) {
        commit { index } mark { text next(first: 1) { nodes { text version } } } } }`;
      const keys = Array.from({ length: 10 + draws.below(20) }, () => newKey());
      const all = await Promise.all(keys.map((key) => ask<Counted>(count, { key })));
      const commits = all.map(({ commit }) => Number(commit.index)).sort((a, b) => a - b);
      if (new Set(commits).size < commits.length) run.saw('triggers that share a commit');

      deepStrictEqual(new Set(all.map(({ mark }) => mark.text)), new Set(keys.map((_, nth) => `number ${nth + 1}`)));
      for (const counter of all.flatMap(({ mark }) => mark.next.nodes))
        deepStrictEqual(counter.text, String(commits.filter((index) => index <= Number(counter.version)).length));
      const retried = await ask<Counted>(count, { key: keys[0] });
      deepStrictEqual([retried.commit, retried.mark.text], [all[0]?.commit, all[0]?.mark.text]);

      const end = `mutation { it: updateMark(input: { id: "${id}", text: "end", ifVersion: "${commits.at(-1)}" }) { commit { index } } }`;
      const last = (await ask<Committed>(end)).commit.index;
      const { results, stop } = run.site.watch(run.operator(), { query });
      const seen = () => results.map((result) => Number((itOf(result) as Committed | null)?.commit.index));
      await waitFor('the last change', () => seen().includes(Number(last)), waitMsMax).finally(stop);
      deepStrictEqual(seen(), [...new Set(commits), Number(last)]);
    },
  },
} satisfies Steps;
