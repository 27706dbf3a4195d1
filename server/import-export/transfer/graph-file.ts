/**
 * A graph as lines of JSON: a header, the entities, the associations, and at the end how many there are. Associations refer to entities by
 * the ids in the file; a cluster that imports them assigns new ids. Each association is written once, without its inverse, which the
 * cluster creates. A small picture is in the line of the first entity that refers to it, and a large one has its own line.
 * Any other file has a line for each of its parts.
 */
import { roundedNumber } from '#schema/exact-numbers.ts';
import {
  jsonLine,
  type AssociationLine,
  type EndLine,
  type EntityLine as PlainEntityLine,
} from '#schema/graph-lines.ts';
import { parseJson } from '#server/import-export/text/parse-json.ts';
import { TextFileError } from '#server/import-export/text/text-file-error.ts';
import { UsageError } from '#server/config/usage-error.ts';
import { filledLines } from '#server/import-export/formats/json-lines.ts';
import { isObject } from '#server/import-export/formats/json-values.ts';
import { UnreadLines, type CheckedGraph, type ImportRecord } from './import-records.ts';
import { linesOfSource, type ImportOptions, type ImportSource } from './import-source.ts';
import { DiskMap } from './disk-map.ts';

export const graphFileVersion = 1;

export interface GraphOrigin {
  readonly cluster: string;
  readonly index: string;
  /** The digest of the schema. Absent unless an operator has exported, and for stored data of 0.8.0. */
  readonly schema?: string;
  /** The association types that this schema does not declare. Absent: none. */
  readonly undeclared?: readonly string[];
}

export type GraphLine =
  | ({ readonly kind: 'graph'; readonly version: number } & GraphOrigin)
  | EntityLine
  | FileLine
  | AssociationLine
  | EndLine;

export type { AssociationLine };

export interface EntityLine extends PlainEntityLine {
  /** The files in base64, by their paths, which the properties contain. Missing: no entity before lacked any. */
  readonly pictures?: Readonly<Record<string, string>>;
}

/** `data` is in base64. The parts of a file are in a row, and count from 0. */
export type FileLine = { readonly address: string } & (
  | { readonly kind: 'picture'; readonly data: string }
  | (Readonly<Record<'name' | 'type' | 'data', string>> & { readonly kind: 'file'; readonly part: number })
  | { readonly kind: 'taken-down' }
);

export const writeLine: (line: GraphLine) => string = jsonLine;

const fieldsOf: Readonly<Record<string, Readonly<Record<string, 'text' | 'number' | 'object'>>>> = {
  graph: { version: 'number', cluster: 'text', index: 'text' },
  entity: { id: 'text', type: 'text', properties: 'object' },
  association: { from: 'text', type: 'text', to: 'text', time: 'text', properties: 'object' },
  picture: { address: 'text', data: 'text' },
  file: { address: 'text', name: 'text', type: 'text', part: 'number', data: 'text' },
  'taken-down': { address: 'text' },
  end: { entities: 'number', associations: 'number' },
};

/** Checks the form of a line; the cluster checks its values. Throws UsageError, or TextFileError with the column. `location`: for that error. */
export function readLine(text: string, location = { file: 'graph', line: 1 }): GraphLine {
  const rounded = roundedNumber(text);
  if (rounded !== null) throw new UsageError(rounded);
  const line = parseJson(location.file, text, location.line);
  if (!isObject(line)) throw new UsageError(`expected a JSON object, found ${shown(text)}`);
  const { kind, version, createdAt } = line;
  const fields = typeof kind === 'string' && Object.hasOwn(fieldsOf, kind) ? fieldsOf[kind] : undefined;
  if (fields === undefined)
    throw new UsageError(`expected a graph, an entity, an association or the end, found ${shown(text)}`);
  const missing = Object.keys(fields).filter((name) => line[name] === undefined);
  if (missing.length > 0) throw new UsageError(`the ${String(kind)} lacks a field: ${missing.join(', ')}`);
  for (const [name, wanted] of Object.entries(fields)) {
    if (kindOf(line[name]) === wanted) continue;
    const example = name === 'time' ? ' such as "2026-11-22T09:41:08.120Z"' : '';
    throw new UsageError(
      `${name} must be ${wanted === 'object' ? 'an' : 'a'} ${wanted}${example}, not ${shown(line[name])}`,
    );
  }
  if (createdAt !== undefined && typeof createdAt !== 'string')
    throw new UsageError(`createdAt must be a time such as "2026-11-22T09:41:08.120Z", not ${shown(createdAt)}`);
  const files = line['pictures'];
  if (files !== undefined && kindOf(files) !== 'object')
    throw new UsageError(`pictures must be an object, not ${shown(files)}`);
  if (kind === 'graph' && version !== graphFileVersion)
    throw new UsageError(`the file has version ${String(version)}, this program reads ${graphFileVersion}`);
  return line as Readonly<Record<string, unknown>> & GraphLine;
}

function kindOf(value: unknown): string {
  if (typeof value === 'string') return 'text';
  return Array.isArray(value) || value === null ? 'list' : typeof value;
}

function shown(value: unknown): string {
  return (JSON.stringify(value) ?? '').slice(0, 80);
}

export interface ExportedGraph extends CheckedGraph {
  /** Null if the first line is left out. */
  readonly origin: GraphOrigin | null;
  readonly entityTypes: ReadonlySet<string>;
  /** With the first line of each. */
  readonly associationTypes: ReadonlyMap<string, number>;
  /** Reads the pictures and files that have their own lines. */
  readonly separateFiles: () => AsyncIterable<FileLine>;
}

/**
 * Reads the file of an export, and checks that it is whole and that its associations refer to entities of the file.
 * Later readings check nothing: they look up which lines the first one has left out.
 */
export async function checkExport(source: ImportSource, options: ImportOptions): Promise<ExportedGraph> {
  const { file, skipErrors, onProgress } = options;
  const lines = (onRead?: typeof onProgress) => filledLines(linesOfSource(source, file, onRead));
  using survey = new ExportSurvey(options);
  const causes = source.temporary.use(new DiskMap(''));
  const unread = new UnreadLines(options);
  for await (const some of lines(onProgress))
    for (const { line, text } of some) {
      const cause = survey.add(text, line);
      if (cause === null) continue;
      unread.add({ line, cause });
      causes.set(String(line), cause);
    }
  if (!survey.isEnded && !skipErrors)
    throw new UsageError(`${file} is incomplete: its end is missing. Nothing was imported.`);
  const { origin, entities, associations, entityTypes, associationTypes, fileLines, hasCreatedAt } = survey;
  const counts = { entities, associations, repeatedLines: 0, linesToOneself: 0, linesLeftOut: unread.count };
  return {
    isExport: true,
    found: { format: 'a graph that `export` wrote', ...counts, doubts: [], first: [], unread: unread.shown },
    origin,
    entityTypes,
    associationTypes,
    hasCreatedAt,
    async *records() {
      for await (const some of lines())
        yield some.flatMap(({ line, text }): readonly ImportRecord[] => {
          const cause = unread.count === 0 ? null : causes.get(String(line));
          return cause === null ? recordsOf(readLine(text), { line, text }) : [{ kind: 'unread', line, text, cause }];
        });
    },
    async *separateFiles() {
      if (fileLines.size === 0) return;
      for await (const some of lines())
        yield* some.flatMap(({ line, text }) => (fileLines.has(line) ? readLine(text) : [])).filter(isFileLine);
    },
  };
}

/** The first line counts as a record that sends nothing. Files and the end have none. */
function recordsOf(line: GraphLine, origin: { readonly line: number; readonly text: string }): readonly ImportRecord[] {
  if (line.kind === 'association') return [{ ...line, ...origin, kind: 'edge' }];
  if (line.kind !== 'entity') return line.kind === 'graph' ? [null] : [];
  const { id: name, pictures, properties, type, createdAt } = line;
  return [{ ...origin, kind: 'node', type, name, properties, createdAt, ...(pictures && { pictures }) }];
}

function isFileLine(line: GraphLine): line is FileLine {
  return line.kind === 'picture' || line.kind === 'file' || line.kind === 'taken-down';
}

/** More than any schema has. A file with further names is refused for one of these. */
const typesMax = 10_000;

/** Checks and counts the lines of an export at its first reading. */
class ExportSurvey {
  readonly #options: ImportOptions;
  readonly #ids = new DiskMap('');
  readonly entityTypes = new Set<string>();
  readonly associationTypes = new Map<string, number>();
  readonly fileLines = new Set<number>();
  origin: GraphOrigin | null = null;
  entities = 0;
  associations = 0;
  hasCreatedAt = false;
  isEnded = false;

  constructor(options: ImportOptions) {
    this.#options = options;
  }

  /** Returns why the line must be left out, or null. */
  add(text: string, number: number): string | null {
    try {
      const line = readLine(text, { file: this.#options.file, line: number });
      const wrong = this.#wrongPosition(line, number);
      if (wrong === null) this.#note(line, number);
      return wrong;
    } catch (error) {
      if (error instanceof UsageError) return error.message;
      // Without --skip-errors, the message names the column too.
      if (error instanceof TextFileError && this.#options.skipErrors) return error.reason;
      throw error;
    }
  }

  [Symbol.dispose](): void {
    this.#ids.close();
  }

  #note(line: GraphLine, number: number): void {
    if (line.kind === 'graph') this.origin = line;
    else if (line.kind === 'end') this.isEnded = true;
    else if (line.kind === 'entity') {
      this.entities += 1;
      this.hasCreatedAt ||= line.createdAt !== undefined;
      this.#ids.set(line.id, '');
      if (this.entityTypes.size < typesMax) this.entityTypes.add(line.type);
    } else if (line.kind === 'association') {
      this.associations += 1;
      if (this.associationTypes.size < typesMax) this.associationTypes.getOrInsert(line.type, number);
    } else this.fileLines.add(number);
  }

  /** Why a line must not stand where it does; null: it may. */
  #wrongPosition(line: GraphLine, number: number): string | null {
    const { entities, associations } = this;
    if (this.isEnded) return 'there are lines after the end';
    if ((number === 1) !== (line.kind === 'graph')) return 'the first line must be the only one of kind graph';
    if (line.kind === 'entity') {
      if (associations > 0) return 'an entity comes after an association';
      return this.#ids.get(line.id) === null ? null : `the id ${line.id} occurs twice`;
    }
    if (line.kind === 'association') {
      const unknown = [line.from, line.to].find((id) => this.#ids.get(id) === null);
      return unknown === undefined ? null : `no entity of the file has the id ${unknown}`;
    }
    const isWhole = line.kind !== 'end' || (line.entities === entities && line.associations === associations);
    if (isWhole || this.#options.skipErrors) return null;
    return `it should contain ${line.entities} entities and ${line.associations} associations, but contains ${entities} and ${associations}`;
  }
}
