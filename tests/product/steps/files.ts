/** Changes through the commands that read files. */
import { deepStrictEqual, ok } from 'node:assert/strict';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { Draws } from '../draw/draws.ts';
import { abstractOf, fieldOf, typeOf, type App, type Value } from '../model/app.ts';
import type { Change, Link } from '../model/changes.ts';
import { write } from '../model/writes.ts';
import { idOf } from '../model/reads.ts';
import type { Run } from '../run.ts';
import { inputOf } from '../site/documents.ts';
import { plural, uncapitalized } from '../site/names.ts';
import { drawUpsert } from './mutations.ts';
import { NotApplicable, type Steps } from './step.ts';

export const fileSteps = {
  seed: {
    weight: 0.6,
    async play(run, draws) {
      const row = drawRow(run, draws, () => true);
      if (row === null) throw new NotApplicable();
      const { change, input } = row;
      const { after, faults } = write(run.graph, 'operator', withMoves(run.app, change));
      const failure = await runWith(run, 'seed.json', JSON.stringify({ [change.type]: [input] }), 'seed');
      ok((failure === null) === (faults.length === 0), `seed said ${failure}, and the model ${faults.join()}`);
      if (failure === null) await run.commit(after);
    },
  },
  'an import of a table': {
    weight: 0.6,
    async play(run, draws) {
      const row = drawRow(run, draws, ({ field }) => fieldOf(run.app, field).isSingle === true);
      const outcome = row && write(run.graph, 'operator', [row.change]);
      // What comes before a refused value stays, so the outcome would depend on the order.
      if (row === null || outcome === null || outcome.faults.length > 0) throw new NotApplicable();
      const table = `${Object.keys(row.input).join()}\n${Object.values(row.input).join()}\n`;
      deepStrictEqual(
        await runWith(run, 'table.csv', table, 'import', '--type', run.site.translate(row.change.type)),
        null,
      );
      await run.commit(outcome.after);
    },
  },
} satisfies Steps;

export const creationTimeSteps = {
  'a file sets a creation time': { weight: 1, play: setCreationTime },
} satisfies Steps;

/** The model has no clock, so the step itself asks each node for the entities of that time, before and after. */
async function setCreationTime(run: Run, draws: Draws): Promise<void> {
  const entity = draws.among(run.graph.all(run.app.person));
  if (entity === undefined) throw new NotApplicable();
  const { type, tag, values } = entity;
  const createdAt = new Date((draws.below(2e9) - 1e9) * 1000).toISOString();
  const query = `{ it: ${uncapitalized(plural(type))}(first: 9, where: { createdAt: { eq: "${createdAt}" } }) { nodes { id createdAt } } }`;
  const expectFound = async (nodes: readonly object[]): Promise<void> => {
    for (const node of run.site.urls.keys())
      run.compare(await run.ask(run.operator(), { query }, { node }), run.operator(), () => ({ nodes }));
  };
  await expectFound([]);
  const rows = JSON.stringify({ handle: values['handle'], createdAt });
  const [command, text] = draws.pick([
    ['seed', `[${rows}]`],
    ['import', rows],
  ] as const);
  deepStrictEqual(await runWith(run, 'times.json', text, command, '--type', run.site.translate(type)), null);
  await run.commit(run.graph);
  await expectFound([{ id: idOf(tag), createdAt }]);
}

/** In a seed, a list takes over an entity that can be in only one such list. */
function withMoves(app: App, change: Change): Change[] {
  const moves = change.links.flatMap(({ field, to: tag }): Change[] => {
    const { inverse, isSingle, to: type } = fieldOf(app, field);
    if (tag === null || isSingle || !fieldOf(app, inverse).isSingle) return [];
    return [{ act: 'update', type, tag, values: {}, links: [{ how: 'set', field: inverse, to: change.tag }] }];
  });
  const links = change.links.filter(
    ({ field }) => !moves.some((move) => move.links[0]?.field === fieldOf(app, field).inverse),
  );
  return [{ ...change, links }, ...moves];
}

/** An entity as a file has it: it is found by its key, and names others by theirs. */
function drawRow(
  run: Run,
  draws: Draws,
  isPossible: (link: Link) => boolean,
): { change: Change; input: object } | null {
  const upsert = drawUpsert(run, draws, 'operator');
  if (upsert === null) return null;
  const keyOf = (tag: string | null): Value => {
    const entity = run.graph.entities.get(tag ?? '');
    return entity?.values[typeOf(run.app, entity.type).key ?? ''] ?? null;
  };
  const inFile = (change: Change): Change => ({
    ...change,
    links: change.links.filter(
      (link) => isPossible(link) && !abstractOf(run.app, fieldOf(run.app, link.field).to) && keyOf(link.to) !== null,
    ),
  });
  return { change: inFile(upsert.change), input: inputOf(run.app, inFile(upsert.given), keyOf) };
}

function runWith(
  { site, trace }: Run,
  file: string,
  text: string,
  command: string,
  ...options: string[]
): Promise<string | null> {
  trace.push(`${command} ${options.join(' ')}: ${text}`);
  writeFileSync(join(site.folder, file), site.translate(text));
  return site.command(command, file, ...options);
}
