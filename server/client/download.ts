/** Receives the download of a person's data, and tells a whole one from one that is cut. */
import type { CutLine, EndLine } from '#schema/graph-lines.ts';
import { dataOf, failure, type GraphResult } from './operations.ts';

/** Reads a file. `onProgress` lets the timeout begin again. */
export type Receive = (response: Response, onProgress: () => void) => Promise<GraphResult>;

/** What `connect` returns. */
interface Client {
  getFile(path: string, receive: Receive, signal?: AbortSignal): Promise<GraphResult>;
}

/** The last line is shorter than this. */
const tailBytes = 2_000;

/**
 * Downloads what the deletion of the person's account would remove, as far as they may read it: a file with lines of JSON. `along` is as in
 * `deleteAccount`. Rejects with `GraphError`, also if the download is cut.
 *
 * @example
 * const file = await downloadMyData(graph, { along: ['posted'] });
 */
export async function downloadMyData(
  graph: Client,
  { along = [], signal }: { readonly along?: readonly string[]; readonly signal?: AbortSignal } = {},
): Promise<Blob> {
  const path = `my-data?along=${encodeURIComponent(along.join())}`;
  const { file }: { readonly file: Blob } = dataOf(await graph.getFile(path, receive, signal));
  return file;
}

/** `onProgress`: called for each part that arrives. It is not called where `fetch` has no streams, as in React Native. */
async function receive(response: Response, onProgress: () => void): Promise<GraphResult> {
  const file = await blobOf(response, onProgress);
  // A Blob of React Native has no `text`.
  const tail = await new Response(file.slice(Math.max(0, file.size - tailBytes))).text();
  const last = lineIn(tail.trimEnd().split('\n').pop() ?? '');
  if (last?.kind === 'end') return { data: { file } };
  if (last?.kind === 'cut') return { errors: [{ message: last.message, extensions: { code: last.code } }] };
  return { errors: [failure('the download has ended early')] };
}

async function blobOf(response: Response, onProgress: () => void): Promise<Blob> {
  const reader = response.body?.getReader();
  if (reader === undefined) return response.blob();
  const parts: Blob[] = [];
  const decoder = new TextDecoder();
  for (let part = await reader.read(); !part.done; part = await reader.read()) {
    // A browser can move a Blob to its disk. React Native makes one of strings, but not of bytes.
    parts.push(new Blob([decoder.decode(part.value, { stream: true })]));
    onProgress();
  }
  return new Blob(parts, { type: response.headers.get('content-type') ?? '' });
}

function lineIn(text: string): EndLine | CutLine | null {
  try {
    return JSON.parse(text) as EndLine | CutLine | null;
  } catch {
    return null;
  }
}
