import type { DocumentNode } from 'graphql';
import { parseSchema, type SchemaOptions } from '../read-schema.ts';

/** The schema as clients see it, without further checks. Throws an error with the file and line of every syntax error. */
export function readSchema(options: SchemaOptions = {}): DocumentNode {
  const { document, errors } = parseSchema(options);
  if (errors.length > 0) throw new AggregateError(errors, errors.map(String).join('\n\n'));
  return document;
}
