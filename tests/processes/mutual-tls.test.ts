/**
 * Goal: nodes that authenticate by certificates form a cluster without a secret, and accept no other nodes. Method: processes with
 * certificates of one authority, another one with a certificate of another authority, and one with a secret instead.
 */
import { once } from 'node:events';
import { mkdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { connect } from 'node:tls';
import { expect, onTestFinished, test } from 'vitest';
import { testFolder } from '#consensus/storage/testing/test-folder.ts';
import {
  authorityIn,
  describeWithOpenssl,
  textsOf,
  type CertificateFiles,
} from '#consensus/transport/testing/test-certificates.ts';
import { NodeProcess } from '#server/command-line/start/node-process.ts';
import { askUntilAnswered, startCluster } from '#tests/support/cluster/cluster-process.ts';
import { freePorts } from '#tests/support/free-ports.ts';
import { waitFor } from '#tests/support/wait.ts';

const stopTimeoutMs = 10_000;

const tlsOf = ({ cert, key, ca }: CertificateFiles) => ({
  INSTAFACE_TLS_CERT_FILE: cert,
  INSTAFACE_TLS_KEY_FILE: key,
  INSTAFACE_TLS_CA_FILE: ca,
});

/** The name in the certificate that a member receives on a port. */
async function nameAt(port: number, files: CertificateFiles): Promise<unknown> {
  const socket = connect({ host: '127.0.0.1', port, ...textsOf(files) });
  await once(socket, 'secureConnect');
  const { subject } = socket.getPeerCertificate();
  socket.destroy();
  return socket.authorized ? subject.CN : null;
}

describeWithOpenssl('nodes with certificates', () => {
  test('serve without a secret, even after a change of leader, and accept no strangers', async () => {
    const folder = testFolder();
    const authority = (name: string): ((node: string) => CertificateFiles) => {
      mkdirSync(join(folder, name));
      return authorityIn(join(folder, name));
    };
    const [issue, forge] = [authority('ours'), authority('theirs')];
    const withoutSecret = { INSTAFACE_CLUSTER_SECRET: '' };
    const cluster = await startCluster({
      env: withoutSecret,
      overrides: ({ id }) => ({ env: { ...withoutSecret, ...tlsOf(issue(id)) } }),
    });
    onTestFinished(() => cluster.stop());
    const leader = await cluster.leader();
    const url = cluster.urls.find((each) => each !== leader.url) ?? '';
    const create = (handle: string) =>
      askUntilAnswered<{ readonly createUser: { readonly user: { readonly id: string } } }>(
        url,
        `mutation { createUser(input: { handle: "${handle}", name: "N", idempotencyKey: "${handle}" }) { user { id } } }`,
      );
    await create('before');
    await leader.stop(stopTimeoutMs);
    await create('after');
    leader.start();
    await cluster.waitUntilReady();

    // Each node shows its own certificate on the port for its peers.
    for (const { options } of cluster.nodes) expect(await nameAt(options.peerPort, issue('visitor'))).toBe(options.id);

    // A stranger that knows all addresses and claims to be a member.
    const [port = 0, peerPort = 0] = await freePorts(2);
    const foreign = forge('n1');
    const strangers = {
      'a certificate of another authority': tlsOf({ ...foreign, ca: issue('extra').ca }),
      'a secret in place of a certificate': {
        INSTAFACE_CLUSTER_SECRET: 'a secret of this test alone, of some length',
      },
    };
    for (const [nth, [what, env]] of Object.entries(strangers).entries()) {
      const id = `stranger${nth}`;
      const stranger = new NodeProcess({
        ...leader.options,
        id,
        port,
        peerPort,
        peers: `${id}=127.0.0.1:${peerPort},${leader.options.peers}`,
        publicUrls: `${id}=http://127.0.0.1:${port},${leader.options.publicUrls}`,
        dataFolder: folder,
        env: { ...withoutSecret, ...env },
      });
      stranger.start();
      const said = (): string => readFileSync(join(stranger.folder, 'node.log'), 'utf8');
      try {
        await waitFor(`${what} to be refused`, () => said().includes('cannot be reached'), 60_000);
        expect((await stranger.health(1_000))?.ready ?? false, what).toBe(false);
      } finally {
        await stranger.stop(stopTimeoutMs);
      }
    }
    await create('at.last');
  });
});
