import { Download, Upload } from 'lucide-react';
import { useRef, useState, type ReactNode } from 'react';
import { newKey } from '#server/client/idempotency-key.ts';
import { parseLocatedJson } from '#server/import-export/seed/located-json.ts';
import { sendLines } from '#server/import-export/seed/send-lines.ts';
import { writeSeed } from '#server/import-export/seed/write-seed.ts';
import { graph } from '../../connection/page-client.ts';
import { countOf } from '../../parts/format.ts';
import { saveFile } from '../../parts/save-file.ts';
import { Problem } from '../../parts/states.tsx';
import { showToast } from '../../parts/toasts.ts';
import { ownData } from './own-data.ts';
import { useAsksForFriends, useHaveReplies } from '../use-declared.ts';
import '../../styles/properties.css';

/** A larger file would keep the page busy for long. `instaface seed` takes it. */
const fileBytesMax = 200_000_000;

/** The reader's data as a file, and a file with entities for the graph. */
export function OwnFiles({ id, handle }: { readonly id: string; readonly handle: string }): ReactNode {
  const has = { replies: useHaveReplies() === true, requests: useAsksForFriends() === true };
  const chooser = useRef<HTMLInputElement>(null);
  const [isBusy, setIsBusy] = useState(false);
  const [problem, setProblem] = useState<string | null>(null);
  const attempt = async (act: () => Promise<void>): Promise<void> => {
    if (isBusy) return;
    setIsBusy(true);
    setProblem(null);
    await act().catch((error: unknown) => setProblem(error instanceof Error ? error.message : String(error)));
    setIsBusy(false);
  };
  return (
    <section className="own-files" aria-label="Your data">
      <h2>Your data</h2>
      <p className="faint">
        One file has your profile, statuses, pictures, likes and friends. You can import it again.
      </p>
      <div className="buttons">
        <button
          type="button"
          className="button"
          aria-disabled={isBusy}
          onClick={() => void attempt(async () => save(`${handle}.json`, await ownData(id, has)))}
        >
          <Download size={15} aria-hidden /> Download your data
        </button>
        <button
          type="button"
          className="button"
          aria-disabled={isBusy}
          onClick={() => isBusy || chooser.current?.click()}
        >
          <Upload size={15} aria-hidden /> Import a file
        </button>
        <input
          ref={chooser}
          type="file"
          hidden
          aria-label="File to import"
          accept=".json,.jsonl,.ndjson,application/json"
          onChange={({ target }) => {
            const [file] = target.files ?? [];
            // The same file can be chosen again after it was corrected.
            target.value = '';
            if (file !== undefined) void attempt(() => importFile(file));
          }}
        />
      </div>
      <Problem text={problem} />
    </section>
  );
}

function save(name: string, content: object): void {
  saveFile(name, new Blob([JSON.stringify(content, null, 2)], { type: 'application/json' }));
}

async function importFile(file: File): Promise<void> {
  if (file.size > fileBytesMax)
    throw new Error(
      `${file.name} has more than ${fileBytesMax / 1_000_000} MB. Import it with the command instaface seed.`,
    );
  const json = parseLocatedJson(file.name, await file.text());
  const sending = { file: file.name, target: { startIndex: 0 }, onRefused: null };
  const { created, present, doubts } = await writeSeed({
    ...json,
    file: file.name,
    client: graph,
    send: (batch) => sendLines(graph, { ...batch, keyOf: () => newKey() }, sending),
  });
  const text = created === 0 ? 'Nothing new' : countOf(created, 'new item', 'new items');
  showToast({
    tone: 'ok',
    text: `${file.name}: ${text}`,
    note: [...(present === 0 ? [] : [`${present} were there already`]), ...doubts].join('; '),
    retry: null,
  });
}
