/**
 * Some providers of OpenID Connect let the browser post their answer as a form, which a page cannot read. A node takes the form, and sends the browser
 * on to the page with the answer as a query. The page is part of the redirect URI, so codes reach only pages that are registered at the provider.
 */
import type { Route } from '#server/gateway/context/module-services.ts';
import { refuse, refuseLarge, reply, type Exchange } from '#server/gateway/http/reply.ts';
import { wholeBody } from '#server/gateway/http/request-body.ts';

const prefix = '/open-id/';
const formBytesMax = 8_192;
/** Other fields may hold personal data, which does not belong in an address. */
const passedOn: ReadonlySet<string> = new Set(['code', 'state', 'iss', 'error']);

/** The origin of a page. `URL.origin` has none for the scheme of a web view, such as `capacitor:`. */
export function originOf({ host, protocol }: URL): string {
  return `${protocol}//${host}`;
}

export function formPostUrl(siteUrl: string, page: URL): string {
  return siteUrl + prefix + page.href.replace('://', '/');
}

export function formPostRoute(isAllowedOrigin: (origin: string) => boolean): Route {
  const serve = async (exchange: Exchange, path: string): Promise<void> => {
    const page = URL.parse(path.slice(prefix.length).replace('/', '://'));
    if (page === null || !isAllowedOrigin(originOf(page)))
      return refuse(exchange, { status: 400, code: 'BAD_INPUT', message: 'the address names no allowed page' });
    const body = await wholeBody(exchange, formBytesMax);
    if (body === null) return;
    if (body.length > formBytesMax) return refuseLarge(exchange, formBytesMax);
    const fields = [...new URLSearchParams(body.toString())].filter(([name]) => passedOn.has(name));
    page.search = new URLSearchParams(fields).toString();
    reply(exchange, { status: 303, headers: { location: page.href } });
  };
  return { method: 'POST', prefix, serve };
}
