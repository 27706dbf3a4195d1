import { createHash } from 'node:crypto';
import {
  entityRights,
  isOpen,
  type AccessRules,
  type Clause,
  type EntityRight,
  type Rule,
  type Rules,
} from '#server/graph/rules/access-rules.ts';
import { plainPathOf } from '#server/graph/rules/client-conditions.ts';
import type { Conditions } from '#server/graph/query/indexed-query.ts';
import { constraintBounds } from '#server/graph/declarations.ts';
import type { Declarations, PropertyConstraint, PropertyDeclaration } from '#server/graph/declarations.ts';
import { asFormerCondition } from '#server/graph/query/former-texts.ts';

/**
 * The SHA-256 of everything that two nodes must agree on. It does not depend on the order of the declarations. Nodes of successive releases
 * compare it, so the same schema must keep its digest: a new part is left out where a schema does not use it.
 */
export function digestOf({ entities, associations, rules }: Omit<Declarations, 'digest'>): string {
  const byName = <Value>(map: ReadonlyMap<string, Value>): readonly Value[] =>
    [...map].sort(([left], [right]) => (left < right ? -1 : 1)).map(([, value]) => value);
  const propertiesIn = (properties: ReadonlyMap<string, PropertyDeclaration>): readonly unknown[] =>
    byName(properties).map(({ name, kind, list, required, defaultValue, values, constraint, computed }) => [
      name,
      kind,
      list,
      required,
      defaultValue ?? null,
      ...(values === undefined ? [] : [[...values].sort()]),
      ...(constraint === undefined ? [] : [boundsIn(constraint)]),
      ...(computed === undefined ? [] : [computed.key]),
    ]);
  const canonical = [
    byName(entities).map(({ type, key, properties, unique, combinations }) => [
      type,
      key,
      propertiesIn(properties),
      ...(unique === undefined ? [] : [unique.toSorted()]),
      ...(combinations === undefined ? [] : [combinations.map(({ space }) => space).toSorted()]),
    ]),
    byName(associations).map(
      ({ type, inverse, fromType, toType, single, required = false, onDelete = null, properties = null }) => [
        type,
        inverse,
        fromType,
        toType,
        single,
        ...(required || onDelete !== null ? [required, onDelete] : []),
        ...(properties === null ? [] : [propertiesIn(properties.properties)]),
      ],
    ),
    ...(rules === undefined ? [] : [canonicalRules(rules)]),
  ];
  return createHash('sha256').update(JSON.stringify(canonical)).digest('hex');
}

function boundsIn({ maxItems, maxBytes, types, ...bounds }: PropertyConstraint): readonly unknown[] {
  return [
    ...constraintBounds.map((bound) => bounds[bound] ?? null),
    ...(maxItems === undefined ? [] : [maxItems]),
    ...(maxBytes === undefined && types === undefined ? [] : [[maxBytes ?? null, types?.toSorted() ?? null]]),
  ];
}

/** Whether an association is single is in the digest already. */
function withoutNewest(key: string, value: unknown): unknown {
  return key === 'newest' ? undefined : asFormerCondition(key, value);
}

/** Equal for clauses that mean the same, however they are written. */
export function clauseKey({ where, ofTarget = [], caller, after }: Clause): string {
  const keysOf = (all: Conditions) => all.map((each) => JSON.stringify(each, withoutNewest)).toSorted();
  const isAtTarget = ofTarget.length > 0;
  const [first, second] = isAtTarget ? [ofTarget, where] : [where, ofTarget];
  const path = plainPathOf(first[0]);
  const rest = keysOf(path === null ? first : first.slice(1)).map((key) => (isAtTarget ? `target ${key}` : key));
  const further = [...(caller ? [caller.key] : []), ...(after ? ['after', ...keysOf(after)] : [])];
  return [isAtTarget, ...(path ?? ['*']), ...rest, ...keysOf(second), ...further].join(' ');
}

function textsOf({ grants, denials }: Rule): unknown {
  const granted = grants && grants.map(clauseKey).toSorted();
  return denials.length === 0 ? granted : { granted, denied: denials.map(clauseKey).toSorted() };
}

/** The rules in a form that is equal on all nodes with the same rules, even if their schemas use other names or another order. */
function canonicalRules(rules: AccessRules): unknown {
  const { subject, types, properties, associations, actions, named, repeated, isStrict } = rules;
  const ifStated = (rule: Rule): readonly unknown[] => (isOpen(rule) ? [] : [textsOf(rule)]);
  const sorted = (entries: readonly (readonly [string, ...unknown[]])[]): readonly unknown[] =>
    entries.toSorted(([left], [right]) => (left < right ? -1 : 1));
  const rightsOf = (rights: Rules<EntityRight>): readonly unknown[] => {
    const [read, ...others] = entityRights.map((right) => textsOf(rights[right]));
    // Equal rights to create, update and delete count as one, like `write`.
    return [read, ...(new Set(others.map((each) => JSON.stringify(each))).size === 1 ? others.slice(0, 1) : others)];
  };
  const ofProperties = [...properties].flatMap(([type, byName]) =>
    [...byName].map(([name, { read, write }]) => [`${type}.${name}`, textsOf(read), ...ifStated(write)] as const),
  );
  // Functions and pages ask for a named right, so it counts even if no rule uses it.
  const ofNamed = [...(named ?? [])].flatMap(([type, byName]) =>
    [...byName].map(([name, rule]) => [`${type}.${name}`, textsOf(rule)] as const),
  );
  return [
    subject?.space ?? null,
    subject?.property ?? null,
    sorted([...types].map(([type, rights]) => [type, ...rightsOf(rights)])),
    sorted(
      [...associations].map(([type, { read, add, remove }]) => [
        type,
        textsOf(add),
        textsOf(remove),
        ...ifStated(read),
      ]),
    ),
    ...(ofProperties.length === 0 ? [] : [sorted(ofProperties)]),
    ...(actions === undefined ? [] : [sorted([...actions].map(([name, rule]) => [name, textsOf(rule)]))]),
    ...(isStrict ? ['strict'] : []),
    ...(named === undefined ? [] : [{ named: sorted(ofNamed) }]),
    ...(repeated === undefined ? [] : [{ repeated }]),
  ];
}
