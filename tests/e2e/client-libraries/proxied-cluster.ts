import { randomBytes } from 'node:crypto';
import { mkdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { getCACertificates, setDefaultCACertificates } from 'node:tls';
import { SignJWT } from 'jose';
import { testFolder } from '#consensus/storage/testing/test-folder.ts';
import { startSteadyCluster, type TestCluster } from '#tests/support/cluster/cluster-process.ts';
import { type NginxProgram, startProxy } from '#tests/support/services/nginx.ts';

const root = resolve(import.meta.dirname, '../../..');
const [issuer, audience] = ['https://issuer.example.org', 'instaface'];

/** Three nodes behind nginx, as docs/operating.md describes it. */
export interface ProxiedCluster {
  readonly cluster: TestCluster;
  readonly url: string;
  /** Returns a token that expires now, or in `seconds`. Nodes accept it for another five seconds, because clocks may differ by that much. */
  readonly token: (seconds?: number) => Promise<string>;
  /** How many tokens were asked for. */
  readonly tokens: () => number;
  /** A folder in which programs find the installed packages. */
  readonly folder: string;
  readonly stop: () => Promise<void>;
}

export async function startProxiedCluster(nginx: NginxProgram): Promise<ProxiedCluster> {
  const folder = testFolder();
  const secret = randomBytes(64);
  writeFileSync(join(folder, 'secret'), secret.toString('base64'));
  const cluster = await startSteadyCluster({
    env: {
      INSTAFACE_JWT_SECRET_FILE: join(folder, 'secret'),
      INSTAFACE_JWT_ISSUER: issuer,
      INSTAFACE_JWT_AUDIENCE: audience,
      INSTAFACE_TRUSTED_PROXIES: '127.0.0.1',
    },
  });
  const proxy = await startProxy(nginx, { nodes: cluster.urls, tls: true });
  trust(proxy.certificate ?? '');
  const url = `${proxy.url}/graphql`;
  let tokens = 0;
  const token = (seconds = 0): Promise<string> => {
    tokens += 1;
    return new SignJWT({ role: 'write', sub: 'ada', iss: issuer, aud: audience })
      .setProtectedHeader({ alg: 'HS256' })
      .setExpirationTime(Math.floor(Date.now() / 1_000) + seconds)
      .sign(Buffer.from(secret.toString('base64')));
  };
  const programs = join(root, '.cache', `client-libraries-${process.pid}`);
  mkdirSync(programs, { recursive: true });
  return {
    cluster,
    url,
    token,
    tokens: () => tokens,
    folder: programs,
    stop: async () => {
      rmSync(programs, { recursive: true, force: true });
      await proxy.stop();
      await cluster.stop();
    },
  };
}

/** Makes this process accept the certificate, as a browser accepts those of known authorities. */
function trust(certificate: string): void {
  setDefaultCACertificates([...getCACertificates('default'), readFileSync(certificate, 'utf8')]);
}
