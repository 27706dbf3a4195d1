/** Reads the access rules from the directives `@subject`, `@access` and `@deny`. */
import { Kind, print } from 'graphql';
import type { ConstDirectiveNode, DocumentNode, FieldDefinitionNode, ObjectTypeDefinitionNode } from 'graphql';
import { accessOf, directiveOf, directiveText, directiveValue, locationOf, rightsIn } from './type-nodes.ts';
import { isOneOf, joinTypes, typesIn, keySpaces } from '#server/graph/declarations.ts';
import type { AssociationDeclaration, Declarations } from '#server/graph/declarations.ts';
import { GraphError } from '#server/graph/errors.ts';
import {
  associationRights,
  entityRights,
  goesOnAfterList,
  isForAll,
  isOpen,
  mapValues,
  noRule,
  propertyRights,
} from '#server/graph/rules/access-rules.ts';
import type { AccessRules, AccessStep, Clause, Rule, SubjectProperty } from '#server/graph/rules/access-rules.ts';
import { entityTypeName, shownProperties, typeNamed } from '#server/graph/schema-names.ts';
import { CallerReader, statementsOfActions, typesOfActions } from './read-callers.ts';
import { RuleWhere } from './rule-where.ts';
import type { SchemaErrors } from './schema-errors.ts';

type Objects = ReadonlyMap<string, ObjectTypeDefinitionNode>;
/** With the stored names. */
type Declared = Pick<Declarations, 'entities' | 'associations'>;

/** One directive `@access` or `@deny`, and where it is stated. */
interface Statement {
  readonly directive: ConstDirectiveNode;
  readonly object: ObjectTypeDefinitionNode;
  /** The property or association that it applies to; null: it applies to the type. */
  readonly field: string | null;
}

/** What statements can be about, and the rights to it. At a type, `write` stands for the three rights to change it. */
const rightsTo = {
  type: [...entityRights, 'write'],
  association: associationRights,
  property: propertyRights,
  list: ['read'],
} as const;
/** In a path, the name for the other end of an association. */
const target = 'target';
/** The longest path. Each step is a look-up, for which the next one has to wait. */
const stepsMax = 5;

interface RulesOptions {
  readonly declared: Declared;
  readonly errors: SchemaErrors;
  /** The names of the modules' files. */
  readonly builtIn: ReadonlySet<string>;
}

/** Undefined: there are no rules. */
export function readRules(typeDefs: DocumentNode, options: RulesOptions): AccessRules | undefined {
  const objects = new Map(
    typeDefs.definitions.flatMap((definition) =>
      definition.kind === Kind.OBJECT_TYPE_DEFINITION ? [[definition.name.value, definition]] : [],
    ),
  );
  const subject = subjectIn(objects, options.declared, options.errors);
  const statements = [...objects].flatMap(([name, object]) => (typesOfActions.has(name) ? [] : statementsOf(object)));
  const ofActions = statementsOfActions(typeDefs);
  const isStrict = typeDefs.definitions.some(
    (each) =>
      (each.kind === Kind.SCHEMA_EXTENSION || each.kind === Kind.SCHEMA_DEFINITION) &&
      directiveOf(each, 'strict') !== undefined,
  );
  if (!isStrict && subject === null && statements.length + ofActions.length === 0) return undefined;
  const known = { ...options, objects, subject, isStrict, where: new RuleWhere(typeDefs, options.declared) };
  const callers = new CallerReader(known);
  const reader = new RuleReader({ ...known, callers });
  for (const statement of statements) reader.add(statement);
  const rules = { ...reader.rules(), ...(ofActions.length > 0 && { actions: callers.rulesOfActions(ofActions) }) };
  callers.warnOfUnprotected(rules);
  return rules;
}

function subjectIn(objects: Objects, { entities }: Declared, errors: SchemaErrors): SubjectProperty | null {
  const marked = [...objects.values()].flatMap((object) => [
    ...(directiveOf(object, 'subject')
      ? [{ object, node: object, field: directiveText(directiveOf(object, 'entity'), 'key') }]
      : []),
    ...(object.fields ?? [])
      .filter((field) => directiveOf(field, 'subject') !== undefined)
      .map((field) => ({ object, node: field, field: field.name.value })),
  ]);
  const [first, second] = marked;
  if (first === undefined) return null;
  const type = first.object.name.value;
  if (second !== undefined)
    errors.add(
      second.node,
      `@subject is already at ${type}.${first.field}: a token stands for one entity, so one property in the schema names it`,
    );
  const declaration = typeNamed(entities, type);
  const name = declaration && shownProperties(declaration.properties).get(first.field ?? '')?.name;
  const keySpace = declaration && keySpaces(declaration).find(({ property }) => property === name);
  if (declaration !== undefined && keySpace !== undefined) return { type: declaration.type, ...keySpace };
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

/** The grants and denials of one type, property or association, by the arguments that state them. */
class Stated {
  readonly grants = new Map<string, readonly Clause[]>();
  readonly denials = new Map<string, readonly Clause[]>();
  /** The arguments of `@access` that were stated without conditions, each with the type for which it was. */
  readonly unconditional = new Set<string>();

  /** A module states some of it, so it means the same in a strict schema. */
  isBuiltIn = false;

  /** The rule of a type in a strict schema. */
  strictRule(right: string, general = ''): Rule {
    const grants = [general, right].flatMap((each) => this.grants.get(each) ?? []);
    const { denials } = this.rule(right, general);
    const isOpenToAll = grants.some(isForAll) || (this.isBuiltIn && !this.grants.has(right));
    return { grants: right === 'read' && isOpenToAll ? null : grants, denials };
  }

  /** `general`: the argument whose grants apply if the right has none of its own. Its denials always apply. */
  rule(right: string, general = ''): Rule {
    const grants = this.grants.get(right) ?? this.grants.get(general) ?? null;
    return {
      grants: right === 'read' && grants?.some(isForAll) ? null : grants,
      denials: [right, general].flatMap((each) => this.denials.get(each) ?? []),
    };
  }
}

/** Where paths begin, by stored names. `other`: for an association, the types at its other end. */
interface Ends {
  readonly type: string;
  readonly other: string | null;
  /** For an association that starts at several types: those that state the directive, unless all do. */
  readonly only?: readonly string[];
}

interface ReaderOptions extends RulesOptions {
  readonly objects: Objects;
  readonly subject: SubjectProperty | null;
  readonly isStrict: boolean;
  readonly where: RuleWhere;
  readonly callers: CallerReader;
}

class RuleReader {
  readonly #options: ReaderOptions;
  readonly #types = new Map<string, Stated>();
  readonly #properties = new Map<string, Map<string, Stated>>();
  readonly #associations = new Map<string, { readonly field: string; readonly stated: Stated }>();
  readonly #lists = new Map<string, Map<string, Stated>>();

  constructor(options: ReaderOptions) {
    this.#options = options;
  }

  rules(): AccessRules {
    const { subject, isStrict, declared } = this.#options;
    if (isStrict) for (const type of declared.entities.keys()) present(this.#types, type, new Stated());
    const rule = isStrict ? 'strictRule' : 'rule';
    return {
      subject,
      ...(isStrict && { isStrict }),
      types: mapValues(this.#types, (stated) => ({
        read: stated[rule]('read'),
        create: stated[rule]('create', 'write'),
        update: stated[rule]('update', 'write'),
        delete: stated[rule]('delete', 'write'),
      })),
      properties: mapValues(this.#properties, (byName) =>
        mapValues(byName, (stated) => ({ read: stated.rule('read'), write: stated.rule('write') })),
      ),
      lists: mapValues(this.#lists, (byName) => mapValues(byName, (stated) => stated.rule('read'))),
      associations: mapValues(this.#associations, ({ field, stated }) => {
        return { field, read: stated.rule('read'), add: stated.rule('add'), remove: stated.rule('remove') };
      }),
    };
  }

  add(statement: Statement): void {
    const { directive, object, field } = statement;
    const { declared, errors } = this.#options;
    const [name, type] = [`@${directive.name.value}`, object.name.value];
    const declaration = typeNamed(declared.entities, type);
    if (declaration === undefined) return errors.add(directive, `${type} has ${name}, and is not an @entity type`);
    const property = shownProperties(declaration.properties).get(field ?? '');
    const association = field === null ? null : this.#associationAt(declaration.type, field);
    const isList = object.fields?.some((each) => each.name.value === field && directiveOf(each, 'through')) === true;
    if (field !== null && property === undefined && association === null && !isList)
      return errors.add(directive, `${name}: ${type} has no property or association ${field}`);
    const rights: readonly string[] =
      rightsTo[field === null ? 'type' : property ? 'property' : isList ? 'list' : 'association'];
    const stray = rightsIn(directive).find((each) => !rights.includes(each));
    if (rightsIn(directive).length === 0 || stray !== undefined) {
      const what = field === null ? `the type ${type}` : `${type}.${field}`;
      const wrong = stray === undefined ? '' : ` takes no ${stray}: it`;
      return errors.add(directive, `${name} of ${what}${wrong} must state one or more of ${rights.join(', ')}`);
    }
    if (property?.isSearched === true && rightsIn(directive).includes('read'))
      errors.add(
        directive,
        `${type}.${field} has @search, by which everybody who sees the ${type} could find out its words: use a property without it`,
      );
    if (property === undefined && association !== null) return this.#addAssociation(statement, association);
    const byName = property ? this.#properties : this.#lists;
    const all = field === null ? this.#types : present(byName, declaration.type, new Map());
    const key = property?.name ?? field ?? declaration.type;
    this.#addClauses(present(all, key, new Stated()), statement, { type: declaration.type, other: null });
  }

  #addAssociation(statement: Statement, { type, inverse, fromType, toType }: AssociationDeclaration): void {
    const { directive, object } = statement;
    const field = `${object.name.value}.${statement.field}`;
    const byType = typesIn(fromType).map((each) => ({ type: each, directives: this.#directivesAt(each, type) }));
    const same = byType.filter(({ directives }) => directives.some((each) => contentOf(each) === contentOf(directive)));
    // Several entity types may state the same, usually through an interface. It is read at the first of them.
    if (entityTypeName(this.#options.declared, same[0]?.type ?? '') !== object.name.value) return;
    if (inverse !== null && inverse !== type && this.#associations.has(inverse))
      return this.#options.errors.add(
        directive,
        `${field} already has an @access at its other end: state all its rules there`,
      );
    const { stated } = present(this.#associations, type, { field, stated: new Stated() });
    const only = same.map((each) => each.type);
    const others = byType.filter((each) => !only.includes(each.type));
    this.#addClauses(stated, statement, { type: fromType, other: toType, ...(others.length > 0 && { only }) });
    for (const other of others) this.#warnOfShared(statement, other);
  }

  /** The directives that an entity type states about an association type. */
  #directivesAt(type: string, association: string): readonly ConstDirectiveNode[] {
    const { declared, objects } = this.#options;
    const object = objects.get(entityTypeName(declared, type));
    return (object === undefined ? [] : statementsOf(object))
      .filter(({ field }) => field !== null && this.#associationAt(type, field)?.type === association)
      .map(({ directive }) => directive);
  }

  /** Rules belong to the association type. So a directive that gives another entity type no right still takes some away there. */
  #warnOfShared(
    { directive, object, field }: Statement,
    other: { readonly type: string; readonly directives: readonly ConstDirectiveNode[] },
  ): void {
    const { declared, errors } = this.#options;
    const name = directive.name.value;
    const granted = new Set(other.directives.filter((each) => each.name.value === 'access').flatMap(rightsIn));
    const shared = `${entityTypeName(declared, other.type)} has the same association type as ${object.name.value}.${field}`;
    for (const right of rightsIn(directive))
      if (name === 'deny' || right === 'read')
        errors.warn(
          directive,
          `${shared}, so this @${name}(${right}:) restricts it too: state it for both, or use two types`,
        );
      else if (!granted.has(right))
        errors.warn(directive, `${shared}, and no @access(${right}:) of its own: only operators may ${right} it there`);
  }

  #addClauses(stated: Stated, statement: Statement, ends: Ends): void {
    const { directive, object, field } = statement;
    const { errors, builtIn, callers } = this.#options;
    const isDenial = directive.name.value === 'deny';
    const condition = this.#conditionOf(statement, ends);
    const ofCaller = callers.of(directive);
    const isBuiltIn = builtIn.has(directive.loc?.source.name ?? '');
    stated.isBuiltIn ||= isBuiltIn;
    for (const right of rightsIn(directive)) {
      const value = directiveValue(directive, right);
      if (value === undefined || value.kind === Kind.NULL) continue;
      const only = isDenial || right === 'read' ? undefined : ends.only;
      const keys = (only ?? typesIn(ends.type)).map((type) => `${right} ${type}`);
      const isUnconditional = !isDenial && condition.text + ofCaller.text === '';
      if (isUnconditional && keys.some((key) => stated.unconditional.has(key)))
        errors.add(
          directive,
          `${[object.name.value, field ?? []].flat().join('.')} already has such an @access: state all paths in one list`,
        );
      if (isUnconditional) for (const key of keys) stated.unconditional.add(key);
      const scope = only === undefined ? condition : this.#onlyAt(only);
      // GraphQL accepts a single value for a list.
      const clauses = (value.kind === Kind.LIST ? value.values : [value]).flatMap((item): readonly Clause[] => {
        const text = item.kind === Kind.STRING ? item.value : '';
        const path = this.#pathOf(text, only ? { ...ends, type: joinTypes(only) } : ends, isDenial);
        if (typeof path === 'object')
          return [
            {
              ...path,
              ...ofCaller,
              text: text + scope.text + ofCaller.text,
              location: locationOf(item),
              where: scope.where,
              isBuiltIn,
            },
          ];
        errors.add(item, `${right}: ${JSON.stringify(text)} ${path}`);
        return [];
      });
      const all = isDenial ? stated.denials : stated.grants;
      all.set(right, [...(all.get(right) ?? []), ...clauses]);
    }
  }

  #onlyAt(types: readonly string[]): Pick<Clause, 'text' | 'where'> {
    const text = ` at a ${entityTypeName(this.#options.declared, joinTypes(types))}`;
    return { text, where: [{ kind: 'any', of: types.map((type) => [{ kind: 'type', type }]) }] };
  }

  #conditionOf({ directive, object }: Statement, { type }: Ends): Pick<Clause, 'text' | 'where'> {
    const value = directiveValue(directive, 'where');
    if (value === undefined || value.kind === Kind.NULL) return { text: '', where: [] };
    const text = ` where ${print(value)}`;
    try {
      if (typesIn(type).length > 1)
        throw new GraphError(
          'BAD_INPUT',
          'the association starts at several types, which have no conditions in common',
        );
      return { text, where: this.#options.where.read(value, object, type) };
    } catch (error) {
      if (!(error instanceof GraphError)) throw error;
      this.#options.errors.add(value, `where of @${directive.name.value} is invalid: ${error.message}`);
      return { text, where: [] };
    }
  }

  /** Returns an error message if the path is invalid. */
  #pathOf(text: string, { type, other }: Ends, isDenial: boolean): Pick<Clause, 'isFromTarget' | 'steps'> | string {
    const { declared, subject } = this.#options;
    if (text === 'everybody' && this.#associationAt(type, text) === null) return { isFromTarget: false, steps: null };
    if (subject === null)
      return 'needs to know whom a token stands for: mark one property with @subject, such as handle: String! @subject';
    const isFromTarget = other !== null && (text === target || text.startsWith(`${target}.`));
    const names = (isFromTarget ? text.slice(target.length + 1) : text === 'self' ? '' : text).split('.');
    const steps: AccessStep[] = [];
    let at = isFromTarget ? other : type;
    for (const name of names[0] === '' ? [] : names) {
      const association = this.#associationAt(at, name) ?? this.#inverseAt(at, name);
      if (association === null) return `leads nowhere: ${entityTypeName(declared, at)} has no association ${name}`;
      steps.push({ type: association.type, single: association.single });
      at = association.toType;
    }
    if (steps.length > stepsMax) return `has ${steps.length} steps; at most ${stepsMax} are followed`;
    if (!isOneOf(at, subject.type))
      return `leads to a ${entityTypeName(declared, at)}, and tokens stand for a ${entityTypeName(declared, subject.type)}`;
    if (isDenial && goesOnAfterList({ steps }))
      return 'goes on after a list, of which only a part is followed: a denial must miss nobody';
    return { isFromTarget, steps };
  }

  /** `types`: if there are several, the fields of all of them must be the same association. */
  #associationAt(types: string, name: string): AssociationDeclaration | null {
    const { declared, objects } = this.#options;
    const found = typesIn(types).map((type) => {
      const field = objects.get(entityTypeName(declared, type))?.fields?.find((each) => each.name.value === name);
      return field && directiveText(directiveOf(field, 'association'), 'type');
    });
    const [association, ...others] = new Set(found);
    return (others.length === 0 && association && typeNamed(declared.associations, association)) || null;
  }

  /** The other direction of an association may have no field. A step can name its type instead. */
  #inverseAt(types: string, name: string): AssociationDeclaration | null {
    const association = typeNamed(this.#options.declared.associations, name);
    return association !== undefined && typesIn(types).every((type) => isOneOf(association.fromType, type))
      ? association
      : null;
  }
}

/** What a directive says, wherever it stands. */
function contentOf({ name, arguments: stated = [] }: ConstDirectiveNode): string {
  return [name.value, ...stated.flatMap((each) => (each.name.value === 'field' ? [] : print(each))).toSorted()].join(
    ' ',
  );
}

/** The value of the key. If there is none, `empty` becomes it. */
function present<Value>(map: Map<string, Value>, key: string, empty: NoInfer<Value>): Value {
  if (!map.has(key)) map.set(key, empty);
  return map.get(key) ?? empty;
}

/** The schema as clients see it: properties and single associations with a rule for reading can be null for them, even if every entity has a value. */
export function withNullableProperties(typeDefs: DocumentNode, { associations, rules }: Declarations): DocumentNode {
  const isGuardedAtOtherEnd = (field: FieldDefinitionNode): boolean => {
    const association = typeNamed(associations, directiveText(directiveOf(field, 'association'), 'type') ?? '');
    return !isOpen(rules?.associations.get(association?.inverse ?? '')?.read ?? noRule);
  };
  const definitions = typeDefs.definitions.map((definition) => {
    if (definition.kind !== Kind.OBJECT_TYPE_DEFINITION) return definition;
    const guarded = new Set(
      statementsOf(definition)
        .filter(({ directive }) => directiveValue(directive, 'read') !== undefined)
        .map(({ field }) => field),
    );
    const fields = definition.fields?.map((field) =>
      (guarded.has(field.name.value) || isGuardedAtOtherEnd(field)) &&
      (field.arguments ?? []).length === 0 &&
      field.type.kind === Kind.NON_NULL_TYPE
        ? { ...field, type: field.type.type }
        : field,
    );
    return fields === undefined ? definition : { ...definition, fields };
  });
  return { ...typeDefs, definitions };
}
