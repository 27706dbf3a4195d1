// Goal: the proxies of `init` compress answers, and keep little memory for one that a client does not read. Method: the real programs with the
// shipped files. Linux tells their size.
import { randomBytes } from 'node:crypto';
import { once } from 'node:events';
import { readFileSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:http';
import { connect as connectHttp2, type IncomingHttpHeaders } from 'node:http2';
import { connect } from 'node:net';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { programFolder } from '#server/config/program-folder.ts';
import { serveGateway } from '#server/gateway/testing/served-gateway.ts';
import { freePorts } from '#tests/support/free-ports.ts';
import { findNginx, startProxy, type NginxProgram } from '#tests/support/services/nginx.ts';
import { findProgram, ServiceProcess } from '#tests/support/services/service-process.ts';
import { describeWithService } from '#tests/support/services/services.ts';
import { waitFor } from '#tests/support/wait.ts';

const caddy =
  findProgram(['caddy'], 'version') === null
    ? ({ kind: 'none', reason: 'no caddy (apt-get install caddy)' } as const)
    : ({ kind: 'caddy', name: 'Caddy' } as const);

const kibibytesOf = (pid: number | null): number =>
  Number(/RssAnon:\s+(\d+)/.exec(readFileSync(`/proc/${pid}/status`, 'utf8'))?.[1]);

describeWithService('the Caddyfile', caddy, () => {
  test('an unread answer takes less than 200 KiB', async () => {
    const gateway = await serveGateway(
      { trustedNetwork: true },
      {},
      'type Text @entity { text: String! @constraint(maxLength: 9000) }',
    );
    onTestFinished(() => gateway.close());
    for (let nth = 0; nth < 10; nth++)
      await gateway.post(
        `mutation { createText(input: { text: "${randomBytes(4_000).toString('hex')}" }) { __typename } }`,
      );
    const { port, server } = await startCaddy(gateway.port);
    const before = kibibytesOf(server.pid);
    const answers: IncomingHttpHeaders[] = [];
    for (let connections = 0; connections < 5; connections++) {
      // A small window stands for buffers that are full.
      const options = { rejectUnauthorized: false, settings: { initialWindowSize: 100 } };
      const session = connectHttp2(`https://127.0.0.1:${port}`, options).on('error', () => {});
      onTestFinished(() => session.destroy());
      for (let nth = 0; nth < 200; nth++) {
        const headers = {
          ':method': 'POST',
          ':path': '/graphql',
          'content-type': 'application/json',
          'accept-encoding': 'gzip',
        };
        const request = session.request(headers).on('error', () => {});
        answers.push((await once(request.end('{ "query": "{ texts { nodes { text } } }" }'), 'response'))[0]);
      }
    }
    expect(answers.at(-1)).toMatchObject({ ':status': 200, 'content-encoding': 'gzip' });
    expect((kibibytesOf(server.pid) - before) / answers.length).toBeLessThan(200);
    expect(Number(answers.at(-1)?.['content-length'])).toBeGreaterThan(40_000);
  });
});

describeWithService('nginx.conf', findNginx(), (nginx: NginxProgram) => {
  test('an unread answer that exceeds the buffers of the system takes less than 200 KiB', async () => {
    const body = randomBytes(8_000_000).toString('base64');
    const node = createServer((_, response) =>
      response.writeHead(200, { 'content-type': 'application/json' }).end(body),
    );
    const [nodePort] = await freePorts(1);
    await once(node.listen(nodePort, '127.0.0.1'), 'listening');
    onTestFinished(() => node.close().closeAllConnections());
    const proxy = await startProxy(nginx, { nodes: [`http://127.0.0.1:${nodePort}`], tls: false });
    onTestFinished(proxy.stop);
    const before = kibibytesOf(proxy.pid());
    const count = 30;
    for (let nth = 0; nth < count; nth++) {
      const socket = connect(Number(new URL(proxy.url).port), '127.0.0.1').on('error', () => {});
      onTestFinished(() => void socket.destroy());
      socket.write('GET /graphql HTTP/1.1\r\nhost: localhost\r\naccept-encoding: gzip\r\n\r\n');
      await waitFor('the start of the answer', () => socket.read(0) ?? socket.readableLength > 10_000);
      expect(String(socket.read(500))).toMatch(/content-encoding: gzip/i);
    }
    expect((kibibytesOf(proxy.pid()) - before) / count).toBeLessThan(200);
  });
});

async function startCaddy(nodePort: number) {
  const [port = 0, httpPort] = await freePorts(2);
  const server = new ServiceProcess({
    command: (folder) => [
      'env',
      '-i',
      `PATH=${process.env['PATH']}`,
      `HOME=${folder}`,
      'caddy',
      'run',
      '--config',
      join(folder, 'Caddyfile'),
    ],
    answers: () => hasCertificate(port),
  });
  onTestFinished(() => server.stop());
  const own = `{\nlocal_certs\nskip_install_trust\nhttp_port ${httpPort}\nhttps_port ${port}\ndefault_bind 127.0.0.1\n`;
  const text = readFileSync(join(programFolder, 'docs/starter-app/small-server/Caddyfile'), 'utf8')
    .replace(/^\{\n/, own)
    .replace('app.example.org', `https://127.0.0.1:${port}`)
    .replace(':4200', `:${nodePort}`);
  writeFileSync(join(server.folder, 'Caddyfile'), text);
  await server.start();
  return { port, server };
}

function hasCertificate(port: number): Promise<boolean> {
  const session = connectHttp2(`https://127.0.0.1:${port}`, { rejectUnauthorized: false });
  return once(session, 'connect')
    .then(
      () => true,
      () => false,
    )
    .finally(() => session.destroy());
}
