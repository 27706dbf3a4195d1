import type { IncomingHttpHeaders, IncomingMessage } from 'node:http';
import { isIP } from 'node:net';
import { isLoopback } from '#server/config/address.ts';
import type { NodeService } from '#server/cluster/node-service.ts';
import type { GatewayConfig } from '../gateway-config.ts';
import type { GatewayOptions } from '../gateway-options.ts';
import { memoized } from './accepted-types.ts';
import { originReporter } from './refused-origins.ts';

const loopbackNames: ReadonlySet<string> = new Set(['localhost', '127.0.0.1', '[::1]']);
/** The headers that proxies and tunnels add. */
const ofProxy = /^(forwarded|via|x-forwarded(-.+)?|x-original-.+|x-envoy-.+|cdn-loop|.+-(real|client|connecting)-ip)$/;

const unknownHost =
  'unknown Host: without tokens, a node accepts only localhost and the hosts of its --public-url, --public-urls and INSTAFACE_SITE_URL';
const throughProxy =
  'this request has come through a proxy, and without accounts or tokens it would act as an operator: add @accounts to the schema, give ' +
  '--token-file, or state --trusted-network 1 (INSTAFACE_TRUSTED_NETWORK=1) if everybody who reaches the proxy may read and change everything';

/** Decides which web pages may query this node: those of this node, of the other members, and of origins that the operator allows. */
export class AllowedOrigins {
  readonly #config: GatewayConfig;
  readonly #service: NodeService;
  readonly #report: (origin: string) => void;
  readonly #hasAccounts: boolean;

  constructor(
    options: Pick<GatewayOptions, 'config' | 'log' | 'say' | 'service'>,
    { hasAccounts }: { readonly hasAccounts: boolean },
  ) {
    this.#hasAccounts = hasAccounts;
    this.#config = options.config;
    this.#service = options.service;
    this.#report = originReporter(options);
  }

  /** Why the node does not serve a request that has reached it in this way. Null: it does. */
  refusalOf(request: IncomingMessage): string | null {
    const { jsonWebTokens, tokenRoles, trustedNetwork } = this.#config;
    // Browsers always send the header. Health checks over HTTP/1.0, such as those of HAProxy, have none.
    const name = nameOf(request.headers.host ?? 'localhost');
    if (name === null) return unknownHost;
    // If tokens are required, any host name is allowed, since a foreign page does not know a token.
    if (tokenRoles !== null || jsonWebTokens !== null) return null;
    if (!this.#isKnownHost(name)) return unknownHost;
    if (trustedNetwork || this.#hasAccounts || request.url?.startsWith('/health/')) return null;
    return isOfLoopback(name) && !isForwarded(request) ? null : throughProxy;
  }

  /**
   * Whether the name in the Host header is one of this node. In an attack by DNS rebinding, a foreign host name suddenly resolves to this
   * machine. The browser then still sends the foreign name. It cannot do that with an IP address.
   */
  #isKnownHost(name: string): boolean {
    const { allowedOrigins, peerAddress, trustedNetwork } = this.#config;
    if (isOfLoopback(name) || this.#urls().some((url) => url.hostname === name)) return true;
    const others = [peerAddress?.host.toLowerCase(), ...allowedOrigins.map((origin) => URL.parse(origin)?.hostname)];
    return trustedNetwork && (name.startsWith('[') || isIP(name) !== 0 || others.includes(name));
  }

  /**
   * Whether pages of this origin may query the node. A browser sends the origin with every request that could do harm, so a request without
   * one does not come from a page. A refusal is reported.
   */
  isAllowed({ origin, host, 'sec-fetch-site': site }: IncomingHttpHeaders): boolean {
    if (origin === undefined) return true;
    // Only the browser itself can set this header, not a page. The browser knows the URL of its page, even if
    // proxies change `Host` on the way, or if a referrer policy makes the origin of a form `null`.
    if (site === 'same-origin') return true;
    const from = canonicalOrigin(origin);
    // If TLS ends at a proxy, the page uses https, but the request arrives here over http.
    const schemes = ['http', 'https'];
    if (
      from !== null &&
      host !== undefined &&
      schemes.some((scheme) => from === canonicalOrigin(`${scheme}://${host}`))
    )
      return true;
    if (this.isNamed(origin)) return true;
    this.#report(origin);
    return false;
  }

  /** Whether the origin is that of a member, or one that the operator allows. */
  isNamed(origin: string): boolean {
    const from = canonicalOrigin(origin);
    const origins = [...this.#urls().map((url) => url.origin), ...this.#config.allowedOrigins];
    return from !== null && origins.some((allowed) => canonicalOrigin(allowed) === from);
  }

  /** The URLs that pages of this node may connect to, for the content security policy. */
  connectSources(): readonly string[] {
    return [
      ...new Set(
        this.#urls()
          .flatMap(originsOf)
          .flatMap((origin) => [origin, origin.replace(/^http/, 'ws')]),
      ),
    ];
  }

  #urls(): readonly URL[] {
    const members = this.#service.clusterState().members.map((member) => member.report.publicUrl);
    const { publicUrl, publicUrls, siteUrl = publicUrl } = this.#config;
    const texts = new Set([publicUrl, siteUrl, ...publicUrls.values(), ...members]);
    return [...texts].flatMap((text) => URL.parse(text) ?? []);
  }
}

function isOfLoopback(name: string): boolean {
  return loopbackNames.has(name) || isLoopback(name);
}

/** A bare `proxy_pass` of nginx adds no header, but asks over HTTP/1.0, as no client of today does. */
function isForwarded({ headers, httpVersion }: IncomingMessage): boolean {
  return httpVersion === '1.0' || Object.keys(headers).some((name) => ofProxy.test(name));
}

/** A page opened at localhost also reaches the other nodes of this machine as localhost. A content security policy cannot name `[::1]`. */
function originsOf(url: URL): readonly string[] {
  if (!loopbackNames.has(url.hostname)) return [url.origin];
  return ['127.0.0.1', 'localhost'].map((name) => Object.assign(new URL(url), { hostname: name }).origin);
}

/** The name in a `Host` header. Null if the header is missing or is not a valid host. */
const nameOf = memoized((host = '') => URL.parse(`http://${host}`)?.hostname ?? null);

/**
 * The origin in a form that can be compared; null if it is none. All names of this machine are treated as `localhost`: a page opened at
 * localhost may query a node that is known as 127.0.0.1. Apps in a web view have a scheme of their own, as in `capacitor://localhost`.
 */
function canonicalOrigin(origin: string): string | null {
  const { protocol, hostname = '', port } = URL.parse(origin) ?? {};
  return hostname === '' ? null : `${protocol}//${loopbackNames.has(hostname) ? 'localhost' : hostname}:${port}`;
}
