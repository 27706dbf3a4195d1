import { isSpan } from './cell-times.ts';
import type { PropertyValue } from './cell-values.ts';
import { Column, type ColumnForm, type Habits } from './column.ts';
import { FormatError } from './format-error.ts';
import { orUnread } from './graph-record.ts';
import type { Fields, GraphRecord, PlainRecord, RecordProperties, UnreadRecord } from './graph-record.ts';

/** More than any table has. Each column holds what was seen of its values. */
const columnsMax = 10_000;

/**
 * Turns the texts of a file into values. All formats use it, so that a text means the same in each. It needs two readings: only when all
 * values of a column are known is it sure what one of them means.
 */
export class FileValues {
  readonly #columns = new Map<string, Column>();
  /** How the file writes its values. Null if a reading may still change them. */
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

  /** The title of the one column with this property, unless it is the property's name. */
  otherTitle(property: string): string | undefined {
    const [title, ...others] = new Set(
      this.#columns.values().flatMap(({ form }) => (form.name === property ? [form.title] : [])),
    );
    return others.length === 0 && title !== property ? title : undefined;
  }

  /** The first reading. Records with a value that a declared type does not take are returned as unread. */
  see(records: readonly PlainRecord[]): readonly PlainRecord[] {
    this.#habits = null;
    return records.map((record) => {
      if (record.kind === 'unread' || record.fields === null) return record;
      const { columns, values } = record.fields;
      return orUnread(record, () => {
        for (const [index, column] of columns.entries()) column?.see(values[index], record.line);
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

  /** After the first reading: which values stay strings, and why. */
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

  /** The properties to which columns give values, apart from the times of edges. */
  namesOf(of: 'edge' | 'node'): readonly string[] {
    const columns = [...this.#columns].filter(([key, { form }]) => key.startsWith(`${of}\n`) && form.isTime !== true);
    return [...new Set(columns.map(([, { form }]) => form.name))];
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
    for (const [index, column] of columns.entries()) {
      if (column === null) continue;
      const { name, kind, isDeclared = false, isTime = false, isLabel = false } = column.form;
      const itsTime: string | null | undefined = isTime && time === null ? column.timeOf(values[index]) : null;
      time ??= itsTime ?? null;
      if (itsTime !== null && !isDeclared && !isSpan(values[index])) continue;
      const value = column.valueOf(values[index], this.#habits);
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
