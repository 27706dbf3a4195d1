import { declaredAssociation, declaredInverse, type Declarations } from '#server/graph/declarations.ts';
import {
  allRules,
  associationRights,
  clausesOf,
  entityRights,
  namedRightKey,
  propertyRights,
  type Rule,
} from '#server/graph/rules/access-rules.ts';
import { entityTypeName } from '#server/graph/schema-names.ts';
import { nameOfProperty } from './changes.ts';
import type { Demand } from './demands.ts';
import type { Search, Way } from './search.ts';
import { typesAt, type SymbolicEntity, type SymbolicGraph } from './symbolic-graph.ts';

/** One right of a schema, and the smallest graphs in which the client has it. */
export interface Right extends Demand {
  /** Such as `delete Club` or `add Club.admins`. */
  readonly name: string;
  /** The type or field that has its rule. */
  readonly place: string;
  readonly ways: readonly Way[];
}

export function rightsIn(search: Search): readonly Right[] {
  const { declarations } = search.empty;
  const rightOf = (name: string, place: string, stated: Omit<Demand, 'time'>): Right => {
    const demand = { ...stated, time: 'after' } as const;
    return { ...demand, name, place, ways: search.passing(search.empty, [demand]).toArray() };
  };
  const named = rightsForFunctions(declarations).map(({ type, name, rule }) =>
    rightOf(`get the right ${name}`, entityTypeName(declarations, type), { right: 'read', at: { type }, rule }),
  );
  return [
    ...demandsIn(search.empty).map(([place, demand]) => rightOf(`${demand.right} ${place}`, place, demand)),
    ...named,
  ];
}

/** The named rights that no rule uses, so that only functions and pages ask for them. Their names are like `Order.approve`. */
export function rightsForFunctions(declarations: Declarations): readonly { type: string; name: string; rule: Rule }[] {
  const { rules } = declarations;
  const origins = (rules ? allRules(rules) : []).flatMap(clausesOf).flatMap(({ origins = [] }) => origins);
  const used = new Set(origins.map(({ namedRight }) => namedRight));
  return [...(rules?.named ?? [])].flatMap(([type, byName]) =>
    [...byName].flatMap(([name, rule]) =>
      used.has(namedRightKey(type, name)) ? [] : { type, name: `${entityTypeName(declarations, type)}.${name}`, rule },
    ),
  );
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
        if (stated) yield [nameOfProperty(empty, { entity: at, property }), { right, at, rule: stated[right] }];
    }
    for (const [field, rule] of rules?.lists.get(type) ?? []) yield [`${name}.${field}`, { right: 'read', at, rule }];
  }
  for (const [type, stated] of rules?.associations ?? []) {
    const { fromType, toType } = declaredAssociation(declarations, type);
    for (const from of typesAt(declarations, fromType))
      for (const to of typesAt(declarations, toType))
        for (const right of associationRights)
          yield [stated.field, { right, at: { type: from }, target: { type: to }, rule: stated[right] }];
  }
}

/** For an entry of a list that belongs to that list alone, such as a membership: the entity that has the list. */
export function holderOf({ declarations }: SymbolicGraph, { via }: SymbolicEntity): SymbolicEntity | undefined {
  return via && !via.association.single && declaredInverse(declarations, via.association)?.single
    ? via.from
    : undefined;
}

/** The types of all such entries on which a right rests. */
export function entryTypes(rights: readonly Right[]): ReadonlySet<string> {
  const ways = rights.flatMap((right) => right.ways);
  return new Set(ways.flatMap((way) => way.edges.flatMap(({ to }) => (holderOf(way, to) ? to.type : []))));
}
