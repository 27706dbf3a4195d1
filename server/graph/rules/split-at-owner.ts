/** Splits the rule of a list's associations into what it asks of the owner of the list, and what it then asks of each listed entity. */
import { oncePer } from '../once-per.ts';
import { isForAll, nobody, type Rule } from './access-rules.ts';
import type { EdgeRule } from './read-rights.ts';

/** Each clause may double the outcomes at the owner. */
const outcomesMax = 256;

interface SplitRule {
  /** One for each grant, which allows if that holds. Then one for each denial, which allows if that fails. */
  readonly atOwner: readonly Rule[];
  /** The same outcomes of `atOwner` give the same object, which is therefore compiled once. */
  readonly ofListed: (outcomes: readonly boolean[]) => Rule;
  /** The rule as it holds for every owner. Null if it depends on the owner. */
  readonly ofAnyOwner: Rule | null;
}

export const splitAtOwner = oncePer((rule: EdgeRule): SplitRule => {
  const [grants, denials] = [rule.grants ?? [], rule.denials];
  const atOwner = [
    ...grants.map(({ from }) => ({ grants: [from], denials: [] })),
    ...denials.map(({ from }) => ({ grants: null, denials: [from] })),
  ];
  const known = new Map<string, Rule>();
  const ofListed = (outcomes: readonly boolean[]): Rule => {
    const key = outcomes.reduce((text, isAllowed) => text + Number(isAllowed), '');
    if (known.size === outcomesMax) known.clear();
    return known.getOrInsertComputed(key, () => leftToListed(rule, outcomes, outcomes.slice(grants.length)));
  };
  const holds = [...grants, ...denials].map(({ from }) => isForAll(from));
  return { atOwner, ofListed, ofAnyOwner: holds.includes(false) ? null : leftToListed(rule, holds, []) };
});

/** `holds`: for each grant, whether it holds at the owner of the list. `fails`: for each denial, whether it fails there. */
function leftToListed({ grants, denials }: EdgeRule, holds: readonly boolean[], fails: readonly boolean[]): Rule {
  const granted = grants?.filter((_, position) => holds[position]).map(({ to }) => to);
  const denied = denials.filter((_, position) => !fails[position]).map(({ to }) => to);
  if (denied.some(isForAll)) return nobody;
  return { grants: granted === undefined || granted.some(isForAll) ? null : granted, denials: denied };
}
