import { Upload } from 'lucide-react';
import { useRef, useState, type ReactNode } from 'react';
import { newKey } from '#server/client/idempotency-key.ts';
import { parseLocatedJson } from '#server/import-export/seed/located-json.ts';
import { sendLines } from '#server/import-export/seed/send-lines.ts';
import { writeSeed } from '#server/import-export/seed/write-seed.ts';
import { graph } from '../../connection/page-client.ts';
import { countOf } from '../../parts/format.ts';
import { Problem } from '../../parts/states.tsx';
import { showToast } from '../../parts/toasts.ts';
import '../../styles/properties.css';

/** A larger file would keep the page busy for long. `instaface seed` takes it. */
const fileBytesMax = 200_000_000;

/** Imports a file with entities, such as one that the page of an earlier release has saved. */
export function FileImport(): ReactNode {
  const chooser = useRef<HTMLInputElement>(null);
  const [isBusy, setIsBusy] = useState(false);
  const [problem, setProblem] = useState<string | null>(null);
  const attempt = async (file: File): Promise<void> => {
    if (isBusy) return;
    setIsBusy(true);
    setProblem(null);
    await importFile(file).catch((error: unknown) =>
      setProblem(error instanceof Error ? error.message : String(error)),
    );
    setIsBusy(false);
  };
  return (
    <section className="file-import" aria-label="Import">
      <h2>Import</h2>
      <p className="faint">Add a profile, statuses, pictures, likes and friends from a JSON file.</p>
      <div className="buttons">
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
            if (file !== undefined) void attempt(file);
          }}
        />
      </div>
      <Problem text={problem} />
    </section>
  );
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
