import { createPrivateKey } from 'node:crypto';
import { isLoopback } from '../address.ts';
import type { Config } from '../config.ts';
import type { ConfigSource } from '../config-source.ts';

/** The provider of OpenID Connect whose ID tokens are accepted, as a part of the configuration. Empty: there is none. */
export function readOpenId(source: ConfigSource): Pick<Config, 'openId'> {
  const issuer = source.variable('INSTAFACE_OIDC_ISSUER');
  const client = source.variable('INSTAFACE_OIDC_CLIENT_ID');
  const file = source.variable('INSTAFACE_OIDC_SECRET_FILE');
  if (issuer === null || client === null) {
    if ((issuer ?? client ?? file) !== null)
      source.problems.push('OpenID Connect needs both INSTAFACE_OIDC_ISSUER and INSTAFACE_OIDC_CLIENT_ID');
    return {};
  }
  if (!isIssuer(URL.parse(issuer.text)))
    source.refuse(issuer, 'an https address, or http on loopback, without a query and without /.well-known/');
  const secret = file && (source.fileText(file)?.trim() ?? null);
  if (file !== null && secret === '')
    source.refuseSilently(file, 'it is empty', 'a file with the secret of the client');
  const mode = source.variable('INSTAFACE_OIDC_RESPONSE_MODE');
  const postsForm = mode?.text === 'form_post';
  if (mode !== null && !postsForm && mode.text !== 'query') source.refuse(mode, 'query or form_post');
  return {
    openId: { issuer: issuer.text, clientId: client.text, secret, postsForm, ...readKey(source, secret ?? '') },
  };
}

/** A private key without its names is refused, since it would be sent to the provider as the secret. */
function readKey(source: ConfigSource, secret: string): Pick<NonNullable<Config['openId']>, 'key'> {
  const id = source.variable('INSTAFACE_OIDC_KEY_ID')?.text;
  const owner = source.variable('INSTAFACE_OIDC_KEY_OWNER')?.text;
  if (id && owner && isSigningKey(secret)) return { key: { id, owner } };
  if (id || owner || secret.includes('PRIVATE KEY'))
    source.problems.push(
      'a signed client secret needs INSTAFACE_OIDC_KEY_ID, INSTAFACE_OIDC_KEY_OWNER, and a private P-256 key as PEM in INSTAFACE_OIDC_SECRET_FILE',
    );
  return {};
}

function isSigningKey(pem: string): boolean {
  try {
    return createPrivateKey(pem).asymmetricKeyDetails?.namedCurve === 'prime256v1';
  } catch {
    return false;
  }
}

/** Given the address of the metadata itself, the library would not compare the issuer in it. */
function isIssuer(url: URL | null): boolean {
  if (url === null || url.href !== url.origin + url.pathname || url.pathname.includes('/.well-known/')) return false;
  return url.protocol === 'https:' || (url.protocol === 'http:' && isLoopback(url.hostname.replace(/^\[|\]$/g, '')));
}
