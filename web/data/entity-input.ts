/** What a form about an entity sends. */
import { readReference, type Association, type EntityType, type Property } from './entity-types.ts';
import { readField } from './field-values.ts';

/** The texts of a form, by the names of its fields. Those of an association's property have both names: `owner.since`. */
export type Written = Readonly<Record<string, string>>;

export interface EntityInput {
  /** The input of the mutation, without the id. */
  readonly input: Readonly<Record<string, unknown>>;
  /** What is wrong, by the name of the field. */
  readonly problems: Written;
}

/** `saved`: the texts as the form began. Only fields that differ are sent. Null: the entity is new. */
export function entityInput(
  type: Pick<EntityType, 'properties' | 'associations'>,
  written: Written,
  saved: Written | null,
): EntityInput {
  const input: Record<string, unknown> = {};
  const problems: Record<string, string> = {};
  const isChanged = (name: string): boolean => saved === null || (written[name] ?? '') !== (saved[name] ?? '');
  for (const property of type.properties) {
    if (property.isComputed || !isChanged(property.name)) continue;
    const read = readField(property, written[property.name] ?? '');
    if ('problem' in read) problems[property.name] = read.problem;
    else if (saved !== null || read.value !== null) input[property.input] = read.value;
  }
  for (const association of type.associations) {
    const { field, isList, isRequired, properties } = association;
    const names = [field, ...properties.map((property) => propertyField(field, property))];
    if (isList ? saved !== null : !names.some(isChanged)) continue;
    const references = referencesIn(written[field] ?? '');
    if (references.length === 0) {
      if (isRequired) problems[field] = 'This is needed.';
      else if (saved !== null) input[association.input] = null;
      continue;
    }
    const ends = references.map((id) => associationInput(association, id, written));
    for (const end of ends) Object.assign(problems, end.problems);
    input[association.input] = isList ? ends.map(({ value }) => value) : ends[0]?.value;
  }
  return { input, problems };
}

/** The ids of the chosen entities, each with its label in a line. */
export function referencesIn(written: string): readonly string[] {
  return written.split('\n').flatMap((line) => readReference(line)?.id ?? []);
}

/** An association in an input: the id of the other entity, with the declared properties of the association. */
export function associationInput(
  { field, properties }: Pick<Association, 'field' | 'properties'>,
  id: string,
  written: Written,
) {
  const problems: Record<string, string> = {};
  if (properties.length === 0) return { value: id, problems };
  const value: Record<string, unknown> = { id };
  for (const property of properties) {
    const name = propertyField(field, property);
    const read = readField(property, written[name] ?? '');
    if ('problem' in read) problems[name] = read.problem;
    else if (read.value !== null) value[property.input] = read.value;
  }
  return { value, problems };
}

export function propertyField(field: string, { name }: Property): string {
  return `${field}.${name}`;
}
