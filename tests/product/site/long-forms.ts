/** Writes named rights and `and` as an author had to before there were such forms: with copies, and with `isMe` in a `where`. */
import { abstractOf, fieldOf, isNamedRight, ruleOf, type App, type Condition, type Statement } from '../model/app.ts';
import { withRules } from '../model/features.ts';
import { isFromTarget } from '../model/inheritance.ts';
import { fieldsIn, stepsIn } from '../model/path-steps.ts';

/** A statement with one path and no short form. */
interface Plain {
  readonly path: string;
  readonly where: readonly Condition[];
  readonly caller: readonly Condition[];
}

/** Statements that have no long form stay, such as those with two parts that begin at `target`. So do the named rights, for `why`. */
export function withLongForms(app: App): App {
  const long = withRules((rule, _, place) =>
    place === 'named right' ? rule : rule?.flatMap((statement) => longFormOf(app, statement) ?? statement),
  )(app);
  // At a symmetric association, a path means another thing than the same condition.
  const symmetric = app.fields.filter(({ name, inverse }) => name === inverse);
  return { ...long, fields: long.fields.map((field) => symmetric.find(({ name }) => name === field.name) ?? field) };
}

function longFormOf(app: App, statement: Statement): readonly Statement[] | undefined {
  const all = (statement.inherits ?? statement.and) && plainOf(app, statement);
  if (!all?.length) return undefined;
  return all.map(({ path, where, caller }) => ({
    ...statement,
    paths: [path],
    where: allOf(where),
    caller: allOf(caller),
    inherits: undefined,
    and: undefined,
  }));
}

function plainOf(app: App, statement: Statement): readonly Plain[] | undefined {
  const { where, caller, and = [] } = statement;
  let all: readonly (Plain | undefined)[] = [
    { path: 'everybody', where: where ? [where] : [], caller: caller ? [caller] : [] },
  ];
  for (const part of [statement, ...and]) {
    const choices = choicesOf(app, part) ?? [undefined];
    all = all.flatMap((one) => choices.map((other) => one && other && joined(app, one, other)));
  }
  return all.every((each) => each !== undefined) ? all : undefined;
}

function choicesOf(app: App, { paths, inherits }: Statement): readonly (Plain | undefined)[] | undefined {
  if (inherits === undefined) return paths.map((path) => ({ path, where: [], caller: [] }));
  if (!isNamedRight(inherits.right) || abstractOf(app, inherits.type)) return undefined;
  return ruleOf(app, inherits.type, inherits.right).flatMap(
    (each) => plainOf(app, each)?.map((plain) => atStart(app, inherits.path, plain)) ?? [undefined],
  );
}

/** What holds at the end of a path, restated at its start. */
function atStart(app: App, start: string, plain: Plain): Plain | undefined {
  const { path, where, caller } = plain;
  if (start === 'self') return plain;
  if (isPath(path) && where.length === 0) return { ...plain, path: path === 'self' ? start : `${start}.${path}` };
  const atEnd = allOf([...(isPath(path) ? [conditionAlong(app, path, isMe)] : []), ...where]);
  if (atEnd === undefined || ![start, path].every((each) => isCondition(app, each))) return undefined;
  return { path: isPath(path) ? 'everybody' : path, where: [conditionAlong(app, start, atEnd)], caller };
}

function joined(app: App, one: Plain, other: Plain): Plain | undefined {
  const both = { where: [...one.where, ...other.where], caller: [...one.caller, ...other.caller] };
  if (!isPath(other.path)) return { ...both, path: one.path === 'everybody' ? other.path : one.path };
  if (!isPath(one.path)) return { ...both, path: other.path };
  const [path, second] = isCondition(app, other.path) ? [one.path, other.path] : [other.path, one.path];
  if (!isCondition(app, second)) return undefined;
  return { ...both, path, where: [...both.where, conditionAlong(app, second, isMe)] };
}

const isMe: Condition = { kind: 'isMe', value: true };

function conditionAlong(app: App, path: string, atEnd: Condition): Condition {
  return stepsIn(path).reduceRight<Condition>(
    (rest, { field, where }) => ({
      kind: fieldOf(app, field).isSingle ? 'leadsTo' : 'some',
      field,
      to: where ? { kind: 'and', of: [where, rest] } : rest,
    }),
    atEnd,
  );
}

function isPath(path: string): boolean {
  return path !== 'everybody' && path !== 'signedIn';
}

/** Whether `where` can say what the path does. Several types have no conditions in common. */
function isCondition(app: App, path: string): boolean {
  const fields = fieldsIn(path).map((name) => fieldOf(app, name));
  return !isFromTarget(path) && fields.every(({ type, to }) => !abstractOf(app, type) && !abstractOf(app, to));
}

function allOf(conditions: readonly Condition[]): Condition | undefined {
  return conditions.length < 2 ? conditions[0] : { kind: 'and', of: conditions };
}
