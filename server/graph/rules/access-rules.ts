import type { AssociationType, EntityType } from '../identifiers.ts';
import type { Condition, Conditions } from '../query/indexed-query.ts';
import { oncePer } from '../once-per.ts';
import { ifCaller, isAboutCaller, namesClient, type CallerCondition } from './client-conditions.ts';
import { nestedConditions } from './logic.ts';

/** The rights to read and change the graph, as the SDL declares them with `@subject`, `@access`, `@deny` and `@right`. */
export interface AccessRules {
  /** The app states a rule or `@strict`. People then read and write only declared properties, also at the built-in types. */
  readonly isStrict?: boolean;
  /** The property that names the client. Null if clients are nobody, and no rule has a path. */
  readonly subject: SubjectProperty | null;
  /** Types that are not here have no rules. */
  readonly types: ReadonlyMap<EntityType, Rules<EntityRight>>;
  /** By type and name. They apply in addition to those of the entity. */
  readonly properties: ReadonlyMap<EntityType, ReadonlyMap<string, Rules<PropertyRight>>>;
  /** By the type of the end that declares them. Associations that are not here follow the rules of the entities that they belong to. */
  readonly associations: ReadonlyMap<AssociationType, AssociationRules>;
  /** Who may read a list with `@through`, by type and field. */
  readonly lists: ReadonlyMap<EntityType, ReadonlyMap<string, Rule>>;
  /** By the names of actions (`actions.ts`). Absent: none has a rule. */
  readonly actions?: ReadonlyMap<string, Rule>;
  /** The rights of `@right`, by type and name. The other rules contain copies of their clauses. Absent: there are none. */
  readonly named?: ReadonlyMap<EntityType, ReadonlyMap<string, Rule>>;
  /** The associations that a path repeats with `+`, sorted. Absent: there are none. */
  readonly repeated?: readonly AssociationType[];
}

/** Whether only operators have the rights that no rule grants. The rules of jobs alone do not make an app one with rules. */
export function isClosed(rules: Pick<AccessRules, 'isStrict' | 'subject'> | undefined): boolean {
  return rules !== undefined && (rules.isStrict === true || rules.subject !== null);
}

/** The property that names the entity of a client: its value is the subject of the client's token. */
export interface SubjectProperty {
  readonly type: EntityType;
  readonly property: string;
  /** Where its values are stored as keys (`KeySpace`). */
  readonly space: string;
  /** Set if the names of accounts are their email addresses. */
  readonly isEmail?: true;
}

export const entityRights = ['read', 'create', 'update', 'delete'] as const;
export type EntityRight = (typeof entityRights)[number];
export const propertyRights = ['read', 'write'] as const;
export type PropertyRight = (typeof propertyRights)[number];
export const associationRights = ['read', 'add', 'remove'] as const;
export type AssociationRight = (typeof associationRights)[number];

export type Rules<Right extends string> = Readonly<Record<Right, Rule>>;

/** Without grants, `add` and `remove` take the right to change the entities that the association belongs to. */
export interface AssociationRules extends Rules<AssociationRight> {
  /** The field that declares them, such as `Photo.likedBy`. */
  readonly field: string;
}

/** Who has one right: the clients for whom a grant holds, and no denial. */
export interface Rule {
  /** Who has the right. An empty list means nobody. Null means everybody, but for changes, the subject must have an entity. */
  readonly grants: readonly Clause[] | null;
  readonly denials: readonly Clause[];
  /** `grants` is null because of these grants to everybody. Only explanations need them. */
  readonly openedBy?: readonly Clause[];
  /** The schema states no grant. This says which directive is missing. */
  readonly missing?: string;
  /** Set if the rule stands for conditions of a client (`exclusions.ts`). It is their JSON. */
  readonly exclusionKey?: string;
}

export function namedRightKey(type: EntityType, name: string): string {
  return `right ${type}.${name}`;
}

export const noRule: Rule = { grants: null, denials: [] };
/** Only operators have the right. */
export const nobody: Rule = { grants: [], denials: [] };

export function isOpen({ grants, denials }: Rule): boolean {
  return grants === null && denials.length === 0;
}

/** The rule without its grants. */
export const denialsOf = oncePer(({ denials }: Rule): Rule => ({ grants: null, denials }));

export function clausesOf({ grants, denials }: Rule): readonly Clause[] {
  return [...(grants ?? []), ...denials];
}

/** Each text once: all clauses that one grant inherits have the same. */
export function textsOf(clauses: readonly Clause[]): readonly string[] {
  return [...new Set(clauses.map(({ text }) => text))];
}

/** The path of a clause as the schema states it. */
export function pathOf({ text }: Clause): string {
  return text.replace(/ (where \{|after \{|if the caller has \{|at a ).*/s, '');
}

/** The end of a refusal, so that the author of an app need not guess which rule has refused. */
export function explained({ grants, denials, missing }: Rule): string {
  if (missing !== undefined) return ` (${missing})`;
  const textOf = (clauses: readonly Clause[]): string => textsOf(clauses).join(', ') || 'nobody';
  const parts = [grants && `allows it to: ${textOf(grants)}`, denials.length > 0 && `denies it to: ${textOf(denials)}`];
  return parts.some(Boolean) ? ` (the schema ${parts.filter(Boolean).join('; it ')})` : '';
}

/** A grant or a denial. It holds if all its conditions do. A path is one of them (`client-conditions.ts`). */
export interface Clause {
  /** As the SDL states it, such as `group.members`. */
  readonly text: string;
  /** The file and line of that text. Absent: no schema states the clause. */
  readonly location?: string;
  /** For a clause that `@right` states: the `namedRightKey` of that right. */
  readonly namedRight?: string;
  /** For an inherited clause: the statement of another rule that it comes from, and so on. */
  readonly origins?: readonly Pick<Clause, 'text' | 'location' | 'namedRight'>[];
  /** The conditions on the entity at which the rule stands. */
  readonly where: Conditions;
  /** For associations: the conditions on the entity at the other end. */
  readonly ofTarget?: Conditions;
  /** For a grant to update: what must hold afterwards, in place of the grant itself (`after-update.ts`). */
  readonly after?: Conditions;
  /** It is stated for `everybody` or `signedIn`, and not for a path. That matters only at a symmetric association. */
  readonly isToEverybody?: boolean;
  /** For an inherited grant: the denials that limit only this one. Its last conditions are their negations. Only explanations need them. */
  readonly exceptions?: readonly Clause[];
  /** It holds only for clients that meet this. */
  readonly caller?: CallerCondition;
  /** A module states it, and not the app. */
  readonly isBuiltIn?: boolean;
}

/** All conditions of a clause, on both ends and on the caller. */
export function conditionsIn({ where, ofTarget = [], caller }: Clause): Conditions {
  return [...where, ...ofTarget, ...ifCaller(caller)];
}

/** The conditions on the caller that a rule states or inherits. */
export function callersIn(rule: Rule): readonly CallerCondition[] {
  const all = nestedConditions(clausesOf(rule).flatMap(conditionsIn));
  return all.filter(isAboutCaller).map(({ caller }) => caller);
}

/** The clause, with the conditions on each end changed. */
export function mapConditions(clause: Clause, change: (where: Conditions) => Conditions): Clause {
  return { ...clause, where: change(clause.where), ...(clause.ofTarget && { ofTarget: change(clause.ofTarget) }) };
}

/** Whether the clause holds for every client and entity. */
export function isForAll({ where, ofTarget = [], caller }: Clause): boolean {
  return where.length + ofTarget.length === 0 && caller === undefined;
}

/** Who may delete an entity that is hidden from them: those whom a grant to delete it names alone, such as `author`. */
export const ruleOfTakingBack = oncePer(({ grants, denials }: Rule): Rule => {
  const namesAlone = (each: Condition): boolean =>
    each.kind === 'associated' ? each.newest === 1 && each.where.some(namesClient) : namesClient(each);
  return { grants: grants?.filter(({ where }) => where.some(namesAlone)) ?? [], denials };
});

export function mapRules(rules: AccessRules, change: (rule: Rule) => Rule): AccessRules {
  const rights =
    <Right extends string>(names: readonly Right[]) =>
    <Stated extends Rules<Right>>(stated: Stated): Stated => ({
      ...stated,
      ...Object.fromEntries(names.map((name) => [name, change(stated[name])])),
    });
  return {
    ...rules,
    types: mapValues(rules.types, rights(entityRights)),
    properties: mapValues(rules.properties, (byName) => mapValues(byName, rights(propertyRights))),
    associations: mapValues(rules.associations, rights(associationRights)),
    lists: mapValues(rules.lists, (byName) => mapValues(byName, change)),
    ...(rules.actions && { actions: mapValues(rules.actions, change) }),
    ...(rules.named && { named: mapValues(rules.named, (byName) => mapValues(byName, change)) }),
  };
}

export function allRules(rules: AccessRules): readonly Rule[] {
  const all: Rule[] = [];
  mapRules(rules, (rule) => {
    all.push(rule);
    return rule;
  });
  return all;
}

/** The rules for reading the entities of a type, their properties, and their lists along paths. */
export function readRulesOf(rules: AccessRules | undefined, type: EntityType): readonly Rule[] {
  return [
    rules?.types.get(type)?.read ?? noRule,
    ...[...(rules?.properties.get(type)?.values() ?? [])].map(({ read }) => read),
    ...(rules?.lists.get(type)?.values() ?? []),
  ];
}

export function mapValues<Value, Result>(
  map: ReadonlyMap<string, Value>,
  change: (value: Value) => Result,
): ReadonlyMap<string, Result> {
  return new Map([...map].map(([key, value]) => [key, change(value)]));
}
