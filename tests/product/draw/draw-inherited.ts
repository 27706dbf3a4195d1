/** Statements such as `mayRead(loanParent)` and `loanOwner and may(staff, loanParent)`, within the limits that a schema has for them. */
import { abstractOf, fieldOf, fieldsOf, isNamedRight, namedRights, ruleOf } from '../model/app.ts';
import type { App, Condition, EntityType, Field, Inheritance, Rule, Statement } from '../model/app.ts';
import { withoutStatements } from '../model/features.ts';
import { Graph, sum } from '../model/graph.ts';
import { effectiveOf, needsReading, typesAtEnd } from '../model/inheritance.ts';
import { fieldsIn, stepsIn } from '../model/path-steps.ts';
import { QueryDraws } from './draw-queries.ts';
import { pathsFrom, withStepConditions } from './draw-rules.ts';
import type { Draws } from './draws.ts';

const stepsMax = 12;
/** Apps without roles stay within so many steps, so that their seeds keep their runs. */
const plainStepsMax = 5;
const clausesMax = 200;
const names = { read: 'mayRead', update: 'mayUpdate', delete: 'mayDelete' };

/** Adds such grants to the rules of a type, and to those that its properties, associations and lists have. */
export function withInheritedGrants(draws: Draws, app: App, name: string): App {
  if (!app.hasRules || !draws.isOfLateSeed) return app;
  const widened = (rule: Rule, probability: number, place: Partial<Place> = {}): Rule => {
    const grant = draws.maybe(probability, () => drawStatement(draws, app, { type: name, ...place }));
    if (grant === undefined) return rule;
    const others = grant.isDenial || draws.chance(0.5) ? rule : rule?.filter(({ isDenial }) => isDenial);
    return widened([...(others ?? []), grant], draws.hasNamedRights ? 0.35 : 0.2, place);
  };
  const ofType = (type: EntityType): EntityType => {
    const { read, write, update, delete: deletion } = type.rules;
    // If people cannot sign up, little else happens.
    const often = name === app.person ? 0 : 0.5;
    const rules = {
      ...type.rules,
      read: widened(read, often + 0.1),
      write: widened(write, often / 2),
      update: widened(update, 0.15),
      delete: widened(deletion, 0.4),
    };
    const properties = type.properties.map((each) =>
      each.inherited
        ? each
        : { ...each, read: each.read && widened(each.read, 0.4), write: each.write && widened(each.write, often) },
    );
    const named =
      type.named &&
      Object.fromEntries(
        namedRights.map((right) => [right, widened(type.named?.[right], 0.4, { isInNamedRight: true })]),
      );
    return { ...type, properties, named, rules: type.isBuiltIn && app.hasAccounts ? type.rules : rules };
  };
  const ofField = (field: Field): Field => {
    const [read, add, remove] = [field.read, field.add, field.remove].map(
      (rule) => rule && widened(rule, 0.4, { target: field.to }),
    );
    return { ...field, read, add, remove };
  };
  return withoutInvalidGrants({
    ...app,
    types: app.types.map((type) => (type.name === name ? ofType(type) : type)),
    fields: app.fields.map((field) => (field.type === name && !field.isBuiltIn ? ofField(field) : field)),
    throughs: app.throughs.map((list) =>
      list.type === name && !list.isBuiltIn ? { ...list, read: widened(list.read, 0.3) } : list,
    ),
  });
}

/** A change of one rule can close a cycle, or take those that inherit it past a limit. */
export function withoutInvalidGrants(app: App): App {
  let isValid = true;
  const rest = withoutStatements((_, statement) => {
    if (!isValid || sizeOf(app, statement) !== undefined) return false;
    isValid = false;
    return true;
  })(app);
  return isValid ? app : withoutInvalidGrants(rest);
}

interface Place {
  readonly type: string;
  /** For an association, the type at its other end. */
  readonly target?: string;
  readonly isInNamedRight?: boolean;
  readonly isInDenial?: boolean;
}

function drawStatement(draws: Draws, app: App, stated: Place): Statement | undefined {
  const conditions = new QueryDraws(draws, new Graph(app), { isForRule: true });
  const isDenial = draws.hasNamedRights && !stated.isInNamedRight && draws.chance(0.3);
  const place = { ...stated, ...(isDenial && { isInDenial: true }) };
  for (let tries = 0; tries < 10; tries++) {
    const statement = {
      ...(draws.hasNamedRights && draws.chance(0.5)
        ? drawJoined(draws, app, place)
        : drawInheriting(draws, app, place)),
      where: draws.maybe(abstractOf(app, place.type) ? 0 : 0.25, () => conditions.ruleCondition(place.type)),
      caller: draws.maybe(0.15, () => conditions.condition(app.person)),
      ...(isDenial && { isDenial }),
    };
    if (sizeOf(app, statement) !== undefined) return statement;
  }
  return undefined;
}

function drawJoined(draws: Draws, app: App, place: Place): Statement {
  const { type, target } = place;
  const ofTarget = target === undefined ? [] : pathsFrom(app, target, 1);
  const paths = [
    ...pathsFrom(app, type, 2),
    ...ofTarget.map((path) => (path === 'self' ? 'target' : `target.${path}`)),
    'signedIn',
  ];
  const part = (): Statement =>
    draws.chance(0.6)
      ? drawInheriting(draws, app, place)
      : { paths: [withStepConditions(draws, app, draws.pick(paths))] };
  return { ...part(), and: Array.from({ length: draws.pick([1, 1, 1, 2]) }, part) };
}

function drawInheriting(draws: Draws, app: App, { type: own, target, ...use }: Place): Statement {
  const steps = target && draws.chance(0.6) ? ['target'] : [];
  let type = (steps.length > 0 && target) || own;
  for (let left = draws.pick([0, 1, 1, 1, 2]) - steps.length; left > 0 && fieldsOf(app, type).length > 0; left--) {
    const field = draws.pick(fieldsOf(app, type));
    steps.push(withStepConditions(draws, app, field.name));
    type = field.to;
  }
  const isNamed = draws.hasNamedRights && (use.isInDenial === true || draws.chance(0.6));
  const right = draws.pick<Inheritance['right']>(isNamed ? namedRights : ['read', 'read', 'update', 'delete']);
  const path = steps.join('.') || 'self';
  const text = isNamedRight(right)
    ? `may(${[right, ...(steps.length > 0 ? [path] : [])].join(', ')})`
    : `${names[right]}(${path})`;
  return { paths: [text], inherits: { right, path, type, ...use } };
}

/** Upper bounds for a statement with all that it inherits. */
interface Size {
  readonly steps: number;
  readonly clauses: number;
  /** Also an app without roles inherits it through a list. */
  readonly isPlain: boolean;
}

/** The size of a statement. Undefined if a schema may refuse the statement. `heirs`: the statements that inherit it. */
function sizeOf(app: App, statement: Statement, heirs: readonly Statement[] = []): Size | undefined {
  if (heirs.includes(statement)) return undefined;
  const all = [statement, ...(statement.and ?? [])].map((part) => sizeOfPart(app, part, [...heirs, statement]));
  if (!all.every((size) => size !== undefined)) return undefined;
  const clauses = all.reduce((product, size) => product * size.clauses, 1);
  const steps = Math.max(...all.map((size) => size.steps));
  return clauses <= clausesMax ? { steps, clauses, isPlain: all.every((size) => size.isPlain) } : undefined;
}

/** The same without the parts that `and` joins to it. The last of `heirs` is the whole statement. */
function sizeOfPart(app: App, part: Statement, heirs: readonly Statement[]): Size | undefined {
  const { paths, where, caller, isDenial, inherits } = part;
  if (inherits === undefined) {
    const steps = Math.max(depthOf(where), ...paths.map(lengthOf));
    if (steps > stepsMax) return undefined;
    return { steps, clauses: paths.length, isPlain: !isDenial && (!where || paths.includes('everybody')) };
  }
  if (!isNamedRight(inherits.right) && heirs.some((heir) => heir.isDenial)) return undefined;
  const size = inheritedSize(app, inherits, heirs);
  return size && { ...size, steps: Math.max(size.steps, depthOf(where)), isPlain: size.isPlain && !where && !caller };
}

function inheritedSize(app: App, inherits: Inheritance, heirs: readonly Statement[]): Size | undefined {
  const types = typesAtEnd(app, inherits);
  const own = types.flatMap((type) => ruleOf(app, type, inherits.right));
  const reading = needsReading(inherits) ? types.flatMap((type) => ruleOf(app, type, 'read')) : [];
  const sizes = new Map([...own, ...reading].map((each) => [each, sizeOf(app, each, heirs)]));
  const all = [...sizes.values()];
  if (!all.every((size) => size !== undefined)) return undefined;
  const count = (rule: readonly Statement[]): number => sum(rule.map((each) => sizes.get(each)?.clauses ?? 0));
  // Each grant takes the denials along, and the rule for reading.
  const clauses = (types.length + count(own)) * (2 + count([...own.filter(({ isDenial }) => isDenial), ...reading]));
  const fields = fieldsIn(inherits.path).map((name) => fieldOf(app, name));
  const steps = lengthOf(inherits.path) + Math.max(0, ...all.map((size) => size.steps));
  const isPlain = types.length === 1 && effectiveOf(app, reading).length === 0 && all.every((size) => size.isPlain);
  const isSimple = steps <= plainStepsMax && (isPlain || fields.every(({ isSingle }) => isSingle));
  const isValid = clauses <= clausesMax && (app.hasRoles ? steps <= stepsMax : isSimple);
  return isValid ? { steps, clauses, isPlain } : undefined;
}

/** A schema counts a repeated step as 6. With 7, no path has two of them either. */
function lengthOf(path: string): number {
  return sum(stepsIn(path).map(({ isRepeated }) => (isRepeated ? 7 : 1)));
}

function depthOf(where: Condition | undefined): number {
  if (where === undefined) return 0;
  if ('of' in where) return Math.max(0, ...where.of.map(depthOf));
  return 'field' in where ? 1 + depthOf('to' in where ? where.to : undefined) : 0;
}
