/** The part of the cluster's record (`stored-schema.ts`) that says which stored data its rules have read. */
import type { Declarations } from '../declarations.ts';
import { withFormerEnds, type Guard } from '../former-rules.ts';
import type { EntityType } from '../identifiers.ts';
import { recordRules, type RecordedRules } from './recorded-rules.ts';
import { dataName, inputKey, ruleInputsOf, type RuleInput } from './rule-inputs.ts';

export type RecordedInputs = {
  /** The digests of the schemas that the cluster runs. There are several while its nodes restart one after the other. */
  readonly running: readonly string[];
  /** The last `@subject`. */
  readonly subject: { readonly type: EntityType; readonly property: string } | null;
  /** Those of the leader's schema, and then those of earlier ones, so that a change in two steps is noticed too. */
  readonly inputs: readonly RuleInput[];
  /** Absent: the last leader was of 0.8.0, and has dropped them. */
  readonly rules?: RecordedRules;
  /** Whether the leader has had accounts. Absent: it was of 0.9.0 or earlier. */
  readonly hasAccounts?: boolean;
};

/** The oldest ones beyond these numbers are forgotten. */
const formerInputsMax = 200;
const runningMax = 8;

/** `isRunByAll`: every member has this schema. */
export function recordInputs(
  { guards, ruleInputs: recorded }: { readonly guards: readonly Guard[]; readonly ruleInputs?: RecordedInputs },
  own: Declarations,
  isRunByAll: boolean,
): RecordedInputs {
  const used = ruleInputsOf(own);
  const former = (recorded?.inputs ?? [])
    .filter(
      (input) => !used.has(inputKey(input)) && ![dataName(input), input.type].some((name) => own.abandoned?.has(name)),
    )
    .map((input) => ({ ...input, rules: [] }));
  const subject = own.rules?.subject ?? recorded?.subject ?? null;
  return {
    running: [...new Set([own.digest, ...(isRunByAll ? [] : (recorded?.running ?? []))])].slice(0, runningMax),
    subject: subject && { type: subject.type, property: subject.property },
    inputs: [...used.values().map(({ input }) => input), ...former.slice(0, formerInputsMax)],
    rules: recordRules(recorded?.rules, withFormerEnds(own, guards)),
    hasAccounts: own.hasAccounts === true,
  };
}
