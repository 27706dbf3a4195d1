/** An iterator that ends at once with a value. It is its own result, which is several times cheaper than a generator. */
export class Ready<Value> {
  readonly done = true;
  readonly value: Value;

  constructor(value: Value) {
    this.value = value;
  }

  [Symbol.iterator](): this {
    return this;
  }

  next(): this {
    return this;
  }
}
