import { setTimeout as pause } from 'node:timers/promises';
import { ROOT_CONTEXT, SpanKind, SpanStatusCode, diag, DiagLogLevel, trace } from '@opentelemetry/api';
import type { Context, Span, Tracer } from '@opentelemetry/api';
import { parseTraceParent } from '@opentelemetry/core';
import type { TracerProvider } from '@opentelemetry/sdk-trace';

/** Creates the OpenTelemetry spans of a node. */
export interface Tracing {
  begin(step: StepBegin): Step;
}

export interface StepBegin {
  /** A fixed name from the code, never a text from a request. */
  readonly name: string;
  /** `server`: this node answers a request; `client`: it sends one to another node. */
  readonly kind: 'server' | 'client' | 'internal';
  /** The parent span, in the format of W3C Trace Context. With null, or an invalid text, the step begins a new trace. */
  readonly parent: string | null;
  readonly attributes?: Attributes;
}

export interface Step {
  /** Identifies this step to the nodes that execute a part of it, so that their spans belong to it. */
  readonly traceparent: string;
  /** `code`: that of the error with which the step ended; null: it succeeded. Call it once. */
  end(outcome: { readonly code: string | null; readonly attributes?: Attributes }): void;
}

type Attributes = Readonly<Record<string, string | number | boolean>>;

export interface OpenTracing extends Tracing {
  /** Delivers the remaining spans, within a time limit. Never rejects. */
  close(): Promise<void>;
}

export interface TracingOptions {
  readonly node: string;
  readonly cluster: string;
  readonly version: string;
  /** The share of traces that is kept, 0 to 1. */
  readonly ratio: number;
  /** The share also applies to traces that began elsewhere. Otherwise the flag in their `traceparent` decides. */
  readonly ignoresParent?: true;
  /** Default: `http/json`. */
  readonly protocol?: keyof typeof exporters;
  /** The `OTEL_…` variables of the node, which may hold secrets. Those of an embedded graph are not in `process.env`. */
  readonly variables: NodeJS.ProcessEnv;
  /** Called when spans could not be delivered. */
  readonly onLost: () => void;
}

const closeMsMax = 2_000;
/** The package for each protocol. The build includes a package only if `import` names it literally. */
const exporters = {
  'http/json': () => import('@opentelemetry/exporter-trace-otlp-http'),
  'http/protobuf': () => import('@opentelemetry/exporter-trace-otlp-proto'),
} as const;
const kinds = { server: SpanKind.SERVER, client: SpanKind.CLIENT, internal: SpanKind.INTERNAL };

/**
 * Delivers traces by OTLP over HTTP. The libraries read from the variables where to send them (`OTEL_EXPORTER_OTLP_ENDPOINT` and related
 * variables) and how the node describes itself (`OTEL_SERVICE_NAME`, `OTEL_RESOURCE_ATTRIBUTES`). At most about 2,000 spans wait; further
 * ones are lost. The libraries are loaded only here, so that a node without traces does not need the memory for them.
 */
export async function openTracing(options: TracingOptions): Promise<OpenTracing> {
  const { BatchSpanProcessor, ParentBasedSampler, TraceIdRatioBasedSampler, TracerProvider } =
    await import('@opentelemetry/sdk-trace');
  const { node, cluster, version, ratio, ignoresParent = false, protocol = 'http/json', onLost } = options;
  const { OTLPTraceExporter } = await exporters[protocol]();
  const { detectResources, resourceAttributesEnvDetector, resourceFromAttributes, serviceNameEnvDetector } =
    await import('@opentelemetry/resources');
  // The exporter's messages may contain anything, so they are not logged. It is enough to know that there was one.
  diag.setLogger({ error: onLost, warn: onLost, info() {}, debug() {}, verbose() {} }, DiagLogLevel.WARN);
  const defaults = resourceFromAttributes({
    'service.name': 'instaface',
    'service.namespace': cluster,
    'service.instance.id': node,
    'service.version': version,
  });
  // The libraries read only `process.env`, while their objects are made. Nothing may wait from here on.
  using restore = new DisposableStack();
  restore.adopt(process.env, (env) => (process.env = env));
  process.env = options.variables;
  // The later one wins: OTEL_SERVICE_NAME over OTEL_RESOURCE_ATTRIBUTES, and both over the defaults.
  const given = detectResources({ detectors: [resourceAttributesEnvDetector, serviceNameEnvDetector] });
  const root = new TraceIdRatioBasedSampler(ratio);
  const provider = new TracerProvider({
    resource: defaults.merge(given),
    sampler: ignoresParent ? root : new ParentBasedSampler({ root }),
    spanProcessors: [new BatchSpanProcessor({ exporter: new OTLPTraceExporter() })],
  });
  const tracer = provider.getTracer('instaface', version);
  return { begin: (step) => begin(tracer, step), close: () => close(provider) };
}

function begin(tracer: Tracer, { name, kind, parent, attributes }: StepBegin): Step {
  const span = tracer.startSpan(name, { kind: kinds[kind], attributes: { ...attributes } }, contextOf(parent));
  return {
    traceparent: traceparentOf(span),
    end: ({ code, attributes: late }) => {
      if (late !== undefined) span.setAttributes({ ...late });
      if (code !== null) span.setStatus({ code: SpanStatusCode.ERROR, message: code }).setAttribute('error.type', code);
      span.end();
    },
  };
}

function contextOf(parent: string | null): Context {
  const found = parent === null ? null : parseTraceParent(parent);
  return found === null ? ROOT_CONTEXT : trace.setSpanContext(ROOT_CONTEXT, { ...found, isRemote: true });
}

function traceparentOf(span: Span): string {
  const { traceId, spanId, traceFlags } = span.spanContext();
  return `00-${traceId}-${spanId}-${traceFlags.toString(16).padStart(2, '0')}`;
}

async function close(provider: TracerProvider): Promise<void> {
  await Promise.race([provider.shutdown().catch(() => undefined), pause(closeMsMax, undefined, { ref: false })]);
}
