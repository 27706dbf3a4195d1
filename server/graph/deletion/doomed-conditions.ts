/** Conditions by which a query leaves out doomed entities (`doomed.ts`). */
import { associationsFrom, constrains, typesIn } from '../declarations.ts';
import type { AssociationDeclaration, Declarations } from '../declarations.ts';
import type { EntityType } from '../identifiers.ts';
import { oncePer } from '../once-per.ts';
import type { Condition, Conditions } from '../query/indexed-query.ts';
import { associated } from '../query/where.ts';
import { anyOf, nestedConditions, not } from '../rules/logic.ts';

/** A condition cannot be recursive. So it follows cascades only this far, and goes no further once it has this many parts. */
const cascadesMax = 8;
const partsMax = 100;

/** The associations by which an entity of the type is deleted with another one. */
export function cascadesFrom(declarations: Declarations, type: EntityType): readonly AssociationDeclaration[] {
  return associationsFrom(declarations, type).filter((each) => each.onDelete === 'CASCADE' && constrains(each, type));
}

/** Met by the entities of these types that are marked, or depend on one that is. */
export function areDoomed(declarations: Declarations, types: string): Conditions {
  return conditionsIn(declarations).getOrInsertComputed(types, () => {
    let where = doomedWithin(declarations, types, 1);
    for (let cascades = 2; cascades <= cascadesMax && nestedConditions(where).length < partsMax; cascades++)
      where = doomedWithin(declarations, types, cascades);
    return where;
  });
}

const conditionsIn = oncePer<Declarations, Map<string, Conditions>>(() => new Map());

function doomedWithin(declarations: Declarations, types: string, cascades: number): Conditions {
  const upwards = new Set(cascades === 0 ? [] : typesIn(types).flatMap((type) => cascadesFrom(declarations, type)));
  const byParents = [...upwards].map((each) => [
    associated(each, each.inverse, doomedWithin(declarations, each.toType, cascades - 1)),
  ]);
  return anyOf([[{ kind: 'deleting' }], ...byParents]);
}

/** The conditions on an entity that stays, as if its associations led to no doomed one. Each keeps its position. */
export function amongStaying(declarations: Declarations, where: Conditions): Conditions {
  return where.map((each): Condition => {
    if (each.kind === 'any') return { ...each, of: each.of.map((one) => amongStaying(declarations, one)) };
    if (!('where' in each)) return each;
    const inner = amongStaying(declarations, each.where);
    // If the parent were doomed, the entity would be too.
    if (each.kind === 'not' || declarations.associations.get(each.association)?.onDelete === 'CASCADE')
      return { ...each, where: inner };
    return { ...each, where: [...inner, ...not(areDoomed(declarations, each.type))] };
  });
}
