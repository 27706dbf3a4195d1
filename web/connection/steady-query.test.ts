// Goal: data stays on the page while it cannot be read again, and is never shown for a different query. Method: the hook as React runs it,
// over a client whose responses the test chooses.
import { createElement } from 'react';
import { Client, fetchExchange, gql, Provider } from 'urql';
import { expect, it, vi } from 'vitest';
import { runHook } from '#server/client/testing/run-hook.ts';
import { keptAnswers } from './kept-answers.ts';
import { useSteadyQuery } from './steady-query.ts';

interface Person {
  readonly user: { readonly name: string };
}

const person = gql<Person, { readonly id: string }>`
  query Person($id: ID!) {
    user(id: $id) {
      id
      name
    }
  }
`;
const waiting = { timeout: 10_000, interval: 5 };

/** A page that shows a person. `answers`: by id, the person's name or an error code. */
function shown(answers: Record<string, string>) {
  const client = new Client({
    url: 'http://10.0.0.1:4000/graphql',
    preferGetMethod: false,
    exchanges: [keptAnswers, fetchExchange],
    fetch: (_url, init) => {
      const body = JSON.parse(typeof init?.body === 'string' ? init.body : '') as { variables: { id: string } };
      const { id } = body.variables;
      const answer = answers[id] ?? '';
      const isCode = /^[A-Z_]+$/.test(answer);
      const failed = { data: null, errors: [{ message: answer, extensions: { code: answer } }] };
      return Promise.resolve(
        Response.json(isCode ? failed : { data: { user: { __typename: 'User', id, name: answer } } }),
      );
    },
  });
  const hook = runHook<string, ReturnType<typeof useSteadyQuery<Person, { readonly id: string }>>>(
    (id) => useSteadyQuery({ query: person, variables: { id } }),
    'u1',
    (child) => createElement(Provider, { value: client, children: child }),
  );
  const now = () => {
    const [{ data, error, fetching }] = hook.result();
    return { name: data?.user.name, code: error?.graphQLErrors[0]?.extensions['code'], fetching };
  };
  const becomes = (expected: Partial<ReturnType<typeof now>>): Promise<void> =>
    vi.waitFor(() => expect(now()).toMatchObject(expected), waiting);
  return { hook, now, becomes, readAgain: () => hook.result()[1]() };
}

it('an answer stays while the cluster fails, until it is read again', async () => {
  const answers: Record<string, string> = { u1: 'Ada' };
  const { hook, becomes, readAgain } = shown(answers);
  await becomes({ name: 'Ada', fetching: false });
  answers['u1'] = 'NO_LEADER';
  readAgain();
  await becomes({ name: 'Ada', code: 'NO_LEADER' });
  answers['u1'] = 'Ada Lovelace';
  readAgain();
  await becomes({ name: 'Ada Lovelace', code: undefined });
  hook.stop();
});

it('an answer goes when the reader may no longer have it', async () => {
  const answers: Record<string, string> = { u1: 'Ada' };
  const { hook, becomes, readAgain } = shown(answers);
  await becomes({ name: 'Ada', fetching: false });
  answers['u1'] = 'FORBIDDEN';
  readAgain();
  await becomes({ name: undefined, code: 'FORBIDDEN' });
  hook.stop();
});

it('nobody is shown with the name of somebody else', async () => {
  const { hook, now, becomes } = shown({ u1: 'Ada', u2: 'NOT_FOUND' });
  await becomes({ name: 'Ada', fetching: false });
  hook.rerun('u2');
  expect(now().name).toBeUndefined();
  await becomes({ name: undefined, code: 'NOT_FOUND' });
  hook.stop();
});
