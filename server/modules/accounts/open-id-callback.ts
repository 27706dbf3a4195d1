/**
 * How the answer of a provider of OpenID Connect reaches the page. A node takes it, and sends the browser on with the answer as a query, in two cases:
 *
 * - The provider lets the browser post a form, which a page cannot read.
 * - The provider has a name. Its redirect URI is then its own, and the node adds the name to the answer. So a provider that passes the browser on to
 *   another one cannot get that one's code (the mix-up attack of RFC 9700, 4.4).
 *
 * The page is part of the redirect URI, so codes reach only pages that are registered at the provider.
 */
import type { OpenIdProvider } from '#server/config/config.ts';
import type { Route } from '#server/gateway/context/module-services.ts';
import { refuse, refuseLarge, reply, type Exchange } from '#server/gateway/http/reply.ts';
import { wholeBody } from '#server/gateway/http/request-body.ts';

const formBytesMax = 8_192;
/** Other fields may hold personal data, which does not belong in a URL. */
const passedOn: ReadonlySet<string> = new Set(['code', 'state', 'iss', 'error']);

/** The origin of a page. `URL.origin` has none for the scheme of a web view, such as `capacitor:`. */
export function originOf({ host, protocol }: URL): string {
  return `${protocol}//${host}`;
}

export function redirectUri(provider: OpenIdProvider, siteUrl: string, page: URL): string {
  return isThroughNode(provider) ? siteUrl + prefixOf(provider) + page.href.replace('://', '/') : page.href;
}

/** Whether the answer has come to the redirect URI of this provider. */
export function isAnswerOf({ name }: OpenIdProvider, answer: string): boolean {
  return new URLSearchParams(answer).get('provider') === (name ?? null);
}

export function callbackRoutes(
  providers: readonly OpenIdProvider[],
  isAllowedOrigin: (origin: string) => boolean,
): Route[] {
  // The first route that matches is taken, so the shortest prefix comes last.
  const sorted = providers
    .filter(isThroughNode)
    .toSorted((one, other) => prefixOf(other).length - prefixOf(one).length);
  return sorted.map((provider) => routeBack(provider, isAllowedOrigin));
}

function isThroughNode({ name, postsForm = false }: OpenIdProvider): boolean {
  return postsForm || name !== undefined;
}

function prefixOf({ name }: OpenIdProvider): string {
  return name === undefined ? '/open-id/' : `/open-id/via/${name}/`;
}

function routeBack(provider: OpenIdProvider, isAllowedOrigin: (origin: string) => boolean): Route {
  const { name, postsForm = false } = provider;
  const prefix = prefixOf(provider);
  const serve = async (exchange: Exchange, path: string): Promise<void> => {
    const page = URL.parse(path.slice(prefix.length).replace('/', '://'));
    if (page === null || !isAllowedOrigin(originOf(page)))
      return refuse(exchange, { status: 400, code: 'BAD_INPUT', message: 'the URL names no allowed page' });
    const body = postsForm
      ? await wholeBody(exchange, formBytesMax)
      : (/\?.*/.exec(exchange.request.url ?? '')?.[0] ?? '');
    if (body === null) return;
    if (body.length > formBytesMax) return refuseLarge(exchange, formBytesMax);
    const fields = [...new URLSearchParams(body.toString())].filter(([field]) => passedOn.has(field));
    if (name !== undefined) fields.push(['provider', name]);
    page.search = new URLSearchParams(fields).toString();
    reply(exchange, { status: 303, headers: { location: page.href } });
  };
  return { method: postsForm ? 'POST' : 'GET', prefix, serve };
}
