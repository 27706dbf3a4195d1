/**
 * Judges a change of the schema by who gains a right to the stored data.
 *
 * A gain is refused until `@open` accepts it, unless the author has stated it (`suspects.ts`). Data that would lose its
 * meaning (`losses.ts`) is refused until `@abandon` accepts it, unless no right changes and nothing is missed.
 */
import type { Declarations } from '../declarations.ts';
import { withFormerEnds } from '../former-rules.ts';
import { clausesOf, isClosed } from '../rules/access-rules.ts';
import { excludingTypes } from '../rules/excluding-types.ts';
import { never } from '../rules/logic.ts';
import { rightsOf } from '../rules/read-rights.ts';
import { GainCounter, type Answer, type Pace, type Question } from './count-gains.ts';
import { describeGains, describeSample, describeWidening } from './describe-gains.ts';
import { abandoning, type Finding } from './findings.ts';
import { isAbandoned, lossesIn, possibleLosses, type Loss } from './losses.ts';
import type { SchemaChange } from './meanings.ts';
import type { SchemaRecord } from '../stored-schema.ts';
import { formerSchema, hasRulesOf } from './recorded-rules.ts';
import { conditionsOf, rightId, rightsIn, type Right } from './rights.ts';
import { inputKey, inputsOf, propertyAt, ruleInputsOf, type RuleInput } from './rule-inputs.ts';
import type { StoredValues } from './stored-values.ts';
import { ownConditions, suspectsOf, type Suspect } from './suspects.ts';

/** Null if the record lacks the former rules, or if the cluster already runs this schema. */
function changeTo(declared: Declarations, record: SchemaRecord): SchemaChange | null {
  const own = withFormerEnds(declared, record.guards);
  // The digest does not cover all rules, so the leader's schema is compared even if it has the same.
  const isRunByOthers = record.ruleInputs?.running.includes(own.digest, 1) === true;
  const former = isRunByOthers || hasRulesOf(record, own) ? null : formerSchema(record);
  return former && { own, former, record };
}

/**
 * Whether the conditions prove that an edit of the schema, such as a `@was`, gives nobody a right that they would lack without it.
 * For stored data of 0.8.0 they cannot, unless nothing has had a rule.
 */
export function opensNothing(edited: Declarations, own: Declarations, record: SchemaRecord): boolean {
  if (formerSchema(record) === null)
    return (
      !rightsOf(own).hidesByApp &&
      (record.ruleInputs?.inputs ?? []).every((each) => each.property === null && each.onDelete !== null)
    );
  // An association that the cluster has never recorded is empty under any name.
  const isOfEmpty = (key: string, value: unknown): boolean =>
    key === 'inverse' || key === 'isShared' || (key === 'association' && !record.associations.has(String(value)));
  const keyOf = ({ at }: Suspect): string =>
    JSON.stringify([at.key, at.right, conditionsOf(at.rule)], (key, value: unknown) =>
      isOfEmpty(key, value) ? undefined : value,
    );
  const known = new Set(suspectsIn(own, record).map(keyOf));
  return suspectsIn(edited, record).every(
    (each) => each.isOnlyRenamed === true || each.isRestored === true || known.has(keyOf(each)),
  );
}

/** The rights of which the conditions do not prove that nobody gains them. */
function suspectsIn(own: Declarations, record: SchemaRecord): readonly Suspect[] {
  const change = changeTo(own, record);
  return change === null ? [] : suspectsOf(change);
}

/** False if `judgeRights` would read no data, and refuse nothing. */
export function mayChangeRights(own: Declarations, record: SchemaRecord): boolean {
  if (dropsAllRules(own, record)) return true;
  return possibleLosses(own, record).some((loss) => !isAbandoned(loss, own)) || suspectsIn(own, record).length > 0;
}

/** Without any rule, everybody may do everything. That is one decision, and not one for each right. */
function dropsAllRules(own: Declarations, record: SchemaRecord): boolean {
  const change = changeTo(own, record);
  return change !== null && isClosed(change.former.declarations.rules) && !isClosed(own.rules);
}

function withoutRules({ opened }: Declarations): Finding {
  const isAccepted = opened?.has('everything no rules') === true;
  return {
    ...(isAccepted ? widened : { ...gained, acceptance: opening('everything', 'no rules') }),
    subject: 'everything',
    message: 'the schema has no rules any more, so every client can read, change and delete everything',
    remedy: 'to prevent that, restore @subject and the rules. If a file of the schema is missing, put it back',
  };
}

export async function judgeRights(
  own: Declarations,
  record: SchemaRecord,
  values: StoredValues,
  pace: Pace,
): Promise<readonly Finding[]> {
  if (dropsAllRules(own, record)) return [withoutRules(own)];
  const [change, possible] = [changeTo(own, record), possibleLosses(own, record)];
  const open = possible.filter((loss) => !isAbandoned(loss, own));
  if (change === null) return [...(await lossesIn(values, open)).map(findingOfLoss), ...unknownRights(own, record)];
  const readers = new Map(possible.map((loss) => [loss, readersOf(change, loss)]));
  const suspects = suspectsOf(change);
  const affected = new Set(open.flatMap((loss) => readers.get(loss) ?? []));
  const questions: readonly Question[] = [
    ...suspects,
    ...affected.values().flatMap((right) => askForLoss(change, right)),
  ];
  const [counter, answers] = [new GainCounter(change, values, pace), new Map<Question, Answer>()];
  for (const [nth, question] of questions.entries())
    answers.set(question, await counter.answer(question, questions.length - nth));
  const concerns = (loss: Loss, { at }: Question): boolean =>
    loss.isOfSubject === true ||
    isOfAssociation(own, loss, at) ||
    readers.get(loss)?.some((right) => isSameRight(own, right, at)) === true;
  const isFelt = (loss: Loss): boolean =>
    answers
      .entries()
      .some(([question, { isSample, unstated }]) => concerns(loss, question) && (isSample || unstated !== null));
  const losses = await lossesIn(
    values,
    open.filter((loss) => isFelt(loss) || countsAnyway(change, loss, readers.get(loss) ?? [])),
  );
  const [rights, effects] = [new Array<Finding>(), new Map<Loss, string>()];
  for (const suspect of suspects) {
    const answer = answers.get(suspect);
    const causes = possible.filter((loss) => concerns(loss, suspect));
    const cause = causes.find((loss) => losses.some(({ name }) => name === loss.name));
    const finding =
      answer &&
      findingOf(
        own,
        suspect,
        answer,
        causes.some((loss) => isAbandoned(loss, own)),
      );
    if (cause === undefined) rights.push(...(finding ? [finding] : []));
    else if (finding?.code === 'RIGHTS_GAINED' && !effects.has(cause)) effects.set(cause, finding.message);
  }
  const withEffect = (loss: Loss): Loss =>
    effects.has(loss) ? { ...loss, message: `${loss.message}. ${effects.get(loss)}` } : loss;
  return [...losses.map(withEffect).map(findingOfLoss), ...rights];
}

function findingOfLoss({ name, mayAbandon, message, remedy, renaming }: Loss): Finding {
  const replacing = '. If a new field replaces it, declare both, fill the new one, and then change the rule';
  return {
    code: 'MEANING_LOST',
    severity: 'refusal',
    subject: name,
    message,
    remedy: `to keep the data, ${remedy}${renaming && 'from' in renaming ? replacing : ''}`,
    ...(mayAbandon && { acceptance: abandoning(name) }),
    ...(renaming && { renaming }),
  };
}

/** For stored data of 0.8.0, whose record lacks the former declarations. */
function unknownRights({ digest }: Declarations, { ruleInputs }: SchemaRecord): readonly Finding[] {
  if (ruleInputs?.rules !== undefined || ruleInputs?.running.includes(digest) !== false) return [];
  const message = 'an earlier release has not recorded the former schema, so most effects of a change are not found';
  const remedy = 'upgrade with the former schema first, and change it afterwards';
  return [{ code: 'RIGHTS_UNKNOWN', severity: 'note', subject: 'schema', message, remedy }];
}

/** The former rights that have read the data, and that the new schema still has. */
function readersOf({ former: { declarations }, own }: SchemaChange, { input }: Loss): readonly Right[] {
  if (input === undefined) return [];
  const reads = (right: Right): boolean =>
    inputsOf(declarations, right, clausesOf(right.rule)).some((each) => inputKey(each) === inputKey(input));
  return [...rightsIn(declarations).values()].filter(
    (right) => right.isRepeated !== true && rightsIn(own).has(rightId(right)) && reads(right),
  );
}

/** A list that becomes single also changes to which end its associations belong, and so who may change them. */
function isOfAssociation(
  { associations }: Declarations,
  { input, kind }: Loss,
  { kind: place, member }: Right,
): boolean {
  if (kind !== undefined || input?.property !== null || place !== 'association') return false;
  return [member, associations.get(member)?.inverse].includes(input.association);
}

/** The rule of an association may have moved to its other end. */
function isSameRight({ associations }: Declarations, one: Right, other: Right): boolean {
  const isReversed = one.kind === 'association' && associations.get(one.member)?.inverse === other.member;
  return one.kind === other.kind && one.right === other.right && (one.key === other.key || isReversed);
}

/** Who has had this right, and lacks it now? */
function askForLoss({ own }: SchemaChange, former: Right): Question[] {
  const at = rightsIn(own).get(rightId(former));
  if (at === undefined) return [];
  const now = [...ownConditions(former), ...former.needs];
  return [{ at, now, before: ownConditions(at), stated: { granted: never, denied: never }, isReversed: true }];
}

/** Whether the loss counts although no right to the stored data changes. It does unless a migration or a new field explains it. */
function countsAnyway(
  change: SchemaChange,
  { input, kind, successors = [] }: Loss,
  readers: readonly Right[],
): boolean {
  const { former, own, record } = change;
  if (input === undefined || kind === undefined) return true;
  if (kind === 'default') return readers.some(({ right }) => right === 'create' || right === 'add');
  if (!own.entities.has(input.type)) {
    // The data of a removed type is only missed if a new one has all its properties.
    const names = new Set(former.declarations.entities.get(input.type)?.properties.keys());
    const added = successors.filter(({ type }) => !former.declarations.entities.has(type));
    return (
      input.rules.length > 0 &&
      added.some(({ type }) => names.isSubsetOf(own.entities.get(type)?.properties ?? new Set()))
    );
  }
  const excludes = ({ rules }: Declarations, { association, property }: RuleInput): boolean =>
    property === null && rules !== undefined && excludingTypes(rules).has(association);
  // An earlier schema has dropped a list, and an empty one of its kind comes with a denial.
  if (input.rules.length === 0)
    return successors.some((each) => excludes(own, each) && !record.associations.has(each.association ?? ''));
  if (input.property === null && input.onDelete !== null) return true;
  // A migration fills a field that is declared already. A flag that another rule reads has a meaning of its own.
  const isPrepared = (each: RuleInput): boolean => {
    if (each.property === null) return former.declarations.associations.has(each.association);
    const isAlike = input.property !== null && each.kind === input.kind && each.type === input.type;
    const isTaken = isAlike && ruleInputsOf(former.declarations).has(inputKey(each));
    return !isTaken && propertyAt(former.declarations, each) !== undefined;
  };
  return successors.some((each) => !isPrepared(each) && excludes(own, each) === excludes(former.declarations, input));
}

const gained = { code: 'RIGHTS_GAINED', severity: 'refusal' } as const;
const widened = { code: 'RIGHTS_WIDENED', severity: 'note' } as const;

function opening(right: string, change: string): string {
  return `if it is intended, add \`extend schema @open(right: "${right}", change: "${change}")\``;
}

function findingOf(own: Declarations, suspect: Suspect, answer: Answer, isAccepted: boolean): Finding | null {
  const { at, change, isLoosened, isOnlyRenamed, isUndecided } = suspect;
  const { gains, unstated } = answer;
  const subject = `${at.right} ${at.place}`;
  // Stored data cannot show what people will write once a limit is gone.
  const isOpened = unstated !== null || (isLoosened === true && isUndecided === 'always' && answer.stored > 0);
  if (isOpened && !isAccepted && own.opened?.has(`${subject} ${change}`) !== true) {
    const message = unstated === null ? describeWidening(suspect) : describeGains(own, suspect, answer, unstated);
    const remedy = `to prevent that, ${suspect.remedy}`;
    return { ...gained, subject, message, remedy, acceptance: opening(subject, change) };
  }
  const notice = { ...widened, subject, remedy: 'see whether that is intended' };
  if (gains !== null) return { ...notice, message: describeGains(own, suspect, answer, gains) };
  if (isUndecided === 'always' || (isUndecided !== undefined && answer.stored === 0 && at.kind !== 'action'))
    return { ...notice, message: describeWidening(suspect) };
  if (!answer.isSample || isOnlyRenamed === true) return null;
  const message = `nobody was found who gains this right. ${describeSample(own, at, answer)}`;
  const remedy = 'if a migration had to come first, make sure that it has ended';
  return { ...notice, code: 'RIGHTS_SAMPLED', message, remedy };
}
