/**
 * Goal: the variables of OpenTelemetry mean what their specification says. A value that a node does not support is reported and counts as not
 * given; it never ends the start.
 *
 * https://opentelemetry.io/docs/specs/otel/configuration/sdk-environment-variables/ and
 * https://opentelemetry.io/docs/specs/otel/protocol/exporter/
 */
import { expect, test } from 'vitest';
import { readConfig } from './read-config.ts';

const endpoint = { OTEL_EXPORTER_OTLP_ENDPOINT: 'http://127.0.0.1:4318' };

/** The settings apart from the variables, which must all be passed on. */
function read(env: Readonly<Record<string, string>>) {
  const { traces } = readConfig({ flags: { id: 'n1' }, env: { ...env, INSTAFACE_LOG_LEVEL: 'info' } });
  if (traces === null) return null;
  const { variables, ...settings } = traces;
  expect(variables).toEqual(env);
  return settings;
}

test.each([
  ['always_on', { ratio: 1, ignoresParent: true }],
  ['always_off', { ratio: 0, ignoresParent: true }],
  ['traceidratio', { ratio: 0.25, ignoresParent: true }],
  ['parentbased_always_on', { ratio: 1 }],
  ['parentbased_always_off', { ratio: 0 }],
  ['parentbased_traceidratio', { ratio: 0.25 }],
])('the sampler %s', (OTEL_TRACES_SAMPLER, expected) => {
  expect(read({ ...endpoint, OTEL_TRACES_SAMPLER, OTEL_TRACES_SAMPLER_ARG: '0.25' })).toEqual(expected);
});

test('the exporter turns traces on and off', () => {
  expect(read({ OTEL_TRACES_EXPORTER: 'otlp' })).toEqual({ ratio: 1 });
  expect(read({ ...endpoint, OTEL_TRACES_EXPORTER: 'none' })).toBe(null);
  expect(read({ ...endpoint, OTEL_TRACES_EXPORTER: 'zipkin', OTEL_SDK_DISABLED: 'True' })).toBe(null);
});

test('the protocol for traces wins over the one for everything', () => {
  const OTEL_EXPORTER_OTLP_PROTOCOL = 'http/protobuf';
  expect(read({ ...endpoint, OTEL_EXPORTER_OTLP_PROTOCOL })).toEqual({ ratio: 1, protocol: 'http/protobuf' });
  const both = { OTEL_EXPORTER_OTLP_PROTOCOL, OTEL_EXPORTER_OTLP_TRACES_PROTOCOL: 'http/json' };
  expect(read({ ...endpoint, ...both })).toEqual({ ratio: 1, protocol: 'http/json' });
});

test.each([
  ['OTEL_TRACES_EXPORTER', 'zipkin', 'otlp, none'],
  ['OTEL_TRACES_SAMPLER', 'jaeger_remote', 'always_on, always_off, traceidratio'],
  ['OTEL_TRACES_SAMPLER_ARG', '-1', 'the share of traces'],
  ['OTEL_EXPORTER_OTLP_PROTOCOL', 'grpc', 'http/json, http/protobuf'],
  ['OTEL_RESOURCE_ATTRIBUTES', 'team', 'key=value'],
  ['OTEL_SDK_DISABLED', 'yes', 'true, false'],
])('%s=%s is ignored, and reported', (name, value, allowed) => {
  const { traces, ignored } = readConfig({ flags: { id: 'n1' }, env: { ...endpoint, [name]: value } });
  expect(traces).toEqual({ ratio: 1, variables: { ...endpoint, [name]: value } });
  expect(ignored).toEqual([expect.stringContaining(`${name} is "${value}", which is ignored; allowed: ${allowed}`)]);
});

test('the argument of a sampler that is ignored is ignored too', () => {
  const sampler = { OTEL_TRACES_SAMPLER: 'jaeger_remote', OTEL_TRACES_SAMPLER_ARG: 'endpoint=http://127.0.0.1:14250' };
  const { traces, ignored } = readConfig({ flags: { id: 'n1' }, env: { ...endpoint, ...sampler } });
  expect([traces, ignored.length]).toEqual([{ ratio: 1, variables: { ...endpoint, ...sampler } }, 1]);
});

test('an address that cannot be one is refused', () => {
  expect(() => read({ OTEL_EXPORTER_OTLP_ENDPOINT: 'collector:4317' })).toThrow('it is not an http or https URL');
  expect(() => read({ OTEL_EXPORTER_OTLP_ENDPOINT: 'http://me:50%off@127.0.0.1' })).toThrow('write % as %25');
});

test('without traces, nothing about them is reported', () => {
  const env = { OTEL_EXPORTER_OTLP_PROTOCOL: 'grpc', OTEL_TRACES_SAMPLER: 'xray' };
  expect(readConfig({ flags: { id: 'n1' }, env })).toMatchObject({ traces: null, ignored: [] });
});
