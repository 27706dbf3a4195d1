import type { SchemaDeclarations } from '#server/declarations/read-declarations.ts';
import { withEscalations } from '../check-escalations.ts';

/** The schema, with its refusals among its `warnings`. */
export function withAllFindings<Schema extends SchemaDeclarations>(schema: Schema) {
  const checked = withEscalations(schema);
  return { ...checked, warnings: [...checked.warnings, ...checked.refusals] };
}
