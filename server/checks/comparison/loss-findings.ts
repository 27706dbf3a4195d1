/** Describes why a change of the schema is refused, and what to write instead. */
import { recipes } from '#server/declarations/recipes.ts';
import { SchemaError } from '#server/declarations/schema-errors.ts';
import { typesIn, type Declarations } from '#server/graph/declarations.ts';
import { isInverseName } from '#server/graph/derived-names.ts';
import type { SchemaRefused } from '#server/graph/schema-change/compare-rights.ts';
import { possibleLosses } from '#server/graph/schema-change/losses.ts';
import type { Loss, SchemaRecord } from '#server/graph/schema-change/losses.ts';
import { fieldName, type RuleInput } from '#server/graph/schema-change/rule-inputs.ts';
import type { SchemaDeclarations } from '#server/declarations/read-declarations.ts';
import { associationEdits } from './association-edits.ts';
import { wasEdit, type NameEdit } from '../advice/edits.ts';
import { SchemaCopy } from './schema-copy.ts';
import { describeFinding, proposalsMax, refuses, type SchemaFinding } from './schema-finding.ts';

interface Change {
  readonly declarations: Declarations;
  readonly record: SchemaRecord;
  readonly copy: SchemaCopy;
}

/** The error with which a node ends. */
export function refusalError({ verdict, record }: SchemaRefused, schema: SchemaDeclarations): SchemaError {
  const change = { declarations: schema.declarations, record, copy: new SchemaCopy(schema, record) };
  const lines = [...lossFindings(verdict.losses, change), ...verdict.rights, ...verdict.unreadable]
    .filter(refuses)
    .map(describeFinding);
  return new SchemaError(
    'schema',
    'this change is refused. The data is unchanged, and you can start the former schema again',
    lines,
  );
}

export function lossFindings(losses: readonly Loss[], change: Change): readonly SchemaFinding[] {
  return losses.map((loss) => {
    const renamings = verifiedRenamings(loss, change);
    const keep =
      renamings.length > 0
        ? renamings.join('; ')
        : `to keep the data, ${loss.remedy}${loss.renaming ? `, or see ${recipes.renaming}. If a new field replaces it, declare both, fill the new one, and then change the rule` : ''}`;
    const abandon = `; to give the data up, add \`extend schema @abandon(data: ${JSON.stringify(loss.name)})\``;
    const advice = loss.mayAbandon ? keep + abandon : keep;
    return { code: 'MEANING_LOST', subject: loss.name, message: loss.message, advice };
  });
}

/** An edit must end this loss, and risk no further one. */
function verifiedRenamings({ name, renaming }: Loss, change: Change): readonly string[] {
  if (renaming === undefined) return [];
  const { copy, declarations, record } = change;
  const others = new Set(possibleLosses(declarations, record).flatMap((each) => (each.name === name ? [] : each.name)));
  const keeps = (edited: Declarations) => possibleLosses(edited, record).every((each) => others.has(each.name));
  const texts = renaming.to
    .flatMap((to) => guesses({ ...renaming, to }, change))
    .slice(0, proposalsMax)
    .flatMap((alternatives) => {
      const edits = alternatives.find((each) => copy.passes(each, keeps));
      return edits === undefined ? [] : `if ${edits[0]?.place} should keep the data, ${copy.describe(edits)}`;
    });
  return [...new Set(texts)];
}

type Alternatives = readonly (readonly NameEdit[])[];

/** The edits for each thing that may have been renamed. */
function guesses(
  { from, to, value }: { readonly from: RuleInput; readonly to: RuleInput; readonly value?: string },
  { copy, declarations, record }: Change,
): readonly Alternatives[] {
  const { associations, entities } = declarations;
  const gone = endsOf(from).find((type) => !entities.has(type));
  if (gone !== undefined)
    return endsOf(to).flatMap((type) => (endsOf(from).includes(type) ? [] : [[[wasEdit(type, gone)]]]));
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

function endsOf(input: RuleInput): readonly string[] {
  return input.property === null ? [input.type, ...typesIn(input.toType)] : [input.type];
}
