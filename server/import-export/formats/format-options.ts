import type { ValueKind } from './column.ts';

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
  /** Whether a table of nodes may lack the column `key`. Its rows are then named by their lines. */
  readonly isKeyOptional?: boolean | undefined;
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
}
