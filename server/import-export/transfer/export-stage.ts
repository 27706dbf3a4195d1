import { open, rm } from 'node:fs/promises';
import { createInterface } from 'node:readline';
import { promisify } from 'node:util';
import { gzip } from 'node:zlib';
import { filePathsIn, type TakeParts } from '#server/modules/files/exported-files.ts';
import { pictureBytesMax } from '#server/modules/files/stored-files.ts';
import { inParts, partBytes } from '#server/modules/files/in-parts.ts';
import {
  readLine,
  writeLine,
  graphFileVersion,
  type AssociationLine,
  type EntityLine,
  type GraphOrigin,
} from './graph-file.ts';
import { DiskMap } from './disk-map.ts';
import { cannotWrite, openExportTarget, type ExportTarget } from './export-target.ts';

const linesPerWrite = 1_000;
const compressed = promisify<string, Buffer>(gzip);

/**
 * Holds what an export has read so far, in temporary files. The target is not touched before everything is there. Entities arrive newest
 * first and are written oldest first, so that an import creates them in their original order.
 */
export class GraphStage {
  readonly #file: string;
  readonly #target: ExportTarget;
  readonly #parts: Parts;
  #pageCount = 0;
  entityCount = 0;
  form: ExportForm = jsonLines;

  private constructor(file: string, target: ExportTarget, parts: Parts) {
    this.#file = file;
    this.#target = target;
    this.#parts = parts;
  }

  /** Rejects with UsageError if nothing can be written. */
  static async open(file: string): Promise<GraphStage> {
    try {
      const target = await openExportTarget(file);
      const parts = await openParts(target.parts, file).catch(async (error: unknown) => {
        await target.close();
        throw error;
      });
      return new GraphStage(file, target, parts);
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

  hasFile(address: string): boolean {
    return this.#parts.entities.get(address) !== null;
  }

  /** Keeps the lines of a picture or a file, and their number under its path. It has none if it is missing, or was removed after its entity was read. */
  async addFile(address: string, download: (take: TakeParts) => Promise<'found' | 'taken-down' | null>): Promise<void> {
    const { entities } = this.#parts;
    let count = 0;
    const add = (line: Parameters<typeof writeLine>[0]): void => entities.set(`${address} ${count++}`, writeLine(line));
    const outcome = await download(async (parts, file) => {
      count = 0;
      // A picture has one line, whatever its size.
      for await (const part of inParts(parts, file === null ? Infinity : partBytes)) {
        const data = part.toString('base64');
        add(file === null ? { kind: 'picture', address, data } : { kind: 'file', address, ...file, part: count, data });
      }
    });
    if (outcome !== 'found') count = 0;
    if (outcome === 'taken-down') add({ kind: 'taken-down', address });
    entities.set(address, String(count));
  }

  async addAssociations(lines: readonly AssociationLine[]): Promise<void> {
    for (const line of lines) this.form.noteAssociation(line);
    if (lines.length > 0) await this.#parts.associations.appendFile(lines.map(writeLine).join(''));
  }

  /** Writes the result, oldest entities first. */
  async finish(of: GraphOrigin) {
    await this.#append(this.form.begin(of));
    for (let page = this.#pageCount - 1; page >= 0; page -= 1)
      await this.#appendEntities(this.#parts.entities.get(`page ${page}`) ?? '');
    const counts = await this.#finishAssociations();
    const { entityCount: entities } = this;
    await this.#append(this.form.end({ entities, associations: counts.associations }));
    await this.#target.finish();
    return counts;
  }

  async close(): Promise<void> {
    await this.#parts.associations.close();
    await rm(`${this.#target.parts}-associations`, { force: true });
    await this.#target.close();
    // The map goes last: it is the lock, and another export may begin once it is gone.
    this.#parts.entities.remove();
  }

  /** Adds the pictures to the first line that refers to them. Such a line is written alone, since it may have a few megabytes. */
  async #appendEntities(page: string): Promise<void> {
    if (!this.form.holdsFiles || filePathsIn(page).size === 0) return this.#append(this.form.entities(page));
    let lines = '';
    for (const text of page.split('\n').filter((each) => each !== '')) {
      const line = readLine(text);
      const files = line.kind === 'entity' ? await this.#takeInlineFiles(line) : [];
      if (files.length === 0) lines += `${text}\n`;
      else {
        await this.#append(`${lines}${writeLine({ ...line, pictures: Object.fromEntries(files) } as EntityLine)}`);
        lines = '';
      }
    }
    await this.#append(lines);
  }

  /** The small pictures that no line before this one has. Large ones and files are written at once, in lines of their own, since lines have a limit. */
  async #takeInlineFiles({ properties }: EntityLine): Promise<readonly (readonly [address: string, data: string])[]> {
    const { entities } = this.#parts;
    const small: [string, string][] = [];
    for (const address of filePathsIn(JSON.stringify(properties))) {
      const count = Number(entities.get(address));
      if (count > 0) entities.set(address, '0');
      for (let part = 0; part < count; part++) {
        const text = entities.get(`${address} ${part}`) ?? '';
        const line = text.length < 2 * pictureBytesMax ? readLine(text) : null;
        if (line?.kind === 'picture' && Buffer.byteLength(line.data, 'base64') <= pictureBytesMax)
          small.push([address, line.data]);
        else await this.#append(text);
      }
    }
    return small;
  }

  /** Compresses the content if the name ends in `.gz`. Pieces of gzip in a row are valid gzip, which an import can read. */
  async #append(content: string): Promise<void> {
    if (content.length === 0) return;
    await this.#target.write(this.#file.endsWith('.gz') ? await compressed(content) : content);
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
  /** Whether files are in the lines of entities. */
  readonly holdsFiles: boolean;
  /** The name of an entity in the lines of its associations. It is kept until these are written. */
  nameOf(line: EntityLine): string;
  noteAssociation(line: AssociationLine): void;
  begin(of: GraphOrigin): string;
  /** `text`: lines of JSON, one for each entity. */
  entities(text: string): string;
  /** `text`: the line as JSON. `from` and `to`: the names of the ends. */
  association(line: AssociationLine, of: { readonly text: string; readonly from: string; readonly to: string }): string;
  end(counts: { readonly entities: number; readonly associations: number }): string;
}

export const jsonLines: ExportForm = {
  holdsFiles: true,
  nameOf: () => '',
  noteAssociation: () => {},
  begin: (of) => writeLine({ kind: 'graph', version: graphFileVersion, ...of }),
  entities: (text) => text,
  association: (_, { text }) => `${text}\n`,
  end: (counts) => writeLine({ kind: 'end', ...counts }),
};
