/** Finds rules that do not say what they seem to, even if nobody changes anything. */
import { associationsFrom } from '#server/graph/declarations.ts';
import { pathOf, isOpen, noRule } from '#server/graph/rules/access-rules.ts';
import { entityTypeName } from '#server/graph/schema-names.ts';
import { elsewhere, nameOfEdge } from './changes.ts';
import { allows, asStated, ofEntity, partsOf, type Demand } from './demands.ts';
import type { Finding } from './finding.ts';
import { fixOfHiddenEnd, fixOfOtherEntry } from './fixes.ts';
import { type Right } from './rights.ts';
import type { Search, Way } from './search.ts';
import { isSame, typesAt, type Edge } from './symbolic-graph.ts';

/** `memberships.person` with `where: { memberships: { some: { role: … } } }` holds for every member, if anybody has the role. */
export function* otherEntries(search: Search, rights: readonly Right[]): Generator<Finding> {
  const { declarations } = search.empty;
  const named = [...(declarations.rules?.named ?? [])].flatMap(([type, byName]) =>
    [...byName].map(([name, rule]) => {
      const place = entityTypeName(declarations, type);
      return {
        rule,
        right: 'read',
        at: { type },
        time: 'after',
        place,
        name: `get the right ${place}.${name}`,
      } as const;
    }),
  );
  const reported = new Set<string | undefined>();
  for (const right of [...named, ...rights.filter(({ rule }) => !named.some((each) => each.rule === rule))])
    for (const clause of [...(right.rule.grants ?? []), ...right.rule.denials]) {
      // A fault of a named right is reported only where it is stated.
      const isInherited = clause.origins?.some(
        ({ namedRight }) => namedRight !== undefined && reported.has(namedRight),
      );
      if (!clause.text.includes(' where ') || isInherited) continue;
      for (const way of search.meeting(search.empty, right, partsOf(search.empty, right, clause))) {
        const toClient = way.reasons.flatMap(({ trail, value }) => (value ? [] : trail));
        const others = way.reasons.flatMap(({ trail }) => trail).filter((entity) => !toClient.includes(entity));
        const other = others.find(({ via }) =>
          toClient.some((own) => via && own.via?.from === via.from && own.via.association === via.association),
        );
        const list = other?.via;
        if (other === undefined || list === undefined) continue;
        const who = pathOf(clause);
        reported.add(clause.namedRight);
        yield {
          place: right.place,
          who,
          privilege: `${right.rule.denials.includes(clause) ? 'lose the right to ' : ''}${right.name}`,
          action: `"${who}" may meet its where by another person's entry of ${nameOfEdge(way, list)}`,
          recipe: 'paths',
          edits: () => fixOfOtherEntry(way, { demand: right, clause }, other),
          location: clause.location,
        };
      }
    }
}

/** An association with `!` whose end is hidden makes the whole entity null. */
export function* hiddenEnds(search: Search): Generator<Finding> {
  const { declarations } = search.empty;
  for (const type of declarations.entities.keys())
    for (const association of associationsFrom(declarations, type).filter((each) => each.required && !each.isNullable))
      for (const other of typesAt(declarations, association.toType)) {
        const edge = elsewhere(search.empty, { from: { type }, association }, other);
        const stated = declarations.rules?.associations.get(asStated(declarations, edge).association.type);
        // With a rule for reading, the field is nullable.
        if (!isOpen(stated?.read ?? noRule)) continue;
        const [name, end] = [type, other].map((each) => entityTypeName(declarations, each));
        const place = nameOfEdge(search.empty, edge);
        for (const way of readersWithout(search, edge)) {
          const who = way.grants[0] ? pathOf(way.grants[0].clause) : 'everybody';
          yield {
            place,
            who,
            privilege: 'get NOT_FOUND',
            isHarmless: true,
            action: `"${who}" may read ${name} while the ${end} of the required ${place} is hidden from them`,
            recipe: 'reading',
            hint: 'replace its ! with @constraint(required: true), and they get null',
            edits: () => fixOfHiddenEnd(way, edge),
            location: undefined,
          };
        }
      }
}

function* readersWithout(search: Search, edge: Edge): Generator<Way> {
  const start = { ...search.empty, edges: [edge] };
  const [reading, ofEnd] = [ofEntity(start, 'read', edge.from), ofEntity(start, 'read', edge.to)];
  if (isOpen(ofEnd.rule)) return;
  // Nobody blocks themselves.
  const isHidden = (way: Way): boolean =>
    allows(way, reading) && !allows(way, ofEnd) && !way.edges.some(({ from, to }) => isSame(way, from, to));
  for (const way of search.passing(start, [reading])) {
    const clause = way.grants[0]?.clause;
    const isVisitor = way.aliases.length === 0 && clause?.caller === undefined;
    const isDenied = () =>
      ofEnd.rule.denials.some((denial) => search.meeting(way, ofEnd, partsOf(way, ofEnd, denial)).some(isHidden));
    if (isHidden(way) || isDenied() || (isVisitor && !allows(way, forVisitors(ofEnd)))) yield way;
  }
}

function forVisitors(demand: Demand): Demand {
  return { ...demand, rule: { grants: demand.rule.grants?.filter(({ caller }) => !caller) ?? null, denials: [] } };
}
