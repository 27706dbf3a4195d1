import type { LogIndex } from '#server/graph/identifiers.ts';

const conditionsMax = 16;

export const outcomes = { unknown: 0, met: 1, unmet: 2 };

/** Which documents meet the conditions that are the same for all clients, such as that the author is public. It keeps the last used ones. */
export class KnownOutcomes {
  readonly #byConditions = new Map<string, { readonly version: LogIndex; readonly bySlot: Uint8Array }>();

  /** The caller fills in the `outcomes`. `version`: the last entry that may have changed one of them. */
  of(conditions: string, version: LogIndex, slots: number): Uint8Array {
    const all = this.#byConditions;
    const known = all.get(conditions);
    const current = known?.version === version ? known : { version, bySlot: new Uint8Array(slots) };
    all.delete(conditions);
    if (all.size === conditionsMax) all.delete(all.keys().next().value ?? '');
    all.set(conditions, current);
    return current.bySlot;
  }
}
