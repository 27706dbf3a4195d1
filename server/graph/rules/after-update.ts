/**
 * What must hold after an update. A grant with `after` counts only if it held before, and then asks for nothing but
 * `after`. So "INVITED, after: MEMBER" and "ADMIN, after: BANNED" do not add up to a way from INVITED to BANNED.
 * The grants without `after` count together: one must hold before, and one afterwards.
 */
import { oncePer } from '../once-per.ts';
import type { Clause, Rule } from './access-rules.ts';

/** Each grant with `after` may double the rules that one rule to update stands for. */
const variantsMax = 256;

/** The rule for an entity after its update. `heldBefore`: whether a rule gave the client its right before. */
export function ruleAfterUpdate(rule: Rule, heldBefore: (rule: Rule) => boolean): Rule {
  const { steps, variants } = stepsOf(rule);
  if (steps.length === 0) return rule;
  const held = steps.map(({ before }) => heldBefore(before));
  const key = held.map(Number).join('');
  // A rule is compiled once for each object.
  let variant = variants.get(key);
  if (variant !== undefined) return variant;
  if (variants.size === variantsMax) variants.clear();
  variant = { grants: steps.flatMap(({ after }, nth) => (held[nth] ? after : [])), denials: rule.denials };
  variants.set(key, variant);
  return variant;
}

/** Whoever meets `before` must meet one of `after`. */
interface Step {
  readonly before: Rule;
  readonly after: readonly Clause[];
}

const stepsOf = oncePer(({ grants }: Rule) => {
  const plain = grants?.filter(({ after }) => after === undefined) ?? [];
  const steps = (grants ?? []).flatMap((grant): Step | [] => {
    const { after: where, text, location } = grant;
    if (where === undefined) return [];
    return { before: { grants: [grant], denials: [] }, after: [{ text, where, ...(location && { location }) }] };
  });
  if (steps.length > 0 && plain.length > 0) steps.push({ before: { grants: plain, denials: [] }, after: plain });
  return { steps, variants: new Map<string, Rule>() };
});
