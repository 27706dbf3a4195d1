/** Accepts a refused change of the schema as its author would: with the lines that the refusal advises. */
import { compareSchema } from '#server/checks/changes/compare-schema.ts';
import type { SchemaFinding } from '#server/checks/changes/schema-finding.ts';
import { withDatabase } from '#server/checks/changes/database-graph.ts';
import { readNodeSchema } from '#server/node/node-schema.ts';
import type { App } from '../model/app.ts';
import type { Adoption } from '../model/versions.ts';

/** What `check` says of a schema of this app. Throws SchemaError if the grammar refuses it. */
export async function findingsAt(database: string, app: App, schema: string): Promise<readonly SchemaFinding[]> {
  const options = { social: app.isSocial, ...(app.hasAccounts && { accounts: app.hasAccounts }), functions: '' };
  const read = readNodeSchema(options, schema);
  return withDatabase(database, (stored) => compareSchema(read, stored));
}

export type Accepting = 'open' | 'open|abandon';

/** The lines with these directives that the findings advise. */
export function advisedLines(findings: readonly SchemaFinding[], directives: Accepting): string[] {
  const line = new RegExp(`extend schema @(?:${directives})\\((?:[^()"]|"[^"]*")*\\)`, 'g');
  // A new rule for writing loses no data, so the author always accepts the stored values.
  const unchecked = /extend schema @abandon\(data: "[^"]* as unchecked"\)/g;
  return [...new Set(findings.flatMap(({ advice }) => advice.match(line) ?? advice.match(unchecked) ?? []))];
}

/** Each `@was` that the findings advise for a field, by the names in the schema. */
export function advisedRenamings(findings: readonly SchemaFinding[]): Adoption[] {
  const all = findings.flatMap(({ subject, advice }) => {
    const text = advice.replaceAll(/add (@was\(.*?\)) to \w+:/g, `if ${subject} should show them, give it $1`);
    return [...text.matchAll(/if (\w+)\.(\w+) should [\w ]+, [\w ]+ @was\(name: "(\w+)"\)/g)];
  });
  const distinct = new Map(
    all.map(([, type = '', name = '', former = '']) => [`${type} ${name} ${former}`, { type, name, former }]),
  );
  return [...distinct.values()];
}
