/** The order of a list with `@through`, and its cursors. */
import { operatorName } from '#schema/logical-operators.ts';
import type { Declarations, PropertyDeclaration } from '#server/graph/declarations.ts';
import type { Entity } from '#server/graph/entity.ts';
import type { EntityId } from '#server/graph/identifiers.ts';
import { oncePer } from '#server/graph/once-per.ts';
import {
  comparePositions,
  decodeCursor,
  decodeIndexCursor,
  encodeCursor,
  encodeIndexCursor,
} from '#server/graph/opaque-text.ts';
import { compareInDirection, directionMark, directions } from '#server/graph/query/directions.ts';
import { inTextOrderOf } from '#server/graph/query/former-texts.ts';
import type { IndexOrder } from '#server/graph/query/indexed-query.ts';
import { indexedValue } from '#server/graph/query/scan.ts';
import type { Filterable } from '#server/graph/query/where.ts';
import { edgeOrders } from '#server/graph/through-fields.ts';
import { StepMeter } from '../context/long-work.ts';
import { ofAnotherOrder } from '../lists/filtered-list.ts';
import { compareEntries, positionAfter, type Entry, type Position, type Sorted, type Ways } from './entries.ts';

/** They are sorted by like properties, under names that no property can have. */
const edgeProperties = edgeOrders.map((field) => {
  const property = { name: `@${field}`, kind: 'Float', list: false, required: true, defaultValue: undefined };
  return { field, property: property satisfies PropertyDeclaration };
});

export const withEdgeOrders = oncePer((own: Filterable['properties']): Filterable['properties'] => {
  const properties = new Map(own);
  const isTaken = (name: string): boolean => own.get(name)?.property.isIndexed === true;
  for (const { field, property } of edgeProperties)
    properties.set(operatorName(field, isTaken), { property, isOfAssociation: false });
  return properties;
});

type Compared = Sorted<Position & Partial<Pick<Ways, 'pathCount' | 'distance'>>>;

export class EntryOrder {
  readonly orders: readonly IndexOrder[];
  /** Whether some orders are about properties of the entities, and whether some are about fields of the edges. */
  readonly isByEntity: boolean;
  readonly isByEdge: boolean;
  readonly #repeats: boolean;
  /** For each order, the field of the edge that it is about, if it is not about the entity. */
  readonly #edgeFields: readonly ((typeof edgeOrders)[number] | undefined)[];

  constructor(orders: readonly IndexOrder[], repeats: boolean) {
    this.orders = orders;
    this.#repeats = repeats;
    this.#edgeFields = orders.map(
      (order) => edgeProperties.find(({ property }) => property.name === order.property)?.field,
    );
    this.isByEntity = this.#edgeFields.includes(undefined);
    this.isByEdge = this.#edgeFields.some((field) => field !== undefined);
  }

  /** Ties go in the direction of the last order: after a property by id, as in every list, and after a field of the edge by time. */
  compare(left: Compared, right: Compared): number {
    const byTime = this.#repeats ? compareEntries : comparePositions;
    const last = this.orders.at(-1);
    if (last === undefined) return byTime(left, right);
    const byValues = this.#compareValues(left, right);
    if (byValues !== 0) return byValues;
    const newestFirst =
      this.#edgeFields.at(-1) === undefined
        ? right.to - left.to || (this.#repeats ? byTime(left, right) : 0)
        : byTime(left, right);
    return last.isDescending ? newestFirst : -newestFirst;
  }

  #compareValues(left: Compared, right: Compared): number {
    for (let index = 0; index < this.orders.length; index++) {
      const one = this.#valueAt(left, index);
      const other = this.#valueAt(right, index);
      const direction = this.orders[index] ?? directions.ASC;
      const order =
        typeof one === 'number'
          ? (direction.isDescending ? -1 : 1) * (one - Number(other))
          : compareInDirection(direction, one, String(other));
      if (order !== 0) return order;
    }
    return 0;
  }

  /** An entry gets `values` only if some are those of its entity. */
  valuesOf(declarations: Declarations, entry: Compared, entity: Entity | null): readonly (string | number)[] {
    return this.orders.map((order, nth) => {
      const field = this.#edgeFields[nth];
      if (field !== undefined) return entry[field] ?? '';
      return (entity && indexedValue(declarations, { entity, edge: null }, order, new StepMeter())) ?? '';
    });
  }

  allValuesOf(entry: Entry): readonly (string | number)[] {
    return entry.values ?? this.orders.map((_, nth) => this.#valueAt(entry, nth));
  }

  #valueAt(position: Compared, nth: number): string | number {
    const field = this.#edgeFields[nth];
    return position.values?.[nth] ?? (field && position[field]) ?? '';
  }

  /** Names the order in a cursor. Null: the time and the end are enough, so the cursor is that of a list of associations. */
  #cursorKind(): string | null {
    const orders = this.orders.map((order) => directionMark(order) + order.property);
    return orders.length === 0 && !this.#repeats ? null : orders.join('');
  }

  cursorOf(entry: Entry): string {
    const order = this.#cursorKind();
    if (order === null) return encodeCursor(entry);
    const { from, type } = this.#repeats ? entry : positionAfter(entry.time);
    return encodeIndexCursor({
      value: [entry.time, from, type, ...this.allValuesOf(entry)].map(String),
      id: entry.to,
      order,
    });
  }

  positionOf(cursor: string, argument: string): Sorted<Position> {
    const kind = this.#cursorKind();
    if (kind === null) {
      const { time, to } = decodeCursor(cursor);
      return positionAfter(time, to);
    }
    const { value, id, order } = inTextOrderOf(this.orders, decodeIndexCursor(cursor));
    const [time, from, type, ...texts] = typeof value === 'string' ? [] : (value ?? []);
    const values = this.#edgeFields.map((field, index) =>
      field ? Number(texts[index]) : (texts[index] ?? Number.NaN),
    );
    const isValid = [Number(time), Number(from), ...values].every(
      (each) => typeof each === 'string' || Number.isSafeInteger(each),
    );
    if (order === kind && type !== undefined && isValid)
      return { time: Number(time), to: id, from: Number(from) as EntityId, type, values };
    throw ofAnotherOrder(argument);
  }
}
