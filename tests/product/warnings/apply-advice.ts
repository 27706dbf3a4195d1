/** Edits a schema as the words of a warning tell its author to. It knows nothing of how the advice came about. */
import { Kind, parse, parseConstValue, print, valueFromASTUntyped, visit } from 'graphql';
import type { ConstDirectiveNode, ConstValueNode } from 'graphql';

/** One path of a directive, with its other arguments as text. */
interface Line {
  readonly directive: string;
  readonly right: string;
  /** Null stands for an empty list. */
  readonly path: string | null;
  readonly conditions: Readonly<Record<string, string>>;
}

const conditionNames = new Set(['where', 'after', 'caller']);
const grant = String.raw`(?<path>"(?:[^"\\]|\\.)*")(?<rest>.*?) (?:in|from) (?<right>(?:the right )?\w+) of (?<place>[\w.]+)`;

/** Returns null for advice that leaves a decision to the author. Throws if it has no known form. */
export function applyAdvice(sdl: string, advice: string): string | null {
  const match = (pattern: string) => new RegExp(`^${pattern}$`).exec(advice)?.groups;
  const editing = (found: Record<string, string>, change: (line: Line) => readonly Line[]): string =>
    withLines(sdl, found['place'] ?? '', (lines) =>
      lines.flatMap((line) => (isNamed(line, found) ? change(line) : line)),
    );
  let found;
  if ((found = match(String.raw`protect (?<place>[\w.]+) with (?<directives>@.*)`)))
    return withDirectives(sdl, found['place'] ?? '', found['directives'] ?? '');
  if ((found = match(`remove ${grant}(, and keep the empty list)?`))) return editing(found, () => []);
  if ((found = match(`replace ${grant} with (?<paths>".*")(; if they are meant .*)?`))) {
    const paths: string[] = JSON.parse(`[${found['paths']}]`);
    return editing(found, (line) => paths.map((path) => ({ ...line, path })));
  }
  if ((found = match(`limit ${grant} with (?<name>where|after): (?<condition>.*)`))) {
    const { name = '', condition = '' } = found;
    return editing(found, (line) => [limited(line, { [name]: condition })]);
  }
  if ((found = match(`state ${grant} once for each VALUE, with where: (?<same>\\{ (?<property>\\w+).*), after: .*`))) {
    const { same = '', property = '' } = found;
    const type = new RegExp(`\\b${property}: (\\w+)!`).exec(sdl)?.[1];
    const values = new RegExp(`enum ${type} \\{(.*?)\\}`, 's').exec(sdl)?.[1]?.trim().split(/\s+/) ?? ['true', 'false'];
    return editing(found, (line) =>
      values.map((value) => same.replace('VALUE', value)).map((where) => limited(line, { where, after: where })),
    );
  }
  if ((found = match(String.raw`limit the @deny of (?<place>\w+) that has ".*" with caller: (?<caller>.*)`))) {
    const { place = '', caller = '' } = found;
    return withLines(sdl, place, (lines) =>
      lines.map((line) => (line.directive === 'deny' ? limited(line, { caller }) : line)),
    );
  }
  if (
    (found = match(
      String.raw`add a value to the enum of \w+\.(?<property>\w+) for those who ask, and let ${grant} allow only that one`,
    ))
  ) {
    const { property = '' } = found;
    const type = new RegExp(`\\b${property}: (\\w+)!`).exec(sdl)?.[1];
    const edited = editing(found, (line) => [
      { ...line, conditions: { ...line.conditions, where: `{ ${property}: { eq: ASKING } }` } },
    ]);
    return edited.replace(new RegExp(`(enum ${type} \\{.*?)\\}`, 's'), '$1 ASKING }');
  }
  if ((found = match(String.raw`make (?<place>[\w.]+) nullable`))) return withNullable(sdl, found['place'] ?? '');
  if ((found = match(`replace ${grant} and the condition of its where with (?<moved>".*")`))) {
    const path: string = JSON.parse(found['moved'] ?? '');
    return editing(found, (line) => [{ ...line, path, conditions: {} }]);
  }
  if (match(`replace ${grant} with one grant for each change of \\w+ that is meant, by where and after`)) return null;
  throw new Error(`unknown advice: ${advice}`);
}

function isNamed({ directive, right, path, conditions }: Line, found: Record<string, string>): boolean {
  if (directive === 'deny' || right !== found['right'] || JSON.stringify(path) !== found['path']) return false;
  const { rest = '' } = found;
  if (rest === ' without conditions') return Object.keys(conditions).length === 0;
  const stated = Object.values(conditions);
  return rest === '' || (stated.length > 0 && stated.every((text) => rest.includes(print(parseConstValue(text)))));
}

function limited(line: Line, further: Line['conditions']): Line {
  const both = Object.entries(further).map(([name, text]) => [
    name,
    (line.conditions[name] ?? '{}') === '{}' ? text : `{ and: [${line.conditions[name]}, ${text}] }`,
  ]);
  return { ...line, conditions: { ...line.conditions, ...Object.fromEntries(both) } };
}

/** Rewrites the rules of a type or field. At a type, `write` becomes the three rights that it stands for. */
function withLines(sdl: string, place: string, change: (lines: readonly Line[]) => readonly Line[]): string {
  return atPlace(sdl, place, (directives) => {
    const isRule = ({ name }: ConstDirectiveNode): boolean => ['access', 'deny', 'right'].includes(name.value);
    const lines = directives.filter(isRule).flatMap((directive) => linesOf(directive, !place.includes('.')));
    const changed = change(lines);
    const emptied = lines
      .filter(({ right }) => !changed.some((each) => each.right === right))
      .map((line) => ({ ...line, path: null, conditions: {} }));
    return [
      ...directives.filter((each) => !isRule(each)),
      ...parseDirectives([...changed, ...emptied].map(lineText).join(' ')),
    ];
  });
}

function linesOf({ name, arguments: stated = [] }: ConstDirectiveNode, isAtType: boolean): readonly Line[] {
  const conditions = Object.fromEntries(
    stated.filter((each) => conditionNames.has(each.name.value)).map((each) => [each.name.value, print(each.value)]),
  );
  const pathsIn = (value: ConstValueNode): readonly (string | null)[] => {
    const paths = [valueFromASTUntyped(value)].flat().map(String);
    return paths.length === 0 ? [null] : paths;
  };
  if (name.value === 'right') {
    const [[right] = [], paths = []] = ['name', 'who'].map((key) =>
      stated.flatMap((each) => (each.name.value === key ? pathsIn(each.value) : [])),
    );
    return paths.map((path) => ({ directive: 'right', right: `the right ${right}`, path, conditions }));
  }
  return stated
    .filter((each) => !conditionNames.has(each.name.value))
    .flatMap(({ name: { value: right }, value }) =>
      (isAtType && right === 'write' ? ['create', 'update', 'delete'] : [right]).flatMap((each) =>
        pathsIn(value).map((path) => ({ directive: name.value, right: each, path, conditions })),
      ),
    );
}

function lineText({ directive, right, path, conditions }: Line): string {
  const rest = Object.entries(conditions).filter(([name]) => name !== 'after' || right === 'update');
  const list = right.replace(/^the right (\w+)/, 'name: "$1", who');
  return `@${directive}(${list}: [${path === null ? '' : JSON.stringify(path)}] ${rest.map(([name, text]) => `${name}: ${text}`).join(' ')})`;
}

function withDirectives(sdl: string, place: string, text: string): string {
  return atPlace(sdl, place, (directives) => [...directives, ...parseDirectives(text)]);
}

function parseDirectives(text: string): readonly ConstDirectiveNode[] {
  const [scalar] = parse(`scalar Any ${text}`).definitions;
  return scalar?.kind === Kind.SCALAR_TYPE_DEFINITION ? (scalar.directives ?? []) : [];
}

function atPlace(
  sdl: string,
  place: string,
  change: (directives: readonly ConstDirectiveNode[]) => readonly ConstDirectiveNode[],
): string {
  const [type, field] = place.split('.');
  return print(
    visit(parse(sdl), {
      enter: (node) => {
        if (node.kind === Kind.OBJECT_TYPE_DEFINITION || node.kind === Kind.OBJECT_TYPE_EXTENSION) {
          if (node.name.value !== type) return false;
          if (field === undefined && node.kind === Kind.OBJECT_TYPE_DEFINITION)
            return { ...node, directives: change(node.directives ?? []) };
        }
        return node.kind === Kind.FIELD_DEFINITION && node.name.value === field
          ? { ...node, directives: change(node.directives ?? []) }
          : undefined;
      },
    }),
  );
}

function withNullable(sdl: string, place: string): string {
  const [type, field] = place.split('.');
  return print(parse(sdl)).replace(new RegExp(`(type ${type} .*?\\n  ${field}: \\w+)!`, 's'), '$1');
}
