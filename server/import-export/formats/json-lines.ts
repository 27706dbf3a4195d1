/** Lines of JSON that other programs write: an object for each edge or node, or the export of Neo4j. */
import { roundedNumber } from '#schema/exact-numbers.ts';
import { writtenByPrograms } from './column.ts';
import { FormatError } from './format-error.ts';
import { columnsNamedBy, neo4jRoles, type NamedColumns } from './columns.ts';
import { orUnread, type PlainRecord } from './graph-record.ts';
import { type FormatOptions } from './format-options.ts';
import { type FileValues } from './file-values.ts';
import { isObject, plainValue, statedTimeMs } from './json-values.ts';
import { RowRecords } from './table-rows.ts';

type JsonObject = Readonly<Record<string, unknown>>;

const kindsOfExport: ReadonlySet<unknown> = new Set(['graph', 'entity', 'association', 'end']);

/** Whether `export` has written this line. A damaged line counts too, if it begins with the member `kind`. */
export function isLineOfExport(line: string): boolean {
  const found = objectIn(line);
  return found === null ? /^\{\s*"kind"/.test(line) : kindsOfExport.has(found['kind']);
}

/** Takes the first line of a file. Throws FormatError if the file is JSON, but does not have one object on each line. */
export function refuseOtherJson(line: string): void {
  if (!/^[[{]/.test(line)) return;
  const wanted = (command: string): string =>
    `one object a line is wanted, which \`${command}\` writes; a seed needs --format seed`;
  if (line.startsWith('[')) throw new FormatError(`a list of JSON: ${wanted('jq -c .[] FILE')}`);
  const found = objectIn(line);
  if (found === null) throw new FormatError(`JSON over several lines: ${wanted('jq -c . FILE')}`);
  const isRow = (item: unknown): boolean => isObject(plainValue(item)) && statedTimeMs(item) === null;
  const lists = Object.keys(found).filter((name) => isRow((found[name] as readonly unknown[] | null)?.[0]));
  if (lists.length === 0 || isOfNeo4j(found)) return;
  const paths = lists.map((name) => `.${/^\w+$/.test(name) ? name : JSON.stringify(name)}[]`);
  throw new FormatError(`one JSON object holds everything: ${wanted(`jq -c '${paths.join(', ')}' FILE`)}`);
}

function objectIn(text: string): JsonObject | null {
  try {
    const value = JSON.parse(text) as unknown;
    return isObject(value) ? value : null;
  } catch {
    return null;
  }
}

/** The lines that are not empty, with their numbers. */
export async function* filledLines(lines: AsyncIterable<readonly string[]>) {
  let line = 0;
  for await (const some of lines)
    yield some.map((text) => ({ line: ++line, text })).filter(({ text }) => text.trim() !== '');
}

export async function* readJsonLines(
  lines: AsyncIterable<readonly string[]>,
  options: FormatOptions,
  values: FileValues,
): AsyncGenerator<readonly PlainRecord[]> {
  const reader = new JsonLineReader(options, values);
  const numbers = new NodeNumbers();
  for await (const some of filledLines(lines)) {
    const records = some.map(({ text, line }) => reader.record(text, line));
    for (const record of records) numbers.see(record);
    yield records;
  }
  if (options.joinsTypes !== true) numbers.refusePositions();
}

/** Finds out whether the ends of the edges are positions in the list of nodes, as in many graphs for D3. */
class NodeNumbers {
  #count = 0;
  /** The lowest and the highest number among the names of nodes, and among the ends of edges. */
  readonly #ids = { min: Infinity, max: -Infinity };
  readonly #ends = { min: Infinity, max: -Infinity };

  see(record: PlainRecord): void {
    if (record.kind === 'node') {
      this.#count += 1;
      if (/^\d+$/.test(record.name)) widen(this.#ids, Number(record.name));
    } else if (record.kind === 'edge')
      for (const end of [record.from, record.to]) widen(this.#ends, /^\d+$/.test(end) ? Number(end) : Infinity);
  }

  /**
   * Throws FormatError if all ends could be positions, and one of them lies outside the ids of the nodes.
   * An import would otherwise create entities named 0, 1 and so on.
   */
  refusePositions(): void {
    const { min, max } = this.#ends;
    if (max >= this.#count || (min >= this.#ids.min && max <= this.#ids.max)) return;
    throw new FormatError(
      `no node has the id ${min < this.#ids.min ? min : max}, so the edges seem to name their ends by position. Give them the ids, as \`jq -c '.nodes as $n | $n[], (.links[] | (.source, .target) |= $n[.].id)' FILE\` does`,
    );
  }
}

function widen(range: { min: number; max: number }, number: number): void {
  range.min = Math.min(range.min, number);
  range.max = Math.max(range.max, number);
}

const formsMax = 1_000;

/** A line is read like a row of a table whose titles are the names of the fields. */
class JsonLineReader {
  readonly #options: FormatOptions;
  readonly #values: FileValues;
  /** A reader for each set of fields. */
  readonly #forms = new Map<string, RowRecords>();
  /** The labels of the first node in an export of Neo4j. */
  #labels: readonly string[] = [];

  constructor(options: FormatOptions, values: FileValues) {
    this.#options = options;
    this.#values = values;
  }

  record(text: string, line: number): PlainRecord {
    return orUnread({ line, text }, () => {
      const rounded = roundedNumber(text);
      if (rounded !== null) throw new FormatError(rounded);
      const found = objectIn(text);
      if (found === null) throw new FormatError('it is no JSON object');
      const fields = isOfNeo4j(found) ? this.#fieldsOfNeo4j(found) : found;
      const records = this.#recordsOf(Object.keys(fields), fields === found ? null : found['type']);
      return records.recordOf(Object.values(fields), this.#options.keepsText === true ? { line, text } : { line });
    });
  }

  /** `neo4j`: the `type` of a line of Neo4j, or null for other lines. The titles are then those of `fieldsOfNeo4j`. */
  #recordsOf(titles: readonly string[], neo4j: unknown): RowRecords {
    const key = [String(neo4j), ...titles].join('\n');
    const known = this.#forms.get(key);
    if (known !== undefined) return known;
    const form = neo4j === null ? columnsNamedBy(titles, this.#options) : namesOfNeo4j(titles);
    if (form === null)
      throw new FormatError(
        `which fields are the ends of an edge? There are ${titles.join(', ')}: name them with --from and --to, or the one that names an entity with --id; a seed needs --format seed`,
      );
    const options = { values: this.#values, declared: this.#options, writing: writtenByPrograms, samples: [] };
    const records = new RowRecords(form, options);
    if (this.#forms.size === formsMax) this.#forms.clear();
    this.#forms.set(key, records);
    return records;
  }

  #fieldsOfNeo4j(found: JsonObject): JsonObject {
    const properties = isObject(found['properties']) ? found['properties'] : {};
    if (found['type'] === 'node') {
      const labels = labelsOf(found);
      if (this.#labels.length === 0) this.#labels = labels;
      refuseOtherLabels(
        this.#labels,
        labels,
        'import one type at a time, which `jq -c \'select(.labels == ["…"])\'` selects',
      );
      return { ':ID': found['id'], ...(labels.length === 0 ? {} : { ':LABEL': labels.join(';') }), ...properties };
    }
    const [start, end] = [found['start'], found['end']].map((each) => (isObject(each) ? each : { id: each }));
    if (this.#options.joinsTypes !== true)
      refuseOtherLabels(labelsOf(start), labelsOf(end), 'name an association from one type to another with --edge');
    const type = found['label'] === undefined ? {} : { ':TYPE': found['label'] };
    return { ':START_ID': start?.['id'], ':END_ID': end?.['id'], ...type, ...properties };
  }
}

/** Only titles such as `:ID` have roles. A property called `from` or `id` stays a property. */
function namesOfNeo4j(titles: readonly string[]): NamedColumns {
  const roles = titles.map((title) => neo4jRoles.get(/^:(.+)/.exec(title)?.[1] ?? '') ?? null);
  return { holds: roles.includes('id') ? 'nodes' : 'edges', titles, roles, keepsAll: true };
}

/** The lines of `apoc.export.json`. */
function isOfNeo4j({ type, labels, start }: JsonObject): boolean {
  return (type === 'node' && labels !== undefined) || (type === 'relationship' && start !== undefined);
}

function labelsOf(node: JsonObject | undefined): readonly string[] {
  const labels = node?.['labels'];
  return Array.isArray(labels) ? labels.map(String) : [];
}

function refuseOtherLabels(first: readonly string[], second: readonly string[], advice: string): void {
  if (first.length === 0 || second.length === 0 || second.some((label) => first.includes(label))) return;
  throw new FormatError(`the file joins ${first.join(' and ')} with ${second.join(' and ')}: ${advice}`);
}
