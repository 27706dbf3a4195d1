import type { PersonLineFragment } from '../../generated/graphql.ts';
import { UnfriendDocument, DeletePersonDocument, DeleteStatusDocument } from '../../generated/later/graphql.ts';
import { dismissToast, showToast, UNDO_MS } from '../../parts/toasts.ts';
import { actAs, actingPerson, type ActingPerson } from './acting-person.ts';
import { foresee } from './own-edges.ts';
import { deleting } from './own-tools.ts';
import { perform, type Act, type Committed } from './perform.ts';

/** Hides a status or a profile of the reader at once, and deletes it later. */
export async function deleteLater({
  kind,
  id,
}: {
  readonly kind: 'status' | 'profile';
  readonly id: string;
}): Promise<void> {
  const me = actingPerson.get();
  const [name, document] = kind === 'status' ? ['Status', DeleteStatusDocument] : ['Profile', DeletePersonDocument];
  deleting.set(new Set([...deleting.get(), id]));
  if (kind === 'profile') actAs(null);
  const act = { document, input: { id }, done: `${name} deleted`, refused: `${name} not deleted` };
  if ('data' in (await performLater(`${name} will be deleted`, act))) return;
  deleting.set(new Set([...deleting.get()].filter((other) => other !== id)));
  if (kind === 'profile') actAs(me);
}

/** Ends a friendship where a new one would have to be accepted again. */
export function unfriendLater(me: ActingPerson, { id, name }: Pick<PersonLineFragment, 'id' | 'name'>): void {
  const sent = performLater(`Your friendship with ${name} will end`, {
    document: UnfriendDocument,
    input: { user: me.id, friend: id },
    done: `No longer friends with ${name}`,
    refused: `Could not unfriend ${name}`,
  });
  void foresee(sent, { me, type: 'friend', to: id, isPresent: false });
}

/**
 * Sends a mutation when the time in which it can be taken back is over, or when the page is closed. What was sent could not be taken back: with an
 * entity, its likes and friendships are gone. The result has no `data` if it was taken back or refused.
 */
function performLater(text: string, act: Act<Committed>): Promise<object> {
  return new Promise((resolve) => {
    const end = (result: object): void => {
      clearTimeout(timer);
      dismissToast(toast);
      removeEventListener('pagehide', send);
      resolve(result);
    };
    const send = (): void => end(perform({ ...act, keepalive: true }));
    const timer = setTimeout(send, UNDO_MS);
    const toast = showToast({ tone: 'ok', text, note: `in ${UNDO_MS / 1_000} s`, retry: null, undo: () => end({}) });
    addEventListener('pagehide', send);
  });
}
