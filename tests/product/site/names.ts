import { fieldOf, type App, type Field } from '../model/app.ts';

/** What `@was` can rename, and to what. No name is a part of another word in a schema or a document. */
export const newNames: ReadonlyMap<string, string> = new Map(
  Object.entries({
    Member: 'Fellow',
    Tool: 'Gear',
    Loan: 'Rent',
    handle: 'login',
    code: 'serial',
    size: 'weight',
    title: 'caption',
    secret: 'salary',
    tally: 'number',
    rank: 'grade',
    MID: 'MEDIUM',
    owner0: 'keeper0',
    parent1: 'above1',
  }),
);

/** Gives everything in a text the name that the schema has for it now. The name of a type also begins those of its queries and fields. */
export function withNewNames({ renamed }: App, text: string): string {
  return renamed.reduce((result, name) => {
    const newName = newNames.get(name) ?? name;
    return result.replaceAll(name, newName).replaceAll(uncapitalized(name), uncapitalized(newName));
  }, text);
}

/** The association type of a field, as requests and answers name it before `withNewNames`. */
export function associationType(app: App, field: Field): string {
  return isStated(app, field) ? field.association : `${field.type}.${field.name}`;
}

/** The same in the database. */
export function storedAssociationType(app: App, field: Field): string {
  if (isStated(app, field) || field.spelling === 'short' || field.inverse === field.name)
    return associationType(app, field);
  return `${associationType(app, fieldOf(app, field.inverse))}.inverse`;
}

function isStated(app: App, { spelling, inverse }: Field): boolean {
  return spelling === undefined || fieldOf(app, inverse).spelling === undefined;
}

/** The name of a built-in type in the schema of this app. */
export function builtInType({ namesakes }: App, type: string): string {
  return namesakes.some(({ name }) => name === type) ? `Instaface${type}` : type;
}

export function uncapitalized(name: string): string {
  return name.charAt(0).toLowerCase() + name.slice(1);
}

export function plural(type: string): string {
  return type === 'Status' ? 'Statuses' : `${type}s`;
}
