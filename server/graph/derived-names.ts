/**
 * The names of association types that a schema does not state. The field `author` of `Note` is stored as `Note.author`, and its other
 * direction as `Note.author.inverse`, whether or not a field shows that. Stored data has these names, so they must not change.
 */
import { hash } from 'node:crypto';
import { mysqlNameCharactersMax } from './limits.ts';

const suffix = '.inverse';

/** A name that would be too long for a database is cut, and ends with a hash. */
export function derivedName({ type, field }: { readonly type: string; readonly field: string }): string {
  const name = `${type}.${field}`;
  if (name.length + suffix.length <= mysqlNameCharactersMax) return name;
  return `${type.slice(0, 80)}.${field.slice(0, 80)}_${hash('sha256', name).slice(0, 16)}`;
}

/** The derived name of the other direction, for either of the two. */
export function inverseName(name: string): string {
  return isInverseName(name) ? name.slice(0, -suffix.length) : name + suffix;
}

export function isDerivedName(name: string): boolean {
  return /^(?!__)[A-Za-z_]\w*\.[A-Za-z_]\w*(\.inverse)?$/.test(name);
}

/** False for `Note.inverse`, which is named after a field. */
export function isInverseName(name: string): boolean {
  return name.endsWith(suffix) && isDerivedName(name.slice(0, -suffix.length));
}
