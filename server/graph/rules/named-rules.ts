/** Finds the rules of `@right` for the clients and functions that ask for a right by its name. */
import type { Declarations } from '../declarations.ts';
import { GraphError } from '../errors.ts';
import type { EntityType } from '../identifiers.ts';
import { entityTypeName } from '../schema-names.ts';
import type { Rule } from './access-rules.ts';

/** Throws GraphError if the type has no such right. */
export function namedRule(declarations: Declarations, type: EntityType, name: string): Rule {
  const byName = declarations.rules?.named?.get(type);
  const rule = byName?.get(name);
  if (rule !== undefined) return rule;
  const known = [...(byName?.keys() ?? [])].join(', ') || 'none';
  const asked = JSON.stringify(name.slice(0, 200));
  throw new GraphError('BAD_INPUT', `${entityTypeName(declarations, type)} has no @right ${asked}. It has: ${known}`);
}

/** The name of each right, with the types that have it. */
export function typesByRight({ rules }: Declarations): ReadonlyMap<string, readonly EntityType[]> {
  const types = new Map<string, readonly EntityType[]>();
  for (const [type, byName] of rules?.named ?? [])
    for (const name of byName.keys()) types.set(name, [...(types.get(name) ?? []), type]);
  return types;
}
