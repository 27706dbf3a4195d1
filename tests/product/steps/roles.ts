/** People try to give themselves a right, and call a function that has a rule. */
import { drawVouching } from '../draw/draw-roles.ts';
import { sendBatch } from './mutations.ts';
import { NotApplicable, type Steps } from './step.ts';

export const roleSteps = {
  'a batch that may vouch for itself': {
    weight: 6,
    async play(run, draws) {
      const client = run.drawClient(draws, 0);
      const { actor } = client();
      const changes = drawVouching(draws, run.graph, actor);
      if (changes.length === 0) throw new NotApplicable();
      await sendBatch(run, draws, client, changes);
    },
  },
  'a function with a rule': {
    weight: 2,
    async play(run, draws) {
      const { app, graph } = run;
      if (app.call === undefined) throw new NotApplicable();
      for (const client of [run.drawClient(draws), () => run.as('nobody')]) {
        const { actor, refusal } = client();
        const faults = graph.mayCall(actor) ? [] : ['FORBIDDEN'];
        const request = { query: 'mutation { it: callUnderRule(calls: []) }' };
        await run.mutate(draws, client, { after: graph, faults }, { request, result: () => true });
        if (actor !== 'operator' && refusal === undefined)
          run.saw(faults.length === 0 ? 'a call that a rule allows' : 'a call that a rule refuses');
      }
    },
  },
} satisfies Steps;
