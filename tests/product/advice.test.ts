// Goal: each warning and each line of the summary is a fact. A warning's advice closes the hole, gives nobody a right, and keeps all other uses of the schema.
// Method: the symbolic graphs are stored on a node in memory, and the real evaluation decides their changes, before and after the words of the advice are applied.
import { expect, test } from 'vitest';
import { scaled } from '#consensus/collections/testing/scale.ts';
import { withAllFindings } from '#server/checks/escalations/testing/findings.ts';
import {
  creating,
  deleting,
  elsewhere,
  linking,
  nameOfEdge,
  setting,
  waysToMake,
} from '#server/checks/escalations/changes.ts';
import { grants, ofEntity } from '#server/checks/escalations/demands.ts';
import { changesMax, goalsIn } from '#server/checks/escalations/exposure.ts';
import type { Finding } from '#server/checks/escalations/finding.ts';
import { standingIn } from '#server/checks/escalations/ordinary.ts';
import { foundedWith, plansFor } from '#server/checks/escalations/plans.ts';
import { Search, type Way } from '#server/checks/escalations/search.ts';
import { havingValue, valuesMeeting } from '#server/checks/escalations/symbolic-graph.ts';
import { readDeclarations, type SchemaDeclarations } from '#server/declarations/read-declarations.ts';
import { designs, withPeople } from '#server/declarations/testing/rule-designs.ts';
import { associationsFrom, type Declarations } from '#server/graph/declarations.ts';
import { modulesOf } from '#server/modules/all-modules.ts';
import { drawGroupRules } from './draw/draw-group-rules.ts';
import { Draws } from './draw/draws.ts';
import { adviceIn, applyAdvice } from './warnings/apply-advice.ts';
import { randomWalk } from './warnings/random-walk.ts';
import { RealGraph } from './warnings/real-graph.ts';

const modules = modulesOf({ social: false });
const firstSeed = Number(process.env['WARNINGS_SEED'] ?? 1);
const schemas = [
  ...designs.flatMap(([name, sdl, mistakes]) =>
    mistakes.map(
      ([right, wrong], nth) => [`${name}, mistake ${nth + 1}`, withPeople(sdl.replace(right, wrong))] as const,
    ),
  ),
  ...Array.from(
    { length: Math.max(12, scaled(80)) },
    (_, nth) => [`seed ${firstSeed + nth}`, drawGroupRules(new Draws(firstSeed + nth, 0))] as const,
  ),
  ['two grants with the same hole', drawGroupRules(new Draws(5051, 0))] as const,
  ['a share of what nobody may update', drawGroupRules(new Draws(5240, 0))] as const,
];
const seen = { holes: 0, uses: 0, plans: 0, commands: 0 };

test.for(schemas)('the advice for %s', async ([, text]) => {
  const schema = withAllFindings(readDeclarations({ text, modules }));
  const uses = schema.escalations.size === 0 ? [] : await usesOf(schema, hasOneGrant);
  for (const [warning, finding] of schema.escalations) {
    const advice = adviceIn(warning);
    const edited = applyAdvice(text, advice);
    const context = `${warning}\n${edited}`;
    const fixed = edited === null ? null : withAllFindings(readDeclarations({ text: edited, modules }));
    const { way, change, place, who, privilege } = finding;
    if (way && change) expect(await new RealGraph(schema).attempt(way), context).toBe('done');
    if (fixed === null) continue;
    const left = [...fixed.escalations.values()].filter(
      (each) => each.place === place && each.who === who && each.privilege === privilege,
    );
    expect(
      left.map(({ action }) => action),
      context,
    ).not.toContain(finding.action);
    if (way && change) expect(await new RealGraph(fixed).attempt(way), context).toMatch(/FORBIDDEN|NOT_FOUND/);
    const walk = await randomWalk({ before: schema.declarations, after: fixed.declarations }, new Draws(firstSeed, 0));
    expect(walk.gain, context).toBeNull();
    seen.commands += walk.accepted;
    seen.holes++;
    // A grant that is narrowed still allows something.
    const [, narrowed] = /^replace .*? with "(.*?)"/.exec(advice) ?? /^limit "(.*?)"/.exec(advice) ?? [];
    const isBy = ({ way }: Use): boolean => way.grants.some(({ clause }) => clause.text.startsWith(narrowed ?? ''));
    if (narrowed !== undefined && !advice.includes(' in the right '))
      expect((await usesOf(fixed, isBy)).length, context).toBeGreaterThan(0);
    for (const use of uses.filter((each) => !isTheHole(each, finding, advice))) {
      expect(
        await use.isAllowed(fixed),
        `${use.act} ${use.place} by ${use.way.grants.map(({ clause }) => clause.text).join('; ')}\n${context}`,
      ).toBe(true);
      seen.uses++;
    }
  }
});

test.for(schemas.filter((_, nth) => nth % 3 === 0))('the plans of a stranger in %s', async ([, text]) => {
  const schema = withAllFindings(readDeclarations({ text, modules }));
  const search = new Search(schema.declarations, { stepsMax: 300_000, reusesEntries: true });
  for (let changes = 0; changes <= changesMax; changes++)
    for (const goal of goalsIn(search.empty))
      for (const { first, steps, last } of plansFor(search, goal, changes).take(1)) {
        const graph = new RealGraph(schema);
        const all = [
          ...steps.map(({ change }) => change.named),
          goal.named,
          last.edges.flatMap(({ from, to }) => [from, to]),
        ].flat();
        const created = new Set(
          [...steps.map(({ way }) => way), last].flatMap((way) => [way.only.after, ...foundedWith(way)]),
        );
        const later = new Set(steps.flatMap(({ supplied }) => supplied.map(({ from }) => from)));
        const context = `${goal.verb} ${goal.place} after ${steps.map(({ change }) => `${change.act} ${change.place}`).join(', ')}\n${text}`;
        expect(
          await graph.store(
            { ...first, values: first.values.filter(({ entity }) => !later.has(entity)) },
            all.filter((entity) => !created.has(entity) && !later.has(entity)),
          ),
          context,
        ).toBe(true);
        for (const { way, supplied } of steps) {
          expect(await graph.change(way), context).toBe('done');
          if (supplied.length > 0) expect(await graph.store({ ...first, edges: supplied }, []), context).toBe(true);
        }
        const [entity] = goal.named;
        if (goal.verb === 'read' && entity) expect(await graph.mayRead(last, entity), context).toBe(true);
        else if (goal.verb !== 'update') expect(await graph.change(last), context).toMatch(/done|CONFLICT/);
        if (changes > 0) seen.plans++;
      }
});

test('many holes were closed, and many uses and plans tried', () => {
  expect(seen.holes).toBeGreaterThan(40);
  expect(seen.uses).toBeGreaterThan(1000);
  expect(seen.commands).toBeGreaterThan(4000);
  expect(seen.plans).toBeGreaterThan(50);
});

interface Use {
  readonly act: string;
  readonly place: string;
  readonly way: Way;
  readonly isAllowed: (schema: SchemaDeclarations) => Promise<boolean>;
}

/** Each kind of change by each grant, and reading, as far as the real evaluation allows them. */
async function usesOf(schema: SchemaDeclarations, isWanted: (use: Use) => boolean): Promise<readonly Use[]> {
  const uses: Use[] = [];
  for (const use of candidatesIn(schema.declarations))
    if (isWanted(use) && (await use.isAllowed(schema))) uses.push(use);
  return uses;
}

function* candidatesIn(declarations: Declarations): Generator<Use> {
  const search = new Search(declarations, { stepsMax: Infinity, reusesEntries: true });
  const { empty } = search;
  for (const [type, { properties }] of declarations.entities) {
    const entity = { type };
    for (const way of search.passing(empty, [ofEntity(empty, 'read', entity)])) {
      const isAllowed = async (schema: SchemaDeclarations) => {
        const graph = new RealGraph(schema);
        return (await graph.store(way, [entity])) && graph.mayRead(way, entity);
      };
      yield { act: 'read', place: type, way, isAllowed };
    }
    const values = [...properties.values()].flatMap((property) =>
      (valuesMeeting(property) ?? ['text']).map((value) => havingValue(entity, property, value)),
    );
    const edges = associationsFrom(declarations, type)
      .filter(({ field }) => field !== undefined)
      .map((association) => elsewhere(empty, { from: entity, association }));
    const changes = [
      creating(empty, entity),
      deleting(empty, entity),
      ...values.flatMap((value) => setting({ ...empty, values: [value] }, value)),
      ...edges.flatMap((edge) =>
        (['add', 'remove'] as const).flatMap((act) => linking({ ...empty, edges: [edge] }, act, edge)),
      ),
    ];
    for (const change of changes)
      for (const way of Iterator.from(waysToMake(search, change, () => false)).take(6))
        yield {
          ...change,
          way,
          isAllowed: async (schema) => ['done', 'CONFLICT'].includes(await new RealGraph(schema).attempt(way)),
        };
  }
}

/** An update that one grant allows before and another one afterwards is nothing that a rule plainly states. */
function hasOneGrant({ way }: Use): boolean {
  const updates = way.grants.filter(({ demand }) => demand.right === 'update');
  return updates.every(({ demand, clause }) =>
    updates.every((other) => other.demand.at !== demand.at || other.clause === clause),
  );
}

/** A use may end if it is the reported change, by the grant that was reported or that the advice names. */
function isTheHole({ act, place, way }: Use, finding: Finding, advice: string): boolean {
  const uses = (right: string, text: string): boolean =>
    way.grants.some(({ demand, clause }) => demand.right === right && clause.text.startsWith(text));
  const [, path, right = '', at = ''] =
    /^(?:remove|replace|limit) "(.*?)".*? (?:in|from) (?:the right )?(\w+) of ([\w.]+)/.exec(advice) ?? [];
  if (advice.includes(` in the right ${right} of `))
    return way.grants.some(({ clause }) => clause.text.includes(`may(${right}`));
  // A right that is narrowed is also narrowed where it is inherited, or needed for a change.
  if (path !== undefined && finding.change === undefined) return act !== 'read' || place === at;
  if (path !== undefined) return uses(right, path);
  const isReported = way.grants.some(({ clause }) =>
    finding.way?.grants.some((each) => each.demand.right !== 'read' && each.clause.text === clause.text),
  );
  // Whichever grant lets people write where they have no part, it is the same hole.
  const placed = way.edges.findLast(
    (edge) => nameOfEdge(way, edge) === finding.place && [edge, edge.from].some((each) => each === way.only.after),
  );
  if (finding.privilege === 'write where they cannot read' && placed) return standingIn(way, placed.to).length === 0;
  // Others whom the same field would raise above their rights lose it too.
  const isBelowOwner = way.grants.some(
    ({ demand }) => demand.right === 'update' && !grants(way, ofEntity(way, 'delete', demand.at)),
  );
  if (advice.startsWith(`protect ${place} `) && isBelowOwner) return true;
  // `remove: []` makes an association permanent, for everybody.
  if (advice.includes('remove: []') && place === finding.place)
    return act === 'change' || act === 'remove' || isReported;
  return (
    isReported &&
    (advice.startsWith(`protect ${place} `) ||
      place === finding.change?.place ||
      (act === 'create' && finding.privilege.startsWith('write ') && finding.place.startsWith(`${place}.`)))
  );
}
