import { DatabaseSync } from 'node:sqlite';
import type {
  Fields,
  GraphRecord,
  EdgeRecord,
  PlainEdge,
  PlainRecord,
  UnreadRecord,
} from '#server/files/formats/graph-record.ts';
import type { FileValues } from '#server/files/formats/file-values.ts';
import { type Habits } from '#server/files/formats/column.ts';
import { FormatError } from '#server/files/formats/format-error.ts';
import { plain } from '#server/files/formats/columns.ts';
import { SumRows } from '#server/files/formats/sum-rows.ts';
import { recogniseGraph, type RecognisedGraph } from '#server/files/formats/recognise-graph.ts';
import { UnreadLines, linesOfSource, inFile } from './import-source.ts';
import type {
  CheckedGraph,
  DryRun,
  EntityRecord,
  ImportRecord,
  EdgeImportOptions,
  ImportOptions,
  ImportSource,
} from './import-source.ts';
import { friends, titlesOfKey, type ImportKinds } from './declared-types.ts';
import { keyOf } from './entity-writers.ts';
import { splitForeignKeys } from './foreign-keys.ts';

/** Reads a graph that another program wrote. Counts its entities, and finds the edges that must not be sent, such as repeated ones. */
export async function checkForeignGraph(
  source: ImportSource,
  options: EdgeImportOptions,
  kinds: ImportKinds,
): Promise<CheckedGraph> {
  const { file } = options;
  const unread = new UnreadLines(options);
  const { graph, survey } = await surveyOf(source, options, { kinds, unread }).catch((error: unknown) => {
    throw inFile(file, error);
  });
  const { countsLine, edges, nodes } = survey;
  const counts = countsLine === null ? [] : [`line ${countsLine}: it counts people and edges, and is left out`];
  const readAgain = async function* (): AsyncGenerator<readonly ImportRecord[]> {
    const again = await recogniseForeign(source, options, { kinds, values: graph.values });
    yield* recordsToSend(graph.values.readAll(again.records), survey, kinds);
  };
  const foreignKeys = [...kinds.foreignKeys.keys()].filter((field) => graph.values.hasOfNodes(field));
  const found: DryRun = {
    format: graph.description,
    entities: survey.entities,
    associations: edges + survey.foreignKeys,
    repeatedLines: survey.repeated,
    linesToOneself: survey.loops,
    linesLeftOut: unread.count + counts.length + survey.sumRows.leftOut.size,
    doubts: [...graph.values.doubts, ...counts, ...survey.sumRows.doubts, ...doubtsAbout(survey, graph.values, kinds)],
    first: graph.values.read(survey.shown.filter(({ line }) => line !== countsLine)).map(describeRecord),
    unread: unread.shown,
  };
  return {
    found,
    ofExport: null,
    foreignKeys,
    header: graph.header,
    progress: { stage: 'friendships', total: found.associations + nodes + survey.loops },
    records: async function* () {
      if (foreignKeys.length === 0) return yield* readAgain();
      const split = (record: EntityRecord) => splitForeignKeys(record, kinds);
      for await (const some of readAgain())
        yield some.map((each) => (each?.kind === 'node' ? split(each).entity : each));
      // After all entities, since one may refer to another further below.
      for await (const some of readAgain())
        yield some.flatMap((each) => (each?.kind === 'node' ? split(each).associations : []));
    },
    close: () => survey.close(),
  };
}

/** What is imported otherwise than the user may expect. */
function doubtsAbout(
  survey: GraphSurvey,
  values: FileValues,
  { associationFields, from }: ImportKinds,
): readonly string[] {
  const lists = associationFields
    .filter(({ field, isList }) => isList && values.hasOfNodes(field))
    .map(
      ({ field, type }) =>
        `${field} becomes an undeclared property: import the list from a table of its own, with --edge ${type}`,
    );
  const repeated = survey.edges + survey.loops === 0 ? survey.nodes - survey.entities : 0;
  if (repeated === 0) return lists;
  const advice = 'if they are associations, give --edge, --from and --to';
  return [
    ...lists,
    `${repeated} lines name the same ${from.type} as an earlier one, and replace its values: ${advice}`,
  ];
}

/** Refuses a file that holds something else than the options ask for, or than the types take. */
function checkContent(survey: GraphSurvey, values: FileValues, options: EdgeImportOptions, kinds: ImportKinds): void {
  const edges = survey.edges + survey.loops;
  if (survey.edges > 0 && kinds.association === null)
    throw new FormatError('it holds edges: name their type with --edge');
  if (edges + survey.nodes === 0) throw new FormatError('it holds no edges');
  const wantsEdges =
    options.id === undefined && [options.edge, options.from, options.to].some((given) => given !== undefined);
  if (wantsEdges && edges === 0)
    throw new FormatError(
      'it seems to hold entities, not edges: name the two ends with --from and --to, or leave out --edge to import entities',
    );
  for (const { field, isList } of kinds.associationFields)
    if (!isList && !kinds.foreignKeys.has(field) && values.hasOfNodes(field))
      throw new FormatError(
        `${field} is an association that does not lead to one type with a key, so a column cannot name its other end: leave it out with --columns`,
      );
}

async function surveyOf(
  source: ImportSource,
  options: EdgeImportOptions,
  { kinds, unread }: { readonly kinds: ImportKinds; readonly unread: UnreadLines },
): Promise<{ readonly graph: RecognisedGraph; readonly survey: GraphSurvey }> {
  const graph = await recogniseForeign(source, options, { kinds, onProgress: options.onProgress });
  const survey = new GraphSurvey({
    isSymmetric: kinds.isSymmetric,
    isOneType: kinds.from === kinds.to,
    mayBeginWithCounts: graph.header === null && graph.holds === 'edges',
    isTable: graph.holds === 'nodes',
    foreignKeys: kinds.foreignKeys,
    values: graph.values,
    onUnread: (record) => unread.add(record),
  });
  try {
    for await (const records of graph.records) survey.add(records);
    survey.finish();
    checkContent(survey, graph.values, options, kinds);
    for (const refusal of graph.values.refusals) unread.add(refusal);
    return { graph, survey };
  } catch (error) {
    survey.close();
    throw error;
  }
}

/** The file is a graph that `export` wrote. */
export class ExportFound extends FormatError {
  constructor() {
    super('it holds lines of JSON: import it with --format jsonl');
  }
}

/** Recognises the format of a file by its first lines. Throws FormatError, TextFileError, and ExportFound for a file of `export`. */
export async function recogniseForeign(
  source: ImportSource,
  options: EdgeImportOptions,
  of: {
    readonly kinds: ImportKinds;
    readonly onProgress?: ImportOptions['onProgress'];
    readonly values?: FileValues;
  },
): Promise<RecognisedGraph> {
  const { file, edge, skipErrors = false } = options;
  const { kinds, onProgress, values } = of;
  const graph = await recogniseGraph(linesOfSource(source, file, onProgress), {
    ...options,
    values,
    key: kinds.association === null ? kinds.from.key : undefined,
    keepsText: skipErrors,
    kinds: kinds.properties,
    edgeKinds: kinds.edgeProperties,
    foreignKeys: new Map(
      kinds.associationFields.flatMap(({ field, isList }) =>
        isList ? [] : [field, `${field}Id`].map((title) => [plain(title), field] as const),
      ),
    ),
    endTitles: edge === undefined ? undefined : { from: titlesOfKey(kinds.from), to: titlesOfKey(kinds.to) },
    joinsTypes: edge !== undefined && (kinds === friends || kinds.from !== kinds.to),
  });
  if (graph === 'lines of export') throw new ExportFound();
  return graph;
}

async function* recordsToSend(
  records: AsyncIterable<readonly GraphRecord[]>,
  survey: GraphSurvey,
  kinds: ImportKinds,
): AsyncGenerator<readonly ImportRecord[]> {
  const { type } = kinds.from;
  const association = kinds.association ?? '';
  let edges = 0;
  for await (const some of records) {
    yield some.map((record) => {
      if (record.kind === 'node') return survey.sumRows.leftOut.has(record.line) ? null : { ...record, type };
      if (record.kind === 'unread') return record;
      // An edge from an entity to itself is not sent, but its entity is.
      if (survey.isLoop(record)) return { ...record, kind: 'node', type, name: record.from, properties: null };
      edges += 1;
      return survey.isWanted(edges - 1, record) ? { ...record, type: association } : null;
    });
  }
}

function describeRecord(record: GraphRecord): string {
  if (record.kind === 'unread') return `line ${record.line}: ${record.cause}`;
  const names = record.kind === 'edge' ? `${record.from} — ${record.to}` : record.name;
  const time = record.kind === 'edge' && record.time !== null ? `, ${record.time}` : '';
  const properties = Object.keys(record.properties ?? {}).length === 0 ? '' : ` ${JSON.stringify(record.properties)}`;
  return `line ${record.line}: ${names}${time}${properties}`;
}

interface SurveyOptions {
  /** An edge from a to b is the same as one from b to a. */
  readonly isSymmetric: boolean;
  /** Both ends are of one type: the same name is the same entity. */
  readonly isOneType: boolean;
  /** The file does not name its columns, so its first line may hold the numbers of people and edges. */
  readonly mayBeginWithCounts: boolean;
  /** The file is a table of entities, which a spreadsheet may have written. */
  readonly isTable: boolean;
  readonly foreignKeys: ImportKinds['foreignKeys'];
  readonly onUnread: (record: UnreadRecord) => void;
  /** Is shown all values, so that the second reading knows what they mean. */
  readonly values: FileValues;
}

const recordsShown = 5;
const latestMax = 2 ** 16;
const noHabits: Habits = { missingWords: new Set(), hasEscapes: false };

/** Reads all records of a file before the first is sent. Counts them, and finds those that must not be sent, such as repeated edges. */
class GraphSurvey {
  readonly #options: SurveyOptions;
  readonly #entities = new RepeatedItems();
  readonly #edges = new RepeatedItems();
  /** Edges near each other often name the same entities, which need not be added again. */
  readonly #latest = new Set<string>();
  #entityRecords = 0;
  #edgeRecords = 0;
  /** The first line, as long as it may be the numbers of people and edges instead of an edge. */
  #first: PlainEdge | null = null;
  /** The highest number that names an entity after the first line. */
  #highest = 0;
  readonly shown: PlainRecord[] = [];
  /** The number of the first line, if that line holds the numbers of people and edges instead of an edge. */
  countsLine: number | null = null;
  readonly sumRows = new SumRows();
  nodes = 0;
  /** The cells that name the other end of a single association. */
  foreignKeys = 0;
  entities = 0;
  /** Different edges between two entities. */
  edges = 0;
  /** Edges from an entity to itself. */
  loops = 0;
  repeated = 0;

  constructor(options: SurveyOptions) {
    this.#options = options;
  }

  add(records: readonly PlainRecord[]): void {
    for (const record of this.#options.values.see(records)) {
      if (record.kind === 'node' && this.#options.isTable && !this.sumRows.see(record)) continue;
      if (this.shown.length < recordsShown && record.kind !== 'unread') this.shown.push(record);
      if (record.kind === 'edge') this.#addEdge(record);
      else if (record.kind === 'node') {
        this.nodes += 1;
        this.#countForeignKeys(record.fields);
        this.#addEntity(keyOf(record.name));
      } else this.#options.onUnread(record);
    }
  }

  #countForeignKeys({ columns, values }: Fields): void {
    const { foreignKeys } = this.#options;
    if (foreignKeys.size === 0) return;
    for (const [nth, column] of columns.entries())
      if (column !== null && foreignKeys.has(column.form.name) && column.valueOf(values[nth], noHabits) !== undefined)
        this.foreignKeys += 1;
  }

  #addEdge(edge: PlainEdge): void {
    const [from, to] = [keyOf(edge.from), keyOf(edge.to)];
    if (from === to && this.#options.isOneType) {
      this.loops += 1;
      this.#addEntity(from);
      return;
    }
    const number = this.#edgeRecords;
    this.#edgeRecords += 1;
    // Whether the first line is an edge becomes clear only at the end.
    if (number === 0 && this.#options.mayBeginWithCounts && edge.fields === null) this.#first = edge;
    else {
      this.#highest = Math.max(this.#highest, numberOf(edge.from), numberOf(edge.to));
      this.#count(from, to, number);
    }
  }

  /** `from` and `to`: the keys of both ends. */
  #count(from: string, to: string, number: number): void {
    const { isSymmetric, isOneType } = this.#options;
    const end = isOneType ? to : `${to}\n`;
    this.#addEntity(from);
    this.#addEntity(end);
    this.#edges.add(isSymmetric && from > to ? `${end}\n${from}` : `${from}\n${end}`, number);
  }

  #addEntity(key: string): void {
    if (this.#latest.has(key)) return;
    if (this.#latest.size === latestMax) this.#latest.clear();
    // Copied, because a part of a text would keep the whole text in memory.
    this.#latest.add(Buffer.from(key).toString());
    this.#entities.add(key, this.#entityRecords);
    this.#entityRecords += 1;
  }

  finish(): void {
    // Above six edges between the people 1 to 5, the line `5 6` holds their numbers and is not an edge.
    const { from = '', to = '', line = null } = this.#first ?? {};
    const others = this.#edgeRecords - 1 + this.loops;
    const mayBeCounts = others > 0 && numberOf(to) === others && this.#highest <= numberOf(from);
    if (mayBeCounts && this.#entities.count() <= numberOf(from)) this.countsLine = line;
    else if (this.#first !== null) this.#count(keyOf(from), keyOf(to), 0);
    this.entities = this.#entities.count();
    this.edges = this.#edges.count();
    this.repeated = this.#edgeRecords - this.edges - (this.countsLine === null ? 0 : 1);
  }

  /** Whether an edge is to be sent. `number`: its position among the edges of the file that are not loops, from 0 on. */
  isWanted(number: number, { line }: Pick<EdgeRecord, 'line'>): boolean {
    return line !== this.countsLine && !this.#edges.isRepeated(number);
  }

  isLoop({ from, to }: Pick<EdgeRecord, 'from' | 'to'>): boolean {
    return this.#options.isOneType && keyOf(from) === keyOf(to);
  }

  close(): void {
    this.#entities.close();
    this.#edges.close();
  }
}

/** Names count as higher than any number. */
function numberOf(name: string): number {
  return /^\d+$/.test(name) ? Number(name) : Number.POSITIVE_INFINITY;
}

/** Finds repeated texts among any number of them. They are in a temporary file, which the system removes, however the process ends. */
export class RepeatedItems {
  readonly #database = newDatabase();
  readonly #add = this.#database.prepare('insert into item values (?, ?)');
  readonly #find = this.#database.prepare('select 1 from repeated where number = ?');
  #size = 0;

  /** `number`: each item has another one. They may come in any order. */
  add(text: string, number: number): void {
    this.#add.run(text, number);
    this.#size += 1;
  }

  /** Compares all items, and returns how many different ones there are. */
  count(): number {
    this.#database.exec('delete from repeated');
    const { changes } = this.#database
      .prepare(
        `insert into repeated select number from (select number, row_number() over (partition by text order by number) as nth
          from item) where nth > 1 order by number`,
      )
      .run();
    return this.#size - Number(changes);
  }

  /** After `count`: whether an equal item has a lower number. */
  isRepeated(number: number): boolean {
    return this.#find.get(number) !== undefined;
  }

  close(): void {
    this.#database.close();
  }
}

function newDatabase(): DatabaseSync {
  const database = new DatabaseSync('');
  // Nothing is rolled back, so there is no journal.
  database.exec(`pragma journal_mode = off; begin; create table item (text text, number integer);
    create table repeated (number integer primary key)`);
  return database;
}
