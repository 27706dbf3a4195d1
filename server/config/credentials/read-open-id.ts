import { createPrivateKey } from 'node:crypto';
import { isLoopback } from '../address.ts';
import type { Config, OpenIdProvider } from '../config.ts';
import { providerVariable, type ConfigSource } from '../config-source.ts';

/** The providers of OpenID Connect whose ID tokens are accepted, as a part of the configuration. Empty if there is none. */
export function readOpenId(source: ConfigSource): Pick<Config, 'openId'> {
  const matches = Object.keys(source.env).map((variable) => providerVariable.exec(variable));
  const names = new Set(matches.flatMap((match) => (match === null ? [] : [match[1] ?? ''])));
  const openId = [...names].toSorted().flatMap((name) => readProvider(source, name) ?? []);
  if (new Set(openId.map(({ issuer }) => URL.parse(issuer)?.href ?? issuer)).size < openId.length)
    source.problems.push('two providers of OpenID Connect have the same issuer');
  return openId.length === 0 ? {} : { openId };
}

/** `name`: empty for the provider without one. */
function readProvider(source: ConfigSource, name: string): OpenIdProvider | null {
  const prefix = name === '' ? 'INSTAFACE_OIDC_' : `INSTAFACE_OIDC_${name}_`;
  const issuer = source.variable(`${prefix}ISSUER`);
  const client = source.variable(`${prefix}CLIENT_ID`);
  const secret = readSecret(source, prefix);
  if (issuer === null || client === null) {
    if ((issuer ?? client ?? secret) !== null)
      source.problems.push(`OpenID Connect needs both ${prefix}ISSUER and ${prefix}CLIENT_ID`);
    return null;
  }
  if (!isIssuer(URL.parse(issuer.text)))
    source.refuse(issuer, 'an https URL, or http on loopback, without a query and without /.well-known/');
  const mode = source.variable(`${prefix}RESPONSE_MODE`);
  const postsForm = mode?.text === 'form_post';
  if (mode !== null && !postsForm && mode.text !== 'query') source.refuse(mode, 'query or form_post');
  return {
    ...(name !== '' && { name: name.toLowerCase() }),
    issuer: issuer.text,
    clientId: client.text,
    secret,
    postsForm,
    ...readKey(source, prefix, secret ?? ''),
  };
}

function readSecret(source: ConfigSource, prefix: string): string | null {
  const [text, file] = [source.variable(`${prefix}SECRET`)?.text, source.variable(`${prefix}SECRET_FILE`)];
  // A file of variables has one line for each, so a key has `\n` in place of its line breaks.
  if (file === null) return text?.includes('PRIVATE KEY') ? text.replaceAll('\\n', '\n') : (text ?? null);
  if (text !== undefined) source.problems.push(`give either ${prefix}SECRET or ${prefix}SECRET_FILE`);
  const secret = source.fileText(file)?.trim() ?? null;
  if (secret === '') source.refuseSilently(file, 'it is empty', 'a file with the secret of the client');
  return secret;
}

/** A private key without its names is refused, since it would be sent to the provider as the secret. */
function readKey(source: ConfigSource, prefix: string, secret: string): Pick<OpenIdProvider, 'key'> {
  const id = source.variable(`${prefix}KEY_ID`)?.text;
  const owner = source.variable(`${prefix}KEY_OWNER`)?.text;
  if (id && owner && isSigningKey(secret)) return { key: { id, owner } };
  if (id || owner || secret.includes('PRIVATE KEY'))
    source.problems.push(
      `a signed client secret needs ${prefix}KEY_ID, ${prefix}KEY_OWNER, and a private P-256 key as PEM in ${prefix}SECRET_FILE or ${prefix}SECRET`,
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

/** Given the URL of the metadata itself, the library would not compare the issuer in it. */
function isIssuer(url: URL | null): boolean {
  if (url === null || url.href !== url.origin + url.pathname || url.pathname.includes('/.well-known/')) return false;
  return url.protocol === 'https:' || (url.protocol === 'http:' && isLoopback(url.hostname.replace(/^\[|\]$/g, '')));
}
