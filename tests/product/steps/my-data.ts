/** A person downloads their data. */
import { deepStrictEqual, doesNotMatch } from 'node:assert/strict';
import { downloadMyData } from '#server/client/client.ts';
import type { Draws } from '../draw/draws.ts';
import { drawnPropertiesOf, fieldOf } from '../model/app.ts';
import { downloadOf, listsOf } from '../model/download.ts';
import { idOf, View } from '../model/reads.ts';
import { sorted, type Run } from '../run.ts';
import { clientOf } from '../site/transports.ts';
import { associationType } from '../site/names.ts';
import { NotApplicable, type Steps } from './step.ts';

export const myDataSteps = { 'somebody downloads their data': { weight: 1, play: download } } satisfies Steps;

interface Line {
  readonly kind: string;
  readonly id: string;
  readonly type: string;
  readonly from: string;
  readonly to: string;
  readonly properties: Readonly<Record<string, unknown>>;
}

async function download(run: Run, draws: Draws): Promise<void> {
  const { app, graph, site } = run;
  if (!app.hasRules || graph.all(app.person).length === 0) throw new NotApplicable();
  for (const person of graph.all(app.person)) {
    const session = run.sessions.find((each) => each.tag === person.tag && !run.hasEnded(each));
    const who = session ? run.clientOf(session)() : run.as(String(person.values['handle']));
    const along = listsOf(app, person.type).filter(() => draws.chance(0.3));
    const client = clientOf({ ...who, urls: [draws.pick(site.urls)], atLeast: '0' });
    const asked = { along: along.map((field) => site.translate(associationType(app, field))) };
    run.trace.push(`${person.tag} downloads ${JSON.stringify(asked)}`);
    const file = await (await downloadMyData(client, asked).finally(() => client.close())).text();
    const lines = file
      .trimEnd()
      .split('\n')
      .map((line): Line => JSON.parse(line));
    const { entity: entityLines = [], association: edgeLines = [] } = Object.groupBy(lines, ({ kind }) => kind);
    doesNotMatch(file, /argon2|"__/);

    const view = new View(graph, who.actor);
    const { entities, edges } = downloadOf(graph, who.actor, person, along);
    const wantedEntities = entities.map((entity) => {
      // The JSON of properties has only stored values. Times and pictures have another form there.
      const names = drawnPropertiesOf(app, entity.type)
        .filter(({ computed, kind, name }) => !computed && name in entity.values && !/DateTime|Picture/.test(kind))
        .map(({ name }) => name)
        .filter((name) => entity.values[name] !== null);
      const values = Object.fromEntries(names.map((name) => [name, view.value(entity, name)]));
      return site.translated({ id: idOf(entity.tag), type: entity.type, values });
    });
    const gotEntities = entityLines.map(({ id, type, properties }) => {
      const names = Object.keys(wantedEntities.find((each) => each.id === id)?.values ?? {});
      return { id, type, values: Object.fromEntries(names.map((name) => [name, properties[name] ?? null])) };
    });
    // An association is written once, from either end.
    const bothWays = edges.map(({ from, field, to }) =>
      site
        .translated([
          `${idOf(from.tag)} ${associationType(app, field)} ${idOf(to.tag)}`,
          `${idOf(to.tag)} ${associationType(app, fieldOf(app, field.inverse))} ${idOf(from.tag)}`,
        ])
        .sort(),
    );
    const gotEdges = edgeLines
      .map(({ from, type, to }) => `${from} ${type} ${to}`)
      .map((edge) => bothWays.find((ways) => ways.includes(edge))?.[0] ?? edge);
    deepStrictEqual(
      sorted({ entities: { unordered: gotEntities }, edges: { unordered: gotEdges } }),
      sorted({
        entities: { unordered: wantedEntities },
        edges: { unordered: [...new Set(bothWays.map(([first]) => first))] },
      }),
    );
  }
}
