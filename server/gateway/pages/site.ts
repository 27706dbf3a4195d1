import { basename, dirname, extname } from 'node:path/posix';
import { repairedLink } from '#schema/account-links.ts';
import type { GatewayConfig } from '../gateway-config.ts';
import { refuse, reply, type Exchange } from '../http/reply.ts';
import { findFallback } from './fallback-page.ts';
import { contentTypeOf } from './file-names.ts';
import { isCode, isHashed } from './hashed-files.ts';
import { keptCopyOf } from './kept-assets.ts';
import { guardedWorker, isForWorker, type RoutePlace } from './service-worker.ts';
import { decoded, findFile, isPublicPath, serveFile } from './static-files.ts';

/** The app chooses its own content security policy. Maps and embedded videos need the usual referrer of browsers. */
const appHeaders = { 'referrer-policy': 'strict-origin-when-cross-origin', 'x-frame-options': 'SAMEORIGIN' };
/** Another node, or the next build, may have a missing file. */
const uncached = { 'cache-control': 'no-store' };
/** The paths of the gateway itself. The app's worker keeps the forms that are posted to `/api/`, as for a share target. */
const gatewayPlaces: readonly RoutePlace[] = [
  ...['/graphql', '/metrics', '/_'].map((path) => ({ method: 'GET', path })),
  ...['/api/', '/health/', '/_/'].map((prefix) => ({ method: 'GET', prefix })),
  { method: 'POST', path: '/graphql' },
];

interface SiteOptions extends Pick<GatewayConfig, 'dataFolder' | 'pages'> {
  /** The folder of the built console. */
  readonly clientFolder: string;
  /** The content security policy of the console. */
  readonly clientPolicy: () => string;
  /** The routes of the modules. */
  readonly routes: readonly RoutePlace[];
}

/** Answers the paths that no route takes: with the app's pages and the console under `/_/`, or with the console alone. */
export class Site {
  /** The path of the playground, without the first slash. */
  readonly playground: string;
  readonly #options: SiteOptions;

  constructor(options: SiteOptions) {
    this.#options = options;
    this.playground = options.pages === undefined ? 'playground' : '_/playground';
  }

  /** `path`: as in the request line, without the query. */
  async serve(exchange: Exchange, path: string): Promise<void> {
    const { pages } = this.#options;
    if (pages === undefined) return this.#serveClient(exchange, path);
    if (path === '/_') return redirect(exchange, './_/');
    if (path.startsWith('/_/')) return this.#serveClient(exchange, path.slice(2));
    return this.#serveApp(exchange, path, pages);
  }

  async #serveClient(exchange: Exchange, path: string): Promise<void> {
    const { clientFolder: folder, clientPolicy, pages } = this.#options;
    if (path !== '/' && path !== '/index.html') {
      if (await serveFile(exchange, { folder, path, isImmutable: path.startsWith('/assets/') })) return;
      if (!isClientPage(exchange, path)) return refuseMissing(exchange);
    }
    const headers = { 'content-security-policy': clientPolicy(), 'cross-origin-opener-policy': 'same-origin' };
    const edit = (text: string): string =>
      relocated(pages === undefined ? text : text.replace('<html', '<html data-beside-app'), rootFrom(path));
    if (await serveFile(exchange, { folder, path: '/index.html', headers, edit })) return;
    replyNotBuilt(exchange, 404, 'The console is not built: <code>npm run build</code>.');
  }

  async #serveApp(exchange: Exchange, sent: string, folder: string): Promise<void> {
    const path = decoded(sent);
    if (path === null || !isPublicPath(path)) return serveFallback(exchange, sent, folder);
    const { dataFolder, routes } = this.#options;
    const isFolder = path.endsWith('/');
    const places = [
      ...(isFolder ? [`${path}index.html`] : [path, `${path}.html`]).map((path) => ({ folder, path })),
      ...(dataFolder && isCode(path) ? [keptCopyOf(dataFolder, path)] : []),
    ];
    const guarded = (text: string): string => guardedWorker(text, rootFrom(sent), [...gatewayPlaces, ...routes]);
    const manner =
      isForWorker(exchange.request) && /\.m?js$/.test(path)
        ? { headers: { ...appHeaders, ...uncached }, edit: guarded }
        : { headers: appHeaders, isImmutable: isHashed(path) };
    for (const place of places) if (await serveFile(exchange, { ...place, ...manner })) return;
    // The relative URLs of a page work only at its own path, with or without the slash.
    if (await findFile(folder, sent.endsWith('/') ? `${path.slice(0, -1)}.html` : `${path}/index.html`))
      return redirect(exchange, isFolder ? `../${basename(sent)}` : `./${basename(sent)}/`);
    const link = repairedLink(`./${basename(sent)}`);
    if (link !== null) return reply(exchange, { status: 302, headers: { ...uncached, location: link } });
    return serveFallback(exchange, sent, folder);
  }
}

/** Answers a path without a file. A browser gets a page also with the status 404, so a router can still show its route. */
async function serveFallback(exchange: Exchange, sent: string, folder: string): Promise<void> {
  const path = decoded(sent);
  if (!wantsPage(exchange, path ?? '')) return refuseMissing(exchange);
  const isRoute = path !== null && !namesFile(path);
  const page = await findFallback(folder, { path: path ?? '/', isRoute });
  if (page !== null) {
    const headers = { ...appHeaders, vary: 'Accept, Accept-Encoding' };
    const base = rootFrom(sent) + encodeURI(page.path.slice(1, page.path.lastIndexOf('/') + 1));
    const edit = (text: string): string => relocated(text, base);
    if (
      await serveFile(exchange, { folder, path: page.path, isErrorPage: page.isErrorPage || !isRoute, headers, edit })
    )
      return;
  }
  replyNotBuilt(exchange, 503, 'The pages are not built: the folder of <code>--pages</code> has no index.html.');
}

/**
 * Makes the URLs in `index.html` relative to a deep link: at `/u/7`, `./main.js` becomes `../main.js`. Absolute
 * paths would lead out of a node that a proxy serves below a path.
 */
function relocated(page: string, base: string): string {
  return /<base\s/i.test(page) ? page : page.replaceAll(/(?<=\s(?:href|src)=")\.\//g, () => base);
}

/** The relative URL that leads from a path to `/`. */
function rootFrom(path: string): string {
  return '../'.repeat(Math.max(0, path.split('/').length - 2)) || './';
}

/**
 * Whether the request can be for a page of the console. Below the top level only `/assets/` contains files, so other
 * names there may have any ending: a handle may contain dots, and may well be `node.js`. So may a name after `/@`.
 */
function isClientPage({ request }: Exchange, path: string): boolean {
  if (!/text\/html|\*\/\*/.test(request.headers.accept ?? '*/*')) return false;
  if (/^\/(?:@|%40)[^/]+$/.test(path)) return true;
  return /^\/[a-z]/i.test(path) && !path.startsWith('/assets/') && !(dirname(path) === '/' && contentTypeOf(path));
}

/** Browsers ask for HTML when they navigate. Crawlers and scripts take anything, and get a page if the path has no ending. */
function wantsPage({ request }: Exchange, path: string): boolean {
  if (/^\/(api|health|\.well-known)\//.test(path)) return false;
  const { accept = '*/*' } = request.headers;
  return accept.includes('text/html') || (accept.includes('*/*') && isPublicPath(path) && extname(path) === '');
}

/** Whether a path is that of a file, as `/favicon.ico` is and `/u/node.js` is not. */
function namesFile(path: string): boolean {
  return (
    path.startsWith('/.') || (/^\/([^/@]+$|(assets|static|_\w+)\/)/.test(path) && contentTypeOf(path) !== undefined)
  );
}

function redirect(exchange: Exchange, target: string): void {
  const query = exchange.request.url?.replace(/^[^?]*/, '') ?? '';
  reply(exchange, { status: 302, headers: { location: target + query } });
}

function refuseMissing(exchange: Exchange): void {
  refuse(exchange, { status: 404, code: 'NOT_FOUND', message: 'not found', headers: uncached });
}

function replyNotBuilt(exchange: Exchange, status: number, text: string): void {
  const headers = { ...uncached, 'content-type': 'text/html; charset=utf-8' };
  reply(exchange, { status, headers, body: `<!doctype html><title>Not built</title><p>${text}</p>\n` });
}
