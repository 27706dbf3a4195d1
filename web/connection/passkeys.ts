import { browserSupportsWebAuthn, startAuthentication, startRegistration } from '@simplewebauthn/browser';
import { graph, connection } from './page-client.ts';
import { askAsVisitor, SESSION_FIELDS, type Answer, type NewSession } from './session.ts';

type CreationOptions = Parameters<typeof startRegistration>[0]['optionsJSON'];
type RequestOptions = Parameters<typeof startAuthentication>[0]['optionsJSON'];

const OPTIONS = `mutation ($site: String!, $password: String) { options: passkeyOptions(site: $site, password: $password) }`;
const ADD = `mutation ($answer: JSON!) { addPasskey(answer: $answer) }`;

const site = location.hostname;

/** Browsers have passkeys for names of hosts, not for IP addresses, and on secure pages alone. */
export const canUsePasskeys = isSecureContext && !/^\[|^[\d.]+$/.test(site) && browserSupportsWebAuthn();

/** Asks the reader for a passkey of this site, and signs in with it. */
export async function signInWithPasskey(): Promise<Answer<NewSession>> {
  const { data, errors } = await askAsVisitor<{ readonly options: RequestOptions }>(connection.origin, OPTIONS, {
    site,
  });
  if (!data) return { errors: errors ?? [] };
  const answer = await startAuthentication({ optionsJSON: data.options });
  const query = `mutation ($answer: JSON!) { session: signInWithPasskey(answer: $answer) { ${SESSION_FIELDS} } }`;
  return askAsVisitor(connection.origin, query, { answer });
}

/** Creates a passkey for the person who is signed in. */
export async function addPasskey(password: string): Promise<Answer<unknown>> {
  const { data, errors } = await graph.ask({ query: OPTIONS, variables: { site, password } });
  if (!data) return { errors: errors ?? [] };
  const { options } = data as { readonly options: CreationOptions };
  const answer = await startRegistration({ optionsJSON: options });
  return graph.ask({ query: ADD, variables: { answer } });
}
