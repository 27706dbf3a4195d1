import { readNodeSchema } from '#server/node/node-schema.ts';

const { associations } = readNodeSchema().declarations;

/** Maps each association type to its inverse, as declared in the schema. */
export const associationInverses: ReadonlyMap<string, string> = new Map(
  [...associations.values()].flatMap(({ type, inverse }) => (inverse === null ? [] : [[type, inverse]])),
);
