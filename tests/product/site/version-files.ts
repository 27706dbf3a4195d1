/** Writes the schema of a version, with its new names. */
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { fieldOf } from '../model/app.ts';
import type { Version } from '../model/versions.ts';
import { schemaOf, writeApp } from './app-files.ts';

const suffix = 'Anew';

export function schemaOfVersion(version: Version): string {
  const { app, renamings } = version;
  let text = schemaOf(app);
  for (const name of Object.keys(renamings).filter((each) => renamings[each] === 'with @was')) {
    const was = ` @was(name: "«${name}»")`;
    const field = app.fields.find((each) => each.name === name);
    // Only a name under which something is stored has `@was`.
    if (field && field.spelling !== 'short' && !(field.spelling === 'of' && field.inverse === name)) continue;
    text = text
      .replaceAll(new RegExp(`^  (${name}:|.*@association\\(type: "${name}").*$`, 'gm'), `$&${was}`)
      .replace(new RegExp(`^type ${name} .*(?= \\{$)`, 'm'), `$&${was}`)
      .replace(new RegExp(`^enum Shade .*(?<!«)\\b${name}\\b`, 'm'), `$&${was}`);
  }
  return withRenamings(version, text).replaceAll(/[«»]/g, '');
}

/** `schema`: the text of the version, with the edits that were advised. */
export function writeVersion(folder: string, version: Version, schema: string): void {
  writeApp(folder, version.app, schema);
  const functions = join(folder, 'instaface.functions.mjs');
  writeFileSync(functions, withRenamings(version, readFileSync(functions, 'utf8')));
}

/** Gives everything in a message the name that the model has for it. */
export function withoutRenamings(text: string): string {
  return text.replaceAll(suffix, '');
}

/** A former name in `@was` changes too, unless it stands in «». */
function withRenamings({ app, renamings }: Version, text: string): string {
  // An association that keeps the name of its inverse would still show its entries from that end.
  const inverses = app.fields
    .filter(({ association }) => renamings[association] === 'without @was')
    .map(({ inverse }) => fieldOf(app, inverse).association);
  const names = new Set([...Object.keys(renamings).filter((name) => renamings[name]), ...inverses]);
  return text.replaceAll(/(?<!«)\b\w+/g, (word) => (names.has(word) ? word + suffix : word));
}
