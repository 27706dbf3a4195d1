import { typesIn } from '../declarations.ts';
import type { AssociationType } from '../identifiers.ts';
import { deletingType, ordersOf } from './indexed-query.ts';
import type { AnyIndexedQuery, Conditions, IndexCondition, IndexOrder } from './indexed-query.ts';
import { edgeTime } from './property-indexes.ts';

/** Something that a query depends on. */
export type Touched =
  /** The key of an index, of entities of a type or of the associations of a type. `isOfAssociated`: the entities at the other end of an association have it. */
  | {
      readonly kind: 'property';
      readonly type: string;
      readonly property: string;
      readonly isOfAssociation: boolean;
      readonly isOfAssociated: boolean;
      /** For a condition: how it compares. */
      readonly operator?: IndexCondition['operator'];
    }
  /** Whether entities of these types are being deleted. */
  | { readonly kind: 'deleting'; readonly type: string }
  | { readonly kind: 'association'; readonly type: AssociationType; readonly toType: string };

/** Everything by which the query chooses, sorts and groups. Access rules and cached responses depend on it, so each query must name all. */
export function touchedBy(query: AnyIndexedQuery): readonly Touched[] {
  const { type, within, where } = query;
  const scope = { type, association: within?.association ?? '', isOfAssociated: false };
  const keys = query.kind === 'groups' ? [...query.by, ...(query.of === null ? [] : [query.of])] : [];
  const orders = query.kind === 'indexed' ? ordersOf(query).filter(({ property }) => property !== edgeTime.name) : [];
  return [...touchedIn(where, scope), ...[...orders, ...keys.map((property) => ({ property }))].map(propertyIn(scope))];
}

/** The type whose properties the conditions are about: of several, the one that they ask for. */
export function narrowedType(
  types: string,
  where: readonly { readonly kind?: string | undefined; readonly type?: string }[],
): string {
  const asked = where.find(({ kind }) => kind === 'type')?.type;
  return asked !== undefined && typesIn(types).includes(asked) ? asked : types;
}

interface Scope {
  readonly type: string;
  /** Empty: the entities are in no list. */
  readonly association: AssociationType;
  readonly isOfAssociated: boolean;
}

function touchedIn(where: Conditions, outer: Scope): readonly Touched[] {
  const scope = { ...outer, type: narrowedType(outer.type, where) };
  return where.flatMap((condition): readonly Touched[] => {
    switch (condition.kind) {
      case undefined:
        return [{ ...propertyIn(scope)(condition), operator: condition.operator }];
      // The time changes only with the list, on which the query depends anyway.
      case 'time':
      case 'ids':
        return [];
      case 'type':
        return condition.type === deletingType ? [{ kind: 'deleting', type: scope.type }] : [];
      case 'any':
        return condition.of.flatMap((each) => touchedIn(each, scope));
      case 'not':
        return touchedIn(condition.where, scope);
      case 'associated': {
        const { association, type } = condition;
        return [
          { kind: 'association', type: association, toType: type },
          ...touchedIn(condition.where, { type, association, isOfAssociated: true }),
        ];
      }
    }
  });
}

function propertyIn({ type, association, isOfAssociated }: Scope) {
  return ({
    property,
    isOfAssociation = false,
  }: Pick<IndexOrder, 'property' | 'isOfAssociation'>): Extract<Touched, { kind: 'property' }> => {
    return { kind: 'property', type: isOfAssociation ? association : type, property, isOfAssociation, isOfAssociated };
  };
}
