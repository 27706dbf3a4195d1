import type { App } from '../model/app.ts';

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
