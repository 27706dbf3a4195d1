/** Finds in the schema what must be back before an entity or an association: what it requires, and what may hide it. */
import { associationsFrom, constrains, isOneOf, type Declarations } from '#server/graph/declarations.ts';
import type { AssociationType, EntityType } from '#server/graph/identifiers.ts';
import type { Conditions } from '#server/graph/query/indexed-query.ts';
import { noRule, readRulesOf, type Rule } from '#server/graph/rules/access-rules.ts';
import { callersOf } from '#server/graph/rules/callers.ts';
import { excludingPaths } from '#server/graph/rules/excluding-types.ts';

export interface NeededPath {
  readonly types: readonly AssociationType[];
  /**
   * `required`: the entity cannot be without it. `condition`: without it, a `where` may show more. `denial`: it leads to
   * people who are denied. Those need not be back, since they cannot read while they are gone.
   */
  readonly kind: 'required' | 'condition' | 'denial';
}

interface PathsOfEnds {
  readonly from: readonly NeededPath[];
  readonly to: readonly NeededPath[];
}

/** It is sent to the command as JSON. All names are the stored ones. */
export type NeededPaths = ReturnType<typeof neededPaths>;

export function neededPaths(declarations: Declarations) {
  return {
    // The type of people, if a rule about the caller gives them more while an association is missing.
    ...(ofCallers(declarations).length > 0 && { bannedType: declarations.rules?.subject?.type }),
    entities: [...declarations.entities.keys()].map((type) => ({ type, paths: ofEntity(declarations, type) })),
    associations: [...declarations.associations.values()].map(({ type, inverse, single }) => ({
      type,
      inverse,
      single,
      ...ofAssociation(declarations, type),
    })),
  };
}

function ofEntity(declarations: Declarations, type: EntityType): readonly NeededPath[] {
  const { rules } = declarations;
  const required = associationsFrom(declarations, type).filter((each) => each.required && constrains(each, type));
  const all = [
    ...required.map((each): NeededPath => ({ kind: 'required', types: [each.type] })),
    ...readRulesOf(rules, type).flatMap((rule) => ofRule(rule).from),
    ...blocksOf(declarations, type),
    ...(type === rules?.subject?.type ? ofCallers(declarations) : []),
  ];
  return [...new Map(all.map((path) => [`${path.kind} ${path.types.join()}`, path])).values()];
}

function ofCallers(declarations: Declarations): readonly NeededPath[] {
  return callersOf(declarations).flatMap(({ where, isOfDenial }) => ofConditions(where, { excludes: isOfDenial }));
}

/** The lists of people who must not add associations to an entity. By following or joining it, they could gain a right. */
function blocksOf({ associations, rules }: Declarations, type: EntityType): readonly NeededPath[] {
  return [...associations.values()]
    .flatMap((each) => {
      const { from, to } = ofRule(rules?.associations.get(each.type)?.add);
      return [...(isOneOf(each.fromType, type) ? from : []), ...(isOneOf(each.toType, type) ? to : [])];
    })
    .filter(({ kind, types }) => kind === 'denial' && types.length === 1);
}

/** A rule at one end of an association holds for both directions. */
function ofAssociation({ associations, rules }: Declarations, type: AssociationType): PathsOfEnds {
  const here = ofRule(rules?.associations.get(type)?.read);
  const there = ofRule(rules?.associations.get(associations.get(type)?.inverse ?? '')?.read);
  return { from: [...here.from, ...there.to], to: [...here.to, ...there.from] };
}

function ofRule({ grants, denials }: Rule = noRule): PathsOfEnds {
  const at = (end: 'where' | 'ofTarget'): readonly NeededPath[] => [
    ...(grants ?? []).flatMap((grant) => ofConditions(grant[end] ?? [], { excludes: false })),
    ...denials.flatMap((denial) => ofConditions(denial[end] ?? [], { excludes: true })),
  ];
  return { from: at('where'), to: at('ofTarget') };
}

function ofConditions(where: Conditions, options: { readonly excludes: boolean }): NeededPath[] {
  return excludingPaths(where, options).map(({ types, isToClient }) => ({
    kind: isToClient ? 'denial' : 'condition',
    types,
  }));
}
