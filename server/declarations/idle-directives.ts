/** Finds the directives of an app that stand where they have no effect. Those on which data or its secrecy would rely are errors. */
import { isTypeDefinitionNode, Kind, print, TokenKind } from 'graphql';
import type { ConstDirectiveNode, FieldDefinitionNode, InputObjectTypeDefinitionNode } from 'graphql';
import type { InterfaceTypeDefinitionNode, ObjectTypeDefinitionNode, Source, TypeDefinitionNode } from 'graphql';
import { inputConstraintProblem } from './property-constraint.ts';
import type { SchemaErrors } from './schema-errors.ts';
import {
  directiveOf,
  directiveText,
  directiveValue,
  isEntityType,
  locationOf,
  namedType,
  associationTypeOf,
} from './type-nodes.ts';
import { associationProperties } from './typed/association-properties.ts';
import type { KnownDefinitions } from './typed/known-definitions.ts';

/** The kinds of fields, each in words and with the directives that are read there. */
const places = {
  property: ['a property', 'access computed constraint default deny index intended search subject unique was'],
  association: ['an association', 'access association constraint deny intended was'],
  through: ['a list with @through', 'access deny intended through'],
  ofAssociation: ['a property of associations', 'constraint default index was'],
  mutation: ['a mutation', 'access deny visitors async'],
  other: ['neither a property nor an association of an @entity type', ''],
} as const;

/** Without these, nothing leaks, and nothing wrong is stored. */
const harmless: ReadonlySet<string> = new Set(['index', 'search', 'was', 'intended']);

interface IdleOptions {
  /** The files of the app. */
  readonly sources: ReadonlySet<Source | undefined>;
  /** The mutations that functions of the app answer. */
  readonly calls: readonly string[];
  readonly errors: SchemaErrors;
}

export function reportIdleDirectives(known: KnownDefinitions, options: IdleOptions): void {
  if (options.sources.size > 0) new IdleDirectives(known, options).check();
}

class IdleDirectives {
  readonly #options: IdleOptions;
  readonly #known: KnownDefinitions;
  /** The directives of Instaface, with the names of their Boolean arguments. */
  readonly #builtIn = new Map<string, readonly string[]>();

  constructor(known: KnownDefinitions, options: IdleOptions) {
    this.#options = options;
    this.#known = known;
  }

  check(): void {
    const { sources, errors } = this.#options;
    const directives = this.#known.all.filter((each) => each.kind === Kind.DIRECTIVE_DEFINITION);
    for (const { name, arguments: given = [], loc } of directives) {
      const flags = given.flatMap((each) => (namedType(each.type).name.value === 'Boolean' ? each.name.value : []));
      if (sources.has(loc?.source)) errors.warn(name, 'a directive that the app defines has no effect in Instaface');
      else this.#builtIn.set(name.value, flags);
    }
    for (const definition of this.#known.all.filter(isTypeDefinitionNode)) this.#checkType(definition);
    this.#checkRenamedAssociations();
  }

  #checkType(type: TypeDefinitionNode): void {
    if (type.kind === Kind.OBJECT_TYPE_DEFINITION) for (const field of type.fields ?? []) this.#checkField(type, field);
    if (type.kind === Kind.OBJECT_TYPE_DEFINITION || type.kind === Kind.INTERFACE_TYPE_DEFINITION)
      for (const field of type.fields ?? []) this.#checkArguments(type.name.value, field);
    if (type.kind === Kind.INTERFACE_TYPE_DEFINITION) this.#checkInterface(type);
    if (type.kind === Kind.INPUT_OBJECT_TYPE_DEFINITION) this.#checkInput(type);
    if (type.kind !== Kind.ENUM_TYPE_DEFINITION) return;
    const isStored = (object: ObjectTypeDefinitionNode) =>
      object.fields?.some(
        (field) => namedType(field.type).name.value === type.name.value && this.#isRead('was', object, field),
      );
    for (const directive of (type.values ?? []).flatMap((value) => this.#writtenAt(value)))
      if (!this.#known.objects.some(isStored)) this.#report(directive, `no property has the type ${type.name.value}`);
  }

  #checkField(object: ObjectTypeDefinitionNode, field: FieldDefinitionNode): void {
    const { errors } = this.#options;
    const path = `${object.name.value}.${field.name.value}`;
    for (const directive of this.#writtenAt(field)) {
      const name = directive.name.value;
      if (name === 'propertiesOf' || name === 'aggregateOf')
        errors.warn(directive, `@${name} only marks fields that Instaface adds: leave it out`);
      else if (!this.#isRead(name, object, field))
        this.#report(directive, `${path} is ${places[this.#placeOf(object, field)][0]}`);
      if ((directiveText(directive, 'field') ?? field.name.value) !== field.name.value)
        errors.add(directive, `field of @${name} has no effect at a field: the rule is about ${path}`);
      for (const flag of this.#builtIn.get(name) ?? [])
        if ((directiveValue(directive, flag)?.kind ?? Kind.BOOLEAN) !== Kind.BOOLEAN)
          errors.add(directive, `${flag} of @${name} has no effect: it must be true or false`);
    }
  }

  #checkArguments(type: string, { name, arguments: given = [] }: FieldDefinitionNode): void {
    const isChecked = (type === 'Mutation' || type === 'Query') && this.#options.calls.includes(name.value);
    for (const argument of given)
      for (const directive of this.#writtenAt(argument)) {
        const problem = isChecked
          ? inputConstraintProblem(argument, directive)
          : `no function answers ${type}.${name.value}`;
        if (problem !== null) this.#report(directive, problem);
      }
  }

  #isRead(directive: string, object: ObjectTypeDefinitionNode, field: FieldDefinitionNode): boolean {
    return places[this.#placeOf(object, field)][1].split(' ').includes(directive);
  }

  #placeOf(object: ObjectTypeDefinitionNode, field: FieldDefinitionNode): keyof typeof places {
    const type = object.name.value;
    if (type === 'Mutation' || (type === 'Query' && directiveOf(field, 'async'))) return 'mutation';
    if ([...associationProperties(this.#known).values()].includes(type)) return 'ofAssociation';
    if (!isEntityType(object)) return 'other';
    if (directiveOf(field, 'association')) return 'association';
    if (directiveOf(field, 'through')) return 'through';
    return this.#known.interface('Entity')?.fields?.includes(field) ? 'other' : 'property';
  }

  #checkInterface({ name, fields = [] }: InterfaceTypeDefinitionNode): void {
    const members = this.#known.typesOf(name.value).filter((type) => type !== name.value);
    for (const field of fields)
      for (const directive of this.#writtenAt(field)) {
        if (members.length === 0) this.#report(directive, `no type implements ${name.value}`);
        for (const member of members) {
          const own = this.#known.field(member, field.name.value);
          if (own === undefined || own.directives?.some((each) => includes(each, directive))) continue;
          const path = `${member}.${field.name.value}`;
          this.#options.errors.warn(
            own,
            `${path} replaces the ${print(directive)} of its interface ${name.value} (${locationOf(directive)})`,
          );
        }
      }
  }

  #checkInput({ name, fields = [] }: InputObjectTypeDefinitionNode): void {
    for (const field of fields)
      for (const directive of this.#writtenAt(field)) {
        const takers = this.#fieldsTaking(name.value);
        const isChecked = takers.length > 0 && takers.every((taker) => this.#options.calls.includes(taker));
        const problem = isChecked
          ? inputConstraintProblem(field, directive)
          : `${name.value} is checked only where a function answers the mutation: state it at the property`;
        if (problem !== null) this.#report(directive, problem);
      }
  }

  /** The names of the fields whose arguments can contain this input. */
  #fieldsTaking(input: string): readonly string[] {
    const takes = ({ arguments: given = [] }: FieldDefinitionNode): boolean => {
      const reached = new Set(given.map(({ type }) => namedType(type).name.value));
      for (const each of reached)
        for (const { type } of this.#known.input(each)?.fields ?? []) reached.add(namedType(type).name.value);
      return reached.has(input);
    };
    return this.#known.objects.flatMap(({ fields = [] }) => fields.filter(takes).map(({ name }) => name.value));
  }

  /** Several types may declare one association type, which has one former name. */
  #checkRenamedAssociations(): void {
    const fields = this.#known.objects.flatMap((object) => object.fields ?? []);
    for (const [type, same] of Map.groupBy(fields, associationTypeOf)) {
      const [first, ...others] = same.flatMap((field) => directiveOf(field, 'was') ?? []);
      if (type === null || first === undefined) continue;
      for (const other of others)
        if (!includes(first, other)) this.#report(other, `${type} has another former name at ${locationOf(first)}`);
    }
  }

  /** The directives of Instaface that the app has written there. Generated ones have the location of a type's name. */
  #writtenAt({ directives = [] }: Pick<FieldDefinitionNode, 'directives'>): readonly ConstDirectiveNode[] {
    return directives.filter(
      ({ name, loc }) =>
        this.#builtIn.has(name.value) &&
        this.#options.sources.has(loc?.source) &&
        loc?.startToken.kind === TokenKind.AT,
    );
  }

  #report(directive: ConstDirectiveNode, reason: string): void {
    const name = directive.name.value;
    this.#options.errors[harmless.has(name) ? 'warn' : 'add'](directive, `@${name} has no effect, since ${reason}`);
  }
}

/** Whether a directive says all that the other one says. */
function includes(directive: ConstDirectiveNode, other: ConstDirectiveNode): boolean {
  const stated = new Set(directive.arguments?.map((each) => print(each)));
  return directive.name.value === other.name.value && (other.arguments ?? []).every((each) => stated.has(print(each)));
}
