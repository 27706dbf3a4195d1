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
import {
  UnreadLines,
  type CheckedGraph,
  type DryRun,
  type ExportContent,
  type ImportRecord,
  type FileLine,
} from './import-records.ts';
import { linesOfSource, inFile, type ImportOptions, type ImportSource } from './import-source.ts';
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

type GraphLine =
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
  const line = parse(text, location.file, location.line);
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

function parse(text: string, file: string, line: number): Readonly<Record<string, unknown>> {
  const rounded = roundedNumber(text);
  if (rounded !== null) throw new UsageError(rounded);
  const value = parseJson(file, text, line);
  if (typeof value === 'object' && value !== null && !Array.isArray(value))
    return value as Readonly<Record<string, unknown>>;
  throw new UsageError(`expected a JSON object, found ${shown(text)}`);
}

function shown(value: unknown): string {
  return (JSON.stringify(value) ?? '').slice(0, 80);
}

/** Reads the file of an export, and checks that it is whole and that its associations refer to entities of the file. */
export async function checkExport(source: ImportSource, options: ImportOptions): Promise<CheckedGraph> {
  const { file, skipErrors = false, onProgress } = options;
  /** For each entity of the file, its line. */
  const lineOf = source.temporary.use(new DiskMap(''));
  const unread = new UnreadLines(options);
  const content: NotedContent = {
    cluster: '',
    entityTypes: new Set(),
    associationTypes: new Map(),
    fileLines: new Set(),
  };
  let isRight = false;
  const read = async function* (onRead?: ImportOptions['onProgress']): AsyncGenerator<readonly ImportRecord[]> {
    const reader = new ExportLines({ file, lineOf, skipErrors, isRight, content });
    for await (const texts of linesOfSource(source, file, onRead)) {
      let records: readonly ImportRecord[] = [];
      lineOf.atomically(() => (records = texts.flatMap((text) => reader.read(text))));
      yield records;
    }
    reader.finish();
  };
  let entities = 0;
  let associations = 0;
  let hasCreatedAt = false;
  try {
    for await (const records of read(onProgress)) {
      for (const record of records) {
        hasCreatedAt ||= record?.kind === 'node' && record.createdAt !== undefined;
        if (record?.kind === 'node') entities += 1;
        else if (record?.kind === 'edge') associations += 1;
        else if (record !== null) unread.add(record);
      }
    }
  } catch (error) {
    throw inFile(file, error);
  }
  isRight = unread.count === 0;
  const found: DryRun = {
    format: 'a graph that `export` wrote',
    entities,
    associations,
    repeatedLines: 0,
    linesToOneself: 0,
    linesLeftOut: unread.count,
    doubts: [],
    first: [],
    unread: unread.shown,
  };
  return {
    found,
    ofExport: content,
    foreignKeys: [],
    hasCreatedAt,
    header: null,
    progress: { stage: 'entities and associations', total: entities + associations },
    records: () => read(),
    separateFiles: () => filesAt(content.fileLines, source, file),
  };
}

async function* filesAt(lines: ReadonlySet<number>, source: ImportSource, file: string): AsyncGenerator<FileLine> {
  if (lines.size === 0) return;
  let line = 0;
  for await (const texts of linesOfSource(source, file))
    for (const text of texts) {
      line += 1;
      const read = lines.has(line) ? readLine(text) : null;
      if (read !== null && isFileLine(read)) yield read;
    }
}

function isFileLine(line: GraphLine): line is FileLine {
  return line.kind === 'picture' || line.kind === 'file' || line.kind === 'taken-down';
}

interface NotedContent extends ExportContent {
  cluster: string;
  schema?: string | undefined;
  undeclared?: readonly unknown[];
  readonly entityTypes: Set<string>;
  readonly associationTypes: Map<string, number>;
  readonly fileLines: Set<number>;
}

/** More than any schema has. A file with further names is refused for one of these. */
const typesMax = 10_000;

interface ExportLinesOptions {
  readonly content: NotedContent;
  readonly file: string;
  readonly lineOf: DiskMap;
  readonly skipErrors: boolean;
  /** The file was read before, and every line is right where it stands. */
  readonly isRight: boolean;
}

class ExportLines {
  readonly #of: ExportLinesOptions;
  #line = 0;
  #entities = 0;
  #associations = 0;
  #isEnded = false;

  constructor(of: ExportLinesOptions) {
    this.#of = of;
  }

  /** The record of the next line. Empty lines, pictures and the end have none. */
  read(text: string): readonly ImportRecord[] {
    this.#line += 1;
    if (text.trim() === '') return [];
    const origin = { line: this.#line, text };
    try {
      const line = readLine(text, { file: this.#of.file, line: this.#line });
      const wrong = this.#wrongPosition(line);
      if (wrong !== null) return [{ ...origin, kind: 'unread', cause: wrong }];
      this.#note(line);
      if (line.kind === 'graph') return [null];
      if (isFileLine(line)) return [];
      if (line.kind === 'entity') {
        this.#entities += 1;
        const { id: name, pictures: files, properties, type, createdAt } = line;
        return [{ ...origin, kind: 'node', type, name, properties, createdAt, ...(files && { pictures: files }) }];
      }
      if (line.kind === 'association') {
        this.#associations += 1;
        return [{ ...line, ...origin, kind: 'edge' }];
      }
      this.#isEnded = true;
      return [];
    } catch (error) {
      if (error instanceof UsageError) return [{ ...origin, kind: 'unread', cause: error.message }];
      // Without --skip-errors, the message names the column too.
      if (!(error instanceof TextFileError) || !this.#of.skipErrors) throw error;
      return [{ ...origin, kind: 'unread', cause: error.reason }];
    }
  }

  #note(line: GraphLine): void {
    const { content } = this.#of;
    const { entityTypes, associationTypes } = content;
    if (line.kind === 'graph')
      [content.cluster, content.schema, content.undeclared] = [line.cluster, line.schema, [line.undeclared].flat()];
    else if (isFileLine(line)) content.fileLines.add(this.#line);
    else if (line.kind === 'entity' && entityTypes.size < typesMax) entityTypes.add(line.type);
    else if (line.kind === 'association' && associationTypes.size < typesMax && !associationTypes.has(line.type))
      associationTypes.set(line.type, this.#line);
  }

  /** Why a line must not stand where it does; null: it may. */
  #wrongPosition(line: GraphLine): string | null {
    if (this.#of.isRight) return null;
    if (this.#isEnded) return 'there are lines after the end';
    if ((this.#line === 1) !== (line.kind === 'graph')) return 'the first line must be the only one of kind graph';
    if (line.kind === 'entity') {
      if (this.#associations > 0) return 'an entity comes after an association';
      const known = this.#of.lineOf.get(line.id);
      if (known === null) this.#of.lineOf.set(line.id, String(this.#line));
      return known === null || known === String(this.#line) ? null : `the id ${line.id} occurs twice`;
    }
    if (line.kind === 'association') {
      const unknown = [line.from, line.to].find((id) => this.#of.lineOf.get(id) === null);
      return unknown === undefined ? null : `no entity of the file has the id ${unknown}`;
    }
    const [entities, associations] = [this.#entities, this.#associations];
    const isWhole = line.kind !== 'end' || (line.entities === entities && line.associations === associations);
    if (isWhole || this.#of.skipErrors) return null;
    return `it should contain ${line.entities} entities and ${line.associations} associations, but contains ${entities} and ${associations}`;
  }

  finish(): void {
    if (!this.#isEnded && !this.#of.skipErrors)
      throw new UsageError(`${this.#of.file} is incomplete: its end is missing. Nothing was imported.`);
  }
}
