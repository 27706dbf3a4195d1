/**
 * Keeps stored data protected when its declaration leaves the schema, and takes its rule along. The record of the
 * schema lists everything that has a rule. What it lists and the schema no longer declares is for operators only.
 */
import type { Declarations, EntityDeclaration } from './declarations.ts';
import { isOpen, nobody, noRule, propertyRights, type PropertyRight } from './rules/access-rules.ts';
import { placedRules } from './rules/placed-rules.ts';
import { declaresProperty } from './schema-names.ts';

/** A right that a rule restricts, by stored names. The rule itself is not recorded, since its paths may be gone too. */
export type Guard = {
  readonly kind: 'entity' | 'property' | 'association';
  /** The entity type or the association type. */
  readonly type: string;
  /** The name of a property. For an association, the type of the end that states the rule. Otherwise empty. */
  readonly name: string;
  readonly right: PropertyRight;
};

/** The guards of a schema. */
export function guardsOf(own: Declarations): readonly Guard[] {
  return placedRules(own).flatMap(({ kind, from: type, member, place, right: stated, rule }): readonly Guard[] => {
    const right = propertyRights.find((each) => each === stated);
    if (right === undefined || isOpen(rule)) return [];
    if (kind === 'entity') return [{ kind, type, name: '', right }];
    // A renamed property may have values under both names.
    if (kind === 'property')
      return [...new Set([member, place.slice(place.indexOf('.') + 1)])].map((name) => ({ kind, type, name, right }));
    if (kind !== 'association') return [];
    const ends = new Set([member, own.associations.get(member)?.inverse ?? member]);
    return [...ends].map((end) => ({ kind, type: end, name: member, right }));
  });
}

/** The recorded guards whose declarations the schema lacks. */
export function formerGuards(recorded: readonly Guard[], own: Declarations): readonly Guard[] {
  return recorded.filter((guard) => !isDeclared(guard, own));
}

function isDeclared({ kind, type, name }: Guard, { entities, associations, rules }: Declarations): boolean {
  if (kind === 'association') {
    const association = associations.get(type);
    if (association === undefined) return false;
    // The field at the other end may stay, and with it the type. It then needs a rule of its own.
    const hasRule = [type, association.inverse ?? type].some((end) => rules?.associations.has(end));
    return hasRule || associations.get(name)?.field !== undefined;
  }
  const properties = entities.get(type)?.properties;
  if (properties === undefined) return false;
  return kind === 'entity' || declaresProperty(properties, name);
}

/**
 * The declarations, with rules that leave these rights to operators. A property is declared for that as optional JSON,
 * which takes the same values as an undeclared one. `stored`: all association types that may have edges.
 */
export function withFormerRules(
  declarations: Declarations,
  former: readonly Guard[],
  stored: Declarations['associations'],
): Declarations {
  if (former.length === 0) return declarations;
  const entities = new Map(declarations.entities);
  const associations = new Map(declarations.associations);
  const rules = {
    subject: null,
    lists: new Map(),
    ...declarations.rules,
    types: new Map(declarations.rules?.types),
    properties: new Map(declarations.rules?.properties),
    associations: new Map(declarations.rules?.associations),
  };
  for (const { kind, type, name, right } of former) {
    const entity = entities.get(type);
    if (kind === 'association') {
      const association = associations.get(type) ?? stored.get(type);
      if (association !== undefined) associations.set(type, association);
      rules.associations.set(type, { field: type, read: nobody, add: nobody, remove: nobody });
    } else if (entity === undefined)
      rules.types.set(type, { read: nobody, create: nobody, update: nobody, delete: nobody });
    else {
      entities.set(type, withProperty(entity, name));
      const byName = new Map(rules.properties.get(type));
      const read = right === 'read' ? nobody : (byName.get(name)?.read ?? noRule);
      rules.properties.set(type, byName.set(name, { read, write: nobody }));
    }
  }
  return { ...declarations, entities, associations, rules };
}

/** The declarations, with the rules of those former guards whose associations are still declared from their other end. */
export function withFormerEnds(own: Declarations, recorded: readonly Guard[]): Declarations {
  const kept = formerGuards(recorded, own).filter(
    ({ kind, type }) => kind === 'association' && own.associations.has(type),
  );
  return withFormerRules(own, kept, own.associations);
}

function withProperty(entity: EntityDeclaration, name: string): EntityDeclaration {
  const property = { name, kind: 'JSON', list: false, required: false, defaultValue: undefined };
  return { ...entity, properties: new Map(entity.properties).set(name, property) };
}
