import { promisify } from 'node:util';
import { gzip } from 'node:zlib';
import { filePathsIn, type TakeParts } from '#server/modules/files/exported-files.ts';
import { pictureBytesMax } from '#server/modules/files/stored-files.ts';
import { inParts, partBytes } from '#server/modules/files/in-parts.ts';
import { writeLine, graphFileVersion } from './graph-file.ts';
import type { AssociationLine, EntityLine, FileLine, GraphLine, GraphOrigin } from './graph-file.ts';
import { DiskMap } from './disk-map.ts';
import { cannotWrite, openExportTarget, type ExportTarget } from './export-target.ts';

const associationsPerPage = 1_000;
const charactersPerWrite = 2 ** 18;
const compressed = promisify<string, Buffer>(gzip);

/**
 * Holds what an export has read so far, in a temporary file. The target is not touched before everything is there. Entities arrive newest
 * first and are written oldest first, so that an import creates them in their original order.
 */
export class GraphStage {
  readonly #file: string;
  readonly #target: ExportTarget;
  /** Has the pages of lines by kind and number, the names of the entities by id, and the files by path. */
  readonly #map: DiskMap;
  readonly #pageCounts = { entities: 0, associations: 0 };
  /** The associations that are in no page yet. */
  readonly #associations: AssociationLine[] = [];
  #unwritten = '';
  entityCount = 0;
  form: ExportForm = jsonLines;

  /** The lock of the map keeps a second export out. A map that a killed export left behind is overwritten. */
  private constructor(file: string, target: ExportTarget) {
    this.#file = file;
    this.#target = target;
    this.#map = new DiskMap(`${target.parts}-ids`, `Another export to ${file} is running: wait until it has ended.`);
    this.#map.clear();
  }

  /** Rejects with UsageError if nothing can be written. */
  static async open(file: string): Promise<GraphStage> {
    let target: ExportTarget | undefined;
    try {
      target = await openExportTarget(file);
      return new GraphStage(file, target);
    } catch (error) {
      await target?.close();
      throw cannotWrite(file, error);
    }
  }

  /** Adds one page of entities, newest first. */
  addEntities(lines: readonly EntityLine[]): void {
    this.#map.atomically(() => {
      this.#addPage('entities', lines);
      for (const line of lines) this.#map.set(line.id, this.form.nameOf(line));
    });
    this.entityCount += lines.length;
  }

  addAssociations(lines: readonly AssociationLine[]): void {
    if (this.#associations.push(...lines) >= associationsPerPage)
      this.#addPage('associations', this.#associations.splice(0));
  }

  hasFile(address: string): boolean {
    return this.#map.get(address) !== null;
  }

  /** Keeps the lines of a picture or a file, and their number under its path. It has none if it is missing, or was removed after its entity was read. */
  async addFile(address: string, download: (take: TakeParts) => Promise<'found' | 'taken-down' | null>): Promise<void> {
    let count = 0;
    const add = (line: FileLine): void => this.#map.set(`${address} ${count++}`, JSON.stringify([line]));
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
    this.#map.set(address, String(count));
  }

  /** Writes the result, oldest entities first. `leftOut`: associations to entities that were created while the export ran, and so are not in the file. */
  async finish(of: GraphOrigin) {
    this.#addPage('associations', this.#associations.splice(0));
    await this.#write({ kind: 'graph', version: graphFileVersion, ...of });
    for (let page = this.#pageCounts.entities - 1; page >= 0; page -= 1)
      for (const line of this.#linesAt(`entities ${page}`).toReversed())
        await this.#write(this.form.holdsFiles && line.kind === 'entity' ? await this.#withFiles(line) : line);
    const counts = { associations: 0, leftOut: 0 };
    for (let page = 0; page < this.#pageCounts.associations; page += 1)
      for (const line of this.#linesAt(`associations ${page}`)) {
        // Its source is in the file, since it was read from a list of that entity.
        const isWhole = line.kind === 'association' && this.#map.get(line.to) !== null;
        counts[isWhole ? 'associations' : 'leftOut'] += 1;
        if (isWhole) await this.#write(line);
      }
    await this.#write({ kind: 'end', entities: this.entityCount, associations: counts.associations });
    await this.#target.finish();
    return counts;
  }

  async close(): Promise<void> {
    await this.#target.close();
    // The map goes last: it is the lock, and another export may begin once it is gone.
    this.#map.remove();
  }

  #addPage(kind: 'entities' | 'associations', lines: readonly (EntityLine | AssociationLine)[]): void {
    for (const line of lines) this.form.note(line);
    this.#map.set(`${kind} ${this.#pageCounts[kind]++}`, JSON.stringify(lines));
  }

  #linesAt(key: string): readonly GraphLine[] {
    return JSON.parse(this.#map.get(key) ?? '[]');
  }

  /** Adds the small pictures that no line before this one has. Large ones and files are written at once, in lines of their own, since lines have a limit. */
  async #withFiles(entity: EntityLine): Promise<EntityLine> {
    const small: [string, string][] = [];
    for (const address of filePathsIn(JSON.stringify(entity.properties))) {
      const count = Number(this.#map.get(address));
      if (count > 0) this.#map.set(address, '0');
      for (let part = 0; part < count; part++)
        for (const line of this.#linesAt(`${address} ${part}`))
          if (line.kind === 'picture' && Buffer.byteLength(line.data, 'base64') <= pictureBytesMax)
            small.push([address, line.data]);
          else await this.#write(line);
    }
    return small.length === 0 ? entity : { ...entity, pictures: Object.fromEntries(small) };
  }

  /** Compresses the content if the name ends in `.gz`. Pieces of gzip in a row are valid gzip, which an import can read. */
  async #write(line: GraphLine): Promise<void> {
    const content = (this.#unwritten += this.form.text(line, (id) => this.#map.get(id) ?? ''));
    if (content.length < charactersPerWrite && line.kind !== 'end') return;
    this.#unwritten = '';
    await this.#target.write(this.#file.endsWith('.gz') ? await compressed(content) : content);
  }
}

/** How an export writes what it has read. */
export interface ExportForm {
  /** Whether files are in the lines of entities. */
  readonly holdsFiles: boolean;
  /** Sees all entities and associations before the first is written. */
  note(line: EntityLine | AssociationLine): void;
  /** The name of an entity in the lines of its associations. It is kept until these are written. */
  nameOf(line: EntityLine): string;
  /** The text to write for this line. It may be empty. */
  text(line: GraphLine, nameOfId: (id: string) => string): string;
}

export const jsonLines: ExportForm = { holdsFiles: true, note: () => {}, nameOf: () => '', text: writeLine };
