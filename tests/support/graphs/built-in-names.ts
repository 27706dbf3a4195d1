/** The names of the built-in schema with all modules. They are read from it, so that tests include future ones. */
import { isTypeDefinitionNode } from 'graphql';
import { readDeclarations } from '#server/declarations/read-declarations.ts';
import { parseSchema } from '#server/declarations/read-schema.ts';
import { modulesOf } from '#server/modules/all-modules.ts';

const everything = { modules: modulesOf({ accounts: true }), functions: true };
export const builtIn = readDeclarations(everything);

const names = builtIn.typeDefs.definitions.filter(isTypeDefinitionNode).map(({ name }) => name.value);
const { errors } = parseSchema({ ...everything, text: names.map((name) => `enum ${name} { A }`).join('\n') });

/** They are generated, but the social graph's file names them. */
const connections = new Set(['UserConnection', 'UserEdge', 'StatusConnection', 'StatusEdge']);

/** The names that an app cannot give to its own types. */
export const reservedTypes = names.filter(
  (name) => connections.has(name) || errors.some(({ message }) => message.startsWith(`${name} is `)),
);

/** The names that it can. */
export const freeTypes = names.filter((name) => !reservedTypes.includes(name));
