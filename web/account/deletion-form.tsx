import { useState, type ReactNode } from 'react';
import { graph } from '../connection/page-client.ts';
import { askForPasskey, canUsePasskeys } from '../connection/passkeys.ts';
import { DeleteStatusDocument, OwnStatusesDocument } from '../generated/later/graphql.ts';
import { deleteLater } from '../social/actions/deletions.ts';
import { AccountForm, deleteAccount } from './account-form.tsx';
import { providerButtons } from './open-id.tsx';
import { ProvenForm } from './proven-form.tsx';
import { useOwnAccount } from './use-own-account.ts';

/** Deletes the reader's account, or their profile if they have none. `user`: its id, if the person is of the social graph. */
export function DeletionForm({ user }: { readonly user: string | null }): ReactNode {
  const [takesStatuses, setTakesStatuses] = useState(false);
  const { connected } = useOwnAccount();
  const offer = user !== null && (
    <>
      <p className="faint">
        Your friendships and likes are deleted too. Statuses that you leave stay public, without your name.
      </p>
      <label className="check">
        <input type="checkbox" checked={takesStatuses} onChange={({ target }) => setTakesStatuses(target.checked)} />
        Also delete my statuses and their pictures, for good
      </label>
    </>
  );
  if (graph.session === null && user !== null) {
    const remove = async (): Promise<void> => {
      for (const id of takesStatuses ? await statusesOf(user) : [])
        await graph.mutate(DeleteStatusDocument, { input: { id } });
      void deleteLater({ kind: 'profile', id: user });
    };
    return (
      <AccountForm does="Delete my profile" tone="danger" act={remove}>
        {offer}
      </AccountForm>
    );
  }
  const along = takesStatuses ? ['posted'] : [];
  const withPasskey = async (): Promise<void> => deleteAccount({ passkey: await askForPasskey(), along });
  const others = {
    ...(canUsePasskeys && { 'Delete with a passkey': withPasskey }),
    ...providerButtons('Delete with', connected, { does: 'delete', along }),
  };
  return (
    <ProvenForm
      does="Delete my account"
      tone="danger"
      act={(proof) => deleteAccount({ ...proof, along })}
      others={others}
    >
      {offer}
      <p className="faint">This cannot be undone.</p>
    </ProvenForm>
  );
}

/** The ids of a person's statuses, from a cursor on. */
async function statusesOf(id: string, after: string | null = null): Promise<readonly string[]> {
  const { user } = await graph.query(OwnStatusesDocument, { id, after });
  if (!user?.statuses) return [];
  const { nodes, pageInfo } = user.statuses;
  const rest = pageInfo.hasNextPage ? await statusesOf(id, pageInfo.endCursor) : [];
  return [...nodes.flatMap((node) => node?.id ?? []), ...rest];
}
