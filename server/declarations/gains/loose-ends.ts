/** Finds rules that do not say what they seem to, even if nobody changes anything. */
import { associationsFrom, typesIn } from '#server/graph/declarations.ts';
import { isOpen, noRule } from '#server/graph/rules/access-rules.ts';
import { associationName, entityTypeName } from '#server/graph/schema-names.ts';
import { elsewhere, nameOfEdge } from './changes.ts';
import { allows, asStated, ofEntity, partsOf, type Demand } from './demands.ts';
import type { Finding } from './finding.ts';
import { pathOf, type Right } from './rights.ts';
import type { Search, Way } from './search.ts';
import { isSame, type Edge } from './sketch.ts';

/** `memberships.person` with `where: { memberships: { some: { role: … } } }` holds for every member, if anybody has the role. */
export function* otherEntries(search: Search, rights: readonly Right[]): Generator<Finding> {
  for (const right of rights)
    for (const clause of [...(right.rule.grants ?? []), ...right.rule.denials]) {
      if (!clause.text.includes(' where ')) continue;
      for (const way of search.meeting(search.empty, right, partsOf(search.empty, right, clause))) {
        const toClient = way.reasons.flatMap(({ trail, value }) => (value ? [] : trail));
        const others = way.reasons.flatMap(({ trail }) => trail).filter((thing) => !toClient.includes(thing));
        const list = others.find(({ via }) =>
          toClient.some((own) => via && own.via?.from === via.from && own.via.association === via.association),
        )?.via;
        if (list === undefined) continue;
        const who = pathOf(clause);
        yield {
          place: right.name.slice(right.right.length + 1),
          who,
          gain: `${right.rule.denials.includes(clause) ? 'lose the right to ' : ''}${right.name}`,
          deed: `"${who}" may meet its where by another person's entry of ${nameOfEdge(way, list)}`,
          mend: `state the condition in the path, as in "${associationName(list.association)}(property: value)"`,
          location: clause.location,
        };
      }
    }
}

/** A required association whose end is hidden makes the whole entity null. */
export function* hiddenEnds(search: Search): Generator<Finding> {
  const { declarations } = search.empty;
  for (const type of declarations.entities.keys())
    for (const association of associationsFrom(declarations, type).filter(({ required }) => required))
      for (const other of typesIn(association.toType)) {
        const edge = elsewhere({ from: { type }, association }, other);
        const stated = declarations.rules?.associations.get(asStated(declarations, edge).association.type);
        // With a rule for reading, the field is nullable.
        if (!isOpen(stated?.read ?? noRule)) continue;
        const [name, end] = [type, other].map((each) => entityTypeName(declarations, each));
        const place = nameOfEdge(search.empty, edge);
        for (const who of readersWithout(search, edge))
          yield {
            place,
            who,
            gain: 'get NOT_FOUND',
            deed: `"${who}" may read ${name} while the ${end} of the required ${place} is hidden from them`,
            mend: `let them read both or neither, leave out the !`,
            location: undefined,
          };
      }
}

function* readersWithout(search: Search, edge: Edge): Generator<string> {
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
    if (isHidden(way) || isDenied() || (isVisitor && !allows(way, forVisitors(ofEnd))))
      yield clause ? pathOf(clause) : 'everybody';
  }
}

function forVisitors(demand: Demand): Demand {
  return { ...demand, rule: { grants: demand.rule.grants?.filter(({ caller }) => !caller) ?? null, denials: [] } };
}
