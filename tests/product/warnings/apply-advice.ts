/** Edits a schema as the words of a warning tell its author to. It knows nothing of how the advice came about. */
import { Kind, parse, print, valueFromASTUntyped, visit } from 'graphql';
import type { ConstDirectiveNode, ConstValueNode } from 'graphql';
import { valueText } from '#server/declarations/input-values.ts';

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

export function adviceIn(warning: string): string {
  return /, and so .*?: (.*), or state @intended/.exec(warning)?.[1] ?? '';
}

/** Returns null for a link to the manual. Throws if it has no known form. */
export function applyAdvice(sdl: string, advice: string): string | null {
  const match = (pattern: string) => new RegExp(`^${pattern}$`).exec(advice)?.groups;
  const editing = (found: Record<string, string>, change: (line: Line) => readonly Line[]): string =>
    withLines(sdl, found['place'] ?? '', (lines) =>
      lines.flatMap((line) => (isNamed(line, found) ? change(line) : line)),
    );
  let found;
  if ((found = match(String.raw`protect (?<place>[\w.]+) with (?<directives>@.*)`)))
    return withDirectives(sdl, found['place'] ?? '', found['directives'] ?? '');
  if ((found = match(`remove ${grant}`))) return editing(found, () => []);
  if ((found = match(`replace ${grant} with (?<paths>".*")`))) {
    const paths: string[] = JSON.parse(`[${found['paths']}]`);
    return editing(found, (line) => paths.map((path) => ({ ...line, path })));
  }
  if ((found = match(`limit ${grant} with (?<name>where|after): (?<condition>.*)`))) {
    const { name = '', condition = '' } = found;
    return editing(found, (line) => [{ ...line, conditions: { ...line.conditions, [name]: condition } }]);
  }
  if ((found = match(`replace ${grant} and the condition of its where with (?<moved>".*")`))) {
    const path: string = JSON.parse(found['moved'] ?? '');
    return editing(found, (line) => [{ ...line, path, conditions: { ...line.conditions, where: 'null' } }]);
  }
  if (/(^|: )see docs\//.test(advice)) return null;
  throw new Error(`unknown advice: ${advice}`);
}

function isNamed({ directive, right, path, conditions }: Line, found: Record<string, string>): boolean {
  if (directive === 'deny' || right !== found['right'] || JSON.stringify(path) !== found['path']) return false;
  const { rest = '' } = found;
  if (rest === ' without conditions') return Object.keys(conditions).length === 0;
  const stated = Object.values(conditions);
  return rest === '' || (stated.length > 0 && stated.every((text) => rest.includes(text)));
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
    stated
      .filter((each) => conditionNames.has(each.name.value))
      .map((each) => [each.name.value, valueText(each.value)]),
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
