import { beginningOf } from '../parts/format.ts';
import type { AppQuery, EntityTypesQuery, PropertyOfTypeFragment } from '../generated/later/graphql.ts';

export type EntityType = EntityTypesQuery['declared']['entityTypes'][number];
export type Association = EntityType['associations'][number];
export type Mutation = AppQuery['declared']['mutations'][number];
export type Property = PropertyOfTypeFragment;

/** An entity as other ones show it. Its label is in the field `label_Tool`, after its type (`labelFields`). */
export interface Labelled {
  readonly __typename: string;
  readonly id: string;
  readonly [field: string]: unknown;
}

const titles: ReadonlySet<string> = new Set(['name', 'title', 'label', 'subject']);

/** A text that may be longer is stored apart from its entity. */
const LISTED_CHARACTERS_MAX = 8_192;

/** The properties that lists show. Long texts would make a page load megabytes. */
export function listedOf<Of extends Pick<Property, 'maxLength'>>(type: { readonly properties: readonly Of[] }): Of[] {
  return type.properties.filter(({ maxLength }) => (maxLength ?? 0) <= LISTED_CHARACTERS_MAX);
}

/** The property that people know an entity of the type by. Null: it has none. */
export function labelOfType({ properties, key }: Pick<EntityType, 'properties' | 'key'>): Property | null {
  const texts = listedOf({ properties }).filter(({ type, isList }) => type === 'String' && !isList);
  return (
    texts.find(({ name }) => titles.has(name)) ??
    texts.find(({ name }) => name === key) ??
    texts.find(({ isRequired }) => isRequired) ??
    texts[0] ??
    null
  );
}

const LABEL_CHARACTERS_MAX = 100;

/** The beginning of the label of an entity. Without one, the labels of those to which it belongs, or else its type and number. */
export function labelOf(entity: Labelled): string {
  const label = ownLabelOf(entity);
  if (label !== null) return label;
  const parts = [0, 1].flatMap((nth) => (entity[`part${nth}_${entity.__typename}`] as Labelled | null) ?? []);
  if (parts.length > 0) return parts.map(labelOf).join(' · ');
  return numberedName(entity);
}

/** The beginning of the value of the property that labels an entity. Null: it is missing or blank. */
export function ownLabelOf(entity: Labelled): string | null {
  const label = entity[`label_${entity.__typename}`];
  return typeof label === 'string' && label.trim() !== '' ? beginningOf(label, LABEL_CHARACTERS_MAX) : null;
}

/** An id as people can read it: `Loan 49152`. */
export function numberedName({ __typename: type, id }: Labelled): string {
  return `${type} ${atob(id.replaceAll('-', '+').replaceAll('_', '/')).split(':')[1]}`;
}

/** An entity that a form refers to, as its text: the id, a space, and the label. */
export function writeReference(entity: Labelled | null): string {
  return entity === null ? '' : `${entity.id} ${labelOf(entity).replaceAll(/\s+/g, ' ')}`;
}

export function readReference(written: string): { readonly id: string; readonly label: string } | null {
  if (written === '') return null;
  const [id = '', ...label] = written.split(' ');
  return { id, label: label.join(' ') || id };
}

/** The properties of a single association of an entity. */
export function edgeValuesOf(entity: Labelled, { propertiesField }: Association): Readonly<Record<string, unknown>> {
  const values = propertiesField === null ? null : entity[propertiesField];
  return (values ?? {}) as Readonly<Record<string, unknown>>;
}
