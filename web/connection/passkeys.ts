import { browserSupportsWebAuthn, startAuthentication, startRegistration } from '@simplewebauthn/browser';
import { sessionFields } from '#server/client/client.ts';
import { graph } from './page-client.ts';

type CreationOptions = Parameters<typeof startRegistration>[0]['optionsJSON'];
type RequestOptions = Parameters<typeof startAuthentication>[0]['optionsJSON'];

const OPTIONS = `mutation ($site: String!, $password: String) { options: passkeyOptions(site: $site, password: $password) }`;
const ADD = `mutation ($answer: JSON!) { addPasskey(answer: $answer) }`;

const site = location.hostname;

/** Browsers have passkeys for names of hosts, not for IP addresses, and on secure pages alone. */
export const canUsePasskeys = isSecureContext && !/^\[|^[\d.]+$/.test(site) && browserSupportsWebAuthn();

/** Asks the reader for a passkey of this site. */
export async function askForPasskey(): Promise<object> {
  const { options } = await graph.mutate<{ readonly options: RequestOptions }>(OPTIONS, { site });
  return startAuthentication({ optionsJSON: options });
}

export async function signInWithPasskey(): Promise<void> {
  const answer = await askForPasskey();
  await graph.signInWith(`mutation ($answer: JSON!) { signInWithPasskey(answer: $answer) { ${sessionFields} } }`, {
    answer,
  });
}

/** Creates a passkey for the person who is signed in. */
export async function addPasskey(password: string): Promise<void> {
  const { options } = await graph.mutate<{ readonly options: CreationOptions }>(OPTIONS, { site, password });
  await graph.mutate(ADD, { answer: await startRegistration({ optionsJSON: options }) });
}
