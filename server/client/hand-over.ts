/**
 * How the plain page of a mailed link passes a session to the client of the app, whichever storage that uses. Within one
 * origin, it goes through the storage of the tab. Otherwise it goes in the fragment, and counts only if the browser comes
 * from the host of the nodes: anybody could write a link that signs its reader in to the writer's account.
 */
import { plainPagePath } from '#schema/account-links.ts';
import type { Session } from './session.ts';

/** A session, or the code of a confirmation that waits for one. */
export type HandOver = Session | string;

const key = 'instaface.hand-over';

export function handOver(given: HandOver, page: URL): void {
  const text = JSON.stringify(given);
  if (page.origin === location.origin) {
    sessionStorage.setItem(key, text);
    location.replace(page);
  } else {
    // Without the query, which could make the page redirect to a stranger. The fragment would go along.
    location.replace(`${page.origin}${page.pathname}#${key}=${encodeURIComponent(text)}`);
  }
}

/** Offers what was handed over to `take`, and forgets it if that returns true. `urls`: those of the client. */
export function takeHandOver(urls: readonly string[], take: (given: HandOver) => boolean): void {
  try {
    const { hash, href, origin, pathname } = location;
    const [page, text] = href.split(`#${key}=`);
    // For clients of 0.6.0: links led to `/` of the nodes.
    if (
      /^\/#(confirm-email|reset-password)=/.test(pathname + hash) &&
      urls.some((each) => new URL(each).origin === origin)
    )
      location.replace(plainPagePath + hash);
    if (text) {
      history.replaceState(history.state, '', page);
      const { referrer } = document;
      if (new URL(referrer).origin !== origin && urls.map(hostOf).includes(hostOf(referrer)))
        sessionStorage.setItem(key, decodeURIComponent(text));
    }
    const given = sessionStorage.getItem(key);
    // It is removed first, since a new session leads here again.
    sessionStorage.removeItem(key);
    if (given && !take(JSON.parse(given))) sessionStorage.setItem(key, given);
  } catch {
    // The code runs outside a browser, the storage is forbidden, or the plain page has not written the URL.
  }
}

function hostOf(url: string): string {
  return new URL(url).hostname.replace(/^localhost$/, '127.0.0.1');
}
