/**
 * How the plain page of a mailed link passes a session to the client of the app, whichever storage that uses. Within one
 * origin, it goes through the storage of the tab. Otherwise it goes in the fragment, and needs a proof: anybody could
 * write a link that signs its reader in to the writer's account.
 *
 * 1. The plain page keeps the session in its tab, and opens the app with it.
 * 2. The client keeps a nonce in its tab, and sends the browser with it to the plain page of its own nodes.
 * 3. That page opens the app again, with the session that it has kept and with the nonce.
 *
 * A referrer from the host of the nodes spares steps 2 and 3.
 */
import { plainPageDetour, plainPageId, plainPagePath, repairedLink } from '#schema/account-links.ts';
import { newKey } from './idempotency-key.ts';
import type { Session } from './session.ts';

/** A session, or the code of a confirmation that waits for one. */
export type HandOver = Session | string;

const key = 'instaface.hand-over';
const sentKey = 'instaface.handed-over';
const nonceKey = 'instaface.nonce';
/** It precedes the session and then the nonce. In step 1, the nonce is empty. */
const mark = `#${key}=`;

/** Whether this page is being replaced. Undefined until the first client has read the URL. */
let isLeaving: boolean | undefined;

export function handOver(given: HandOver, page: URL): void {
  const text = JSON.stringify(given);
  if (page.origin === location.origin) {
    sessionStorage.setItem(key, text);
    // A router may have moved to that path, and then a new fragment would load nothing.
    history.replaceState(null, '', plainPagePath);
    location.replace(page);
  } else {
    // Without the query, which could make the page redirect to a stranger. The fragment would go along.
    const url = page.origin + page.pathname + mark + encodeURIComponent(text) + mark;
    sessionStorage.setItem(sentKey, url);
    location.replace(url);
  }
}

/** Takes step 3, once. Returns false if this tab has handed nothing over. */
export function repeatHandOver(nonce: string): boolean {
  const url = sessionStorage.getItem(sentKey);
  sessionStorage.removeItem(sentKey);
  if (url !== null) location.replace(url + nonce);
  return url !== null;
}

/** The URL with which the page was loaded, before a router could change it. */
export function openedUrl(): string {
  const name = performance.getEntriesByType?.('navigation')[0]?.name;
  // A browser may leave the fragment out.
  return name && /#|%23/.test(name) ? name : location.href;
}

/** Offers what was handed over to `take`, and forgets it if that returns true. `urls`: those of the client. */
export function takeHandOver(urls: readonly string[], take: (given: HandOver) => boolean): void {
  try {
    if (isLeaving) return;
    if (isLeaving === undefined) {
      const next = arrive(urls);
      isLeaving = next !== null;
      if (next) location.replace(next);
    }
    const given = sessionStorage.getItem(key);
    // It is removed first, since a new session leads here again.
    sessionStorage.removeItem(key);
    if (given && (!take(JSON.parse(given)) || isLeaving)) sessionStorage.setItem(key, given);
  } catch {
    // The code runs outside a browser, the storage is forbidden, or the URL is malformed.
  }
}

/** Moves a proven session from the URL into the tab's storage. Returns the URL to load next, or null to stay. */
function arrive(urls: readonly string[]): string | null {
  const { href, origin } = location;
  const opened = openedUrl();
  // A service worker may show the app in place of the plain page. Its script then takes over.
  if (opened.startsWith(origin + plainPagePath) && !document.getElementById(plainPageId))
    document.head.append(
      Object.assign(document.createElement('script'), { type: 'module', src: `${plainPagePath}page.js` }),
    );
  const [page = '', text, nonce] = opened.split(mark);
  if (!text) return repairedLink(opened);
  history.replaceState(history.state, '', page);
  const { referrer } = document;
  const isFromNodes = referrer && new URL(referrer).origin !== origin && urls.map(hostOf).includes(hostOf(referrer));
  if (isFromNodes || nonce === sessionStorage.getItem(nonceKey)) {
    sessionStorage.removeItem(nonceKey);
    sessionStorage.setItem(key, decodeURIComponent(text));
    // A router that has started has taken the fragment for a route, or will put it back. So it starts again.
    return href !== opened || history.state ? page : null;
  }
  if (nonce !== '') return null;
  const asked = newKey();
  sessionStorage.setItem(nonceKey, asked);
  return `${urls[0]?.replace(/(\/graphql)?\/*$/, '')}${plainPageDetour}#nonce=${asked}`;
}

function hostOf(url: string): string {
  return new URL(url).hostname.replace(/^localhost$/, '127.0.0.1');
}
