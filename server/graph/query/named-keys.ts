/**
 * Finds an entry of a list by a unique combination that its owner and its conditions name in full. With `@unique(fields: ["group", "person"])`, one
 * key leads to Ada's membership in a group, however many members that has, and however many groups she is in.
 */
import { keyOfValues } from '../combinations.ts';
import type { Declarations } from '../declarations.ts';
import type { JsonValue } from '../entity.ts';
import type { AssociationType, EntityId } from '../identifiers.ts';
import { mix } from '../mix.ts';
import { boundIds, type IdParameters } from './id-parameters.ts';
import type { AssociatedCondition, Conditions, KeyedCombination, KeyedProperty } from './indexed-query.ts';
import { valueOfIndexed } from './property-indexes.ts';

export interface NamedKey {
  readonly combination: KeyedCombination;
  /** The key of the only entry that can match in the list of an entity. Undefined if a part stands for several entities, or for none. */
  readonly at: (owner: EntityId, parameters?: IdParameters) => string | undefined;
}

/** The condition with the combination whose keys find its matches, if there is one. */
export function withCombination(
  { keyed }: Pick<Declarations, 'keyed'>,
  condition: AssociatedCondition,
): AssociatedCondition {
  const combination = keyed?.find((each) => namedKey(condition, each) !== undefined);
  return combination === undefined ? condition : { ...condition, combination };
}

/** Undefined if the condition leaves a part of the combination open. */
export function namedKey(condition: AssociatedCondition, combination = condition.combination): NamedKey | undefined {
  const { inverse, type, where, newest } = condition;
  if (type !== combination?.type || newest !== undefined || inverse === null) return undefined;
  const values = combination.properties.map((each) => namedValue(where, each));
  const named = combination.associations.map((each) => (each === inverse ? null : namedEnds(where, each)));
  if (!values.every((each) => each !== undefined) || !named.every((each) => each !== undefined)) return undefined;
  const at: NamedKey['at'] = (owner, parameters) => {
    const ends = named.map((ids) => (ids === null ? owner : only(boundIds(ids, parameters))));
    return ends.every((each) => each !== undefined) ? keyOf(values, ends) : undefined;
  };
  return { combination, at };
}

function namedEnds(where: Conditions, association: AssociationType): readonly EntityId[] | undefined {
  return where
    .flatMap((each) => (each.kind === 'associated' && each.association === association ? each.where : []))
    .find((each) => each.kind === 'ids')?.ids;
}

/** It matches at least the JSON of every value that is no text. */
const likeJson = /^(?:[[{]|(?:true|false|-?\d[\d.e+-]*)$)/;

/** Conditions convert a value of a former kind, such as "6" to 6, and keys do not. So a value counts only if no other stored one can equal it. */
function namedValue(where: Conditions, { name, kind, hasOneKind }: KeyedProperty): JsonValue | undefined {
  const equality = where
    .filter((each) => each.kind === 'value')
    .find((each) => each.property === name && each.operator === '=' && each.isOfAssociation !== true);
  const indexed = equality && only(equality.values);
  const value = indexed === undefined ? undefined : valueOfIndexed(kind, indexed);
  if (typeof value !== 'string') return hasOneKind ? value : undefined;
  return hasOneKind || !likeJson.test(value) ? value.normalize('NFC') : undefined;
}

function only<Item>(items: readonly Item[]): Item | undefined {
  return items.length === 1 ? items[0] : undefined;
}

/** A key is a SHA-256, and the rules and lists of a person's requests ask for the same ones again and again. */
const recentKeys = Array.from({ length: 16_384 }, (): { parts: readonly JsonValue[]; key: string } | null => null);

function keyOf(values: readonly JsonValue[], ends: EntityId[]): string {
  const parts = values.length === 0 ? ends : [...values, ...ends];
  const slot = ends.reduce<number>((mixed, end) => mix(mixed ^ end), 0) & (recentKeys.length - 1);
  const known = recentKeys[slot];
  if (known?.parts.length === parts.length && known.parts.every((each, nth) => each === parts[nth])) return known.key;
  return (recentKeys[slot] = { parts, key: keyOfValues(parts) }).key;
}
