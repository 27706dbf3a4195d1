/** The way to a provider of OpenID Connect, and back. */
import { useEffect, useState, type ReactNode } from 'react';
import { GraphError, sessionFields } from '#server/client/client.ts';
import { graph, pageRoot } from '../connection/page-client.ts';
import { providers } from '../connection/session.ts';
import { Field } from '../parts/form-parts.tsx';
import { Problem } from '../parts/states.tsx';
import { store, stored, tabStorage } from '../parts/stored.ts';
import {
  AccountForm,
  capitalized,
  changeEmail,
  deleteAccount,
  done,
  KnownName,
  PRESENT_PASSWORD,
} from './account-form.tsx';
import { ATTEMPT_KEY, setArrival, type Arrival } from './arrival.ts';
import { useOwnAccount } from './use-own-account.ts';

const PROOF = '$provider: String, $password: String, $attempt: String, $answer: String';
const WITH_PROOF = 'provider: $provider, password: $password, attempt: $attempt, answer: $answer';
const REQUEST = `mutation ($returnTo: String!, ${PROOF}) { request: openIdRequest(returnTo: $returnTo, ${WITH_PROOF}) }`;
const REMOVE = `mutation (${PROOF}) { removeOpenId(${WITH_PROOF}) }`;
const SIGN_IN = `mutation ($attempt: String!, $answer: String!) { signInWithOpenId(attempt: $attempt, answer: $answer) { ${sessionFields} } }`;
const ADD = `mutation ($attempt: String!, $answer: String!) { addOpenId(attempt: $attempt, answer: $answer) }`;

const ERRAND_KEY = 'instaface.open-id-errand';

/** What the page does with the provider's answer. For the last four, the answer stands in for the password. */
type Errand =
  | { readonly does: 'sign in' | 'add' }
  | { readonly does: 'connect' | 'disconnect'; readonly provider: string }
  | { readonly does: 'change email'; readonly email: string }
  | { readonly does: 'delete'; readonly along: readonly string[] };

async function goToProvider(provider: string, errand: Errand, proof: object = {}): Promise<void> {
  type Data = { readonly request: { readonly url: string; readonly attempt: string } };
  const { request } = await graph.mutate<Data>(REQUEST, { returnTo: `${pageRoot}/`, provider, ...proof });
  store(tabStorage, ATTEMPT_KEY, request.attempt);
  store(tabStorage, ERRAND_KEY, errand);
  if (!tabStorage.isSaved(ATTEMPT_KEY)) throw new Error('This browser blocks site data. Allow it to use a provider.');
  location.assign(request.url);
}

/** A provider without a name is known by its host. */
const labelOf = (provider: string): string => (/[.:]/.test(provider) ? provider : capitalized(provider));

/** A button of an `AccountForm` for each of these providers that the cluster has. `unknown` may be any of them. */
export function providerButtons(
  text: string,
  names: readonly string[],
  errand: Errand,
): Record<string, () => Promise<void>> {
  const usable = providers.get().filter((name) => names.includes(name) || names.includes('unknown'));
  return Object.fromEntries(usable.map((name) => [`${text} ${labelOf(name)}`, () => goToProvider(name, errand)]));
}

async function disconnect(provider: string, proof: object): Promise<void> {
  await graph.mutate(REMOVE, { provider, ...proof });
  done('Your account is no longer connected.');
}

/** The provider takes its code once, however often the dialog is rendered. */
let redeeming: Promise<void> | undefined;

export function BackFromProvider({ code }: Pick<Arrival, 'code'>): ReactNode {
  const [problem, setProblem] = useState<string | null>(null);
  useEffect(() => {
    redeeming ??= redeem(code);
    redeeming.catch((error: Error) => setProblem(`That has not worked: ${error.message}.`));
  }, [code]);
  return problem === null ? <p className="faint">One moment…</p> : <Problem text={problem} />;
}

async function redeem(answer: string): Promise<void> {
  const variables = { attempt: stored(tabStorage, ATTEMPT_KEY) ?? '', answer };
  tabStorage.removeItem(ATTEMPT_KEY);
  const errand = stored(tabStorage, ERRAND_KEY) as Errand | null;
  if (errand?.does === 'delete') return deleteAccount({ ...variables, along: errand.along });
  if (errand?.does === 'change email') return changeEmail(errand.email, variables);
  if (errand?.does === 'disconnect') return disconnect(errand.provider, variables);
  if (errand?.does === 'connect') return goToProvider(errand.provider, { does: 'add' }, variables);
  try {
    await (errand?.does === 'add' ? graph.mutate(ADD, variables) : graph.signInWith(SIGN_IN, variables));
    done('Your account is connected.');
  } catch (error) {
    const ticket = error instanceof GraphError ? error.errors[0]?.extensions['ticket'] : null;
    if (typeof ticket !== 'string') throw error;
    setArrival({ purpose: 'sign-up', code: ticket });
  }
}

export function ProviderForms({ offered }: { readonly offered: readonly string[] }): ReactNode {
  const { connected } = useOwnAccount();
  return offered.map((provider) => (
    <details key={provider} name="account">
      <summary>
        Sign in with {labelOf(provider)}
        {connected.includes(provider) && ' (connected)'}
      </summary>
      <ProviderForm provider={provider} connected={connected} />
    </details>
  ));
}

function ProviderForm({
  connected,
  provider,
}: {
  readonly provider: string;
  readonly connected: readonly string[];
}): ReactNode {
  const [password, setPassword] = useState('');
  const does = connected.includes(provider) ? 'disconnect' : 'connect';
  const act = async (): Promise<void> => {
    await (does === 'connect'
      ? goToProvider(provider, { does: 'add' }, { password })
      : disconnect(provider, { password }));
    setPassword('');
  };
  const others = connected.filter((other) => other !== provider);
  return (
    <AccountForm
      does={capitalized(does)}
      act={act}
      others={providerButtons('Confirm with', others, { does, provider })}
    >
      <KnownName />
      <Field label="Password" {...PRESENT_PASSWORD} value={password} onWrite={setPassword} />
    </AccountForm>
  );
}
