/** An app as plain data. Everything has its first name here, also after `@was` has renamed it. */

export type Value = string | number | null;

export type Operator = 'eq' | 'lt' | 'gte' | 'startsWith' | 'contains';

export type Condition =
  | { readonly kind: 'value'; readonly property: string; readonly operator: Operator; readonly value: Value }
  | { readonly kind: 'id'; readonly tag: string }
  | { readonly kind: 'isMe'; readonly value: boolean }
  | { readonly kind: 'some' | 'none' | 'every' | 'leadsTo'; readonly field: string; readonly to: Condition }
  | { readonly kind: 'unset'; readonly field: string }
  | { readonly kind: 'and' | 'or'; readonly of: readonly Condition[] }
  | { readonly kind: 'not'; readonly of: readonly [Condition] };

/** What one `@access` or `@deny` says about one right. */
export interface Statement {
  readonly paths: readonly string[];
  readonly where?: Condition | undefined;
  /** For a grant to update: what must hold afterwards, in place of the statement. An empty `and` asks for nothing. */
  readonly after?: Condition | undefined;
  /** About the person who acts. */
  readonly caller?: Condition | undefined;
  readonly isDenial?: boolean;
  /** What its only path means, if that is like `mayRead(loanParent)`. */
  readonly inherits?: Inheritance | undefined;
  /** What `and` joins to each of its paths. Each of these has one path, and no conditions. */
  readonly and?: readonly Statement[] | undefined;
}

export interface Inheritance {
  readonly right: Exclude<Right, 'create'> | NamedRight;
  readonly path: string;
  /** The type at the end of the path. It may be abstract. */
  readonly type: string;
  /** A named right states it. */
  readonly isInNamedRight?: boolean;
  /** A denial states it, or a named right that a denial uses. */
  readonly isInDenial?: boolean;
}

/** The statements about one right. Undefined if the schema states nothing. */
export type Rule = readonly Statement[] | undefined;

export interface Property {
  readonly name: string;
  readonly kind: 'String' | 'Int' | 'Float' | 'DateTime' | 'Shade' | 'Picture';
  readonly isBuiltIn?: boolean;
  readonly isRequired?: boolean;
  /** If it is required, `@constraint` says so and not a `!`. */
  readonly isNullable?: boolean;
  readonly isUnique?: boolean;
  /** The interface declares it. `repeated`: the type names it again, without its rules. */
  readonly inherited?: 'silently' | 'repeated';
  readonly isIndexed?: boolean;
  readonly isSearched?: boolean;
  readonly searchWeight?: number | undefined;
  readonly maxLength?: number;
  readonly max?: number | undefined;
  readonly default?: Value | undefined;
  readonly read?: Rule;
  readonly write?: Rule;
  /** All but counts are about `size`. */
  readonly computed?: {
    readonly by: 'count' | 'sum' | 'avg' | 'min' | 'max';
    readonly list: string;
    readonly where?: Condition | undefined;
  };
}

/** One end of an association. No two fields of an app have the same name. `type` and `to` may be abstract types. */
export interface Field {
  readonly type: string;
  readonly name: string;
  readonly to: string;
  /** The name that the long form states. */
  readonly association: string;
  /** How the schema writes it, if not with `type`: `short` without any name, `of` with the field at the other end. */
  readonly spelling?: 'short' | 'of' | undefined;
  /** The name of the field at the other end. For a symmetric association, it is its own. */
  readonly inverse: string;
  readonly isBuiltIn?: boolean;
  /** The schema has no field at this end. */
  readonly isUndeclared?: boolean;
  /** The association has no inverse. It stays when its end is deleted. Only rules and paths read it. */
  readonly isOneWay?: boolean;
  readonly isSingle?: boolean;
  readonly isRequired?: boolean;
  /** If it is required, `@constraint` says so and not a `!`. */
  readonly isNullable?: boolean;
  /** The association has the property `rank`. */
  readonly hasRank?: boolean;
  readonly onDelete?: 'CASCADE' | 'DETACH' | 'RESTRICT' | undefined;
  /** At most one of the two ends has it. */
  readonly read?: Rule;
  readonly add?: Rule;
  readonly remove?: Rule;
}

/** A list along paths. No association has its name. */
export interface Through {
  readonly type: string;
  readonly name: string;
  /** `Entity`, if the paths end at several types. */
  readonly to: string;
  readonly paths: readonly string[];
  readonly except: readonly string[];
  readonly isBuiltIn?: boolean;
  readonly repeats: boolean;
  readonly read?: Rule;
}

export type Right = 'read' | 'create' | 'update' | 'delete';

/** In an app with named rights, each type has all of these. */
export const namedRights = ['staff', 'guest'] as const;
export type NamedRight = (typeof namedRights)[number];
export const isNamedRight = (right: string): right is NamedRight => namedRights.some((each) => each === right);

export interface EntityType {
  readonly name: string;
  readonly isBuiltIn?: boolean;
  readonly key?: string | undefined;
  /** Properties and required associations that are unique together. */
  readonly combination?: { readonly properties: readonly string[]; readonly fields: readonly string[] } | undefined;
  readonly properties: readonly Property[];
  readonly rules: { readonly [Each in Right | 'write']?: Rule };
  readonly named?: { readonly [Each in NamedRight]?: Rule } | undefined;
  /** A function of the type refuses the size `refusedSize`, and more than `lengthMax` entities in the list `counted`. At some sizes it writes (`triggers.ts`). */
  readonly guard?: { readonly counted: string | undefined } | undefined;
}

export interface AbstractType {
  readonly name: string;
  readonly kind: 'interface' | 'union';
  readonly members: readonly string[];
}

export interface App {
  readonly isSocial: boolean;
  readonly hasAccounts: boolean;
  /** Whether the app has a `@subject`. Without one, everybody is an operator. */
  readonly hasRules: boolean;
  /** Some rights to its types have no grant. */
  readonly forgetsGrants: boolean;
  /** Its rules may have `isMe`, steps with conditions and long paths, and inherit anything through a list. */
  readonly hasRoles: boolean;
  /** Loans are the memberships of people in tools. */
  readonly hasMemberships?: boolean;
  /** Who may call the function `callUnderRule`. */
  readonly call?: Rule;
  /** The type of the people. Its key is `handle`. */
  readonly person: string;
  readonly types: readonly EntityType[];
  readonly abstractTypes: readonly AbstractType[];
  readonly fields: readonly Field[];
  readonly throughs: readonly Through[];
  readonly renamed: readonly string[];
  /** What its changes have given up with `@abandon`. */
  readonly abandoned?: readonly string[];
  /** Further types, which have the names of built-in ones. Their entities exist only during one step. */
  readonly namesakes: readonly { readonly name: string; readonly kind: 'entity' | 'type' | 'input' | 'enum' }[];
}

export const shades = ['LOW', 'MID', 'HIGH'];
/** The property for long texts. It is written, read and renamed together with `title`. */
export const longText = 'titleStory';
export const refusedSize = 7;
/** While an entity has this size, its guard refuses that it is deleted, or that its list `counted` gets shorter. */
export const keptSize = -77;
export const lengthMax = 4;

export const typeOf = (app: App, name: string): EntityType =>
  abstractOf(app, name) ? { name, properties: [], rules: {} } : named(app.types, name);
export const fieldOf = (app: App, name: string): Field => named(app.fields, name);
export const propertyOf = (app: App, type: string, name: string): Property => named(typeOf(app, type).properties, name);

export const abstractOf = (app: App, name: string): AbstractType | undefined =>
  app.abstractTypes.find((each) => each.name === name);

/** Whether `type` is the wanted type, or one of its members. */
export function isOf(app: App, type: string, wanted: string): boolean {
  return type === wanted || abstractOf(app, wanted)?.members.includes(type) === true;
}

export function hasSecret(app: App, type: string): boolean {
  return typeOf(app, type).properties.some(({ name }) => name === 'secret');
}

/** The properties that are drawn by themselves. */
export function drawnPropertiesOf(app: App, type: string): readonly Property[] {
  return typeOf(app, type).properties.filter(({ name }) => name !== longText);
}

export const throughOf = (app: App, name: string): Through | undefined =>
  app.throughs.find((each) => each.name === name);

/** The grants and denials of `write` add to those of a right to change. */
export function ruleOf(app: App, type: string, right: Right | NamedRight): readonly Statement[] {
  const { rules, named: rights, isBuiltIn } = typeOf(app, type);
  if (isNamedRight(right)) return [...(rights?.[right] ?? []), { paths: [] }];
  const { [right]: own = [], write = [] } = rules;
  const stated = [...own, ...(right === 'read' ? [] : write)];
  // A grant to nobody takes the place of the default. The rules that come with accounts let everybody read.
  return app.hasRules && !(isBuiltIn && app.hasAccounts) ? [...stated, { paths: [] }] : stated;
}

/** The named rights that a type has. */
export const namedRightsOf = (app: App, type: string): readonly NamedRight[] =>
  typeOf(app, type).named ? namedRights : [];

/** The statement itself, and those that `and` joins to it. They deny if it does. */
export function partsOfStatement(statement: Statement): readonly Statement[] {
  const { and = [], isDenial = false } = statement;
  return [statement, ...and.map((part) => ({ ...part, isDenial }))];
}

/** A denial wins over every grant. The default counts if there is no grant. */
export function permits(rule: Rule, applies: (statement: Statement) => boolean, byDefault: boolean): boolean {
  const { denials = [], grants } = Object.groupBy(rule ?? [], ({ isDenial }) => (isDenial ? 'denials' : 'grants'));
  return !denials.some(applies) && (grants?.some(applies) ?? byDefault);
}

export function fieldsOf(app: App, type: string): readonly Field[] {
  if (abstractOf(app, type)?.kind === 'union') return [];
  return app.fields.filter((field) => isOf(app, type, field.type) && field.isUndeclared !== true);
}

/** The fields that queries ask for. */
export function readFieldsOf(app: App, type: string): readonly Field[] {
  return fieldsOf(app, type).filter(({ isOneWay }) => !isOneWay);
}

function named<Item extends { readonly name: string }>(items: readonly Item[], name: string): Item {
  const found = items.find((item) => item.name === name);
  if (found === undefined) throw new Error(`the app has no ${name}`);
  return found;
}
