/**
 * A `@default` is stored in place of a missing value, so that a later change of the schema does not change what was written before. Readers still
 * fall back on the default for data from before the property had one. For stored data of 0.2.1: it lacks all defaults.
 */
import type { PropertyDeclaration } from '../declarations.ts';
import { oncePer } from '../once-per.ts';
import type { PropertyChanges } from './command.ts';

interface Declared {
  readonly properties: ReadonlyMap<string, PropertyDeclaration>;
  readonly key?: string | null;
  readonly unique?: readonly string[];
}

/** The properties of something new, with the defaults of those that it lacks. The same object if there are none. */
export function withDefaults(given: PropertyChanges, declared: Declared | undefined): PropertyChanges {
  return withLacking(given, declared, (name) => !Object.hasOwn(given, name) || given[name] === null);
}

/** Changes in which the default takes the place of each value that is cleared. */
export function withClearedDefaults(changes: PropertyChanges, declared: Declared | undefined): PropertyChanges {
  return withLacking(changes, declared, (name) => changes[name] === null);
}

function withLacking(
  given: PropertyChanges,
  declared: Declared | undefined,
  isLacking: (name: string) => boolean,
): PropertyChanges {
  const defaults = declared === undefined ? [] : storedDefaults(declared);
  if (defaults.length === 0) return given;
  const lacking = defaults.filter(([name]) => isLacking(name));
  return lacking.length === 0 ? given : { ...given, ...Object.fromEntries(lacking) };
}

/** Not that of a unique property, which only one entity could have, nor a reference to something that the cluster need not have. */
const storedDefaults = oncePer(({ properties, key, unique = [] }: Declared) =>
  [...properties.values()].flatMap(({ name, reference, defaultValue = null, computed }) => {
    const isStored = computed === undefined && reference === undefined && name !== key && !unique.includes(name);
    return isStored && defaultValue !== null ? [[name, defaultValue] as const] : [];
  }),
);
