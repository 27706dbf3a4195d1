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
import { builtInName, presentName } from '#server/declarations/later-files.ts';
import { scalarsOf } from '#server/declarations/schema-module.ts';
import { allOperations, isAbsentOr, nameFor, personOperations } from '#server/declarations/typed/entity-operations.ts';
import type { EntityOperations } from '#server/declarations/typed/entity-operations.ts';
import { declaredFields, type InputField } from '#server/declarations/typed/input-fields.ts';
import { KnownDefinitions } from '#server/declarations/typed/known-definitions.ts';
import { directiveOf, namedType } from '#server/declarations/type-nodes.ts';
import type { GatewayModule } from '#server/gateway/gateway-module.ts';
import { resolversOf } from '#server/gateway/resolvers/all-resolvers.ts';
import { isAsync, resultOf } from '#server/gateway/resolvers/function-calls.ts';
import type { ResolverMap } from '#server/gateway/resolvers/resolver.ts';
import type { Declarations } from '#server/graph/declarations.ts';
import { functionCallsOf } from '#server/graph/evaluation/graph-module.ts';
import { typesByRight } from '#server/graph/rules/named-rules.ts';
import { rightsOf } from '#server/graph/rules/read-rights.ts';
import { entityTypeName, propertyName, typeNamed } from '#server/graph/schema-names.ts';
import { isClosed } from '#server/graph/rules/access-rules.ts';
import { isCopied, lookupsOf, readName } from './outline.ts';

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

/** The names that the file or TypeScript needs. A type of the app with such a name gets the suffix `Entity`. */
const takenNames: ReadonlySet<string> = new Set(
  `Client Functions Graph List Look Reference Date Promise Readonly Record
  any bigint boolean never number object string symbol undefined unknown void null true false
  case class const default delete enum export function import interface new package return switch`.split(/\s+/),
);

export function functionTypes(
  typeDefs: DocumentNode,
  modules: readonly GatewayModule[],
  declarations: Declarations,
): string {
  return new FunctionTypes(typeDefs, modules, declarations).text();
}

class FunctionTypes {
  readonly #known: KnownDefinitions;
  readonly #operations: readonly EntityOperations[];
  readonly #resolvers: ResolverMap;
  /** The fields that functions answer. */
  readonly #calls: readonly FieldDefinitionNode[];
  /** A type of the app keeps its name. */
  readonly #callerClient: string;
  readonly #typedClient: string;
  readonly #jobClient: string;
  /** The entity types of each union and interface. */
  readonly #members: ReadonlyMap<string, readonly string[]>;
  /** The values of each enum as a type. */
  readonly #enums: ReadonlyMap<string, string>;
  readonly #references: ReadonlyMap<string, unknown>;
  /** The inputs and results that the text needs, by their names. */
  readonly #inputs = new Map<string, string>();
  /** Whether functions only receive the inputs that are added from now on. GraphQL has filled in their defaults. */
  #hasDefaults = false;
  readonly #declarations: Declarations;

  constructor(typeDefs: DocumentNode, modules: readonly GatewayModule[], declarations: Declarations) {
    this.#declarations = declarations;
    const resolvers = resolversOf(typeDefs, modules);
    this.#references = scalarsOf(modules);
    this.#known = new KnownDefinitions(typeDefs.definitions);
    const job = presentName(this.#known, 'Job');
    this.#operations = allOperations(this.#known).filter(({ type }) => type !== job);
    this.#members = memberTypes(typeDefs.definitions);
    this.#enums = new Map(
      typeDefs.definitions.flatMap((each) => {
        if (each.kind !== Kind.ENUM_TYPE_DEFINITION) return [];
        return [[each.name.value, (each.values ?? []).map(({ name }) => `'${name.value}'`).join(' | ')]];
      }),
    );
    this.#resolvers = resolvers;
    this.#calls = ['Query', 'Mutation'].flatMap((type) =>
      (this.#known.object(type)?.fields ?? []).filter(({ name }) => resolvers[type]?.[name.value]?.callsFunction),
    );
    this.#callerClient = this.#known.has('CallerClient') ? 'CallerClient$' : 'CallerClient';
    this.#typedClient = this.#known.has('TypedClient') ? 'TypedClient$' : 'TypedClient';
    this.#jobClient = this.#known.has('JobClient') ? 'JobClient$' : 'JobClient';
  }

  text(): string {
    const entities = this.#operations.map(({ type }) => this.#entity(type)).join('\n');
    const namesake = this.#operations.find(({ one }) => one === 'operator');
    const reads = this.#operations.map((each) => (each === namesake ? '' : this.#reads(each))).join('');
    const operator = `  /** The graph with all rights, through which a trigger writes. The entities that it returns keep these rights. */
  readonly operator: Graph & {\n${namesake ? this.#reads(namesake) : ''}${this.#ofModules()}  };\n`;
    const rights = isClosed(this.#declarations.rules) ? 'the rights of their caller' : 'all rights';
    const writes = this.#operations.map((each) => this.#writes(each)).join('');
    const person = '{ readonly person: Reference | null }';
    const trials = this.#operations.map((each) => this.#trials(each, person)).join('');
    this.#hasDefaults = true;
    const calls = this.#calls.map((field) => this.#call(field)).join('');
    const triggers = this.#operations
      .map(
        ({ type }) =>
          `  ${type}: (now: ${this.#name(type)} | null, before: ${this.#name(type)} | null, graph: Look) => void;\n`,
      )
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
${jobCalls(this.#jobClient, 'void')}
  /** Whether the rules give the caller this right, with the changes so far. Asking about a \`person\` takes all rights; \`null\` is a visitor. */
  may(right: 'read' | 'update' | 'delete', entity: Reference, of?: ${person}): boolean;
${this.#namedRights(person)}${trials}${operator}${reads}}

/** The graph for functions of mutations, with ${rights}. All changes are made in one commit, or none. */
export interface Graph extends Look {
${writes}}

${operationTypes}
${clientTypes(this.#typedClient, this.#callerClient, this.#jobClient)}
/** The functions of the file: \`export const name: Functions['name'] = …\` */
export interface Functions {
${calls}  // Called at each change of such an entity: \`now\` is null if it is deleted, \`before\` if it is new. Throw an Error to refuse the change, and write through \`graph.operator\`.
${triggers}${this.#triggerTable()}}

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

/** A list with conditions and orders, as in a query. Each call returns a new one. */
interface Selection$<Item, Filter, Order> {
  readonly count: number;
  first(length: number): readonly Item[];
  /** The entities that also meet these conditions. */
  where(filter: Filter): Selection$<Item, Filter, Order>;
  orderBy(order: Order): Selection$<Item, Filter, Order>;
  /** Sorts the entities that have the same values so far. */
  thenBy(order: Order): Selection$<Item, Filter, Order>;
}

${[...this.#inputs.values()].join('\n')}`;
  }

  /** The type of the export `triggers`. A function of the app keeps that name. */
  #triggerTable(): string {
    if (this.#known.has('triggers') || this.#calls.some(({ name }) => name.value === 'triggers')) return '';
    const entries = this.#operations.map(({ type }) => {
      const entity = this.#known.object(type);
      const fields = entity === undefined ? [] : declaredFields(entity, this.#known);
      const names = fields.map(({ node }) => `'${node.name.value}'`).join(' | ') || 'never';
      return `    ${type}?: { create?: boolean; update?: boolean | readonly (${names})[]; delete?: boolean };\n`;
    });
    return `  /** The changes for which each trigger runs. One that is not listed runs for all. */
  triggers?: {\n${entries.join('')}  };\n`;
  }

  #entity(type: string): string {
    const entity = this.#known.object(type);
    const fields = entity === undefined ? [] : declaredFields(entity, this.#known);
    const own = fields
      .filter(isCopied)
      .map((field) => `${described(field.node)}  readonly ${field.node.name.value}: ${this.#shown(type, field)};\n`);
    const getters = fields
      .filter((field) => !isCopied(field))
      .map((field) => {
        const { value: name } = field.node.name;
        return `${described(field.node)}  get ${name === 'constructor' ? `['${name}']` : name}(): ${this.#shown(type, field)};\n`;
      });
    const typeName = this.#known.field(type, 'type') === undefined ? `  readonly type: '${type}';\n` : '';
    // TypeScript knows that a spread leaves out the getters of a class.
    return `declare class ${type}$Getters {
${this.#hasFieldType ? `  get __typename(): '${type}';\n` : ''}${getters.join('')}}
${described(entity, '')}export interface ${this.#name(type)} extends ${type}$Getters {
  readonly id: string;
${typeName}  readonly createdAt: Date;
  readonly updatedAt: Date;
${own.join('')}}
`;
  }

  /** Whether a field of the app is called `type`, so that only `__typename` tells all entities apart. */
  get #hasFieldType(): boolean {
    return this.#operations.some(({ type }) => this.#known.field(type, 'type') !== undefined);
  }

  /** The name of an entity type or an input in the file. */
  #name(type: string): string {
    return takenNames.has(type) ? nameFor(type, '', isAbsentOr(this.#known)) : type;
  }

  /** Whether rules may hide a property from a function. It is then null, even if it has a default. */
  #mayBeHidden(owner: string, { node }: InputField): boolean {
    const { entities } = this.#declarations;
    const guarded = rightsOf(this.#declarations).guardedOf(typeNamed(entities, owner)?.type ?? owner) ?? [];
    return guarded.some(({ property }) => propertyName(property) === node.name.value);
  }

  #shown(owner: string, field: InputField): string {
    const { type } = field.node;
    const isRequired = type.kind === Kind.NON_NULL_TYPE || directiveOf(field.node, 'default') !== undefined;
    const orNull = isRequired && !this.#mayBeHidden(owner, field) ? '' : ' | null';
    if (field.kind === 'property') return `${this.#value(type, false)}${orNull}`;
    const name = namedType(type).name.value;
    if (!field.isList) return `${this.#ends(name)}${orNull}`;
    const nodes = this.#known.field(name, 'nodes');
    const item = this.#ends(nodes === undefined ? name : namedType(nodes.type).name.value);
    const list = field.properties === null ? `List<${item}>` : `List<${item}, ${this.#object(field.properties)}>`;
    const [filter, order] = ['where', 'orderBy'].map((argument) => {
      const input = field.node.arguments?.find((each) => each.name.value === argument);
      return input && this.#value(input.type, true);
    });
    return filter === undefined || order === undefined ? list : `${list} & Selection$<${item}, ${filter}, ${order}>`;
  }

  /** An association may lead to an interface or a union. */
  #ends(name: string): string {
    if (this.#operations.some(({ type }) => type === name)) return this.#name(name);
    const members = this.#operations.filter(({ type }) => this.#members.get(name)?.includes(type));
    return members.map(({ type }) => this.#name(type)).join(' | ') || 'never';
  }

  #object(name: string): string {
    const fields = this.#known.object(name)?.fields ?? [];
    return `{ ${fields.map(({ name: field, type }) => `readonly ${field.value}: ${this.#value(type, false)}${orNull(type)}`).join('; ')} }`;
  }

  #reads({ one, type }: EntityOperations): string {
    const lookups = lookupsOf(this.#known.object(type));
    const part = (name: string): string => {
      const of = this.#known.field(type, name)?.type;
      const isProperty = of !== undefined && this.#known.isLeaf(namedType(of).name.value);
      return `readonly ${name}: ${isProperty ? this.#value(of, true) : 'Reference'} | null`;
    };
    const keys = [
      ...lookups.keys.map((name) => `{ readonly ${name}: string }`),
      ...lookups.combinations.map((parts) => `{ ${parts.map(part).join('; ')} }`),
    ].join(' | ');
    // Without quotes, `new` would declare a constructor. `graph.operator` is declared as a value that can be called.
    const read = one === 'new' ? "'new'" : one === 'operator' ? '' : readName(one);
    return `  /** Refuses the mutation with NOT_FOUND if there is none. */
  ${read}(id: Reference): ${this.#name(type)};
${keys === '' ? '' : `  ${read}(key: ${keys}): ${this.#name(type)} | null;\n`}`;
  }

  #writes({ create, update, delete: remove, createInput, updateInput, type }: EntityOperations): string {
    return `  ${create}(input: ${this.#input(createInput)}): ${this.#name(type)};
  ${update}(input: ${this.#input(updateInput)}): ${this.#name(type)};
  ${remove}(input: { readonly id: Reference }): undefined;
`;
  }

  #ofModules(): string {
    return [...functionCallsOf(this.#declarations)]
      .filter(([name]) => !this.#operations.some(({ one }) => one === name))
      .map(
        ([name, { description }]) =>
          `    /** ${description} */\n    ${name}(paths: string | readonly (string | null)[] | null): undefined;\n`,
      )
      .join('');
  }

  /** An entity of a type that lacks the right is a type error. */
  #namedRights(person: string): string {
    const tag = this.#hasFieldType ? '__typename' : 'type';
    const lines = [...typesByRight(this.#declarations)].map(([name, types]) => {
      const names = types.map((type) => `'${entityTypeName(this.#declarations, type)}'`).join(' | ');
      return `  may(right: '${name}', entity: string | { readonly id: string; readonly ${tag}?: ${names} }, of?: ${person}): boolean;\n`;
    });
    return lines.join('');
  }

  /** The file may have a type Partial. */
  #trials({ create, update, createInput, updateInput }: EntityOperations, person: string): string {
    const whole = this.#input(createInput);
    return `  may(change: '${create}', input: { [Field in keyof ${whole}]?: ${whole}[Field] }, of?: ${person}): boolean;
  may(change: '${update}', input: ${this.#input(updateInput)}, of?: ${person}): boolean;
`;
  }

  #call(field: FieldDefinitionNode): string {
    const { name, arguments: given = [], type } = field;
    const start = `${described(field)}  ${name.value}: (input: {\n${this.#fields(given, false)}  }`;
    const value = (): string => `${this.#returned(type)}${orNull(type) && ' | null | void'}`;
    if (isAsync(field)) return `${start}, client: ${this.#callerClient}) => Promise<${value()}>;\n`;
    const { kind } = resultOf(field, this.#known, this.#resolvers);
    const returned = kind === 'entities' ? this.#result(type) : kind === 'value' ? value() : 'void';
    return `${start}, graph: Graph) => ${returned};\n`;
  }

  /** A value in a result, without null. */
  #returned(type: TypeNode): string {
    if (type.kind === Kind.NON_NULL_TYPE) return this.#returned(type.type);
    if (type.kind === Kind.LIST_TYPE) return arrayType(`${this.#returned(type.type)}${orNull(type.type)}`);
    const name = type.name.value;
    if (this.#known.isLeaf(name)) return name === 'DateTime' ? 'Date | string' : this.#value(type, false);
    const members = this.#members.get(name);
    const options = (members ?? [name]).map((each) => {
      const object = this.#known.object(each);
      if (object === undefined || directiveOf(object, 'entity')) return 'Reference';
      return members === undefined
        ? this.#plain(object)
        : `(${this.#plain(object)} & { readonly __typename: '${each}' })`;
    });
    return [...new Set(options)].join(' | ') || 'never';
  }

  /** The name of an object type that is no entity, whose text is added. */
  #plain({ name: { value: name }, fields = [] }: ObjectTypeDefinitionNode): string {
    if (this.#inputs.has(name)) return this.#name(name);
    this.#inputs.set(name, '');
    const lines = fields.map((field) => {
      const optional = orNull(field.type) && ' | null | undefined';
      return `${described(field)}  readonly ${field.name.value}${optional && '?'}: ${this.#returned(field.type)}${optional};\n`;
    });
    this.#inputs.set(name, `export interface ${this.#name(name)} {\n${lines.join('')}}\n`);
    return this.#name(name);
  }

  #result(type: TypeNode): string {
    if (type.kind === Kind.NON_NULL_TYPE) return this.#result(type.type).replace(/ \| null$/, '');
    if (type.kind === Kind.LIST_TYPE) return `${arrayType(this.#result(type.type))} | null`;
    return `${this.#ends(type.name.value)} | null`;
  }

  /** The name of an input type, whose text is added. */
  #input(name: string): string {
    if (this.#inputs.has(name)) return this.#name(name);
    this.#inputs.set(name, '');
    this.#inputs.set(
      name,
      `export interface ${this.#name(name)} {\n${this.#fields(this.#known.input(name)?.fields ?? [], true)}}\n`,
    );
    return this.#name(name);
  }

  #fields(fields: readonly InputValueDefinitionNode[], isGiven: boolean): string {
    const shown = fields.filter(({ name }) => name.value !== 'idempotencyKey');
    return shown
      .map((field) => {
        const { defaultValue, name, type } = field;
        const isRequired = defaultValue === undefined ? type.kind === Kind.NON_NULL_TYPE : this.#hasDefaults;
        return `${described(field)}  readonly ${name.value}${isRequired ? '' : '?'}: ${this.#value(type, isGiven)}${orNull(type)};\n`;
      })
      .join('');
  }

  /** `isGiven`: the function gives the value, and may give an entity for an id. */
  #value(type: TypeNode, isGiven: boolean): string {
    if (type.kind === Kind.NON_NULL_TYPE) return this.#value(type.type, isGiven);
    if (type.kind === Kind.LIST_TYPE) return arrayType(`${this.#value(type.type, isGiven)}${orNull(type.type)}`);
    const name = type.name.value;
    if (name === 'ID' && isGiven) return 'Reference';
    if (scalars[name] !== undefined) return scalars[name];
    if (this.#references.has(builtInName(name)) && this.#known.isLeaf(name) && !this.#enums.has(name)) return 'string';
    return this.#enums.get(name) ?? this.#input(name);
  }

  #subject(): string {
    const person = personOperations(this.#known);
    return person === undefined ? 'null' : `${this.#name(person.type)} | null`;
  }
}

function jobCalls(jobClient: string, result: string): string {
  return `  /** Queues an async function of the file, for now or for a later time. With a \`key\`, it replaces that function's job with the same key. */
  later<Input>(job: (input: Input, client: ${jobClient}) => Promise<void>, input: Input, options?: { readonly at?: Date; readonly key?: Reference }): ${result};
  /** Deletes that function's job with this key, if there is one. An attempt that has begun goes on. */
  cancel(job: (input: never, client: ${jobClient}) => Promise<void>, key: Reference): ${result};`;
}

/**
 * `query` and `mutate` get their types from the text of a document, by the same declarations as the queries of a page
 * (`server/node/query-types.ts`). gql.tada gives a field that does not exist the type `unknown`, which a template or
 * `JSON.stringify` would accept. So such a document is itself an error.
 */
const operationTypes = `declare global {
  /** instaface.queries.d.ts adds the types of a document. Without that file, each result is \`any\`. */
  interface InstafaceDocument$<Text extends string> {
    readonly text: Text;
  }
}

type Typed$<Text extends string, Part, Otherwise> = string extends Text
  ? Otherwise
  : Part extends keyof InstafaceDocument$<Text>
    ? InstafaceDocument$<Text>[Part]
    : Otherwise;

/** The names of the fields of a result that the schema does not have. */
type UnknownFields$<Data, Name = never> = 0 extends 1 & Data
  ? never
  : unknown extends Data
    ? Name
    : Data extends readonly (infer Item)[]
      ? UnknownFields$<Item, Name>
      : Data extends object
        ? { [Field in keyof Data]-?: UnknownFields$<Data[Field], Field> }[keyof Data]
        : never;

type Checked$<Data> = [UnknownFields$<Data>] extends [never] ? unknown : { 'the schema has no field': UnknownFields$<Data> };

type Variables$<Variables> = {} extends Variables ? [variables?: Variables] : [variables: Variables];

interface Answer$ {
  <Data, Variables>(
    document: object & { readonly __apiType?: ((variables: Variables) => Data) | undefined },
    ...variables: Variables$<Variables>
  ): Promise<Data>;
  <Text extends string>(
    document: Text & Checked$<Typed$<Text, 'data', any>>,
    ...variables: Variables$<Typed$<Text, 'variables', Readonly<Record<string, unknown>>>>
  ): Promise<Typed$<Text, 'data', any>>;
}

interface Operations$ {
  /** Answers a query. Rejects with the first error. */
  readonly query: Answer$;
  /** Executes a mutation. It takes effect once, also if the function is repeated. Rejects with the first error. */
  readonly mutate: Answer$;
}

interface Operator$ extends Operations$ {
  /** The graph with the rights of the person who signs in with this name. Null: a visitor. */
  as(subject: string | null): Operations$;
}
`;

/** They need neither the types of Node nor those of a browser. For clients of 0.3.0: their tests implement `Client`, so it has no overloads. */
function clientTypes(typedClient: string, callerClient: string, jobClient: string): string {
  return `/** The graph for async functions. A job has the rights of an operator. */
export interface Client {
  /** The same in each attempt, so that other services can recognise a repetition. */
  readonly key: string;
  /** Executes a query or a mutation. Rejects with the first error. A mutation takes effect once, also if the function is repeated. */
  execute<Data = any>(document: string, variables?: Readonly<Record<string, unknown>>): Promise<Data>;
}

/** The same, for typed documents too, as GraphQL Code Generator and gql.tada write them. */
export interface ${typedClient} extends Client {
  execute<Data, Variables>(
    document: object & { readonly __apiType?: ((variables: Variables) => Data) | undefined },
    ...variables: {} extends Variables ? [variables?: Variables] : [variables: Variables]
  ): Promise<Data>;
  execute<Data = any>(document: string, variables?: Readonly<Record<string, unknown>>): Promise<Data>;
}

/** The graph for jobs, with what only they can do. */
export interface ${jobClient} extends ${typedClient}, Operator$ {
${jobCalls(jobClient, 'Promise<void>')}
  /** Opens a file or a picture, as \`fetch\` would. It takes the value that a query gives for its property. The body is a stream. */
  readFile(url: string): Promise<typeof globalThis extends { Response: { prototype: infer Read } } ? Read : unknown>;
}

/** The graph for async fields and routes, with the rights of their caller. */
export interface ${callerClient} extends ${typedClient}, Operations$ {
  /** The id of the caller's entity. */
  readonly me: string | null;
  /** The graph with the rights of an operator. */
  readonly operator: ${typedClient} & Operator$;
  /** An AbortSignal, for \`fetch\`. It aborts when the time of the function is up. */
  readonly signal: typeof globalThis extends { AbortSignal: { prototype: infer Signal } } ? Signal : unknown;
}
`;
}

function arrayType(item: string): string {
  return item.includes(' ') ? `readonly (${item})[]` : `readonly ${item}[]`;
}

function orNull(type: TypeNode): string {
  return type.kind === Kind.NON_NULL_TYPE ? '' : ' | null';
}

function described(node: Pick<ObjectTypeDefinitionNode, 'description'> | undefined, indent = '  '): string {
  const text = node?.description?.value;
  return text === undefined ? '' : `${indent}/** ${text.replaceAll('*/', '* /').replaceAll(/\s+/g, ' ')} */\n`;
}
