import type { IncomingHttpHeaders } from 'node:http';
import type { NodeService } from '#server/cluster/node-service.ts';
import type { GatewayConfig } from '../gateway-config.ts';
import type { GatewayOptions } from '../gateway-options.ts';
import { memoized } from './accepted-types.ts';
import { originReporter } from './refused-origins.ts';

const loopbackNames: ReadonlySet<string> = new Set(['localhost', '127.0.0.1', '[::1]']);

/** Decides which web pages may query this node: those of this node, of the other members, and of origins that the operator allows. */
export class AllowedOrigins {
  readonly #config: GatewayConfig;
  readonly #service: NodeService;
  readonly #report: (origin: string) => void;

  constructor(options: Pick<GatewayOptions, 'config' | 'log' | 'say' | 'service'>) {
    this.#config = options.config;
    this.#service = options.service;
    this.#report = originReporter(options);
  }

  /**
   * Whether the Host header names this node. In an attack by DNS rebinding, a foreign host name suddenly resolves to this machine. The
   * browser then still sends the foreign name, and the request is rejected.
   *
   * Browsers always send the header. Health checks over HTTP/1.0, such as those of HAProxy, have none.
   */
  isKnownHost(host: string | undefined): boolean {
    if (host === undefined) return true;
    const name = nameOf(host);
    if (name === null) return false;
    if (this.#config.trustedNetwork || loopbackNames.has(name)) return true;
    // If tokens are required, any host name is allowed, since a foreign page does not know a token.
    if (this.#config.tokenRoles !== null || this.#config.jsonWebTokens !== null) return true;
    return this.#urls().some((url) => url.hostname === name);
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
    return [...texts].flatMap((text) => (URL.canParse(text) ? [new URL(text)] : []));
  }
}

/** A page opened at localhost also reaches the other nodes of this machine as localhost. A content security policy cannot name `[::1]`. */
function originsOf(url: URL): readonly string[] {
  if (!loopbackNames.has(url.hostname)) return [url.origin];
  return ['127.0.0.1', 'localhost'].map((name) => Object.assign(new URL(url), { hostname: name }).origin);
}

/** The name in a `Host` header. Null if the header is missing or is not a valid host. */
const nameOf = memoized((host) => {
  if (host === undefined || !URL.canParse(`http://${host}`)) return null;
  return new URL(`http://${host}`).hostname;
});

/**
 * The origin in a form that can be compared; null if it is none. All names of this machine are treated as `localhost`: a page opened at
 * localhost may query a node that is known as 127.0.0.1. Apps in a web view have a scheme of their own, as in `capacitor://localhost`.
 */
function canonicalOrigin(origin: string): string | null {
  if (!URL.canParse(origin)) return null;
  const { protocol, hostname, port } = new URL(origin);
  return hostname === '' ? null : `${protocol}//${loopbackNames.has(hostname) ? 'localhost' : hostname}:${port}`;
}
