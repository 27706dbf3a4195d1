import type { GraphRecord, NodeRecord } from '#server/import-export/formats/graph-record.ts';
import type { FileValues } from '#server/import-export/formats/file-values.ts';
import { FormatError } from '#server/import-export/formats/format-error.ts';
import type { FormatOptions } from '#server/import-export/formats/format-options.ts';
import { plain } from '#server/import-export/formats/columns.ts';
import { recogniseGraph, type RecognisedGraph } from '#server/import-export/formats/recognise-graph.ts';
import { GraphSurvey } from './graph-survey.ts';
import { UnreadLines, type DryRun, type EntityRecord, type ImportRecord } from './import-records.ts';
import { linesOfSource, type EdgeImportOptions, type ImportSource } from './import-source.ts';
import { friends, titlesOfKey, ofEveryEntity, type ImportKinds } from './declared-types.ts';
import { refusedValue } from './declared-values.ts';
import { newKeyOf } from './find/entity-names.ts';
import { withColumn } from './send-lines.ts';
import { splitForeignKeys } from './foreign-keys.ts';

type Records = AsyncIterable<readonly GraphRecord[]>;
export type ForeignGraph = Awaited<ReturnType<typeof checkForeignGraph>>;

/** Reads a graph that another program wrote. Counts its entities, and finds the edges that must not be sent, such as repeated ones. */
export async function checkForeignGraph(source: ImportSource, options: EdgeImportOptions, kinds: ImportKinds) {
  const lines = (onRead?: typeof options.onProgress) => linesOfSource(source, options.file, onRead);
  const graph = await recogniseGraph(lines(), formatOptionsOf(options, kinds));
  const read = () => graph.values.readAll(graph.records(lines()));
  const survey = source.temporary.use(new GraphSurvey(graph, kinds));
  const unread = new UnreadLines(options);
  for await (const records of graph.records(lines(options.onProgress))) survey.add(records, unread);
  survey.finish();
  checkContent(survey, graph, options, kinds);
  for (const refusal of graph.values.refusals) unread.add(refusal);
  for await (const refusal of refusedRecords(read(), graph, survey, kinds)) unread.add(refusal);
  const { countsLine, edges, nodes } = survey;
  const counts = countsLine === null ? [] : [`line ${countsLine}: it counts people and edges, and is left out`];
  const readAgain = () => recordsToSend(read(), survey, kinds);
  const foreignKeys = [...kinds.foreignKeys.values()].filter(({ field }) =>
    graph.values.namesOf('node').includes(field),
  );
  const found: DryRun = {
    format: graph.description,
    entities: survey.entities,
    associations: edges + survey.foreignKeys,
    repeatedLines: survey.repeated,
    linesToOneself: survey.loops,
    linesLeftOut: unread.count + counts.length + survey.sumRows.leftOut.size,
    doubts: [
      ...graph.values.doubts,
      ...counts,
      ...survey.sumRows.doubts,
      ...doubtsAbout(survey, graph.values, kinds),
      ...hiddenColumns(graph.values, kinds),
    ],
    first: graph.values.read(survey.shown.filter(({ line }) => line !== countsLine)).map(describeRecord),
    unread: unread.shown,
  };
  return {
    found,
    /** The associations that columns of entities hold. */
    foreignKeys,
    hasForeignKeys: foreignKeys.length > 0,
    hasCreatedAt: graph.values.namesOf('node').includes('createdAt'),
    kinds,
    header: graph.header,
    values: graph.values,
    bar: { stage: 'friendships', total: found.associations + nodes + survey.loops },
    async *records(): AsyncGenerator<readonly ImportRecord[]> {
      if (foreignKeys.length + kinds.from.required.length === 0) return yield* readAgain();
      const split = (record: EntityRecord) => splitForeignKeys(record, kinds);
      for await (const some of readAgain())
        yield some.map((each) => (each?.kind === 'node' ? split(each).entity : each));
      if (foreignKeys.length === 0) return;
      // After all entities, since one may refer to another further below.
      for await (const some of readAgain())
        yield some.flatMap((each) => (each?.kind === 'node' ? split(each).associations : []));
    },
  };
}

/** Notes on columns and lines whose import may surprise the user. */
function doubtsAbout(
  survey: GraphSurvey,
  values: FileValues,
  { associationFields, from }: ImportKinds,
): readonly string[] {
  const lists = associationFields
    .filter(({ field, isList }) => isList && values.namesOf('node').includes(field))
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

/** Says which columns become properties that people cannot read. */
function hiddenColumns(values: FileValues, kinds: ImportKinds): readonly string[] {
  if (kinds.hidesUndeclared !== true) return [];
  const { from, association, properties, edgeProperties, foreignKeys } = kinds;
  const isUndeclared = (name: string) => ofEveryEntity.has(name) || !(properties.has(name) || foreignKeys.has(name));
  const names = [
    ...values.namesOf('node').flatMap((name) => (isUndeclared(name) ? `${from.type}.${name}` : [])),
    ...values.namesOf('edge').flatMap((name) => (edgeProperties.has(name) ? [] : `${association}.${name}`)),
  ];
  if (names.length === 0) return [];
  return [
    `only operators read what the schema does not declare: ${names.join(', ')}. \`instaface purge\` deletes such a property`,
  ];
}

/** Refuses a file that holds something else than the options ask for, or than the types take. */
function checkContent(
  survey: GraphSurvey,
  { values, holds }: RecognisedGraph,
  options: EdgeImportOptions,
  kinds: ImportKinds,
): void {
  const edges = survey.edges + survey.loops;
  if (survey.edges > 0 && kinds.association === null)
    throw new FormatError('it holds edges: name their type with --edge');
  if (edges + survey.nodes === 0)
    throw new FormatError(`it holds no ${kinds.association === null || holds === 'nodes' ? 'entities' : 'edges'}`);
  const wantsEdges =
    options.id === undefined && [options.edge, options.from, options.to].some((given) => given !== undefined);
  if (wantsEdges && edges === 0)
    throw new FormatError(
      'it seems to hold entities, not edges: name the two ends with --from and --to, or leave out --edge to import entities',
    );
  const { id = 'id' } = options;
  if (kinds.from.isKeyless && !ofEveryEntity.has(id) && kinds.properties.has(id))
    throw new FormatError(`${id} is a property of ${kinds.from.type}, which would get no value: leave out --id`);
  for (const { field, isList } of kinds.associationFields)
    if (!isList && !kinds.foreignKeys.has(field) && values.namesOf('node').includes(field))
      throw new FormatError(
        `${field} is an association that does not lead to one type, so a column cannot name its other end: leave it out with --columns`,
      );
}

/** The lines with a value that its declaration refuses. It takes another reading, since only the whole file shows what a value means. */
async function* refusedRecords(records: Records, { values }: RecognisedGraph, survey: GraphSurvey, kinds: ImportKinds) {
  const { from, checks, edgeChecks } = kinds;
  const mayRefuseNodes = survey.nodes > 0 && [from.key, ...values.namesOf('node')].some((name) => checks.has(name));
  if (!mayRefuseNodes && !values.namesOf('edge').some((name) => edgeChecks.has(name))) return;
  for await (const some of records)
    for (const record of some) {
      if (record.kind === 'unread' || survey.sumRows.leftOut.has(record.line)) continue;
      const key = record.kind === 'node' &&
        !from.isKeyless && { [from.key]: newKeyOf({ kind: from, name: record.name }) };
      const given = Object.entries({ ...record.properties, ...key });
      const refused = refusedValue(record.kind === 'node' ? checks : edgeChecks, given);
      if (refused === null) continue;
      const column = values.otherTitle(refused.property);
      yield { line: record.line, cause: withColumn(refused.cause, column) };
    }
}

function formatOptionsOf(options: EdgeImportOptions, kinds: ImportKinds): FormatOptions {
  const { edge, skipErrors } = options;
  return {
    ...options,
    key: kinds.association === null ? kinds.from.key : undefined,
    isKeyOptional: kinds.association === null && kinds.from.isKeyless,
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
  };
}

async function* recordsToSend(records: Records, survey: GraphSurvey, kinds: ImportKinds) {
  const { type } = kinds.from;
  const association = kinds.association ?? '';
  let edges = 0;
  for await (const some of records) {
    yield some.map((record): ImportRecord => {
      if (record.kind === 'node') return survey.sumRows.leftOut.has(record.line) ? null : entityOf(record, kinds);
      if (record.kind === 'unread') return record;
      // An edge from an entity to itself is not sent, but its entity is.
      if (survey.isLoop(record))
        return kinds.from.isKeyless ? null : { ...record, kind: 'node', type, name: record.from, properties: null };
      edges += 1;
      return survey.isWanted(edges - 1, record) ? { ...record, type: association } : null;
    });
  }
}

function entityOf(record: NodeRecord, { from: { type }, setsCreatedAt }: ImportKinds): EntityRecord {
  const { createdAt, ...properties } = record.properties;
  if (!setsCreatedAt) return { ...record, type, properties };
  return typeof createdAt === 'string' ? { ...record, type, properties, createdAt } : { ...record, type };
}

function describeRecord(record: GraphRecord): string {
  if (record.kind === 'unread') return `line ${record.line}: ${record.cause}`;
  const names = record.kind === 'edge' ? `${record.from} — ${record.to}` : record.name;
  const time = record.kind === 'edge' && record.time !== null ? `, ${record.time}` : '';
  const properties = Object.keys(record.properties ?? {}).length === 0 ? '' : ` ${JSON.stringify(record.properties)}`;
  return `line ${record.line}: ${names}${time}${properties}`;
}
