/** Reads the `where` of a rule or of a computed property, as that of a query is read. */
import { buildASTSchema, isInputObjectType, Kind, valueFromASTUntyped } from 'graphql';
import type { ConstValueNode, FieldDefinitionNode, GraphQLSchema } from 'graphql';
import { isDateTime } from '#server/graph/date-time.ts';
import { isOneOf, type AssociationDeclaration } from '#server/graph/declarations.ts';
import { GraphError } from '#server/graph/errors.ts';
import { oncePer } from '#server/graph/once-per.ts';
import type { Conditions } from '#server/graph/query/indexed-query.ts';
import { touchedBy } from '#server/graph/query/touched-by.ts';
import { sortForm, valueForm } from '#server/graph/query/property-indexes.ts';
import { conditionsOf, type Where } from '#server/graph/query/where.ts';
import { namesClient } from '#server/graph/rules/client-conditions.ts';
import { leafConditions } from '#server/graph/rules/logic.ts';
import { entityTypeName, propertyName } from '#server/graph/schema-names.ts';
import { fieldsIn, filterableIn, type FilteredList } from './filterable.ts';
import { coercedInput } from './input-values.ts';
import { directiveOf, namedType } from './type-nodes.ts';
import { inputsOf } from './typed/filters.ts';
import type { KnownDefinitions } from './typed/known-definitions.ts';
import { objectOf, fieldAt, type SchemaContext } from './schema-context.ts';

export const needsSubject =
  'needs to know whom a token stands for: mark one property with @subject, such as handle: String! @subject';

/** Throws GraphError if the conditions are invalid. `type`: the stored name of an entity type. */
export function readWhere(context: SchemaContext, value: ConstValueNode, type: string): Conditions {
  const object = objectOf(context, type);
  // GraphQL reports that another definition has its name.
  if (object === undefined) return [];
  const conditions = conditionsIn(context, value, inputsOf(object, context.known).filter, { type, association: null });
  refuseOthersAsMe(context, type, conditions);
  return conditions;
}

/** The same for the entries of a list, with the properties of its associations. `field`: the expanded field of the list. */
export function readWhereOfList(
  context: SchemaContext,
  value: ConstValueNode,
  field: FieldDefinitionNode,
  association: AssociationDeclaration,
): Conditions {
  const argument = field.arguments?.find(({ name }) => name.value === 'where');
  if (argument === undefined) throw invalid(`${field.name.value} cannot be filtered`);
  return conditionsIn(context, value, namedType(argument.type).name.value, { type: association.toType, association });
}

/** `input`: the name of the input type that a query would use. */
function conditionsIn(context: SchemaContext, value: ConstValueNode, input: string, list: FilteredList): Conditions {
  const schema = schemaOf(context.known);
  if (schema === null) return [];
  const filter = schema.getType(input);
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
  const fields = { declarations: context.declared, fieldOf: fieldsIn(schema), idOf };
  const filterable = filterableIn({ ...fields, isPaired: () => true, isComputed: () => true }, list);
  const conditions = conditionsOf(filterable, where, sortForm, { isStrict: true, isRule: true });
  if (conditions.length === 0) throw invalid('it states no condition');
  refuseComputed(context, list.type, conditions);
  return conditions;
}

/** Such a condition would never hold, and a denial with it would deny nothing. */
function refuseOthersAsMe(context: SchemaContext, type: string, where: Conditions): void {
  const { declared, subject } = context;
  for (const each of leafConditions(where)) {
    if (each.kind === 'associated') refuseOthersAsMe(context, each.type, each.where);
    if (!namesClient(each)) continue;
    if (subject === null) throw invalid(`isMe ${needsSubject}`);
    if (isOneOf(type, subject.type)) continue;
    const [found, person] = [type, subject.type].map((name) => entityTypeName(declared, name));
    throw invalid(`isMe is at the id of a ${found}, and tokens stand for a ${person}`);
  }
}

/** Their values are incomplete while they are backfilled, and follow a change only after its rules were checked. */
function refuseComputed(context: SchemaContext, type: string, where: Conditions): void {
  for (const each of touchedBy({ kind: 'count-indexed', type, within: null, where })) {
    if (each.kind !== 'property' || each.isOfAssociation) continue;
    for (const property of context.declared.entities.get(each.type)?.properties.values() ?? []) {
      const field = fieldAt(context, each.type, propertyName(property)) ?? {};
      if (valueForm(property).key === each.property && directiveOf(field, 'computed') !== undefined)
        throw invalid(`${propertyName(property)} is computed, and rules cannot depend on that`);
    }
  }
}

/** The schema against which conditions are checked. Null if it has errors, which others report. */
const schemaOf = oncePer(({ all }: KnownDefinitions): GraphQLSchema | null => {
  try {
    const schema = buildASTSchema({ kind: Kind.DOCUMENT, definitions: all }, { assumeValid: true });
    Object.assign(schema.getType('DateTime') ?? {}, { coerceInputValue: checkedTime });
    return schema;
  } catch {
    return null;
  }
});

function checkedTime(value: unknown): unknown {
  if (typeof value === 'string' && isDateTime(value)) return value;
  throw new TypeError('A time is written like "2030-01-31T12:00:00Z".');
}

function invalid(message: string): GraphError {
  return new GraphError('BAD_INPUT', message);
}
