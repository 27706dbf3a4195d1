/** The page to which a mailed link leads, and the one to which its reader returns. */
import { hash } from 'node:crypto';
import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { plainPageId, plainPagePath } from '#schema/account-links.ts';
import { programFolder } from '#server/config/program-folder.ts';
import type { Route } from '#server/gateway/context/module-services.ts';
import { reply, type Exchange } from '#server/gateway/http/reply.ts';
import { GraphError } from '#server/graph/errors.ts';
import { originOf } from './open-id-callback.ts';

export interface LinkPages {
  /** No part of a request may decide where a link leads, or its sender could get the code. */
  readonly siteUrl: string;
  /** The app's own page for links: a path at the site, or a URL. */
  readonly linkPage: string | undefined;
  readonly isAllowedOrigin: (origin: string) => boolean;
}

const returnCharactersMax = 300;

/** The code is in the fragment, which browsers send to no server. */
export function linkWithCode(purpose: string, code: string, { linkPage, siteUrl }: LinkPages): string {
  if (linkPage === undefined) return `${siteUrl}${plainPagePath}#${purpose}=${code}`;
  return `${linkPage.startsWith('/') ? siteUrl : ''}${linkPage}#account-link=${code}`;
}

/** The page to return to: the one that was asked for, or else the origin of the request. Throws BAD_INPUT. */
export function returnPage(origin: string | null, asked: string | null, pages: LinkPages): string | null {
  const url = URL.parse(asked ?? origin ?? '', asked?.startsWith('/') ? pages.siteUrl : undefined);
  const isAllowed = url !== null && pages.isAllowedOrigin(originOf(url));
  if (asked !== null && !isAllowed)
    throw new GraphError('BAD_INPUT', 'returnTo must be a page at INSTAFACE_SITE_URL or of --allowed-origins', {
      field: 'returnTo',
    });
  // A browser cannot open the page of a web view.
  if (!isAllowed || !/^https?:$/.test(url.protocol)) return null;
  const page = url.origin + url.pathname + url.search + url.hash;
  return page.length <= returnCharactersMax ? page : `${url.origin}/`;
}

/**
 * Serves the plain page. Its script and style are inline, so it needs no file that another node or release might lack.
 * It also loads them as files, since a proxy may set a content security policy that forbids inline code.
 */
export function plainPageRoute(): Route {
  let answers: Awaited<ReturnType<typeof readPlainPage>> | undefined;
  return {
    method: 'GET',
    prefix: plainPagePath,
    serve: async (exchange: Exchange, path: string) => {
      answers ??= await readPlainPage();
      reply(exchange, answers.files.get(path.slice(plainPagePath.length)) ?? answers.page);
    },
  };
}

async function readPlainPage() {
  const read = (name: string): Promise<string> => readFile(join(programFolder, 'web', 'dist', name), 'utf8');
  const [script, style] = await Promise.all([read('link-page.js'), read('link-page.css')]);
  const source = (text: string): string => `'sha256-${hash('sha256', text, 'base64')}'`;
  const headers = {
    'cache-control': 'no-store',
    'content-security-policy': `default-src 'none'; script-src 'self' ${source(script)}; style-src 'self' ${source(style)}; img-src data:; connect-src 'self'; base-uri 'none'; form-action 'none'; frame-ancestors 'none'`,
  };
  // The referrer shortens the hand-over to another origin. A proxy can replace a header, but the element wins.
  const body = `<!doctype html>
<html lang="en">
<meta name="viewport" content="width=device-width, initial-scale=1">
<meta name="robots" content="noindex">
<meta name="referrer" content="origin">
<link rel="icon" href="data:,">
<title>Your account</title>
<style>${style}</style>
<main id="${plainPageId}"><p>This page needs JavaScript. Your link is not used up.</p></main>
<script type="module">${script}</script>
<script type="module" src="page.js"></script>
<link rel="stylesheet" href="page.css">
</html>`;
  const answer = (type: string, body: string) => ({
    status: 200,
    headers: { ...headers, 'content-type': `text/${type}; charset=utf-8` },
    body,
  });
  const files = new Map([
    ['page.js', answer('javascript', script)],
    ['page.css', answer('css', style)],
  ]);
  return { page: answer('html', body), files };
}
