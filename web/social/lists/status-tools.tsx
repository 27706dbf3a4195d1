import { Share2 } from 'lucide-react';
import type { ReactNode } from 'react';
import { pageRoot } from '../../connection/page-client.ts';
import type { StatusCardFragment } from '../../generated/graphql.ts';
import { beginningOf } from '../../parts/format.ts';
import { showToast } from '../../parts/toasts.ts';
import { useActingPerson } from '../actions/acting-person.ts';
import { ownTask } from '../actions/own-tools.ts';
import { ReplyNote } from '../replies.tsx';

/** What a reader can do with a status besides liking it. */
export function StatusTools({ status }: { readonly status: StatusCardFragment }): ReactNode {
  const me = useActingPerson();
  return (
    <>
      <ReplyNote status={status} />
      <button
        type="button"
        className="act"
        aria-label="Share"
        title="Share"
        onClick={() => void shareLink(`${pageRoot}/s/${status.id}`, beginningOf(status.text, 80))}
      >
        <Share2 size={15} aria-hidden />
      </button>
      {me === null || status.author?.id !== me.id ? null : (
        <>
          <button type="button" className="act" onClick={() => ownTask.set({ does: 'edit', id: status.id })}>
            Edit
          </button>
          <button type="button" className="act" onClick={() => ownTask.set({ does: 'delete', id: status.id })}>
            Delete
          </button>
        </>
      )}
    </>
  );
}

/** Opens the dialog with which this device shares links. Browsers without one copy the link. */
export async function shareLink(url: string, title: string): Promise<void> {
  // Both are missing in pages that were loaded without TLS, except from this machine.
  const { share, clipboard } = navigator as Partial<Navigator>;
  try {
    if (share !== undefined) return await share.call(navigator, { title, url });
    if (clipboard === undefined) throw new Error('this page may not copy');
    await clipboard.writeText(url);
    showToast({ tone: 'ok', text: 'Link copied', note: '', retry: null });
  } catch (error) {
    // The reader has closed the dialog.
    if ((error as Error).name === 'AbortError') return;
    showToast({ tone: 'bad', text: 'Copy this link:', note: url, retry: null });
  }
}
