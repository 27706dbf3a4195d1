/** The rules of a schema as they are written, for `check --json`. */
import type { Declarations } from '#server/graph/declarations.ts';
import { isOpen, namedRightKey, textsOf, type Clause, type Rule } from '#server/graph/rules/access-rules.ts';
import { ruleOfAction } from '#server/graph/rules/actions.ts';
import { placedRules } from '#server/graph/rules/placed-rules.ts';

/** Everything that can have rules, by its stored name, which `@was` keeps. */
type RuleOutline = Record<string, Ruled>;

interface Ruled {
  readonly name: string;
  /** It is a `@right` of the type `name`, and that is its only right. */
  readonly isNamed?: true;
  /** Only the rights that a rule restricts. */
  readonly rights: Readonly<Record<string, RuleTexts>>;
}

interface RuleTexts {
  readonly grants: readonly string[] | null;
  readonly denials: readonly string[];
  /** The keys of the named rights by which it is granted and denied, also through other rights. Absent: there are none. */
  readonly named?: Readonly<Record<'grants' | 'denials', readonly string[]>>;
}

export function ruleOutline(declarations: Declarations): RuleOutline {
  const outline: RuleOutline = {};
  for (const { from, kind, member, place, right, rule: own } of placedRules(declarations)) {
    const isNamed = kind === 'named';
    const stored = from === '' || kind === 'association' ? `${kind} ${member}` : member ? `${from}.${member}` : from;
    const key = isNamed ? namedRightKey(from, member) : stored;
    const rule = kind === 'action' && declarations.rules ? ruleOfAction(declarations.rules, member) : own;
    const texts = isOpen(rule) ? {} : { [isNamed ? member : kind === 'action' ? 'use' : right]: textsOfRule(rule) };
    const name = isNamed ? place.slice(0, place.indexOf('.')) : place;
    outline[key] = { name, rights: { ...outline[key]?.rights, ...texts }, ...(isNamed && { isNamed }) };
  }
  return outline;
}

function textsOfRule({ grants, denials }: Rule): RuleTexts {
  const keysIn = (clauses: readonly Clause[]): readonly string[] => [
    ...new Set(clauses.flatMap(({ origins = [] }) => origins).flatMap(({ namedRight }) => namedRight ?? [])),
  ];
  const exceptions = grants?.flatMap((grant) => grant.exceptions ?? []) ?? [];
  const named = { grants: keysIn(grants ?? []), denials: keysIn([...denials, ...exceptions]) };
  return {
    grants: grants && textsOf(grants),
    denials: textsOf(denials),
    ...(named.grants.length + named.denials.length > 0 && { named }),
  };
}
