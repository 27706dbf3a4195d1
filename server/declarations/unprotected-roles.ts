/** Finds what a `caller` depends on and people can change. They would make themselves moderators, or lift their own ban. */
import { declaredAssociation, declaredInverse, owningEnds, typesIn } from '#server/graph/declarations.ts';
import type { AssociationDeclaration } from '#server/graph/declarations.ts';
import type { AssociatedCondition, Conditions, IndexCondition } from '#server/graph/query/indexed-query.ts';
import { sortForm, valueForm } from '#server/graph/query/property-indexes.ts';
import { noRule, type AccessRules, type EntityRight, type Rule } from '#server/graph/rules/access-rules.ts';
import { associationName, entityTypeName, propertyName } from '#server/graph/schema-names.ts';
import type { RuleContext } from './rule-paths.ts';

export class UnprotectedRoles {
  readonly #declared: RuleContext['declared'];
  readonly #rules: AccessRules;

  constructor(declared: RuleContext['declared'], rules: AccessRules) {
    this.#declared = declared;
    this.#rules = rules;
  }

  /** The warnings for conditions on entities of these types. `excludes`: the right is lost if the conditions hold. */
  in(where: Conditions, types: string, excludes: boolean): readonly string[] {
    return where.flatMap((condition) => {
      if (condition.kind === 'any') return this.in(condition.of.flat(), types, excludes);
      if (condition.kind === 'not') return this.in(condition.where, types, !excludes);
      if (condition.kind === 'associated')
        return [...this.#ofAssociation(condition, excludes), ...this.in(condition.where, condition.type, excludes)];
      return condition.kind === 'value' ? typesIn(types).flatMap((type) => this.#ofProperty(condition, type)) : [];
    });
  }

  #ofProperty({ property: index, isOfAssociation }: IndexCondition, type: string): readonly string[] {
    const { properties, subject } = this.#rules;
    const property = this.#declared.entities
      .get(type)
      ?.properties.values()
      .find((each) => [valueForm(each).key, sortForm(each).key].includes(index));
    const isOwn = type === subject?.type;
    if (property === undefined || isOfAssociation || (isOwn && property.name === subject.property)) return [];
    const rule = properties.get(type)?.get(property.name)?.write ?? noRule;
    if (!this.#mayPeople(['create', 'update'], type) || (rule.grants !== null && !isOwnChoice(rule))) return [];
    const name = `${isOwn ? 'their own ' : `${entityTypeName(this.#declared, type)}.`}${propertyName(property)}`;
    return [`people can set ${name}: protect it with @access(write: [])`];
  }

  #ofAssociation({ association, type }: AssociatedCondition, excludes: boolean): readonly string[] {
    const declaration = declaredAssociation(this.#declared, association);
    const { associations, subject } = this.#rules;
    const act = excludes ? 'remove' : 'add';
    const rule = (associations.get(association) ?? associations.get(declaration.inverse ?? ''))?.[act] ?? noRule;
    const name = `${entityTypeName(this.#declared, declaration.fromType)}.${associationName(declaration)}`;
    const rights: readonly EntityRight[] = excludes ? ['update'] : ['create', 'update'];
    const isUnprotected =
      rule.grants === null
        ? this.#ownersOf(declaration).every((each) => this.#mayPeople(rights, each))
        : isOwnChoice(rule);
    if (isUnprotected) return [`people can ${act} ${name} themselves: protect it with @access(${act}: [])`];
    if (!excludes || type === subject?.type || !this.#mayPeople(['delete'], type)) return [];
    return [
      `people can remove ${name} by deleting its ${entityTypeName(this.#declared, type)}: grant delete only with a caller`,
    ];
  }

  #ownersOf(declaration: AssociationDeclaration): readonly string[] {
    return owningEnds(declaration, declaredInverse(this.#declared, declaration)).map(
      (end) => declaration[`${end}Type`],
    );
  }

  /** Whether people without a role have one of these rights to some entities. */
  #mayPeople(rights: readonly EntityRight[], types: string): boolean {
    return typesIn(types)
      .flatMap((type) => rights.map((right) => this.#rules.types.get(type)?.[right] ?? noRule))
      .some(({ grants }) => grants === null || grants.some(({ caller }) => caller === undefined));
  }
}

/** Whether the rule of a field leaves it to the person whom it is about. `everybody` says that this is intended. */
function isOwnChoice({ grants }: Rule): boolean {
  return grants?.some(({ steps, where, caller }) => steps?.length === 0 && where.length === 0 && !caller) === true;
}
