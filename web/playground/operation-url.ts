import type { PlaygroundSearch } from '../shell/page-search.ts';

/** Longest text that is unpacked, in bytes. Nodes do not accept longer operations, and a link must not fill the memory of a page. */
const bytesMax = 100_000;

/** Packs a text for a URL: deflate (RFC 1951), then base64url (RFC 4648, section 5) without padding. */
export async function packText(text: string): Promise<string> {
  const stream = new Blob([text]).stream().pipeThrough(new CompressionStream('deflate-raw'));
  const packed = new Uint8Array(await new Response(stream).arrayBuffer());
  return btoa(Array.from(packed, (byte) => String.fromCharCode(byte)).join(''))
    .replaceAll('+', '-')
    .replaceAll('/', '_')
    .replace(/=+$/, '');
}

/** The text that `packText` packed; null for anything else, and for a text longer than `bytesMax`. */
export async function unpackText(packed: string | undefined): Promise<string | null> {
  if (packed === undefined) return null;
  try {
    const bytes = Uint8Array.from(atob(packed.replaceAll('-', '+').replaceAll('_', '/')), (byte) => byte.charCodeAt(0));
    const reader = new Blob([bytes]).stream().pipeThrough(new DecompressionStream('deflate-raw')).getReader();
    const decoder = new TextDecoder('utf-8', { fatal: true });
    let text = '';
    let length = 0;
    for (;;) {
      const { done, value } = await reader.read();
      if (done) return text + decoder.decode();
      length += value.length;
      if (length > bytesMax) {
        await reader.cancel();
        return null;
      }
      text += decoder.decode(value, { stream: true });
    }
  } catch {
    return null;
  }
}

export interface TabContent {
  readonly query: string | null;
  readonly variables?: string | null;
  readonly operationName?: string | null;
}

/** The URL parameters that open the playground with this content in its editors. */
export async function urlOfOperation({ query, variables, operationName }: TabContent): Promise<PlaygroundSearch> {
  if (query === null || query.trim() === '') return {};
  return {
    q: await packText(query),
    ...(variables ? { v: await packText(variables) } : {}),
    ...(operationName ? { op: operationName } : {}),
  };
}
