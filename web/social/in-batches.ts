import { retryWaitMs } from '../connection/failure.ts';

/** How many ids one query may name. */
const IDS_MAX = 200;

/**
 * Returns a function that asks for an id. All that the components of a page ask for is read together, up to 200 ids with one query.
 * `afterRender`: runs a function after the current render, when all components have asked. `askAgain`: called some time after a read has
 * failed, so that the components that are still shown ask for their ids again.
 */
export function inBatches(
  afterRender: (act: () => void) => void,
  read: (ids: readonly string[]) => Promise<unknown>,
  askAgain: (ids: readonly string[]) => void,
): (id: string) => void {
  const wanted = new Set<string>();
  let failures = 0;
  const readOrRetry = (ids: readonly string[]): void =>
    void read(ids).then(
      () => (failures = 0),
      () => setTimeout(() => askAgain(ids), retryWaitMs(failures++)),
    );
  return (id) => {
    if (wanted.size === 0)
      afterRender(() => {
        const ids = [...wanted];
        wanted.clear();
        for (let from = 0; from < ids.length; from += IDS_MAX) readOrRetry(ids.slice(from, from + IDS_MAX));
      });
    wanted.add(id);
  };
}
