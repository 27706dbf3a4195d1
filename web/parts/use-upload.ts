import { useEffect, useRef, useState, type RefObject } from 'react';
import type { UploadProgress } from '#server/client/client.ts';

export type Sent = { readonly path: string } | { readonly problem: string };

interface Upload {
  readonly isSending: boolean;
  readonly progress: UploadProgress | null;
  readonly problem: string | null;
  readonly upload: (send: (onProgress: (progress: UploadProgress) => void) => Promise<Sent>) => Promise<void>;
}

/** The upload of a field. While it runs, the reader can edit the form of `input`, but cannot submit it. */
export function useUpload(input: RefObject<HTMLInputElement | null>, onSent: (path: string) => void): Upload {
  const [isSending, setIsSending] = useState(false);
  const [progress, setProgress] = useState<UploadProgress | null>(null);
  const [problem, setProblem] = useState<string | null>(null);
  // The callback from the start of the upload would undo what the reader has changed since.
  const latestOnSent = useRef(onSent);
  useEffect(() => {
    latestOnSent.current = onSent;
  });
  const refuseSubmit = (event: Event): void => {
    event.preventDefault();
    event.stopPropagation();
    setProblem('Wait until this is sent.');
  };
  const upload: Upload['upload'] = async (send) => {
    const form = input.current?.form;
    form?.addEventListener('submit', refuseSubmit);
    setIsSending(true);
    setProgress(null);
    setProblem(null);
    try {
      const sent = await send(setProgress);
      setProblem('problem' in sent ? sent.problem : null);
      if ('path' in sent) latestOnSent.current(sent.path);
    } finally {
      form?.removeEventListener('submit', refuseSubmit);
      setIsSending(false);
    }
  };
  return { isSending, progress, problem, upload };
}
