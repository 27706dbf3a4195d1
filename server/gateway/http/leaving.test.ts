// Goal: a busy client cannot keep a gateway that leaves, whatever form its answers have. Method: two requests over one connection.
import { Agent, request } from 'node:http';
import { text } from 'node:stream/consumers';
import { expect, onTestFinished, test } from 'vitest';
import { serveGateway } from '../testing/served-gateway.ts';

const body = JSON.stringify({ query: '{ __typename ... @defer { user(handle: "ada") { name } } }' });

test.each(['application/json', 'text/event-stream', 'multipart/mixed'])(
  'a connection ends with its next answer as %s',
  async (accept) => {
    const gateway = await serveGateway();
    const agent = new Agent({ keepAlive: true });
    onTestFinished(() => (agent.destroy(), gateway.close()));
    const options = { agent, method: 'POST', headers: { 'content-type': 'application/json', accept } };
    const ask = () =>
      new Promise((resolve, reject) => {
        request(`${gateway.url}/graphql`, options, (response) => {
          const { connection, 'content-type': type } = response.headers;
          resolve(text(response).then(() => [type?.split(';')[0], connection]));
        })
          .on('error', reject)
          .end(body);
      });
    expect(await ask()).toEqual([accept, 'keep-alive']);
    const left = gateway.leave();
    expect(await ask()).toEqual([accept, 'close']);
    await left;
  },
);
