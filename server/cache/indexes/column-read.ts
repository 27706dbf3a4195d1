/** Decides conditions by a table of columns, without reading the entities. */
import { assert } from '#server/graph/errors.ts';
import type { EntityId } from '#server/graph/identifiers.ts';
import { isAboutEdge, type Condition, type Conditions } from '#server/graph/query/indexed-query.ts';
import { operators } from '#server/graph/query/operators.ts';
import { leafConditions } from '#server/graph/rules/logic.ts';
import { noEnd, type Cell, type Column, type ColumnTable } from './column-table.ts';
import type { IndexRead } from './index-read.ts';
import { columnOf, positionOfColumn, type ColumnName, type Holders } from './index-shapes.ts';
import { outcomes } from './known-outcomes.ts';
import type { OrderedIndex } from './ordered-index.ts';

export type SlotTest = (slot: number) => boolean;

/** So many slots are tested, and so many different values decided, in one step. */
const perStep = { slots: 256, values: 16 };

/** This many entities of a type are checked one by one before its table is worth it. Infinity if it gets no table. */
export function checksPerTable({ graph, limits }: IndexRead, type: string): number {
  const count = graph.isWhole(type) ? graph.countOfType(type) : Infinity;
  return count > limits.tableRows ? Infinity : Math.max(limits.shortList, count / perStep.slots);
}

/** The columns that decide a condition. Null: it needs more, such as a whole text or a list. */
export function columnsFor(holders: Holders, condition: Condition): readonly ColumnName[] | null {
  const columns = leafConditions([condition]).map((leaf) => columnFor(holders, leaf));
  return columns.every((each) => each !== null) ? columns : null;
}

function columnFor(holders: Holders, leaf: Condition): ColumnName | null {
  if (leaf.kind === 'associated')
    return leaf.newest === 1 && !leaf.where.some(isAboutEdge) ? { association: leaf.association } : null;
  if (leaf.kind !== 'value' || operators[leaf.operator].needsWholeText || !columnOf(holders, leaf)) return null;
  return { property: leaf.property, isOfAssociation: leaf.isOfAssociation === true };
}

export function testOfAll([first = () => true, ...others]: readonly SlotTest[]): SlotTest {
  if (others.length === 0) return first;
  const rest = testOfAll(others);
  return (slot) => first(slot) && rest(slot);
}

/** The only cells that meet a condition. Null: it does not name them. */
function namedCells(condition: Condition): readonly Cell[] | null {
  if (condition.kind === 'value')
    return operators[condition.operator].matches.kind === 'values' ? condition.values : null;
  const [only, other] = condition.kind === 'associated' ? condition.where : [];
  return only?.kind === 'ids' && other === undefined ? only.ids : null;
}

/** What one query reads of a table. It notes the dependencies, and charges the steps. */
export class ColumnRead {
  readonly table: ColumnTable;
  readonly #read: IndexRead;
  readonly #index: OrderedIndex;
  readonly #holders: Holders;

  constructor(read: IndexRead, index: OrderedIndex, holders: Holders) {
    assert(index.table !== null, 'an index of columns has a table');
    this.table = index.table;
    this.#read = read;
    this.#index = index;
    this.#holders = holders;
  }

  /** About which share of the entities meets a condition, by the counts of the cells that it names. */
  shareOf(condition: Condition): number {
    const [cells, name] = [namedCells(condition), columnFor(this.#holders, condition)];
    if (cells === null || name === null) return 1;
    const column = this.column(name);
    const count = cells.reduce<number>((sum, cell) => sum + column.countOf(column.codeOf(cell) ?? -1), 0);
    return Math.min(1, count / Math.max(1, this.table.size));
  }

  column(name: ColumnName): Column {
    const nth = positionOfColumn(this.#index.definition.shape, name);
    const column = this.table.columns[nth];
    assert(column !== undefined, 'a table has the columns that it was asked for');
    this.#read.note(this.#index.dependencyOnColumn(nth));
    return column;
  }

  idsAt(slots: Int32Array): readonly EntityId[] {
    const ids: EntityId[] = [];
    for (const slot of slots) ids.push(this.table.ids[slot] ?? noEnd);
    return ids;
  }

  /** One test after the other runs over the slots that are left. A loop with one test is several times faster. */
  slotsPassing(tests: readonly SlotTest[]): Int32Array {
    let { size } = this.table;
    this.#read.note(this.#index.dependencyOnColumn(null));
    if (!this.#read.charge(size / perStep.slots)) return new Int32Array(0);
    const slots = new Int32Array(size);
    for (let slot = 0; slot < size; slot++) slots[slot] = slot;
    for (const test of tests) {
      let kept = 0;
      for (let nth = 0; nth < size; nth++) {
        const slot = slots[nth] ?? 0;
        if (test(slot)) slots[kept++] = slot;
      }
      this.#read.charge(size / perStep.slots);
      size = kept;
    }
    return slots.subarray(0, size);
  }

  /** Passed by these entities. */
  testOfIds(ids: readonly EntityId[]): SlotTest {
    const isNamed = new Uint8Array(this.table.size);
    for (const id of ids) {
      const slot = this.table.slotOf(id);
      if (slot !== undefined) isNamed[slot] = 1;
    }
    return (slot) => isNamed[slot] === 1;
  }

  /** The result means nothing if the read has missed a value. */
  testOf(condition: Condition): SlotTest {
    if (condition.kind === 'any') {
      const tests = condition.of.map((where) => this.#testOfAll(where));
      return (slot) => tests.some((test) => test(slot));
    }
    if (condition.kind === 'not') {
      const test = this.#testOfAll(condition.where);
      return (slot) => !test(slot);
    }
    const name = columnFor(this.#holders, condition);
    assert(name !== null, 'a condition that is tested has a column');
    const column = this.column(name);
    const [{ codes, cells }, byCode] = [column, this.#outcomesOf(condition, column)];
    return (slot) => {
      const code = codes[slot] ?? 0;
      if (byCode[code] === outcomes.unknown)
        byCode[code] = this.#holds(cells[code] ?? '', condition) ? outcomes.met : outcomes.unmet;
      return byCode[code] === outcomes.met;
    };
  }

  #testOfAll(where: Conditions): SlotTest {
    return testOfAll(where.map((each) => this.testOf(each)));
  }

  /** By code. All cells fail that the condition does not name. */
  #outcomesOf(condition: Condition, column: Column): Uint8Array {
    const [byCode, named] = [new Uint8Array(column.cells.length), namedCells(condition)];
    if (named !== null) byCode.fill(outcomes.unmet);
    for (const code of (named ?? []).map((cell) => column.codeOf(cell)))
      if (code !== undefined) byCode[code] = outcomes.unknown;
    return byCode;
  }

  #holds(cell: Cell, condition: Condition): boolean {
    const read = this.#read;
    read.charge(1 / perStep.values);
    if (typeof cell === 'string')
      return condition.kind === 'value' && operators[condition.operator].holds(cell, condition.values);
    if (cell === noEnd || condition.kind !== 'associated' || read.meets(cell, condition.where) === false) return false;
    // An edge without an inverse outlives the entity to which it leads.
    return condition.inverse !== null || read.entity(cell) !== null;
  }
}
