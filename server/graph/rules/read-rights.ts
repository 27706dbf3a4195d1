/** What the rules of a schema say about reading, whoever the client is. */
import type { StoreQuery } from '../cache-key.ts';
import { inverseTypes, propertyOfSpace, typesIn } from '../declarations.ts';
import type { AssociationDeclaration, Declarations, PropertyDeclaration } from '../declarations.ts';
import type { Entity } from '../entity.ts';
import type { AssociationType, EntityType } from '../identifiers.ts';
import { spellingsOf } from '../key-text.ts';
import { oncePer } from '../once-per.ts';
import { isAboutEdge, type Condition, type Conditions } from '../query/indexed-query.ts';
import { touchedBy } from '../query/touched-by.ts';
import { formsOf } from '../query/property-indexes.ts';
import { valueIn } from '../schema-names.ts';
import { clausesOf, isForAll, isOpen, nobody, noRule, type Clause, type Rule } from './access-rules.ts';
import { isAboutCaller, leadsToClient } from './client-conditions.ts';
import { typesOfRule } from './excluding-types.ts';
import { implies } from './implied-rules.ts';
import { anyOf, not } from './logic.ts';

/** The rules about the lists of one association type. */
export interface ListRules {
  readonly fromType: EntityType;
  readonly toType: EntityType;
  readonly inverse: AssociationType | null;
  /** Whether everybody may read all entities at this end. */
  readonly isFromOpen: boolean;
  readonly isToOpen: boolean;
  /** Who may read the owner of a list may read all of it: neither its associations nor their ends have rules. */
  readonly hasOpenEntries: boolean;
  /** A rule at the owner of the list. Who has this right may read all listed entities, except for `pastOwner`. */
  readonly ofOwner: Rule | null;
  /** Who may read the owner has the right of `ofOwner`, as for the comments of a post. */
  readonly isOwnerEnough: boolean;
  /** The denials of the listed entities that do not lead through the owner. */
  readonly pastOwner: Rule;
  /** Another rule at the owner. Who lacks this right may read no listed entity, because a denial or all grants lead through the owner. */
  readonly ofAny: Rule;
  /** Who may read the associations themselves. Null: everybody who may read both ends. */
  readonly ofEdges: EdgeRule | null;
  /** The removal of an association can make the owner or some entries visible, as that of a ban does. */
  readonly opensByRemoval: boolean;
}

/** A rule for reading an association, seen from one of its ends. */
export interface EdgeRule {
  readonly grants: readonly EdgeClause[] | null;
  readonly denials: readonly EdgeClause[];
}

/** A clause in two parts, one for each end. It holds if both do. */
export interface EdgeClause {
  readonly from: Clause;
  readonly to: Clause;
}

/** A property that not everybody may read who may read its entity. */
export interface GuardedProperty {
  readonly property: PropertyDeclaration;
  readonly rule: Rule;
  /** The keys of its indexes. */
  readonly indexes: readonly string[];
  /** It has an index or is unique, so an argument can ask about it. */
  readonly isFoundBy: boolean;
}

const unknownList: ListRules = {
  fromType: '',
  toType: '',
  inverse: null,
  isFromOpen: false,
  isToOpen: false,
  hasOpenEntries: false,
  ofOwner: null,
  isOwnerEnough: false,
  pastOwner: nobody,
  ofAny: noRule,
  ofEdges: null,
  opensByRemoval: false,
};

/** The rules of a schema about reading, by type. Computed once for each schema, since they are needed for every entity. */
export class ReadRights {
  /** Whether some entities, properties or associations can be read by some clients only. */
  readonly hidesAny: boolean;
  /** Whether the app hides something, beyond what modules hide. */
  readonly hidesByApp: boolean;
  readonly #rules: ReadonlyMap<EntityType, Rule>;
  readonly #guarded = new Map<EntityType, readonly GuardedProperty[]>();
  readonly #entities: Declarations['entities'];
  readonly #lists: ReadonlyMap<AssociationType, ListRules>;

  constructor(declarations: Declarations) {
    const { entities, associations, rules } = declarations;
    this.#entities = entities;
    this.#rules = new Map([...entities.keys()].map((type) => [type, rules?.types.get(type)?.read ?? noRule]));
    for (const { type, properties, key, keyBefore, unique = [], combinations = [] } of entities.values()) {
      const combined = combinations.flatMap((each) => each.properties.map(({ name }) => name));
      const keys = new Set([key, keyBefore, ...unique, ...combined]);
      const guarded = [...properties.values()].flatMap((property) => {
        const rule = rules?.properties.get(type)?.get(property.name)?.read ?? noRule;
        const isFoundBy = property.isIndexed === true || keys.has(property.name);
        return isOpen(rule) ? [] : { property, rule, indexes: formsOf(property).map((form) => form.key), isFoundBy };
      });
      if (guarded.length > 0) this.#guarded.set(type, guarded);
    }
    this.#lists = new Map(
      [...associations.values()].map((association) => {
        const { type, inverse, fromType, toType } = association;
        const ends = { fromType, toType, isFromOpen: this.isOpen(fromType), isToOpen: this.isOpen(toType) };
        const back = associations.get(inverse ?? '');
        const { ofOwner, pastOwner } = back === undefined ? unknownList : rulesOfOwner(this.ruleOf(toType), back);
        const ofAny = back?.single === true && entities.has(toType) ? ruleOfAny(this.ruleOf(toType), back) : noRule;
        const isOwnerEnough = ofOwner !== null && entities.has(fromType) && implies(this.ruleOf(fromType), ofOwner);
        const ofEdges = edgeRuleOf(association, declarations);
        const opensByRemoval = [
          ...[fromType, toType].flatMap(typesIn).map((each) => this.ruleOf(each)),
          ...[type, inverse ?? type].map((each) => rules?.associations.get(each)?.read ?? noRule),
        ].some((rule) => isStatedByApp(rule) && typesOfRule(rule).length > 0);
        const hasOpenEntries = ends.isToOpen && ofEdges === null;
        return [
          type,
          { ...ends, inverse, hasOpenEntries, ofOwner, isOwnerEnough, pastOwner, ofAny, ofEdges, opensByRemoval },
        ];
      }),
    );
    const all = [...(rules?.types.values() ?? []), ...(rules?.associations.values() ?? [])];
    this.hidesAny = this.#guarded.size + (rules?.lists.size ?? 0) > 0 || all.some(({ read }) => !isOpen(read));
    this.hidesByApp = this.#guarded.size > 0 || all.some(({ read }) => isStatedByApp(read));
  }

  /** Nobody may read undeclared types: a missing file may have their rules. */
  ruleOf(type: EntityType): Rule {
    return this.#rules.get(type) ?? nobody;
  }

  /** Whether everybody may read all entities of this type, or of all these types. */
  isOpen(types: string): boolean {
    const rule = this.#rules.get(types);
    return rule === undefined ? typesIn(types).every((type) => isOpen(this.ruleOf(type))) : isOpen(rule);
  }

  /** The properties of a type that have rules of their own. Undefined: none has. */
  guardedOf(type: EntityType): readonly GuardedProperty[] | undefined {
    return this.#guarded.get(type);
  }

  /** The rule of the property that has this index. */
  guardOf(type: EntityType, key: string): Rule | undefined {
    return this.#guarded.get(type)?.find(({ indexes }) => indexes.includes(key))?.rule;
  }

  /** The rules of the properties by which the query finds, sorts or groups its entities. */
  guardsOf(query: StoreQuery): readonly Rule[] {
    if (!('where' in query) || !this.#guarded.has(query.type)) return [];
    const { type, where = [] } = query;
    const guards = touchedBy('within' in query ? query : { kind: 'count-indexed', type, within: null, where }).flatMap(
      (each) =>
        each.kind === 'property' && !each.isOfAssociated ? (this.guardOf(each.type, each.property) ?? []) : [],
    );
    return [...new Set(guards)];
  }

  /**
   * Whether the entity, as the client sees it, has this unique value. `space`: where the value is stored as a key. The associations of a combination
   * are not checked.
   */
  isFoundBy(entity: Entity & { readonly unreadable?: ReadonlySet<string> }, space: string, key: string): boolean {
    const { type, properties, unreadable } = entity;
    if (!this.#guarded.has(type)) return true;
    const declaration = this.#entities.get(type);
    const combination = declaration?.combinations?.find((each) => each.space === space);
    if (combination !== undefined) return !combination.properties.some(({ name }) => unreadable?.has(name));
    const property = declaration?.properties.get(propertyOfSpace(space) ?? declaration.key ?? '');
    const value = property && valueIn(property, properties);
    return typeof value === 'string' && spellingsOf(key).includes(value);
  }

  listOf(type: AssociationType): ListRules {
    return this.#lists.get(type) ?? unknownList;
  }
}

export const rightsOf = oncePer((declarations: Declarations) => new ReadRights(declarations));

/** `rule`: that of the listed entities. `back`: leads from each of them to the owner of the list. */
function rulesOfOwner(
  { grants, denials }: Rule,
  back: AssociationDeclaration,
): Pick<ListRules, 'ofOwner' | 'pastOwner'> {
  const enough = grants?.flatMap((grant) => clauseAtOwner(grant, back) ?? []) ?? null;
  const atOwner = denials.map((denial) => (back.single ? denialAtOwner(denial, back) : null));
  return {
    ofOwner: enough?.length === 0 ? null : { grants: enough, denials: atOwner.filter((each) => each !== null) },
    pastOwner: { grants: null, denials: denials.filter((_, position) => atOwner[position] === null) },
  };
}

/** If this clause fails at the owner of a list, the denial fails for all listed entities. Null: the owner says too little about it. */
function denialAtOwner(denial: Clause, back: AssociationDeclaration): Clause | null {
  const parts = denial.where.map((each) => conditionAtOwner(each, back));
  const where = parts.flatMap((each) => each ?? []);
  return where.some(leadsToClient) || (where.length > 0 && !parts.includes(null)) ? { ...denial, where } : null;
}

/** If this clause holds at the owner of a list, the given one holds for all listed entities. Null: it asks about more than the owner. */
function clauseAtOwner(clause: Clause, back: AssociationDeclaration): Clause | null {
  const where = conditionsAtOwner(clause.where, back);
  return where && { ...clause, where };
}

function conditionsAtOwner(where: Conditions, back: AssociationDeclaration): Conditions | null {
  const parts = where.map((each) => conditionAtOwner(each, back));
  return parts.every((each) => each !== null) ? parts.flat() : null;
}

function conditionAtOwner(condition: Condition, back: AssociationDeclaration): Conditions | null {
  if (condition.kind === 'associated')
    return condition.association === back.type && !condition.where.some(isAboutEdge) ? condition.where : null;
  if (condition.kind === 'any') {
    const alternatives = condition.of.map((each) => conditionsAtOwner(each, back));
    return alternatives.every((each) => each !== null) ? anyOf(alternatives) : null;
  }
  if (condition.kind !== 'not') return isAboutCaller(condition) ? [condition] : null;
  // If an entity has several owners, another one may meet what this one does not.
  const negated = back.single ? conditionsAtOwner(condition.where, back) : null;
  return negated && not(negated);
}

/** The part of the rule that holds for all listed entities or for none. `back` is single. */
function ruleOfAny({ grants, denials }: Rule, back: AssociationDeclaration): Rule {
  const atOwner = grants?.map((grant) => (isForAll(grant) ? null : clauseAtOwner(grant, back)));
  return {
    grants: atOwner?.every((each) => each !== null) === true ? atOwner : null,
    denials: denials.flatMap((denial) => clauseAtOwner(denial, back) ?? []),
  };
}

/** Null: everybody who may read both ends may read the association. */
export function edgeRuleOf(
  association: AssociationDeclaration,
  { rules }: Pick<Declarations, 'rules'>,
): EdgeRule | null {
  const stated =
    [association.type, ...inverseTypes(association)].find((type) => rules?.associations.has(type)) ?? association.type;
  const rule = rules?.associations.get(stated)?.read ?? noRule;
  if (isOpen(rule)) return null;
  if (association.inverse === association.type) return symmetricRule(rule);
  const partsOf = stated === association.type ? inParts : inReversedParts;
  return { grants: rule.grants?.map(partsOf) ?? null, denials: rule.denials.map(partsOf) };
}

/** A symmetric association is the same from both ends, so a clause may hold at either. But it is only public if both ends make it so. */
function symmetricRule({ grants, denials }: Rule): EdgeRule {
  const atEitherEnd = (clause: Clause): readonly EdgeClause[] => [inParts(clause), inReversedParts(clause)];
  const toEverybody = grants?.filter(({ isToEverybody }) => isToEverybody) ?? [];
  const atEnds = (grant: Clause): readonly EdgeClause[] =>
    grant.isToEverybody ? toEverybody.map((other) => ({ from: grant, to: other })) : atEitherEnd(grant);
  return { grants: grants?.flatMap(atEnds) ?? null, denials: denials.flatMap(atEitherEnd) };
}

/** A clause of an association, seen from the end that states it. */
export const inParts = oncePer(({ ofTarget = [], exceptions = [], ...from }: Clause): EdgeClause => {
  // Each exception belongs to the end from which it is inherited.
  const atTarget = exceptions.flatMap(({ ofTarget: where, ...denial }) => (where ? { ...denial, where } : []));
  return {
    from: { ...from, exceptions: exceptions.filter((each) => each.ofTarget === undefined) },
    to: { ...from, where: ofTarget, exceptions: atTarget },
  };
});

function inReversedParts(clause: Clause): EdgeClause {
  const { from, to } = inParts(clause);
  return { from: to, to: from };
}

/** Whether the app itself hides something by this rule. The rules of a module may come with a later release. */
export function isStatedByApp(rule: Rule): boolean {
  return rule.grants?.length === 0 || clausesOf(rule).some(({ isBuiltIn }) => isBuiltIn !== true);
}
