/** The headers that let a browser show a file, and keep it from running one. A sender may claim any type, so only listed ones are passed on. */
import type { FileLabel } from './stored-pictures.ts';

type Headers = Readonly<Record<string, string>>;

/** Even a file that is also a page or a script does nothing when it is opened. */
export const sandbox = "default-src 'none'; sandbox";
/** A browser plays an opened video in a page of its own, which loads the file again. */
const mediaPolicy = "default-src 'none'; media-src 'self'; style-src 'unsafe-inline'; sandbox allow-same-origin";
/** Browsers refuse to show a PDF in a sandbox. Their viewer does not run at the origin of the file. */
const pdfPolicy = "default-src 'none'; object-src 'self'; style-src 'unsafe-inline'";

const image = /^image\/(jpeg|png|gif|webp|avif)$/;
const media = /^(video\/(mp4|webm|ogg|quicktime)|audio\/(mpeg|mp4|x-m4a|aac|ogg|webm|flac|wav|x-wav))$/;

/** The name and the type as they are stored, in the form of a query. An export needs them to send the file again. */
export const labelHeader = 'instaface-file';

/** `isDownload`: the address asks that the file be saved. */
export function fileHeaders({ name, type }: FileLabel, isDownload: boolean): Headers {
  const served = (disposition: string, contentType: string, policy = sandbox): Headers => ({
    'content-type': contentType,
    'content-disposition': `${isDownload ? 'attachment' : disposition}; ${nameParameters(name)}`,
    'content-security-policy': policy,
    [labelHeader]: new URLSearchParams({ name, type }).toString(),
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
  return `filename="${name.replace(/[^\w .()-]/gu, '_')}"; filename*=UTF-8''${encoded}`;
}
