import { readTextFile } from '#server/import-export/text/read-text-file.ts';
import { parseLocatedJson } from '#server/import-export/seed/located-json.ts';
import { SeedError } from '#server/import-export/seed/seed-forms.ts';
import { sendLines, type LineOperation } from '#server/import-export/seed/send-lines.ts';
import { writeSeed, type SeedSummary } from '#server/import-export/seed/write-seed.ts';
import { UsageError } from '#server/config/usage-error.ts';
import { asFile } from './import-source.ts';
import { keyOfContent, openTarget } from './import-batches.ts';

export interface SeedOptions {
  readonly file: string;
  readonly urls: readonly string[];
  readonly type?: string;
}

/** Writes the entities of a file that the graph lacks, and gives the others the values of the file. */
export async function seedGraph({ file, urls, type }: SeedOptions): Promise<SeedSummary> {
  const { path, remove } = await asFile(file);
  try {
    const json = parseLocatedJson(file, readTextFile(path));
    const target = await openTarget(urls);
    const [client] = target.clients;
    // The entities may have been deleted since an earlier run, so the key is new for each run.
    // Equal entities may fill several batches, so these are numbered.
    let count = 0;
    const keyOf = (sent: readonly LineOperation[]): string => `${keyOfContent(sent)}:${target.startIndex}:${count++}`;
    const sending = { file, target, onRefused: null };
    return await writeSeed({
      ...json,
      file,
      type,
      client,
      marks: target.marks,
      send: (batch) => sendLines(client, { ...batch, keyOf }, sending),
    });
  } catch (error) {
    throw error instanceof SeedError ? new UsageError(error.message) : error;
  } finally {
    remove();
  }
}
