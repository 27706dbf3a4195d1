/** The inputs of typed mutations: a field for each property and each association that the entity type declares. */
import type { FieldDefinitionNode, ObjectTypeDefinitionNode } from 'graphql';
import { directiveOf, directiveText, isRequired, namedType, itemOf } from '../type-nodes.ts';
import { associationInputs, associationProperties, inputText, propertyText } from './association-properties.ts';
import type { KnownDefinitions } from './known-definitions.ts';

/** A field of an input, with the property or association that it sets. */
export type InputField = PropertyField | AssociationField;

interface PropertyField {
  readonly kind: 'property';
  /** In the input. */
  readonly name: string;
  readonly property: string;
  readonly node: FieldDefinitionNode;
}

interface AssociationField {
  readonly kind: 'association';
  readonly name: string;
  /** The association type. */
  readonly association: string;
  readonly isList: boolean;
  /** The object type that declares the properties of the association; null: none. */
  readonly properties: string | null;
  readonly node: FieldDefinitionNode;
}

/** Fields that belong to the inputs themselves. A property or association with such a name gets an underscore. */
const ownFields: ReadonlySet<string> = new Set(['idempotencyKey', 'ifVersion']);

/** `entity`: as it is written, or in its expanded form. */
export function inputFields(entity: ObjectTypeDefinitionNode, known: KnownDefinitions): readonly InputField[] {
  return declaredFields(entity, known).filter(({ node }) => directiveOf(node, 'computed') === undefined);
}

/** The same with the computed properties, which can only be read. */
export function declaredFields(entity: ObjectTypeDefinitionNode, known: KnownDefinitions): readonly InputField[] {
  const inherited = new Set(known.interface('Entity')?.fields?.map((field) => field.name.value));
  return (entity.fields ?? []).flatMap((node): InputField[] => {
    const written = node.name.value;
    if (inherited.has(written)) return [];
    const name = ownFields.has(written) ? `${written}_` : written;
    const directive = directiveOf(node, 'association');
    if (directive !== undefined) {
      const association = directiveText(directive, 'type');
      const isList = itemOf(node.type) !== null || (node.arguments ?? []).length > 0;
      if (association === null) return [];
      const properties = associationProperties(known).get(association) ?? null;
      return [{ kind: 'association', name, association, isList, properties, node }];
    }
    const isProperty = (node.arguments ?? []).length === 0 && known.isLeaf(namedType(node.type).name.value);
    return isProperty ? [{ kind: 'property', name, property: written, node }] : [];
  });
}

/** `isStrict`: required properties are required fields. They are not where an input also takes properties as JSON. */
export function createFieldText(field: InputField, known: KnownDefinitions, isStrict: boolean): string {
  const { name, node } = field;
  if (field.kind === 'property') return propertyText(node, { isStrict, name });
  const one = field.properties === null ? 'ID' : associationInputs(field.properties, known).one;
  return inputText(field, field.isList ? `[${one}!]` : `${one}${isRequired(node) ? '!' : ''}`);
}

export function updateFieldText(field: InputField, known: KnownDefinitions): string {
  const { name, node } = field;
  if (field.kind === 'property') return propertyText(node, { isStrict: false, name });
  if (field.properties === null) return inputText(field, field.isList ? 'AssociationListChanges' : 'ID');
  const { one, changes } = associationInputs(field.properties, known);
  return inputText(field, field.isList ? changes : one);
}
