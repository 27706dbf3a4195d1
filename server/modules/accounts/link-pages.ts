/** The page to which a mailed link leads, and the one to which its reader returns. */
import { hash } from 'node:crypto';
import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { plainPagePath } from '#schema/account-links.ts';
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

/**
 * The code is in the fragment, which browsers send to no server. The link of an own page does not name its purpose: at
 * `/`, the client would take it for a link of 0.6.0, and pass it on to the plain page.
 */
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

/** Serves the plain page as one answer, so it needs no file that another node or release might lack. */
export function plainPageRoute(): Route {
  let page: Awaited<ReturnType<typeof readPlainPage>> | undefined;
  return {
    method: 'GET',
    prefix: plainPagePath,
    serve: async (exchange: Exchange) => reply(exchange, (page ??= await readPlainPage())),
  };
}

async function readPlainPage() {
  const read = (name: string): Promise<string> => readFile(join(programFolder, 'web', 'dist', name), 'utf8');
  const [script, style] = await Promise.all([read('link-page.js'), read('link-page.css')]);
  const source = (text: string): string => `'sha256-${hash('sha256', text, 'base64')}'`;
  const headers = {
    'content-type': 'text/html; charset=utf-8',
    'cache-control': 'no-store',
    // A page of another origin takes a session only if it sees where the browser comes from.
    'referrer-policy': 'origin',
    'content-security-policy': `default-src 'none'; script-src ${source(script)}; style-src ${source(style)}; img-src data:; connect-src 'self'; base-uri 'none'; form-action 'none'; frame-ancestors 'none'`,
  };
  const body = `<!doctype html>
<html lang="en">
<meta name="viewport" content="width=device-width, initial-scale=1">
<meta name="robots" content="noindex">
<link rel="icon" href="data:,">
<title>Your account</title>
<style>${style}</style>
<main><noscript>This page needs JavaScript.</noscript></main>
<script type="module">${script}</script>
</html>`;
  return { status: 200, headers, body };
}
