// Goal: with tls=on the user and the password are sent only to the server that the URL names. Method: a server that sends MySQL's greeting,
// switches to TLS, and records whether a client logs in.
import { readFileSync } from 'node:fs';
import { createServer } from 'node:net';
import { getCACertificates, setDefaultCACertificates, TLSSocket } from 'node:tls';
import { expect, onTestFinished, test } from 'vitest';
import { testFolder } from '#consensus/storage/testing/test-folder.ts';
import { authorityIn, describeWithOpenssl, textsOf } from '#consensus/transport/testing/test-certificates.ts';
import type { CertificateFiles } from '#consensus/transport/testing/test-certificates.ts';
import { openStore } from '#server/store/open-store.ts';

/** Protocol 10, version 8.4.0, with support for TLS, protocol 4.1 and mysql_native_password. */
const greeting = Buffer.concat([
  Buffer.from([0x0a]),
  Buffer.from('8.4.0\0'),
  Buffer.from([1, 0, 0, 0, ...Array<number>(8).fill(1), 0, 0x00, 0x8a, 0xff, 2, 0, 0x08, 0x00, 21]),
  Buffer.alloc(10),
  Buffer.from([...Array<number>(12).fill(1), 0]),
  Buffer.from('mysql_native_password\0'),
]);

/** The length of the client's request for TLS. The first bytes of TLS may come in the same packet. */
const tlsRequestBytes = 36;

/** Whether a client that connects to `localhost` logs in at a server with this certificate. */
async function logsInAt(files: CertificateFiles, tls = 'on'): Promise<boolean> {
  let isLoggedIn = false;
  const server = createServer((socket) => {
    socket.on('error', () => {});
    socket.write(Buffer.concat([Buffer.from([greeting.length, 0, 0, 0]), greeting]));
    socket.once('readable', () => {
      socket.read(tlsRequestBytes);
      const secure = new TLSSocket(socket, { isServer: true, ...textsOf(files) });
      secure.on('error', () => {});
      secure.once('data', () => {
        isLoggedIn = true;
        secure.destroy();
      });
    });
  });
  await new Promise<void>((resolve) => {
    server.listen(0, '127.0.0.1', resolve);
  });
  onTestFinished(() => void server.close());
  const address = server.address();
  const port = typeof address === 'object' ? address?.port : null;
  const log = { info: () => {}, warn: () => {} };
  const store = openStore(`mysql://me:secret@localhost:${port}/graph?tls=${tls}`, { timeoutMs: 10_000, log });
  await expect(store.open()).rejects.toMatchObject({ kind: 'unavailable' });
  await store.close();
  return isLoggedIn;
}

describeWithOpenssl('a database with a certificate', () => {
  test.each([
    { altName: 'DNS:localhost', isReceived: true },
    { altName: 'DNS:elsewhere.example', isReceived: false },
  ])('for $altName receives the password for localhost: $isReceived', async ({ altName, isReceived }) => {
    const folder = testFolder();
    const files = authorityIn(folder, altName)('database');
    const known = getCACertificates();
    setDefaultCACertificates([readFileSync(files.ca, 'utf8')]);
    onTestFinished(() => setDefaultCACertificates(known));
    expect(await logsInAt(files)).toBe(isReceived);
  });

  test.each([
    { tls: 'unverified', isReceived: true },
    { tls: 'authority', isReceived: false },
  ])('of an unknown authority receives the password with tls=$tls: $isReceived', async ({ tls, isReceived }) => {
    const folder = testFolder();
    expect(await logsInAt(authorityIn(folder, 'DNS:localhost')('database'), tls)).toBe(isReceived);
  });
});
