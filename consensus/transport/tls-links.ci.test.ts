import { expect, it } from 'vitest';
import { testFolder } from '#consensus/storage/testing/test-folder.ts';
import type { LinkTls } from './sockets.ts';
import { authorityIn, describeWithOpenssl, textsOf } from './testing/test-certificates.ts';
import { isOpen, n1, n2, n3, openPair, openTestLinks, stranger, until, untilOpen } from './testing/test-links.ts';

/** Issues certificates of an authority that is created for one test. */
function authority(): (name: string, days?: number) => LinkTls {
  const folder = testFolder();
  const issue = authorityIn(folder);
  return (name, days) => textsOf(issue(name, days));
}

describeWithOpenssl('links over TLS', () => {
  it('open between members, carry large messages, and need no secret', async () => {
    const certificate = authority();
    const own = certificate('n1');
    const { a, b } = await openPair({ tls: () => own, secret: '' });
    b.onRequest('fill', async (_from, payload) => (payload as Uint8Array).length);
    expect(await a.request(n2, 'fill', new Uint8Array(2_000_000), { timeoutMs: 10_000 })).toBe(2_000_000);
  });

  it('refuse a certificate of another authority, and a peer without one', async () => {
    const certificate = authority();
    const foreign = authority();
    const known = certificate('n2');
    const b = await openTestLinks(n2, { tls: () => known });
    const peers = new Map([[n2, b.address()]]);
    const unknown = { ...foreign('n1'), ca: known.ca };
    const a = await openTestLinks(n1, { tls: () => unknown, peers });
    const plain = await openTestLinks(n3, { peers });
    for (const links of [a, plain]) {
      await until(() => links.logged.some((line) => line.message.includes('cannot be reached')), 'it was refused');
      expect(isOpen(links, n2)).toBe(false);
    }
    // The node that refuses knows why.
    await until(() => b.logged.some(({ code }) => code === 'UNABLE_TO_VERIFY_LEAF_SIGNATURE'), 'the reason is logged');
  });

  it('use a renewed certificate for new connections in both directions, and keep the open ones', async () => {
    const certificate = authority();
    const [old, expired] = [certificate('old'), certificate('expired', -1)];
    let [ofA, ofB] = [old, old];
    const a = await openTestLinks(n1, { tls: () => ofA });
    const b = await openTestLinks(n2, { tls: () => ofB });
    a.setPeer(n2, b.address());
    await untilOpen(a, n2);
    ofB = expired;
    b.setPeer(n1, a.address());
    await until(() => a.logged.some(({ code }) => code === 'CERT_HAS_EXPIRED'), 'n1 refuses the expired certificate');
    expect([isOpen(a, n2), isOpen(b, n1)]).toEqual([true, false]);
    ofB = certificate('new');
    await untilOpen(b, n1);
    ofA = expired;
    const c = await openTestLinks(n3, { tls: () => old, peers: new Map([[n1, a.address()]]) });
    await until(() => c.states()[0]?.failure === 'CERT_HAS_EXPIRED', 'n3 refuses the certificate of n1');
    ofA = certificate('newer');
    await untilOpen(c, n1);
  });

  it('keep working after connections that do not use TLS', async () => {
    const certificate = authority();
    const tls = certificate('nodes');
    const b = await openTestLinks(n2, { tls: () => tls, limits: { handshakeTimeoutMs: 1_000 } });
    const visitor = await stranger(b.address());
    visitor.socket.write('GET / HTTP/1.1\r\n\r\n');
    await until(visitor.closed, 'the connection was closed');
    const silent = await stranger(b.address());
    await until(silent.closed, 'the silent connection was closed');
    const a = await openTestLinks(n1, { tls: () => tls, peers: new Map([[n2, b.address()]]) });
    await untilOpen(a, n2);
  });

  it('reject an invalid certificate at the start', async () => {
    await expect(openTestLinks(n1, { tls: () => ({ cert: 'none', key: 'none', ca: 'none' }) })).rejects.toThrow();
  });
});
