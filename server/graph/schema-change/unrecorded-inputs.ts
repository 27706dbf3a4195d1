/**
 * For stored data of 0.7.0, whose record does not say what the rules have read. It does list all association types and
 * defaults, any of which may have been an input. Only what it provably lacks counts as new, so the schema that has
 * written it always starts.
 */
import { typesIn } from '../declarations.ts';
import { isDerivedName } from '../derived-names.ts';
import type { StoredSchema } from '../stored-schema.ts';
import type { RuleInput } from './rule-inputs.ts';

export function unrecordedInputs({ associations, defaults }: Pick<StoredSchema, 'associations' | 'defaults'>) {
  const inputs: RuleInput[] = [];
  for (const [association, { fromType, toType, single, inverses }] of associations) {
    const form = { toType, single, inverse: inverses.at(-1) ?? null, field: null, onDelete: null };
    for (const type of typesIn(fromType)) inputs.push({ type, association, property: null, ...form, rules: [] });
  }
  for (const [name, defaultValue] of defaults) {
    const [, type, property] = /^entity (\w+)\.(\w+)$/.exec(name) ?? [];
    if (type !== undefined && property !== undefined)
      inputs.push({ type, association: null, property, kind: null, values: null, defaultValue, rules: [] });
  }
  const isNew = (input: RuleInput): boolean => {
    const { type } = input;
    if (input.property !== null)
      return input.defaultValue !== null && !defaults.has(`entity ${type}.${input.property}`);
    // An upgrade may bring a built-in association with `onDelete`. Those have stated names.
    return !associations.has(input.association) && (input.onDelete === null || isDerivedName(input.association));
  };
  return { inputs, isNew };
}
