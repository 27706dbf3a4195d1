/** Reads the `where` of a rule or of a computed property, as that of a query is read. */
import { buildASTSchema, isInputObjectType, isObjectType, Kind, valueFromASTUntyped } from 'graphql';
import type {
  ConstValueNode,
  DocumentNode,
  FieldDefinitionNode,
  GraphQLSchema,
  ObjectTypeDefinitionNode,
} from 'graphql';
import { isDateTime } from '#server/graph/date-time.ts';
import { isOneOf, type AssociationDeclaration, type Declarations } from '#server/graph/declarations.ts';
import { GraphError } from '#server/graph/errors.ts';
import type { Conditions } from '#server/graph/query/indexed-query.ts';
import { touchedBy } from '#server/graph/query/touched-by.ts';
import { sortForm, valueForm } from '#server/graph/query/property-indexes.ts';
import { conditionsOf, type Where } from '#server/graph/query/where.ts';
import type { SubjectProperty } from '#server/graph/rules/access-rules.ts';
import { namesClient } from '#server/graph/rules/client-conditions.ts';
import { leafConditions } from '#server/graph/rules/logic.ts';
import { entityTypeName, propertyName } from '#server/graph/schema-names.ts';
import { fieldsIn, filterableIn, type FilteredList } from './filterable.ts';
import { coercedInput } from './input-values.ts';
import { directiveOf, namedType } from './type-nodes.ts';
import { inputsOf } from './typed/filters.ts';
import { KnownDefinitions } from './typed/known-definitions.ts';

export const needsSubject =
  'needs to know whom a token stands for: mark one property with @subject, such as handle: String! @subject';

export class RuleWhere {
  readonly #typeDefs: DocumentNode;
  readonly #declarations: Pick<Declarations, 'entities' | 'associations'>;
  readonly #subject: SubjectProperty | null;
  /** The schema against which conditions are checked. Undefined until a rule needs it, and null if it has errors, which others report. */
  #schema: GraphQLSchema | null | undefined;

  /** `declarations`: with the stored names. */
  constructor(
    typeDefs: DocumentNode,
    declarations: Pick<Declarations, 'entities' | 'associations'>,
    subject: SubjectProperty | null,
  ) {
    this.#subject = subject;
    this.#typeDefs = typeDefs;
    this.#declarations = declarations;
  }

  /** Throws GraphError if the conditions are invalid. `type`: the stored name of `object`. */
  read(value: ConstValueNode, object: ObjectTypeDefinitionNode, type: string): Conditions {
    const { filter } = inputsOf(object, new KnownDefinitions(this.#typeDefs.definitions));
    const conditions = this.#conditions(value, filter, { type, association: null });
    this.#refuseOthersAsMe(type, conditions);
    return conditions;
  }

  /** The same for the entries of a list, with the properties of its associations. `field`: the expanded field of the list. */
  readOfList(value: ConstValueNode, field: FieldDefinitionNode, association: AssociationDeclaration): Conditions {
    const argument = field.arguments?.find(({ name }) => name.value === 'where');
    if (argument === undefined) throw invalid(`${field.name.value} cannot be filtered`);
    return this.#conditions(value, namedType(argument.type).name.value, { type: association.toType, association });
  }

  /** `input`: the name of the input type that a query would use. */
  #conditions(value: ConstValueNode, input: string, list: FilteredList): Conditions {
    const schema = (this.#schema ??= built(this.#typeDefs));
    const filter = schema?.getType(input);
    if (schema === null) return [];
    if (value.kind !== Kind.OBJECT || !isInputObjectType(filter))
      throw invalid('it must be an object, such as { isDraft: { eq: false } }');
    // The input type has checked its form.
    const where = coercedInput(valueFromASTUntyped(value), filter, (message, path) => {
      throw invalid(
        `${path.length === 0 ? '' : `at ${path.join('.')}: `}${message} Conditions are about associations, and properties with @index.`,
      );
    }) as Where;
    const idOf = (): never => {
      throw invalid('ids differ from one graph to the next: name the entity by a property, or the client by isMe');
    };
    const context = {
      declarations: this.#declarations,
      fieldOf: fieldsIn(schema),
      idOf,
      isPaired: () => true,
      isComputed: () => true,
    };
    const conditions = conditionsOf(filterableIn(context, list), where, sortForm, {
      isStrict: true,
      isRule: true,
    });
    if (conditions.length === 0) throw invalid('it states no condition');
    this.#refuseComputed(schema, list.type, conditions);
    return conditions;
  }

  /** Such a condition would never hold, and a denial with it would deny nothing. */
  #refuseOthersAsMe(type: string, where: Conditions): void {
    for (const each of leafConditions(where)) {
      if (each.kind === 'associated') this.#refuseOthersAsMe(each.type, each.where);
      if (!namesClient(each)) continue;
      if (this.#subject === null) throw invalid(`isMe ${needsSubject}`);
      if (isOneOf(type, this.#subject.type)) continue;
      const [found, person] = [type, this.#subject.type].map((name) => entityTypeName(this.#declarations, name));
      throw invalid(`isMe is at the id of a ${found}, and tokens stand for a ${person}`);
    }
  }

  /** Their values are incomplete while they are backfilled, and follow a change only after its rules were checked. */
  #refuseComputed(schema: GraphQLSchema, type: string, where: Conditions): void {
    for (const each of touchedBy({ kind: 'count-indexed', type, within: null, where })) {
      const object = schema.getType(entityTypeName(this.#declarations, each.type));
      if (each.kind !== 'property' || each.isOfAssociation || !isObjectType(object)) continue;
      for (const property of this.#declarations.entities.get(each.type)?.properties.values() ?? []) {
        const field = object.getFields()[propertyName(property)]?.astNode ?? {};
        if (valueForm(property).key === each.property && directiveOf(field, 'computed') !== undefined)
          throw invalid(`${propertyName(property)} is computed, and rules cannot depend on that`);
      }
    }
  }
}

function built(typeDefs: DocumentNode): GraphQLSchema | null {
  try {
    const schema = buildASTSchema(typeDefs, { assumeValid: true });
    Object.assign(schema.getType('DateTime') ?? {}, { coerceInputValue: checkedTime });
    return schema;
  } catch {
    return null;
  }
}

function checkedTime(value: unknown): unknown {
  if (typeof value === 'string' && isDateTime(value)) return value;
  throw new TypeError('A time is written like "2030-01-31T12:00:00Z".');
}

function invalid(message: string): GraphError {
  return new GraphError('BAD_INPUT', message);
}
