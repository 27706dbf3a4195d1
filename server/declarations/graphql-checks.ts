/**
 * Validates the schema with graphql-js, and adds advice to its errors. These have no codes, so they are told apart by the rule that reported
 * them, and by their nodes.
 */
import {
  buildASTSchema,
  getNamedType,
  GraphQLError,
  introspectionTypes,
  isEnumType,
  isTypeDefinitionNode,
} from 'graphql';
import { Kind, specifiedDirectives, specifiedScalarTypes, validateSchema, coerceInputLiteral, visit } from 'graphql';
import type { DocumentNode, GraphQLSchema, GraphQLType } from 'graphql';
import { suggestionList } from 'graphql/jsutils/suggestionList.js';
import { KnownDirectivesRule } from 'graphql/validation/rules/KnownDirectivesRule.js';
import { KnownTypeNamesRule } from 'graphql/validation/rules/KnownTypeNamesRule.js';
import { specifiedSDLRules } from 'graphql/validation/specifiedRules.js';
import { validateSDL } from 'graphql/validation/validate.js';
import { SDLValidationContext, type SDLValidationRule } from 'graphql/validation/ValidationContext.js';
import { propertyKinds } from '#server/graph/declarations.ts';
import { SchemaErrors } from './schema-errors.ts';
import { directiveOf, locationOf } from './type-nodes.ts';
import { valueText } from './input-values.ts';

/** `broken`: types whose definitions could not be parsed, so that references to them are no further errors. `scalars`: those of modules. */
export function sdlErrors(
  typeDefs: DocumentNode,
  broken: ReadonlySet<string>,
  scalars: readonly string[],
): readonly GraphQLError[] {
  const errors: GraphQLError[] = [];
  const onError = (rule: SDLValidationRule, { message, nodes = [] }: GraphQLError): void => {
    const [first] = nodes;
    let advice = '';
    if (rule === KnownTypeNamesRule && first?.kind === Kind.NAMED_TYPE) {
      if (broken.has(first.name.value)) return;
      advice = adviceOnType(first.name.value, typeDefs, scalars);
    } else if (rule === KnownDirectivesRule && first?.kind === Kind.DIRECTIVE)
      advice = adviceOnDirective(first.name.value, typeDefs);
    // Only a repetition has several nodes. It is reported at the last one, since the first may be in a built-in file.
    else if (first !== undefined && nodes.length > 1) advice = ` See ${locationOf(first)}.`;
    errors.push(new GraphQLError(message + advice, { nodes: nodes.toReversed() }));
  };
  // Each rule reports to a context of its own, and all of them run in one pass.
  const rules = specifiedSDLRules.map(
    (rule) => () => rule(new SDLValidationContext(typeDefs, null, (error) => onError(rule, error))),
  );
  validateSDL(typeDefs, null, rules);
  return errors;
}

/** Schemas that were written for other programs have scalars of their own. Empty if GraphQL proposes a similar name. */
function adviceOnType(type: string, { definitions }: DocumentNode, scalars: readonly string[]): string {
  const standard = [...specifiedScalarTypes, ...introspectionTypes].map(({ name }) => name);
  const defined = definitions.filter(isTypeDefinitionNode).map(({ name }) => name.value);
  if (suggestionList(type, [...standard, ...defined]).length > 0) return '';
  return ` Properties are enums or ${[...propertyKinds, ...scalars].join(', ')}; associations lead to types with @entity.`;
}

const locationsInApps: ReadonlySet<string> = new Set(['SCHEMA', 'OBJECT', 'FIELD_DEFINITION', 'ENUM_VALUE']);

/** Lists the directives that an app can use. Empty for a known directive in the wrong location. */
function adviceOnDirective(directive: string, { definitions }: DocumentNode): string {
  const defined = definitions.filter((definition) => definition.kind === Kind.DIRECTIVE_DEFINITION);
  const known = [...specifiedDirectives.map(({ name }) => name), ...defined.map(({ name }) => name.value)];
  if (known.includes(directive)) return '';
  const usable = defined.filter(({ locations }) => locations.some(({ value }) => locationsInApps.has(value)));
  const names = usable.map(({ name }) => `@${name.value}`);
  return ` There are ${names.toSorted().join(', ')}.`;
}

/** Throws SchemaError for errors that GraphQL finds only in a whole schema, such as an interface that a type does not fulfil. */
export function checkTypes(typeDefs: DocumentNode): void {
  const errors = new SchemaErrors();
  try {
    const schema = buildASTSchema(typeDefs, { assumeValidSDL: true });
    for (const error of [...validateSchema(schema), ...wrongArguments(typeDefs, schema)])
      errors.addError(error, adviceOnField(error, typeDefs));
  } catch (error) {
    // An argument of a standard directive is invalid, as in `@deprecated(reason: null)`.
    if (!(error instanceof GraphQLError)) throw error;
    errors.addError(error);
  }
  errors.end();
}

/** If a field has another type than in its interface, the nodes of the error are these two types. */
function adviceOnField({ nodes = [] }: GraphQLError, { definitions }: DocumentNode): string {
  const fields = definitions.flatMap((each) => (each.kind === Kind.OBJECT_TYPE_DEFINITION && each.fields) || []);
  const hasRule = fields.some((field) => field.type === nodes[1] && directiveOf(field, 'access') !== undefined);
  return hasRule
    ? ' With @access, it is null for those who may not read it: replace the ! in the interface with @constraint(required: true).'
    : '';
}

/**
 * An error for each argument of a directive that is not of its type, such as `onDelete: "CASCADE"` with quotation marks. GraphQL does not
 * check them in schemas, and the argument would have no effect. JSON can be anything.
 */
function wrongArguments(typeDefs: DocumentNode, schema: GraphQLSchema): readonly GraphQLError[] {
  const errors: GraphQLError[] = [];
  visit(typeDefs, {
    Directive({ name, arguments: given = [] }) {
      const declared = schema.getDirective(name.value)?.args ?? [];
      for (const argument of given) {
        const type = declared.find((each) => each.name === argument.name.value)?.type;
        const wanted = type === undefined ? null : valuesOf(type);
        if (type === undefined || wanted === null || coerceInputLiteral(argument.value, type) !== undefined) continue;
        const message = `${argument.name.value} of @${name.value} must be ${wanted}, not ${valueText(argument.value)}`;
        errors.push(new GraphQLError(message, { nodes: argument }));
      }
    },
  });
  return errors;
}

const scalarsInWords: ReadonlyMap<string, string> = new Map([
  ['String', 'a string in quotation marks'],
  ['Int', 'a whole number'],
  ['Float', 'a number'],
]);

/** What an argument can be, in words. Null if it can be anything. */
function valuesOf(type: GraphQLType): string | null {
  const named = getNamedType(type);
  if (isEnumType(named))
    return `one of ${named
      .getValues()
      .map(({ name }) => name)
      .join(', ')}`;
  return scalarsInWords.get(named.name) ?? null;
}
