/** What follows from inherited grants for a schema, whatever its graph is. `Graph.leads` says whom they allow. */
import {
  abstractOf,
  fieldOf,
  isNamedRight,
  partsOfStatement,
  ruleOf,
  type App,
  type Field,
  type Inheritance,
  type Rule,
  type Statement,
} from './app.ts';
import { fieldsIn, hasConditions } from './path-steps.ts';

/** Whether a path, or that of an inherited grant, begins at the other end of an association. */
export function isFromTarget(path: string): boolean {
  return /\btarget\b/.test(path);
}

/** To change another entity, a client must be able to read it too. */
export function needsReading({ right, path, isInNamedRight = false }: Inheritance): boolean {
  return (right === 'update' || right === 'delete') && (isInNamedRight || fieldsIn(path).length > 0);
}

/** The statements of a named right at one type. Where a denial uses the right, they are denials. */
export function statementsOfNamed(app: App, type: string, { right, isInDenial }: Inheritance): readonly Statement[] {
  const denying = ({ inherits, and, ...rest }: Statement): Statement => ({
    ...rest,
    isDenial: true,
    and: and?.map(denying),
    ...(inherits && { inherits: { ...inherits, isInDenial: true } }),
  });
  return ruleOf(app, type, right).map((each) => (isInDenial ? denying(each) : each));
}

export function typesAtEnd(app: App, { type }: Inheritance): readonly string[] {
  return abstractOf(app, type)?.members ?? [type];
}

/** The statements that a grant inherits, as far as they have an effect. */
export function inheritedBy(app: App, inherits: Inheritance): readonly Statement[] {
  return typesAtEnd(app, inherits).flatMap((type) => {
    if (isNamedRight(inherits.right)) return statementsOfNamed(app, type, inherits);
    const rule = ruleOf(app, type, inherits.right);
    if (!grantsSomebody(app, rule)) return [];
    const reading = ruleOf(app, type, 'read');
    if (inherits.right === 'read') return effectiveOf(app, reading);
    return [...rule, ...(needsReading(inherits) ? effectiveOf(app, reading) : [])];
  });
}

/** These statements, those that they inherit, and so on. */
export function withInherited(app: App, rule: Rule = []): readonly Statement[] {
  return rule
    .flatMap(partsOfStatement)
    .flatMap((each) => [each, ...withInherited(app, each.inherits && inheritedBy(app, each.inherits))]);
}

/** Whether the statement has a path, or inherits one. */
export function namesSomebody(app: App, { paths, inherits, and = [] }: Statement): boolean {
  if (!and.every((part) => namesSomebody(app, part))) return false;
  if (inherits === undefined) return paths.length > 0;
  return typesAtEnd(app, inherits).some((type) => grantsSomebody(app, ruleOf(app, type, inherits.right)));
}

function grantsSomebody(app: App, rule: readonly Statement[]): boolean {
  const grants = rule.filter(({ isDenial }) => !isDenial);
  return grants.length === 0 || grants.some((grant) => namesSomebody(app, grant));
}

/** The statements of a rule for reading that have an effect. No grant has one if everybody is granted the right anyway. */
export function effectiveOf(app: App, read: Rule = []): readonly Statement[] {
  const isOpen = read.some((statement) => isForAll(app, statement));
  return read.filter((each) => (each.isDenial ? namesSomebody(app, each) : !isOpen));
}

function isForAll(app: App, { paths, where, caller, isDenial, inherits, and = [] }: Statement): boolean {
  if (isDenial || where || caller || !and.every((part) => isForAll(app, part))) return false;
  if (inherits === undefined) return paths.includes('everybody');
  const { right, path, type } = inherits;
  if (hasConditions(path)) return false;
  const alwaysLeadsThere = !abstractOf(app, type) && fieldsIn(path).every((name) => fieldOf(app, name).isRequired);
  if (isNamedRight(right)) return alwaysLeadsThere && ruleOf(app, type, right).some((each) => isForAll(app, each));
  return right === 'read' && alwaysLeadsThere && effectiveOf(app, ruleOf(app, type, right)).length === 0;
}

/** Whether reading a field fails if its end is hidden. */
export function failsIfHidden(app: App, field: Field): boolean {
  return field.isRequired === true && !field.isNullable && !isGuarded(app, field);
}

/** Whether a field is nullable even if it is required: it has a rule for reading, or its inverse has one that hides something. */
export function isGuarded(app: App, { read, inverse }: Field): boolean {
  return read !== undefined || effectiveOf(app, fieldOf(app, inverse).read).length > 0;
}
