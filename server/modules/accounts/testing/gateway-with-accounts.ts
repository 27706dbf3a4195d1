import { expect, onTestFinished } from 'vitest';
import { operatorToken } from '../accounts.ts';
import type { GatewayConfig } from '#server/gateway/gateway-config.ts';
import { gatewayConfig, serveGateway, type Answered } from '#server/gateway/testing/served-gateway.ts';
import { textAt, type Data } from '#server/gateway/testing/test-gateway.ts';

export const password = 'correct horse';
const clusterSecret = 'a secret of this test';

export interface Person {
  readonly id: string;
  readonly token: string;
  readonly renewal: string;
}

interface Options extends Partial<
  Pick<GatewayConfig, 'allowedOrigins' | 'linkPage' | 'openId' | 'signInByLink' | 'siteUrl' | 'trustedDocuments'>
> {
  /** Added to the built-in types. */
  readonly types?: string;
  /** False leaves the social graph out, so that `types` can have the `@subject`. */
  readonly social?: boolean;
  readonly limits?: Partial<GatewayConfig['limits']>;
}

/** A gateway with accounts over a graph in memory. It ends with the test. */
export async function serveWithAccounts({ limits, social = true, types, ...more }: Options = {}) {
  const config = { schema: { social, accounts: true as const }, clusterSecret, ...more };
  const gateway = await serveGateway({ ...config, limits: { ...gatewayConfig.limits, ...limits } }, {}, types);
  onTestFinished(() => gateway.close());
  const operator = { token: await operatorToken(clusterSecret) };
  /** `who` absent: a visitor. */
  const ask = async (query: string, who?: Pick<Person, 'token'>, variables: object = {}): Promise<Answered> =>
    (await gateway.post(query, { variables }, who ? { authorization: `Bearer ${who.token}` } : {})).json();
  const data = async (...asked: Parameters<typeof ask>): Promise<Data> => {
    const answer = await ask(...asked);
    expect(answer.errors).toBeUndefined();
    return answer.data as Data;
  };
  /** `mutation`: a field that returns a session, with its arguments. */
  const begin = async (mutation: string, who?: Person): Promise<Person> => {
    const made = await data(`mutation { made: ${mutation} { token renewal name person { id } } }`, who);
    const text = (...path: readonly string[]): string => textAt(made, 'made', ...path);
    // The rules may hide a person from themselves until they have confirmed their name.
    const find = `{ made: accountWithName(name: "${text('name')}") { person { id } } }`;
    const found = JSON.stringify(made).includes('"person":null') ? await data(find, operator) : made;
    return { id: textAt(found, 'made', 'person', 'id'), token: text('token'), renewal: text('renewal') };
  };
  return {
    ...gateway,
    operator,
    ask,
    data,
    begin,
    /** Returns a function that sends the mutation, each time under the same idempotency key. */
    repeatable: (
      query: string,
      who?: Pick<Person, 'token'>,
      variables: object = {},
      key: string = crypto.randomUUID(),
    ) => {
      const headers = { 'idempotency-key': key, ...(who && { authorization: `Bearer ${who.token}` }) };
      return async () =>
        (await gateway.post(query, { variables }, headers)).json().errors?.[0]?.extensions['code'] ?? 'done';
    },
    /** The code of the first error, or `done`. */
    codeOf: async (...asked: Parameters<typeof ask>) => (await ask(...asked)).errors?.[0]?.extensions['code'] ?? 'done',
    signUp: (handle: string, input = `handle: "${handle}", name: "${handle}"`) =>
      begin(`signUp(input: { ${input} }, password: "${password}")`),
  };
}

export type GatewayWithAccounts = Awaited<ReturnType<typeof serveWithAccounts>>;
