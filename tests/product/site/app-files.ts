import { copyFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { withIntentions } from '#tests/support/intentions.ts';
import { fieldOf, fieldsOf, typeOf, keptSize, lengthMax, refusedSize, shades } from '../model/app.ts';
import type {
  AbstractType,
  App,
  Condition,
  EntityType,
  Field,
  Property,
  Rule,
  Statement,
  Through,
} from '../model/app.ts';
import { filterOf, literal } from './documents.ts';
import { writingSizes } from '../model/triggers.ts';
import { builtInType, withNewNames } from './names.ts';

/** Writes the schema and the functions of an app, as its author would. `schema`: the text, if the author has edited it. */
export function writeApp(folder: string, app: App, schema = schemaOf(app)): void {
  writeFileSync(join(folder, 'instaface.graphql'), accepted(app, schema));
  copyFileSync(join(import.meta.dirname, 'functions.mjs'), join(folder, 'functions.mjs'));
  const migrations = `export const migrations = { visit: '${app.types[0]?.name}' };`;
  const triggers = `export const triggers = ${JSON.stringify({ Mark: { create: true, update: watchedOfMarks(app), delete: true } })};`;
  const functions = ["export * from './functions.mjs';", migrations, triggers, ...app.types.flatMap(guardOf)];
  writeFileSync(join(folder, 'instaface.functions.mjs'), withNewNames(app, functions.join('\n')));
}

/** Random rules have escalations, and the model decides them like any other rule. */
export function accepted({ hasAccounts, isSocial }: App, schema: string): string {
  return withIntentions(schema, { ...(hasAccounts && { accounts: true }), social: isSocial, functions: '' });
}

/** The fields that the trigger of marks names. They follow from the drawn app, so that no draw shifts. */
export function watchedOfMarks({ types }: App): readonly string[] {
  return types.length % 2 === 0 ? ['text'] : ['text', 'next'];
}

/** The limit of a person's badge: that of a small picture, or of a large one. It follows from the drawn app too. */
export function badgeBytesMax({ fields }: App): number {
  return (fields.length % 4 < 2 ? 20_000 : 350_000) + fields.length;
}

export function schemaOf(app: App): string {
  const values = shades.map((name) => declared(app, name, name));
  const standing = app.fields.some(({ hasRank }) => hasRank)
    ? `type Standing { ${declared(app, 'rank', 'rank: Int')} }`
    : '';
  return [
    ...app.types.map((type) => typeText(app, type)),
    ...app.abstractTypes.map((type) => abstractText(app, type)),
    `enum Shade { ${values.join(' ')} }`,
    standing,
    withNewNames(app, `extend type ${app.person} { portrait: ${builtInType(app, 'PrivatePicture')} }`),
    withNewNames(
      app,
      `extend type ${app.person} { badge: ${builtInType(app, 'PrivatePicture')} @constraint(maxBytes: ${badgeBytesMax(app)}) }`,
    ),
    withNewNames(
      app,
      `extend type ${app.person} { attachment: ${builtInType(app, 'PrivateFile')} @constraint(types: [".gpx"]) }`,
    ),
    ...app.namesakes.map((each) => namesakeText(app, each)),
    fixedPart(app.hasRules ? forAll : ''),
    ...(app.abandoned ?? []).map((data) => `extend schema @abandon(data: "${data}")`),
    withNewNames(
      app,
      `extend type Mutation { callUnderRule(calls: JSON!): Boolean${access({ call: app.call })}${app.hasRules && !hasGrant(app.call) ? forAll : ''} }`,
    ),
    ...(app.hasRules ? openTypes(app) : []),
  ].join('\n');
}

const forAll = ' @access(call: ["everybody"])';

function hasGrant(rule: Rule): boolean {
  return rule?.some(({ isDenial }) => !isDenial) === true;
}

/** A `Mark` tells a subscriber that it has got all earlier commits. The mutations are those of `functions.mjs`. */
const fixedPart = (
  rule: string,
): string => `type Mark @entity { text: String, next: [Mark!]! @association(type: "marks") }
extend type Query { relayLive(request: JSON!, asOperator: Boolean!): JSON @async(live: true) @visitors }
type Counted { count: Int!, entities: [Entity!]! }
extend type Mutation {
  callForValue(calls: JSON!): Counted!${rule}
  relay(request: JSON!, asOperator: Boolean!): Boolean! @async${rule}
  callForNothing(calls: JSON!): Boolean${rule}
  callForOne(calls: JSON!): Entity${rule}
  callForRequired(calls: JSON!): Entity!${rule}
  callForList(calls: JSON!): [Entity!]!${rule}
  callForVisitors(calls: JSON!, caller: String): [Entity!]! @visitors
  makeMistake(calls: JSON!, mistake: String!): Boolean${rule}
  describe(query: String!, id: ID!, fields: [String!]!, calls: JSON!, asOperator: Boolean!): Boolean @visitors
  answer(calls: JSON!, questions: JSON!): Boolean @visitors
  orderJobs(jobs: JSON!): Boolean${rule}
  changeJobs(changes: JSON!, refuses: Boolean!): Boolean${rule}
}`;

/** The types that the model does not know stay open. */
function openTypes({ namesakes }: App): string[] {
  const open = ['Mark', ...namesakes.filter(({ kind }) => kind === 'entity').map(({ name }) => name)];
  return open.map((name) => `extend type ${name} @access(read: ["everybody"], write: ["everybody"])`);
}

function namesakeText(app: App, { name, kind }: App['namesakes'][number]): string {
  if (kind === 'entity') return `type ${name} @entity { logo: ${builtInType(app, 'Picture')} }`;
  return `${kind} ${name} { ${kind === 'enum' ? 'OWN' : 'own: Int'} }`;
}

function guardOf({ guard, name }: EntityType): string[] {
  if (guard === undefined) return [];
  const refusal = (field: string, test: string): string =>
    `if (now?.${field} ${test}) throw Object.assign(new Error('refused'), { field: '${field}' });`;
  const ofLength = guard.counted === undefined ? '' : refusal('tally', `> ${lengthMax}`);
  const ofKept = `if (before?.size === ${keptSize} && (now === null${guard.counted === undefined ? '' : ' || now.tally < before.tally'})) throw new Error('kept');`;
  const { restless, spreading, vanishing, watching } = writingSizes;
  const listed = guard.counted === undefined ? '[]' : `now.${guard.counted}.first(100).filter((end) => 'size' in end)`;
  const isShorter =
    guard.counted === undefined ? 'false' : `now.${guard.counted}.count < before.${guard.counted}.count`;
  const writes = `const set = (entity, to) => operator['update' + entity.__typename]({ id: entity, size: to });
  if (now?.size === ${spreading}) for (const entity of [now, ...${listed}]) set(entity, 1);
  if (now?.size === ${watching} && ${isShorter}) set(now, ${spreading});
  if (now?.size === ${vanishing}) operator['delete' + now.__typename]({ id: now });
  if (now?.size === ${restless} || now?.size === ${restless - 1}) set(now, ${2 * restless - 1} - now.size);`;
  const refusals = `${ofKept} ${refusal('size', `=== ${refusedSize}`)} ${ofLength}`;
  return [`export function ${name}(now, before, { operator }) {\n  ${refusals}\n  ${writes}\n}`];
}

/** A declaration with today's names, and with `@was` if `name` is no longer one of them. */
function declared(app: App, name: string, text: string): string {
  return withNewNames(app, text) + (withNewNames(app, name) === name ? '' : ` @was(name: "${name}")`);
}

function abstractText(app: App, { name, kind, members }: AbstractType): string {
  if (kind === 'union') return withNewNames(app, `union ${name} = ${members.join(' | ')}`);
  const properties = typeOf(app, members[0] ?? '').properties.filter(({ inherited }) => inherited);
  return `interface ${name} {\n  ${linesOf(app, properties, fieldsOf(app, name)).join('\n  ')}\n}`;
}

function linesOf(app: App, properties: readonly Property[], fields: readonly Field[]): string[] {
  return [
    ...properties.map((each) => declared(app, each.name, propertyText(app, each))),
    ...fields.map((field) => declared(app, nameWithWas(field), fieldText(app, field))),
  ];
}

function typeText(app: App, { name, isBuiltIn, key, combination, properties, rules, named = {} }: EntityType): string {
  const hasOwnRules = app.hasRules && !(isBuiltIn && app.hasAccounts);
  const parent = app.abstractTypes.find(({ kind, members }) => kind === 'interface' && members.includes(name));
  const implementing = parent ? ` implements ${parent.name}` : '';
  const head = [
    isBuiltIn
      ? `extend type ${name}`
      : `type ${name}${implementing} @entity${key === undefined ? '' : `(key: "${key}")`}`,
    combination ? ` @unique(fields: ${literal([...combination.fields, ...combination.properties])})` : '',
    hasOwnRules && name === app.person ? ' @subject' : '',
    hasOwnRules ? access(withoutNarrowing(rules)) : '',
    ...Object.entries(named).map(([right, rule]) => namedRightText(right, rule)),
    ...fieldsOf(app, name).map((field) =>
      hasOwnRules && field.isBuiltIn ? access({ read: field.read }, field.name) : '',
    ),
  ];
  const ownFields = fieldsOf(app, name).filter((field) => !field.isBuiltIn && field.type !== parent?.name);
  const ownProperties = properties
    .filter((each) => !each.isBuiltIn && each.inherited !== 'silently')
    .map((each) => (each.inherited ? { ...each, read: undefined } : each));
  const lines = [
    ...linesOf(app, ownProperties, ownFields),
    ...app.throughs
      .filter(({ type, isBuiltIn: isGiven }) => type === name && !isGiven)
      .map((list) => withNewNames(app, throughText(app, list))),
  ];
  return `${declared(app, name, head.join(''))} {\n  ${lines.join('\n  ')}\n}`;
}

/** A grant beside `write` that names nobody new is an error. Where that may be so, `write` becomes the three rights. */
function withoutNarrowing(rules: EntityType['rules']): EntityType['rules'] {
  const { write = [], create = [], update = [], delete: deletion = [], read } = rules;
  const grantedBy = (rule: readonly Statement[]) => rule.flatMap(({ isDenial, paths }) => (isDenial ? [] : paths));
  const wide = grantedBy(write);
  const coversAll = wide.includes('everybody') || wide.includes('signedIn');
  const mayNarrow = (rule: readonly Statement[]): boolean =>
    rule.some(
      ({ isDenial, paths }) =>
        !isDenial && (coversAll || paths.length === 0 || paths.some((path) => wide.includes(path))),
    );
  if (![create, update, deletion].some(mayNarrow)) return rules;
  return { read, create: [...write, ...create], update: [...write, ...update], delete: [...write, ...deletion] };
}

function propertyText(app: App, property: Property): string {
  const { name, kind, computed, max, maxLength, read, write, default: fallback } = property;
  const source = computed && `${computed.by}: "${computed.list}${computed.by === 'count' ? '' : '.size'}"`;
  return [
    `${name}: ${builtInType(app, kind)}${property.isRequired && !property.isNullable ? '!' : ''}`,
    property.isUnique ? ' @unique' : '',
    property.isIndexed ? ' @index' : '',
    property.isSearched ? ' @search' : '',
    property.searchWeight ? `(weight: ${property.searchWeight})` : '',
    constraintText(property, { max, maxLength }),
    fallback === undefined ? '' : ` @default(value: ${fallback})`,
    source === undefined ? '' : ` @computed(${source}, ${argument('where', computed?.where)}includeHidden: true)`,
    access({ read, write }),
  ].join('');
}

function constraintText(
  { isRequired, isNullable }: Property | Field,
  limits: Readonly<Record<string, number | undefined>> = {},
): string {
  const stated = Object.entries({ ...limits, required: (isRequired && isNullable) || undefined }).flatMap(
    ([name, value]) => (value === undefined ? [] : `${name}: ${value}`),
  );
  return stated.length === 0 ? '' : ` @constraint(${stated.join(', ')})`;
}

/** The name that `@was` states if it has changed. Nothing is stored under that of a field with `of`, unless it is symmetric. */
function nameWithWas({ name, association, inverse, spelling }: Field): string {
  if (spelling === undefined) return association;
  return spelling === 'short' || inverse === name ? name : '';
}

function fieldText(app: App, field: Field): string {
  const { name, to, association, inverse, spelling, isSingle, isRequired, onDelete, read, add, remove } = field;
  const type = isSingle ? `${to}${isRequired && !field.isNullable ? '!' : ''}` : `[${to}!]!`;
  const back = field.isOneWay ? '' : `, inverse: "${fieldOf(app, inverse).association}"`;
  const stated = [
    spelling === undefined ? `type: "${association}"${back}` : spelling === 'of' ? `of: "${inverse}"` : [],
    field.hasRank ? 'properties: "Standing"' : [],
    onDelete ? `onDelete: ${onDelete}` : [],
  ].flat();
  return `${name}: ${type}${stated.length === 0 ? '' : ` @association(${stated.join(', ')})`}${constraintText(field)}${access({ read, add, remove })}`;
}

function throughText(app: App, { name, to, paths, except, repeats, read }: Through): string {
  // What `except` leaves out may tell of hidden associations.
  const isOpen = app.hasRules && except.length > 0 && !hasGrant(read);
  const more = `${except.length === 0 ? '' : `, except: ${literal(except)}`}${repeats ? ', repeats: true' : ''}`;
  return `${name}: [${to}!]! @through(paths: ${literal(paths)}${more})${access({ read })}${isOpen ? ' @access(read: ["everybody"])' : ''}`;
}

/** Each statement has a directive of its own. */
function namedRightText(name: string, rule: Rule = [{ paths: [] }]): string {
  const texts = rule.map(
    (each) =>
      ` @right(name: "${name}", ${argument('where', each.where)}${argument('caller', each.caller)}who: ${literal(textsOf(each))})`,
  );
  return texts.join('');
}

function textsOf({ paths, and = [] }: Statement): string[] {
  return paths.map((path) => [path, ...and.flatMap((part) => part.paths)].join(' and '));
}

function argument(name: string, value?: Condition): string {
  return value ? `${name}: ${literal(filterOf(value))}, ` : '';
}

/** Statements with the same condition share a directive. `field`: they stand at a type, and are about this field of it. */
function access(rules: Readonly<Record<string, Rule>>, field?: string): string {
  const statements = Object.entries(rules).flatMap(([right, rule = []]) => rule.map((each) => ({ ...each, right })));
  const about = field === undefined ? '' : `field: "${field}", `;
  const afterOf = (after?: Condition) =>
    after?.kind === 'and' && after.of.length === 0 ? 'after: {}, ' : argument('after', after);
  const directives = Map.groupBy(
    statements,
    ({ isDenial, where, after, caller }) =>
      ` @${isDenial ? 'deny' : 'access'}(${about}${argument('where', where)}${afterOf(after)}${argument('caller', caller)}`,
  );
  const texts = [...directives].map(([beginning, shared]) => {
    const rights = [...Map.groupBy(shared, ({ right }) => right)];
    const stated = rights.map(([right, all]) => `${right}: ${literal([...new Set(all.flatMap(textsOf))])}`);
    return `${beginning}${stated.join(', ')})`;
  });
  return texts.join('');
}
