import type { PersonLineFragment } from '../../generated/graphql.ts';
import { UnfriendDocument, DeletePersonDocument, DeleteStatusDocument } from '../../generated/later/graphql.ts';
import { dismissToast, showToast, UNDO_MS } from '../../parts/toasts.ts';
import { actAs, actingPerson, type ActingPerson } from './acting-person.ts';
import { foresee } from './own-edges.ts';
import { deleting } from './own-tools.ts';
import { perform, type Outcome } from './perform.ts';

/** Hides a status or a profile of the reader at once, and deletes it later. */
export function deleteLater({ kind, id }: { readonly kind: 'status' | 'profile'; readonly id: string }): void {
  const me = actingPerson.get();
  const name = kind === 'status' ? 'Status' : 'Profile';
  const common = { input: { id }, keepalive: true, done: `${name} deleted`, refused: `${name} not deleted` };
  endLater(id, {
    text: `${name} will be deleted`,
    end: () =>
      kind === 'status'
        ? perform({ ...common, document: DeleteStatusDocument })
        : perform({ ...common, document: DeletePersonDocument }),
    onBack: () => {
      if (kind === 'profile') actAs(me);
    },
  });
  if (kind === 'profile') actAs(null);
}

/** In `deleting`: the friendship with a person. */
export function friendshipWith(person: string): string {
  return `friend ${person}`;
}

/** Ends a friendship where a new one would have to be accepted again. */
export function unfriendLater(me: ActingPerson, { id, name }: Pick<PersonLineFragment, 'id' | 'name'>): void {
  endLater(friendshipWith(id), {
    text: `Your friendship with ${name} will end`,
    end: () => {
      const sent = perform({
        document: UnfriendDocument,
        input: { user: me.id, friend: id },
        keepalive: true,
        done: `No longer friends with ${name}`,
        refused: `Could not unfriend ${name}`,
      });
      void foresee(sent, { me, type: 'friend', to: id, isPresent: false });
      // It may begin again.
      show(friendshipWith(id));
      return sent;
    },
  });
}

function show(name: string): void {
  deleting.set(new Set([...deleting.get()].filter((other) => other !== name)));
}

interface End {
  readonly text: string;
  readonly end: () => Promise<Outcome<unknown>>;
  /** It was taken back, or the cluster has refused it. */
  readonly onBack?: () => void;
}

/**
 * Ends something when the time in which this can be taken back is over, or when the page is closed. What was sent could not be taken back: with an
 * entity, its likes and friendships are gone.
 */
function endLater(name: string, { text, end, onBack }: End): void {
  const back = (): void => {
    show(name);
    onBack?.();
  };
  const stop = (): void => {
    clearTimeout(timer);
    dismissToast(toast);
    removeEventListener('pagehide', send);
  };
  const send = (): void => {
    stop();
    void end().then((outcome) => {
      if ('failure' in outcome) back();
    });
  };
  const timer = setTimeout(send, UNDO_MS);
  const toast = showToast({
    tone: 'ok',
    text,
    note: `in ${UNDO_MS / 1_000} s`,
    retry: null,
    undo: () => {
      stop();
      back();
    },
  });
  addEventListener('pagehide', send);
  deleting.set(new Set([...deleting.get(), name]));
}
