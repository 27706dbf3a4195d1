/** Draws operations that fit a schema, with variables that nearly do: real and damaged ids and cursors, odd texts and numbers, deep and wide conditions. */
import {
  getNamedType,
  isEnumType,
  isInputObjectType,
  isLeafType,
  isListType,
  isNonNullType,
  isUnionType,
} from 'graphql';
import type { GraphQLField, GraphQLInputObjectType, GraphQLInputType, GraphQLSchema } from 'graphql';
import type { Random } from '../simulation/random.ts';

export interface RandomOperation {
  readonly query: string;
  readonly variables: Readonly<Record<string, unknown>>;
}

type Field = GraphQLField<unknown, unknown>;

const words = [
  'ada',
  'bob',
  'sea',
  'Übersee',
  '#sea',
  '@ada',
  'User',
  'Status',
  'Note',
  'friend',
  'links',
  'likes',
  'posted',
];
const entityName = /User|Status|Note/;
const oddTexts = [
  '',
  ' ',
  '\u0000',
  '\ud800',
  '\u{10ffff}',
  '%_\\',
  "' or 1=1 --",
  '?',
  '__proto__',
  '#0',
  '#-1',
  '#999',
  'ﷺ'.repeat(48),
  'İß',
  '👩🏽‍🚀',
  ...[47, 48, 49, 255, 513, 8_192, 60_000].flatMap((length) =>
    ['x', '梯', '\u0323'].map((letter) => letter.repeat(length)),
  ),
];
const oddNumbers = [0, -0, -1, 1_000, 1_001, 2 ** 31 - 1, -(2 ** 31), 2 ** 31, 2 ** 53, 0.5, 1e308, -1e308, 5e-324];
const times = [
  '2026-01-01T00:00:00Z',
  '0001-01-01T00:00:00Z',
  '9999-12-31T23:59:59.999+14:00',
  '2026-02-31T00:00:00Z',
  '1969-12-31T23:59:59-0130',
];
const oddValues: readonly unknown[] = [null, true, [], {}, [[]], { constructor: 1 }, ...oddNumbers, ...oddTexts];
const bodyBytesMax = 4_000_000;
/** How many ids and cursors of answers are remembered, of each type. */
const rememberedMax = 30;

export class RandomOperations {
  readonly #schema: GraphQLSchema;
  readonly #random: Random;
  readonly #roots: readonly (readonly ['query' | 'mutation', readonly Field[]])[];
  /** Ids by their types, and cursors. */
  readonly #seen = new Map<string, string[]>();
  #declared: string[] = [];
  #variables: Record<string, unknown> = {};
  /** How many more values the present operation may have. */
  #left = 0;
  /** How often its values are wrong. With 0, most operations reach the database or the log. */
  #oddness = 0;

  /** `isLeftOut`: root fields that would end the run, such as those that unplug a node. */
  constructor(schema: GraphQLSchema, random: Random, isLeftOut: (field: string) => boolean) {
    this.#schema = schema;
    this.#random = random;
    const fieldsOf = (type: ReturnType<GraphQLSchema['getQueryType']>) =>
      Object.values(type?.getFields() ?? {}).filter(({ name }) => !isLeftOut(name));
    this.#roots = [
      ['query', fieldsOf(schema.getQueryType())],
      ['mutation', fieldsOf(schema.getMutationType())],
    ];
  }

  next(): RandomOperation {
    const [type, fields] = this.#random.pick(this.#roots);
    [this.#declared, this.#variables] = [[], {}];
    this.#left = this.#random.pick([10, 30, 30, 100, 400, 20_000]);
    this.#oddness = this.#random.pick([0, 0, 0.2, 1]);
    const selection = this.#selected(this.#random.pick(fields), 0);
    const head = this.#declared.length === 0 ? '' : `(${this.#declared.join()})`;
    const operation = { query: `${type} ${head} { ${selection} }`, variables: this.#variables };
    // A node closes the connection of a larger request while it is sent.
    return Buffer.byteLength(JSON.stringify(operation)) < bodyBytesMax ? operation : this.next();
  }

  /** Remembers the ids and cursors of an answer, for later operations. */
  learn(answer: string): void {
    for (const [, name, text = ''] of answer.slice(0, 20_000).matchAll(/"(id|cursor|endCursor)\d*":"([\w.-]+)"/g)) {
      const [kind = ''] = name === 'id' ? Buffer.from(text, 'base64url').toString().split(':') : ['cursor'];
      const known = this.#seen.get(kind) ?? [];
      known[known.length < rememberedMax ? known.length : this.#random.below(rememberedMax)] = text;
      this.#seen.set(kind, known);
    }
  }

  #selected(field: Field, depth: number): string {
    const random = this.#random;
    const given = field.args.filter(
      ({ type, name }) => isNonNullType(type) || random.chance(/^(after|since|until)$/.test(name) ? 0.1 : 0.5),
    );
    const args = given.map(({ name, type }) => {
      const variable = `v${this.#declared.length}`;
      this.#declared.push(`$${variable}: ${String(type)}`);
      this.#variables[variable] = this.#value(type, name, getNamedType(field.type).name, 0);
      return `${name}: $${variable}`;
    });
    const head =
      args.length === 0 ? field.name : `${field.name}${this.#declared.length}: ${field.name}(${args.join()})`;
    const named = getNamedType(field.type);
    if (isLeafType(named)) return head;
    const type = isUnionType(named) ? random.pick(this.#schema.getPossibleTypes(named)) : named;
    const fields: readonly Field[] =
      'getFields' in type && !isInputObjectType(type) ? Object.values(type.getFields()) : [];
    const isWanted = (inner: Field): boolean =>
      /^(id|cursor|endCursor)$/.test(inner.name) ||
      ((depth < 4 || isLeafType(getNamedType(inner.type))) && random.chance(2.5 / fields.length));
    const inner = fields.filter(isWanted).map((each) => this.#selected(each, depth + 1));
    return `${head} { __typename ... on ${type.name} { __typename ${inner.join(' ')} } }`;
  }

  /** `name`: of the argument or the field that gets it. `owner`: the name of a type around it. */
  #value(type: GraphQLInputType, name: string, owner: string, depth: number): unknown {
    const random = this.#random;
    this.#left -= 1;
    if (random.chance(this.#oddness * 0.01)) return random.pick(oddValues);
    const inner = isNonNullType(type) ? type.ofType : type;
    if (isListType(inner)) {
      const length = Math.min(
        Math.max(1, this.#left),
        random.pick(random.chance(0.05 + this.#oddness / 4) ? [0, 49, 100, 101, 1_001] : [1, 1, 2, 3]),
      );
      return Array.from({ length }, () => this.#value(inner.ofType, name, owner, depth + 1));
    }
    if (isEnumType(inner)) return random.pick(inner.getValues()).name;
    return isInputObjectType(inner) ? this.#object(inner, owner, depth) : this.#scalar(inner.name, name, owner);
  }

  #object(type: GraphQLInputObjectType, outer: string, depth: number): object {
    const random = this.#random;
    const all = Object.values(type.getFields());
    const count =
      type.isOneOf || type.name.endsWith('Order')
        ? 1
        : this.#left > 0 && depth < 140
          ? random.pick([1, 1, 1, 2, 3])
          : 0;
    const owner = entityName.test(type.name) ? type.name : outer;
    // Conditions may reach four associations far.
    const near = all.filter(
      (field) =>
        depth < 5 ||
        random.chance(0.1) ||
        !/^(User|Status|Note)/.test(getNamedType(field.type).name) ||
        /^(and|or|not)$/.test(field.name),
    );
    const chosen = new Set(random.shuffled(near).slice(0, count));
    const fields = all.filter((field) => isNonNullType(field.type) || chosen.has(field));
    return Object.fromEntries(
      fields.map((field) => [field.name, this.#value(field.type, field.name, owner, depth + 1)]),
    );
  }

  #scalar(scalar: string, name: string, owner: string): unknown {
    const random = this.#random;
    const isOdd = random.chance(0.04 + this.#oddness * 0.15);
    if (scalar === 'ID')
      return this.#opaque(
        /user|author|writer|friend|likedBy|with/i.test(name)
          ? 'User'
          : (entityName.exec(`${name} ${owner}`)?.[0] ?? random.pick(['User', 'Status', 'Note'])),
      );
    if (scalar === 'String' && name === 'after') return this.#opaque('cursor');
    if (scalar === 'String')
      return isOdd
        ? random.pick(oddTexts)
        : random.pick(words) + (/^(slug|handle|idempotencyKey)$/.test(name) ? random.below(1e6) : '');
    if (scalar === 'Int' || scalar === 'Float') return isOdd ? random.pick(oddNumbers) : random.below(30);
    if (scalar === 'LogIndex') return String(random.below(30));
    if (scalar === 'Boolean') return random.chance(0.5);
    if (scalar === 'DateTime') return random.pick(isOdd ? times : times.slice(0, 2));
    return isOdd
      ? random.pick(oddValues)
      : { [random.pick([...words, 'text', 'name', 'rank', '__account'])]: random.pick([...words, ...oddValues]) };
  }

  /** One that an answer had, or a damaged copy of its content. */
  #opaque(kind: string): string {
    const random = this.#random;
    const text = random.pick(this.#seen.get(kind) ?? oddTexts);
    if (!random.chance(0.01 + this.#oddness * 0.1)) return text;
    const content = Buffer.from(text, 'base64url').toString();
    const part = random.pick([...content.matchAll(/\w+/g), { index: 0, 0: content }]);
    const other = random
      .pick([JSON.stringify(random.pick(oddValues)), ...oddNumbers.map(String), ...words])
      .slice(0, 3_000);
    return Buffer.from(content.slice(0, part.index) + other + content.slice(part.index + part[0].length)).toString(
      'base64url',
    );
  }
}
