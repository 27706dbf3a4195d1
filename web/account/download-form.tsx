import type { ReactNode } from 'react';
import { downloadMyData } from '#server/client/download.ts';
import { graph } from '../connection/page-client.ts';
import { saveFile } from '../parts/save-file.ts';
import { useIsSocial } from '../social/use-declared.ts';
import { AccountForm, done } from './account-form.tsx';

/** Saves what the deletion of the reader's account would remove. */
export function DownloadForm(): ReactNode {
  const along = useIsSocial() ? ['posted'] : [];
  const download = async (): Promise<void> => {
    const file = await downloadMyData(graph, { along });
    saveFile('my-data.jsonl', file);
    const [, count] = /"filesLeftOut":(\d+)\}\s*$/.exec(await file.slice(-100).text()) ?? [];
    if (count !== undefined) throw new Error(`The download is saved, but lacks ${count} of your files. It names them.`);
    done('Your data is saved as my-data.jsonl.');
  };
  return (
    <AccountForm does="Download everything" act={download}>
      <p className="faint">
        The file has all that deleting your account would remove, as far as you may see it. That includes pictures and
        files. It leaves out what stays after the deletion, and your password.
      </p>
    </AccountForm>
  );
}
