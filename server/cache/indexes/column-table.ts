import type { EntityId } from '#server/graph/identifiers.ts';
import { IdMap } from './id-map.ts';

/** A value as an index holds it, or the entity at the end of a single association. */
export type Cell = string | EntityId;

/** The cell of a single association that an entity does not have. */
export const noEnd = 0 as EntityId;

/** In the heap, with the entries of Maps and the spare capacity of arrays that grow. */
const bytesOf = { id: 10, value: 88, column: 500 };

/**
 * The values by which the entities of one list or type are filtered and grouped. Each entity has a _slot_, and the slots have no gaps. Testing a slot
 * takes a few nanoseconds and reads no entity, so one table serves every combination of conditions.
 */
export class ColumnTable {
  /** By slot. */
  readonly ids: EntityId[] = [];
  readonly columns: readonly Column[];
  readonly #slots = new IdMap();

  constructor(width: number) {
    this.columns = Array.from({ length: width }, () => new Column());
  }

  get size(): number {
    return this.ids.length;
  }

  get bytes(): number {
    return this.columns.reduce((sum, column) => sum + column.codes.byteLength, this.#slots.bytes + this.#ownHeapBytes);
  }

  get heapBytes(): number {
    return this.#slots.heapBytes + this.#ownHeapBytes;
  }

  /** An estimate. */
  get #ownHeapBytes(): number {
    return this.columns.reduce((sum, column) => sum + column.heapBytes, this.size * bytesOf.id);
  }

  slotOf(id: EntityId): number | undefined {
    return this.#slots.get(id);
  }

  /** Adds or changes an entity, or removes it if `cells` is null. `onChange` gets each changed column, or null if the entity has come or gone. */
  set(id: EntityId, cells: readonly Cell[] | null, onChange?: (column: number | null) => void): void {
    const slot = this.#slots.get(id);
    if (cells !== null && slot !== undefined) {
      for (const [nth, column] of this.columns.entries()) if (column.replace(slot, cells[nth] ?? '')) onChange?.(nth);
      return;
    }
    if (cells !== null) this.#add(id, cells);
    else if (slot !== undefined) this.#remove(id, slot);
    else return;
    onChange?.(null);
  }

  #add(id: EntityId, cells: readonly Cell[]): void {
    const slot = this.ids.push(id) - 1;
    this.#slots.set(id, slot);
    for (const [nth, column] of this.columns.entries()) column.add(slot, cells[nth] ?? '');
  }

  /** The last entity takes the slot. */
  #remove(id: EntityId, slot: number): void {
    const last = this.ids.pop() ?? id;
    for (const column of this.columns) column.remove(slot, this.size);
    if (last !== id) this.#slots.set((this.ids[slot] = last), slot);
    this.#slots.delete(id);
  }
}

/** One cell for each slot. Equal cells share a small number, their _code_, so a condition is decided once for all of them. */
export class Column {
  /** By slot. */
  codes = new Int32Array(16);
  /** By code. */
  readonly cells: Cell[] = [];
  readonly #counts: number[] = [];
  readonly #codeOfCell = new Map<Cell, number>();
  readonly #freeCodes: number[] = [];
  #characters = 0;

  get heapBytes(): number {
    return bytesOf.column + this.cells.length * bytesOf.value + this.#characters;
  }

  cellAt(slot: number): Cell {
    return this.cells[this.codes[slot] ?? 0] ?? '';
  }

  /** The number that stands for the cell in this column. Undefined if no slot has the cell. */
  codeOf(cell: Cell): number | undefined {
    return this.#codeOfCell.get(cell);
  }

  /** How many slots have the code. */
  countOf(code: number): number {
    return this.#counts[code] ?? 0;
  }

  add(slot: number, cell: Cell): void {
    if (slot === this.codes.length) {
      const longer = new Int32Array(2 * slot);
      longer.set(this.codes);
      this.codes = longer;
    }
    this.codes[slot] = this.#take(cell);
  }

  /** Returns whether the cell was another one. */
  replace(slot: number, cell: Cell): boolean {
    if (this.cellAt(slot) === cell) return false;
    this.#release(slot);
    this.codes[slot] = this.#take(cell);
    return true;
  }

  /** The cell of the slot `last` takes its place. */
  remove(slot: number, last: number): void {
    this.#release(slot);
    this.codes.copyWithin(slot, last, last + 1);
  }

  #take(cell: Cell): number {
    let code = this.#codeOfCell.get(cell);
    if (code === undefined) {
      code = this.#freeCodes.pop() ?? this.cells.length;
      this.#codeOfCell.set((this.cells[code] = cell), code);
      this.#characters += lengthOf(cell);
    }
    this.#counts[code] = this.countOf(code) + 1;
    return code;
  }

  #release(slot: number): void {
    const [code = 0, cell] = [this.codes[slot], this.cellAt(slot)];
    if ((this.#counts[code] = this.countOf(code) - 1) > 0) return;
    this.#codeOfCell.delete(cell);
    this.#characters -= lengthOf(cell);
    this.cells[code] = '';
    this.#freeCodes.push(code);
  }
}

function lengthOf(cell: Cell): number {
  return typeof cell === 'string' ? cell.length : 0;
}
