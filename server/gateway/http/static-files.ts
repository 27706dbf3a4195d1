import { createHash } from 'node:crypto';
import { readFileSync, readdirSync, statSync } from 'node:fs';
import { dirname, extname, join, relative, sep } from 'node:path';
import { reply, type Exchange } from './reply.ts';

const contentTypes: Readonly<Record<string, string>> = {
  '.html': 'text/html; charset=utf-8',
  '.js': 'text/javascript; charset=utf-8',
  '.mjs': 'text/javascript; charset=utf-8',
  '.css': 'text/css; charset=utf-8',
  '.json': 'application/json; charset=utf-8',
  '.webmanifest': 'application/manifest+json; charset=utf-8',
  '.map': 'application/json; charset=utf-8',
  '.txt': 'text/plain; charset=utf-8',
  '.svg': 'image/svg+xml; charset=utf-8',
  '.png': 'image/png',
  '.jpg': 'image/jpeg',
  '.ico': 'image/x-icon',
  '.webp': 'image/webp',
  '.woff2': 'font/woff2',
  '.wasm': 'application/wasm',
};
/** The build stores compressed copies beside each file, so that nodes need not compress files for visitors. The best coding comes first. */
const codings = [
  { name: 'br', suffix: '.br' },
  { name: 'gzip', suffix: '.gz' },
] as const;
/** The maximum size of the client, which is kept in memory as a whole. */
const folderBytesMax = 64 * 1024 * 1024;

interface StaticFile {
  readonly type: string;
  readonly body: Buffer;
  readonly tag: string;
  /** The name changes with the content, so browsers need not check for a newer version. */
  readonly immutable: boolean;
  readonly compressed: readonly { readonly coding: string; readonly body: Buffer }[];
}

/**
 * Serves the files of the built web client, which are read at start. A path is only looked up among these files, so it cannot lead out of
 * the folder. Any other path is a page of the client, which does its own routing.
 */
export class StaticFiles {
  readonly #files: ReadonlyMap<string, StaticFile>;

  constructor(folder: string) {
    this.#files = readFiles(folder);
  }

  /** Returns false if there is no such file and the request does not ask for a page. `policy`: the content security policy of pages. */
  serve(exchange: Exchange, path: string, policy: () => string): boolean {
    const file = this.#files.get(path === '/' ? '/index.html' : path) ?? this.#pageAt(path, exchange);
    if (file === undefined) return false;
    const { headers } = exchange.request;
    const isPage = file.type.startsWith('text/html');
    const common = {
      'cache-control': file.immutable ? 'public, max-age=31536000, immutable' : 'no-cache',
      etag: file.tag,
      vary: 'Accept-Encoding',
      ...(isPage ? { 'content-security-policy': policy(), 'cross-origin-opener-policy': 'same-origin' } : {}),
    };
    if (headers['if-none-match'] === file.tag) {
      reply(exchange, { status: 304, headers: common });
      return true;
    }
    const compressed = file.compressed.find(({ coding }) => accepts(headers['accept-encoding'], coding));
    reply(exchange, {
      status: 200,
      headers: {
        ...common,
        'content-type': file.type,
        ...(compressed ? { 'content-encoding': compressed.coding } : {}),
      },
      body: compressed?.body ?? file.body,
    });
    return true;
  }

  /** The page of the client, which names its files relative to `/`, with their addresses relative to `path`. */
  #pageAt(path: string, { request }: Exchange): StaticFile | undefined {
    const { accept = '*/*' } = request.headers;
    const page = isPage(path) && /text\/html|\*\/\*/.test(accept) ? this.#files.get('/index.html') : undefined;
    const root = relativeRoot(path);
    if (page === undefined || root === './') return page;
    const body = Buffer.from(page.body.toString('utf8').replaceAll('="./', `="${root}`));
    return { ...page, body, tag: page.tag.replace(/"$/, `-${root.length}"`), compressed: [] };
  }
}

/** The way from a path to `/`, such as `../` from `/u/7`. Absolute paths would lead out of a node that a proxy serves below a path. */
export function relativeRoot(path: string): string {
  return '../'.repeat(path.split('/').length - 2) || './';
}

/** Whether an Accept-Encoding header names the coding, and not with `q=0`. */
function accepts(header = '', coding: string): boolean {
  return header.split(',').some((part) => {
    const [name = '', quality = ''] = part.toLowerCase().split(';');
    return name.trim() === coding && !/^ *q=0(\.0*)? *$/.test(quality);
  });
}

/**
 * Whether the path can be a page of the client. Below the top level only `/assets/` contains files, so other names there may have any
 * ending: a handle may contain dots, and may well be `node.js`. So may a name after `/@`.
 */
function isPage(path: string): boolean {
  if (/^\/(?:@|%40)[^/]+$/.test(path)) return true;
  const isAtTop = dirname(path) === '/';
  return /^\/[a-z]/i.test(path) && !path.startsWith('/assets/') && !(isAtTop && extname(path) in contentTypes);
}

function readFiles(folder: string): ReadonlyMap<string, StaticFile> {
  const bodies = new Map(filePaths(folder).map((path) => [path, readFileSync(path)]));
  const bytes = bodies.values().reduce((sum, body) => sum + body.length, 0);
  if (bytes > folderBytesMax) throw new Error(`The web client in ${folder} is larger than ${folderBytesMax} bytes.`);
  const files = new Map<string, StaticFile>();
  for (const [path, body] of bodies) {
    if (codings.some(({ suffix }) => path.endsWith(suffix))) continue;
    const name = `/${relative(folder, path).split(sep).join('/')}`;
    files.set(name, {
      type: contentTypes[extname(path)] ?? 'application/octet-stream',
      body,
      tag: `"${createHash('sha256').update(body).digest('base64url')}"`,
      immutable: name.startsWith('/assets/'),
      compressed: codings.flatMap(({ name: coding, suffix }) => {
        const compressed = bodies.get(`${path}${suffix}`);
        return compressed === undefined ? [] : [{ coding, body: compressed }];
      }),
    });
  }
  return files;
}

function filePaths(folder: string): readonly string[] {
  if (statSync(folder, { throwIfNoEntry: false }) === undefined) return [];
  return (
    readdirSync(folder, { recursive: true, withFileTypes: true })
      .filter((entry) => entry.isFile())
      .map((entry) => join(entry.parentPath, entry.name))
      // Files and folders that begin with a dot are for tools, such as the bundler's manifest.
      .filter(
        (path) =>
          !relative(folder, path)
            .split(sep)
            .some((part) => part.startsWith('.')),
      )
  );
}
