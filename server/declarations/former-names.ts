/** Reads `@was`, which states the former name of a type, property or enum value. Data is still stored under that name. */
import { Kind } from 'graphql';
import type { ConstDirectiveNode, FieldDefinitionNode, ObjectTypeDefinitionNode } from 'graphql';
import { directiveOf, directiveText, namedType, locationOf, directivesOf, associationTypeOf } from './type-nodes.ts';
import { joinTypes, typesIn } from '#server/graph/declarations.ts';
import type {
  Declarations,
  PropertyDeclaration,
  AssociationDeclaration,
  EntityDeclaration,
} from '#server/graph/declarations.ts';
import { inverseName, isDerivedName } from '#server/graph/derived-names.ts';
import { storedValue } from '#server/graph/schema-names.ts';
import type { SchemaErrors } from './schema-errors.ts';
import type { SchemaContext } from './schema-context.ts';
import type { KnownDefinitions } from './typed/known-definitions.ts';

/** Maps present names to former names, for one kind, such as entity types. */
export type FormerNames = ReadonlyMap<string, string>;

export interface AllFormerNames {
  readonly entities: FormerNames;
  readonly associations: FormerNames;
  /** By the object type that declares the properties. */
  readonly properties: ReadonlyMap<string, FormerNames>;
  /** The values of an enum, by `Type.property` of each property that holds them. */
  readonly values: ReadonlyMap<string, FormerNames>;
}

export type Declared = Pick<Declarations, 'entities' | 'associations'>;

interface Named {
  readonly name: string;
  readonly directive?: ConstDirectiveNode | undefined;
  /** Only association types have it. It takes the place of the name in `directive`, and may have dots. */
  readonly derived?: string;
}

/** `declared`: with the names in the schema, not the stored ones. */
export function formerNamesIn(
  { objects, all }: KnownDefinitions,
  declared: Declared,
  errors: SchemaErrors,
): AllFormerNames {
  const read = (named: readonly Named[], within = ''): FormerNames => checkedNames(named, within, errors);
  const enums = new Map(
    all
      .filter((definition) => definition.kind === Kind.ENUM_TYPE_DEFINITION)
      .map(({ name, values = [] }) => [name.value, read(values.map(namedNode), `${name.value}.`)]),
  );
  const entities = read(objects.flatMap((object) => entityName(object, declared, errors)));
  const properties = new Map<string, FormerNames>();
  const values = new Map<string, FormerNames>();
  for (const object of objects) {
    const type = object.name.value;
    const own = propertiesOf(type, declared);
    const fields = (object.fields ?? []).filter(({ name }) => own?.has(name.value) === true);
    properties.set(type, read(fields.map(namedNode), `${type}.`));
    for (const field of fields) {
      const found = enums.get(namedType(field.type).name.value);
      if (found?.size) values.set(`${type}.${field.name.value}`, found);
    }
    for (const field of object.fields ?? []) if (!fields.includes(field)) refuseOthers(type, field, errors);
  }
  return { entities, associations: read(associationNames(objects, declared)), properties, values };
}

/** Reads `@abandon`, the opposite of `@was`, and `@open`: the effects on stored data that the schema accepts. */
export function acceptedIn({ known, errors }: SchemaContext): Pick<Declarations, 'abandoned' | 'opened'> {
  const stated = (name: string, examples: Readonly<Record<string, string>>): readonly string[] =>
    known.schemas
      .flatMap((schema) => directivesOf(schema, name))
      .map((directive) => {
        const texts = Object.entries(examples).map(([argument, example]) => {
          const text = directiveText(directive, argument);
          if (!text) errors.add(directive, `${argument} of @${name} must be one string, such as "${example}"`);
          return text;
        });
        return texts.join(' ');
      });
  return {
    abandoned: new Set(stated('abandon', { data: 'Person.isPrivate' })),
    opened: new Set(stated('open', { right: 'read Post', change: '3fa9c1' })),
  };
}

/** Rejects a former name that something else of the same kind has or had. */
function checkedNames(named: readonly Named[], within: string, errors: SchemaErrors): FormerNames {
  const present = new Set(named.map(({ name }) => name));
  const found = new Map<string, string>();
  for (const { name, directive, derived } of named) {
    if (directive === undefined) continue;
    const was = derived ?? directiveText(directive, 'name') ?? '';
    const other = found.keys().find((each) => found.get(each) === was);
    const path = `${within}${name}`;
    const wrong =
      was === name
        ? `${path} has this name now: leave @was out`
        : present.has(was)
          ? `${path} cannot have been ${was}, because ${within}${was} is still declared`
          : other !== undefined
            ? `${path} cannot have been ${was}, because ${within}${other} was`
            : derived !== undefined || /^(?!__)[A-Za-z_]\w*$/.test(was)
              ? null
              : `${path} cannot have been ${JSON.stringify(was)}, which is not a name`;
    if (wrong === null) found.set(name, was);
    else errors.add(directive, wrong);
  }
  return found;
}

function entityName(object: ObjectTypeDefinitionNode, { entities }: Declared, errors: SchemaErrors): readonly Named[] {
  const { value: name } = object.name;
  const directive = directiveOf(object, 'was');
  if (!entities.has(name)) {
    if (directive !== undefined)
      errors.add(directive, `${name} is not an @entity type, so its name is not stored: leave @was out`);
    return [];
  }
  // The code of the built-in types uses their stored names, so an extension must not rename them.
  const isExtension = directive !== undefined && directive.loc?.source !== object.name.loc?.source;
  if (isExtension) errors.add(directive, `${name} can only be renamed where it is defined, ${locationOf(object)}`);
  return [{ name, directive: isExtension ? undefined : directive }];
}

/** The properties that an object type declares: those of an entity type, or of associations. */
function propertiesOf(
  type: string,
  { entities, associations }: Declared,
): ReadonlyMap<string, PropertyDeclaration> | undefined {
  const own = entities.get(type)?.properties;
  if (own !== undefined) return own;
  return [...associations.values()].find(({ properties }) => properties?.type === type)?.properties?.properties;
}

function refuseOthers(type: string, field: FieldDefinitionNode, errors: SchemaErrors): void {
  const directive = directiveOf(field, 'was');
  if (directive === undefined || directiveOf(field, 'association') !== undefined) return;
  errors.add(directive, `${type}.${field.name.value} is not a property: nothing is stored under its name`);
}

/** All association types. Those that a field declares can be renamed there. Of the others, only a derived one follows its inverse. */
function associationNames(objects: readonly ObjectTypeDefinitionNode[], { associations }: Declared): readonly Named[] {
  const stated = new Map<string, ConstDirectiveNode | undefined>();
  for (const field of objects.flatMap(({ fields = [] }) => fields)) {
    const type = associationTypeOf(field);
    if (type !== null) stated.set(type, stated.get(type) ?? directiveOf(field, 'was'));
  }
  return [...associations.values()].map(({ type: name, inverse, field }) => {
    const follows = field === undefined && inverse !== null && name === inverseName(inverse);
    const directive = stated.get(follows ? inverse : name);
    const was = directiveText(directive, 'name') ?? '';
    if (isDerivedName(was)) return { name, directive, derived: follows ? inverseName(was) : was };
    return { name, directive: follows ? undefined : directive };
  });
}

function namedNode(node: Parameters<typeof directiveOf>[0] & { readonly name: { readonly value: string } }): Named {
  return { name: node.name.value, directive: directiveOf(node, 'was') };
}

/** Replaces the names in the schema by the names under which data is stored (`server/graph/schema-names.ts`). */
export function withStoredNames(declared: Declared, names: AllFormerNames): Declared {
  const all = [names.entities, names.associations, ...names.properties.values(), ...names.values.values()];
  if (all.every(({ size }) => size === 0)) return declared;
  const entities = [...declared.entities.values()].map((declaration) => storedEntity(declaration, names));
  const associations = [...declared.associations.values()].map((each) => storedAssociation(each, names));
  return {
    entities: new Map(entities.map((declaration) => [declaration.type, declaration])),
    associations: new Map(associations.map((declaration) => [declaration.type, declaration])),
  };
}

function storedEntity(declaration: EntityDeclaration, names: AllFormerNames): EntityDeclaration {
  const { type, key, unique } = declaration;
  const former = names.properties.get(type);
  return {
    ...declaration,
    ...storedType(type, names.entities),
    key: key === null ? null : storedName(key, former),
    ...(unique === undefined ? {} : { unique: unique.map((property) => storedName(property, former)) }),
    properties: storedProperties(type, declaration.properties, names),
  };
}

function storedAssociation(declaration: AssociationDeclaration, names: AllFormerNames): AssociationDeclaration {
  const { type, inverse, fromType, toType, properties } = declaration;
  return {
    ...declaration,
    ...storedType(type, names.associations),
    inverse: inverse === null ? null : storedName(inverse, names.associations),
    fromType: storedTypes(fromType, names.entities),
    toType: storedTypes(toType, names.entities),
    ...(properties && {
      properties: { ...properties, properties: storedProperties(properties.type, properties.properties, names) },
    }),
  };
}

/** `type`: the object type that declares the properties. */
function storedProperties(
  type: string,
  properties: ReadonlyMap<string, PropertyDeclaration>,
  names: AllFormerNames,
): ReadonlyMap<string, PropertyDeclaration> {
  const stored = [...properties.values()].map((property): PropertyDeclaration => {
    const { name } = property;
    const former = names.properties.get(type)?.get(name);
    const own = former === undefined ? property : { ...property, name: former, renamed: name };
    const values = names.values.get(`${type}.${name}`);
    return values === undefined ? own : withStoredValues(own, values);
  });
  return new Map(stored.map((property) => [property.name, property]));
}

function withStoredValues(property: PropertyDeclaration, former: FormerNames): PropertyDeclaration {
  const { values = [], defaultValue } = property;
  const renamedValues = new Map([...former].map(([name, was]) => [was, name]));
  const changed = { ...property, values: values.map((value) => storedName(value, former)), renamedValues };
  return { ...changed, defaultValue: defaultValue === undefined ? undefined : storedValue(changed, defaultValue) };
}

function storedType(name: string, former: FormerNames): { readonly type: string; readonly renamed?: string } {
  const was = former.get(name);
  return was === undefined ? { type: name } : { type: was, renamed: name };
}

function storedTypes(types: string, former: FormerNames): string {
  return joinTypes(typesIn(types).map((type) => storedName(type, former)));
}

export function storedName(name: string, former: FormerNames | undefined): string {
  return former?.get(name) ?? name;
}
