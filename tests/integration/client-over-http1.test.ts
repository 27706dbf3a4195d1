// Goal: in Node, nothing of a client takes HTTP/2, whose dead connections an abort does not close. Method: a proxy that offers it.
import { once } from 'node:events';
import { createSecureServer } from 'node:http2';
import type { AddressInfo } from 'node:net';
import { getCACertificates, setDefaultCACertificates, type TLSSocket } from 'node:tls';
import { expect, onTestFinished, test } from 'vitest';
import { testFolder } from '#consensus/storage/testing/test-folder.ts';
import { authorityIn, describeWithOpenssl, textsOf } from '#consensus/transport/testing/test-certificates.ts';
import { connect } from '#server/client/client.ts';
import { healthAt } from '#server/client/node-health.ts';

describeWithOpenssl('behind a proxy that offers HTTP/2', () => {
  test('queries, uploads, checks of health and WebSockets keep to HTTP/1.1', async () => {
    const { ca, cert, key } = textsOf(authorityIn(testFolder())('proxy'));
    const [usual, sockets, seen] = [getCACertificates(), new Set<TLSSocket>(), new Set<string>()];
    const settings = { enableConnectProtocol: true };
    const proxy = createSecureServer({ cert, key, settings, allowHTTP1: true }, (request, response) => {
      seen.add(`${request.httpVersion} ${request.url.split('?')[0]}`);
      request.resume().on('end', () => response.end('{ "data": { "file": "files/x" } }'));
    });
    proxy.on('secureConnection', (socket) => sockets.add(socket));
    proxy.on('connect', () => seen.add('2.0 WebSocket'));
    proxy.on('upgrade', ({ headers }) => seen.add(`1.1 ${headers['sec-websocket-protocol']}`));
    await once(proxy.listen(0, '127.0.0.1'), 'listening');
    setDefaultCACertificates([ca]);
    const url = `https://127.0.0.1:${(proxy.address() as AddressInfo).port}`;
    const client = connect([url]);
    onTestFinished(() => {
      client.close();
      setDefaultCACertificates(usual);
      proxy.close();
      for (const socket of sockets) socket.destroy();
    });
    await fetch(`${url}/control`);
    await client.query('{ file }');
    await client.sendFile(Uint8Array.of(1));
    await healthAt(url, 20_000);
    client.subscribe({ query: 'subscription { file }' }, { next() {}, error() {}, complete() {} });
    await expect
      .poll(() => [...seen], { timeout: 20_000 })
      .toEqual(['2.0 /control', '1.1 /graphql', '1.1 /files', '1.1 /health/ready', '1.1 graphql-transport-ws']);
  });
});
