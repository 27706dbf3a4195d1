/**
 * Finds the stored data that would lose its meaning for a rule under a new schema. `compare-rights.ts` decides whether
 * that matters. The declarations alone tell what could be lost, so the data is read only after a suspect change.
 *
 * For example, the record says that the rule to read a Diary reads `Person.isPrivate`. The new schema lacks that
 * property, and the rule reads `isLocked`, which no rule has read before. That is a loss if any person has a value for
 * `isPrivate`. If the rule read nothing in its place, its own text would say who gains a right, and nothing is refused.
 */
import { isOneOf, typesIn, type Declarations, type PropertyDeclaration } from '../declarations.ts';
import type { JsonValue } from '../entity.ts';
import { isOfKind } from '../evaluation/validate-properties.ts';
import { jsonEqual } from '../json.ts';
import { operators } from '../query/operators.ts';
import { sortForm, valueForm } from '../query/property-indexes.ts';
import { entityTypeName, propertyName, storedValue, valueIn } from '../schema-names.ts';
import type { Renaming } from './findings.ts';
import { ofLength, ofProperties, ofTarget, runProbes, type Probe } from './probes.ts';
import type { SchemaRecord } from '../stored-schema.ts';
import { dataName, deletionRule, fieldName, inputKey, propertyAt, ruleInputsOf } from './rule-inputs.ts';
import type { AssociationInput, PropertyInput, RuleInput, UsedInput } from './rule-inputs.ts';
import type { StoredValues } from './stored-values.ts';
import { unrecordedInputs } from './unrecorded-inputs.ts';

export interface Loss {
  /** What `@abandon` must state. It names the change too, so that it does not allow a later one of another kind. */
  readonly name: string;
  readonly mayAbandon: boolean;
  /** Names the rule, and what happens to its data. */
  readonly message: string;
  /** How to keep the data, if no renaming does. */
  readonly remedy: string;
  readonly renaming?: Renaming;
  /** What the rules read in place of a replaced field. */
  readonly successors?: readonly RuleInput[];
  /** The data, as the former rules have read it. */
  readonly input?: RuleInput;
  /** A field is replaced, or a default has changed. That may be harmless. Absent: stored values are misread or hidden. */
  readonly kind?: 'replaced' | 'default';
  /** It concerns all rules. */
  readonly isOfSubject?: boolean;
  readonly probe: Probe;
}

/** Those of these losses whose data is stored, each name once. */
export async function lossesIn(values: StoredValues, possible: readonly Loss[]): Promise<readonly Loss[]> {
  const found = await runProbes(
    values,
    possible.map(({ probe }) => probe),
  );
  const stored = possible.filter(({ probe }) => found.has(probe));
  return stored.filter((loss) => stored.find(({ name }) => name === loss.name) === loss);
}

export function isAbandoned({ mayAbandon, name }: Loss, { abandoned }: Declarations): boolean {
  return mayAbandon && abandoned?.has(name) === true;
}

/** Includes those that the schema abandons. */
export function possibleLosses(own: Declarations, record: SchemaRecord): readonly Loss[] {
  const { ruleInputs: recorded } = record;
  if (recorded?.running.includes(own.digest) === true) return [];
  const used = [...ruleInputsOf(own).values()];
  const read = new Set(recorded?.inputs.filter(({ rules }) => rules.length > 0).map(inputKey));
  const { inputs, isNew } =
    recorded === undefined
      ? unrecordedInputs(record)
      : { inputs: recorded.inputs, isNew: (input: RuleInput) => !read.has(inputKey(input)) };
  const rulesBefore = new Map(inputs.map((input) => [inputKey(input), input.rules]));
  const losses = inputs.flatMap((former) => {
    const property = propertyAt(own, former);
    const now = ruleInputsOf(own).get(inputKey({ ...former, property: property?.name ?? former.property }));
    if (now === undefined) return replaced(own, former, { isNew, rulesBefore });
    if (former.property === null) return changedAssociation(own, former, now);
    return property === undefined ? [] : changedProperty(former, property, now);
  });
  return [...changedSubject(own, record), ...losses, ...used.flatMap((each) => madeSingle(own, each, record))];
}

interface FormerUse {
  /** Whether no rule has read the input. */
  readonly isNew: (input: RuleInput) => boolean;
  /** The rules that have read each input, by `inputKey`. */
  readonly rulesBefore: ReadonlyMap<string, readonly string[]>;
}

/** What the rules read in place of an input whose field is gone. */
function successorsOf(own: Declarations, former: RuleInput, { isNew, rulesBefore }: FormerUse): UsedInput[] {
  const isGone = !isShown(own, former);
  const found = [...ruleInputsOf(own).values()].filter(({ input }) => {
    if (isSameField(former, input)) return true;
    if (!isGone) return false;
    if (isNew(input) && isAlike(former, input)) return true;
    const before = rulesBefore.get(inputKey(input)) ?? [];
    // All associations to a type share the rule of its deletion. One of another type replaces only that of a renamed type.
    const isUnrelated = former.property === null && former.type !== input.type && own.entities.has(former.type);
    const ignored = isUnrelated ? [...before, ...typesIn(former.toType).map(deletionRule)] : before;
    return input.rules.some((id) => former.rules.includes(id) && !ignored.includes(id));
  });
  return found.toSorted((one, other) => Number(isAlike(former, other.input)) - Number(isAlike(former, one.input)));
}

function isShown(own: Declarations, former: RuleInput): boolean {
  if (former.property !== null) return propertyAt(own, former) !== undefined;
  const declared = own.associations.get(former.association);
  const hasField = former.field === null || declared?.field !== undefined;
  return declared !== undefined && hasField && isOneOf(declared.fromType, former.type);
}

/** The text of a rule may be unchanged, while its field shows other associations. */
function isSameField(former: RuleInput, input: RuleInput): boolean {
  if (former.property !== null || input.property !== null || former.rules.length === 0) return false;
  return former.type === input.type && former.field !== null && former.field === input.field;
}

function isAlike(former: RuleInput, input: RuleInput): boolean {
  if (former.type !== input.type) return false;
  if (former.property === null) return input.property === null && input.toType === former.toType;
  if (input.property === null || input.association !== former.association) return false;
  return former.kind === null ? typeof former.defaultValue === typeof input.defaultValue : former.kind === input.kind;
}

function replaced(own: Declarations, former: RuleInput, use: FormerUse): readonly Loss[] {
  const successors = successorsOf(own, former, use);
  const [first] = successors;
  if (first === undefined) return [];
  const to = successors.map(({ input }) => input);
  // Entities without a value of their own have read the default.
  const losesDefault = ({ defaultValue, rules }: PropertyInput): boolean =>
    rules.length > 0 &&
    defaultValue !== null &&
    !to.some((each) => each.property !== null && jsonEqual(each.defaultValue, defaultValue));
  const probe =
    former.property === null
      ? ofLength(former.type, former.association, (length) => length > 0)
      : ofProperties(former, (stored) => losesDefault(former) || Object.hasOwn(stored, former.property));
  const reader = readerName(first, former, use.rulesBefore.get(inputKey(first.input)));
  const renaming = renamingOf(own, former, to);
  const { name } = renaming;
  const cause = 'types' in renaming ? `the type ${name} is gone, while its entities are stored. So ` : '';
  const message = `${cause}${reader} depends on ${fieldName(own, first.input)}, and would miss what is stored as ${dataName(former)}`;
  const remedy = 'restore its former declaration';
  return [
    { name, mayAbandon: true, message, remedy, renaming, successors: to, kind: 'replaced', input: former, probe },
  ];
}

/** If the type at one end is gone, that has been renamed, and its name stands for all of its data. */
function renamingOf(own: Declarations, from: RuleInput, to: readonly RuleInput[], name?: string): Renaming {
  const endsOf = (input: RuleInput) => [input.type, ...(input.property === null ? typesIn(input.toType) : [])];
  const formerType = endsOf(from).find((type) => !own.entities.has(type));
  if (formerType === undefined) return { name: name ?? dataName(from), from, to };
  const types = [...new Set(to.flatMap(endsOf)).difference(new Set(endsOf(from)))];
  return { name: name ?? formerType, formerType, types };
}

function changedProperty(former: PropertyInput, property: PropertyDeclaration, now: UsedInput): readonly Loss[] {
  const losses: Loss[] = [];
  const data = dataName(former);
  const lose = (
    { effect, ...loss }: Pick<Loss, 'kind' | 'name' | 'remedy' | 'renaming'> & { readonly effect: string },
    test: (value: JsonValue) => boolean,
  ): void =>
    void losses.push({
      ...loss,
      input: former,
      mayAbandon: true,
      message: `${readerName(now, former)} depends on ${propertyName(property)}, and ${effect}`,
      probe: ofProperties(former, (all) => test(valueIn(property, all) ?? null)),
    });
  const { kind, values, defaultValue = null } = property;
  const isAllowed = (value: JsonValue): boolean => values?.some((each) => each === value) ?? isOfKind(property, value);
  if (values !== undefined && former.values !== null) {
    for (const value of former.values.filter((each) => !isAllowed(storedValue(property, each)))) {
      const effect = `its enum lacks the stored value ${value}`;
      const remedy = `leave ${value} in the enum until nothing has it`;
      const renaming = { name: `${data}.${value}`, from: former, to: [now.input], value };
      lose({ name: renaming.name, effect, remedy, renaming }, (stored) => stored === value);
    }
  } else if (former.kind !== null && (kind !== former.kind || values !== undefined)) {
    const name = `${data} as ${former.values === null ? former.kind : 'enum'}`;
    const remedy = 'restore the former type, and migrate the values into a new property';
    lose(
      { name, effect: 'stored values do not fit its new type', remedy },
      (each) => each !== null && !isAllowed(each),
    );
  }
  if (!decidesAlike(property, now, [storedValue(property, former.defaultValue), defaultValue])) {
    const [before, after] = [former.defaultValue, defaultValue].map((each) => JSON.stringify(each));
    const name = `${data} with the default ${before?.replaceAll('"', '')}`;
    const effect = `where no value is stored it would read ${after} instead of ${before}`;
    lose(
      { kind: 'default', name, effect, remedy: 'write these values before you change the default' },
      (stored) => stored === null,
    );
  }
  return losses;
}

/** Whether each condition on the property has the same result for both values. */
function decidesAlike(declared: PropertyDeclaration, { conditions }: UsedInput, both: readonly JsonValue[]): boolean {
  const property = { ...declared, defaultValue: undefined };
  return conditions.every(({ property: key, operator, values }) => {
    const { valueOf, wholeOf = valueOf } = key === property.name ? valueForm(property) : sortForm(property);
    const { holds, needsWholeText } = operators[operator];
    const [one, other] = both.map((value) => holds(needsWholeText ? wholeOf(value) : valueOf(value), values));
    return one === other;
  });
}

function changedAssociation(own: Declarations, former: AssociationInput, now: UsedInput): readonly Loss[] {
  const { input } = now;
  const { inverse, rules } = former;
  if (input.property !== null || (rules.length === 0 && former.field === null)) return [];
  const depends = `${readerName(now, former)} depends on ${fieldName(own, input)}`;
  // `onDelete` goes on applying to associations that lead to a former type.
  const formerTargets = typesIn(former.toType).filter((type) => !now.isOnlyForDeletion && !isOneOf(input.toType, type));
  const losses = formerTargets.map((type): Loss => ({
    name: `${dataName(former)} to ${type}`,
    mayAbandon: true,
    message: `${depends}, whose stored associations lead to a ${entityTypeName(own, type)}, which it no longer allows`,
    remedy: 'let the field lead to that type until these associations are replaced',
    renaming: renamingOf(own, former, [input], `${dataName(former)} to ${type}`),
    input: former,
    probe: ofTarget(former.type, { type: former.association, inverse, single: false }, type),
  }));
  // A deletion finds its dependents by the inverse.
  if (inverse !== null && inverse !== input.inverse && input.onDelete !== null)
    losses.push({
      name: inverse,
      mayAbandon: true,
      message: `${depends}, and would miss the associations whose inverse is stored as ${inverse}`,
      remedy: 'restore its former inverse',
      renaming: { name: inverse, from: former, to: [input] },
      probe: ofLength(former.type, former.association, (length) => length > 0),
    });
  return losses;
}

/** A single association shows the newest entry of its former list. A deletion still follows the older ones. */
function madeSingle(own: Declarations, now: UsedInput, { associations, ruleInputs }: SchemaRecord): readonly Loss[] {
  const { input } = now;
  if (input.property !== null || !input.single || ruleInputs === undefined) return [];
  const former = ruleInputs.inputs
    .filter((each) => each.property === null)
    .find((each) => inputKey(each) === inputKey(input));
  const hasNewDeletion = input.onDelete !== null && (former?.onDelete !== input.onDelete || former.rules.length === 0);
  if (former?.single !== false && !(hasNewDeletion && associations.get(input.association)?.single === false)) return [];
  const isCascading = input.onDelete === 'CASCADE';
  const effect = isCascading ? ', while CASCADE would delete it with any of the others too' : '';
  return [
    {
      name: `${dataName(input)} as a list`,
      mayAbandon: !isCascading,
      message: `${readerName(now, input)} depends on ${fieldName(own, input)}, which was a list. A stored ${entityTypeName(own, input.type)} has several entries, and would show only the newest${effect}`,
      remedy: 'keep the list until each entity has at most one entry',
      input,
      probe: ofLength(input.type, input.association, (length) => length > 1),
    },
  ];
}

function changedSubject(own: Declarations, { ruleInputs }: SchemaRecord): readonly Loss[] {
  const [former, now] = [ruleInputs?.subject, own.rules?.subject].map((each): PropertyInput | undefined =>
    each ? { ...each, association: null, kind: null, values: null, defaultValue: null, rules: [] } : undefined,
  );
  if (!former || !now || (former.type === now.type && propertyAt(own, former)?.name === now.property)) return [];
  const name = `${dataName(former)} as the subject`;
  return [
    {
      name,
      mayAbandon: true,
      message: `all rules depend on @subject, which is ${fieldName(own, now)}, while tokens name the stored people by ${dataName(former)}`,
      remedy: 'restore the former subject',
      isOfSubject: true,
      renaming: renamingOf(own, former, [now], name),
      probe: ofProperties(
        former,
        (stored) =>
          Object.hasOwn(stored, former.property) &&
          (former.type !== now.type || stored[former.property] !== stored[now.property]),
      ),
    },
  ];
}

/** A rule that reads the input. It prefers one that has read the former input, and is not among its `readersBefore`. */
function readerName({ readers }: UsedInput, former: RuleInput, readersBefore: readonly string[] = []): string {
  const all = [...readers];
  const ofFormer = all.filter(([id]) => former.rules.includes(id));
  return (ofFormer.find(([id]) => !readersBefore.includes(id)) ?? ofFormer[0] ?? all[0])?.[1] ?? 'a rule';
}
