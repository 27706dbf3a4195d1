import { useEffect, useRef, useState, type ReactNode } from 'react';
import { GraphError, type FileOptions } from '#server/client/client.ts';
import { labelIn } from '#server/client/file-label.ts';
import { graph, nodeRoot } from '../connection/page-client.ts';
import { SentShare } from '../parts/sent-share.tsx';
import { Problem } from '../parts/states.tsx';
import { useUpload, type Sent } from '../parts/use-upload.ts';

export function isFileType(type: string): boolean {
  return type === 'File' || type === 'PrivateFile';
}

/** The files that this page has sent. A private one has no path that works until it is saved. */
const sentLabels = new Map<string, string>();

function labelOf(name: string, bytes: number): string {
  const [unit, scale] = bytes < 1e3 ? ['bytes', 1] : bytes < 1e6 ? ['kB', 1e3] : ['MB', 1e6];
  return `${name} (${Number((bytes / scale).toPrecision(3))} ${unit})`;
}

/** Links to the files in the value of a property. */
export function FileLinks({ value }: { readonly value: unknown }): ReactNode {
  const paths = [value].flat().filter((each) => typeof each === 'string');
  return paths.map((path, index) => (
    <span key={`${index} ${path}`} className="written">
      {index === 0 ? null : ', '}
      <FileLink path={path} />
    </span>
  ));
}

/** The headers of a file have its name and size, so that every query of the page can stay as it is. */
function FileLink({ path }: { readonly path: string }): ReactNode {
  const url = `${nodeRoot}/${path}`;
  const [found, setFound] = useState<{ readonly label: string } | 'missing' | null>(null);
  useEffect(() => {
    const left = new AbortController();
    const show = ({ headers, status }: Response): void => {
      const name = labelIn(headers)?.name;
      if (name !== undefined) setFound({ label: labelOf(name, Number(headers.get('content-length'))) });
      else if (status === 404) setFound('missing');
    };
    fetch(url, { method: 'HEAD', cache: 'no-store', signal: left.signal }).then(show, () => undefined);
    return () => left.abort();
  }, [url]);
  if (found === 'missing') return <bdi className="faint">{sentLabels.get(path) ?? 'taken down, or missing'}</bdi>;
  return (
    <a href={url} target="_blank" rel="noreferrer">
      <bdi>{found?.label ?? 'file'}</bdi>
    </a>
  );
}

async function sendFile(file: File, options: FileOptions): Promise<Sent> {
  try {
    const path = await graph.sendFile(file, options);
    sentLabels.set(path, labelOf(file.name, file.size));
    return { path };
  } catch (error) {
    if (!(error instanceof GraphError)) throw error;
    return { problem: `Not sent: ${error.message}` };
  }
}

interface FileInputProps {
  readonly id?: string;
  readonly describedBy?: string | undefined;
  readonly paths: readonly string[];
  readonly isList: boolean;
  readonly isPrivate: boolean;
  readonly onChange: (paths: readonly string[]) => void;
}

/** A field for files. Each is sent when it is chosen, so that the form only has its path. */
export function FileInput({ paths, describedBy, id, isList, isPrivate, onChange }: FileInputProps): ReactNode {
  const input = useRef<HTMLInputElement>(null);
  const { isSending, problem, progress, upload } = useUpload(input, (path) =>
    onChange(isList ? [...paths, path] : [path]),
  );
  return (
    <div className="tools">
      <FileLinks value={paths} />
      <button
        type="button"
        id={id}
        className="button"
        // Its label is the name of the field, which would replace what it does.
        aria-labelledby={id}
        aria-describedby={describedBy}
        aria-disabled={isSending}
        onClick={() => isSending || input.current?.click()}
      >
        {isSending ? 'Sending' : isList ? 'Add a file' : 'Choose a file'}
      </button>
      {isSending ? <SentShare progress={progress} /> : null}
      {paths.length === 0 ? null : (
        <button type="button" className="act" onClick={() => onChange(paths.slice(0, -1))}>
          {paths.length === 1 ? 'Remove' : 'Remove the last'}
        </button>
      )}
      <input
        ref={input}
        type="file"
        hidden
        onChange={({ target }) => {
          const file = target.files?.[0];
          if (file) void upload((onProgress) => sendFile(file, { private: isPrivate, onProgress }));
          target.value = '';
        }}
      />
      <Problem text={problem} />
    </div>
  );
}
