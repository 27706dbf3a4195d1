/** The types for the author of an app's functions, as the text of `instaface.types.ts`. The program itself does not need them. */
import {
  Kind,
  type DocumentNode,
  type FieldDefinitionNode,
  type InputValueDefinitionNode,
  type ObjectTypeDefinitionNode,
  type TypeNode,
} from 'graphql';
import { memberTypes } from '#server/declarations/expand-interfaces.ts';
import { byPresentName, builtInName } from '#server/declarations/later-files.ts';
import { scalarsOf } from '#server/declarations/schema-module.ts';
import { allOperations, personOperations } from '#server/declarations/typed/entity-operations.ts';
import type { EntityOperations } from '#server/declarations/typed/entity-operations.ts';
import { declaredFields, type InputField } from '#server/declarations/typed/input-fields.ts';
import { KnownDefinitions } from '#server/declarations/typed/known-definitions.ts';
import { directiveOf, directiveText, namedType } from '#server/declarations/type-nodes.ts';
import type { GatewayModule } from '#server/gateway/gateway-module.ts';
import { resolversOf } from '#server/gateway/resolvers/all-resolvers.ts';

const scalars: Readonly<Record<string, string>> = {
  ID: 'string',
  String: 'string',
  Int: 'number',
  Float: 'number',
  Boolean: 'boolean',
  DateTime: 'Date',
  LogIndex: 'number',
  JSON: 'any',
  JSONObject: 'Record<string, any>',
};

export function functionTypes(typeDefs: DocumentNode, modules: readonly GatewayModule[]): string {
  return new FunctionTypes(typeDefs, modules).text();
}

class FunctionTypes {
  readonly #known: KnownDefinitions;
  readonly #operations: readonly EntityOperations[];
  readonly #mutations: readonly FieldDefinitionNode[];
  /** The entity types of each union and interface. */
  readonly #members: ReadonlyMap<string, readonly string[]>;
  /** The values of each enum as a type. */
  readonly #enums: ReadonlyMap<string, string>;
  readonly #references: ReadonlyMap<string, unknown>;
  /** The inputs that the text needs, by their names. */
  readonly #inputs = new Map<string, string>();

  constructor(typeDefs: DocumentNode, modules: readonly GatewayModule[]) {
    const { Mutation: answered = {} } = resolversOf(typeDefs, modules);
    this.#references = scalarsOf(modules);
    const [job] = Object.keys(byPresentName(typeDefs, { Job: null }));
    this.#known = new KnownDefinitions(typeDefs.definitions);
    this.#operations = allOperations(this.#known).filter(({ type }) => type !== job);
    this.#members = memberTypes(typeDefs.definitions);
    this.#enums = new Map(
      typeDefs.definitions.flatMap((each) => {
        if (each.kind !== Kind.ENUM_TYPE_DEFINITION) return [];
        return [[each.name.value, (each.values ?? []).map(({ name }) => `'${name.value}'`).join(' | ')]];
      }),
    );
    const declared = this.#known.object('Mutation')?.fields ?? [];
    this.#mutations = declared.filter(({ name }) => answered[name.value]?.callsFunction);
  }

  text(): string {
    const entities = this.#operations.map(({ type }) => this.#entity(type)).join('\n');
    const reads = this.#operations.map((each) => this.#reads(each)).join('');
    const writes = this.#operations.map((each) => this.#writes(each)).join('');
    const calls = this.#mutations.map((field) => this.#call(field)).join('');
    const triggers = this.#operations
      .map(({ type }) => `  ${type}: (now: ${type} | null, before: ${type} | null, graph: Look) => void;\n`)
      .join('');
    return `// Written by Instaface from the schema. Do not change it.
/* eslint-disable */
${entities}
/** What every function sees: the graph as it is at this place in the log. No other commit comes in between. */
export interface Look {
  /** The time of the commit. */
  readonly now: Date;
  /** The entity of the client's token. */
  readonly me: ${this.#subject()};
  /** Calls an async function of the file after the commit, or at a later time. */
  later<Input>(job: (input: Input, client: Client) => Promise<void>, input: Input, options?: { readonly at?: Date }): void;
${reads}}

/** The graph for functions of mutations. All changes are made in one commit, or none. */
export interface Graph extends Look {
${writes}}

/** The graph for async functions. */
export interface Client {
  /** The same in each attempt, so that other services can recognise a repetition. */
  readonly key: string;
  /** Executes a query or a mutation with the rights of an operator. Rejects with the first error. A mutation takes effect once, also if the function is repeated. */
  execute<Data = any>(document: string, variables?: Readonly<Record<string, unknown>>): Promise<Data>;
}

/** The functions of the file: \`export const name: Functions['name'] = …\` */
export interface Functions {
${calls}  // Called at each change of such an entity: \`now\` is null if it is deleted, \`before\` if it is new. Throw an Error to refuse the change.
${triggers}}

/** An entity, or its id. */
export type Reference = string | { readonly id: string };

/** The other ends of an association, the latest first. */
export interface List<Item, Properties = Record<string, any>> {
  readonly count: number;
  first(length: number): readonly Item[];
  has(entity: Reference): boolean;
  /** The properties of the association with this entity. Null: there is none. */
  propertiesOf(entity: Reference): Properties | null;
}

${[...this.#inputs.values()].join('\n')}`;
  }

  #entity(type: string): string {
    const entity = this.#known.object(type);
    const fields = entity === undefined ? [] : declaredFields(entity, this.#known);
    const own = fields.map(
      (field) => `${described(field.node)}  readonly ${field.node.name.value}: ${this.#shown(field)};\n`,
    );
    return `${described(entity, '')}export interface ${type} {
  readonly id: string;
  readonly type: '${type}';
  readonly createdAt: Date;
  readonly updatedAt: Date;
${own.join('')}}
`;
  }

  #shown(field: InputField): string {
    const { type } = field.node;
    const isRequired = type.kind === Kind.NON_NULL_TYPE || directiveOf(field.node, 'default') !== undefined;
    const orNull = isRequired ? '' : ' | null';
    if (field.kind === 'property') return `${this.#value(type, false)}${orNull}`;
    const name = namedType(type).name.value;
    if (!field.isList) return `${this.#ends(name)}${orNull}`;
    const nodes = this.#known.field(name, 'nodes');
    const item = this.#ends(nodes === undefined ? name : namedType(nodes.type).name.value);
    return field.properties === null ? `List<${item}>` : `List<${item}, ${this.#object(field.properties)}>`;
  }

  /** An association may lead to an interface or a union. */
  #ends(name: string): string {
    if (this.#operations.some(({ type }) => type === name)) return name;
    return this.#members.get(name)?.join(' | ') ?? 'never';
  }

  #object(name: string): string {
    const fields = this.#known.object(name)?.fields ?? [];
    return `{ ${fields.map(({ name: field, type }) => `readonly ${field.value}: ${this.#value(type, false)}${orNull(type)}`).join('; ')} }`;
  }

  #reads({ one, type }: EntityOperations): string {
    const entity = this.#known.object(type);
    const key = directiveText(entity && directiveOf(entity, 'entity'), 'key');
    const isUnique = (field: FieldDefinitionNode): boolean =>
      field.name.value === key || directiveOf(field, 'unique') !== undefined;
    const unique = (entity?.fields ?? []).filter(isUnique);
    const keys = unique.map(({ name }) => `{ readonly ${name.value}: string }`).join(' | ');
    return `  /** Refuses the mutation with NOT_FOUND if there is none. */
  ${one}(id: Reference): ${type};
${keys === '' ? '' : `  ${one}(key: ${keys}): ${type} | null;\n`}`;
  }

  #writes({ create, update, delete: remove, createInput, updateInput, type }: EntityOperations): string {
    return `  ${create}(input: ${this.#input(createInput)}): ${type};
  ${update}(input: ${this.#input(updateInput)}): ${type};
  ${remove}(input: { readonly id: Reference }): null;
`;
  }

  #call({ name, arguments: given = [], description, type }: FieldDefinitionNode): string {
    const result = namedType(type).name.value;
    const isEntity = this.#ends(result) !== 'never';
    const returned = isEntity ? this.#result(type) : 'void';
    return `${described(description && { description })}  ${name.value}: (input: {\n${this.#fields(given, false)}  }, graph: Graph) => ${returned};\n`;
  }

  #result(type: TypeNode): string {
    if (type.kind === Kind.NON_NULL_TYPE) return this.#result(type.type).replace(/ \| null$/, '');
    if (type.kind === Kind.LIST_TYPE) return `${listOf(this.#result(type.type))} | null`;
    return `${this.#ends(type.name.value)} | null`;
  }

  /** The name of an input type, whose text is added. */
  #input(name: string): string {
    if (this.#inputs.has(name)) return name;
    this.#inputs.set(name, '');
    this.#inputs.set(
      name,
      `export interface ${name} {\n${this.#fields(this.#known.input(name)?.fields ?? [], true)}}\n`,
    );
    return name;
  }

  #fields(fields: readonly InputValueDefinitionNode[], isGiven: boolean): string {
    const shown = fields.filter(({ name }) => name.value !== 'idempotencyKey');
    return shown
      .map((field) => {
        const { defaultValue, name, type } = field;
        const isRequired = type.kind === Kind.NON_NULL_TYPE && defaultValue === undefined;
        return `${described(field)}  readonly ${name.value}${isRequired ? '' : '?'}: ${this.#value(type, isGiven)}${orNull(type)};\n`;
      })
      .join('');
  }

  /** `isGiven`: the function gives the value, and may give an entity for an id. */
  #value(type: TypeNode, isGiven: boolean): string {
    if (type.kind === Kind.NON_NULL_TYPE) return this.#value(type.type, isGiven);
    if (type.kind === Kind.LIST_TYPE) return listOf(`${this.#value(type.type, isGiven)}${orNull(type.type)}`);
    const name = type.name.value;
    if (name === 'ID' && isGiven) return 'Reference';
    if (scalars[name] !== undefined) return scalars[name];
    if (this.#references.has(builtInName(name)) && this.#known.isLeaf(name) && !this.#enums.has(name)) return 'string';
    return this.#enums.get(name) ?? this.#input(name);
  }

  #subject(): string {
    const person = personOperations(this.#known);
    return person === undefined ? 'null' : `${person.type} | null`;
  }
}

function listOf(item: string): string {
  return item.includes(' | ') ? `readonly (${item})[]` : `readonly ${item}[]`;
}

function orNull(type: TypeNode): string {
  return type.kind === Kind.NON_NULL_TYPE ? '' : ' | null';
}

function described(node: Pick<ObjectTypeDefinitionNode, 'description'> | undefined, indent = '  '): string {
  const text = node?.description?.value;
  return text === undefined ? '' : `${indent}/** ${text.replaceAll('*/', '* /').replaceAll(/\s+/g, ' ')} */\n`;
}
