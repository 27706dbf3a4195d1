/** Lists the rules of a schema by the places at which they stand. A place that states no rule has `noRule`. */
import type { Declarations } from '../declarations.ts';
import { oncePer } from '../once-per.ts';
import { associationName, associationTypeName, entityTypeName, propertyName } from '../schema-names.ts';
import { associationRights, entityRights, noRule, propertyRights, type Rule } from './access-rules.ts';
import { anyChange, sendingPictures } from './actions.ts';

export interface PlacedRule {
  readonly kind: 'entity' | 'property' | 'list' | 'named' | 'association' | 'action';
  /** Such as `read`. It is `may` for a named right, and `call` for an action. */
  readonly right: string;
  /** The entity types at which it stands. Empty for an action. */
  readonly from: string;
  /** For an association: the types at its other end. */
  readonly to?: string;
  /** The stored name of the property, list, named right, association type or action. Empty for an entity. */
  readonly member: string;
  /** The right and the place by stored names, so `@was` keeps it. The cluster records its hash. */
  readonly key: string;
  /** The place by the names in the schema, such as `Post.title`. */
  readonly place: string;
  readonly rule: Rule;
}

export const placedRules = oncePer((own: Declarations): readonly PlacedRule[] => [
  ...own.entities.keys().flatMap((type) => rulesAtType(own, type)),
  ...rulesOfAssociations(own),
  ...rulesOfActions(own),
]);

function* rulesAtType(own: Declarations, from: string): Generator<PlacedRule> {
  const { entities, rules, through } = own;
  const type = entityTypeName(own, from);
  const at = (kind: PlacedRule['kind'], right: string, member: string, name = member) => {
    const [stored, place] = member === '' ? [from, type] : [`${from}.${member}`, `${type}.${name}`];
    return { kind, right, from, member, key: `${right} ${stored}`, place };
  };
  for (const right of entityRights)
    yield { ...at('entity', right, ''), rule: rules?.types.get(from)?.[right] ?? noRule };
  for (const [stored, property] of entities.get(from)?.properties ?? [])
    for (const right of propertyRights) {
      const rule = rules?.properties.get(from)?.get(stored)?.[right] ?? noRule;
      yield { ...at('property', right, stored, propertyName(property)), rule };
    }
  for (const list of through?.get(from)?.keys() ?? [])
    yield { ...at('list', 'read', list), rule: rules?.lists.get(from)?.get(list) ?? noRule };
  for (const [name, rule] of rules?.named?.get(from) ?? []) yield { ...at('named', 'may', name), rule };
}

/** Both directions are listed. At most one of them has rules. */
function* rulesOfAssociations(own: Declarations): Generator<PlacedRule> {
  for (const declared of own.associations.values()) {
    const { type: member, fromType: from, toType: to, field } = declared;
    const stated = own.rules?.associations.get(member);
    const name = associationTypeName(own, member);
    const isWhole = field === undefined || name.endsWith(`.${field}`);
    const place = stated?.field ?? (isWhole ? name : `${entityTypeName(own, from)}.${associationName(declared)}`);
    for (const right of associationRights) {
      const rule = stated?.[right] ?? noRule;
      yield { kind: 'association', right, from, to, member, key: `${right} ${member}`, place, rule };
    }
  }
}

function* rulesOfActions({ calls = [], rules }: Declarations): Generator<PlacedRule> {
  for (const member of new Set([...(rules?.actions?.keys() ?? []), anyChange, sendingPictures, ...calls])) {
    const rule = rules?.actions?.get(member) ?? noRule;
    yield { kind: 'action', right: 'call', from: '', member, key: `call ${member}`, place: member, rule };
  }
}

/** Such as `the rule to read Post`, for messages. */
export function ruleName({ kind, member, place, right }: PlacedRule): string {
  if (kind === 'named') return `the right ${member} of ${place.slice(0, place.indexOf('.'))}`;
  return kind === 'action' ? `the rule of ${place}` : `the rule to ${right} ${place}`;
}
