/** What the readers of rules, paths, combinations and computed properties know of the schema. */
import type { FieldDefinitionNode, ObjectTypeDefinitionNode } from 'graphql';
import type { AssociationDeclaration, Declarations } from '#server/graph/declarations.ts';
import type { SubjectProperty } from '#server/graph/rules/access-rules.ts';
import { entityTypeName, typeNamed } from '#server/graph/schema-names.ts';
import type { SchemaErrors } from './schema-errors.ts';
import { associationTypeOf } from './type-nodes.ts';
import type { KnownDefinitions } from './typed/known-definitions.ts';

export interface SchemaContext {
  /** The expanded definitions, by the names in the schema. */
  readonly known: KnownDefinitions;
  /** What has been read so far, with the stored names. */
  readonly declared: Pick<Declarations, 'entities' | 'associations' | 'rules'>;
  readonly subject: SubjectProperty | null;
  readonly errors: SchemaErrors;
}

/** The definition of the entity type with this stored name. */
export function objectOf({ known, declared }: SchemaContext, type: string): ObjectTypeDefinitionNode | undefined {
  return known.object(entityTypeName(declared, type));
}

/** `type`: a stored name. */
export function fieldAt(context: SchemaContext, type: string, name: string): FieldDefinitionNode | undefined {
  return context.known.field(entityTypeName(context.declared, type), name);
}

/** The association that a field declares. */
export function associationOf(
  { associations }: Pick<Declarations, 'associations'>,
  field: Pick<FieldDefinitionNode, 'directives'> | undefined,
): AssociationDeclaration | undefined {
  return typeNamed(associations, associationTypeOf(field ?? {}) ?? '');
}
