/** Changes that make triggers write. */
import type { Draws } from '../draw/draws.ts';
import { typeOf, type App } from '../model/app.ts';
import { deletionOf, type Change } from '../model/changes.ts';
import type { Entity } from '../model/graph.ts';
import { resized, writingSizes } from '../model/triggers.ts';
import { write, writeInFunction } from '../model/writes.ts';
import type { Run } from '../run.ts';
import { isGradual } from '../site/gradual.ts';
import { callsOf } from './functions.ts';
import { sendBatch, sendTyped } from './mutations.ts';
import { NotApplicable, type Steps } from './step.ts';

export const triggerSteps = {
  'triggers that write': {
    weight: 1,
    async play(run, draws) {
      if (drawGuarded(run, draws) === undefined) throw new NotApplicable();
      await deleteWatched(run, draws);
      for (const size of [writingSizes.spreading, writingSizes.restless, writingSizes.vanishing]) {
        const entity = drawGuarded(run, draws);
        if (entity === undefined) return;
        await send(run, draws, resized(entity, size));
        if (!run.graph.entities.has(entity.tag)) run.saw('a deletion by a trigger');
      }
    },
  },
} satisfies Steps;

/** Those with a list to pass a size on to come first. */
function drawGuarded({ app, graph }: Run, draws: Draws): Entity | undefined {
  const guarded = graph.all().filter(({ type }) => typeOf(app, type).guard !== undefined);
  return draws.among(guarded.filter((entity) => listedCount(app, entity) > 0)) ?? draws.among(guarded);
}

/** Makes the largest deletion to which the trigger of another entity answers. */
async function deleteWatched(run: Run, draws: Draws): Promise<void> {
  const { app, graph } = run;
  const [largest] = graph
    .all()
    .map((entity) => ({ change: deletionOf(entity), ...write(graph, 'operator', [deletionOf(entity)]) }))
    .filter(({ faults }) => faults.length === 0)
    .flatMap(({ after, change }) =>
      after
        .all()
        .filter((entity) => listedCount(app, entity) < listedCount(app, graph.entities.get(entity.tag) ?? entity))
        .map((watcher) => ({ after, change, watcher })),
    )
    .sort((one, other) => other.after.deletedEdges - one.after.deletedEdges);
  if (largest === undefined) return;
  const { after, change, watcher } = largest;
  const isWatching = () => run.graph.entities.get(watcher.tag)?.values['size'] === writingSizes.watching;
  await sendTyped(run, draws, run.operator, resized(watcher, writingSizes.watching));
  if (!isWatching()) return;
  await send(run, draws, change);
  if (isWatching()) await sendTyped(run, draws, run.operator, resized(watcher, 1));
  else if (isGradual(after)) run.saw('a trigger that writes for a large deletion');
}

function listedCount(app: App, { ends, type }: Entity): number {
  return ends[typeOf(app, type).guard?.counted ?? '']?.length ?? 0;
}

/** As a mutation, in a batch or from a function. If a drawn client is refused, an operator sends it too. */
async function send(run: Run, draws: Draws, change: Change): Promise<void> {
  const { graph } = run;
  for (const client of [run.drawClient(draws), run.operator]) {
    const way = draws.pick(['typed', 'batch', 'function']);
    if (way === 'typed') await sendTyped(run, draws, client, change);
    else if (way === 'batch') await sendBatch(run, draws, client, [change]);
    else {
      const query = 'mutation ($calls: JSON!) { it: callForNothing(calls: $calls) }';
      const request = { query, variables: { calls: callsOf(run, [change]) } };
      await run.mutate(draws, client, writeInFunction(run.graph, client().actor, [change]), { request });
    }
    if (run.graph !== graph) return;
  }
}
