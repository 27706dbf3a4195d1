import { expect, test } from 'vitest';
import { checkFitsSettings, readNodeSchema } from './node-schema.ts';

test("an app's own signInWithLink is refused only if people sign in by a link", () => {
  const withMutation = (name: string) =>
    readNodeSchema({ accounts: true, functions: '' }, `extend type Mutation { ${name}: Int @async @visitors }`);
  const [own, databaseUrl] = [withMutation('signInWithLink'), 'sqlite:graph.db'];
  expect(() => checkFitsSettings(own, { databaseUrl, signInByLink: 'all' })).toThrow('needs the name signInWithLink');
  expect(() => checkFitsSettings(own, { databaseUrl })).not.toThrow();
  expect(() => checkFitsSettings(withMutation('other'), { databaseUrl, signInByLink: 'all' })).not.toThrow();
});
