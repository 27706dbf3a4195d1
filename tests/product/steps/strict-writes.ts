/** In an app with rules, people write no undeclared properties and no times in the future. */
import type { Draws } from '../draw/draws.ts';
import type { Change } from '../model/changes.ts';
import { write } from '../model/writes.ts';
import type { Run } from '../run.ts';
import { genericOperations, mutationRequest, withPositions, type Operation } from '../site/documents.ts';
import { sendBatch } from './mutations.ts';
import { NotApplicable, type Steps } from './step.ts';

export const strictWriteSteps = {
  'a person writes an undeclared property': {
    weight: 1,
    play: (run, draws) =>
      refuseExtra(run, draws, draws.pick(['createEntity', 'updateEntity', 'addAssociation']), (input) => ({
        properties: { ...input.properties, isAdmin: true },
      })),
  },
  'a person gives a time in the future': {
    weight: 1,
    play: (run, draws) =>
      refuseExtra(run, draws, 'addAssociation', () => ({ time: new Date(Date.now() + 3_600_000).toISOString() })),
  },
} satisfies Steps;

/** Finds a change that is allowed. It must be refused with the extra input in its operations of this name, and succeed without. */
async function refuseExtra(
  run: Run,
  draws: Draws,
  name: string,
  extra: (input: { readonly properties?: object }) => object,
): Promise<void> {
  const withExtra = ({ name: own, input }: Operation) => ({ [own]: { ...input, ...(own === name && extra(input)) } });
  for (let tries = 0; run.app.hasRules && tries < 50; tries++) {
    const client = run.drawClient(draws, 0);
    const { actor, refusal } = client();
    const drawn = run.changes(draws, actor).any(run.graph);
    const change: Change = { ...drawn, links: drawn.links.filter(({ how }) => how === 'add') };
    const operations = withPositions(genericOperations(run.app, change));
    const isAllowed = refusal === undefined && write(run.graph, actor, [change]).faults.length === 0;
    if (!isAllowed || operations.every((each) => each.name !== name)) continue;
    const request = mutationRequest({ name: 'batch', input: { operations: operations.map(withExtra) } });
    await run.mutate(draws, client, { after: run.graph, faults: ['FORBIDDEN'] }, { request });
    return sendBatch(run, draws, client, [change], genericOperations);
  }
  throw new NotApplicable();
}
