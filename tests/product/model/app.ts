/** An app as plain data. Everything has its first name here, also after `@was` has renamed it. */

export type Value = string | number | null;

/** The paths of a rule, as the schema writes them. Undefined: the schema states none. */
export type Rule = readonly string[] | undefined;

export interface Property {
  readonly name: string;
  readonly kind: 'String' | 'Int' | 'Float' | 'DateTime' | 'Shade' | 'Picture';
  readonly isBuiltIn?: boolean;
  readonly isRequired?: boolean;
  readonly isUnique?: boolean;
  readonly isIndexed?: boolean;
  readonly isSearched?: boolean;
  readonly max?: number | undefined;
  readonly default?: Value | undefined;
  readonly read?: Rule;
  /** Sums and averages are those of `size`. */
  readonly computed?: { readonly by: 'count' | 'sum' | 'avg'; readonly list: string };
}

/** One end of an association. No two fields of an app have the same name. */
export interface Field {
  readonly type: string;
  readonly name: string;
  readonly to: string;
  readonly association: string;
  /** The name of the field at the other end. */
  readonly inverse: string;
  readonly isBuiltIn?: boolean;
  /** The schema has no field at this end. */
  readonly isUndeclared?: boolean;
  readonly isSingle?: boolean;
  readonly isRequired?: boolean;
  /** The association has the property `rank`. */
  readonly hasRank?: boolean;
  readonly onDelete?: 'CASCADE' | 'DETACH' | 'RESTRICT';
  readonly add?: Rule;
  readonly remove?: Rule;
}

export interface EntityType {
  readonly name: string;
  readonly isBuiltIn?: boolean;
  readonly key?: string | undefined;
  readonly properties: readonly Property[];
  readonly rules: { readonly [Right in 'read' | 'create' | 'update' | 'delete']?: Rule };
  /** A function of the type refuses the size `refusedSize`, and more than `lengthMax` entities in the list `counted`. */
  readonly guard?: { readonly counted: string | undefined } | undefined;
}

export interface App {
  readonly isSocial: boolean;
  readonly hasAccounts: boolean;
  /** False: there is no `@subject`, and everybody is an operator. */
  readonly hasRules: boolean;
  /** The type of the people. Its key is `handle`. */
  readonly person: string;
  readonly types: readonly EntityType[];
  readonly fields: readonly Field[];
  readonly renamed: readonly string[];
}

export const shades = ['LOW', 'MID', 'HIGH'];
export const refusedSize = 7;
export const lengthMax = 4;

export const typeOf = (app: App, name: string): EntityType => named(app.types, name);
export const fieldOf = (app: App, name: string): Field => named(app.fields, name);
export const propertyOf = (app: App, type: string, name: string): Property => named(typeOf(app, type).properties, name);

export function fieldsOf(app: App, type: string): readonly Field[] {
  return app.fields.filter((field) => field.type === type && field.isUndeclared !== true);
}

function named<Item extends { readonly name: string }>(items: readonly Item[], name: string): Item {
  const found = items.find((item) => item.name === name);
  if (found === undefined) throw new Error(`the app has no ${name}`);
  return found;
}
