// Goal: an editor shows an example for each function, class and constant of the package. Method: read the comment above each declaration.
import { readFileSync } from 'node:fs';
import { expect, test } from 'vitest';

/** The comments of a file's exported values by their names, with those that it exports from other files. */
function exportsOf(file: URL): ReadonlyMap<string, string> {
  const text = readFileSync(file, 'utf8');
  const comments = new Map<string, string>();
  const declarations = /(\/\*\*(?:(?!\*\/).)*\*\/\n)?^export (?:async )?(?:function|class|const) (\w+)/gms;
  for (const [, comment = '', name = ''] of text.matchAll(declarations))
    comments.set(name, comments.get(name) ?? comment);
  for (const [, names = '', from = ''] of text.matchAll(/^export (\*|\{[^}]*\}) from '(.*)'/gm)) {
    const other = from.startsWith('#') ? inProject(from.slice(1)) : new URL(from, file);
    for (const [name, comment] of exportsOf(other))
      if (names === '*' || names.split(/\W+/).includes(name)) comments.set(name, comment);
  }
  return comments;
}

const inProject = (path: string): URL => new URL(`../../${path}`, import.meta.url);

test.each([
  ['server/embedded/library.ts', 'start'],
  ['server/client/client.ts', 'sessionFields'],
  ['server/client/react.ts', 'useLive'],
])('each export of %s has an example, such as %s', (path, known) => {
  const comments = exportsOf(inProject(path));
  expect([...comments.keys()]).toContain(known);
  expect([...comments].filter(([, comment]) => !comment.includes('@example')).map(([name]) => name)).toEqual([]);
});
