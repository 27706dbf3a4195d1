import type { PropertyValue } from './cell-values.ts';
import type { Column } from './column.ts';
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
  /** The column of each value. Null where the value is left out, or was read as a name. */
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

/** The name of a node whose row has no column that names it. */
export function nameOfLine(line: number): string {
  return `(line ${line})`;
}
