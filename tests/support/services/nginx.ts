import { execFileSync } from 'node:child_process';
import { writeFileSync } from 'node:fs';
import { connect } from 'node:net';
import { join, resolve } from 'node:path';
import { codeBlocks } from '../docs-blocks.ts';
import { freePorts } from '../free-ports.ts';
import type { MissingService } from './service.ts';
import { findProgram, ServiceProcess } from './service-process.ts';

const operating = resolve(import.meta.dirname, '../../../docs/operating.md');

export interface NginxProgram {
  readonly kind: 'nginx';
  readonly name: string;
  readonly program: string;
}

/** Finds the nginx of this machine, in the form of a service for `describeWithService`. */
export function findNginx(): NginxProgram | MissingService {
  const program = findProgram(['nginx'], '-v');
  if (program === null) return { kind: 'none', reason: 'no nginx (apt-get install nginx-light)' };
  return { kind: 'nginx', name: 'nginx', program };
}

export interface Proxy {
  /** At localhost, without a slash at its end. */
  readonly url: string;
  /** The file of its certificate; null without TLS. */
  readonly certificate: string | null;
  /** Ends all connections, and serves again. */
  readonly restart: () => Promise<void>;
  readonly stop: () => Promise<void>;
}

/** Starts nginx in front of these nodes, with the file that docs/operating.md shows. Without TLS the lines about it are left out. */
export async function startProxy(
  { program }: NginxProgram,
  { nodes, tls }: { readonly nodes: readonly string[]; readonly tls: boolean },
): Promise<Proxy> {
  const [port = 0] = await freePorts(1);
  const server = new ServiceProcess({
    command: (folder) => [program, '-e', 'stderr', '-p', folder, '-c', join(folder, 'nginx.conf')],
    answers: () => isOpen(port),
  });
  const [block] = codeBlocks(operating, { chapter: 'Behind a proxy', language: 'nginx' });
  const site = (block?.text ?? '')
    .replaceAll(/10\.0\.0\.(\d):4000/g, (_, nth: string) => new URL(nodes[Number(nth) % nodes.length] ?? '').host)
    .replace('8443 ssl', `127.0.0.1:${port}${tls ? ' ssl' : ''}`)
    .replaceAll(/^ *ssl_certificate.*\n/gm, (line) => (tls ? line : ''))
    .replaceAll('/etc/nginx/graph.example.org', join(server.folder, 'site'))
    .replace('graph.example.org', 'localhost');
  writeFileSync(join(server.folder, 'site.conf'), site);
  writeFileSync(join(server.folder, 'nginx.conf'), settings(server.folder));
  const certificate = tls ? certificateIn(server.folder) : null;
  try {
    await server.start();
  } catch (error) {
    await server.stop();
    throw error;
  }
  return {
    url: `${tls ? 'https' : 'http'}://localhost:${port}`,
    certificate,
    restart: async () => {
      await server.kill();
      await server.start();
    },
    stop: () => server.stop(),
  };
}

function certificateIn(folder: string): string {
  const file = join(folder, 'site.crt');
  const key = ['-newkey', 'ec', '-pkeyopt', 'ec_paramgen_curve:prime256v1', '-nodes'];
  const names = ['-subj', '/CN=localhost', '-addext', 'subjectAltName=DNS:localhost'];
  const files = ['-keyout', join(folder, 'site.key'), '-out', file];
  execFileSync('openssl', ['req', '-x509', '-days', '2', ...key, ...names, ...files], { stdio: 'pipe' });
  return file;
}

/** The main configuration, like that of an nginx package, but for one process that writes nothing outside its folder. */
function settings(folder: string): string {
  const parts = ['client_body', 'proxy', 'fastcgi', 'uwsgi', 'scgi'];
  return `
    daemon off;
    master_process off;
    pid ${join(folder, 'pid')};
    events {}
    http {
      access_log off;
      ${parts.map((part) => `${part}_temp_path ${join(folder, part)};`).join('\n')}
      include ${join(folder, 'site.conf')};
    }`;
}

function isOpen(port: number): Promise<boolean> {
  return new Promise((resolve) => {
    const socket = connect(port, '127.0.0.1');
    socket.once('error', () => resolve(false));
    socket.once('connect', () => {
      socket.destroy();
      resolve(true);
    });
  });
}
