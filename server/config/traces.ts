import type { Config } from './config.ts';
import type { ConfigSource, Given } from './config-source.ts';
import { percentProblem } from './service-url.ts';

type Traces = NonNullable<Config['traces']>;

/** The values of OTEL_TRACES_SAMPLER. `share`: OTEL_TRACES_SAMPLER_ARG is the share of traces that is kept. */
const samplers: ReadonlyMap<string, { readonly keeps: 0 | 1 | 'share'; readonly ignoresParent?: true }> = new Map([
  ['always_on', { keeps: 1, ignoresParent: true }],
  ['always_off', { keeps: 0, ignoresParent: true }],
  ['traceidratio', { keeps: 'share', ignoresParent: true }],
  ['parentbased_always_on', { keeps: 1 }],
  ['parentbased_always_off', { keeps: 0 }],
  ['parentbased_traceidratio', { keeps: 'share' }],
]);
/** Used without OTEL_TRACES_SAMPLER. OTEL_TRACES_SAMPLER_ARG applies in that case too; its default is 1. */
const defaultSampler = 'parentbased_traceidratio';
const protocols = ['http/json', 'http/protobuf'] as const;

/**
 * Reads the standard OpenTelemetry variables that decide whether and how traces are delivered. The libraries read the others themselves:
 * where to send traces, with what headers, and as what service. As the specification demands, a value that is invalid or not supported is
 * reported and counts as not given. Only for URLs it leaves the choice: an invalid one is refused, since all traces would be lost.
 */
export function readTraces(source: ConfigSource): Config['traces'] {
  if (oneOf(source, source.variable('OTEL_SDK_DISABLED'), { known: ['true', 'false'] }) === 'true') return null;
  const exporter = oneOf(source, source.variable('OTEL_TRACES_EXPORTER'), { known: ['otlp', 'none'] });
  const endpoints = ['OTEL_EXPORTER_OTLP_TRACES_ENDPOINT', 'OTEL_EXPORTER_OTLP_ENDPOINT'].flatMap(
    (name) => source.variable(name) ?? [],
  );
  const isOn = exporter === null ? endpoints.length > 0 : exporter === 'otlp';
  if (!isOn) return null;
  for (const endpoint of endpoints) {
    const { protocol = '', username: user, password } = URL.parse(endpoint.text) ?? {};
    const why = /^https?:$/.test(protocol) ? percentProblem(`${user}:${password}`) : 'it is not an http or https URL';
    if (why !== null) source.refuseSilently(endpoint, why, 'one such as http://127.0.0.1:4318');
  }
  const attributes = source.variable('OTEL_RESOURCE_ATTRIBUTES');
  if (attributes !== null && !attributes.text.split(',').every((part) => /^(\s*|[^=]+=[^=]*)$/.test(part)))
    source.ignore(attributes, 'key=value,key=value, with %2C and %3D for `,` and `=` in a value');
  const variables = Object.fromEntries(Object.entries(source.env).filter(([name]) => name.startsWith('OTEL_')));
  return Object.freeze({ ...readSampler(source), ...readProtocol(source), variables });
}

function readSampler(source: ConfigSource): Pick<Traces, 'ratio' | 'ignoresParent'> {
  const given = source.variable('OTEL_TRACES_SAMPLER');
  const name = oneOf(source, given, { known: [...samplers.keys()] });
  // The argument is that of the sampler which is ignored.
  if (given !== null && name === null) return { ratio: 1 };
  const { keeps = 1, ...more } = samplers.get(name ?? defaultSampler) ?? {};
  return { ratio: keeps === 'share' ? readShare(source.variable('OTEL_TRACES_SAMPLER_ARG'), source) : keeps, ...more };
}

function readShare(share: Given | null, source: ConfigSource): number {
  const ratio = share === null ? 1 : Number(share.text);
  if (ratio >= 0 && ratio <= 1) return ratio;
  if (share !== null) source.ignore(share, 'the share of traces to keep, 0 to 1');
  return 1;
}

function readProtocol(source: ConfigSource): Pick<Traces, 'protocol'> {
  const given = source.variable('OTEL_EXPORTER_OTLP_TRACES_PROTOCOL') ?? source.variable('OTEL_EXPORTER_OTLP_PROTOCOL');
  const protocol = oneOf(source, given, { known: protocols, hint: '; collectors take them at port 4318' });
  return protocol === null ? {} : { protocol };
}

/** The value if it is known, whether in capitals or not; null if it is missing or ignored. */
function oneOf<Known extends string>(
  source: ConfigSource,
  given: Given | null,
  { known, hint = '' }: { readonly known: readonly Known[]; readonly hint?: string },
): Known | null {
  if (given === null) return null;
  const value = known.find((each) => each === given.text.toLowerCase());
  if (value === undefined) source.ignore(given, `${known.join(', ')}${hint}`);
  return value ?? null;
}
