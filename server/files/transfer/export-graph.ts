import { open, rm } from 'node:fs/promises';
import { createInterface } from 'node:readline';
import { promisify } from 'node:util';
import { gzip } from 'node:zlib';
import Papa from 'papaparse';
import type { EntityOutline } from '#server/declarations/graph-outline.ts';
import { builtInName } from '#server/declarations/later-files.ts';
import { allAssociations, type ListPlace } from './graph-pages.ts';
import { formulaStart } from '#server/files/formats/column.ts';
import { hasToken, rightsAdvice } from '#server/client/command-token.ts';
import { UsageError } from '#server/config/usage-error.ts';
import { attachments } from '#server/modules/all-modules.ts';
import { degradedIn, healthAt } from '#server/client/node-health.ts';
import { ExportReader, storedTypeOf, unknownRights } from './export-reader.ts';
import type { ImportOptions } from './import-source.ts';
import { readLine, writeLine, graphFileVersion, type AssociationLine, type EntityLine } from './graph-file.ts';
import { DiskMap } from './disk-map.ts';
import { cannotWrite, openPlace, type ExportPlace } from './export-place.ts';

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
async function exportWith(
  { file, urls, onProgress }: ImportOptions,
  choose: (reader: Pick<ExportReader, 'outline' | 'types'>) => {
    readonly outline: readonly EntityOutline[];
    readonly form: ExportForm;
  },
) {
  const reader = new ExportReader(urls);
  const stage = await GraphStage.open(file);
  try {
    const { cluster } = await reader.begin();
    // Commits up to this one are in the file; commits after `lastIndex` are not.
    const firstIndex = String(reader.index);
    const { outline, form } = choose(reader);
    const ofRights = await checkRights(reader, outline);
    stage.form = form;
    for (const entity of outline) await exportType(entity, { reader, stage, onProgress });
    const counts = await stage.finish({ cluster, index: firstIndex });
    const lastIndex = String(reader.index);
    const isOneMoment = firstIndex === lastIndex;
    // What the nodes report, such as stored types that their schema lacks: an import of the file needs their declarations.
    const healths = await Promise.all(urls.map((url) => healthAt(url, healthMsMax)));
    const attention = [...ofRights, ...new Set(healths.flatMap(degradedIn))];
    return { file, cluster, entities: stage.entityCount, ...counts, firstIndex, lastIndex, isOneMoment, attention };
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
async function checkRights(reader: ExportReader, outline: readonly EntityOutline[]): Promise<readonly string[]> {
  const guarded = await reader.guardedTypes();
  if (guarded === null) return [unknownRights];
  const needed = reader.types.filter((each) =>
    outline.some(({ type }) => type === storedTypeOf(each) || type === each.type),
  );
  const hidden = guarded.filter((name) => needed.some(({ type }) => type === name)).join(', ');
  if (hidden === '') return [];
  if (hasToken())
    return [`The file lacks what rules hide from this token, of ${hidden}. The role operate reads everything.`];
  throw new UsageError(`Nothing was exported, since rules hide data of ${hidden} from visitors: ${rightsAdvice}.`);
}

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
  let after: string | null = null;
  do {
    const { items, next, totalCount } = await reader.entities(entity.type, after);
    const kept = items.filter((item) => !isScheduledJob(item));
    stage.addEntities(kept.map(({ id, type, properties }) => ({ kind: 'entity', id, type, properties })));
    if (stage.form.holdsAttachments)
      for (const address of attachments.addressesIn(JSON.stringify(items)))
        if (!stage.hasAttachment(address)) stage.addAttachment(address, await reader.attachment(address));
    const lists = items.flatMap(({ id }) => entity.associations.map((each) => ({ ...each, from: id, after: null })));
    await exportLists(lists, reader, stage);
    done += items.length;
    onProgress({ stage: items[0]?.type ?? entity.type, done, total: Math.max(totalCount ?? 0, done) });
    after = next;
  } while (after !== null);
}

/** Each cluster makes these jobs itself, from the `schedule` of its functions. An import of them would be a CONFLICT even in an empty one. */
function isScheduledJob({ type, properties }: Pick<EntityLine, 'type' | 'properties'>): boolean {
  const { function: name, schedule, times } = properties;
  return builtInName(type) === 'Job' && typeof times === 'string' && schedule !== undefined && schedule === name;
}

async function exportLists(places: readonly ListPlace[], reader: ExportReader, stage: GraphStage): Promise<void> {
  for await (const { of, associations } of allAssociations(reader, places)) {
    const { from } = of;
    const type = reader.associationName(of.type);
    const lines = associations.map(({ node, time, properties }) => ({ from, type, to: node.id, time, properties }));
    await stage.addAssociations(lines.map((line) => ({ kind: 'association', ...line })));
  }
}

export interface TableExportOptions extends ImportOptions {
  readonly type?: string | undefined;
  /** The type of the associations that the table has. Default: friendships. */
  readonly edge?: string | undefined;
}

/** Writes the entities or the associations of one type as CSV. */
export async function exportTable(options: TableExportOptions): Promise<ExportSummary> {
  const { type, edge = 'friend' } = options;
  return await exportWith(options, ({ types }) => {
    if (type !== undefined) {
      const wanted = types.find((each) => each.type === type);
      if (wanted === undefined)
        throw new UsageError(`There is no entity type ${type}. ${known(types.map((each) => each.type))}`);
      return { outline: [{ type, associations: [] }], form: csvForm('entities', new Map([[type, wanted.key]])) };
    }
    const owners = types.filter(({ associations }) => associations.some((each) => each.type === edge));
    const association = owners[0]?.associations.find((each) => each.type === edge);
    if (association === undefined)
      throw new UsageError(
        `There is no association type ${edge}. ${known(types.flatMap(({ associations }) => associations.map((each) => each.type)))}`,
      );
    const associations = [{ type: edge, isSymmetric: association.inverse === edge }];
    // The entities at the other end are read for their names.
    const targets = types.filter((each) => association.to.includes(each.type) && !owners.includes(each));
    const ends = [
      ...targets.map((each) => ({ type: each.type, associations: [] })),
      ...owners.map((each) => ({ type: each.type, associations })),
    ];
    return { outline: ends, form: csvForm('associations', new Map(types.map((each) => [each.type, each.key]))) };
  });
}

function known(types: readonly string[]): string {
  return `The nodes declare ${[...new Set(types)].join(', ') || 'none'}.`;
}

/** Without this mark, spreadsheets assume another encoding, which garbles names. */
const byteOrderMark = '\uFEFF';

/**
 * Writes one table: the entities of a type, or the associations of a type. Importing the table restores them. `keys`: for each entity type,
 * the property that names its entities. Null: they are named by their ids.
 */
function csvForm(holds: 'entities' | 'associations', keys: ReadonlyMap<string, string | null>): ExportForm {
  const titles = new Set<string>();
  const cellsOf = (properties: EntityLine['properties']): readonly unknown[] =>
    [...titles].map((name) => {
      const value = properties[name];
      return typeof value === 'object' && value !== null ? JSON.stringify(value) : value;
    });
  const nameOf = ({ id, type, properties }: EntityLine): string => {
    const key = keys.get(type) ?? null;
    if (holds === 'entities') for (const name of Object.keys(properties)) if (name !== key) titles.add(name);
    const name = key === null ? null : properties[key];
    return typeof name === 'string' ? name : id;
  };
  return {
    holdsAttachments: false,
    nameOf,
    noteAssociation: ({ properties }) => {
      for (const name of Object.keys(properties)) titles.add(name);
    },
    begin: () => {
      const first = holds === 'entities' ? [[...keys.values()][0] ?? 'id'] : ['from', 'to', 'time'];
      return `${byteOrderMark}${rows([[...first, ...titles]])}`;
    },
    entities: (text) => {
      const lines = holds === 'entities' ? text.trimEnd().split('\n') : [];
      const entities = lines.map((line) => readLine(line)).filter((line) => line.kind === 'entity');
      return rows(entities.map((line) => [nameOf(line), ...cellsOf(line.properties)]));
    },
    association: ({ time, properties }, { from, to }) => rows([[from, to, time, ...cellsOf(properties)]]),
    end: () => '',
  };
}

/** Texts that a spreadsheet would take for a formula get an apostrophe before them, which an import removes again. */
function rows(cells: readonly (readonly unknown[])[]): string {
  if (cells.length === 0) return '';
  return `${Papa.unparse(cells as unknown[][], { escapeFormulae: formulaStart, newline: '\n' })}\n`;
}

const linesPerWrite = 1_000;
const compressed = promisify<string, Buffer>(gzip);

/**
 * Holds what an export has read so far, in temporary files. The target is not touched before everything is there. Entities arrive newest
 * first and are written oldest first, so that an import creates them in their original order.
 */
export class GraphStage {
  readonly #file: string;
  readonly #place: ExportPlace;
  readonly #parts: Parts;
  #pageCount = 0;
  entityCount = 0;
  form: ExportForm = jsonLines;

  private constructor(file: string, place: ExportPlace, parts: Parts) {
    this.#file = file;
    this.#place = place;
    this.#parts = parts;
  }

  /** Rejects with UsageError if nothing can be written. */
  static async open(file: string): Promise<GraphStage> {
    try {
      const place = await openPlace(file);
      const parts = await openParts(place.parts, file).catch(async (error: unknown) => {
        await place.close();
        throw error;
      });
      return new GraphStage(file, place, parts);
    } catch (error) {
      throw cannotWrite(file, error);
    }
  }

  /** Adds one page of entities, newest first. */
  addEntities(lines: readonly EntityLine[]): void {
    if (lines.length === 0) return;
    const { entities } = this.#parts;
    entities.atomically(() => {
      entities.set(`page ${this.#pageCount}`, lines.toReversed().map(writeLine).join(''));
      for (const line of lines) entities.set(line.id, this.form.nameOf(line));
    });
    this.#pageCount += 1;
    this.entityCount += lines.length;
  }

  hasAttachment(address: string): boolean {
    return this.#parts.entities.get(address) !== null;
  }

  /** `data`: the file in base64. Null: the attachment was removed after its entity was read, which has changed since. */
  addAttachment(address: string, data: string | null): void {
    this.#parts.entities.set(address, data ?? '');
  }

  async addAssociations(lines: readonly AssociationLine[]): Promise<void> {
    for (const line of lines) this.form.noteAssociation(line);
    if (lines.length > 0) await this.#parts.associations.appendFile(lines.map(writeLine).join(''));
  }

  /** Writes the result, oldest entities first. */
  async finish(of: { readonly cluster: string; readonly index: string }) {
    await this.#append(this.form.begin(of));
    for (let page = this.#pageCount - 1; page >= 0; page -= 1)
      await this.#appendEntities(this.#parts.entities.get(`page ${page}`) ?? '');
    const counts = await this.#finishAssociations();
    const { entityCount: entities } = this;
    await this.#append(this.form.end({ entities, associations: counts.associations }));
    await this.#place.finish();
    return counts;
  }

  async close(): Promise<void> {
    await this.#parts.associations.close();
    await rm(`${this.#place.parts}-associations`, { force: true });
    await this.#place.close();
    // The map goes last: it is the lock, and another export may begin once it is gone.
    this.#parts.entities.remove();
  }

  /** Adds the attachments to the first line that refers to them. Such a line is written alone, since it may have a few megabytes. */
  async #appendEntities(page: string): Promise<void> {
    if (!this.form.holdsAttachments || attachments.addressesIn(page).size === 0)
      return this.#append(this.form.entities(page));
    let lines = '';
    for (const text of page.split('\n').filter((each) => each !== '')) {
      const line = readLine(text);
      const files = line.kind === 'entity' ? this.#takeAttachments(line) : [];
      if (files.length === 0) lines += `${text}\n`;
      else {
        await this.#append(
          `${lines}${writeLine({ ...line, [attachments.member]: Object.fromEntries(files) } as EntityLine)}`,
        );
        lines = '';
      }
    }
    await this.#append(lines);
  }

  /** The attachments that no line before this one has. */
  #takeAttachments({ properties }: EntityLine): readonly (readonly [address: string, data: string])[] {
    const { entities } = this.#parts;
    return [...attachments.addressesIn(JSON.stringify(properties))].flatMap((address) => {
      const data = entities.get(address) ?? '';
      if (data !== '') entities.set(address, '');
      return data === '' ? [] : [[address, data] as const];
    });
  }

  /** Compresses the content if the name ends in `.gz`. Pieces of gzip in a row are valid gzip, which an import can read. */
  async #append(content: string): Promise<void> {
    if (content.length === 0) return;
    await this.#place.write(this.#file.endsWith('.gz') ? await compressed(content) : content);
  }

  /** Writes the associations whose target is in the file. Their source is there too, since they were read from its lists. */
  async #finishAssociations(): Promise<{ readonly associations: number; readonly leftOut: number }> {
    let associations = 0;
    // To entities that were created while the export ran, and so are not in the file.
    let leftOut = 0;
    let lines: string[] = [];
    const flush = async (): Promise<void> => {
      if (lines.length > 0) await this.#append(lines.join(''));
      lines = [];
    };
    for await (const text of createInterface({
      input: this.#parts.associations.createReadStream({ start: 0, autoClose: false }),
    })) {
      const line = readLine(text);
      const to = line.kind === 'association' ? this.#parts.entities.get(line.to) : null;
      if (line.kind !== 'association' || to === null) {
        leftOut += 1;
        continue;
      }
      associations += 1;
      lines.push(this.form.association(line, { text, from: this.#parts.entities.get(line.from) ?? '', to }));
      if (lines.length === linesPerWrite) await flush();
    }
    await flush();
    return { associations, leftOut };
  }
}

type Parts = Awaited<ReturnType<typeof openParts>>;

/** Opens the map first: its lock keeps a second export out. Files that a killed export left behind are overwritten. */
async function openParts(parts: string, file: string) {
  const entities = new DiskMap(`${parts}-ids`, `Another export to ${file} is running: wait until it has ended.`);
  try {
    entities.clear();
    // The map has the pages of entities by number, and the names of the entities by id.
    return { entities, associations: await open(`${parts}-associations`, 'w+', 0o600) };
  } catch (error) {
    entities.remove();
    throw error;
  }
}

/** How an export writes what it has read. All lines are noted before the first is written. */
export interface ExportForm {
  /** Whether attachments are in the lines of entities. */
  readonly holdsAttachments: boolean;
  /** The name of an entity in the lines of its associations. It is kept until these are written. */
  nameOf(line: EntityLine): string;
  noteAssociation(line: AssociationLine): void;
  begin(of: { readonly cluster: string; readonly index: string }): string;
  /** `text`: lines of JSON, one for each entity. */
  entities(text: string): string;
  /** `text`: the line as JSON. `from` and `to`: the names of the ends. */
  association(line: AssociationLine, of: { readonly text: string; readonly from: string; readonly to: string }): string;
  end(counts: { readonly entities: number; readonly associations: number }): string;
}

export const jsonLines: ExportForm = {
  holdsAttachments: true,
  nameOf: () => '',
  noteAssociation: () => {},
  begin: (of) => writeLine({ kind: 'graph', version: graphFileVersion, ...of }),
  entities: (text) => text,
  association: (_, { text }) => `${text}\n`,
  end: (counts) => writeLine({ kind: 'end', ...counts }),
};
