import { declaredAssociation, declaredInverse, typesIn } from '#server/graph/declarations.ts';
import { associationRights, entityRights, propertyRights, type Clause } from '#server/graph/rules/access-rules.ts';
import { entityTypeName } from '#server/graph/schema-names.ts';
import { nameOfProperty } from './changes.ts';
import type { Demand } from './demands.ts';
import type { Search, Way } from './search.ts';
import type { Sketch, Thing } from './sketch.ts';

/** One right of a schema, and the smallest sketches in which the client has it. */
export interface Right extends Demand {
  /** Such as `delete Club` or `add Club.admins`. */
  readonly name: string;
  readonly ways: readonly Way[];
}

export function rightsIn(search: Search): readonly Right[] {
  return [...demandsIn(search.empty)].map(([place, stated]) => {
    const demand = { ...stated, time: 'after' } as const;
    return { ...demand, name: `${demand.right} ${place}`, ways: search.passing(search.empty, [demand]).toArray() };
  });
}

function* demandsIn(empty: Way): Generator<readonly [place: string, Omit<Demand, 'time'>]> {
  const { declarations } = empty;
  const { entities, rules } = declarations;
  for (const [type, { properties }] of entities) {
    const [at, name, ofType] = [{ type }, entityTypeName(declarations, type), rules?.types.get(type)];
    if (ofType) for (const right of entityRights) yield [name, { right, at, rule: ofType[right] }];
    for (const property of properties.values()) {
      const stated = rules?.properties.get(type)?.get(property.name);
      for (const right of propertyRights)
        if (stated) yield [nameOfProperty(empty, { thing: at, property }), { right, at, rule: stated[right] }];
    }
    for (const [field, rule] of rules?.lists.get(type) ?? []) yield [`${name}.${field}`, { right: 'read', at, rule }];
  }
  for (const [type, stated] of rules?.associations ?? []) {
    const { fromType, toType } = declaredAssociation(declarations, type);
    for (const from of typesIn(fromType))
      for (const to of typesIn(toType))
        for (const right of associationRights)
          yield [stated.field, { right, at: { type: from }, target: { type: to }, rule: stated[right] }];
  }
}

/** For an entry of a list that belongs to that list alone, such as a membership: the thing that has the list. */
export function holderOf({ declarations }: Sketch, { via }: Thing): Thing | undefined {
  return via && !via.association.single && declaredInverse(declarations, via.association)?.single
    ? via.from
    : undefined;
}

/** The types of all such entries on which a right rests. */
export function entryTypes(rights: readonly Right[]): ReadonlySet<string> {
  const ways = rights.flatMap((right) => right.ways);
  return new Set(ways.flatMap((way) => way.edges.flatMap(({ to }) => (holderOf(way, to) ? to.type : []))));
}

/** The path of a clause as the schema states it. */
export function pathOf({ text }: Clause): string {
  return text.replace(/ (where|if the caller has|at a) .*/s, '');
}
