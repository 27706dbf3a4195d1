// Goal: only the app's own errors refuse with their text. Those of packages and of Node stay in the log, by every route.
import { mkdirSync, symlinkSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { startPatiently } from '#server/embedded/testing/start-patiently.ts';
import { change, newFolder } from './app-with-functions.ts';

const files = {
  'graph/instaface.graphql': `extend schema @noSocial
    type Note @entity @access(read: ["everybody"]) { how: String! }
    extend type Mutation {
      inCommit(how: String!): Boolean @access(call: ["everybody"])
      waiting(how: String!): Boolean @async @access(call: ["everybody"])
    }`,
  'graph/instaface.functions.mjs': `import { readFileSync } from 'node:fs';
    import * as mailer from 'mailer';
    import { refuse } from './refusals (old).mjs';
    import { refuse as byAlias } from '#refusals';
    const ways = {
      own: () => { throw new Error('no'); },
      imported: () => refuse(),
      aliased: () => byAlias(),
      inCallback: () => mailer.each(() => { throw new Error('no'); }),
      plain: () => mailer.send(''),
      forged: () => mailer.send('\\n    at own (' + import.meta.url + ':6:20)\\n'),
      trimmed: () => mailer.check(),
      ofNode: () => readFileSync('key-4711'),
    };
    export const inCommit = ({ how }) => ways[how]();
    export const waiting = async ({ how }) => ways[how]();
    export const Note = ({ how }) => ways[how]();`,
  'graph/refusals (old).mjs': "export function refuse() { throw Error('no'); }",
  'aliased.mjs': "export function refuse() { throw new Error('no'); }",
  'package.json': '{ "imports": { "#refusals": "./aliased.mjs" } }',
  'node_modules/mailer/index.js': `
    exports.send = (to) => { throw new Error('key-4711 cannot send to ' + to); };
    exports.each = (act) => act();
    exports.check = function check() {
      const error = new Error('key-4711 is wrong');
      Error.captureStackTrace(error, check);
      throw error;
    };`,
};

test('a function, an async field and a trigger refuse only with an Error of the app, also behind a link', async () => {
  const [folder, link, lines] = [newFolder(), join(newFolder(), 'current'), new Array<string>()];
  for (const [name, text] of Object.entries(files)) {
    mkdirSync(dirname(join(folder, name)), { recursive: true });
    writeFileSync(join(folder, name), text);
  }
  symlinkSync(folder, link, 'junction');
  const log = (line: string): void => void lines.push(line);
  const graph = await startPatiently({ schema: join(link, 'graph', 'instaface.graphql'), memory: true, log });
  onTestFinished(() => graph.stop());
  for (const field of [
    'inCommit(how: $how)',
    'waiting(how: $how)',
    'createNote(input: { how: $how }) { __typename }',
  ]) {
    const errorOf = async (how: string) =>
      (await graph.execute(`mutation ($how: String!) { ${field} }`, { how })).errors?.[0];
    for (const how of ['own', 'imported', 'aliased', 'inCallback'])
      await expect(change(graph, `($how: String!) { ${field} }`, { how }), `${field} ${how}`).rejects.toMatchObject({
        code: 'REFUSED',
        message: 'no',
      });
    for (const how of ['plain', 'forged', 'trimmed', 'ofNode']) {
      const error = await errorOf(how);
      expect(error?.extensions, `${field} ${how}`).toMatchObject({
        code: 'FUNCTION_FAILED',
        errorId: expect.any(String),
      });
      expect(JSON.stringify(error)).not.toContain('key-4711');
      expect(lines.find((line) => line.includes(String(error?.extensions['errorId'])))).toContain('key-4711');
    }
  }
});
