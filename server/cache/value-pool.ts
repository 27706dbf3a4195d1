import { assert } from '#server/graph/errors.ts';

/** Values found by a number, so that a record can refer to one in 8 bytes. The numbers of removed values are used again. */
export class ValuePool<Value> {
  #values: (Value | undefined)[] = [];
  #free: number[] = [];

  add(value: Value): number {
    const position = this.#free.pop();
    if (position === undefined) return this.#values.push(value) - 1;
    this.#values[position] = value;
    return position;
  }

  get(position: number): Value {
    const value = this.#values[position];
    assert(value !== undefined, 'there is no value at this position');
    return value;
  }

  /** The value at a position. Undefined if the position is free. */
  at(position: number): Value | undefined {
    return this.#values[position];
  }

  /** All values have lower positions. */
  get end(): number {
    return this.#values.length;
  }

  set(position: number, value: Value): void {
    this.#values[position] = value;
  }

  remove(position: number): void {
    this.#values[position] = undefined;
    this.#free.push(position);
  }

  clear(): void {
    this.#values = [];
    this.#free = [];
  }
}
