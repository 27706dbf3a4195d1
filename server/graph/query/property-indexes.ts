import { hash } from 'node:crypto';
import type { EntityId, EntityType } from '../identifiers.ts';
import { typesIn, type PropertyDeclaration, type Declarations } from '../declarations.ts';
import { oncePer } from '../once-per.ts';
import type { Entity, JsonValue } from '../entity.ts';
import { jsonEqual } from '../json.ts';
import { valueIn } from '../schema-names.ts';
import { instantOf } from '../date-time.ts';
import { formerTextOrder, textOrder, type TextOrder } from './sorted-text.ts';

/**
 * How an index holds a property. Texts and enums have two indexes: one with their values, by which they are found, and one by which they are
 * sorted. So they can be found while a changed order is built. Meanwhile an enum is sorted by the first.
 */
export interface IndexForm {
  /** Where the values are stored: the name of the property, or for a separate order a name that no property can have. */
  readonly key: string;
  /** A text whose UTF-8 sorts as the values do, in every database. */
  readonly valueOf: (value: JsonValue | undefined) => string;
  /** For the order of a text: the whole text in which `contains` looks. `valueOf` has only its beginning. */
  readonly wholeOf?: (value: JsonValue | undefined) => string;
  readonly textOrder?: TextOrder;
}

/** A property by which entities are found and sorted (`@index`), in one of its forms. */
export interface IndexedProperty {
  /** The entity type; for a property of associations, their type. */
  readonly type: string;
  readonly property: PropertyDeclaration;
  readonly form: IndexForm;
  /** For associations: the entity types at which they start. Their property finds and sorts the entities of a list. */
  readonly from?: readonly EntityType[];
}

/** Of longer texts, the index holds this many characters and a hash. */
export const sortedCharactersMax = 48;
const hashLength = 32;

/** The position of a value in its enum is written with this many digits. */
const positionDigits = 6;
/** A part of stored keys. If it changes, the orders of all enums are built again. */
const enumOrderVersion = '1.1';

/** Stands for a missing value, and sorts before all values. */
export const absentValue = '0';
const present = '1';
/** Stands for a missing value in an order that takes it for the greatest. */
export const afterAllValues = '2';
const [falseValue, trueValue] = [`${present}0`, `${present}1`];
/** Sorts after every character that follows in an index value. */
export const lastCharacter = '\u{10ffff}';

/** The times that every entity has are indexed like properties, under names that no property can have. */
export const entityTimes = {
  createdAt: timeNamed('@created', 'createdAt'),
  updatedAt: timeNamed('@updated', 'updatedAt'),
} as const;

/** The time of the association by which an entity is listed. The database takes it only as the sole order of a query. */
export const edgeTime = timeNamed('@time', 'time');

/** The order of a list of associations: the newest first. */
export const listOrder = { property: edgeTime.name, isOfAssociation: true, isDescending: true } as const;

function timeNamed(name: string, renamed: string): PropertyDeclaration {
  return { name, renamed, kind: 'DateTime', list: false, required: true, defaultValue: undefined, isIndexed: true };
}

/** The value of a property, or one of the `entityTimes`. */
export function valueOfEntity(
  property: PropertyDeclaration,
  entity: Pick<Entity, 'properties' | 'createdAt' | 'updatedAt'>,
): JsonValue | undefined {
  if (property === entityTimes.createdAt) return entity.createdAt;
  return property === entityTimes.updatedAt ? entity.updatedAt : valueIn(property, entity.properties);
}

/** The names from which `valueOfEntity` reads a property. */
export function namesInEntity({ name, renamed, computed }: PropertyDeclaration): readonly string[] {
  if (computed !== undefined) return [computed.key];
  return renamed === undefined ? [name] : [name, renamed];
}

/** The names whose values an update changes. Null: it changes more than values. */
export function changedNames(before: Entity, after: Entity): readonly string[] | null {
  if (before.type !== after.type || before.deletingKey !== after.deletingKey) return null;
  const [old, now] = [before.properties, after.properties];
  const names = Object.keys(now).filter((name) => !jsonEqual(old[name] ?? null, now[name] ?? null));
  for (const name of Object.keys(old)) if (!Object.hasOwn(now, name)) names.push(name);
  if (before.createdAt !== after.createdAt) names.push(entityTimes.createdAt.name);
  if (before.updatedAt !== after.updatedAt) names.push(entityTimes.updatedAt.name);
  return names;
}

export type IndexDeclarations = Pick<Declarations, 'entities'> & Partial<Pick<Declarations, 'associations'>>;

export function indexedProperties(declarations: IndexDeclarations): readonly IndexedProperty[] {
  const formsIn = (properties: Iterable<PropertyDeclaration>) =>
    [...properties]
      .filter(({ isIndexed = false }) => isIndexed)
      .flatMap((property) => formsOf(property).map((form) => ({ property, form })));
  const own = [...declarations.entities.values()].flatMap(({ type, properties }) =>
    formsIn([...properties.values(), ...Object.values(entityTimes)]).map((index) => ({ type, ...index })),
  );
  // A single association leads to at most one entity, so it needs no index.
  const lists = [...(declarations.associations?.values() ?? [])].filter(({ single }) => !single);
  const ofLists = lists.flatMap(({ type, fromType, properties }) =>
    formsIn(properties?.properties.values() ?? []).map((index) => ({ type, ...index, from: typesIn(fromType) })),
  );
  return [...own, ...ofLists];
}

const indexesByHolder = oncePer((declarations: IndexDeclarations) =>
  Map.groupBy(indexedProperties(declarations), ({ type }) => type),
);

/** The index with this key, of an entity type or an association type. */
export function declaredIndex(
  declarations: IndexDeclarations,
  {
    type,
    property,
    isOfAssociation,
  }: { readonly type: string; readonly property: string; readonly isOfAssociation: boolean },
): IndexedProperty | undefined {
  return indexesByHolder(declarations)
    .get(type)
    ?.find(({ form, from }) => form.key === property && (from !== undefined) === isOfAssociation);
}

/** The orders come first: lists are sorted by the values only while the order of an index from earlier is built. */
export function formsOf(property: PropertyDeclaration): readonly IndexForm[] {
  return [...new Set([sortForm(property), valueForm(property)])];
}

/** The form by which values are found. */
export const valueForm = oncePer((property: PropertyDeclaration): IndexForm => ({
  key: property.name,
  valueOf: (value) => indexValue(property, value),
}));

/** The form by which lists are sorted and values compared. For numbers, times and the like it is the same. */
export const sortForm = oncePer((property: PropertyDeclaration): IndexForm => {
  const { kind, values, name } = property;
  if (kind !== 'String' && kind !== 'ID') return valueForm(property);
  if (values === undefined) return textForm(property, textOrder);
  const positions = new Map(values.map((value, position) => [value, String(position).padStart(positionDigits, '0')]));
  return {
    key: orderPrefix(name) + digestOf([enumOrderVersion, values]).slice(0, 8),
    // Values that the enum no longer has come last.
    valueOf: sortedBy(property, (text) => positions.get(text) ?? '~'),
  };
});

/** The `sortForm` that a text had in 0.4.0. It is only for digests (`former-texts.ts`). */
export function formerTextForm(property: PropertyDeclaration): IndexForm {
  return textForm(property, formerTextOrder);
}

function textForm(property: PropertyDeclaration, order: TextOrder): IndexForm {
  return {
    key: orderPrefix(property.name) + textOrderSuffix(order),
    textOrder: order,
    wholeOf: (value) => order.lettersOf(asText(value ?? property.defaultValue ?? '')),
    valueOf: sortedBy(property, (text) => order.sortedText(text)),
  };
}

function sortedBy(
  { defaultValue = null }: PropertyDeclaration,
  sorted: (text: string) => string,
): IndexForm['valueOf'] {
  return (value) => {
    const stored = value ?? defaultValue;
    return stored === null ? absentValue : present + sorted(asText(stored));
  };
}

function asText(value: JsonValue): string {
  return typeof value === 'string' ? value : JSON.stringify(value);
}

/** How the keys of all indexes with this order end. */
export const textOrderSuffix = oncePer(({ version }: TextOrder) => digestOf([version, null]).slice(0, 8));

/** Whether this is the key of an index that sorts a text. */
export function isTextOrder(key: string): boolean {
  return key.endsWith(textOrderSuffix(textOrder));
}

/** How the keys begin under which a property has been sorted, in whichever order. It has the same length for all names. */
export function orderPrefix(name: string): string {
  return `${digestOf(name).slice(0, 16)}.`;
}

function digestOf(value: JsonValue): string {
  return hash('sha256', JSON.stringify(value));
}

/** A value as an index holds it: a text whose UTF-8 sorts as the values do, in every database. */
export function indexValue({ kind, defaultValue }: PropertyDeclaration, value: JsonValue | undefined): string {
  const stored = value ?? defaultValue ?? null;
  if (stored === null) return absentValue;
  switch (kind) {
    case 'Boolean':
      // A number from before the property was a Boolean is read as true, unless it is 0.
      return stored === true || (typeof stored === 'number' && stored !== 0) ? trueValue : falseValue;
    case 'Int':
    case 'Float':
      return sortableNumber(Number(stored));
    case 'DateTime':
      return sortableNumber(typeof stored === 'string' ? instantOf(stored) : Number(stored));
    default:
      return `${present}${textValue(asText(stored))}`;
  }
}

/** The opposite of `indexValue`, with a time in milliseconds. Undefined if the value is missing, or the index may hold only a part of it. */
export function valueOfIndexed(kind: PropertyDeclaration['kind'], value: string): JsonValue | undefined {
  if (!value.startsWith(present)) return undefined;
  if (kind === 'Boolean') return value === trueValue;
  if (kind === 'Int' || kind === 'Float' || kind === 'DateTime') return numberOf(value);
  const text = value.slice(present.length);
  return (kind === 'String' || kind === 'ID') && text.length <= sortedCharactersMax ? text : undefined;
}

/** The end of a single association as the value of a group, which sorts as the ids do. Null: there is none. */
export function endValue(id: EntityId | null): string {
  return id === null ? absentValue : sortableNumber(id);
}

/** The opposite of `endValue`. */
export function endIn(value: string): EntityId | null {
  return value === absentValue ? null : (numberOf(value) as EntityId);
}

/** The beginning that the values of all texts with this beginning have. */
export function valuePrefix(text: string): string {
  return `${present}${text}`;
}

/**
 * The bits of a double, so changed that they sort as unsigned numbers: those of negative numbers are inverted, and the others get the first bit.
 * A value of another type, from before the property was declared, counts as absent.
 */
export function sortableNumber(number: number): string {
  if (Number.isNaN(number)) return absentValue;
  // There are two zeros, which are equal.
  double.setFloat64(0, number === 0 ? 0 : number);
  const high = number < 0 ? ~double.getInt32(0) : double.getInt32(0) | (1 << 31);
  const low = number < 0 ? ~double.getInt32(4) : double.getInt32(4);
  for (let digit = 0; digit < 8; digit++) {
    numberCodes[8 - digit] = hexDigits.charCodeAt((high >>> (4 * digit)) & 15);
    numberCodes[16 - digit] = hexDigits.charCodeAt((low >>> (4 * digit)) & 15);
  }
  return String.fromCharCode(...numberCodes);
}

const double = new DataView(new ArrayBuffer(8));
const hexDigits = '0123456789abcdef';
/** The characters of a number's value: `present`, and 16 digits. A text that is made in one piece is compared faster. */
const numberCodes = Array.from({ length: 17 }, () => present.charCodeAt(0));

/** The number that `sortableNumber` has turned into this. SQLite calls it for each value of a sum. */
export function numberOf(value: string): number {
  const high = Number.parseInt(value.slice(-16, -8), 16);
  const low = Number.parseInt(value.slice(-8), 16);
  const isNegative = high < 2 ** 31;
  double.setUint32(0, isNegative ? ~high : high - 2 ** 31);
  double.setUint32(4, isNegative ? ~low : low);
  return double.getFloat64(0);
}

const firstCharacters = new RegExp(`^.{${sortedCharactersMax}}`, 'su');

function textValue(text: string): string {
  const beginning = text.length <= sortedCharactersMax ? text : (firstCharacters.exec(text)?.[0] ?? text);
  return beginning.length === text.length ? text : beginning + hash('sha256', text).slice(0, hashLength);
}
