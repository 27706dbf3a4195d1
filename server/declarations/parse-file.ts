import {
  GraphQLError,
  Source,
  isExecutableDefinitionNode,
  parse,
  type DefinitionNode,
  visit,
  type DocumentNode,
} from 'graphql';
import { interned } from '#server/graph/interned.ts';
import { readTextFile } from '#server/import-export/text/read-text-file.ts';
import { TextFileError } from '#server/import-export/text/text-file-error.ts';

export interface ParsedFile {
  readonly definitions: readonly DefinitionNode[];
  readonly errors: readonly GraphQLError[];
  /** The names of definitions that are left out because of an error in them. */
  readonly broken: readonly string[];
}

const start = /^(?:extend\s+)?(?:type|interface|enum|input|union|scalar|directive|schema)\b/;
const named = /^(?:extend\s+)?(?:type|interface|enum|input|union|scalar)\s+(\w+)/;

/** Reads and parses a schema file, which errors name as `name`. If the file cannot be read as text, the result contains that error. */
export function readAndParse(name: string, file: string): ParsedFile {
  try {
    const parsed = parseFile(name, readTextFile(file));
    // Files that do not end in `.graphql` may hold only queries of a client. These are skipped.
    const isOfClient = !file.endsWith('.graphql') && parsed.definitions.every(isExecutableDefinitionNode);
    return isOfClient ? { ...parsed, definitions: [] } : parsed;
  } catch (error) {
    if (!(error instanceof TextFileError)) throw error;
    const { line, column = 1 } = error.location ?? { line: 1 };
    // A text made of line ends and spaces, so that the error gets this location.
    const source = new Source(`${'\n'.repeat(line - 1)}${' '.repeat(column)}`, name);
    const location = { source, positions: [source.body.length - 1] };
    return { definitions: [], errors: [new GraphQLError(error.reason, location)], broken: namesIn(file) };
  }
}

/** The types that are defined in a file with invalid bytes. Errors about their absence are then not reported in addition. */
function namesIn(file: string): readonly string[] {
  try {
    return definedIn(readTextFile(file, { isAscii: true }).split('\n'));
  } catch {
    return [];
  }
}

function definedIn(lines: readonly string[]): readonly string[] {
  return lines.flatMap((line) => named.exec(line)?.[1] ?? []);
}

/**
 * Parses a schema file. GraphQL's parser stops at the first syntax error, so the definition with the error is blanked out and the rest is
 * parsed again: an author then sees the errors of all definitions at once, with their lines.
 */
export function parseFile(name: string, text: string): ParsedFile {
  const lines = text.split(/\r\n|\n|\r/);
  const errors: GraphQLError[] = [];
  const broken: string[] = [];
  while (lines.some((line) => /^\s*[^\s#]/.test(line))) {
    try {
      return { definitions: withInternedNames(parse(new Source(lines.join('\n'), name))).definitions, errors, broken };
    } catch (error) {
      if (!(error instanceof GraphQLError)) throw error;
      errors.push(error);
      const { from, to } = definitionAround(lines, (error.locations?.[0]?.line ?? 1) - 1);
      // Blanking empty lines would bring the same error again, as at the end of an indented text that lacks a brace.
      if (lines.slice(from, to).every((line) => line === '')) break;
      broken.push(...definedIn(lines.slice(from, to)));
      lines.fill('', from, to);
    }
  }
  return { definitions: [], errors, broken };
}

/** The lines of the definition that an error belongs to, with its description. */
function definitionAround(lines: readonly string[], at: number): { readonly from: number; readonly to: number } {
  const starts = lines.flatMap((line, number) => (start.test(line) ? [withDescription(lines, number)] : []));
  const own = starts.findLast((number) => number <= at) ?? at;
  const before = starts.findLast((number) => number < own);
  // If a closing brace is missing, the parser reports the error only at the next definition.
  const isOpen = before !== undefined && bracesLeftOpen(lines.slice(before, own)) > 0;
  const from = isOpen ? before : own;
  return { from, to: starts.find((number) => number > from) ?? lines.length };
}

function bracesLeftOpen(lines: readonly string[]): number {
  const text = lines.join('\n').replaceAll(/"""[\s\S]*?"""|"[^"\n]*"|#.*/g, '');
  return text.split('{').length - text.split('}').length;
}

/** The first line of the description above a definition; without one, the line itself. */
function withDescription(lines: readonly string[], definition: number): number {
  const above = lines[definition - 1]?.trim() ?? '';
  if (!above.endsWith('"')) return definition;
  if (!above.endsWith('"""') || above.length > 3) return above.startsWith('"') ? definition - 1 : definition;
  const opening = lines.slice(0, definition - 1).findLastIndex((line) => line.trim().startsWith('"""'));
  return opening < 0 ? definition : opening;
}

/** The names of associations are strings in directives. */
function withInternedNames(document: DocumentNode): DocumentNode {
  const intern = (node: { readonly value: string }): void => void Object.assign(node, { value: interned(node.value) });
  return visit(document, { Name: intern, StringValue: intern });
}
