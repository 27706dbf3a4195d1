/** Compares the rules of two versions of a schema by their texts. The cluster records only what has a rule. */
import type { SchemaDeclarations } from '#server/declarations/read-declarations.ts';
import { isOpen, textsOf, type Rule } from '#server/graph/rules/access-rules.ts';
import { anyChange, ruleOfAction, sendingPictures } from '#server/graph/rules/actions.ts';
import { entityTypeName, propertyName } from '#server/graph/schema-names.ts';

/** Everything that can have rules, by its stored name, which `@was` keeps. */
export type RuleOutline = Readonly<Record<string, Ruled>>;

interface Ruled {
  readonly name: string;
  /** Only the rights that a rule restricts. */
  readonly rights: Readonly<Record<string, RuleTexts>>;
}

interface RuleTexts {
  readonly grants: readonly string[] | null;
  readonly denials: readonly string[];
}

const open: RuleTexts = { grants: null, denials: [] };

export function ruleOutline({
  declarations,
  functionFields,
}: Pick<SchemaDeclarations, 'declarations' | 'functionFields'>): RuleOutline {
  const { associations, entities, rules, through } = declarations;
  const outline: Record<string, Ruled> = {};
  for (const [type, { properties }] of entities) {
    const name = entityTypeName(declarations, type);
    outline[type] = ruled(name, rules?.types.get(type));
    for (const [stored, property] of properties)
      outline[`${type}.${stored}`] = ruled(
        `${name}.${propertyName(property)}`,
        rules?.properties.get(type)?.get(stored),
      );
    for (const list of through?.get(type)?.keys() ?? [])
      outline[`${type}.${list}`] = ruled(`${name}.${list}`, { read: rules?.lists.get(type)?.get(list) });
  }
  for (const [type, declared] of associations) {
    const { field = declared.field ?? type, read, add, remove } = rules?.associations.get(type) ?? {};
    outline[`association ${type}`] = ruled(field, { read, add, remove });
  }
  for (const action of [anyChange, sendingPictures, ...functionFields.map((each) => each.action)])
    outline[`action ${action}`] = ruled(action, { use: rules && ruleOfAction(rules, action) });
  return outline;
}

function ruled(name: string, rules: Readonly<Record<string, Rule | undefined>> = {}): Ruled {
  const rights: Record<string, RuleTexts> = {};
  for (const [right, rule] of Object.entries(rules))
    if (rule !== undefined && !isOpen(rule))
      rights[right] = { grants: rule.grants && textsOf(rule.grants), denials: textsOf(rule.denials) };
  return { name, rights };
}

/** Describes each right that has gained a grant or lost a denial. A reworded condition counts too. */
export function widerRights({ before, after }: Readonly<Record<'before' | 'after', RuleOutline>>): readonly string[] {
  return Object.entries(after).flatMap(([key, { name, rights }]) => {
    const former = before[key]?.rights;
    if (former === undefined) return [];
    return Object.keys({ ...former, ...rights }).flatMap((right) => {
      const [was, now] = [former[right] ?? open, rights[right] ?? open];
      // A grant to add or remove replaces the right to change the entity. So even the first one can widen.
      const granted = was.grants ?? (now.grants && (right === 'add' || right === 'remove') ? [] : null);
      const gained = granted === null ? [] : now.grants?.filter((text) => !isCovered(text, granted));
      const reasons = [
        ...(gained?.map((text) => `it is now granted to ${text}`) ?? [
          `it is no longer limited to ${granted?.join(', ') || 'operators'}`,
        ]),
        ...was.denials
          .filter((text) => !isCovered(text, now.denials))
          .map((text) => `it is no longer denied to ${text}`),
      ];
      return reasons.length === 0
        ? []
        : `the right to ${right} ${name} may be wider than before: ${reasons.join('; ')}`;
    });
  });
}

/** Whether one of the other clauses holds wherever this one does, as `author` does for `author where {…}`. */
function isCovered(text: string, others: readonly string[]): boolean {
  return others.some(
    (other) => `${text} `.startsWith(`${other} `) || (other === 'signedIn' && !/^(everybody|may[A-Z])/.test(text)),
  );
}
