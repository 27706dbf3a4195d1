import { beginningOf } from '../parts/format.ts';
import type { EntityTypesQuery, PropertyOfTypeFragment } from '../generated/later/graphql.ts';

export type EntityType = EntityTypesQuery['declared']['entityTypes'][number];
export type Association = EntityType['associations'][number];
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
export function listedOf({ properties }: Pick<EntityType, 'properties'>): readonly Property[] {
  return properties.filter(({ maxLength }) => (maxLength ?? 0) <= LISTED_CHARACTERS_MAX);
}

/** The property that people know an entity of the type by. Null: it has none, and only its id tells it from others. */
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

/** The label of an entity, or its id. Of a long text it is the beginning. */
export function labelOf(entity: Labelled): string {
  const label = entity[`label_${entity.__typename}`];
  return typeof label === 'string' && label.trim() !== '' ? beginningOf(label, LABEL_CHARACTERS_MAX) : entity.id;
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
