import { execFile, execFileSync } from 'node:child_process';
import { readFileSync, writeFileSync } from 'node:fs';
import { connect } from 'node:net';
import { join, resolve } from 'node:path';
import { promisify } from 'node:util';
import { codeBlocks } from '../docs-blocks.ts';
import { freePorts } from '../free-ports.ts';
import type { MissingService } from './service.ts';
import { findProgram, ServiceProcess } from './service-process.ts';

const operating = resolve(import.meta.dirname, '../../../docs/operating.md');
const shipped = resolve(operating, '../starter-app/nginx.conf');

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

/** Gives the Docker engine this image. Where it cannot be pulled, it is made from Debian's package. */
export async function ensureNginxImage(image: string): Promise<void> {
  const dockerfile = `FROM debian:bookworm-slim
    RUN apt-get update && apt-get install --yes --no-install-recommends nginx-light && ln -sf /dev/stderr /var/log/nginx/error.log
    CMD ["nginx", "-g", "daemon off;"]`;
  const script =
    'docker image inspect "$0" || docker pull "$0" || echo "$1" | docker build --network host --tag "$0" -';
  await promisify(execFile)('sh', ['-c', script, image, dockerfile]);
}

export interface Proxy {
  /** At localhost, without a slash at its end. */
  readonly url: string;
  /** The file of its certificate; null without TLS. */
  readonly certificate: string | null;
  readonly pid: () => number | null;
  /** The text of its access log and its error log. */
  readonly logs: () => string;
  /** Ends all connections, and serves again. */
  readonly restart: () => Promise<void>;
  readonly stop: () => Promise<void>;
}

/**
 * Starts nginx in front of these nodes, with the file of `init` and the additions of docs/operating.md. Without `readyUrls`, the usual
 * ports stand for the ready ports.
 */
export async function startProxy(
  { program }: NginxProgram,
  {
    nodes,
    readyUrls = nodes,
    tls,
  }: { readonly nodes: readonly string[]; readonly readyUrls?: readonly string[]; readonly tls: boolean },
): Promise<Proxy> {
  const [port = 0] = await freePorts(1);
  const server = new ServiceProcess({
    command: (folder) => [program, '-e', 'stderr', '-p', folder, '-c', join(folder, 'nginx.conf')],
    answers: () => servesConnections(port),
  });
  const [withTls, belowPath] = codeBlocks(operating, { chapter: 'Behind a proxy', language: 'nginx' });
  const text = readFileSync(shipped, 'utf8')
    .replaceAll(/n(\d):(4000|4200)/g, (_, nth: string, usual: string) => {
      const urls = usual === '4000' ? nodes : readyUrls;
      return new URL(urls[Number(nth) % urls.length] ?? '').host;
    })
    .replace('listen 8080;', (plain) => `${tls ? withTls?.text : plain}\n${belowPath?.text}`)
    .replace(/listen \d+/, `listen 127.0.0.1:${port}`)
    .replaceAll(/\/etc\/nginx\/tls|\/var\/log\/nginx/g, server.folder)
    .replace('http {', settings(server.folder));
  writeFileSync(join(server.folder, 'nginx.conf'), text);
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
    pid: () => server.pid,
    logs: () => ['access', 'error'].map((name) => readFileSync(join(server.folder, `${name}.log`), 'utf8')).join(''),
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

/** The settings for one process that writes nothing outside its folder. They open the block `http`. */
function settings(folder: string): string {
  const parts = ['client_body', 'proxy', 'fastcgi', 'uwsgi', 'scgi'];
  return `
    daemon off;
    master_process off;
    pid ${join(folder, 'pid')};
    http {
      ${parts.map((part) => `${part}_temp_path ${join(folder, part)};`).join('\n')}`;
}

/** nginx opens its port before it has allocated its connections, which take 6 MB. Only afterwards does it close a connection that has ended. */
function servesConnections(port: number): Promise<boolean> {
  return new Promise((resolve) => {
    const socket = connect(port, '127.0.0.1').on('error', () => {});
    socket.once('close', (hadError) => resolve(!hadError));
    socket.resume().end();
  });
}
