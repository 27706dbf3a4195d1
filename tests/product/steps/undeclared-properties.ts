/** An operator stores an undeclared property, which an app with rules hides from everybody else, and purges it. */
import { deepStrictEqual } from 'node:assert/strict';
import type { Draws } from '../draw/draws.ts';
import { idOf, View } from '../model/reads.ts';
import { itOf, type Run } from '../run.ts';
import { succeed } from './operations.ts';
import { NotApplicable, type Steps } from './step.ts';

export const undeclaredPropertySteps = {
  'an undeclared property is read and purged': { weight: 1, play: readAndPurge },
} satisfies Steps;

async function readAndPurge(run: Run, draws: Draws): Promise<void> {
  const type = draws.among(run.graph.all())?.type;
  if (type === undefined) throw new NotApplicable();
  const entities = run.graph.all(type);
  const ids = entities.map(({ tag }) => idOf(tag));
  const operations = ids.map((id) => ({ updateEntity: { id, properties: { extraColumn: 7 } } }));
  const batch = 'mutation ($input: BatchInput!) { batch(input: $input) { commit { index } } }';
  const written = await run.ask(run.operator(), {
    query: batch,
    variables: { input: { operations, skipFunctions: true } },
  });
  deepStrictEqual(written.errors, undefined);
  await run.commit(run.graph);

  const query = 'query ($ids: [ID!]!) { it: nodes(ids: $ids) { ... on Entity { properties } } }';
  const clients = [run.operator(), run.drawClient(draws, 0)(), run.as(null)].filter(({ isRefused }) => !isRefused);
  const node = draws.below(3);
  const readAll = async (stored: number | undefined): Promise<void> => {
    // Later rounds get cached answers.
    for (const who of [...clients, ...clients, ...clients]) {
      const view = new View(run.graph, who.actor);
      const shown = run.app.hasRules && who.actor !== 'operator' ? undefined : stored;
      const found = itOf(await run.ask(who, { query, variables: { ids } }, { node })) as readonly ({
        readonly properties: Record<string, unknown>;
      } | null)[];
      deepStrictEqual(
        found.map((entity) => entity?.properties['extraColumn']),
        entities.map((entity) => (view.sees(entity) ? shown : undefined)),
      );
    }
  };
  await readAll(7);
  await succeed(run, 'purge', `${run.site.translate(type)}.extraColumn`, '--yes');
  await run.commit(run.graph);
  await readAll(undefined);
}
