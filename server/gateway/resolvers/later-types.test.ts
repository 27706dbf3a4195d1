import { expect, test } from 'vitest';
import { readDeclarations } from '#server/declarations/read-declarations.ts';
import { modulesOf } from '#server/modules/all-modules.ts';
import { schemaWith, TestGateway } from '../testing/test-gateway.ts';
import { resolversOf } from './all-resolvers.ts';

test('a type may have the name of a built-in one that came later than the app', async () => {
  const gateway = new TestGateway(
    schemaWith(`type Bot @entity(key: "name") { name: String! settings: String }
      type Undeclared @entity { total: Int }`),
  );
  await gateway.data('mutation { createBot(input: { name: "Marvin", settings: "sad" }) { bot { id } } }');
  expect(await gateway.data('{ botEntity(name: "Marvin") { __typename settings } bot { __typename } }')).toEqual({
    botEntity: { __typename: 'Bot', settings: 'sad' },
    bot: null,
  });
  expect(await gateway.data('{ undeclared { __typename entityTypes } }')).toEqual({
    undeclared: { __typename: 'InstafaceUndeclared', entityTypes: [] },
  });
});

test.each(['purgeType', 'purgeProperty', 'undeleteEntities', 'resetPassword', 'takeDownFile', 'discardFile'])(
  'the function of an app answers its own mutation `%s`',
  (name) => {
    const text = `extend type Mutation { ${name}: Commit }`;
    const modules = modulesOf({ accounts: true });
    const { typeDefs } = readDeclarations({ text, functions: true, modules });
    expect(resolversOf(typeDefs, modules)['Mutation']?.[name]?.callsFunction).toBe(true);
  },
);
