import type { EdgeRecord, NodeRecord, UnreadRecord } from '#server/import-export/formats/graph-record.ts';
import { UsageError } from '#server/config/usage-error.ts';
import type { ForeignKey } from './declared-types.ts';
import type { ImportOptions } from './import-source.ts';

type Properties = Readonly<Record<string, unknown>> | null;

/** `name`: what the file calls the entity. Associations refer to it by this name. Without properties, the file only names it. */
export interface EntityRecord extends Omit<NodeRecord, 'properties'> {
  readonly type: string;
  readonly properties: Properties;
  /** ISO 8601. */
  readonly createdAt?: string | undefined;
  /** For a type without a key: the names that its foreign keys hold, by field. They help to recognise it. */
  readonly endNames?: Readonly<Record<string, string>> | undefined;
  /** A required association whose cell is empty, or for which the file has no column. */
  readonly emptyField?: string | undefined;
  /** In a seed: how many associations of the file begin or end at it. */
  readonly associationCount?: number;
  /** In a seed: the entities that are written before it, or together with it. */
  readonly waitsFor?: readonly string[];
  /** Files that the cluster must have before the entity (`EntityLine`). */
  readonly pictures?: Readonly<Record<string, string>>;
}

export interface AssociationRecord extends Omit<EdgeRecord, 'properties'> {
  readonly type: string;
  readonly properties: Properties;
  /** Present for a single association in the row of an entity. It replaces the former end, and its ends are not created. */
  readonly foreignKey?: Pick<ForeignKey, 'field' | 'isRequired'> & Partial<Pick<ForeignKey, 'to'>>;
  /** In a seed, it is written as soon as both ends exist. True: it is an entry of a list, which may also follow in the next commit. */
  readonly isEntry?: boolean;
}

/** A record that is sent. Every format is read as a list of these. */
export type SentRecord = EntityRecord | AssociationRecord;

/** A record of a file. Null if nothing is sent for it, for example because it repeats another one. */
export type ImportRecord = SentRecord | UnreadRecord | null;

/** The result that an import would have. The first reading of a file finds it. */
export interface DryRun {
  readonly format: string;
  readonly entities: number;
  readonly associations: number;
  readonly repeatedLines: number;
  readonly linesToOneself: number;
  readonly linesLeftOut: number;
  /** Which values stay strings although they look like numbers or times, and why. */
  readonly doubts: readonly string[];
  /** The first records, and the first lines that cannot be read. */
  readonly first: readonly string[];
  readonly unread: readonly string[];
}

/** A file as the sender needs it. */
export interface SentGraph {
  /** Reads the file again, to send it. Each reading yields the same records. */
  readonly records: () => AsyncIterable<readonly ImportRecord[]>;
  /** All its entities are new. */
  readonly isExport?: true;
  readonly hasForeignKeys?: boolean;
  /** The line that names the columns. */
  readonly header?: string | null;
  /** The label of the progress bar, and how many records will be sent. */
  readonly bar?: { readonly stage: string; readonly total: number };
}

export interface CheckedGraph extends SentGraph {
  readonly found: DryRun;
  /** Whether the file says when entities were created. */
  readonly hasCreatedAt: boolean;
}

const unreadShown = 10;

/** The lines that the first reading leaves out. Without `--skip-errors`, the first of them ends the import. */
export class UnreadLines {
  readonly #options: Pick<ImportOptions, 'file' | 'skipErrors'>;
  readonly shown: string[] = [];
  count = 0;

  constructor(options: Pick<ImportOptions, 'file' | 'skipErrors'>) {
    this.#options = options;
  }

  add({ line, cause }: Pick<UnreadRecord, 'line' | 'cause'>): void {
    const { file, skipErrors } = this.#options;
    if (skipErrors !== true)
      throw new UsageError(
        `${file}, line ${line}: ${cause}. Nothing was imported; --skip-errors leaves such lines out.`,
      );
    this.count += 1;
    if (this.shown.length < unreadShown) this.shown.push(`line ${line}: ${cause}`);
  }
}
