import { builtInName } from '#server/declarations/later-files.ts';
import { GraphError, type Client } from '#server/client/client.ts';
import { connectCommand } from '#server/client/command-token.ts';
import { isLineOfExport, refuseOtherJson } from '#server/import-export/formats/json-lines.ts';
import { askForDeclared } from '#server/import-export/seed/declared-entities.ts';
import { UsageError } from '#server/config/usage-error.ts';
import type { CheckedGraph, DryRun } from './import-records.ts';
import { untilMaterialized } from './wait-for-cluster.ts';
import {
  linesOfSource,
  openNotes,
  openSource,
  inFile,
  type EdgeImportOptions,
  type ImportSource,
} from './import-source.ts';
import { friends, kindsOf, type ImportKinds } from './declared-types.ts';
import { checkExport } from './graph-file.ts';
import { checkForeignGraph } from './foreign-graph.ts';
import { checkForeignKeys, checkRequired } from './foreign-keys.ts';
import { openTarget, type GraphImport } from './import-batches.ts';
import { asCopy } from './abandoned-data.ts';
import { EntityNames } from './find/entity-names.ts';
import { findKeyless } from './find/keyless-entities.ts';
import { CopiedEntities, NamedEntities } from './entity-writers.ts';
import { checkExportFits } from './export-fit.ts';
import { GraphSender } from './send-graph.ts';
import { WrittenLines } from './written-lines.ts';

/** `edges`: a list of edges or another graph of other programs. `jsonl`: a graph that `export` wrote. */
export type FileFormat = 'edges' | 'jsonl';

export interface FileImportOptions extends EdgeImportOptions {
  /** Default: recognised by the content of the file. */
  readonly format?: FileFormat;
}

export type ImportSummary = ReturnType<typeof summaryOf>;
export type ExportedGraphSummary = Extract<ImportSummary, { readonly format: 'jsonl' }>['summary'];
export type ForeignGraphSummary = Extract<ImportSummary, { readonly format: 'edges' }>['summary'];

const unfinished =
  'A part of the file is imported, and its entities may lack associations. Import the same file again to go on; a changed file needs an empty cluster.';
const dryRunTimeouts = { timeoutMs: 3_000, patienceMs: 1_000 };

/** Recognises the format of a file, and imports it. The file is read twice, first to check all of it: memory does not grow with it. */
export async function importFile(options: FileImportOptions): Promise<ImportSummary> {
  using temporary = new DisposableStack();
  const source = await openSource(options.file, temporary);
  const format = await formatOf(source, options);
  const startedAt = performance.now();
  const target = await openTarget(options.urls);
  const kinds =
    format === 'jsonl'
      ? null
      : { ...kindsOf(target.declared, options), setsCreatedAt: target.declared.maySetCreatedAt };
  const notes = openNotes(source.notes);
  try {
    const summary = await importFrom({ source, options, target, notes, kinds, written: new WrittenLines() }, startedAt);
    notes.remove();
    return summary;
  } catch (error) {
    // Without saved progress nothing was sent, and nothing is left behind.
    if (notes.get('progress') === null) notes.remove();
    else notes.close();
    throw error;
  }
}

async function importFrom(of: GraphImport, startedAt: number): Promise<ImportSummary> {
  const { source, options, target, kinds } = of;
  let graph = await check(source, options, kinds);
  const [client] = target.clients;
  using known = new EntityNames(target.marks);
  const copy = await asCopy(graph, of);
  // Only operators get the digest.
  const allowsSharedEmails = kinds === null && target.declared.digest !== null;
  graph = copy ?? graph;
  options.onNotice?.(`${options.file}: ${graph.found.format}`);
  for (const doubt of graph.found.doubts) options.onNotice?.(`${options.file}, ${doubt}`);
  if (graph.hasCreatedAt && !target.declared.maySetCreatedAt)
    options.onNotice?.('Attention: new entities get the time of the import: only operators may set createdAt.');
  if (kinds !== null) await findKeyless(graph, target.declared.entityTypes, { client, kinds, known });
  if (kinds !== null && options.skipErrors !== true) {
    const checking = { client, file: options.file, known };
    if (graph.foreignKeys.length > 0) await checkForeignKeys(graph, checking);
    await checkRequired(graph, kinds.from, checking);
  }
  const jobType = await jobTypeIn(graph, client);
  const skipsErrors = options.skipErrors === true;
  const checkFit = async () => (graph.ofExport === null ? undefined : checkExportFits(graph, graph.ofExport, of));
  const sender = new GraphSender(
    graph,
    { ...of, target: { ...target, isCopy: copy !== null, allowsSharedEmails } },
    (sending, { begun, files }) =>
      kinds === null
        ? new CopiedEntities(sending, { notes: of.notes, begun, files, checkFit, skipsErrors, jobType })
        : new NamedEntities(kinds, sending, known),
  );
  await sender.send().catch((error: unknown) => {
    if (graph.ofExport !== null && of.notes.get('progress') !== null) options.onNotice?.(unfinished);
    throw of.written.reportIn(error);
  });
  const acknowledgedSeconds = (performance.now() - startedAt) / 1000;
  await untilMaterialized(client, sender.commitIndex);
  const materializedSeconds = (performance.now() - startedAt) / 1000;
  return summaryOf(graph.found, sender, { isExport: kinds === null, acknowledgedSeconds, materializedSeconds });
}

/** The type of the jobs in the file. Null if it has none. An app may have a type `Job` of its own. */
async function jobTypeIn({ ofExport }: CheckedGraph, client: Client): Promise<string | null> {
  const types = [...(ofExport?.entityTypes ?? [])].filter((type) => builtInName(type) === 'Job');
  if (types.length === 0) return null;
  const { declared } = await client.query<{ readonly declared: { readonly jobType: string | null } }>(
    'query JobType { declared { jobType } }',
  );
  return types.find((type) => type === declared.jobType) ?? null;
}

function summaryOf(
  graph: DryRun,
  sender: GraphSender,
  { isExport, ...times }: { isExport: boolean; acknowledgedSeconds: number; materializedSeconds: number },
) {
  const { entities, filesLeftOut, leftOut } = sender;
  const entityCount = graph.entities - entities.refused;
  const associations = graph.associations - sender.associations.refused;
  const any = {
    /** Lines that an earlier import had done before it was interrupted. */
    linesDoneBefore: sender.recordsDoneBefore,
    /** Lines that could not be read or were refused, and the file that has them. */
    linesLeftOut: leftOut.count,
    leftOutFile: leftOut.count > 0 ? leftOut.file : null,
    /** Both times start with the first request. One ends when everything is acknowledged, the other when it is in the database too. */
    ...times,
    commitIndex: String(sender.commitIndex),
  };
  // What was imported before is not written again, even if it was changed or removed since.
  if (isExport) {
    const linesReplayed = entities.replayed + sender.associations.replayed;
    return {
      format: 'jsonl' as const,
      summary: { entities: entityCount, associations, linesReplayed, filesLeftOut, ...any },
    };
  }
  const written = sender.associations.sent - sender.associations.replayed;
  const summary = {
    format: graph.format,
    people: entityCount,
    friendships: associations,
    repeatedLines: graph.repeatedLines,
    linesToOneself: graph.linesToOneself,
    peopleCreated: entities.created,
    peopleChanged: entities.changed,
    friendshipsReplayed: sender.associations.replayed,
    ...any,
    friendshipsPerSecondAcknowledged: written / times.acknowledgedSeconds,
    friendshipsPerSecondMaterialized: written / times.materializedSeconds,
  };
  return { format: 'edges' as const, summary };
}

export async function tryImport(options: FileImportOptions): Promise<DryRun> {
  using temporary = new DisposableStack();
  const source = await openSource(options.file, temporary);
  const format = await formatOf(source, options);
  const graph = await check(source, options, format === 'jsonl' ? null : await kindsToTry(options));
  return graph.found;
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

function check(source: ImportSource, options: EdgeImportOptions, kinds: ImportKinds | null): Promise<CheckedGraph> {
  return kinds === null ? checkExport(source, options) : checkForeignGraph(source, options, kinds);
}

/** Throws UsageError if the file cannot be read, or if the options do not fit it. */
async function formatOf(source: ImportSource, options: FileImportOptions): Promise<FileFormat> {
  const { file, format, type, edge, from, to, id, columns } = options;
  const found = await formatByFirstLine(source, file);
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
  try {
    for await (const lines of linesOfSource(source, file)) {
      const first = lines.find((line) => line.trim() !== '')?.trim();
      if (first === undefined) continue;
      if (isLineOfExport(first)) return 'jsonl';
      if (/^[[{]/.test(first)) refuseOtherJson(first);
      break;
    }
    return 'edges';
  } catch (error) {
    throw inFile(file, error);
  }
}
