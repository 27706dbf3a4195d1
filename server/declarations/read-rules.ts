/** Reads the access rules from the directives `@strict`, `@subject`, `@access`, `@deny` and `@right`. */
import { Kind, print } from 'graphql';
import type { ConstDirectiveNode, DocumentNode, FieldDefinitionNode, ObjectTypeDefinitionNode } from 'graphql';
import {
  directiveOf,
  directiveText,
  directiveValue,
  locationOf,
  rightsIn,
  givenValue,
  directiveFlag,
  accessOf,
  itemsOf,
} from './type-nodes.ts';
import { joinTypes, typesIn, keySpaces } from '#server/graph/declarations.ts';
import type { AssociationDeclaration, Declarations } from '#server/graph/declarations.ts';
import { GraphError } from '#server/graph/errors.ts';
import {
  associationRights,
  entityRights,
  isClosed,
  isOpen,
  mapValues,
  namedRightKey,
  noRule,
  propertyRights,
} from '#server/graph/rules/access-rules.ts';
import type { AccessRules, Clause, Rule, SubjectProperty } from '#server/graph/rules/access-rules.ts';
import { entityTypeName, shownProperties, typeNamed } from '#server/graph/schema-names.ts';
import { recipes } from './recipes.ts';
import { callerOf, rulesOfActions, statementsOfActions, typesOfActions } from './read-callers.ts';
import { readWhere } from './rule-where.ts';
import { RuleExpander } from './inherited-rules.ts';
import { isBuiltIn as isInBuiltInFile } from './later-files.ts';
import { statementsOfRights, type RightStatement } from './named-rights.ts';
import { RulePaths, type Ends } from './rule-paths.ts';
import { checkRules } from './check-rules.ts';
import { Stated, type StatedClause } from './stated-rules.ts';
import { valueText } from './input-values.ts';
import { objectOf, associationOf, type SchemaContext } from './schema-context.ts';

/** One directive `@access`, `@deny` or `@right`, and where it is stated. */
interface Statement {
  readonly directive: ConstDirectiveNode;
  readonly object: ObjectTypeDefinitionNode;
  /** The property or association that it applies to; null: it applies to the type. */
  readonly field: string | null;
  /** For `@right`: the key of the right. */
  readonly namedRight?: string;
}

/** What statements can be about, and the rights to it. At a type, `write` stands for the three rights to change it. */
const rightsTo = {
  type: [...entityRights, 'write'],
  association: associationRights,
  property: propertyRights,
  list: ['read'],
} as const;

/** The rules that the schema states. Undefined if there are no rules. `builtIn`: the names of the modules' files. */
export function readRules(context: SchemaContext, builtIn: ReadonlySet<string>): AccessRules | undefined {
  const { known } = context;
  const statements = known.objects.filter(({ name }) => !typesOfActions.has(name.value)).flatMap(statementsOf);
  const ofActions = statementsOfActions(known);
  const ofRights = statementsOfRights(context);
  const places = known.objects.flatMap((object) => [object, ...(object.fields ?? [])]);
  const directives = [
    ...known.schemas.flatMap((each) => directiveOf(each, 'strict') ?? []),
    ...places.flatMap((each) => directiveOf(each, 'subject') ?? []),
    ...[...statements, ...ofActions, ...ofRights].map(({ directive }) => directive),
  ];
  if (directives.length === 0) return undefined;
  const firstRule = directives.find((each) => !isInBuiltInFile(each));
  const reader = new RuleReader({ ...context, builtIn, isStrict: firstRule !== undefined });
  for (const statement of statements) reader.add(statement);
  for (const statement of ofRights) reader.addRight(statement);
  const rules = { ...reader.rules(), ...(ofActions.length > 0 && { actions: rulesOfActions(context, ofActions) }) };
  if (isClosed(rules)) checkRules(rules, { ...context, types: reader.types, properties: reader.properties }, firstRule);
  return rules;
}

export function subjectIn({ known, declared, errors }: Omit<SchemaContext, 'subject'>): SubjectProperty | null {
  const marked = known.objects.flatMap((object) => [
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
  const declaration = typeNamed(declared.entities, type);
  const name = declaration && shownProperties(declaration.properties).get(first.field ?? '')?.name;
  const keySpace = declaration && keySpaces(declaration).find(({ property }) => property === name);
  // The values cannot tell: a public handle such as `ada@social.example` must never be replaced by a private email address.
  const isEmail = directiveFlag(directiveOf(first.node, 'subject'), 'isEmail') ?? /mail/i.test(first.field ?? '');
  if (declaration !== undefined && keySpace !== undefined)
    return { type: declaration.type, ...keySpace, ...(isEmail && { isEmail }) };
  errors.add(first.node, `@subject must be at the key or a @unique property of an @entity type`);
  return null;
}

function statementsOf(object: ObjectTypeDefinitionNode): readonly Statement[] {
  return [object, ...(object.fields ?? [])].flatMap((node) =>
    accessOf(node).map((directive) => {
      return { directive, object, field: node === object ? directiveText(directive, 'field') : node.name.value };
    }),
  );
}

interface StatedEnds extends Ends {
  /** For an association that starts at several types: those that state the directive, unless all do. */
  readonly only?: readonly string[];
}

interface ReaderOptions extends SchemaContext {
  readonly isStrict: boolean;
  readonly builtIn: ReadonlySet<string>;
}

class RuleReader {
  readonly types = new Map<string, Stated>();
  readonly properties = new Map<string, Map<string, Stated>>();
  readonly #options: ReaderOptions;
  readonly #paths: RulePaths;
  readonly #associations = new Map<
    string,
    { readonly field: string; readonly stated: Stated; readonly isSymmetric: boolean }
  >();
  readonly #lists = new Map<string, Map<string, Stated>>();
  readonly #named = new Map<string, Map<string, Stated>>();

  constructor(options: ReaderOptions) {
    this.#options = options;
    this.#paths = new RulePaths(options);
  }

  rules(): AccessRules {
    const { subject, isStrict, declared } = this.#options;
    const expander = new RuleExpander({ ...this.#options, types: this.types, named: this.#named });
    const named = expander.namedRights();
    const ofType = (type: string) => ({
      read: expander.ofType(type, 'read'),
      create: expander.ofType(type, 'create'),
      update: expander.ofType(type, 'update'),
      delete: expander.ofType(type, 'delete'),
    });
    const ofField = (stated: Stated, right: string): Rule => expander.expand(stated.rule(right), right);
    return {
      subject,
      ...(isStrict && { isStrict }),
      ...(named.size > 0 && { named }),
      ...(this.#paths.repeated.size > 0 && { repeated: [...this.#paths.repeated].toSorted() }),
      types: new Map(
        (isClosed(this.#options) ? declared.entities : this.types).keys().map((type) => [type, ofType(type)]),
      ),
      properties: mapValues(this.properties, (byName) =>
        mapValues(byName, (stated) => ({ read: ofField(stated, 'read'), write: ofField(stated, 'write') })),
      ),
      lists: mapValues(this.#lists, (byName) => mapValues(byName, (stated) => ofField(stated, 'read'))),
      associations: mapValues(this.#associations, ({ field, stated, isSymmetric }) => {
        const rule = (right: string): Rule => expander.expand(stated.rule(right), right, isSymmetric);
        return { field, read: rule('read'), add: rule('add'), remove: rule('remove') };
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
    const association = field === null ? null : this.#paths.associationAt(declaration.type, field);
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
    const byName = property ? this.properties : this.#lists;
    const all = field === null ? this.types : byName.getOrInsert(declaration.type, new Map());
    const key = property?.name ?? field ?? declaration.type;
    this.#addClauses(all.getOrInsert(key, new Stated()), statement, { type: declaration.type, other: null });
  }

  addRight({ directive, object, type, name }: RightStatement): void {
    const stated = this.#named.getOrInsert(type, new Map()).getOrInsert(name, new Stated());
    const statement = { directive, object, field: null, namedRight: namedRightKey(type, name) };
    this.#addClauses(stated, statement, { type, other: null });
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
    const { stated } = this.#associations.getOrInsert(type, {
      field,
      stated: new Stated(),
      isSymmetric: inverse === type,
    });
    const only = same.map((each) => each.type);
    const others = byType.filter((each) => !only.includes(each.type));
    this.#addClauses(stated, statement, { type: fromType, other: toType, ...(others.length > 0 && { only }) });
    for (const other of others) this.#warnOfShared(statement, other);
  }

  /** The directives that an entity type states about an association type. */
  #directivesAt(type: string, association: string): readonly ConstDirectiveNode[] {
    const object = objectOf(this.#options, type);
    return (object === undefined ? [] : statementsOf(object))
      .filter(({ field }) => field !== null && this.#paths.associationAt(type, field)?.type === association)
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
          `${shared}, so this @${name}(${right}:) restricts it too: see ${recipes.sharedAssociations}`,
        );
      else if (!granted.has(right))
        errors.warn(directive, `${shared}, and no @access(${right}:) of its own: only operators may ${right} it there`);
  }

  #addClauses(stated: Stated, statement: Statement, ends: StatedEnds): void {
    const { directive, namedRight } = statement;
    const { errors, builtIn } = this.#options;
    const isDenial = directive.name.value === 'deny';
    const condition = this.#conditionOf(statement, ends, 'where');
    const ofCaller = callerOf(this.#options, directive);
    const ofUpdate = this.#afterOf(statement, ends);
    const isBuiltIn = builtIn.has(directive.loc?.source.name ?? '');
    for (const right of rightsIn(directive)) {
      const value = givenValue(directive, right);
      if (value === undefined) continue;
      const only = isDenial || right === 'read' ? undefined : ends.only;
      const afterwards = right === 'update' ? ofUpdate : { text: '' };
      const scope = only === undefined ? condition : this.#onlyAt(only);
      const clauses = itemsOf(value).flatMap((node): readonly StatedClause[] => {
        const written = node.kind === Kind.STRING ? node.value : '';
        const parts = this.#paths.read(written, only ? { ...ends, type: joinTypes(only) } : ends, { right, isDenial });
        if (typeof parts === 'string') {
          errors.add(node, `${right}: ${JSON.stringify(written)} ${parts}`);
          return [];
        }
        const route = parts.length === 1 ? parts.find(({ inherits, inDenial }) => !inherits && !inDenial) : undefined;
        const text = written + scope.text + ofCaller.text + afterwards.text;
        return [
          {
            node,
            parts: route ? undefined : parts,
            clause: {
              ...route,
              ...ofCaller,
              ...afterwards,
              text,
              location: locationOf(node),
              where: [...(route?.where ?? []), ...scope.where],
              ...(namedRight !== undefined && { namedRight }),
              isBuiltIn,
            },
          },
        ];
      });
      if (!isDenial) stated.lists.set(right, value);
      const all = isDenial ? stated.denials : stated.grants;
      // An app that says who reads a built-in type wants fewer readers than everybody.
      const replaces = right === 'read' && !isDenial && statement.field === null;
      const earlier = (all.get(right) ?? []).filter(({ clause }) => !(replaces && clause.isBuiltIn));
      all.set(right, [...earlier, ...clauses]);
    }
  }

  #onlyAt(types: readonly string[]): Pick<Clause, 'text' | 'where'> {
    const text = ` at a ${entityTypeName(this.#options.declared, joinTypes(types))}`;
    return { text, where: [{ kind: 'any', of: types.map((type) => [{ kind: 'type', type }]) }] };
  }

  /** What an update must lead to, if the statement has `after`. */
  #afterOf(statement: Statement, ends: Ends): Pick<Clause, 'text' | 'after'> {
    const { directive } = statement;
    const value = givenValue(directive, 'after');
    if (value === undefined) return { text: '' };
    const rights = rightsIn(directive);
    // Beside these two, it would seem to restrict new entities too.
    if (!rights.includes('update') || rights.includes('write') || rights.includes('create')) {
      const advice = 'state update in an @access without write and create; for new entities, use where';
      this.#options.errors.add(value, `after is only about the right to update an entity: ${advice}`);
      return { text: '' };
    }
    if (value.kind === Kind.OBJECT && value.fields.length === 0) return { text: ' after {}', after: [] };
    const { text, where } = this.#conditionOf(statement, ends, 'after');
    return { text, after: where };
  }

  #conditionOf({ directive }: Statement, { type }: Ends, argument: 'where' | 'after'): Pick<Clause, 'text' | 'where'> {
    const value = givenValue(directive, argument);
    if (value === undefined) return { text: '', where: [] };
    const text = ` ${argument} ${valueText(value)}`;
    try {
      if (typesIn(type).length > 1)
        throw new GraphError(
          'BAD_INPUT',
          'the association starts at several types, which have no conditions in common',
        );
      return { text, where: readWhere(this.#options, value, type) };
    } catch (error) {
      if (!(error instanceof GraphError)) throw error;
      this.#options.errors.add(value, `${argument} of @${directive.name.value} is invalid: ${error.message}`);
      return { text, where: [] };
    }
  }
}

/** What a directive says, wherever it stands. */
function contentOf({ name, arguments: stated = [] }: ConstDirectiveNode): string {
  return [name.value, ...stated.flatMap((each) => (each.name.value === 'field' ? [] : print(each))).toSorted()].join(
    ' ',
  );
}

/** The schema as clients see it: properties and single associations with a rule for reading can be null for them, even if every entity has a value. */
export function withNullableProperties(typeDefs: DocumentNode, declared: Declarations): DocumentNode {
  const isGuardedAtOtherEnd = (field: FieldDefinitionNode): boolean => {
    const association = associationOf(declared, field);
    return !isOpen(declared.rules?.associations.get(association?.inverse ?? '')?.read ?? noRule);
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
