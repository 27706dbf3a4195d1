/** Checks the properties of entities and associations against the limits and their declarations. Throws GraphError. */
import { accumulatorPrefix } from '../computed/accumulator.ts';
import type {
  AssociationDeclaration,
  EntityDeclaration,
  PropertyConstraint,
  PropertyDeclaration,
} from '../declarations.ts';
import { credentialsProperty, type JsonValue, type Properties } from '../entity.ts';
import { GraphError, withDetails } from '../errors.ts';
import {
  jsonDepthMax,
  keyCharactersMax,
  longTextBytesMax,
  propertiesBytesMax,
  propertyNameCharactersMax,
  propertyNamesMax,
} from '../limits.ts';
import { propertyName, shownText } from '../schema-names.ts';
import {
  checkJson,
  checkName,
  checkPlainObject,
  checkString,
  isSmallJson,
  jsonEqual,
  jsonBytes,
  mergeProperties,
} from '../json.ts';
import { isDateTime } from '../date-time.ts';
import { isKeyText } from '../key-text.ts';
import { longNames } from '../long-texts.ts';
import type { PropertyChanges } from './command.ts';

/**
 * Checks properties with any names and any JSON. Edges need no more; for entities it is the first check. Null stands for removal.
 * `long`: the names that may have a long text. `declared`: errors use its names for renamed properties.
 */
export function checkProperties(
  properties: PropertyChanges,
  path: string,
  long: readonly string[] = [],
  declared?: EntityDeclaration['properties'],
): void {
  if (typeof properties !== 'object' || properties === null || Array.isArray(properties)) {
    throw new GraphError('BAD_INPUT', `${path} must be a JSON object`);
  }
  checkPlainObject(properties, path);
  const emptied: Record<string, string> = {};
  for (const name of Object.keys(properties)) {
    if (name === '') throw new GraphError('BAD_INPUT', `${path} has a property without a name`);
    if (name.startsWith(accumulatorPrefix)) throw new GraphError('BAD_INPUT', `${path}.${name} belongs to the cluster`);
    checkName(name, path);
    checkString(name, `the name of a property in ${path}`, propertyNameCharactersMax);
    const value = properties[name];
    const shown = declared?.get(name)?.renamed ?? name;
    try {
      if (typeof value === 'string' && long.includes(name)) {
        checkLongText(value, `${path}.${shown}`);
        emptied[name] = '';
      } else checkJson(value, `${path}.${shown}`);
    } catch (error) {
      throw withDetails(error, { field: shown });
    }
  }
  checkPropertiesSize(long.length === 0 ? properties : { ...properties, ...emptied }, path);
}

function checkLongText(text: string, path: string): void {
  const bytes = Buffer.byteLength(text);
  if (bytes > longTextBytesMax)
    throw new GraphError('TOO_LARGE', `${path} has ${bytes} bytes in UTF-8; at most ${longTextBytesMax} are allowed`);
  checkString(text, path, longTextBytesMax);
}

/** Checks every text in a value as a long one. Returns the value with empty texts, for the other checks. */
export function withoutTexts(value: Properties, path: string): Properties;
export function withoutTexts(value: JsonValue, path: string, depth: number): JsonValue;
export function withoutTexts(value: JsonValue, path: string, depth = 0): JsonValue {
  if (typeof value === 'string') {
    checkLongText(value, path);
    return '';
  }
  if (typeof value !== 'object' || value === null || depth > jsonDepthMax) return value;
  const members = Object.entries(value).map(
    ([name, each]) => [name, withoutTexts(each, `${path}.${name}`, depth + 1)] as const,
  );
  return Array.isArray(value) ? members.map(([, each]) => each) : Object.fromEntries(members);
}

/** TOO_LARGE if there are more properties than one entity or edge may hold. Credentials do not count. */
export function checkPropertiesSize(all: Properties, path: string): void {
  const properties = Object.hasOwn(all, credentialsProperty)
    ? mergeProperties(all, { [credentialsProperty]: null })
    : all;
  const names = Object.keys(properties).length;
  if (names > propertyNamesMax) {
    throw new GraphError('TOO_LARGE', `${path} has ${names} properties; at most ${propertyNamesMax} are allowed`);
  }
  if (isSmallJson(properties, propertiesBytesMax)) return;
  const bytes = jsonBytes(properties);
  if (bytes > propertiesBytesMax) {
    throw new GraphError('TOO_LARGE', `${path} has ${bytes} bytes as JSON; at most ${propertiesBytesMax} are allowed`);
  }
}

/** Checks the properties that an entity's type declares. `create`: required ones must be present; else they only must not be removed. */
export function checkEntityProperties(options: {
  readonly properties: PropertyChanges;
  readonly declaration: EntityDeclaration;
  readonly create: boolean;
  readonly path: string;
  /** Values that are stored already. They may be from before the schema refused them. */
  readonly kept?: Properties;
}): void {
  const { properties, declaration, create, kept = {} } = options;
  checkProperties(properties, options.path, longNames(declaration.properties), declaration.properties);
  for (const property of declaration.properties.values()) {
    const value = Object.hasOwn(properties, property.name) ? properties[property.name] : undefined;
    if (value === undefined && !create) continue;
    const path = `${options.path}.${propertyName(property)}`;
    try {
      if (property.computed !== undefined && value !== undefined)
        throw new GraphError('BAD_INPUT', `${path} is computed and cannot be written`);
      if (value === undefined || value === null) {
        if (!property.required) continue;
        if (value === null) throw new GraphError('BAD_INPUT', `${path} is required and cannot be null`);
        if (create && property.defaultValue === undefined) throw new GraphError('BAD_INPUT', `${path} is required`);
        continue;
      }
      const before = kept[property.name];
      if (before !== undefined && jsonEqual(before, value)) continue;
      checkDeclaredValue(property, value, path);
      if (property.name === declaration.key || declaration.unique?.includes(property.name) === true)
        checkKey(value, path, { allowsSpaces: property.isMentionable !== true });
    } catch (error) {
      throw withDetails(error, { field: propertyName(property) });
    }
  }
}

/** The same for associations. `create`: these are all the properties that it will have. Types that declare none may have any. */
export function checkAssociationProperties(
  { type, properties: declared }: AssociationDeclaration,
  options: Omit<Parameters<typeof checkEntityProperties>[0], 'declaration'>,
): void {
  if (declared === undefined) return checkProperties(options.properties, options.path);
  checkEntityProperties({ ...options, declaration: { type, key: null, properties: declared.properties } });
}

export function checkDeclaredValue(property: PropertyDeclaration, value: JsonValue, path: string): void {
  if (!property.list) return checkScalar(property, value, path);
  if (!Array.isArray(value)) throw new GraphError('BAD_INPUT', `${path} must be a list of ${property.kind}`);
  checkConstraint(property.constraint ?? {}, value, path);
  value.forEach((item: JsonValue, index) => checkScalar(property, item, `${path}[${index}]`));
}

function checkScalar(property: PropertyDeclaration, value: JsonValue, path: string): void {
  if (!isOfKind(property, value)) {
    throw new GraphError('BAD_INPUT', `${path} must be ${property.kind}, not ${describe(value)}`);
  }
  if (property.values !== undefined && !property.values.some((allowed) => allowed === value)) {
    const allowed = property.values.map((each) => shownText(property, each)).join(', ');
    throw new GraphError('BAD_INPUT', `${path} must be one of ${allowed}, not ${describe(value)}`);
  }
  // An item of a list of JSON may be a list itself, which `maxItems` is not about.
  if (property.constraint !== undefined && !Array.isArray(value)) checkConstraint(property.constraint, value, path);
}

/** Checks a number, a text, or the length of a list. */
export function checkConstraint(constraint: PropertyConstraint, value: JsonValue, path: string): void {
  const { min, max, minLength, maxLength, maxItems = Infinity } = constraint;
  if (Array.isArray(value) && value.length > maxItems)
    throw new GraphError('BAD_INPUT', `${path} must have at most ${maxItems} values, not ${value.length}`);
  if (typeof value === 'number' && !isWithin(value, min, max))
    throw new GraphError('BAD_INPUT', `${path} must be ${rangeText(min, max)}, not ${value}`);
  // A text has no more characters than UTF-16 units, so most need not be counted.
  if (typeof value !== 'string' || (minLength === undefined && value.length <= (maxLength ?? Infinity))) return;
  const { length } = Array.from(value);
  if (!isWithin(length, minLength, maxLength))
    throw new GraphError('BAD_INPUT', `${path} must have ${rangeText(minLength, maxLength)} characters, not ${length}`);
}

function isWithin(value: number, min = Number.NEGATIVE_INFINITY, max = Number.POSITIVE_INFINITY): boolean {
  return value >= min && value <= max;
}

function rangeText(min: number | undefined, max: number | undefined): string {
  if (min === undefined) return `at most ${max}`;
  if (max === undefined) return `at least ${min}`;
  return min === max ? String(min) : `from ${min} to ${max}`;
}

export function isOfKind({ kind, reference }: PropertyDeclaration, value: JsonValue): boolean {
  switch (kind) {
    case 'String':
    case 'ID':
      return typeof value === 'string';
    case 'Int':
      return typeof value === 'number' && Number.isInteger(value) && Math.abs(value + 0.5) < 2 ** 31;
    case 'Float':
      return Number.isFinite(value);
    case 'Boolean':
      return typeof value === 'boolean';
    case 'DateTime':
      return typeof value === 'string' && isDateTime(value);
    case 'JSON':
      return value !== null;
    default:
      return reference?.isValid(value) === true;
  }
}

function checkKey(value: JsonValue, path: string, options: { readonly allowsSpaces: boolean }): void {
  if (value === '') throw new GraphError('BAD_INPUT', `${path} must be unique and cannot be empty`);
  if (typeof value !== 'string' || !isKeyText(value) || (!options.allowsSpaces && value.includes(' '))) {
    const spaces = options.allowsSpaces ? 'with single spaces between words and no' : 'without spaces and';
    throw new GraphError('BAD_INPUT', `${path} may only contain printable characters, ${spaces} invisible characters`, {
      reason: 'KEY_CHARACTERS',
    });
  }
  checkString(value, path, keyCharactersMax);
}

function describe(value: JsonValue): string {
  const text = JSON.stringify(value);
  return text.length > 60 ? `${text.slice(0, 60)}…` : text;
}
