import type { ReactNode } from 'react';
import { Observable } from '../../parts/observable.ts';

export function OwnTool(props: OwnTask & { readonly className: string; readonly children: ReactNode }): ReactNode {
  const { className, children, ...task } = props;
  return (
    <button type="button" className={className} onClick={() => ownTask.set(task)}>
      {children}
    </button>
  );
}

/** The task of the open dialog: to edit or delete the reader's profile or one of their statuses. */
export interface OwnTask {
  readonly does: 'edit' | 'delete';
  readonly kind: 'status' | 'profile';
  readonly id: string;
}

export const ownTask = new Observable<OwnTask | null>(null);

/** What the reader has deleted, by id, also while this can still be taken back: statuses and profiles, which are hidden, and friendships. */
export const deleting = new Observable<ReadonlySet<string>>(new Set());
