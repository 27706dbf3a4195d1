/** Reads `@constraint`, which limits the values of a property, an argument or a field of an input. */
import { Kind, type ConstDirectiveNode, type FieldDefinitionNode, type InputValueDefinitionNode } from 'graphql';
import { directiveFlag, directiveOf, directiveValue, itemOf, namedType, textsIn } from './type-nodes.ts';
import { constraintBounds, type PropertyConstraint, type PropertyDeclaration } from '#server/graph/declarations.ts';
import { fileBytesMax, largePictureBytesMax, longTextBytesMax, stringCharactersMax } from '#server/graph/limits.ts';
import type { SchemaErrors } from './schema-errors.ts';

/** The property with its constraint. Reports constraints that do not fit the property, and those that no value could meet. */
export function withConstraint(
  field: FieldDefinitionNode,
  property: PropertyDeclaration | null,
  errors: SchemaErrors,
): PropertyDeclaration | null {
  const stated = directiveOf(field, 'constraint');
  const wrongRequirement = stated && requirementProblemOf(field, stated, property);
  if (stated && wrongRequirement)
    errors.add(stated, `${field.name.value} cannot have this @constraint, since ${wrongRequirement}`);
  const directive = limitsOf(field);
  if (directive === undefined) return property;
  const constraint = { ...numbersIn(directive), ...typesIn(directive) };
  const wrong = property === null ? 'it is not a property' : problemOf(property, directive, constraint);
  if (wrong !== null) errors.add(directive, `${field.name.value} cannot have this @constraint, since ${wrong}`);
  return property && { ...property, constraint };
}

/** The arguments for the new values of an entity's property. */
const forNewTexts = ['notBlank', 'mentionable'];

/** The property with `notBlank` and `mentionable`. Null: the field is no property of an entity. */
export function withNewTexts(
  field: FieldDefinitionNode,
  property: PropertyDeclaration | null,
  errors: SchemaErrors,
): PropertyDeclaration | null {
  const directive = directiveOf(field, 'constraint');
  const [isNotBlank, isMentionable] = forNewTexts.map((name) => directiveFlag(directive, name));
  if (!isNotBlank && !isMentionable) return property;
  if (property?.kind === 'String' && !property.list && property.values === undefined)
    return { ...property, ...(isNotBlank && { isNotBlank }), ...(isMentionable && { isMentionable }) };
  errors.add(field, `${field.name.value} cannot have this @constraint, since ${onlyForTexts}`);
  return property;
}

const onlyForTexts = 'notBlank and mentionable are for a single String of an entity';

/**
 * The limits of a field's `@constraint`. Undefined: it states none. `required` is read as a `!` is, so both give the same inputs and the
 * same digest.
 */
export function limitsOf(field: FieldDefinitionNode): ConstDirectiveNode | undefined {
  const directive = directiveOf(field, 'constraint');
  const all = directive?.arguments ?? [];
  const limits = all.filter(({ name }) => name.value !== 'required' && !forNewTexts.includes(name.value));
  if (directive === undefined || limits.length === all.length) return directive;
  return limits.length === 0 ? undefined : { ...directive, arguments: limits };
}

/** Why `required` does not fit the field. Null: it fits, or is not stated. */
function requirementProblemOf(
  field: FieldDefinitionNode,
  directive: ConstDirectiveNode,
  property: PropertyDeclaration | null,
): string | null {
  const value = directiveValue(directive, 'required');
  if (value === undefined) return null;
  if (value.kind !== Kind.BOOLEAN) return 'required must be true or false';
  // The expansion has given each list of associations its arguments.
  const isSingle = directiveOf(field, 'association') !== undefined && (field.arguments ?? []).length === 0;
  if (property === null && !isSingle) return 'required is for properties and single associations';
  return !value.value && field.type.kind === Kind.NON_NULL_TYPE ? 'its ! makes it required' : null;
}

/** Why the constraint does not fit the field of an input. Null: it fits. */
export function inputConstraintProblem(
  { name, type }: InputValueDefinitionNode,
  directive: ConstDirectiveNode,
): string | null {
  if (directiveValue(directive, 'required') !== undefined)
    return 'required is for properties and single associations: an input or an argument takes a !';
  if (forNewTexts.some((flag) => directiveFlag(directive, flag))) return onlyForTexts;
  const field = { name: name.value, kind: namedType(type).name.value, list: itemOf(type) !== null };
  return problemOf(field, directive, numbersIn(directive));
}

/** Arguments that are not numbers are reported together with those of other directives. */
export function numbersIn({ arguments: given = [] }: ConstDirectiveNode): PropertyConstraint {
  return Object.fromEntries(
    given.flatMap(({ name, value }) =>
      value.kind === Kind.INT || value.kind === Kind.FLOAT ? [[name.value, Number(value.value)]] : [],
    ),
  );
}

function typesIn(directive: ConstDirectiveNode): Pick<PropertyConstraint, 'types'> {
  const value = directiveValue(directive, 'types');
  return value === undefined ? {} : { types: textsIn(value).map((type) => type.toLowerCase()) };
}

/** What the attribute `accept` of an HTML input takes. */
const fileTypeForm = /^(\.[^\s/,*]+|[\w.+-]+\/([\w!#$&^.+-]+|\*))$/;

function fileProblemOf({ maxBytes = 1, types }: PropertyConstraint, what: 'file' | 'picture'): string | null {
  if (maxBytes < 1 || types?.length === 0) return 'no value could meet it';
  const bytesMax = what === 'file' ? fileBytesMax : largePictureBytesMax;
  if (maxBytes > bytesMax) return `a ${what} can have at most ${bytesMax} bytes`;
  const wrong = types?.find((type) => !fileTypeForm.test(type));
  return wrong === undefined ? null : `"${wrong}" is not like "application/pdf", "video/*" or ".gpx"`;
}

/** Returns an error message, or null. */
function problemOf(
  property: Pick<PropertyDeclaration, 'name' | 'kind' | 'list' | 'values' | 'reference'>,
  { arguments: given = [] }: ConstDirectiveNode,
  constraint: PropertyConstraint,
): string | null {
  const { name, kind, values } = property;
  const isNumber = kind === 'Int' || kind === 'Float';
  const isText = (kind === 'String' || kind === 'ID') && values === undefined;
  if (given.length === 0) return `it states none of ${constraintBounds.join(', ')}, maxItems, required`;
  if (constraint.maxItems !== undefined && !property.list) return 'maxItems is for lists';
  if ((constraint.maxItems ?? 1) < 1) return 'no value could meet it';
  const ofValues = given.filter((argument) => argument.name.value !== 'maxItems');
  const states = (wanted: string): boolean => ofValues.some((argument) => argument.name.value === wanted);
  const hasFiles = property.reference !== undefined && kind.endsWith('File');
  const hasPictures = property.reference !== undefined && kind.endsWith('Picture');
  if (states('types') && !hasFiles) return 'types is for properties of the type File or PrivateFile';
  if (states('maxBytes') && !hasFiles && !hasPictures)
    return 'maxBytes is for properties of the type File, PrivateFile, Picture or PrivatePicture';
  const misplaced = constraintBounds.find((bound) => states(bound) && !(bound.endsWith('Length') ? isText : isNumber));
  if (misplaced !== undefined)
    return `${misplaced} is for ${misplaced.endsWith('Length') ? 'texts' : 'numbers'}, and this is ${values === undefined ? kind : 'an enum'}`;
  if (hasFiles || hasPictures) return fileProblemOf(constraint, hasFiles ? 'file' : 'picture');
  const { min = Number.NEGATIVE_INFINITY, max = Number.POSITIVE_INFINITY, minLength = 0, maxLength } = constraint;
  const isEmpty = kind === 'Int' ? Math.ceil(min) > Math.floor(max) : min > max;
  if (isEmpty || (maxLength !== undefined && minLength > maxLength)) return 'no value could meet it';
  if (minLength < 0 || (maxLength !== undefined && maxLength < 0)) return 'a length cannot be negative';
  const lengthMax =
    kind === 'String' && !property.list && maxLength !== undefined ? longTextBytesMax : stringCharactersMax;
  return (maxLength ?? minLength) > lengthMax ? `${name} can have at most ${lengthMax} characters` : null;
}
