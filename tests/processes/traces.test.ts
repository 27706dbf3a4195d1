/**
 * Goal: a mutation that is sent to a follower is one trace, from its client over the leader to the answer. Method: three node processes
 * that deliver their spans to this test, which receives OTLP over HTTP.
 */
import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import type { NodeProcess } from '#server/command-line/start/node-process.ts';
import { ask, startSteadyCluster } from '#tests/support/cluster/cluster-process.ts';
import { freePorts } from '#tests/support/free-ports.ts';
import { waitFor } from '#tests/support/wait.ts';

const testBoundMs = 90_000;
const stopTimeoutMs = 10_000;
const password = 'Bearer-what-the-receiver-wants';

/** The parts of a span that this test checks. */
interface Received {
  readonly node: string;
  readonly service: string;
  readonly name: string;
  readonly traceId: string;
  readonly spanId: string;
  readonly parentSpanId: string | undefined;
  readonly attributes: Readonly<Record<string, unknown>>;
  readonly isError: boolean;
}

interface Attribute {
  readonly key: string;
  readonly value: Readonly<Record<string, unknown>>;
}

interface Delivery {
  readonly resourceSpans: readonly {
    readonly resource: { readonly attributes: readonly Attribute[] };
    readonly scopeSpans: readonly {
      readonly spans: readonly {
        readonly name: string;
        readonly traceId: string;
        readonly spanId: string;
        readonly parentSpanId?: string;
        readonly attributes: readonly Attribute[];
        readonly status: { readonly code?: number };
      }[];
    }[];
  }[];
}

const errorStatus = 2;
const valuesOf = (attributes: readonly Attribute[]): Readonly<Record<string, unknown>> =>
  Object.fromEntries(attributes.map(({ key, value }) => [key, Object.values(value)[0]]));

function spansOf({ resourceSpans }: Delivery): readonly Received[] {
  return resourceSpans.flatMap(({ resource, scopeSpans }) => {
    const of = valuesOf(resource.attributes);
    return scopeSpans.flatMap(({ spans }) =>
      spans.map(({ name, traceId, spanId, parentSpanId, attributes, status }) => ({
        node: String(of['service.instance.id']),
        service: String(of['service.name']),
        name,
        traceId,
        spanId,
        parentSpanId,
        attributes: valuesOf(attributes),
        isError: status.code === errorStatus,
      })),
    );
  });
}

/** Starts a receiver for OTLP over HTTP. */
async function startReceiver() {
  const spans: Received[] = [];
  const server = createServer((request, response) => {
    let text = '';
    request.setEncoding('utf8');
    request.on('data', (part: string) => (text += part));
    request.on('end', () => {
      const isMeant = request.url === '/v1/traces' && request.headers.authorization === password;
      if (isMeant) spans.push(...spansOf(JSON.parse(text) as Delivery));
      response.writeHead(isMeant ? 200 : 401, { 'content-type': 'application/json' }).end('{}');
    });
  });
  server.listen(0, '127.0.0.1');
  await once(server, 'listening');
  onTestFinished(() => {
    server.closeAllConnections();
    server.close();
  });
  return { spans, url: `http://127.0.0.1:${(server.address() as AddressInfo).port}` };
}

const logOf = (node: NodeProcess): string => readFileSync(join(node.folder, 'node.log'), 'utf8');

test('a mutation at a follower is one trace that includes the leader', async () => {
  const { spans, url } = await startReceiver();
  const cluster = await startSteadyCluster({
    env: { OTEL_EXPORTER_OTLP_ENDPOINT: url, OTEL_EXPORTER_OTLP_HEADERS: `authorization=${password}` },
  });
  onTestFinished(() => cluster.stop());
  const create = (key: string) =>
    `mutation Create { createUser(input: { handle: "${key}", name: "Traced", idempotencyKey: "${key}" }) { commit { index } } }`;
  const digits = (digit: string, length: number): string => digit.repeat(length);
  // An election in between adds a step to the trace, or makes another node the leader. Then another mutation is traced.
  let tries = 0;
  const { trace, leader, follower } = await waitFor(
    'a trace over the leader',
    async () => {
      tries += 1;
      const traceId = `${digits('a', 31)}${tries.toString(16)}`;
      const headers = { traceparent: `00-${traceId}-${digits('b', 16)}-01`, 'x-request-id': `try-${tries}` };
      const leader = await cluster.leader();
      const follower = cluster.nodes.find((node) => node !== leader) ?? leader;
      const { data } = await ask<object>(follower.url, create(`traced${tries}`), {}, { headers });
      if (data === null) return null;
      const found = (): readonly Received[] => spans.filter((span) => span.traceId === traceId);
      await waitFor('its four steps', () => found().length >= 4, 15_000);
      const isWhole = found().length === 4 && !found().some(({ isError }) => isError);
      return isWhole && (await cluster.leader()) === leader && { trace: found(), leader, follower };
    },
    60_000,
  );

  const step = (name: string): Received => {
    const found = trace.find((span) => span.name === name);
    if (found === undefined) throw new Error(`no step '${name}' in ${trace.map((span) => span.name).join(', ')}`);
    return found;
  };
  const [mutation, asking, commit, applying] = [
    step('mutation'),
    step('ask the leader'),
    step('commit'),
    step('apply'),
  ];
  expect(new Set(trace.map(({ service }) => service))).toEqual(new Set(['instaface']));
  for (const { node } of [mutation, asking, applying]) expect(node).toBe(follower.options.id);
  expect(commit.node).toBe(leader.options.id);
  expect(mutation.parentSpanId).toBe(digits('b', 16));
  expect(asking.parentSpanId).toBe(mutation.spanId);
  expect(commit.parentSpanId).toBe(asking.spanId);
  expect(applying.parentSpanId).toBe(mutation.spanId);
  expect(mutation.attributes).toMatchObject({
    'graphql.operation.type': 'mutation',
    'graphql.operation.name': 'Create',
    'instaface.request_id': `try-${tries}`,
  });
  expect(commit.attributes['instaface.leader']).toBe(leader.options.id);

  // A failed step has its error code. A request without a valid parent begins a new trace. A trace whose client did not sample it is not
  // delivered.
  const query = '{ user(id: "nonsense") { id } }';
  await ask(follower.url, query, {}, { headers: { traceparent: `00-${digits('c', 32)}-${digits('d', 16)}-00` } });
  await ask(follower.url, query, {}, { headers: { traceparent: 'nonsense', 'x-request-id': 'failed' } });
  const failed = await waitFor(
    'the query that fails',
    () => spans.find(({ attributes }) => attributes['instaface.request_id'] === 'failed') ?? null,
  );
  expect(failed.isError).toBe(true);
  expect(failed.attributes['error.type']).toBe('BAD_INPUT');
  expect(failed.parentSpanId).toBe(undefined);
  await Promise.all(cluster.nodes.map((node) => node.stop(stopTimeoutMs)));
  expect(spans.some(({ traceId }) => traceId === digits('c', 32))).toBe(false);
  for (const node of cluster.nodes) expect(logOf(node)).not.toContain(password);
});

test('an unreachable receiver of traces only causes a line in the log', async () => {
  const [closed = 0] = await freePorts(1);
  const env = { OTEL_EXPORTER_OTLP_ENDPOINT: `http://127.0.0.1:${closed}`, OTEL_EXPORTER_OTLP_TIMEOUT: '1000' };
  const cluster = await startSteadyCluster({ nodes: 1, env });
  onTestFinished(() => cluster.stop());
  const [node] = cluster.nodes;
  if (node === undefined) throw new Error('no node');
  const { errors } = await ask(node.url, '{ __typename }');
  expect(errors).toBe(undefined);
  await waitFor('the line', () => logOf(node).includes('TRACES_LOST'), 30_000);
  await node.stop(stopTimeoutMs);
  expect(logOf(node)).toContain('"stopped"');
});

test("a node sends the service that OpenTelemetry's variables set, in protobuf", { timeout: testBoundMs }, async () => {
  const deliveries: { readonly path: string; readonly type: string; readonly body: string }[] = [];
  const server = createServer((request, response) => {
    const parts: Buffer[] = [];
    request.on('data', (part: Buffer) => parts.push(part));
    request.on('end', () => {
      const { url: path = '', headers } = request;
      deliveries.push({ path, type: String(headers['content-type']), body: Buffer.concat(parts).toString('latin1') });
      response.writeHead(200, { 'content-type': 'application/x-protobuf' }).end();
    });
  });
  server.listen(0, '127.0.0.1');
  await once(server, 'listening');
  onTestFinished(() => {
    server.closeAllConnections();
    server.close();
  });
  const cluster = await startSteadyCluster({
    nodes: 1,
    env: {
      OTEL_EXPORTER_OTLP_TRACES_ENDPOINT: `http://127.0.0.1:${(server.address() as AddressInfo).port}/here`,
      OTEL_EXPORTER_OTLP_PROTOCOL: 'http/protobuf',
      OTEL_SERVICE_NAME: 'graph-of-ada',
      OTEL_RESOURCE_ATTRIBUTES: 'service.name=loses,deployment.environment.name=staging',
    },
  });
  onTestFinished(() => cluster.stop());
  await ask(String(cluster.urls[0]), '{ __typename }');
  const delivery = await waitFor('a delivery', () => deliveries[0] ?? null, 30_000);
  expect(delivery).toMatchObject({ path: '/here', type: 'application/x-protobuf' });
  // Protobuf holds texts as they are.
  for (const text of ['graph-of-ada', 'deployment.environment.name', 'staging']) expect(delivery.body).toContain(text);
  expect(delivery.body).not.toContain('loses');
});
