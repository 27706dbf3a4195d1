import { join, resolve } from 'node:path';
import { readDeclarations } from '#server/declarations/read-declarations.ts';

const { associations } = readDeclarations(join(resolve(import.meta.dirname, '../../..'), 'schema')).declarations;

/** Maps each association type to its inverse, as declared in the schema. */
export const associationInverses: ReadonlyMap<string, string> = new Map(
  [...associations.values()].flatMap(({ type, inverse }) => (inverse === null ? [] : [[type, inverse]])),
);
