/** Reads the access rules from the directives `@subject` and `@access`. */
import { Kind } from 'graphql';
import type { ConstDirectiveNode, DocumentNode, FieldDefinitionNode, ObjectTypeDefinitionNode } from 'graphql';
import { directiveOf, directiveText, directiveValue } from './type-nodes.ts';
import { isOneOf, typesIn, keySpaces, spaceOf } from '#server/graph/declarations.ts';
import type { AssociationDeclaration, PropertyDeclaration } from '#server/graph/declarations.ts';
import { entityRights } from '#server/graph/access-rules.ts';
import type {
  AccessPath,
  AccessRules,
  AccessStep,
  Allowed,
  AssociationRules,
  EntityRight,
  SubjectProperty,
  TypeRules,
} from '#server/graph/access-rules.ts';
import type { SchemaErrors } from './schema-errors.ts';
import { storedName, type AllFormerNames, type Declared, type FormerNames } from './former-names.ts';

type Objects = ReadonlyMap<string, ObjectTypeDefinitionNode>;

/** One directive `@access`, and where it is stated. */
interface Statement {
  readonly directive: ConstDirectiveNode;
  readonly object: ObjectTypeDefinitionNode;
  /** The property or association that it applies to; null: it applies to the type. */
  readonly field: string | null;
}

/** The arguments of @access, by what it is about. `write` stands for those of the three other rights that are not stated. */
const argumentsOf = {
  type: [...entityRights, 'write'],
  association: ['add', 'remove'],
  property: ['read'],
} as const;
const hiddenAssociations =
  '. Everybody who may read both ends can read an association: to hide it, make it an entity type with @access(read:)';
/** In a path, the name for the other end of an association. */
const target = 'target';
/** The longest path. Each step is a look-up, for which the next one has to wait. */
const stepsMax = 5;

/** `declared` and the result have the names in the schema, not the stored ones. Undefined: there are no rules. */
export function readRules(typeDefs: DocumentNode, declared: Declared, errors: SchemaErrors): AccessRules | undefined {
  const objects = new Map(
    typeDefs.definitions.flatMap((definition) =>
      definition.kind === Kind.OBJECT_TYPE_DEFINITION ? [[definition.name.value, definition]] : [],
    ),
  );
  const subject = subjectIn(objects, declared, errors);
  const statements = [...objects.values()].flatMap(statementsOf);
  if (subject === null && statements.length === 0) return undefined;
  const needing = subject === null ? statements.find(({ directive }) => hasPaths(directive)) : undefined;
  if (needing !== undefined) {
    errors.add(
      needing.directive,
      '@access needs to know whom a token stands for: mark one property with @subject, such as handle: String! @subject',
    );
    return undefined;
  }
  const reader = new RuleReader(objects, declared, errors, subject);
  for (const statement of statements) reader.add(statement);
  return reader.rules();
}

/** Without paths, only operators have the right. */
function hasPaths({ arguments: stated = [] }: ConstDirectiveNode): boolean {
  return stated.some(
    ({ name, value }) => name.value !== 'field' && (value.kind !== Kind.LIST || value.values.length > 0),
  );
}

function subjectIn(objects: Objects, { entities }: Declared, errors: SchemaErrors): SubjectProperty | null {
  const marked = [...objects.values()].flatMap((object) => [
    ...(directiveOf(object, 'subject')
      ? [{ object, node: object, property: entities.get(object.name.value)?.key }]
      : []),
    ...(object.fields ?? [])
      .filter((field) => directiveOf(field, 'subject') !== undefined)
      .map((field) => ({ object, node: field, property: field.name.value })),
  ]);
  const [first, second] = marked;
  if (first === undefined) return null;
  const type = first.object.name.value;
  if (second !== undefined)
    errors.add(
      second.node,
      `@subject is already at ${type}.${first.property}: a token stands for one entity, so one property in the schema names it`,
    );
  const declaration = entities.get(type);
  const keySpace = declaration && keySpaces(declaration).find(({ property }) => property === first.property);
  if (keySpace !== undefined) return { type, ...keySpace };
  errors.add(first.node, `@subject must be at the key or a @unique property of an @entity type`);
  return null;
}

function statementsOf(object: ObjectTypeDefinitionNode): readonly Statement[] {
  const own = accessOf(object).map((directive) => ({ directive, object, field: directiveText(directive, 'field') }));
  const ofFields = (object.fields ?? []).flatMap((field) =>
    accessOf(field).map((directive) => ({ directive, object, field: field.name.value })),
  );
  return [...own, ...ofFields];
}

function accessOf(node: ObjectTypeDefinitionNode | FieldDefinitionNode): readonly ConstDirectiveNode[] {
  return (node.directives ?? []).filter(({ name }) => name.value === 'access');
}

class RuleReader {
  /** The paths of each type, by the argument that states them. */
  readonly #types = new Map<string, Map<string, Allowed>>();
  readonly #properties = new Map<string, Map<string, readonly AccessPath[]>>();
  readonly #associations = new Map<string, AssociationRules>();
  readonly #objects: Objects;
  readonly #declared: Declared;
  readonly #errors: SchemaErrors;
  readonly #subject: SubjectProperty | null;
  readonly #stated = new Set<ConstDirectiveNode>();

  constructor(objects: Objects, declared: Declared, errors: SchemaErrors, subject: SubjectProperty | null) {
    this.#objects = objects;
    this.#declared = declared;
    this.#errors = errors;
    this.#subject = subject;
  }

  rules(): AccessRules {
    const types = [...this.#types].map(([type, stated]) => {
      const forRest = (right: EntityRight): Allowed => (right === 'read' ? null : (stated.get('write') ?? null));
      return [type, eachRight((right) => stated.get(right) ?? forRest(right))] as const;
    });
    return {
      subject: this.#subject,
      types: new Map(types),
      properties: this.#properties,
      associations: this.#associations,
    };
  }

  add({ directive, object, field }: Statement): void {
    const type = object.name.value;
    const declaration = this.#declared.entities.get(type);
    if (declaration === undefined)
      return this.#errors.add(directive, `${type} has @access, and is not an @entity type`);
    const property = declaration.properties.get(field ?? '');
    const association = field === null ? null : this.#associationAt(type, field);
    if (field !== null && property === undefined && association === null)
      return this.#errors.add(directive, `@access: ${type} has no property or association ${field}`);
    const kind = field === null ? 'type' : property === undefined ? 'association' : 'property';
    const right: readonly string[] = argumentsOf[kind];
    const stated = (directive.arguments ?? []).map(({ name }) => name.value).filter((name) => name !== 'field');
    const stray = stated.find((name) => !right.includes(name));
    if (stated.length === 0 || stray !== undefined) {
      const what = field === null ? `the type ${type}` : `${type}.${field}`;
      const wanted = right.length === 1 ? right.join('') : `one or more of ${right.join(', ')}`;
      if (stray === undefined) return this.#errors.add(directive, `@access of ${what} must state ${wanted}`);
      const remedy = kind === 'association' && stray === 'read' ? hiddenAssociations : '';
      return this.#errors.add(directive, `@access of ${what} takes no ${stray}: it must state ${wanted}${remedy}`);
    }
    if (association !== null) this.#addAssociation(association, `${type}.${field}`, directive);
    else if (property !== undefined) this.#addProperty(type, property, directive);
    else this.#addType(type, directive, stated);
  }

  #addType(type: string, directive: ConstDirectiveNode, stated: readonly string[]): void {
    const paths = this.#types.get(type) ?? new Map<string, Allowed>();
    this.#types.set(type, paths);
    for (const argument of stated) {
      if (paths.get(argument))
        return this.#errors.add(directive, `${type} already has such an @access: state all paths in one list`);
      const allowed = this.#pathsOf(directive, argument, type, null);
      if (allowed !== null) paths.set(argument, allowed);
    }
  }

  #addProperty(type: string, { name, isSearched = false }: PropertyDeclaration, directive: ConstDirectiveNode): void {
    const properties = this.#properties.get(type) ?? new Map<string, readonly AccessPath[]>();
    const allowed = this.#pathsOf(directive, 'read', type, null);
    if (properties.has(name))
      this.#errors.add(directive, `${type}.${name} already has an @access: state all paths in one list`);
    if (isSearched)
      this.#errors.add(
        directive,
        `${type}.${name} has @search, by which everybody who sees the ${type} could find out its words: use a property without it`,
      );
    if (allowed !== null) this.#properties.set(type, properties.set(name, allowed));
  }

  #addAssociation(association: AssociationDeclaration, name: string, directive: ConstDirectiveNode): void {
    // Several entity types may have the same field from an interface. Its directive is read only once.
    if (this.#stated.has(directive)) return;
    this.#stated.add(directive);
    const { type, inverse, fromType, toType } = association;
    if (this.#associations.has(type) || (inverse !== null && this.#associations.has(inverse)))
      return this.#errors.add(directive, `${name} already has an @access, there or at its other end`);
    this.#associations.set(type, {
      field: name,
      add: this.#pathsOf(directive, 'add', fromType, toType),
      remove: this.#pathsOf(directive, 'remove', fromType, toType),
    });
  }

  #pathsOf(directive: ConstDirectiveNode, argument: string, type: string, other: string | null): Allowed {
    const value = directiveValue(directive, argument);
    if (value === undefined || value.kind === Kind.NULL) return null;
    // GraphQL accepts a single value for a list.
    const items = value.kind === Kind.LIST ? value.values : [value];
    return items.flatMap((item) => {
      const text = item.kind === Kind.STRING ? item.value : '';
      const path = this.#pathOf(text, type, other);
      if (typeof path === 'object') return [path];
      this.#errors.add(item, `${argument}: ${JSON.stringify(text)} ${path}`);
      return [];
    });
  }

  /** Returns an error message if the path is invalid. */
  #pathOf(text: string, type: string, other: string | null): AccessPath | string {
    const isFromTarget = other !== null && (text === target || text.startsWith(`${target}.`));
    const names = (isFromTarget ? text.slice(target.length + 1) : text === 'self' ? '' : text).split('.');
    const steps: AccessStep[] = [];
    let at = isFromTarget ? other : type;
    for (const name of names[0] === '' ? [] : names) {
      const association = this.#associationAt(at, name);
      if (association === null) return `leads nowhere: ${typesIn(at).join(' or ')} has no association ${name}`;
      steps.push({ type: association.type, single: association.single });
      at = association.toType;
    }
    if (steps.length > stepsMax) return `has ${steps.length} steps; at most ${stepsMax} are followed`;
    if (this.#subject !== null && !isOneOf(at, this.#subject.type))
      return `leads to a ${typesIn(at).join(' or ')}, and tokens stand for a ${this.#subject.type}`;
    return { text, isFromTarget, steps };
  }

  /** `types`: if there are several, the fields of all of them must be the same association. */
  #associationAt(types: string, name: string): AssociationDeclaration | null {
    const found = typesIn(types).map((type) => {
      const field = this.#objects.get(type)?.fields?.find((each) => each.name.value === name);
      return field && directiveText(directiveOf(field, 'association'), 'type');
    });
    const [association, ...others] = new Set(found);
    return (others.length === 0 && association && this.#declared.associations.get(association)) || null;
  }
}

/** The schema as clients see it: properties with rules can be null for them, even if every entity has a value. */
export function withNullableProperties(typeDefs: DocumentNode): DocumentNode {
  const definitions = typeDefs.definitions.map((definition) => {
    if (definition.kind !== Kind.OBJECT_TYPE_DEFINITION) return definition;
    const guarded = new Set(
      statementsOf(definition)
        .filter(({ directive }) => directiveValue(directive, 'read') !== undefined)
        .map(({ field }) => field),
    );
    const fields = definition.fields?.map((field) =>
      guarded.has(field.name.value) && field.type.kind === Kind.NON_NULL_TYPE
        ? { ...field, type: field.type.type }
        : field,
    );
    return fields === undefined ? definition : { ...definition, fields };
  });
  return { ...typeDefs, definitions };
}

function storedSubject(subject: SubjectProperty, names: AllFormerNames): SubjectProperty {
  const type = storedName(subject.type, names.entities);
  const property = storedName(subject.property, names.properties.get(subject.type));
  const isKey = subject.space === subject.type;
  return { type, property, space: isKey ? type : spaceOf(type, property) };
}

/** Replaces the names in the schema by the stored ones. */
export function withStoredRules(rules: AccessRules, names: AllFormerNames): AccessRules {
  const { subject, types, properties, associations } = rules;
  const allPaths = (paths: readonly AccessPath[]): readonly AccessPath[] =>
    paths.map((path) => storedPath(path, names.associations));
  const storedPaths = (paths: Allowed): Allowed => paths && allPaths(paths);
  return {
    subject: subject && storedSubject(subject, names),
    types: new Map(
      [...types].map(([each, rights]) => [
        storedName(each, names.entities),
        eachRight((right) => storedPaths(rights[right])),
      ]),
    ),
    properties: new Map(
      [...properties].map(([each, byName]) => {
        const former = names.properties.get(each);
        const stored = [...byName].map(([name, paths]) => [storedName(name, former), allPaths(paths)] as const);
        return [storedName(each, names.entities), new Map(stored)];
      }),
    ),
    associations: new Map(
      [...associations].map(([each, { field, add, remove }]) => [
        storedName(each, names.associations),
        { field, add: storedPaths(add), remove: storedPaths(remove) },
      ]),
    ),
  };
}

function eachRight(allowedTo: (right: EntityRight) => Allowed): TypeRules {
  const [read, create, update] = [allowedTo('read'), allowedTo('create'), allowedTo('update')];
  return { read, create, update, delete: allowedTo('delete') };
}

function storedPath(path: AccessPath, former: FormerNames): AccessPath {
  return { ...path, steps: path.steps.map((step) => ({ ...step, type: storedName(step.type, former) })) };
}
