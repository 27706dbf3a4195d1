/** The way to the provider of OpenID Connect, and back. */
import { useEffect, useState, type ReactNode } from 'react';
import { GraphError, sessionFields } from '#server/client/client.ts';
import { graph, pageRoot } from '../connection/page-client.ts';
import { Field } from '../parts/form-parts.tsx';
import { Problem } from '../parts/states.tsx';
import { store, stored } from '../parts/stored.ts';
import { AccountForm, deleteAccount, done, KnownName, PRESENT_PASSWORD } from './account-form.tsx';
import { ATTEMPT_KEY, setArrival, type Arrival } from './arrival.ts';

const REQUEST = `mutation ($returnTo: String!, $password: String) { request: openIdRequest(returnTo: $returnTo, password: $password) }`;
const SIGN_IN = `mutation ($attempt: String!, $answer: String!) { signInWithOpenId(attempt: $attempt, answer: $answer) { ${sessionFields} } }`;
const ADD = `mutation ($attempt: String!, $answer: String!) { addOpenId(attempt: $attempt, answer: $answer) }`;

const DELETION_KEY = 'instaface.deletion';

/** With a password, the reader's account gets the identity. With `along`, it is deleted on return, and so are these lists. */
export async function goToProvider({ password, along }: { password?: string; along?: string[] } = {}): Promise<void> {
  type Data = { readonly request: { readonly url: string; readonly attempt: string } };
  const { request } = await graph.mutate<Data>(REQUEST, { returnTo: `${pageRoot}/`, password });
  store(sessionStorage, ATTEMPT_KEY, request.attempt);
  store(sessionStorage, DELETION_KEY, along ?? null);
  location.assign(request.url);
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
  const variables = { attempt: stored(sessionStorage, ATTEMPT_KEY) ?? '', answer };
  sessionStorage.removeItem(ATTEMPT_KEY);
  const along = stored(sessionStorage, DELETION_KEY);
  if (along !== null) return deleteAccount({ ...variables, along });
  try {
    await (graph.session === null ? graph.signInWith(SIGN_IN, variables) : graph.mutate(ADD, variables));
    done('Your account is connected.');
  } catch (error) {
    const ticket = error instanceof GraphError ? error.errors[0]?.extensions['ticket'] : null;
    if (typeof ticket !== 'string') throw error;
    setArrival({ purpose: 'sign-up', code: ticket });
  }
}

export function ProviderForm(): ReactNode {
  const [password, setPassword] = useState('');
  const remove = async (): Promise<void> => {
    await graph.mutate('mutation ($password: String!) { removeOpenId(password: $password) }', { password });
    setPassword('');
    done('Your account is no longer connected.');
  };
  return (
    <AccountForm does="Connect" act={() => goToProvider({ password })} others={{ Disconnect: remove }}>
      <KnownName />
      <Field label="Password" {...PRESENT_PASSWORD} value={password} onWrite={setPassword} />
    </AccountForm>
  );
}
