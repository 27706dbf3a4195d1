import { buildSchema, findBreakingChanges } from 'graphql';

/**
 * Compares a schema with its baseline. All three inputs are strings. `accepted` lists the intended breaking changes, one per line; `#` begins
 * a comment.
 */
export function breakingChanges(texts: {
  readonly baseline: string;
  readonly schema: string;
  readonly accepted: string;
}) {
  const changes = findBreakingChanges(buildSchema(texts.baseline), buildSchema(texts.schema));
  const found = new Set(changes.map(({ type, description }) => `${type}: ${description}`));
  const lines = texts.accepted.split('\n').map((line) => line.trim());
  const listed = new Set(lines.filter((line) => line !== '' && !line.startsWith('#')));
  return {
    /** Breaking changes that the list does not accept, one sentence each. */
    refused: [...found.difference(listed)],
    /** Lines of the list that do not name a breaking change, or no longer do. */
    outdated: [...listed.difference(found)],
  };
}
