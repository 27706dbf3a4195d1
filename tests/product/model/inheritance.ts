/** What follows from inherited grants for a schema, whatever its graph is. `Graph.leads` says whom they allow. */
import {
  abstractOf,
  fieldOf,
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
export function needsReading({ right, path }: Inheritance): boolean {
  return right !== 'read' && fieldsIn(path).length > 0;
}

export function typesAtEnd(app: App, { type }: Inheritance): readonly string[] {
  return abstractOf(app, type)?.members ?? [type];
}

/** The statements that a grant inherits, as far as they have an effect. */
export function inheritedBy(app: App, inherits: Inheritance): readonly Statement[] {
  return typesAtEnd(app, inherits).flatMap((type) => {
    const rule = ruleOf(app, type, inherits.right);
    if (!grantsSomebody(app, rule)) return [];
    const reading = ruleOf(app, type, 'read');
    if (inherits.right === 'read') return effectiveOf(app, reading);
    return [...rule, ...(needsReading(inherits) ? effectiveOf(app, reading) : [])];
  });
}

/** These statements, those that they inherit, and so on. */
export function withInherited(app: App, rule: Rule = []): readonly Statement[] {
  return rule.flatMap((each) => [each, ...withInherited(app, each.inherits && inheritedBy(app, each.inherits))]);
}

/** Whether the statement has a path, or inherits one. */
export function namesSomebody(app: App, { paths, inherits }: Statement): boolean {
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
  return read.filter(({ isDenial, paths }) => (isDenial ? paths.length > 0 : !isOpen));
}

function isForAll(app: App, { paths, where, caller, isDenial, inherits }: Statement): boolean {
  if (isDenial || where || caller) return false;
  if (inherits === undefined) return paths.includes('everybody');
  const { right, path, type } = inherits;
  if (hasConditions(path)) return false;
  const alwaysLeadsThere = !abstractOf(app, type) && fieldsIn(path).every((name) => fieldOf(app, name).isRequired);
  return right === 'read' && alwaysLeadsThere && effectiveOf(app, ruleOf(app, type, right)).length === 0;
}

/** Whether a field is nullable even if it is required: it has a rule for reading, or its inverse has one that hides something. */
export function isGuarded(app: App, { read, inverse }: Field): boolean {
  return read !== undefined || effectiveOf(app, fieldOf(app, inverse).read).length > 0;
}
