// Three members of etcd, which clients reach by its gateway for JSON over HTTP.
import { freePorts } from '#tests/support/free-ports.ts';
import { ServiceProcess } from '#tests/support/services/service-process.ts';
import { waitFor } from '#tests/support/wait.ts';
import type { WrittenCluster } from './write-pauses.ts';

/** The election timeout of a node. etcd demands five heartbeats in it, and waits 1,000 ms by default. */
const timings = ['--election-timeout', '350', '--heartbeat-interval', '70'];

export async function startEtcd(program: string): Promise<WrittenCluster> {
  const origins = (await freePorts(6)).map((port) => `http://127.0.0.1:${port}`);
  const nodes = [0, 1, 2].map((nth) => ({
    name: `e${nth + 1}`,
    url: origins[nth] ?? '',
    peer: origins[3 + nth] ?? '',
  }));
  const initialMembers = nodes.map(({ name, peer }) => `${name}=${peer}`).join(',');
  const members = nodes.map(({ name, url, peer }) => {
    const addresses = {
      'listen-client-urls': url,
      'advertise-client-urls': url,
      'listen-peer-urls': peer,
      'initial-advertise-peer-urls': peer,
    };
    const flags = Object.entries({ name, ...addresses, 'initial-cluster': initialMembers }).map(
      ([flag, value]) => `--${flag}=${value}`,
    );
    const command = (folder: string) => [program, '--data-dir', folder, ...flags, ...timings];
    const answers = () =>
      fetch(`${url}/health`, { signal: AbortSignal.timeout(1_000) }).then(
        ({ ok }) => ok,
        () => false,
      );
    return { name, url, server: new ServiceProcess({ command, answers }) };
  });
  await Promise.all(members.map(({ server }) => server.start()));
  const base64 = (text: string): string => Buffer.from(text).toString('base64');
  return {
    urls: members.map(({ url }) => `${url}/v3/kv/put`),
    bodyOf: (nth) => JSON.stringify({ key: base64(`user.${nth}`), value: base64('{"name":"A new user"}') }),
    isAcknowledged: (answer) => 'header' in answer,
    findLeader: async () => {
      const { server } = await waitFor('a leader of etcd', async () => {
        const leads = await Promise.all(members.map(({ url }) => isLeader(url)));
        return members[leads.indexOf(true)] ?? null;
      });
      return () => {
        const killed = server.kill();
        return () => killed.then(() => server.start());
      };
    },
    pids: () => new Map(members.map(({ name, server }) => [name, server.pid ?? 0])),
    stop: async () => {
      await Promise.all(members.map(({ server }) => server.stop()));
    },
  };
}

async function isLeader(url: string): Promise<boolean> {
  const response = await fetch(`${url}/v3/maintenance/status`, { method: 'POST', body: '{}' });
  const { header, leader } = (await response.json()) as { header: { member_id: string }; leader?: string };
  return leader === header.member_id;
}
