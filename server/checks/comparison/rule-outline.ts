/** Compares the rules of two versions of a schema by their texts. The cluster does not record these. */
import type { SchemaDeclarations } from '#server/declarations/read-declarations.ts';
import { isOpen, namedRightKey, textsOf, type Clause, type Rule } from '#server/graph/rules/access-rules.ts';
import { anyChange, ruleOfAction, sendingPictures } from '#server/graph/rules/actions.ts';
import { entityTypeName, propertyName } from '#server/graph/schema-names.ts';

/** Everything that can have rules, by its stored name, which `@was` keeps. */
export type RuleOutline = Readonly<Record<string, Ruled>>;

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
    for (const [right, rule] of rules?.named?.get(type) ?? [])
      outline[namedRightKey(type, right)] = { ...ruled(name, { [right]: rule }), isNamed: true };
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
    if (rule !== undefined && !isOpen(rule)) rights[right] = textsOfRule(rule);
  return { name, rights };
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

/** Describes each right that has gained a grant or lost a denial. A reworded condition counts too. */
export function widerRights({ before, after }: Readonly<Record<'before' | 'after', RuleOutline>>): readonly string[] {
  return Object.entries(after).flatMap(([key, now]) => {
    const former = before[key]?.rights;
    if (former === undefined) return [];
    return Object.keys({ ...former, ...now.rights }).flatMap((right) => {
      const [was, is] = [former[right] ?? open, now.rights[right] ?? open];
      const wider = `the right ${phrase(now, right)} may be wider than before`;
      const reasons = gainsOf(right, was, is).join('; ');
      const users = usersOf(after, key, 'grants');
      const gained = reasons && `${wider}: ${reasons}${users && `. This also widens the rights ${users}`}`;
      // If fewer people have a named right, the denials that use it hold for fewer people.
      const denying = usersOf(before, key, 'denials');
      const lost = denying && was.grants?.filter((text) => !isCovered(text, is.grants ?? [])).join(', ');
      const escaped =
        lost &&
        `the rights ${denying} may be wider than before: they are denied by the right ${phrase(now, right)}, which ${lost} no longer has`;
      return [gained, escaped].flatMap((line) => line || []);
    });
  });
}

function gainsOf(right: string, was: RuleTexts, now: RuleTexts): readonly string[] {
  // A grant to add or remove replaces the right to change the entity. So even the first one can widen.
  const granted = was.grants ?? (now.grants && (right === 'add' || right === 'remove') ? [] : null);
  const gained = granted === null ? [] : now.grants?.filter((text) => !isCovered(text, granted));
  return [
    ...(gained?.map((text) => `it is now granted to ${text}`) ?? [
      `it is no longer limited to ${granted?.join(', ') || 'operators'}`,
    ]),
    ...was.denials.filter((text) => !isCovered(text, now.denials)).map((text) => `it is no longer denied to ${text}`),
  ];
}

/** Lists the rights that a named right grants or denies. */
function usersOf(outline: RuleOutline, key: string, as: 'grants' | 'denials'): string {
  return Object.values(outline)
    .flatMap((each) =>
      Object.entries(each.rights).flatMap(([right, { named }]) =>
        named?.[as].includes(key) ? phrase(each, right) : [],
      ),
    )
    .join(', ');
}

/** `to read Post`, or `member of Group`. */
function phrase({ name, isNamed }: Ruled, right: string): string {
  return isNamed ? `${right} of ${name}` : `to ${right} ${name}`;
}

/** Whether one of the other clauses holds wherever this one does, as `author` does for `author where {…}` and `author and …`. */
function isCovered(text: string, others: readonly string[]): boolean {
  return others.some(
    (other) => `${text} `.startsWith(`${other} `) || (other === 'signedIn' && !/^(everybody|may[A-Z(])/.test(text)),
  );
}
