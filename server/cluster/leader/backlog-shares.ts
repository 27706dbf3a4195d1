import { ClientTally, hasFairShareLeft, noClient } from '#server/scheduling/fair-queue.ts';
import type { LogIndex } from '#server/graph/identifiers.ts';
import type { LogRetention } from './log-retention.ts';

interface Written {
  readonly index: LogIndex;
  readonly client: string;
  readonly rows: number;
}

/**
 * Tells who has written the rows that the database still lacks. If one client writes faster than the database, it is
 * refused when its share of that backlog is used up, and the others go on.
 */
export class BacklogShares {
  readonly #retention: Pick<LogRetention, 'fullness' | 'materialized'>;
  /** In the order of the log. The limits of the backlog bound it. */
  readonly #written: Written[] = [];
  readonly #rows = new ClientTally();

  constructor(retention: Pick<LogRetention, 'fullness' | 'materialized'>) {
    this.#retention = retention;
  }

  add(written: Written): void {
    this.#forgetMaterialized();
    this.#written.push(written);
    this.#rows.add(written.client, written.rows);
  }

  hasRoomFor(client: string): boolean {
    if (client === noClient) return true;
    this.#forgetMaterialized();
    const { fullness } = this.#retention;
    const own = (fullness * this.#rows.of(client)) / Math.max(1, this.#rows.total);
    return hasFairShareLeft({ max: 1, used: fullness, own });
  }

  #forgetMaterialized(): void {
    const { materialized } = this.#retention;
    if ((this.#written[0]?.index ?? Infinity) > materialized) return;
    const count = this.#written.findLastIndex(({ index }) => index <= materialized) + 1;
    for (const { client, rows } of this.#written.splice(0, count)) this.#rows.add(client, -rows);
  }
}
