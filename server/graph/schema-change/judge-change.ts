/** Compares a schema with the stored data. `check`, `up` and every node do so, and refuse the same schemas. */
import type { Declarations } from '../declarations.ts';
import { associationDifferences } from './association-differences.ts';
import { judgeRights, mayChangeRights } from './compare-rights.ts';
import type { Pace } from './count-gains.ts';
import { figure, personName } from './describe-gains.ts';
import type { Difference } from './differences.ts';
import { propertyDifferences } from './property-differences.ts';
import { formerDeclarations } from './recorded-rules.ts';
import { appDifferences, typeDifferences } from './type-differences.ts';
import { abandoning, kinds, refuses, type Finding } from './findings.ts';
import { foundMax, runProbes, type Found } from './probes.ts';
import type { SchemaRecord } from '../stored-schema.ts';
import type { StoredValues } from './stored-values.ts';

/** A node has refused its schema. Its code is that of all errors in a schema. */
export class SchemaRefused extends Error {
  readonly code = 'SCHEMA_CONTRADICTION';
  readonly findings: readonly Finding[];
  readonly record: SchemaRecord;

  constructor(findings: readonly Finding[], record: SchemaRecord) {
    super(findings.map(({ message }) => message).join('\n'));
    this.findings = findings;
    this.record = record;
  }
}

export interface Budget extends Pace {
  /** Whether to look for the differences that refuse nothing too. No node should delay its start for them. */
  readonly withNotes: boolean;
}

/** What the cluster already lives with is looked for among this many of the newest entities of a type. */
const knownReadMax = 20_000;

/** False if a node would read no data, and refuse nothing. */
export function needsStoredData(own: Declarations, record: SchemaRecord): boolean {
  return differencesOf(own, record).some((each) => isHarmful(own, each)) || mayChangeRights(own, record);
}

export async function judgeChange(
  own: Declarations,
  record: SchemaRecord,
  values: StoredValues,
  budget: Budget,
): Promise<readonly Finding[]> {
  const findings = await judgeRights(own, record, values, budget);
  const lost = new Set(findings.flatMap(({ code, subject }) => (code === 'MEANING_LOST' ? subject : [])));
  const all = differencesOf(own, record);
  const harmful = all.filter((each) => isHarmful(own, each));
  const others = all.filter((each) => budget.withNotes && !isHarmful(own, each) && kinds[each.kind].note !== null);
  // Where a rule reads the data, its finding says more. A removed type is plainer in its own words.
  const isSaid = ({ kind, name, renaming }: Difference): boolean =>
    lost.has(name) && kind !== 'typeRemoved' && !(renaming && 'types' in renaming);
  const wanted = [...harmful, ...others].filter((each) => !isSaid(each)).map(withinBudget);
  const results = await runProbes(
    values,
    wanted.flatMap(({ probe }) => probe ?? []),
  );
  const byName = new Map<string, Finding>();
  for (const difference of wanted) {
    const { name, probe } = difference;
    const found = probe && results.get(probe);
    const finding = found === undefined || byName.has(name) ? null : findingOf(own, difference, found);
    if (finding !== null) byName.set(name, finding);
  }
  const ofRights = findings.filter(
    ({ code, subject }) => code !== 'MEANING_LOST' || byName.get(subject)?.severity !== 'refusal',
  );
  const rank = (each: Finding): number => (each.code === 'WAS_MISSING' ? 0 : refuses(each) ? 1 : 2);
  return [...ofRights, ...byName.values()].toSorted((one, other) => rank(one) - rank(other));
}

export function differencesOf(own: Declarations, record: SchemaRecord): readonly Difference[] {
  const isRunning = record.ruleInputs?.running.includes(own.digest) === true;
  const named = formerDeclarations(record) ?? own;
  const change = { own, former: isRunning ? own : named, named, record };
  return [appDifferences, typeDifferences, associationDifferences, propertyDifferences]
    .flatMap((find) => find(change))
    .filter(({ probe }) => probe === null || record.keys.has(probe.type));
}

function isHarmful({ abandoned }: Declarations, { kind, isNew, name }: Difference): boolean {
  return isNew && kinds[kind].refusal !== null && abandoned?.has(name) !== true;
}

function withinBudget(difference: Difference): Difference {
  const { isNew, probe } = difference;
  return isNew || probe === null ? difference : { ...difference, probe: { ...probe, readMax: knownReadMax } };
}

function findingOf(own: Declarations, difference: Difference, found: Found | null): Finding | null {
  const { kind, subject, name, fault, remedy, renaming } = difference;
  const severity = isHarmful(own, difference) ? 'refusal' : 'note';
  const code = kinds[kind][severity];
  if (code === null) return null;
  const [example] = found?.examples ?? [];
  const what = typeof fault === 'string' ? fault : example && fault(example);
  return {
    code,
    severity,
    subject,
    message: found === null ? `${what}` : `${what}. That concerns ${describeFound(own, found)}`,
    remedy,
    ...(severity === 'refusal' && { acceptance: abandoning(name), ...(renaming && { renaming }) }),
    ...(found && { entities: found.ids }),
  };
}

/** Such as `2 stored entities: Person "ada", Person "bob"`. */
function describeFound(own: Declarations, { ids, examples }: Found): string {
  const count = `${ids.length === foundMax ? 'at least ' : ''}${figure(ids.length)} stored ${ids.length === 1 ? 'entity' : 'entities'}`;
  const names = examples.map((entity, nth) => personName(own, entity) ?? ids[nth]);
  return `${count}${ids.length > examples.length ? ', such as' : ':'} ${names.join(', ')}`;
}
