// Goal: the fast path for plain POST requests gives the same response as Yoga. Method: the same request, with and without a query string.
import { afterAll, beforeAll, expect, test } from 'vitest';
import { serveGateway, type ServedGateway } from '../testing/served-gateway.ts';

let gateway: ServedGateway;
beforeAll(async () => {
  gateway = await serveGateway();
  await gateway.post('mutation { createUser(input: { handle: "a", name: "žluťoučký 🐴" }) { user { id } } }');
});
afterAll(() => gateway.close());

const bodies = [
  '{"query":"{ user(handle: \\"a\\") { name bio } }","unknown":1}',
  '{"query":"{ user(id: \\"x\\") { id } }"}',
  '{"query":"{ nobody }"}',
  '{"query":"{ __typename }","variables":[]}',
  '{"documentId":"unknown"}',
  '{}',
  '{',
];

test.each([
  '*/*',
  'application/json',
  'application/graphql-response+json',
  'application/graphql-response+json, application/json',
  'application/graphql-response+json; charset=utf-8, application/json; charset=utf-8',
  'application/graphql-response+json, application/graphql+json, application/json, text/event-stream, multipart/mixed',
  'multipart/mixed;deferSpec=20220824, application/graphql-response+json, application/json',
  // As GraphQL over HTTP recommends.
  'application/graphql-response+json, application/json;q=0.9',
  'Application/JSON , text/plain;q=0.5, */*',
  'application/json; charset=latin1, application/graphql-response+json',
  'application/*',
  'text/event-stream, application/json',
])('for who accepts %s', async (accept) => {
  const outcome = async (path: string, body: string, more: object): Promise<readonly unknown[]> => {
    const sent = { accept, 'content-type': 'application/json', 'x-request-id': 'r1', ...more };
    const answer = await gateway.fetch(path, { method: 'POST', headers: sent, body });
    const { date: _date, 'content-length': length, ...headers } = answer.headers;
    expect(Number(length)).toBe(answer.body.length);
    // The extensions hold times, which differ.
    const { extensions = {}, ...result } = answer.json();
    return [answer.status, headers, result, Object.keys(extensions), gateway.errorCodes.splice(0)];
  };
  const compare = async (body: string, more = {}): Promise<void> =>
    expect(await outcome('/graphql', body, more)).toEqual(await outcome('/graphql?yoga', body, more));
  for (const body of bodies) await compare(body);
  await compare('{"query":"{ __typename }"}', { 'instaface-at-least': 'soon' });
});
