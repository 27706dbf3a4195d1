/** Finds the properties and associations that the rules of a schema read. `onDelete` counts as a rule. */
import { hash } from 'node:crypto';
import { isOneOf, typesIn } from '../declarations.ts';
import type { AssociationDeclaration, Declarations, PropertyDeclaration } from '../declarations.ts';
import { inverseName, isInverseName } from '../derived-names.ts';
import type { JsonValue } from '../entity.ts';
import type { AssociationType, EntityType } from '../identifiers.ts';
import { oncePer } from '../once-per.ts';
import type { Conditions, IndexCondition } from '../query/indexed-query.ts';
import { formsOf } from '../query/property-indexes.ts';
import { narrowedType } from '../query/touched-by.ts';
import { clausesOf, type Clause } from '../rules/access-rules.ts';
import { ifCaller, isAboutCaller } from '../rules/client-conditions.ts';
import { placedRules, ruleName, type PlacedRule } from '../rules/placed-rules.ts';
import { entityTypeName, propertyName, shownProperties } from '../schema-names.ts';

/** What a rule reads of the entities of one type, and how it was declared. The cluster records it, by stored names. */
export type RuleInput = PropertyInput | AssociationInput;

type Input = {
  readonly type: EntityType;
  /** A short hash for each rule that reads it. Empty: only the rules of an earlier schema did. */
  readonly rules: readonly string[];
};

export type PropertyInput = Input & {
  /** The associations that have the property. Null: the entities have it. */
  readonly association: AssociationType | null;
  readonly property: string;
  /** Null: not known. */
  readonly kind: string | null;
  readonly values: readonly string[] | null;
  readonly defaultValue: JsonValue;
};

export type AssociationInput = Input & {
  readonly association: AssociationType;
  readonly property: null;
  readonly field: string | null;
  readonly inverse: AssociationType | null;
  readonly toType: string;
  readonly single: boolean;
  readonly onDelete: string | null;
};

export interface UsedInput {
  readonly input: RuleInput;
  /** The rules that read it, in words, by their hashes. */
  readonly readers: ReadonlyMap<string, string>;
  /** No right depends on it. */
  readonly isOnlyForDeletion: boolean;
  /** What they ask of a property. */
  readonly conditions: readonly IndexCondition[];
}

type Place = Pick<RuleInput, 'type' | 'association' | 'property'>;

export function inputKey({ type, association, property }: Place): string {
  return JSON.stringify([type, association, property]);
}

/** The name by which `purge` and `@abandon` know the data, such as `Person.isPrivate`. */
export function dataName({ type, association, property }: Place): string {
  const owner = association !== null && isInverseName(association) ? inverseName(association) : (association ?? type);
  return property === null ? owner : `${owner}.${property}`;
}

/** The property that shows the values which are stored at this place. */
export function propertyAt(own: Declarations, place: Place): PropertyDeclaration | undefined {
  const [all, name] = [propertiesAt(own, place), place.property ?? ''];
  return all && (all.get(name) ?? shownProperties(all).get(name));
}

/** Such as `Person.isLocked`, by the names in the schema. */
export function fieldName(own: Declarations, input: RuleInput): string {
  const type = entityTypeName(own, input.type);
  if (input.property === null) return `${type}.${input.field ?? input.association}`;
  const [owner, property] = [own.associations.get(input.association ?? '')?.properties, propertyAt(own, input)];
  return `${owner?.type ?? type}.${property ? propertyName(property) : input.property}`;
}

export function propertiesAt({ associations, entities }: Declarations, { type, association }: Omit<Place, 'property'>) {
  return (association === null ? entities.get(type) : associations.get(association)?.properties)?.properties;
}

export function propertyInput(owner: Omit<Place, 'property'>, declared: PropertyDeclaration): PropertyInput {
  const { name: property, kind, values = null, defaultValue = null } = declared;
  return { ...owner, property, kind, values, defaultValue, rules: [] };
}

export function associationInput(type: EntityType, declared: AssociationDeclaration): AssociationInput {
  const { type: association, field = null, inverse, toType, single, onDelete = null } = declared;
  return { type, association, property: null, field, inverse, toType, single, onDelete, rules: [] };
}

/** By `inputKey`. The rules of modules are left out, since no app can change what they read. */
export const ruleInputsOf = oncePer((own: Declarations): ReadonlyMap<string, UsedInput> => {
  const inputs = new InputCollector(own);
  for (const placed of placedRules(own))
    for (const clause of clausesOf(placed.rule).filter(({ isBuiltIn }) => isBuiltIn !== true)) {
      const [name, { location }] = [ruleName(placed), clause];
      inputs.addClause(clause, placed, [ruleHash(placed.key), location === undefined ? name : `${name} (${location})`]);
    }
  const ofRights = new Set(inputs.found.keys());
  for (const { type, fromType, toType, field, onDelete } of own.associations.values()) {
    if (onDelete === undefined) continue;
    const name = `the deletion of a ${entityTypeName(own, toType)} (${onDelete} at ${entityTypeName(own, fromType)}.${field})`;
    for (const deleted of typesIn(toType)) inputs.addAssociation(type, fromType, [deletionRule(deleted), name]);
  }
  return new Map([...inputs.found].map(([key, used]) => [key, { ...used, isOnlyForDeletion: !ofRights.has(key) }]));
});

type Ends = Pick<PlacedRule, 'from' | 'to'>;

/** What these clauses of one rule read. */
export function inputsOf(own: Declarations, at: Ends, clauses: readonly Clause[]): readonly RuleInput[] {
  const inputs = new InputCollector(own);
  for (const clause of clauses) inputs.addClause(clause, at, ['', '']);
  return [...inputs.found.values()].map(({ input }) => input);
}

type Reader = readonly [hash: string, name: string];

function ruleHash(key: string): string {
  return hash('sha256', key, 'base64url').slice(0, 5);
}

/** The hash that stands for every `onDelete` of associations to this type. */
export function deletionRule(type: EntityType): string {
  return ruleHash(`onDelete ${type}`);
}

/** What conditions are about: entities of these types, to which this association has led. */
interface Scope {
  readonly reader: Reader;
  readonly types: string;
  readonly association?: AssociationType;
}

class InputCollector {
  readonly found = new Map<string, { input: RuleInput; readers: Map<string, string>; conditions: IndexCondition[] }>();
  readonly #own: Declarations;

  constructor(own: Declarations) {
    this.#own = own;
  }

  addClause({ where, after = [], ofTarget = [], caller }: Clause, { from, to = '' }: Ends, reader: Reader): void {
    this.addConditions([...where, ...after, ...ifCaller(caller)], { reader, types: from });
    this.addConditions(ofTarget, { reader, types: to });
  }

  addConditions(where: Conditions, outer: Scope): void {
    const scope = { ...outer, types: narrowedType(outer.types, where) };
    for (const each of where) {
      if (each.kind === 'value') this.#addProperty(each, scope);
      else if (each.kind === 'not') this.addConditions(each.where, scope);
      else if (each.kind === 'any') for (const one of each.of) this.addConditions(one, scope);
      else if (each.kind === 'associated') {
        this.addAssociation(each.association, scope.types, scope.reader);
        this.addConditions(each.where, { ...scope, types: each.type, association: each.association });
      } else if (isAboutCaller(each))
        this.addConditions(each.caller.where, { ...scope, types: this.#own.rules?.subject?.type ?? '' });
    }
  }

  addAssociation(association: AssociationType, types: string, reader: Reader): void {
    const declared = this.#own.associations.get(association);
    if (declared === undefined) return;
    for (const type of typesIn(types).filter((each) => isOneOf(declared.fromType, each)))
      this.#add(associationInput(type, declared), reader);
  }

  #addProperty(condition: IndexCondition, scope: Scope): void {
    const association = condition.isOfAssociation === true ? (scope.association ?? null) : null;
    const types = association === null ? scope.types : (this.#own.associations.get(association)?.fromType ?? '');
    for (const type of typesIn(types))
      for (const declared of propertiesAt(this.#own, { type, association })?.values() ?? []) {
        if (formsOf(declared).every(({ key }) => key !== condition.property)) continue;
        this.#add(propertyInput({ type, association }, declared), scope.reader, condition);
      }
  }

  #add(input: RuleInput, [rule, name]: Reader, condition?: IndexCondition): void {
    const used = this.found.getOrInsertComputed(inputKey(input), () => ({
      input,
      readers: new Map<string, string>(),
      conditions: [],
    }));
    if (condition !== undefined) used.conditions.push(condition);
    if (used.readers.has(rule)) return;
    used.readers.set(rule, name);
    used.input = { ...input, rules: [...used.readers.keys()].toSorted() };
  }
}
