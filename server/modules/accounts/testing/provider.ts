import type { KeyObject } from 'node:crypto';
import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { jwtVerify } from 'jose';
import { Provider } from 'oidc-provider';
import { onTestFinished } from 'vitest';

/**
 * A real provider on loopback, until the test ends. It signs in `state.user` without a form. Its address is `state.email`. With `appleKey` it
 * behaves as Apple does: it requires `form_post` and a secret that the owner `team` has signed with the key `k1`, and sends booleans as texts.
 * `port`: for stored identities, which depend on the issuer's URL.
 */
export async function serveProvider({
  appleKey,
  port = 0,
}: { readonly appleKey?: KeyObject; readonly port?: number } = {}) {
  const state = {
    user: 'ada',
    email: 'ada@example.org',
    verifiedClaim: 'email_verified',
    isVerified: true,
    isDown: false,
    hasKeys: true,
  };
  const server = createServer().listen(port, '127.0.0.1');
  await once(server, 'listening');
  onTestFinished(() => server.close().closeAllConnections());
  const openId = {
    issuer: `http://127.0.0.1:${(server.address() as AddressInfo).port}`,
    clientId: 'app',
    secret: 'the secret of the client',
  };
  /** It answers once the page of the client is known. `isAnyAllowed` is for redirect URIs at nodes whose ports are not known yet. */
  const register = (returnTo: string, { isAnyAllowed = false } = {}): void => {
    const provider = new Provider(openId.issuer, {
      clients: [
        {
          client_id: openId.clientId,
          client_secret: openId.secret,
          redirect_uris: [returnTo],
          token_endpoint_auth_method: 'client_secret_post',
          response_modes: [appleKey ? 'form_post' : 'query'],
        },
      ],
      claims: { email: ['email', 'email_verified', 'xms_edov'] },
      // Otherwise the address is only at the UserInfo endpoint.
      conformIdTokenClaims: !appleKey,
      // Its own pages load fonts from the internet.
      features: { devInteractions: { enabled: false } },
      renderError: (context, error) => void (context.body = JSON.stringify(error)),
      findAccount: (_, sub) => ({
        accountId: sub,
        claims: () => ({
          sub,
          email: state.email,
          [state.verifiedClaim]: appleKey ? String(state.isVerified) : state.isVerified,
        }),
      }),
    });
    if (appleKey) provider.Client.prototype.compareClientSecret = (secret) => isSigned(secret, appleKey, openId);
    if (isAnyAllowed) provider.Client.prototype.redirectUriAllowed = () => true;
    const answer = provider.callback();
    server.on('request', (request, response) => {
      if (state.isDown) return void response.writeHead(503).end();
      if (request.url === '/jwks' && !state.hasKeys)
        return void response.setHeader('content-type', 'application/json').end('{"keys":[]}');
      if (!request.url?.startsWith('/interaction/')) return void answer(request, response);
      const login = { accountId: state.user };
      const grant = new provider.Grant({ ...login, clientId: openId.clientId });
      grant.addOIDCScope('openid email');
      void grant
        .save()
        .then((grantId) => provider.interactionFinished(request, response, { login, consent: { grantId } }));
    });
  };
  /** Follows the redirects within the provider, as a new browser would. Returns the query of the one that leaves it, or the fields of its form. */
  const visit = async (start: string): Promise<string> => {
    const cookies: string[] = [];
    let url = new URL(start);
    while (url.origin === openId.issuer) {
      const response = await fetch(url, { redirect: 'manual', headers: { cookie: cookies.join('; ') } });
      const [next, text] = [response.headers.get('location'), await response.text()];
      if (next === null) return fieldsIn(text);
      cookies.unshift(...response.headers.getSetCookie().map((cookie) => cookie.replace(/;.*/, '')));
      url = new URL(next, url);
    }
    return url.search;
  };
  /** The settings of a node for this provider. */
  const variables = (name?: string): Record<string, string> => {
    const prefix = name === undefined ? 'INSTAFACE_OIDC_' : `INSTAFACE_OIDC_${name}_`;
    const { clientId, issuer, secret } = openId;
    return { [`${prefix}ISSUER`]: issuer, [`${prefix}CLIENT_ID`]: clientId, [`${prefix}SECRET`]: secret };
  };
  return { openId, state, register, visit, variables };
}

function isSigned(secret: string, key: KeyObject, client: { issuer: string; clientId: string }): Promise<boolean> {
  const claims = { issuer: 'team', subject: client.clientId, audience: client.issuer, requiredClaims: ['iat', 'exp'] };
  return jwtVerify(secret, key, claims).then(
    ({ protectedHeader }) => protectedHeader.kid === 'k1',
    () => false,
  );
}

function fieldsIn(page: string): string {
  const fields = new URLSearchParams();
  for (const [, name = '', value = ''] of page.matchAll(/name="(\w+)" value="(.*?)"/g)) fields.set(name, value);
  if (fields.size === 0) throw new Error(page);
  return fields.toString();
}
