import type { PropertyValue } from './cell-values.ts';
import type { Column, ValueKind } from './column.ts';
import type { FileValues } from './file-values.ts';
import { FormatError } from './format-error.ts';

/** A record as a format yields it: its names are read, and its values are still the texts of the file, which `FileValues` reads. */
export type PlainRecord = PlainEdge | PlainNode | UnreadRecord;

export type GraphRecord = EdgeRecord | NodeRecord | UnreadRecord;

export type RecordProperties = Readonly<Record<string, PropertyValue>>;

interface Origin {
  readonly line: number;
  /** Its text in the file. Present only if it may have to be copied to the file of lines that were left out. */
  readonly text?: string | undefined;
}

/** What a record has besides names. The two lists have the same order. */
export interface Fields {
  /** Null: the value is left out, or was read as a name. */
  readonly columns: readonly (Column | null)[];
  /** Texts as they stand in the file. Formats that tell the kind of a value, such as JSON, also have other values. */
  readonly values: readonly unknown[];
}

export interface PlainEdge extends Origin {
  readonly kind: 'edge';
  readonly from: string;
  readonly to: string;
  readonly fields: Fields | null;
}

export interface PlainNode extends Origin {
  readonly kind: 'node';
  readonly name: string;
  readonly fields: Fields;
}

export interface EdgeRecord extends Omit<PlainEdge, 'fields'> {
  /** ISO 8601. */
  readonly time: string | null;
  readonly properties: RecordProperties | null;
}

export interface NodeRecord extends Omit<PlainNode, 'fields'> {
  readonly properties: RecordProperties;
}

export interface UnreadRecord extends Origin {
  readonly kind: 'unread';
  readonly cause: string;
}

/** What `read` returns, or the record as one that cannot be read. */
export function orUnread<Read>({ line, text }: Origin, read: () => Read): Read | UnreadRecord {
  try {
    return read();
  } catch (error) {
    if (!(error instanceof FormatError)) throw error;
    return { kind: 'unread', line, text, cause: error.message };
  }
}

/** The user's description of a file whose form cannot be recognised. Columns are given by name or number, from 1 on. */
export interface FormatOptions {
  readonly from?: string | undefined;
  readonly to?: string | undefined;
  /** The name of the column that names the nodes. A table with this column holds nodes. */
  readonly id?: string | undefined;
  /** The names of all columns in order. `from`, `to`, `time` and `id` have a meaning; `-` leaves a column out. */
  readonly columns?: readonly string[] | undefined;
  /** The property by which nodes are found. A table with a column of this name holds nodes, and the column their names. */
  readonly key?: string | undefined;
  /** Whether records hold their text. */
  readonly keepsText?: boolean | undefined;
  /** The kinds of the declared properties of nodes. The kinds of other properties follow from their values. */
  readonly kinds?: ReadonlyMap<string, ValueKind> | undefined;
  /** The same for edges. */
  readonly edgeKinds?: ReadonlyMap<string, ValueKind> | undefined;
  /** The single associations of nodes, by the `plain` titles of the columns that may hold the key of the other entity. */
  readonly foreignKeys?: ReadonlyMap<string, string> | undefined;
  /** The `plain` titles that may stand for the two ends of an edge, such as `personid`. They count if a table has both. */
  readonly endTitles?: Readonly<Record<'from' | 'to', readonly string[]>> | undefined;
  /** Whether the two ends of an edge are entities of different types. */
  readonly joinsTypes?: boolean | undefined;
  /** What an earlier reading of the file has shown about its values. */
  readonly values?: FileValues | undefined;
}
