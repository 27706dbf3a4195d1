import type { EntityId } from '#server/graph/identifiers.ts';
import type { BackupEdge } from '#server/store/backup-rows.ts';
import type { Needs } from './backup-needs.ts';

type Batch = readonly { readonly entity?: EntityId; readonly needs: Needs }[];

/** An association that the leader may have skipped, because this end was not back yet. */
interface Skipped {
  readonly edge: BackupEdge;
  readonly end: EntityId;
}

/** Remembers how much of each needed list is back. Many entities may need the same long one. */
export class SentLists {
  /** The chosen entities that no commit has brought back yet. */
  readonly #awaited: Set<EntityId>;
  /** By the names of the lists that were sent. */
  readonly #skipped = new Map<string, readonly Skipped[]>();

  constructor(chosen: Iterable<EntityId>) {
    this.#awaited = new Set(chosen);
  }

  /** The associations that the batch needs, and that the graph may lack. */
  toSendWith(batch: Batch): readonly BackupEdge[] {
    const arriving = new Set(batch.map(({ entity }) => entity));
    const isDue = ({ end }: Skipped): boolean => arriving.has(end) || !this.#awaited.has(end);
    return [...listsOf(batch)].flatMap(([name, read]) => {
      const skipped = this.#skipped.get(name);
      return skipped === undefined ? read() : skipped.filter(isDue).map(({ edge }) => edge);
    });
  }

  onCommitted(batch: Batch): void {
    for (const { entity } of batch) if (entity !== undefined) this.#awaited.delete(entity);
    for (const [name, read] of listsOf(batch)) {
      const before =
        this.#skipped.get(name) ?? read().flatMap((edge) => [edge.from, edge.to].map((end) => ({ edge, end })));
      const left = before.filter(({ end }) => this.#awaited.has(end));
      this.#skipped.set(name, left);
    }
  }
}

function listsOf(batch: Batch): Needs['lists'] {
  return new Map(batch.flatMap(({ needs }) => [...needs.lists]));
}
