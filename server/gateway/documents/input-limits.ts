/**
 * Limits on the values that a client sends. They are checked before any other work on these values, such as parsing their JSON or describing what
 * is wrong with them. Apart from the number of values, no input that the graph accepts comes near them.
 */
import { Kind, visit, type DocumentNode, type GraphQLError, type NameNode } from 'graphql';
import { longTextBytesMax } from '#server/graph/limits.ts';
import { oncePer } from '#server/graph/once-per.ts';
import { requestError } from '../client-errors.ts';

/** Values in a request, at any depth: each text, number, list and object is one. Texts and numbers in a list cost less, and count half. */
export const inputValuesMax = 125_000;
export const inputDepthMax = 128;
export const objectMembersMax = 4_096;
/** Of a text or a name, in UTF-16 code units. */
export const inputTextLengthMax = longTextBytesMax;

const tooMany = () =>
  requestError(
    'TOO_LARGE',
    `A request may hold ${inputValuesMax} values: send fewer at once, or large JSON as a string.`,
  );
const tooWide = () => requestError('TOO_LARGE', `An object may have ${objectMembersMax} members.`);
const tooDeep = () => requestError('BAD_INPUT', `A value may be nested ${inputDepthMax} deep.`);

/** `field`: the innermost field, argument or variable that holds the string. It is empty for a name. */
function tooLong(field: string): GraphQLError {
  const isNamed = /^\w{1,100}$/.test(field);
  const limit = `A string or a name may have ${inputTextLengthMax} characters.`;
  const error = requestError('BAD_INPUT', isNamed ? `The value of ${field} is too long. ${limit}` : limit);
  if (isNamed) error.extensions['field'] = field;
  return error;
}

const [quote, backslash, comma, openList, openObject] = Array.from('"\\,[{', (character) => character.charCodeAt(0));

/** Null unless a JSON text has too many values. Parsing a million small objects would take a fifth of a second. */
export function jsonTextError(text: string): GraphQLError | null {
  // Commas and opening brackets: up to two for a value, and some outside the variables. `checkVariables` counts exactly.
  const signsMax = 2 * inputValuesMax + 1_000;
  if (text.length <= signsMax) return null;
  let signs = 0;
  let isInText = false;
  for (let at = 0; at < text.length; at++) {
    const code = text.charCodeAt(at);
    if (code === quote) isInText = !isInText;
    else if (isInText) at += code === backslash ? 1 : 0;
    else if ((code === comma || code === openList || code === openObject) && ++signs > signsMax) return tooMany();
  }
  return null;
}

/**
 * Throws GraphQLError if variables exceed a limit. Returns about how many characters they have. `uses`: how often one field uses a variable, if that is
 * more than once. Its values then count as often.
 */
export function checkVariables(
  variables: Readonly<Record<string, unknown>>,
  uses: ReadonlyMap<string, number>,
): number {
  let [values, characters, weight] = [0, 0, 1];
  const check = (value: unknown, field: string, depth: number, share = 1): void => {
    if ((values += weight * share) > inputValuesMax) throw tooMany();
    if (typeof value === 'string') characters += checkedLength(value, field);
    if (typeof value !== 'object' || value === null) return;
    if (depth > inputDepthMax) throw tooDeep();
    if (Array.isArray(value)) {
      for (const item of value) check(item, field, depth + 1, typeof item === 'object' ? 1 : 0.5);
      return;
    }
    const names = Object.keys(value);
    if (names.length > objectMembersMax) throw tooWide();
    for (const name of names) {
      if (depth === 0) weight = uses.get(name) ?? 1;
      characters += checkedLength(name);
      check(Reflect.get(value, name), name, depth + 1);
    }
  };
  check(variables, '', 0);
  return values + characters;
}

function checkedLength({ length }: string, field = ''): number {
  if (length > inputTextLengthMax) throw tooLong(field);
  return length;
}

/** The variables that one field of the document uses several times, with the highest such number. */
export const repeatedVariables = oncePer((document: DocumentNode): ReadonlyMap<string, number> => {
  const most = new Map<string, number>();
  const inField = new Map<string, number>();
  visit(document, {
    // The arguments of a field are visited before the fields within it.
    [Kind.FIELD]: () => inField.clear(),
    [Kind.VARIABLE_DEFINITION]: () => false,
    [Kind.VARIABLE]: ({ name: { value: name } }) => {
      const uses = (inField.get(name) ?? 0) + 1;
      inField.set(name, uses);
      if (uses > (most.get(name) ?? 1)) most.set(name, uses);
    },
  });
  return most;
});

/** The same limits for what is written in a document. Its tokens are limited already, and so the number of its values. */
export function literalLimitErrors(document: DocumentNode): readonly GraphQLError[] {
  let error = null as GraphQLError | null;
  let depth = 0;
  const fields: string[] = [];
  const text = ({ value }: { readonly value: string }): void => {
    if (value.length > inputTextLengthMax) error ??= tooLong(fields.at(-1) ?? '');
  };
  const named = {
    enter: ({ name }: { readonly name: NameNode }): void => void fields.push(name.value),
    leave: (): void => void fields.pop(),
  };
  const nested = {
    enter: (): void => {
      if (++depth > inputDepthMax) error ??= tooDeep();
    },
    leave: (): void => void (depth -= 1),
  };
  const texts = { Name: text, StringValue: text, EnumValue: text, IntValue: text, FloatValue: text };
  visit(document, { ...texts, Argument: named, ObjectField: named, ListValue: nested, ObjectValue: nested });
  return error === null ? [] : [error];
}
