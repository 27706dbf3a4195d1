/** Reads `@unique(fields:)`, which declares a combination of properties and single associations as unique. */
import type { ConstDirectiveNode, ObjectTypeDefinitionNode } from 'graphql';
import { combinationOf } from '#server/graph/combinations.ts';
import { isLongProperty, spaceCharactersMax } from '#server/graph/declarations.ts';
import type { Combination, CombinedProperty, Declarations, EntityDeclaration } from '#server/graph/declarations.ts';
import type { AssociationType } from '#server/graph/identifiers.ts';
import { shownProperties, typeNamed } from '#server/graph/schema-names.ts';
import { directiveOf, directiveValue, directivesOf, itemsOf, textsIn } from './type-nodes.ts';
import { associationOf, type SchemaContext } from './schema-context.ts';

interface Owner extends Pick<Declarations, 'associations'> {
  readonly object: ObjectTypeDefinitionNode;
  readonly declaration: EntityDeclaration;
}

/** Each adds an effect for every entity that a commit changes. */
const combinationsMax = 8;

class InvalidCombination extends Error {}

/** The entity types, with their combinations. */
export function withCombinations({ known, declared, errors }: SchemaContext): Declarations['entities'] {
  const entities = new Map(declared.entities);
  for (const object of known.objects) {
    for (const directive of (object.fields ?? []).flatMap((field) => directivesOf(field, 'unique')))
      if (directiveValue(directive, 'fields') !== undefined)
        errors.add(directive, `@unique(fields:) belongs at the type ${object.name.value}, and not at a field`);
    const declaration = directiveOf(object, 'entity') && typeNamed(declared.entities, object.name.value);
    const bySpace = new Map<string, Combination>();
    for (const directive of directivesOf(object, 'unique'))
      try {
        if (declaration === undefined) throw new InvalidCombination('the type has no @entity');
        const combination = readCombination(directive, { object, declaration, associations: declared.associations });
        if (bySpace.set(combination.space, combination).size > combinationsMax)
          throw new InvalidCombination(`a type can have at most ${combinationsMax} unique combinations`);
        entities.set(declaration.type, { ...declaration, combinations: [...bySpace.values()] });
      } catch (error) {
        if (!(error instanceof InvalidCombination)) throw error;
        errors.add(directive, `@unique of ${object.name.value}: ${error.message}`);
      }
  }
  return entities;
}

function readCombination(directive: ConstDirectiveNode, owner: Owner): Combination {
  const fields = fieldsIn(directive);
  const parts = fields.map((name) => partOf(name, owner));
  const { type } = owner.declaration;
  const combination = combinationOf(type, {
    properties: parts.filter((part) => typeof part !== 'string'),
    associations: parts.filter((part) => typeof part === 'string'),
  });
  const excess = combination.space.length - spaceCharactersMax;
  if (excess > 0)
    throw new InvalidCombination(`the name of the type can have at most ${type.length - excess} characters`);
  return { ...combination, fields };
}

function fieldsIn(directive: ConstDirectiveNode): readonly string[] {
  const value = directiveValue(directive, 'fields');
  const names = textsIn(value);
  if (names.length === 0 || names.length < itemsOf(value).length)
    throw new InvalidCombination('name its fields, as in @unique(fields: ["owner", "name"])');
  const repeated = names.find((name, position) => names.indexOf(name) < position);
  if (repeated !== undefined) throw new InvalidCombination(`${repeated} is named twice`);
  return names;
}

function partOf(name: string, { object, declaration, associations }: Owner): CombinedProperty | AssociationType {
  const unfit = (what: string) => new InvalidCombination(`${name} cannot be a part, since it is ${what}`);
  const field = object.fields?.find((each) => each.name.value === name);
  if (field === undefined) throw new InvalidCombination(`the type has no field ${name}`);
  const association = associationOf({ associations }, field);
  if (association?.single === true) return association.type;
  const property = shownProperties(declaration.properties).get(name);
  if (association !== undefined || property?.list === true) throw unfit('a list');
  if (property === undefined) throw unfit('neither a declared property nor an association');
  if (property.computed !== undefined) throw unfit('computed');
  if (property.kind === 'JSON') throw unfit('JSON');
  if (isLongProperty(property)) throw unfit('a long text');
  return { name: property.name, isTime: property.kind === 'DateTime', defaultValue: property.defaultValue ?? null };
}
