/** Tells whether a stored property or association means the same to rules under two schemas. */
import { isOneOf, typesIn, type Declarations } from '../declarations.ts';
import { jsonEqual } from '../json.ts';
import type { FormerSchema } from './recorded-rules.ts';
import { fieldName, propertyAt, type AssociationInput, type PropertyInput, type RuleInput } from './rule-inputs.ts';
import type { SchemaRecord } from '../stored-schema.ts';

/** A change from the recorded schema to another one. */
export interface SchemaChange {
  readonly own: Declarations;
  readonly former: FormerSchema;
  readonly record: SchemaRecord;
}

/** Why an input of the new rules has not had its meaning before, as the end of a sentence. Null: it has. */
export function newMeaningOf(change: SchemaChange, input: RuleInput): string | null {
  const how = input.property === null ? ofAssociation(change, input) : ofProperty(change, input);
  return how && `${fieldName(change.own, input)} ${how}`;
}

const returns = 'still has what an earlier schema has stored';

function ofProperty({ former, own }: SchemaChange, input: PropertyInput): string | null {
  const [before, now] = [propertyAt(former.declarations, input), propertyAt(own, input)];
  if (before?.name !== input.property)
    return former.removed.has(`property read ${input.type}.${input.property}`) ? returns : 'is not filled yet';
  if (before.computed?.key !== now?.computed?.key) return 'is computed in another way';
  if (before.kind !== now?.kind || before.list !== now.list) return 'has another type';
  return jsonEqual(before.defaultValue ?? null, now.defaultValue ?? null) ? null : 'has another default';
}

/** An association that the cluster has never recorded is empty, and so opens nothing by itself. */
function ofAssociation({ former, record }: SchemaChange, input: AssociationInput): string | null {
  const before = former.declarations.associations.get(input.association);
  if (before === undefined || !isOneOf(before.fromType, input.type))
    return isOneOf(record.associations.get(input.association)?.fromType ?? '', input.type) ? returns : null;
  if (before.single !== input.single) return input.single ? 'now shows only its newest entry' : 'is a list now';
  return typesIn(before.toType).every((type) => isOneOf(input.toType, type)) ? null : 'leads to another type';
}

/** After a `@was`, a property also reads what is stored under its new name or the new names of its values. Whether there may be any. */
export function mayReadOtherValues({ former, own }: SchemaChange, input: RuleInput): boolean {
  if (input.property === null) return false;
  const [before, now] = [propertyAt(former.declarations, input), propertyAt(own, input)];
  if (before === undefined || now === undefined) return false;
  const { renamed, renamedValues = new Map<string, string>() } = now;
  if (renamedValues.values().some((name) => before.values?.includes(name))) return true;
  if (renamed === before.renamed) return false;
  // For stored data of 0.9.0: unless its schema was strict, people could write any name.
  if (former.declarations.rules?.isStrict !== true || renamed === undefined) return true;
  const isKnown = propertyAt(former.declarations, { ...input, property: renamed }) !== undefined;
  return isKnown || former.removed.has(`property read ${input.type}.${renamed}`);
}
