import type { ReactNode } from 'react';
import { downloadMyData } from '#server/client/download.ts';
import { graph } from '../connection/page-client.ts';
import { saveFile } from '../parts/save-file.ts';
import { useIsSocial } from '../social/use-declared.ts';
import { AccountForm } from './account-form.tsx';

/** Saves what the deletion of the reader's account would remove. */
export function DownloadForm(): ReactNode {
  const along = useIsSocial() ? ['posted'] : [];
  const download = async (): Promise<void> => saveFile('my-data.jsonl', await downloadMyData(graph, { along }));
  return (
    <AccountForm does="Download everything" act={download}>
      <p className="faint">
        The file has all that deleting your account would remove, as far as you may see it. Pictures and files are
        links, and private ones work for half an hour.
      </p>
    </AccountForm>
  );
}
