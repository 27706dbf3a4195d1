import { Kind, print, valueFromASTUntyped } from 'graphql';
import type { ASTNode, ConstDirectiveNode, FieldDefinitionNode, ObjectTypeDefinitionNode } from 'graphql';
import { builtInName } from './later-files.ts';
import { directiveOf, namedType, itemOf, directiveValue, isEntityType, isRequired, givenValue } from './type-nodes.ts';
import {
  isLongProperty,
  propertyKinds,
  joinTypes,
  spaceCharactersMax,
  spaceOf,
  type ReferenceScalar,
} from '#server/graph/declarations.ts';
import type {
  DeclaredProperties,
  Declarations,
  EntityDeclaration,
  PropertyDeclaration,
  PropertyKind,
} from '#server/graph/declarations.ts';
import { checkName } from '#server/graph/json.ts';
import { checkEntityProperties } from '#server/graph/evaluation/validate-properties.ts';
import { stringCharactersMax } from '#server/graph/limits.ts';
import { joinClaims, refuseSameIndexes, rulesOf, type AssociationClaim } from './association-claims.ts';
import { withConstraint, withNewTexts } from './property-constraint.ts';
import type { SchemaErrors } from './schema-errors.ts';
import type { KnownDefinitions } from './typed/known-definitions.ts';

/** Reads the entity types, their properties and their associations from the directives. It continues after an error, so that all are found. */
export class DeclarationReader {
  /** The name nodes of fields that redefine a field of the interface Entity. */
  readonly builtIn = new Set<ASTNode>();
  readonly #errors: SchemaErrors;
  readonly #scalars: ReadonlyMap<string, ReferenceScalar>;
  readonly #known: KnownDefinitions;
  /** The fields of the interface Entity, which the expansion has added to every @entity type. */
  readonly #entityFields: ReadonlyMap<string, FieldDefinitionNode>;

  constructor(known: KnownDefinitions, scalars: ReadonlyMap<string, ReferenceScalar>, errors: SchemaErrors) {
    this.#scalars = scalars;
    this.#errors = errors;
    this.#known = known;
    this.#entityFields = new Map(known.interface('Entity')?.fields?.map((field) => [field.name.value, field]));
  }

  /** The declarations, with the names in the schema and not the stored ones. */
  read(): Pick<Declarations, 'entities' | 'associations'> {
    const entities = new Map<string, EntityDeclaration>();
    const claims: AssociationClaim[] = [];
    for (const object of this.#known.objects) {
      const directive = directiveOf(object, 'entity');
      if (directive === undefined) continue;
      this.#checkNames(object);
      entities.set(object.name.value, this.#entityOf(object, directive));
      for (const field of object.fields ?? []) claims.push(...this.#claimsOf(object, field));
    }
    const associations = joinClaims(claims, this.#errors);
    for (const claim of claims) refuseSameIndexes(claim, { entities, associations }, this.#known, this.#errors);
    return { entities, associations };
  }

  /** Rejects fields that redefine one of the interface. An unchanged repetition is valid GraphQL; the expansion has already removed it. */
  #checkNames(object: ObjectTypeDefinitionNode): void {
    for (const field of object.fields ?? []) {
      const name = field.name.value;
      // graphql-js reads the inherited member if a variable lacks such a field.
      if (name in Object.prototype)
        this.#errors.warn(
          field,
          `every JavaScript object has ${name}, so inputs in variables cannot leave it out: choose another name`,
        );
      const own = this.#entityFields.get(name);
      if (own === undefined || own === field) continue;
      this.builtIn.add(field.name);
      this.#errors.add(
        field,
        `${object.name.value}.${name} has the name of a field that every entity has (${print(own.type)}): give it another name`,
      );
    }
  }

  /** Whether the field holds a property: it belongs to this type only, and has neither arguments nor an association. */
  #isProperty(field: FieldDefinitionNode): boolean {
    return (
      !this.#entityFields.has(field.name.value) &&
      ['association', 'propertiesOf', 'through'].every((name) => directiveOf(field, name) === undefined) &&
      (field.arguments ?? []).length === 0
    );
  }

  #entityOf(object: ObjectTypeDefinitionNode, directive: ConstDirectiveNode): EntityDeclaration {
    const properties = new Map<string, PropertyDeclaration>();
    for (const field of object.fields ?? []) {
      const own = withConstraint(field, this.#isProperty(field) ? this.#propertyOf(field) : null, this.#errors);
      const property = withSearch(field, withNewTexts(field, own, this.#errors), this.#errors);
      if (property !== null) properties.set(field.name.value, property);
    }
    const key = this.#textArgument(directive, 'key');
    if (key !== null) {
      const property = properties.get(key);
      if (property?.kind !== 'String' || property.list || !property.required || property.values !== undefined)
        this.#errors.add(directive, `the key ${key} of ${object.name.value} must be a property of type String!`);
    }
    const unique = this.#uniqueOf(object, key, properties);
    const declaration = { type: object.name.value, key, properties, ...(unique.length === 0 ? {} : { unique }) };
    for (const field of object.fields ?? []) {
      this.#checkDefault(field, declaration);
      const property = properties.get(field.name.value);
      if (field.name.value === key) this.#refuseLong(field, property, 'it is the key');
      for (const name of ['unique', 'index'])
        if (directiveOf(field, name) !== undefined) this.#refuseLong(field, property, `it has @${name}`);
    }
    return declaration;
  }

  #refuseLong(field: FieldDefinitionNode, property: PropertyDeclaration | null | undefined, reason: string): void {
    if (property && isLongProperty(property))
      this.#errors.add(field, `${property.name} can have at most ${stringCharactersMax} characters, since ${reason}`);
  }

  /** The properties with `@unique`, except the key, which is unique anyway. */
  #uniqueOf(
    object: ObjectTypeDefinitionNode,
    key: string | null,
    properties: ReadonlyMap<string, PropertyDeclaration>,
  ): readonly string[] {
    const marked = (object.fields ?? []).filter((field) => directiveOf(field, 'unique') !== undefined);
    for (const field of marked) {
      const property = properties.get(field.name.value);
      if (property?.kind !== 'String' || property.list || property.values !== undefined)
        this.#errors.add(field, `${field.name.value} is @unique and must be a property of type String`);
      const space = spaceOf(object.name.value, field.name.value);
      if (space.length > spaceCharactersMax)
        this.#errors.add(
          field,
          `${space} has ${space.length} characters; for @unique at most ${spaceCharactersMax} fit`,
        );
    }
    return marked.map(({ name }) => name.value).filter((name) => name !== key);
  }

  #propertyOf(field: FieldDefinitionNode): PropertyDeclaration | null {
    const name = field.name.value;
    const type = namedType(field.type).name.value;
    const values = this.#known.valuesOf(type);
    const scalar = this.#known.object(type) ? null : builtInName(type);
    const kinds = [...propertyKinds, ...this.#scalars.keys()];
    const kind = values === undefined ? kinds.find((known) => known === scalar) : 'String';
    if (kind === undefined) {
      // GraphQL itself already reports types that are not declared.
      const advice = isEntityType(this.#known.object(type))
        ? 'only an entity can lead to another one'
        : `a property must be an enum or one of ${kinds.join(', ')}`;
      if (this.#known.has(type)) this.#errors.add(field, `${name} is of type ${type}; ${advice}`);
      return null;
    }
    const item = itemOf(field.type);
    if (item !== null && itemOf(item) !== null)
      this.#errors.add(field, `${name} is a list of lists, which no property can be: declare it as ${name}: JSON`);
    this.#check(field, () => checkName(name, 'an entity'));
    const reference = this.#scalars.get(kind);
    const value = directiveValue(directiveOf(field, 'default'), 'value');
    return {
      name,
      kind,
      ...(reference && { reference }),
      list: item !== null,
      ...(values === undefined ? {} : { values }),
      required: isRequired(field),
      defaultValue:
        value === undefined ? undefined : (valueFromASTUntyped(value) as PropertyDeclaration['defaultValue']),
      ...(this.#hasIndex(field, kind) ? { isIndexed: true } : {}),
    };
  }

  #hasIndex(field: FieldDefinitionNode, kind: PropertyKind): boolean {
    if (directiveOf(field, 'index') === undefined) return false;
    if (kind !== 'JSON' && !this.#scalars.has(kind) && itemOf(field.type) === null) return true;
    const reason = this.#scalars.has(kind) ? kind.toLowerCase() : 'list or JSON';
    this.#errors.add(field, `${field.name.value} cannot have an index, since it is a ${reason}`);
    return false;
  }

  /** Rejects a default value that the property itself would not accept. */
  #checkDefault(field: FieldDefinitionNode, declaration: EntityDeclaration): void {
    const value = declaration.properties.get(field.name.value)?.defaultValue;
    if (value === undefined) return;
    const properties = { [field.name.value]: value };
    this.#check(field, () => checkEntityProperties({ properties, declaration, create: false, path: '@default' }));
  }

  /** Runs a check that is otherwise applied to the mutations of clients. Its error is reported as a schema error. */
  #check(field: FieldDefinitionNode, check: () => void): void {
    try {
      check();
    } catch (error) {
      this.#errors.add(field, error instanceof Error ? error.message : String(error));
    }
  }

  #claimsOf(object: ObjectTypeDefinitionNode, field: FieldDefinitionNode): readonly AssociationClaim[] {
    const directive = directiveOf(field, 'association');
    if (directive === undefined) return [];
    const name = field.name.value;
    if (directiveOf(field, 'index') !== undefined)
      this.#errors.add(field, `${name} cannot have an index, since it is an association`);
    const named = namedType(field.type).name.value;
    // The expansion has turned lists into connections. The type of `nodes` is the item type of the original list.
    const nodes = this.#known.field(named, 'nodes');
    const toType = nodes === undefined ? named : namedType(nodes.type).name.value;
    const targets = this.#known.typesOf(toType);
    const wrong = targets.find((target) => !isEntityType(this.#known.object(target)));
    if (wrong !== undefined || targets.length === 0) {
      const reason = wrong === toType || wrong === undefined ? 'which is' : `and ${wrong} among it is`;
      if (this.#known.has(toType) || this.#known.isLeaf(toType))
        this.#errors.add(field, `${name} leads to ${toType}, ${reason} not an @entity type`);
      return [];
    }
    const type = this.#textArgument(directive, 'type');
    if (type === null || type === '') {
      this.#errors.add(directive, 'an association needs a type');
      return [];
    }
    const inverse = this.#textArgument(directive, 'inverse');
    const ends = { fromType: object.name.value, toType: joinTypes(targets) };
    const claim = { node: field, field: name, type, inverse, ...ends, single: nodes === undefined };
    const properties = this.#associationProperties(field, directive);
    return [{ ...claim, ...rulesOf(claim, directive, this.#errors), ...(properties && { properties }) }];
  }

  /** The properties of the field's associations, from the object type that its directive names; null if it names none. */
  #associationProperties(field: FieldDefinitionNode, directive: ConstDirectiveNode): DeclaredProperties | null {
    const type = this.#textArgument(directive, 'properties');
    if (type === null) return null;
    const object = this.#known.object(type);
    if (object === undefined || directiveOf(object, 'entity') !== undefined) {
      this.#errors.add(
        field,
        `properties of ${field.name.value} must name an object type without @entity, not ${type}`,
      );
      return null;
    }
    const properties = new Map<string, PropertyDeclaration>();
    for (const each of object.fields ?? []) {
      const { value: name } = each.name;
      if (name === 'id') this.#errors.add(each, `${type}.id has the name under which the other entity is given`);
      if ((each.arguments ?? []).length > 0)
        this.#errors.add(each, `${type}.${name} is a property and takes no arguments`);
      const property = withConstraint(each, this.#propertyOf(each), this.#errors);
      if (property?.reference !== undefined)
        this.#errors.add(
          each,
          `${type}.${name} cannot be a ${property.kind.toLowerCase()}: only entities can have one`,
        );
      this.#refuseLong(each, property, 'it belongs to an association');
      withSearch(each, withNewTexts(each, null, this.#errors), this.#errors);
      if (property !== null) properties.set(name, property);
    }
    for (const each of object.fields ?? []) this.#checkDefault(each, { type, key: null, properties });
    return { type, properties };
  }

  #textArgument(directive: ConstDirectiveNode, name: string): string | null {
    const value = givenValue(directive, name);
    if (value === undefined) return null;
    if (value.kind === Kind.STRING) return value.value;
    this.#errors.add(directive, `${name} of @${directive.name.value} must be a string`);
    return null;
  }
}

/** Marks the property as searched if its field has `@search`. Reports an error if the field is not a property, or not a text. */
function withSearch(
  field: FieldDefinitionNode,
  property: PropertyDeclaration | null,
  errors: SchemaErrors,
): PropertyDeclaration | null {
  const directive = directiveOf(field, 'search');
  if (directive === undefined) return property;
  const isPost = directive.arguments?.some(({ value }) => value.kind === Kind.BOOLEAN && value.value) === true;
  if (property?.kind === 'String' && property.values === undefined)
    return { ...property, isSearched: true, ...(isPost ? { isPost } : {}), ...weightIn(directive, errors) };
  const reason =
    property === null ? 'it is not a property of an entity' : 'it is not of the type String or a list of it';
  errors.add(field, `${field.name.value} cannot be searched, since ${reason}`);
  return property;
}

const searchWeightMax = 100;

function weightIn(search: ConstDirectiveNode, errors: SchemaErrors): Pick<PropertyDeclaration, 'searchWeight'> {
  const stated = givenValue(search, 'weight');
  if (stated === undefined) return {};
  const searchWeight = stated.kind === Kind.INT ? Number(stated.value) : 0;
  if (searchWeight < 1 || searchWeight > searchWeightMax)
    errors.add(stated, `the weight of @search must be a whole number from 1 to ${searchWeightMax}`);
  return { searchWeight };
}
