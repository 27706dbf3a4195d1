import {
  type ExportedGraphSummary,
  type FileImportOptions,
  type ForeignGraphSummary,
  importFile,
} from '#server/import-export/transfer/import-file.ts';

/** Imports a list of edges. */
export async function importEdges(options: FileImportOptions): Promise<ForeignGraphSummary> {
  const { format, summary } = await importFile(options);
  if (format !== 'edges') throw new Error(`${options.file} is an export`);
  return summary;
}

/** Imports a graph that `export` wrote. */
export async function importGraph(options: FileImportOptions): Promise<ExportedGraphSummary> {
  const { format, summary } = await importFile({ ...options, format: 'jsonl' });
  if (format !== 'jsonl') throw new Error(`${options.file} is no export`);
  return summary;
}
