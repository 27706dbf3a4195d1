import type { ReactNode } from 'react';
import type { UploadProgress } from '#server/client/client.ts';

/** A bar that shows how much of a file has been sent. It has no value before the upload begins. */
export function SentShare({ progress }: { readonly progress: UploadProgress | null }): ReactNode {
  return <progress aria-label="Sent" value={progress?.loaded} max={progress?.total} />;
}
