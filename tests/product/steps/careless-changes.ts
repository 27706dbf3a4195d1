/** Changes the schema carelessly. It must be refused if anybody would gain a right that the text of the rules does not give. */
import { deepStrictEqual, match } from 'node:assert/strict';
import { compareSchema } from '#server/checks/comparison/compare-schema.ts';
import { withDatabase } from '#server/checks/comparison/stored-graph.ts';
import { readNodeSchema } from '#server/node/node-schema.ts';
import { auditPeople } from '../checks/people.ts';
import { schemaChanges, withSingle } from '../draw/draw-app.ts';
import type { Draws } from '../draw/draws.ts';
import { fieldOf, shades, type App } from '../model/app.ts';
import { deletionOf } from '../model/changes.ts';
import { Graph, type Entity } from '../model/graph.ts';
import { write } from '../model/writes.ts';
import { schemaOf } from '../site/app-files.ts';
import { possibleSingles } from './rules.ts';
import { NotApplicable, type Steps } from './step.ts';

interface CarelessChange {
  readonly name: string;
  readonly schema: string;
  /** The graph as the text of the new rules means it. */
  readonly meant: Graph;
  /** The graph as it would be read afterwards. */
  readonly after: Graph;
}

export const carelessSteps = {
  'the schema changes carelessly': {
    weight: 0.5,
    async play(run, draws) {
      const { app, graph, site } = run;
      if (!app.hasRules) throw new NotApplicable();
      const copy = `sqlite:${await site.copyDatabase()}`;
      const options = {
        social: app.isSocial,
        ...(app.hasAccounts && { accounts: app.hasAccounts }),
        functions: '',
      };
      const refused: string[] = [];
      for (const { name, schema, meant, after } of draws.shuffled(carelessChanges(graph, draws)).slice(0, 8)) {
        const read = readNodeSchema(options, schema);
        const findings = await withDatabase(copy, (stored) => compareSchema(read, stored));
        const gained = [...rightsIn(after).difference(rightsIn(meant))];
        if (findings.some(({ code }) => code === 'MEANING_LOST')) {
          refused.push(schema);
          if (gained.length > 0) run.saw('a refused change that would give a right');
        } else {
          deepStrictEqual({ name, gained }, { name, gained: [] });
          run.saw('a careless change that is harmless');
        }
      }
      // The supervisor of `up` would start the node again and again.
      if (refused.length === 0 || typeof site.setup.host === 'object') return;
      run.forgetQueries();
      match(await site.failToStart(draws.below(site.urls.length), draws.pick(refused)), /MEANING_LOST/);
      await run.begin(graph);
      await auditPeople(run, draws);
    },
  },
} satisfies Steps;

function carelessChanges(graph: Graph, draws: Draws): CarelessChange[] {
  // What was given up on purpose is not careless.
  const app = { ...graph.app, abandoned: [] };
  /** Replaces stored names everywhere, also in `@was`. */
  const renaming = (names: readonly string[], forget: (entity: Entity) => void): CarelessChange => {
    const after = new Graph(app, graph.entities);
    after.all().forEach(forget);
    const schema = schemaOf(app).replaceAll(new RegExp(`\\b(${names.join('|')})\\b`, 'g'), '$1X');
    return { name: `${names.join()} without @was`, schema, meant: graph, after };
  };
  const fields = app.fields.filter(
    ({ isBuiltIn, isUndeclared, spelling }) => !isBuiltIn && !isUndeclared && spelling !== 'of',
  );
  const changing = (changed: App, meant: App): CarelessChange => ({
    name: changed.abandoned?.join() ?? '',
    schema: schemaOf({ ...changed, abandoned: [] }),
    meant: graph.under(meant),
    after: graph.under(changed),
  });
  return [
    ...['size', 'shade', 'due'].map((name) => renaming([name], ({ values }) => delete values[name])),
    ...shades.map((shade) =>
      renaming([shade], ({ values }) => {
        if (values['shade'] === shade) values['shade'] = 'FORMER';
      }),
    ),
    ...fields.map(({ name, inverse, association, spelling }) =>
      renaming(spelling === 'short' ? [name] : [association, fieldOf(app, inverse).association], ({ ends }) => {
        ends[name] = ends[inverse] = [];
      }),
    ),
    changing(schemaChanges['a new default'](draws, app), app),
    // Conditions on a single association have another text.
    ...possibleSingles(app).map(({ name }) => {
      const changed = withSingle(app, name);
      return changing(changed, { ...changed, fields: app.fields });
    }),
  ];
}

/** What each person may do with each entity, and which entities no `RESTRICT` keeps. */
function rightsIn(graph: Graph): ReadonlySet<string> {
  const { app } = graph;
  const handles = [null, ...graph.all(app.person).map(({ values }) => String(values['handle']))];
  const withoutTriggers = graph.under({ ...app, types: app.types.map((type) => ({ ...type, guard: undefined })) });
  const rights = new Set<string>();
  for (const entity of graph.all()) {
    for (const right of ['read', 'update', 'delete'] as const)
      for (const handle of handles)
        if (graph.may({ handle }, right, entity)) rights.add(`${handle} may ${right} ${entity.tag}`);
    if (write(withoutTriggers, 'operator', [deletionOf(entity)]).faults.length === 0)
      rights.add(`nothing keeps ${entity.tag}`);
  }
  return rights;
}
