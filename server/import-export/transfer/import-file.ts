import { builtInName } from '#server/declarations/later-files.ts';
import { GraphError, type Client } from '#server/client/client.ts';
import { connectCommand } from '#server/client/command-token.ts';
import { filledLines, isLineOfExport, refuseOtherJson } from '#server/import-export/formats/json-lines.ts';
import { askForDeclared } from '#server/import-export/seed/declared-entities.ts';
import { UsageError } from '#server/config/usage-error.ts';
import type { CheckedGraph, DryRun } from './import-records.ts';
import { untilMaterialized } from './wait-for-cluster.ts';
import {
  linesOfSource,
  openNotes,
  openSource,
  refusing,
  type EdgeImportOptions,
  type ImportSource,
} from './import-source.ts';
import { friends, kindsOf, type ImportKinds } from './declared-types.ts';
import { checkExport, type ExportedGraph } from './graph-file.ts';
import { checkForeignGraph } from './foreign-graph.ts';
import { checkForeignKeys } from './foreign-keys.ts';
import { openTarget, type GraphImport } from './import-batches.ts';
import { asCopy } from './abandoned-data.ts';
import { EntityNames } from './find/entity-names.ts';
import { findKeyless } from './find/keyless-entities.ts';
import { CopiedEntities, NamedEntities } from './entity-writers.ts';
import { hidingPathsOf } from './groups/hiding-paths.ts';
import { sendFileLines } from './send-files.ts';
import { GraphSender } from './send-graph.ts';
import { ImportProgress, type Sending } from './import-progress.ts';

/** `edges`: a list of edges or another graph of other programs. `jsonl`: a graph that `export` wrote. */
export type FileFormat = 'edges' | 'jsonl';

export interface FileImportOptions extends EdgeImportOptions {
  /** Default: recognised by the content of the file. */
  readonly format?: FileFormat;
}

export type ExportedGraphSummary = Awaited<ReturnType<typeof importExport>>;
export type ForeignGraphSummary = Awaited<ReturnType<typeof importForeign>>;

const unfinished =
  'A part of the file is imported, and its entities may lack associations. Import the same file again to go on; a changed file needs an empty cluster.';
const dryRunTimeouts = { timeoutMs: 3_000, patienceMs: 1_000 };

/** Recognises the format of a file, and imports it. The file is read twice, first to check all of it: memory does not grow with it. */
export async function importFile(options: FileImportOptions) {
  using temporary = new DisposableStack();
  const source = await openSource(options.file, temporary);
  const format = await formatOf(source, options);
  const startedAt = performance.now();
  const target = await openTarget(options.urls);
  const of = { source, options, target, notes: openNotes(source.notes) };
  try {
    const result =
      format === 'jsonl'
        ? { format, summary: await importExport(of, startedAt) }
        : { format, summary: await importForeign(of, startedAt) };
    of.notes.remove();
    return result;
  } catch (error) {
    // Without saved progress nothing was sent, and nothing is left behind.
    if (of.notes.get('progress') === null) of.notes.remove();
    else of.notes.close();
    throw error;
  }
}

async function importExport(of: GraphImport, startedAt: number) {
  const { source, options, target, notes } = of;
  const [client] = target.clients;
  const checked = await refusing(options, checkExport(source, options));
  const graph = (await asCopy(checked, of)) ?? checked;
  announce(graph, of);
  const { entities, associations } = graph.found;
  const progress = new ImportProgress(of, {
    ...graph,
    bar: { stage: 'entities and associations', total: entities + associations },
  });
  const nodes = { isCopy: graph !== checked, jobType: await jobTypeIn(graph, client) };
  const writer = new CopiedEntities({ ...of, progress }, graph, nodes);
  try {
    await sendFileLines(client, writer.files, graph.separateFiles());
    const sender = new GraphSender(writer, await hidingPathsOf(graph, of));
    await sender.send(graph);
    for await (const jobs of writer.jobs()) await sender.sendSingly(jobs);
  } catch (error) {
    if (notes.get('progress') !== null) options.onNotice?.(unfinished);
    progress.fail(error);
  }
  const { node, edge } = progress.counts;
  return {
    entities: entities - node.refused,
    associations: associations - edge.refused,
    /** What was imported before is not written again, even if it was changed or removed since. */
    linesReplayed: node.replayed + edge.replayed,
    filesLeftOut: writer.filesLeftOut,
    ...(await finish(writer.of, startedAt)),
  };
}

async function importForeign(of: GraphImport, startedAt: number) {
  const { source, options, target } = of;
  const kinds = { ...kindsOf(target.declared, options), setsCreatedAt: target.declared.maySetCreatedAt };
  const graph = await refusing(options, checkForeignGraph(source, options, kinds));
  announce(graph, of);
  using known = new EntityNames(target.marks);
  await findKeyless(graph, of, known);
  if (options.skipErrors !== true) await checkForeignKeys(graph, of, known);
  const progress = new ImportProgress(of, graph);
  const writer = new NamedEntities({ ...of, progress }, graph, known);
  const sender = new GraphSender(writer, await hidingPathsOf(graph, of));
  await sender.send(graph).catch((error: unknown) => progress.fail(error));
  const ended = await finish(writer.of, startedAt);
  const [{ found }, { node, edge }] = [graph, progress.counts];
  return {
    format: found.format,
    people: found.entities - node.refused,
    friendships: found.associations - edge.refused,
    repeatedLines: found.repeatedLines,
    linesToOneself: found.linesToOneself,
    peopleCreated: writer.created,
    peopleChanged: writer.changed,
    friendshipsReplayed: edge.replayed,
    ...ended,
    friendshipsPerSecondAcknowledged: edge.written / ended.acknowledgedSeconds,
    friendshipsPerSecondMaterialized: edge.written / ended.materializedSeconds,
  };
}

function announce({ found, hasCreatedAt }: CheckedGraph, { options: { file, onNotice }, target }: GraphImport): void {
  onNotice?.(`${file}: ${found.format}`);
  for (const doubt of found.doubts) onNotice?.(`${file}, ${doubt}`);
  if (hasCreatedAt && !target.declared.maySetCreatedAt)
    onNotice?.('Attention: new entities get the time of the import: only operators may set createdAt.');
}

/** The type of the jobs in the file. Null if it has none. An app may have a type `Job` of its own. */
async function jobTypeIn({ entityTypes }: ExportedGraph, client: Client): Promise<string | null> {
  const types = [...entityTypes].filter((type) => builtInName(type) === 'Job');
  if (types.length === 0) return null;
  const { declared } = await client.query<{ readonly declared: { readonly jobType: string | null } }>(
    'query JobType { declared { jobType } }',
  );
  return types.find((type) => type === declared.jobType) ?? null;
}

/** Waits for the database, and returns what the summaries of all formats have. */
async function finish({ target, progress: { begun, leftOut, commitIndex } }: Sending, startedAt: number) {
  const acknowledgedSeconds = (performance.now() - startedAt) / 1000;
  await untilMaterialized(target.clients[0], commitIndex);
  return {
    /** Lines that an earlier import had done before it was interrupted. */
    linesDoneBefore: begun.records,
    /** Lines that could not be read or were refused, and the file that has them. */
    linesLeftOut: leftOut.count,
    leftOutFile: leftOut.count > 0 ? leftOut.file : null,
    /** Both times start with the first request. One ends when everything is acknowledged, the other when it is in the database too. */
    acknowledgedSeconds,
    materializedSeconds: (performance.now() - startedAt) / 1000,
    commitIndex: String(commitIndex),
  };
}

export async function tryImport(options: FileImportOptions): Promise<DryRun> {
  using temporary = new DisposableStack();
  const source = await openSource(options.file, temporary);
  if ((await formatOf(source, options)) === 'jsonl')
    return (await refusing(options, checkExport(source, options))).found;
  return (await refusing(options, checkForeignGraph(source, options, await kindsToTry(options)))).found;
}

/** Without a cluster that answers, a table is read like one of people. */
async function kindsToTry(options: EdgeImportOptions): Promise<ImportKinds> {
  if (options.urls.length === 0) return friends;
  try {
    return kindsOf(await askForDeclared(connectCommand(options.urls, dryRunTimeouts)), options);
  } catch (error) {
    if (!(error instanceof GraphError)) throw error;
    if (isOfOwnType(options))
      options.onNotice?.(`The key of ${options.type ?? `the ends of ${options.edge}`} is not known: ${error.message}`);
    return friends;
  }
}

/** Whether the file has types that only the cluster knows. Their names and keys may be the titles of columns. */
function isOfOwnType({ type, edge }: EdgeImportOptions): boolean {
  return (type !== undefined && type !== friends.from.type) || edge !== undefined;
}

/** Throws UsageError if the file cannot be read, or if the options do not fit it. */
async function formatOf(source: ImportSource, options: FileImportOptions): Promise<FileFormat> {
  const { file, format, type, edge, from, to, id, columns } = options;
  const found = await refusing(options, formatByFirstLine(source, file));
  if (format === 'edges' && found !== format)
    throw new UsageError(`${file}: it holds lines of JSON: import it with --format jsonl. Nothing was imported.`);
  if (format === 'jsonl' && found !== format)
    throw new UsageError(
      `${file} is no graph that \`export\` wrote: leave out --format, so that the format is recognised. Nothing was imported.`,
    );
  if (found === 'jsonl' && [type, edge, from, to, id, columns].some((given) => given !== undefined))
    throw new UsageError(
      `${file} is a graph that \`export\` wrote. It names its types itself: leave out --type, --edge, --from, --to, --id and --columns.`,
    );
  return found;
}

/** It also refuses a seed, before `--type` is missed. */
async function formatByFirstLine(source: ImportSource, file: string): Promise<FileFormat> {
  for await (const [first] of filledLines(linesOfSource(source, file))) {
    if (first === undefined) continue;
    if (isLineOfExport(first.text.trim())) return 'jsonl';
    refuseOtherJson(first.text.trim());
    break;
  }
  return 'edges';
}
