import type { Finding } from '#server/graph/schema-change/findings.ts';

/** A finding as `check --json` prints it. */
export interface SchemaFinding extends Omit<Finding, 'remedy' | 'acceptance' | 'renaming'> {
  readonly advice: string;
}

export const refusedChange = 'this change is refused. The data is unchanged, and you can start the former schema again';

export function describeFinding({ code, subject, message, advice }: SchemaFinding): string {
  return `${code} ${subject}: ${message}\n  → ${advice}`;
}
