/** The headers that let a browser show a file, and keep it from running one. A sender may claim any type, so only listed ones are passed on. */
import { labelHeader } from '#server/client/file-label.ts';
import { usualType } from './media-types.ts';
import type { FileLabel } from './stored-files.ts';

type Headers = Readonly<Record<string, string>>;

/** Even a file that is also a page or a script does nothing when it is opened. */
export const sandbox = "default-src 'none'; sandbox";
/** A browser plays an opened video in a page of its own, which loads the file again. */
const mediaPolicy = "default-src 'none'; media-src 'self'; style-src 'unsafe-inline'; sandbox allow-same-origin";
/** Browsers refuse to show a PDF in a sandbox. Their viewer does not run at the origin of the file. */
const pdfPolicy = "default-src 'none'; object-src 'self'; style-src 'unsafe-inline'";

const image = /^image\/(jpeg|png|gif|webp|avif)$/;
const media = /^(video\/(mp4|webm|ogg|quicktime)|audio\/(mpeg|mp4|x-m4a|aac|ogg|webm|flac|wav|x-wav))$/;

/**
 * A longer name is sent only once. By default nginx answers 502 to more than 4 KiB of headers, and each character of a
 * name may take 12 bytes there.
 */
const repeatedNameBytesMax = 1_000;
const plainNameLengthMax = 80;

/** The headers for an export, which needs the name and the type to send the file again. */
export function exportHeaders({ name, type }: FileLabel): Headers {
  return {
    'content-type': 'application/octet-stream',
    'content-disposition': 'attachment',
    [labelHeader]: new URLSearchParams({ name, type }).toString(),
  };
}

/** The headers for a browser. `isDownload`: the URL asks that the file be saved. */
export function fileHeaders({ name, type: sentType }: FileLabel, isDownload: boolean): Headers {
  const type = media.test(sentType) ? sentType : usualType(sentType);
  const isShort = encodeURIComponent(name).length <= repeatedNameBytesMax;
  const served = (disposition: string, contentType: string, policy = sandbox): Headers => ({
    'content-type': contentType,
    'content-disposition': `${isDownload ? 'attachment' : disposition}; ${nameParameters(name)}`,
    'content-security-policy': policy,
    [labelHeader]: new URLSearchParams({ ...(isShort && { name }), type: sentType }).toString(),
  });
  if (image.test(type)) return served('inline', type);
  if (media.test(type)) return served('inline', type, mediaPolicy);
  if (type === 'application/pdf') return served('inline', type, pdfPolicy);
  if (type === 'text/plain') return served('inline', 'text/plain; charset=utf-8');
  // `<img>` shows a drawing without its scripts. With its own type, a script or a style sheet could be loaded by a page of this origin.
  return served('attachment', type === 'image/svg+xml' ? type : 'application/octet-stream');
}

/** A plain name for old programs, and the whole one in UTF-8 (RFC 6266, 4.3, and RFC 8187). */
function nameParameters(name: string): string {
  const encoded = encodeURIComponent(name).replace(/['()*]/g, (each) => `%${each.charCodeAt(0).toString(16)}`);
  return `filename="${name.replace(/[^\w .()-]/gu, '_').slice(-plainNameLengthMax)}"; filename*=UTF-8''${encoded}`;
}
