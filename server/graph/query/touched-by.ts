import { typesIn } from '../declarations.ts';
import type { AssociationType } from '../identifiers.ts';
import { groupedWhen, ordersOf } from './indexed-query.ts';
import type { AnyIndexedQuery, Conditions, GroupsQuery, IndexCondition, WordsCondition } from './indexed-query.ts';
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
      readonly operator: IndexCondition['operator'] | undefined;
    }
  /** Whether entities of these types are being deleted. */
  | { readonly kind: 'deleting'; readonly type: string }
  /** The searched properties of a type. */
  | WordsCondition
  | { readonly kind: 'association'; readonly type: AssociationType; readonly toType: string };

/** Everything by which the query chooses, sorts and groups. Access rules and cached responses depend on it, so each query must name all. */
export function touchedBy(query: AnyIndexedQuery): readonly Touched[] {
  const { type, within, where } = query;
  const scope = { type, association: within?.association ?? '', isOfAssociated: false };
  const keys = query.kind === 'groups' ? aggregatedKeys(query) : [];
  const orders = query.kind === 'indexed' ? ordersOf(query).filter(({ property }) => property !== edgeTime.name) : [];
  const touched: Touched[] = [];
  addTouched(touched, where, scope);
  if (query.kind === 'groups') addTouched(touched, groupedWhen(query), scope);
  for (const order of orders) touched.push(propertyIn(scope, order));
  for (const property of keys) touched.push(propertyIn(scope, { property }));
  return touched;
}

/** The keys of the indexes by whose values a query groups, adds up and sorts. */
export function aggregatedKeys({ by, of, order }: GroupsQuery): readonly string[] {
  return [...new Set([...by, of, order?.sumOf].filter((key) => typeof key === 'string'))];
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
  /** The association type of the list. Empty if the entities are in no list. */
  readonly association: AssociationType;
  readonly isOfAssociated: boolean;
  /** Rules on a union can ask one entity for two types. No value matters then, and one type may lack the indexes of the other. */
  readonly isImpossible?: boolean;
}

function addTouched(touched: Touched[], where: Conditions, outer: Scope): void {
  const narrowed = narrowedType(outer.type, where);
  const isImpossible = where.some((each) => each.kind === 'type' && each.type !== narrowed);
  const typed = narrowed === outer.type ? outer : { ...outer, type: narrowed };
  const scope = isImpossible ? { ...typed, isImpossible } : typed;
  for (const condition of where) {
    switch (condition.kind) {
      case 'value':
        if (scope.isImpossible !== true) touched.push(propertyIn(scope, condition));
        break;
      // The time changes only with the list, on which the query depends anyway.
      case 'time':
      case 'ids':
      case 'type':
        break;
      case 'words':
        touched.push(condition);
        break;
      case 'deleting':
        touched.push({ kind: 'deleting', type: scope.type });
        break;
      case 'any':
        for (const each of condition.of) addTouched(touched, each, scope);
        break;
      case 'not':
        addTouched(touched, condition.where, scope);
        break;
      case 'associated': {
        const { association, type } = condition;
        touched.push({ kind: 'association', type: association, toType: type });
        addTouched(touched, condition.where, { type, association, isOfAssociated: true });
      }
    }
  }
}

function propertyIn(
  { type, association, isOfAssociated }: Scope,
  { property, isOfAssociation = false, operator }: Pick<IndexCondition, 'property'> & Partial<IndexCondition>,
): Touched {
  const holder = isOfAssociation ? association : type;
  return { kind: 'property', type: holder, property, isOfAssociation, isOfAssociated, operator };
}
