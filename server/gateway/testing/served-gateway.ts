import { request as httpRequest, type IncomingHttpHeaders } from 'node:http';
import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { brotliCompressSync, gzipSync } from 'node:zlib';
import { testFolder } from '#consensus/storage/testing/test-folder.ts';
import type { OwnSchema } from '#server/config/config.ts';
import { functionsOf } from '#server/modules/module.ts';
import { readNodeSchema } from '#server/node/node-schema.ts';
import type { Delivery } from '../context/module-services.ts';
import type { GatewayConfig } from '../gateway-config.ts';
import { PublicPort, waitingHandlers, type PublicPortOptions } from '../http/public-port.ts';
import { startGateway } from '../http-server.ts';
import { MemoryNode } from './memory-node.ts';
import { noCounters, recordingLog } from './test-gateway.ts';

export const bodyBytesMax = 64 * 1024;

export const gatewayConfig: GatewayConfig = {
  listen: { host: '127.0.0.1', port: 0 },
  trustedNetwork: false,
  trustedProxies: [] as readonly string[],
  allowedOrigins: ['https://shop.example', 'capacitor://localhost'],
  tokenRoles: null,
  jsonWebTokens: null,
  trustedDocuments: null,
  schema: {},
  publicUrl: 'http://127.0.0.1:4000',
  publicUrls: new Map([['n2', 'http://n2.example:4001']]),
  timings: { slowOperationMs: 0, keepAliveMs: 65_000 },
  limits: {
    responseCache: 1,
    memoryBytes: 2 ** 32,
    gatewayThreads: 0,
    inFlightBytesMax: 2 ** 30,
    cacheBytesMax: 2 ** 23,
    requestBodyBytesMax: bodyBytesMax,
    queryDepthMax: 16,
    operationCostMax: 10_000_000,
    subscriptionsPerConnectionMax: 3,
    subscriptionsPerClientMax: 5,
    connectionsPerClientMax: 4,
    operationsPerSecondMax: 0,
    signUpsPerHourMax: 0,
    picturesPerHourMax: 0,
    unusedUploadBytesMax: 0,
  },
};

/** A gateway on a free port of this machine, over a node in memory, with a small console. `types`: added to the built-in ones. */
export async function serveGateway(
  config: Partial<GatewayConfig & { readonly schema: Partial<OwnSchema> }> = {},
  timeouts: NonNullable<PublicPortOptions['timeouts']> = {},
  types: string | null = null,
) {
  const folder = testFolder();
  mkdirSync(join(folder, 'assets'));
  writeFileSync(join(folder, 'index.html'), '<!doctype html><title>client</title>');
  const script = `console.log(${JSON.stringify('x'.repeat(5000))})`;
  writeFileSync(join(folder, 'assets', 'main-abc123.js'), script);
  writeFileSync(join(folder, 'assets', 'main-abc123.js.br'), brotliCompressSync(script));
  writeFileSync(join(folder, 'assets', 'main-abc123.js.gz'), gzipSync(script));
  writeFileSync(join(folder, 'secret.bin'), 'in the folder');
  const read = readNodeSchema(config.schema, types);
  const service = new MemoryNode(read.declarations);
  service.functions = functionsOf(read.modules, null);
  const log = recordingLog();
  const errorCodes: string[] = [];
  const deliveries: Delivery[] = [];
  const counted = { polls: 0 };
  const { listen } = { ...gatewayConfig, ...config };
  const waiting = waitingHandlers('n1', () => ({ reason: 'starting' }));
  const port = await PublicPort.open({ listen, log, timeouts }, waiting);
  const options = {
    ...read,
    service,
    log,
    clientFolder: folder,
    metrics: { contentType: 'text/plain; version=0.0.4; charset=utf-8', metrics: async () => 'up 1\n' },
    counters: {
      ...noCounters,
      error: (code: string) => void errorCodes.push(code),
      liveQueryPolled: () => {
        counted.polls++;
      },
    },
    tracing: null,
    deliver: (delivery: Delivery) => void deliveries.push(delivery),
    config: { ...gatewayConfig, ...config },
  };
  const gateway = await startGateway(options, port);
  const url = `http://127.0.0.1:${gateway.port}`;
  return {
    url,
    port: gateway.port,
    clientFolder: folder,
    service,
    log,
    /** The codes of all counted errors, in order. */
    errorCodes,
    counted,
    deliveries,
    budget: gateway.engine.budget,
    renewCredentials: gateway.renewCredentials,
    fetch: (path: string, options: FetchOptions = {}) => fetchText(gateway.port, path, options),
    post: (query: string, more: object = {}, headers: Record<string, string> = {}) =>
      fetchText(gateway.port, '/graphql', {
        method: 'POST',
        headers: { 'content-type': 'application/json', ...headers },
        body: JSON.stringify({ query, ...more }),
      }),
    leave: () => gateway.leave(() => false),
    close: () => gateway.close(),
  };
}

export type ServedGateway = Awaited<ReturnType<typeof serveGateway>>;

export interface FetchOptions {
  readonly method?: string;
  readonly headers?: Record<string, string>;
  readonly body?: string | Buffer;
  /** Sends the body without stating its length. */
  readonly chunked?: boolean;
}

export interface Answer {
  readonly status: number;
  readonly headers: IncomingHttpHeaders;
  readonly body: Buffer;
  readonly text: string;
  json(): Answered;
}

export interface Answered {
  readonly data?: Readonly<Record<string, unknown>> | null;
  readonly errors?: readonly {
    readonly message: string;
    readonly path?: readonly unknown[];
    readonly extensions: Readonly<Record<string, unknown>>;
  }[];
  readonly extensions?: { readonly instaface: Readonly<Record<string, unknown>> };
}

/** Unlike `fetch`, this lets a test choose the path and every header, including Host. */
function fetchText(port: number, path: string, options: FetchOptions): Promise<Answer> {
  const { method = 'GET', headers = {}, body, chunked = false } = options;
  const length = body === undefined || chunked ? {} : { 'content-length': String(Buffer.byteLength(body)) };
  return new Promise((resolve, reject) => {
    const request = httpRequest(
      { host: '127.0.0.1', port, path, method, headers: { ...length, ...headers }, agent: false },
      (response) => {
        const parts: Buffer[] = [];
        response.on('data', (part: Buffer) => parts.push(part));
        response.on('error', reject);
        response.on('end', () => {
          const whole = Buffer.concat(parts);
          const text = whole.toString('utf8');
          resolve({
            status: response.statusCode ?? 0,
            headers: response.headers,
            body: whole,
            text,
            json: () => JSON.parse(text) as Answered,
          });
        });
      },
    );
    request.on('error', reject);
    if (chunked && body !== undefined) request.write(body);
    request.end(chunked ? undefined : body);
  });
}
