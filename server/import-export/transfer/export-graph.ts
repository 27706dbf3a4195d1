import type { EntityOutline } from '#server/declarations/graph-outline.ts';
import { builtInName } from '#server/declarations/later-files.ts';
import { jsonLines, type ExportForm, GraphStage } from './export-stage.ts';
import { hasToken, rightsAdvice } from '#server/client/command-token.ts';
import { storedTypeOf, type DeclaredSchema } from '#server/import-export/seed/declared-entities.ts';
import { UsageError } from '#server/config/usage-error.ts';
import { filePathsIn } from '#server/modules/files/exported-files.ts';
import { degradedIn, healthAt } from '#server/client/node-health.ts';
import { ExportReader } from './export-reader.ts';
import type { ImportOptions } from './import-source.ts';
import { type EntityLine } from './graph-file.ts';

export type ExportSummary = Awaited<ReturnType<typeof exportWith>>;

const healthMsMax = 3_000;

/**
 * Writes the whole graph into a file or a pipe (`-`: the standard output), page by page. Each page shows the graph at a single log index,
 * never a lower one than the page before. The first page includes everything that was acknowledged before.
 *
 * The API cannot read earlier states. So the file contains some of the changes that are committed during the export and not others, and an
 * association that gets another time during the export may be missing. `isOneMoment` is true if nothing was committed in that time, so that
 * the file does not have these gaps. An association is one line, and both its ends are in the file, so it is never half there.
 */
export function exportGraph(options: ImportOptions): Promise<ExportSummary> {
  return exportWith(options, ({ outline }) => ({ outline, form: jsonLines }));
}

/** `choose` is called once the types of the graph are known. It selects those to export, and the form. */
export async function exportWith(
  { file, urls, onProgress }: ImportOptions,
  choose: (reader: Pick<ExportReader, 'outline' | 'types'>) => {
    readonly outline: readonly EntityOutline[];
    readonly form: ExportForm;
  },
) {
  const reader = new ExportReader(urls);
  const stage = await GraphStage.open(file);
  try {
    const { cluster, declared } = await reader.begin();
    // Commits up to this one are in the file; commits after `lastIndex` are not.
    const firstIndex = String(reader.index);
    const { outline, form } = choose(reader);
    const ofRights = checkRights(declared, outline);
    stage.form = form;
    for (const entity of outline) await exportType(entity, { reader, stage, onProgress });
    const { digest } = declared;
    const undeclared = reader.undeclaredAssociations;
    const ofSchema = digest === null ? {} : { schema: digest, ...(undeclared.length > 0 && { undeclared }) };
    const counts = await stage.finish({ cluster, index: firstIndex, ...ofSchema });
    const lastIndex = String(reader.index);
    const isOneMoment = firstIndex === lastIndex;
    // What the nodes report, such as stored types that their schema lacks: an import of the file needs their declarations.
    const healths = await Promise.all(urls.map((url) => healthAt(url, healthMsMax)));
    const { missingPictures } = reader;
    const attention = [...ofRights, ...new Set(healths.flatMap(degradedIn))];
    return {
      file,
      cluster,
      entities: stage.entityCount,
      ...counts,
      firstIndex,
      lastIndex,
      isOneMoment,
      attention,
      missingPictures,
    };
  } catch (error) {
    if (!isOfDisk(error)) throw error;
    throw new UsageError(`${file} cannot be written: ${error.message}. An older export of that name was not changed.`);
  } finally {
    await stage.close();
  }
}

/**
 * Says so if rules may keep something out of the file. Whoever gives a token has chosen whose view is exported. A command without one is a visitor
 * by accident, so it fails before it can replace a whole export by a part.
 */
function checkRights(declared: DeclaredSchema, outline: readonly EntityOutline[]): readonly string[] {
  const needed = declared.entityTypes.filter((each) =>
    outline.some(({ type }) => type === storedTypeOf(each) || type === each.type),
  );
  const hidden = needed.flatMap(({ type, mayReadAll }) => (mayReadAll ? [] : type)).join(', ');
  // Under rules, only operators may set `createdAt`.
  if (hidden === '') return declared.hidesUndeclared && !declared.maySetCreatedAt ? [withoutUndeclared] : [];
  if (hasToken())
    return [`The file lacks what rules hide from this token, of ${hidden}. The role operate reads everything.`];
  throw new UsageError(`Nothing was exported, since rules hide data of ${hidden} from visitors: ${rightsAdvice}.`);
}

const withoutUndeclared =
  'The file has no undeclared properties: in an app with rules, only the role operate reads them.';

/** Whether the disk failed; usually it is full. EPIPE does not count: the reader of the pipe closed it, which is not an error. */
function isOfDisk(error: unknown): error is Error {
  if (!(error instanceof Error) || !('code' in error) || error.code === 'EPIPE') return false;
  return 'syscall' in error || error.code === 'ERR_SQLITE_ERROR';
}

interface Export {
  readonly reader: ExportReader;
  readonly stage: GraphStage;
  readonly onProgress: ImportOptions['onProgress'];
}

async function exportType(entity: EntityOutline, { reader, stage, onProgress }: Export): Promise<void> {
  let done = 0;
  for await (const { items, totalCount } of reader.entities(entity.type)) {
    const kept = items.filter((item) => !isScheduledJob(item));
    stage.addEntities(
      kept.map(({ id, type, properties, createdAt }) => ({ kind: 'entity', id, type, properties, createdAt })),
    );
    if (stage.form.holdsFiles)
      for (const address of filePathsIn(JSON.stringify(items)))
        if (!stage.hasFile(address)) await stage.addFile(address, (take) => reader.file(address, take));
    const lists = items.flatMap(({ id }) => entity.associations.map((each) => ({ ...each, from: id, after: null })));
    for await (const lines of reader.associations(lists)) stage.addAssociations(lines);
    done += items.length;
    onProgress({ stage: items[0]?.type ?? entity.type, done, total: Math.max(totalCount ?? 0, done) });
  }
}

/**
 * Each cluster makes these jobs itself, from the `schedule` of its functions. An import of them would be a CONFLICT even in an empty one. The job of a
 * migration holds ids, which mean other entities there.
 */
function isScheduledJob({ type, properties }: Pick<EntityLine, 'type' | 'properties'>): boolean {
  const { function: name, schedule, times } = properties;
  const isOfCluster = typeof times === 'string' || (typeof name === 'string' && name.startsWith('migration '));
  return builtInName(type) === 'Job' && isOfCluster && schedule !== undefined && schedule === name;
}
