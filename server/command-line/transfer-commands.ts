import { constants } from 'node:os';
import { InvalidArgumentError, Option, type Command } from 'commander';
import type { DryRun } from '#server/import-export/transfer/import-records.ts';
import { withCluster, type ClusterFlags } from './cluster-access.ts';
import { UsageError } from '#server/config/usage-error.ts';
import type { ExportSummary } from '#server/import-export/transfer/export-graph.ts';
import type { ImportOptions } from '#server/import-export/transfer/import-source.ts';
import type { SeedOptions } from '#server/import-export/transfer/seed-graph.ts';
import type {
  ExportedGraphSummary,
  FileFormat,
  FileImportOptions,
  ForeignGraphSummary,
} from '#server/import-export/transfer/import-file.ts';

interface ImportFlags
  extends ClusterFlags, Omit<FileImportOptions, 'file' | 'urls' | 'onProgress' | 'onNotice' | 'format'> {
  readonly format?: FileFormat | 'seed';
  readonly dryRun: boolean;
}

interface ExportFlags extends ClusterFlags {
  readonly format?: 'jsonl' | 'csv';
  readonly type?: string;
  readonly edge?: string;
}

export function addTransferCommands(program: Command): void {
  withCluster(program.command('import'))
    .argument('<file>', 'a graph as a text file, also compressed; - for the standard input')
    .description('import a graph from a file; run it again to continue after an interruption')
    .addOption(
      new Option(
        '--format <format>',
        'a list of edges, what `export` wrote (default: the file tells), or a seed',
      ).choices(['edges', 'jsonl', 'seed']),
    )
    .option('--from <column>', 'the column with the beginning of an edge: its name or number')
    .option('--to <column>', 'the column with the end of an edge')
    .option('--id <column>', 'the column that names the entities, in a table of people or other entities')
    .option(
      '--columns <names>',
      'what the columns are: from, to, time, id, names of properties, - to leave one out',
      names,
    )
    .option('--type <type>', 'the declared type of the entities (default: User)')
    .option('--edge <type>', 'the field or the type of the associations (default: friend)')
    .option('--dry-run', 'read the file, say what would be imported, and import nothing', false)
    .option('--skip-errors', 'leave out lines that cannot be imported, and write them to a file', false)
    .option('--allow-exposure', 'write entities before the associations by which rules hide them', false)
    .option('--allow-incomplete', 'create entities without their required associations, which a later file has', false)
    .action(importCommand);
  withCluster(program.command('seed'), { isAboutFolder: true })
    .argument('<file>', 'the entities as JSON, by type, also compressed; - for the standard input')
    .description('write the entities of a file, with their associations, unless the graph has them already')
    .option('--type <type>', 'the type of the entities, if the file is a plain list of them')
    .option('--allow-exposure', 'write entities before the associations by which rules hide them', false)
    .action(seedCommand);
  withCluster(program.command('export'))
    .argument('<file>', 'the file; compressed if it ends in .gz; - for standard output')
    .description('export the whole graph as lines of JSON, or one table of it as CSV, for `import`')
    .addOption(
      new Option('--format <format>', 'default: csv for a name with .csv, else jsonl').choices(['jsonl', 'csv']),
    )
    .option('--type <type>', 'CSV: the entities of this type, such as User')
    .option('--edge <type>', 'CSV: the associations of this field or type (default: friend)')
    .action(exportCommand);
}

async function seedCommand(file: string, flags: ClusterFlags & Omit<SeedOptions, 'file'>): Promise<void> {
  const { seedGraph } = await import('#server/import-export/transfer/seed-graph.ts');
  exitAtSignals();
  const summary = await seedGraph({ ...flags, file });
  const { created, present, leftOut, timesLeftOut, doubts, commitIndex } = summary;
  for (const doubt of doubts) process.stderr.write(`${file}, ${doubt}\n`);
  const counted = leftOut.map((name, nth) => `${name} (${timesLeftOut[nth]})`).join(', ');
  const left =
    counted &&
    `Left out, because they are comments, the cluster sets them, the file has another value, or no field or entity fits: ${counted}\n`;
  const text = `${file}: ${created} entities ${flags.dryRun ? 'would be ' : ''}created, ${present} were there already; last commit ${commitIndex}\n${left}`;
  process.stdout.write(flags.json ? `${JSON.stringify(summary)}\n` : text);
}

function names(text: string): readonly string[] {
  const found = text.split(',').map((name) => name.trim());
  if (found.includes(''))
    throw new InvalidArgumentError('Name every column, such as from,to,weight; - leaves one out.');
  return found;
}

async function importCommand(file: string, { format: given, ...flags }: ImportFlags): Promise<void> {
  if (given === 'seed') {
    const { edge, from, to, id, columns, skipErrors, allowIncomplete } = flags;
    if ([edge, from, to, id, columns, skipErrors, allowIncomplete].some(Boolean))
      throw new UsageError('A seed takes only --type, --dry-run and --allow-exposure.');
    return seedCommand(file, flags);
  }
  const { json, dryRun } = flags;
  const { importFile, tryImport } = await import('#server/import-export/transfer/import-file.ts');
  const print = (summary: object, text: string): void =>
    void process.stdout.write(json ? `${JSON.stringify(summary)}\n` : text);
  const onNotice = (text: string): void => void process.stderr.write(`${text}\n`);
  const options = { ...flags, ...(given && { format: given }), file, onNotice };
  if (dryRun) {
    const found = await withBar(json, (onProgress) => tryImport({ ...options, onProgress }));
    return print(found, describeDryRun(file, found));
  }
  const { format, summary } = await withBar(json, (onProgress) => importFile({ ...options, onProgress }));
  const hasRefusedFiles = format === 'jsonl' && summary.filesLeftOut.some(({ refusal }) => refusal !== null);
  if (hasRefusedFiles && flags.skipErrors !== true) process.exitCode = 1;
  print(summary, format === 'jsonl' ? describeGraphImport(summary) : describeImport(summary, flags));
}

async function exportCommand(file: string, { urls, json, format, type, edge }: ExportFlags): Promise<void> {
  const isTable = (format ?? (/\.csv(\.gz)?$/i.test(file) ? 'csv' : 'jsonl')) === 'csv';
  if (!isTable && (type !== undefined || edge !== undefined))
    throw new UsageError('--type and --edge choose a table: name a .csv file, or add --format csv.');
  if (type !== undefined && edge !== undefined)
    throw new UsageError('A CSV file has one table: give either --type or --edge.');
  const { isStandardOutput } = await import('#server/import-export/transfer/export-target.ts');
  const output = (await isStandardOutput(file)) ? process.stderr : process.stdout;
  const { exportGraph } = await import('#server/import-export/transfer/export-graph.ts');
  const { exportTable } = await import('#server/import-export/transfer/export-table.ts');
  const write = isTable ? exportTable : exportGraph;
  const summary = await withBar(json, (onProgress) => write({ file, urls, onProgress, type, edge }));
  const held = isTable ? (type ?? edge ?? 'friend') : null;
  output.write(json ? `${JSON.stringify(summary)}\n` : describeExport(summary, held));
  reportMissingFiles(summary.missingPictures);
}

function reportMissingFiles(pictures: readonly string[]): void {
  if (pictures.length === 0) return;
  const named = `${pictures.slice(0, 10).join(', ')}${pictures.length > 10 ? ', and more that --json lists' : ''}`;
  process.stderr.write(
    `Attention: the files of large pictures are missing (${pictures.length}): ${named}\n` +
      'An import brings their entities with the paths alone.\n',
  );
  process.exitCode = 1;
}

/** Shows a progress bar while `act` runs, unless stderr is not a terminal or the summary is JSON. */
async function withBar<Result>(
  isJson: boolean,
  act: (onProgress: ImportOptions['onProgress']) => Promise<Result>,
): Promise<Result> {
  const { SingleBar } = await import('cli-progress');
  const bar = new SingleBar({
    format: '{bar} {percentage}% | {stage} {value}/{total} | {eta_formatted}',
    stream: process.stderr,
    hideCursor: true,
  });
  const restoreTerminal = (): void => bar.stop();
  process.once('exit', restoreTerminal);
  exitAtSignals();
  let shown = '';
  try {
    return await act(({ stage, done, total }) => {
      if (isJson || !process.stderr.isTTY) return;
      if (stage !== shown) bar.start(total, done, { stage });
      shown = stage;
      bar.setTotal(total);
      bar.update(done, { stage });
    });
  } finally {
    process.off('exit', restoreTerminal);
    bar.stop();
  }
}

/**
 * Signals end the process at once. The listeners of `exit` then show the cursor again and remove the temporary files of a pipe. Ctrl-C may
 * arrive several times, since npm passes it on: a second signal must not cut them short.
 */
export function exitAtSignals(): void {
  for (const signal of ['SIGHUP', 'SIGINT', 'SIGTERM'] as const)
    process.on(signal, () => process.exit(128 + constants.signals[signal]));
}

/** `table`: the type of which the file has a table. */
function describeExport(summary: ExportSummary, table: string | null): string {
  const { file, entities, associations, leftOut, firstIndex, lastIndex, isOneMoment } = summary;
  const moment = isOneMoment
    ? `The graph as it was at commit ${firstIndex}.\n`
    : `It contains everything up to commit ${firstIndex}, and some of the changes between there and ${lastIndex}.\n`;
  const left = leftOut > 0 ? `, without ${leftOut} to entities that were created during the export` : '';
  const attention = summary.attention.map((text) => `Attention: ${text}\n`).join('');
  const held = associations === 0 && table !== null ? `${entities} rows` : `${associations} rows`;
  const content = table === null ? `${entities} entities, ${associations} associations` : `${table}, ${held}`;
  return `${file}: ${content}${left}\n${moment}${attention}`;
}

function describeDryRun(file: string, found: DryRun): string {
  const { format, entities, associations, doubts, first, unread, linesLeftOut } = found;
  const lines = [
    `${file}: ${format}`,
    ...doubts,
    `would import ${entities} entities and ${associations} associations${describeLines(found)}`,
    ...first.map((line) => `  ${line}`),
    ...(linesLeftOut > 0 ? [`${linesLeftOut} lines would be left out`, ...unread.map((line) => `  ${line}`)] : []),
  ];
  return `${lines.join('\n')}\n`;
}

function describeGraphImport(summary: ExportedGraphSummary): string {
  const { entities, associations, linesDoneBefore, linesReplayed, commitIndex } = summary;
  return (
    `${entities} entities, ${associations} associations` +
    `${linesDoneBefore > 0 ? `, ${linesDoneBefore} lines had been imported before` : ''}${describeReplayed(linesReplayed)}; last commit ${commitIndex}\n` +
    describeLeftOut(summary) +
    `acknowledged after ${summary.acknowledgedSeconds.toFixed(2)} s, materialized after ${summary.materializedSeconds.toFixed(2)} s\n`
  );
}

function describeImport(summary: ForeignGraphSummary, { type, edge }: Pick<ImportFlags, 'type' | 'edge'>): string {
  const { people, peopleCreated, peopleChanged, friendships, friendshipsReplayed, linesDoneBefore } = summary;
  const changed = peopleChanged > 0 ? `, ${peopleChanged} changed` : '';
  const edges = edge ?? (type === undefined || type === 'User' ? 'friendships' : 'associations');
  const rate = (perSecond: number): string => (friendships === 0 ? '' : `: ${Math.round(perSecond)} ${edges}/s`);
  return (
    `${people} ${type ?? (edge === undefined ? 'people' : 'entities')} (${peopleCreated} new${changed}), ` +
    `${friendships} ${edges}${describeReplayed(friendshipsReplayed)}` +
    (linesDoneBefore > 0 ? `, ${linesDoneBefore} lines had been imported before` : '') +
    `${describeLines(summary)}; last commit ${summary.commitIndex}\n` +
    describeLeftOut(summary) +
    `acknowledged after ${summary.acknowledgedSeconds.toFixed(2)} s${rate(summary.friendshipsPerSecondAcknowledged)}\n` +
    `materialized after ${summary.materializedSeconds.toFixed(2)} s${rate(summary.friendshipsPerSecondMaterialized)}\n`
  );
}

function describeLines(of: Pick<ForeignGraphSummary, 'repeatedLines' | 'linesToOneself'>): string {
  const repeated = of.repeatedLines > 0 ? `, ${of.repeatedLines} repeated lines` : '';
  return `${repeated}${of.linesToOneself > 0 ? `, ${of.linesToOneself} lines from somebody to themselves left out` : ''}`;
}

function describeLeftOut({ linesLeftOut, leftOutFile }: ExportedGraphSummary | ForeignGraphSummary): string {
  if (linesLeftOut === 0) return '';
  return `${linesLeftOut} ${linesLeftOut === 1 ? 'line was' : 'lines were'} left out, and written to ${leftOutFile} with the cause\n`;
}

function describeReplayed(count: number): string {
  return count > 0 ? `, ${count} of them had been imported before` : '';
}
