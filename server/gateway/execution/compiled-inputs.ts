/**
 * Reads the variables and arguments of compiled operations (`operation-program.ts`), in a fraction of the time that graphql-js takes.
 * Invalid and rare inputs are left to graphql-js, which defines the result.
 */
import {
  coerceInputLiteral,
  getArgumentValues,
  getNamedType,
  getVariableValues,
  GraphQLError,
  isEnumType,
  isInputObjectType,
  isInputType,
  isListType,
  isNonNullType,
  isSpecifiedScalarType,
  Kind,
  typeFromAST,
  validateInputValue,
  type FieldNode,
  type GraphQLField,
  type GraphQLInputObjectType,
  type GraphQLInputType,
  type GraphQLSchema,
  type ArgumentNode,
  type GraphQLArgument,
  type GraphQLInputField,
  type ObjectFieldNode,
  type ValueNode,
  type VariableDefinitionNode,
  type VariableValues,
} from 'graphql';
import { coerceDefaultValue } from 'graphql/utilities/coerceInputValue.js';
import { oncePer } from '#server/graph/once-per.ts';
import { checkVariables } from '../documents/input-limits.ts';
import { inputMessageIn } from '../documents/validation-rules.ts';

export type Inputs = Readonly<Record<string, unknown>>;
type Coerce = (value: unknown) => unknown;

/** A variable, an argument or a field of an input object. `fallback`: its default value; undefined: there is none. */
interface Slot {
  readonly name: string;
  readonly coerce: Coerce;
  readonly fallback: unknown;
  readonly isRequired: boolean;
}

const declined = new Error('left to graphql');

/** An object or a list stands where a scalar is expected. graphql-js would print all of it. */
class NotScalar extends Error {}

const decline = (): never => {
  throw declined;
};

/** The values of the variables, or what is wrong with them. */
export type Variables =
  | { readonly coerced: Inputs; readonly errors?: undefined }
  | { readonly coerced?: undefined; readonly errors: readonly GraphQLError[] };

/** The form in which graphql-js takes variables. It needs their sources only for `coerceInputLiteral`, which our scalars do not have. */
export function variableValuesOf(coerced: Inputs): VariableValues {
  return { coerced, sources: noSources };
}

const noSources = Object.freeze({});

/** For each error, graphql-js prints the value that is wrong. So of larger variables, only the first error is reported. */
const describedCharactersMax = 2_000;
const errorsMax = 50;

/** The returned function reads the variables of a request. `uses`: see `checkVariables`. */
export function compileVariables(
  schema: GraphQLSchema,
  definitions: readonly VariableDefinitionNode[],
  uses: ReadonlyMap<string, number> = new Map(),
): (inputs: Inputs) => Variables {
  const slots = definitions.map((definition): Slot => {
    const type = typeFromAST(schema, definition.type);
    const name = definition.variable.name.value;
    if (!isInputType(type)) return { name, coerce: decline, fallback: undefined, isRequired: true };
    const fallback = definition.defaultValue && coerceInputLiteral(definition.defaultValue, type);
    return { name, coerce: coerceAs(type), fallback, isRequired: isNonNullType(type) };
  });
  const isPlain = slots.every(({ name }) => isOrdinary(name));
  const read = (inputs: Inputs): Variables => {
    const characters = checkVariables(inputs, uses);
    try {
      if (isPlain) return { coerced: readSlots(slots, inputs).values };
    } catch (error) {
      // The variables are invalid, or have a rare form. graphql-js handles both.
      if (error instanceof NotScalar && characters > describedCharactersMax) throw new GraphQLError(error.message);
    }
    const errors = invalidValues(schema, definitions, inputs, characters > describedCharactersMax ? 1 : errorsMax);
    if (errors.length > 0) return { errors };
    const result = getVariableValues(schema, definitions, inputs, { maxErrors: errorsMax });
    return result.errors ? { errors: result.errors } : { coerced: result.variableValues.coerced };
  };
  return (inputs) => {
    try {
      return read(inputs);
    } catch (error) {
      if (error instanceof GraphQLError) return { errors: [error] };
      throw error;
    }
  };
}

/** The first `max` errors in the values of the variables. They name a value by its path. */
function invalidValues(
  schema: GraphQLSchema,
  definitions: readonly VariableDefinitionNode[],
  inputs: Inputs,
  max: number,
): readonly GraphQLError[] {
  const errors: GraphQLError[] = [];
  try {
    for (const definition of definitions) {
      const type = typeFromAST(schema, definition.type);
      const name = definition.variable.name.value;
      if (!isInputType(type) || !Object.hasOwn(inputs, name) || inputs[name] === undefined) continue;
      validateInputValue(inputs[name], type, (error, path) => {
        const steps = path.map((key) => (typeof key === 'number' ? `[${key}]` : `.${key}`)).join('');
        const text = `Variable "$${name}" got an invalid value at "${name}${steps}"; ${inputMessageIn(schema, error)}`;
        if (errors.push(new GraphQLError(text, { nodes: definition })) === max) decline();
      });
    }
  } catch (error) {
    if (error !== declined) throw error;
  }
  return errors;
}

/** The returned function makes the arguments of a field from the variables. It throws if they are invalid. */
export function compileArguments(
  field: GraphQLField<unknown, unknown>,
  node: FieldNode,
): (variables: Inputs) => Inputs {
  const read = compileMembers(field.args, node.arguments ?? []);
  return (variables) => read?.(variables) ?? getArgumentValues(field, node, variableValuesOf(variables));
}

/**
 * Compiles the arguments of a field, or an input object that is written in the document, if its members are variables, `null` or what `compileValue` takes.
 * Null: it has others, which are rare. The returned function gives null where graphql-js has to decide.
 */
function compileMembers(
  declared: readonly (GraphQLArgument | GraphQLInputField)[],
  written: readonly (ArgumentNode | ObjectFieldNode)[],
): ((variables: Inputs) => Inputs | null) | null {
  const given = new Map(written.map(({ name, value }) => [name.value, value]));
  // A filter may declare hundreds of members.
  const needed = declared.filter(
    (each) => given.has(each.name) || each.default !== undefined || isNonNullType(each.type),
  );
  const members = needed.map((member) => {
    const { name, type } = member;
    const value = given.get(name);
    const variable = value?.kind === Kind.VARIABLE ? value.name.value : null;
    const isNull = value?.kind === Kind.NULL;
    const read = value === undefined ? null : compileValue(type, value);
    const isPlain = isOrdinary(name) && (value === undefined || isNull || variable !== null || read !== null);
    return {
      name,
      variable,
      read,
      isPlain,
      fallback: isNull ? null : coerceDefaultValue(member),
      isRequired: isNonNullType(type),
    };
  });
  if (!members.every(({ isPlain }) => isPlain)) return null;
  return (variables) => {
    const values: Record<string, unknown> = {};
    for (const { name, variable, read, fallback, isRequired } of members) {
      // The type of the variable was checked when the document was validated, and its value when the variables were read.
      const isGiven = variable !== null && Object.hasOwn(variables, variable);
      const value = read === null ? (isGiven ? variables[variable] : fallback) : read(variables);
      if ((isRequired || read !== null) && (value === undefined || value === null)) return null;
      if (value !== undefined) values[name] = value;
    }
    return values;
  };
}

/** The same for an object, a list or a simple constant. */
function compileValue(type: GraphQLInputType, node: ValueNode): ((variables: Inputs) => unknown) | null {
  const named = isNonNullType(type) ? type.ofType : type;
  if (node.kind === Kind.OBJECT && isInputObjectType(named))
    return named.isOneOf ? null : compileMembers(Object.values(named.getFields()), node.fields);
  if (node.kind === Kind.LIST && isListType(named)) return compileItems(named.ofType, node.values);
  const constant =
    isEnumType(named) || isSpecifiedScalarType(getNamedType(named)) ? coerceInputLiteral(node, type) : null;
  return constant === undefined || typeof constant === 'object' ? null : () => constant;
}

function compileItems(type: GraphQLInputType, nodes: readonly ValueNode[]): ReturnType<typeof compileValue> {
  const items = nodes.map((node) => {
    if (node.kind !== Kind.VARIABLE) return compileValue(type, node);
    const name = node.name.value;
    return isOrdinary(name) ? (variables: Inputs) => variables[name] : null;
  });
  if (!items.every((read) => read !== null)) return null;
  return (variables) => {
    const values = items.map((read) => read(variables) ?? null);
    return values.includes(null) ? null : values;
  };
}

/** Reads the members of an object. `known`: how many of the slots it has. */
function readSlots(slots: readonly Slot[], inputs: Inputs): { readonly values: Inputs; readonly known: number } {
  const values: Record<string, unknown> = {};
  let known = 0;
  for (const { name, coerce, fallback, isRequired } of slots) {
    const value = inputs[name];
    if (value !== undefined) {
      known += 1;
      values[name] = coerce(value);
    } else if (name in inputs) decline();
    else if (fallback !== undefined) values[name] = fallback;
    else if (isRequired) decline();
  }
  return { values, known };
}

function coerceAs(type: GraphQLInputType): Coerce {
  if (isNonNullType(type)) {
    const coerce = coercePresent(type.ofType);
    return (value) => (value === null ? decline() : coerce(value));
  }
  const coerce = coercePresent(type);
  return (value) => (value === null ? null : coerce(value));
}

/** For values that are not null. */
function coercePresent(type: GraphQLInputType): Coerce {
  if (isNonNullType(type)) return decline;
  if (isListType(type)) {
    const coerce = coerceAs(type.ofType);
    return (value) => (Array.isArray(value) ? value.map(coerce) : decline());
  }
  if (isInputObjectType(type)) return (value) => coerceObject(type)(value);
  const isSimple = isEnumType(type) || isSpecifiedScalarType(type);
  return (value) => {
    if (isSimple && typeof value === 'object')
      throw new NotScalar(`A variable has an object or a list where ${type.name} is expected.`);
    const read: unknown = isEnumType(type) ? type.coerceInputValue(value, true) : type.coerceInputValue(value);
    return read === undefined ? decline() : read;
  };
}

/** Input types may contain themselves, so each type is compiled when its first value is read. */
const coerceObject = oncePer((type: GraphQLInputObjectType): Coerce => {
  const slots = Object.values(type.getFields()).map((field): Slot => {
    const [name, fallback] = [field.name, coerceDefaultValue(field)];
    return { name, coerce: coerceAs(field.type), fallback, isRequired: isNonNullType(field.type) };
  });
  if (!slots.every(({ name }) => isOrdinary(name))) return decline;
  const slotsFor = slots.length <= narrowSlotsMax ? () => slots : slotsOfWide(slots);
  return (value) => {
    if (typeof value !== 'object' || value === null || Array.isArray(value)) return decline();
    const names = Object.keys(value);
    const { values, known } = readSlots(slotsFor(names), value as Inputs);
    if (type.isOneOf && (known !== 1 || Object.values(values).includes(null))) return decline();
    // Otherwise the object has members that the type does not declare.
    return known === names.length ? values : decline();
  };
});

const narrowSlotsMax = 8;

/** Finds the slots that matter for an object with these members, in their order. A filter may declare hundreds, and have none. */
function slotsOfWide(slots: readonly Slot[]): (names: readonly string[]) => readonly Slot[] {
  const isAlwaysRead = ({ fallback, isRequired }: Slot): boolean => isRequired || fallback !== undefined;
  const always = slots.flatMap((slot, position) => (isAlwaysRead(slot) ? position : []));
  const others = new Map(
    slots.flatMap((slot, position) => (isAlwaysRead(slot) ? [] : [[slot.name, position] as const])),
  );
  return (names) => {
    const positions = [...always];
    for (const name of names) positions.push(others.get(name) ?? -1);
    return positions.sort((a, b) => a - b).flatMap((position) => slots[position] ?? []);
  };
}

/** False for the names of members that every object inherits, such as `toString`. */
function isOrdinary(name: string): boolean {
  return !(name in Object.prototype);
}
