import { Observable } from '../../parts/observable.ts';

/** The task of the open dialog: to edit or delete one of the reader's statuses. */
interface OwnTask {
  readonly does: 'edit' | 'delete';
  readonly id: string;
}

export const ownTask = new Observable<OwnTask | null>(null);

/** What the reader has deleted, by id, also while this can still be taken back: statuses and profiles. They are hidden. */
export const deleting = new Observable<ReadonlySet<string>>(new Set());
