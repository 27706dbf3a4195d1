/** Finds data that the rules hide, and that a default gives away. */
import { declaredAssociation, typesIn, type Declarations } from '#server/graph/declarations.ts';
import type { AssociatedCondition, Conditions } from '#server/graph/query/indexed-query.ts';
import { clausesOf, pathOf, conditionsIn, noRule, type Clause, type Rule } from '#server/graph/rules/access-rules.ts';
import { leadsToClient } from '#server/graph/rules/client-conditions.ts';
import { anyOf, negatedConditions, not, withoutIds } from '#server/graph/rules/logic.ts';
import { associationName, entityTypeName, propertyName } from '#server/graph/schema-names.ts';
import type { Finding } from './finding.ts';
import { type Right } from './rights.ts';
import type { Search } from './search.ts';

/** A `File` or a `Picture` is served to whoever has its URL, whatever the rules of its entity are. */
export function* publicFiles({ empty: { declarations } }: Search): Generator<Finding> {
  const { entities, rules } = declarations;
  for (const { type, properties } of entities.values())
    for (const property of properties.values()) {
      const privateKind = property.reference?.privateKind;
      const readers = [rules?.types.get(type)?.read, rules?.properties.get(type)?.get(property.name)?.read];
      if (privateKind === undefined || readers.every(holdsForVisitors)) continue;
      const place = `${entityTypeName(declarations, type)}.${propertyName(property)}`;
      yield {
        place,
        who: 'everybody',
        privilege: 'download it',
        action: `anybody may use the URL of ${place}, also if they may not read that property`,
        hint: `declare it as ${privateKind}`,
        recipe: 'privateFiles',
        edits: () => [],
        // For a built-in property, the app's rule that hides it.
        location: readers.flatMap((rule = noRule) => clausesOf(rule)).find(({ isBuiltIn }) => !isBuiltIn)?.location,
      };
    }
}

function holdsForVisitors({ grants, denials }: Rule = noRule): boolean {
  const any = (clauses: readonly Clause[]): Conditions => anyOf(clauses.map(conditionsIn));
  return withoutIds([...(grants ? any(grants) : []), ...not(any(denials))]).length === 0;
}

/** With `where: { group: null }`, a post becomes public when its group is deleted, unless the post goes too or prevents that. */
export function* publishingDeletions({ empty }: Search, rights: readonly Right[]): Generator<Finding> {
  const { declarations } = empty;
  for (const { name, rule } of rights.filter(({ right }) => right === 'read'))
    for (const clause of clausesOf(rule)) {
      const isDenial = rule.denials.includes(clause);
      const against = negatedConditions([...clause.where, ...(clause.ofTarget ?? [])], isDenial);
      // A block or a ban ends with the entity at which it stands.
      const steps = against.filter((each) => each.kind === 'associated').filter((each) => !leadsToClient(each));
      for (const step of steps.filter((each) => isLostByDeletion(declarations, each))) {
        const association = declaredAssociation(declarations, step.association);
        for (const type of typesIn(association.fromType)) {
          const [from, to] = [type, association.toType].map((each) => entityTypeName(declarations, each));
          const place = `${from}.${associationName(association)}`;
          const who = isDenial ? 'everybody' : pathOf(clause);
          yield {
            place,
            who,
            privilege: name,
            action: `deleting the ${to} of ${place} leaves the ${from} without it, so that "${who}" may meet a rule`,
            hint: association.single
              ? `state @association(onDelete: CASCADE) to delete the ${from} too, or RESTRICT to refuse the deletion`
              : 'let the rule ask for a property in place of this list',
            isEndedByDetach: true,
            recipe: 'cascades',
            edits: () => [],
            location: clause.location,
          };
        }
      }
    }
}

/** Whether an entity loses this association with the entity at its other end. A list of parts, such as the reports of a post, is meant to lose them. */
function isLostByDeletion(declarations: Declarations, step: AssociatedCondition): boolean {
  const { single, onDelete, inverse } = declaredAssociation(declarations, step.association);
  const isOfParts = declarations.associations.get(inverse ?? '')?.single === true;
  return onDelete === undefined && (single || !isOfParts);
}
