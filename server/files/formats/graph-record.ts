import { FormatError, Column, isSpan } from './column.ts';
import type { PropertyValue, ValueKind, ColumnForm, Habits } from './column.ts';

/** A record as a format yields it: its names are read, and its values are still the texts of the file, which `FileValues` reads. */
export type PlainRecord = PlainEdge | PlainNode | UnreadRecord;

export type GraphRecord = EdgeRecord | NodeRecord | UnreadRecord;

type RecordProperties = Readonly<Record<string, PropertyValue>>;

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

/** More than any table has. Each column holds what was seen of its values. */
const columnsMax = 10_000;

/**
 * Turns the texts of a file into values. All formats use it, so that a text means the same in each. It needs two readings: only when all
 * values of a column are known is it sure what one of them means.
 */
export class FileValues {
  readonly #columns = new Map<string, Column>();
  /** Null: a reading may still change them. */
  #habits: Habits | null = null;

  /** The same column at every reading. `of`: edges and nodes may have properties of the same name. */
  column(of: 'edge' | 'node', form: ColumnForm): Column {
    const key = [of, form.kind, form.title, form.name].join('\n');
    const known = this.#columns.get(key);
    if (known !== undefined) return known;
    // The other values of such a column tell nothing about one of them.
    if (form.kind === 'given' && form.isTime !== true) return new Column(form);
    if (this.#columns.size === columnsMax) throw new FormatError(`it has more than ${columnsMax} different properties`);
    const column = new Column(form);
    this.#columns.set(key, column);
    return column;
  }

  /** The first reading. Records with a value that a declared type does not take are returned as unread. */
  see(records: readonly PlainRecord[]): readonly PlainRecord[] {
    this.#habits = null;
    return records.map((record) => {
      if (record.kind === 'unread' || record.fields === null) return record;
      const { columns, values } = record.fields;
      return orUnread(record, () => {
        for (const [place, column] of columns.entries()) column?.see(values[place], record.line);
        return record;
      });
    });
  }

  /** The second reading. */
  read(records: readonly PlainRecord[]): readonly GraphRecord[] {
    return records.map((record) => {
      if (record.kind === 'unread') return record;
      return orUnread(record, () => {
        const { fields, ...origin } = record;
        const { time, properties } = fields === null ? nothing : this.#valuesOf(fields);
        if (origin.kind === 'node') return { ...origin, properties: properties ?? {} };
        return { ...origin, time, properties };
      });
    });
  }

  async *readAll(records: AsyncIterable<readonly PlainRecord[]>): AsyncGenerator<readonly GraphRecord[]> {
    for await (const some of records) yield this.read(some);
  }

  /** After the first reading: which values stay texts, and why. */
  get doubts(): readonly string[] {
    const habits = this.#habitsOfAll();
    return [...this.#columns.values()].flatMap((column) => column.doubts(habits));
  }

  /** After the first reading: values that declared types do not take, although each could have had a meaning. One for each column. */
  get refusals(): readonly UnreadRecord[] {
    return [...this.#columns.values()].flatMap(({ refusal }) =>
      refusal === null ? [] : [{ kind: 'unread' as const, ...refusal }],
    );
  }

  /** Whether a column of nodes gives values to this property. */
  hasOfNodes(name: string): boolean {
    return [...this.#columns].some(([key, { form }]) => key.startsWith('node\n') && form.name === name);
  }

  #habitsOfAll(): Habits {
    const columns = [...this.#columns.values()];
    const missingWords = new Set(columns.flatMap((column) => column.missingWords));
    const areOfDatabase = new Set(columns.map((column) => column.isOfDatabase));
    return { missingWords, hasEscapes: areOfDatabase.has(true) && !areOfDatabase.has(false) };
  }

  #valuesOf({ columns, values }: Fields): {
    readonly time: string | null;
    readonly properties: RecordProperties | null;
  } {
    this.#habits ??= this.#habitsOfAll();
    const found: (readonly [string, PropertyValue])[] = [];
    let time: string | null = null;
    let label: PropertyValue | undefined;
    for (const [place, column] of columns.entries()) {
      if (column === null) continue;
      const { name, kind, isDeclared = false, isTime = false, isLabel = false } = column.form;
      const itsTime: string | null | undefined = isTime && time === null ? column.timeOf(values[place]) : null;
      time ??= itsTime ?? null;
      if (itsTime !== null && !isDeclared && !isSpan(values[place])) continue;
      const value = column.valueOf(values[place], this.#habits);
      if (value === undefined) continue;
      if (kind === 'dictionary' && typeof value === 'object') found.push(...Object.entries(value));
      else if (isLabel) label = value;
      else found.push([name, value]);
    }
    if (label !== undefined) found.unshift([found.some(([name]) => name === 'name') ? 'label' : 'name', label]);
    // Not by assignment, which would take `__proto__` for something else.
    return { time, properties: found.length === 0 ? null : Object.fromEntries(found) };
  }
}

const nothing = { time: null, properties: null };
