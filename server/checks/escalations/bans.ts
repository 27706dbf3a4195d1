/** Finds bans that do not hold, and blocks that hold against the wrong people. */
import type { PropertyDeclaration } from '#server/graph/declarations.ts';
import { oncePer } from '#server/graph/once-per.ts';
import { pathOf, entityRights, type Clause } from '#server/graph/rules/access-rules.ts';
import { entityTypeName, propertyName } from '#server/graph/schema-names.ts';
import { deleting, nameOfEdge, setting } from './changes.ts';
import { allows, applies, needsRole, ofEdge, ofEntity, partsOf } from './demands.ts';
import { whoIn, type Finding } from './finding.ts';
import { limiting } from './fixes.ts';
import { type Right } from './rights.ts';
import { valueText } from './rule-texts.ts';
import type { Search, Way } from './search.ts';
import { fits, havingValue, isClient, knownOf, valuesMeeting } from './symbolic-graph.ts';
import type { Edge, ListedValue, Value } from './symbolic-graph.ts';

/** No rule need name a banned membership: by `@unique`, it stands in the way of a new one. So its person must not delete it. */
export function* shedEntries(search: Search, rights: readonly Right[]): Generator<Finding> {
  for (const creation of rights.filter(({ right }) => right === 'create')) {
    const { at, ways, name } = creation;
    const declaration = search.empty.declarations.entities.get(at.type);
    if (declaration?.combinations === undefined) continue;
    for (const goal of ways.filter(({ aliases }) => aliases.some(({ via }) => via?.from === at)))
      for (const property of declaration.properties.values()) {
        const bans = bansIn(search, { rights, creation, goal, property });
        // A search that is cut finds no way to leave a value, so each would look like a ban.
        if (search.isCut) return;
        for (const ban of bans) {
          const change = deleting({ ...goal, values: [havingValue(at, property, ban)] }, at);
          const { start, demands, place } = change;
          if (!demands.every((demand) => allows(start, demand))) continue;
          const [way = start] = search.passing(start, demands);
          const [who, grant] = [whoIn(way) ?? 'everybody', way.grants[0]];
          const rest = valuesMeeting(property)?.filter((value) => !bans.includes(value)) ?? [];
          yield {
            place,
            who,
            privilege: name,
            action: `"${who}" may delete their ${place} while its ${propertyName(property)} is ${valueText(property, ban)}`,
            edits: () => (grant ? limiting(way, grant, { property, values: rest }) : []),
            recipe: 'groups',
            location: goal.grants[0]?.clause.location,
            change,
            way,
          };
        }
      }
  }
}

interface Entry {
  readonly rights: readonly Right[];
  readonly creation: Right;
  /** A way in which people create an entry for themselves. */
  readonly goal: Way;
  readonly property: PropertyDeclaration;
}

/** What the rights ask of a property at the entries through which they lead to the client. Every way to create an entry needs it. */
const askedBy = oncePer((rights: readonly Right[]) =>
  oncePer((property: PropertyDeclaration) =>
    rights.flatMap((right) =>
      right.ways.flatMap((way) =>
        way.reasons
          .flatMap(({ trail, value }) => (value ? [] : trail.slice(1)))
          .map((entity) => knownOf(way, { entity, property }, 'after'))
          .filter(({ length }) => length > 0),
      ),
    ),
  ),
);

/** A ban is a value that gives no right, although a new entry would, and that its person can neither choose nor change. */
function bansIn(search: Search, { rights, creation: { at, ways }, goal, property }: Entry): readonly ListedValue[] {
  const field = { entity: at, property };
  const count = valuesMeeting(property)?.length ?? 0;
  if (count === 0 || search.isCut) return [];
  const asked = askedBy(rights)(property);
  if (!search.charge(count + asked.length + ways.length)) return [];
  const givesRight = (value: ListedValue): boolean => asked.some((known) => known.every((each) => fits(each, value)));
  const choicesIn = (way: Way) => valuesMeeting(property, knownOf(way, field, 'after')) ?? [];
  if (!choicesIn(goal).some(givesRight)) return [];
  const own = ways.filter(({ aliases }) => aliases.length > 0 && aliases.every(({ via }) => via?.from === at));
  const chosen = new Set([goal, ...own].flatMap(choicesIn));
  const canLeave = (value: Value): boolean =>
    setting({ ...goal, values: [value] }, value, 'before').some(({ start, demands }) =>
      search.passing(start, demands).some(({ aliases }) => aliases.every((alias) => goal.aliases.includes(alias))),
    );
  return (valuesMeeting(property) ?? []).filter(
    (value) => !givesRight(value) && !chosen.has(value) && !canLeave(havingValue(at, property, value)),
  );
}

/** A denial counts against every grant. So whoever can block a moderator takes the moderator's right away. */
export function* blockedRoles(search: Search, rights: readonly Right[]): Generator<Finding> {
  for (const right of rights.filter(({ name, right }) => !name.includes('.') && right !== 'create'))
    for (const goal of right.ways) {
      if (!search.charge(1)) return;
      const granted = goal.grants[0]?.clause;
      // An inherited role is reported where it is stated.
      const [, caller] = /if the caller has (\{.*?\})(?: after \{.*)?$/s.exec(granted?.text ?? '') ?? [];
      if (granted === undefined || !needsRole(granted) || caller === undefined) continue;
      const reading = ofEntity(goal, 'read', right.at, 'after');
      for (const demand of right.right === 'read' ? [right] : [right, reading])
        for (const denial of demand.rule.denials.filter(({ isBuiltIn }) => !isBuiltIn))
          for (const way of search.meeting(goal, demand, partsOf(goal, demand, denial))) {
            const block = way.edges.slice(goal.edges.length).find(({ to }) => isClient(way, to));
            if (!block || !applies(way, demand, denial) || !mayBeAddedByOthers(search, block)) continue;
            const who = pathOf(statedFormOf(denial));
            const place = typeStating(way, denial) ?? entityTypeName(way.declarations, right.at.type);
            yield {
              place,
              who,
              privilege: `take away their right to ${right.name}`,
              action: `people may add callers with ${caller} to ${nameOfEdge(way, block)}`,
              // Any edit that ends this gives the blocked people a right.
              edits: () => [],
              recipe: 'blocks',
              location: denial.location,
            };
          }
    }
}

/** Whether somebody without a role can make an edge lead to another person. */
function mayBeAddedByOthers(search: Search, { from: { type }, association, to: person }: Edge): boolean {
  const edge = { from: { type }, association, to: { type: person.type } };
  const start = { ...search.empty, edges: [edge], only: { after: edge } };
  const isIdle = (way: Way): boolean => isClient(way, edge.to) || way.grants.some(({ clause }) => needsRole(clause));
  return search.passing(start, ofEdge(start, 'add', edge), isIdle).some(() => true);
}

/** A denial as it is written, if it was inherited. */
function statedFormOf(denial: Clause): Clause {
  return { ...denial, ...denial.origins?.findLast(({ text }) => !text.includes(' (at ')) };
}

function typeStating({ declarations }: Way, denial: Clause): string | undefined {
  const { text, location } = statedFormOf(denial);
  const [type] =
    declarations.rules?.types
      .entries()
      .find(([, rules]) =>
        entityRights.some((right) =>
          rules[right].denials.some((each) => each.text === text && each.location === location),
        ),
      ) ?? [];
  return type && entityTypeName(declarations, type);
}
