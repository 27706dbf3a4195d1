import { Histogram, type HistogramConfiguration } from 'prom-client';

const batchLength = 256;

/**
 * A histogram for a value of every request. Counting one takes microseconds while the code for it is not in the processor's cache. So values are
 * counted in batches, and before the histogram is read.
 */
export class BatchedHistogram {
  readonly #histogram: Histogram;
  readonly #flushes: (() => void)[] = [];

  constructor(configuration: HistogramConfiguration<string>) {
    this.#histogram = new Histogram({ ...configuration, collect: () => this.#flushes.forEach((flush) => flush()) });
  }

  /** Returns the function that takes the values with these labels. Call it once for them. */
  observer(labels: Readonly<Record<string, string>> = {}): (value: number) => void {
    const values: number[] = [];
    const flush = (): void => values.splice(0).forEach((value) => this.#histogram.observe(labels, value));
    this.#flushes.push(flush);
    return (value) => {
      if (values.push(value) === batchLength) flush();
    };
  }
}
