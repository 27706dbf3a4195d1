/** Changes the schema carelessly. `check` must refuse each gain of a right that the rules do not state, and nothing harmless. */
import { match } from 'node:assert/strict';
import { auditPeople } from '../checks/people.ts';
import { Judge } from '../checks/schema-changes.ts';
import { carelessEdits } from '../draw/draw-versions.ts';
import { firstVersion } from '../model/versions.ts';
import { findingsAt } from '../site/acceptance.ts';
import { schemaOfVersion } from '../site/version-files.ts';
import { NotApplicable, type Steps } from './step.ts';

export const carelessSteps = {
  'the schema changes carelessly': {
    weight: 0.5,
    async play(run, draws) {
      const { app, graph, site } = run;
      if (!app.hasRules) throw new NotApplicable();
      const copy = `sqlite:${await site.copyDatabase()}`;
      // What was given up on purpose is not careless.
      const running = firstVersion({ ...app, abandoned: [] });
      const judge = new Judge(graph, running, (changed, schema) => findingsAt(copy, changed, schema));
      const refused: { readonly schema: string; readonly code: string }[] = [];
      for (let left = 8; left > 0; left--) {
        const [name, edit] = draws.pick(Object.entries(carelessEdits));
        const version = edit(draws, running, []);
        run.trace.push(`check, after ${name}:\n${schemaOfVersion(version)}`);
        const verdict = await judge.judge(version, 'any');
        run.trace.pop();
        if (verdict === undefined) continue;
        const { schema, refusals, hasGain } = verdict;
        if (refusals.length === 0) run.saw('a careless change that is harmless');
        else if (hasGain) run.saw('a refused change that would give a right');
        // The functions of the app would miss a renamed type.
        if (app.types.every((type) => version.renamings[type.name] === undefined))
          refused.push(...refusals.slice(0, 1).map(({ code }) => ({ schema, code })));
      }
      // The supervisor of `up` would start the node again and again.
      if (refused.length === 0 || typeof site.setup.host === 'object') return;
      run.forgetQueries();
      const { schema, code } = draws.pick(refused);
      match(await site.failToStart(draws.below(site.urls.length), schema), new RegExp(code));
      await run.begin(graph);
      await auditPeople(run, draws);
    },
  },
} satisfies Steps;
