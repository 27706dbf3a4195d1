/** What the rules of a schema say about reading, whoever the client is. */
import type { StoreQuery } from '../cache-key.ts';
import { inverseTypes, propertyOfSpace, typesIn } from '../declarations.ts';
import type { AssociationDeclaration, Declarations, PropertyDeclaration } from '../declarations.ts';
import type { Entity } from '../entity.ts';
import type { AssociationType, EntityType } from '../identifiers.ts';
import { spellingsOf } from '../key-text.ts';
import { oncePer } from '../once-per.ts';
import { touchedBy } from '../query/touched-by.ts';
import { sortForm, valueForm } from '../query/property-indexes.ts';
import { valueIn } from '../schema-names.ts';
import { clausesOf, isOpen, noRule, type Clause, type Rule } from './access-rules.ts';

/** The rules about the lists of one association type. */
export interface ListRules {
  readonly fromType: EntityType;
  readonly toType: EntityType;
  /** Whether everybody may read all entities at this end. */
  readonly isFromOpen: boolean;
  readonly isToOpen: boolean;
  /** A rule at the owner of the list. Who has this right may read all listed entities, because their rule leads through the owner. */
  readonly ofOwner: Rule | null;
  /** Another rule at the owner. Who lacks this right may read no listed entity, because a denial leads through the owner. */
  readonly ofAny: Rule;
  /** Who may read the associations themselves. Null: everybody who may read both ends. */
  readonly ofEdges: EdgeRule | null;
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
}

const nobody: Rule = { grants: [], denials: [] };
const unknownList: ListRules = {
  fromType: '',
  toType: '',
  isFromOpen: false,
  isToOpen: false,
  ofOwner: null,
  ofAny: noRule,
  ofEdges: null,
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

  constructor({ entities, associations, rules }: Declarations) {
    this.#entities = entities;
    this.#rules = new Map([...entities.keys()].map((type) => [type, rules?.types.get(type)?.read ?? noRule]));
    for (const { type, properties } of entities.values()) {
      const guarded = [...properties.values()].flatMap((property) => {
        const rule = rules?.properties.get(type)?.get(property.name)?.read ?? noRule;
        return isOpen(rule) ? [] : { property, rule, indexes: [valueForm(property).key, sortForm(property).key] };
      });
      if (guarded.length > 0) this.#guarded.set(type, guarded);
    }
    this.#lists = new Map(
      [...associations.values()].map((association) => {
        const { type, inverse, fromType, toType } = association;
        const ends = { fromType, toType, isFromOpen: this.isOpen(fromType), isToOpen: this.isOpen(toType) };
        const back = associations.get(inverse ?? '');
        const ofOwner = back === undefined ? null : ruleOfOwner(this.ruleOf(toType), back);
        const ofAny = back?.single === true ? ruleOfAny(this.ruleOf(toType), back) : noRule;
        return [type, { ...ends, ofOwner, ofAny, ofEdges: edgeRuleOf(association, rules) }];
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
      (each) => (each.kind === 'property' && !each.isAway ? (this.guardOf(each.type, each.property) ?? []) : []),
    );
    return [...new Set(guards)];
  }

  /** Whether the entity, as the client sees it, has this unique value. `space`: where the value is stored as a key. */
  isFoundBy({ type, properties }: Entity, space: string, key: string): boolean {
    if (!this.#guarded.has(type)) return true;
    const declaration = this.#entities.get(type);
    const property = declaration?.properties.get(propertyOfSpace(space) ?? declaration.key ?? '');
    const value = property && valueIn(property, properties);
    return typeof value === 'string' && spellingsOf(key).includes(value);
  }

  listOf(type: AssociationType): ListRules {
    return this.#lists.get(type) ?? unknownList;
  }
}

export const rightsOf = oncePer((declarations: Declarations) => new ReadRights(declarations));

/** `rule`: that of the listed entities. `back`: leads from each of them to the owner of the list. Null: the owner alone never decides. */
function ruleOfOwner({ grants, denials }: Rule, back: AssociationDeclaration): Rule | null {
  const isThroughOwner = ({ steps }: Clause): boolean => steps?.[0]?.type === back.type;
  const atOwner = (clause: Clause): Clause => ({ ...clause, steps: clause.steps?.slice(1) ?? null, where: [] });
  if (!denials.every((denial) => back.single && isThroughOwner(denial))) return null;
  // Where a path goes on after a list, it follows only a part of the list, perhaps without this owner.
  const enough = grants?.filter(
    (grant) => isThroughOwner(grant) && grant.where.length === 0 && (back.single || grant.steps?.length === 1),
  );
  return enough?.length === 0 ? null : { grants: enough?.map(atOwner) ?? null, denials: denials.map(atOwner) };
}

/** The denials that hold for all listed entities or for none. `back` is single. */
function ruleOfAny({ denials }: Rule, back: AssociationDeclaration): Rule {
  const throughOwner = denials.filter(({ steps, where }) => steps?.[0]?.type === back.type && where.length === 0);
  return {
    grants: null,
    denials: throughOwner.map((denial) => ({ ...denial, steps: denial.steps?.slice(1) ?? null })),
  };
}

function edgeRuleOf(association: AssociationDeclaration, rules: Declarations['rules']): EdgeRule | null {
  const stated = [association.type, ...inverseTypes(association)].find((type) => rules?.associations.has(type));
  const rule = rules?.associations.get(stated ?? '')?.read ?? noRule;
  if (isOpen(rule)) return null;
  const inParts = (clause: Clause): EdgeClause => {
    const { steps, isFromTarget } = clause;
    const own = { ...clause, steps: isFromTarget ? null : steps };
    const target = { ...clause, steps: isFromTarget ? steps : null, where: [] };
    return stated === association.type ? { from: own, to: target } : { from: target, to: own };
  };
  return { grants: rule.grants?.map(inParts) ?? null, denials: rule.denials.map(inParts) };
}

/** Whether the app itself hides something by this rule. The rules of a module may come with a later release. */
export function isStatedByApp(rule: Rule): boolean {
  return rule.grants?.length === 0 || clausesOf(rule).some(({ isBuiltIn }) => isBuiltIn !== true);
}
