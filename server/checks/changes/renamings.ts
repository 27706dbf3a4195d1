/** Finds the edits, such as a `@was`, by which a refused schema would keep the stored data. */
import { typesIn, type Declarations } from '#server/graph/declarations.ts';
import { isInverseName } from '#server/graph/derived-names.ts';
import { differencesOf } from '#server/graph/schema-change/judge-change.ts';
import type { Renaming } from '#server/graph/schema-change/findings.ts';
import { possibleLosses } from '#server/graph/schema-change/losses.ts';
import type { SchemaRecord } from '#server/graph/stored-schema.ts';
import { fieldName, type RuleInput } from '#server/graph/schema-change/rule-inputs.ts';
import { wasEdit, type NameEdit } from '../advice/edits.ts';
import { associationEdits } from './association-edits.ts';
import type { SchemaCopy } from './schema-copy.ts';

interface Change {
  readonly declarations: Declarations;
  readonly record: SchemaRecord;
  readonly copy: SchemaCopy;
}

/** How many edits a finding proposes. */
const proposalsMax = 4;

/** An edit must end this loss, risk no further one, and hide no other associations. */
export function verifiedRenamings(renaming: Renaming, change: Change): readonly string[] {
  const { copy, declarations, record } = change;
  const lostIn = (schema: Declarations): readonly string[] => {
    const names = differencesOf(schema, record).map(({ name }) => name);
    const hidden = names.filter((name) => name === renaming.name || record.associations.has(name));
    return [...hidden, ...possibleLosses(schema, record).map(({ name }) => name)];
  };
  const others = new Set(lostIn(declarations).filter((name) => name !== renaming.name));
  const keeps = (edited: Declarations): boolean => lostIn(edited).every((name) => others.has(name));
  const all =
    'types' in renaming
      ? renaming.types.map((type) => [[wasEdit(type, renaming.formerType)]])
      : renaming.to.flatMap((to) => guesses({ ...renaming, to }, change));
  const texts = all.slice(0, proposalsMax).flatMap((alternatives) => {
    const edits = alternatives.find((each) => copy.passes(each, keeps));
    return edits === undefined ? [] : `if ${edits[0]?.place} should keep the data, ${copy.describe(edits)}`;
  });
  return [...new Set(texts)];
}

type Alternatives = readonly (readonly NameEdit[])[];

/** The edits for each field or value that may have been renamed. */
function guesses(
  { from, to, value }: { readonly from: RuleInput; readonly to: RuleInput; readonly value?: string },
  { copy, declarations, record }: Change,
): readonly Alternatives[] {
  const { associations } = declarations;
  if (from.type !== to.type) return [];
  if (from.property !== null && to.property !== null) {
    const field = fieldName(declarations, to);
    if (value === undefined) return [[[wasEdit(copy.placeOf(field), from.property)]]];
    const added = to.values?.filter((each) => from.values?.includes(each) !== true) ?? [];
    return added.map((each) => [[wasEdit(copy.placeOf(field, each), value)]]);
  }
  if (from.property !== null || to.property !== null) return [];
  const forth = { type: from.association, inverse: from.inverse, fromTypes: [from.type] };
  const back = { type: from.inverse ?? '', inverse: from.association, fromTypes: typesIn(from.toType) };
  const ends = [
    { declared: associations.get(to.association), stored: forth },
    { declared: associations.get(to.inverse ?? ''), stored: back },
  ];
  // The stored names come from the field without `of`.
  return [
    (isInverseName(to.association) ? ends.toReversed() : ends).flatMap(({ declared, stored }) =>
      declared?.field === undefined ? [] : associationEdits({ declared, stored }, declarations, record),
    ),
  ];
}
