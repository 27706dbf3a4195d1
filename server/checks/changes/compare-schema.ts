/** Gives the findings of `judgeChange` the form in which `check` and a refusing node print them. */
import { setImmediate } from 'node:timers/promises';
import type { SchemaDeclarations } from '#server/declarations/read-declarations.ts';
import { SchemaError } from '#server/declarations/schema-errors.ts';
import type { Finding } from '#server/graph/schema-change/findings.ts';
import { judgeChange, type SchemaRefused } from '#server/graph/schema-change/judge-change.ts';
import type { SchemaRecord } from '#server/graph/stored-schema.ts';
import type { StoredValues } from '#server/graph/schema-change/stored-values.ts';
import { verifiedRenamings } from './renamings.ts';
import { SchemaCopy } from './schema-copy.ts';
import { describeFinding, refusedChange, type SchemaFinding } from './schema-finding.ts';

export interface StoredGraph {
  readonly record: SchemaRecord;
  readonly values: StoredValues;
}

type Schema = Pick<SchemaDeclarations, 'declarations' | 'readEdited'>;

export async function compareSchema(schema: Schema, { record, values }: StoredGraph): Promise<SchemaFinding[]> {
  const budget = { nowMs: () => performance.now(), pause: () => setImmediate(), withNotes: true };
  return withAdvice(await judgeChange(schema.declarations, record, values, budget), schema, record);
}

/** The error with which a node ends. */
export function refusalError({ findings, record }: SchemaRefused, schema: Schema): SchemaError {
  return new SchemaError('schema', refusedChange, withAdvice(findings, schema, record).map(describeFinding));
}

function withAdvice(findings: readonly Finding[], schema: Schema, record: SchemaRecord): SchemaFinding[] {
  const change = { declarations: schema.declarations, record, copy: new SchemaCopy(schema, record) };
  return findings.map(({ remedy, acceptance = [], renaming, ...finding }) => {
    const renamings = renaming === undefined ? [] : verifiedRenamings(renaming, change);
    return { ...finding, advice: [renamings.length > 0 ? renamings : remedy, acceptance].flat().join('; ') };
  });
}
