/** Sends the bytes of an upload. Browsers, Node and React Native differ in how they report its progress. */
import { overHttp1 } from './over-http1.ts';

export interface UploadProgress {
  /** How many bytes have left the program. It begins at 0 again if the file is sent to another node. */
  readonly loaded: number;
  /** The size of the file. */
  readonly total: number;
}

export interface Upload {
  /** Bytes stay bytes, since React Native cannot make a Blob of them. */
  readonly content: Blob | ReturnType<Uint8Array['slice']>;
  readonly size: number;
  readonly onProgress?: ((progress: UploadProgress) => void) | undefined;
}

interface Sending {
  readonly headers: Readonly<Record<string, string>>;
  readonly signal: AbortSignal;
}

export type HttpAnswer = Pick<Response, 'status' | 'text'>;

const partBytes = 65_536;
/** The size of the largest picture. */
const copiedBytesMax = 25 * 2 ** 20;

export async function postFile(url: string, upload: Upload, sending: Sending): Promise<HttpAnswer> {
  const { content, size: total, onProgress } = upload;
  let reported = -1;
  const report = (loaded: number): void => {
    // An error of the listener must not look like one of the network.
    if (loaded > reported && onProgress) void Promise.resolve({ loaded, total }).then(onProgress);
    reported = loaded;
  };
  report(0);
  const answer = await (onProgress && typeof XMLHttpRequest !== 'undefined'
    ? postByXhr(url, content, { ...sending, report })
    : fetch(url, { method: 'POST', body: content, ...sending, ...optionsForNode(upload, { ...sending, report }) }));
  if (answer.status === 201) report(total);
  return answer;
}

type Reporting = Sending & { readonly report: (loaded: number) => void };

/** The `fetch` of browsers and of React Native does not say how far an upload has come. */
function postByXhr(url: string, content: Upload['content'], { headers, signal, report }: Reporting) {
  return new Promise<HttpAnswer>((resolve, reject) => {
    const request = new XMLHttpRequest();
    request.open('POST', url);
    for (const [name, value] of Object.entries(headers)) request.setRequestHeader(name, value);
    request.upload.addEventListener('progress', ({ loaded }) => report(loaded));
    request.addEventListener('load', () => resolve({ status: request.status, text: async () => request.responseText }));
    for (const event of ['error', 'abort', 'timeout'])
      request.addEventListener(event, () => reject(new Error('the connection has failed')));
    signal.addEventListener('abort', () => request.abort());
    request.send(content);
  });
}

/** Further options for the `fetch` of Node. Other platforms get none. */
function optionsForNode(upload: Upload, { headers, report }: Reporting): object {
  // By default Node waits five minutes for an answer, even while bytes still leave. `watchTransfer` limits the wait.
  const options = overHttp1({ headersTimeout: 0 });
  if (!('dispatcher' in options)) return {};
  const allHeaders = { ...headers, 'content-length': String(upload.size) };
  return {
    ...options,
    // To follow a redirect, Node would keep a copy of the whole file in memory.
    ...(upload.size > copiedBytesMax && { redirect: 'error', window: null }),
    ...(upload.onProgress && { body: partsOf(upload, report), duplex: 'half', headers: allHeaders }),
  };
}

async function* partsOf({ content, size }: Upload, report: Reporting['report']): AsyncGenerator<Uint8Array> {
  for (let at = 0; at < size; at += partBytes) {
    const part = content.slice(at, at + partBytes);
    yield 'size' in part ? new Uint8Array(await part.arrayBuffer()) : part;
    report(Math.min(size, at + partBytes));
  }
}
