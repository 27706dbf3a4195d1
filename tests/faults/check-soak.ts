import { median } from '#tests/support/load/statistics.ts';
import type { NodeSample } from './soak.ts';

export interface SoakStats {
  /**
   * The greatest deviation of memory in percent. For each node, the median of each tenth of the run is compared with
   * that of its first tenth.
   */
  readonly memoryPercent: number;
  /**
   * How many more descriptors a node had permanently open in its last tenths than in its first ones. Several tenths are
   * compared because clients keep connections for up to a minute that they opened while a node was isolated. Only
   * connections that stay through many faults belong to the node itself.
   */
  readonly descriptorsGrown: number;
  /** The largest log of any node. */
  readonly logBytesMax: number;
  /** The greatest increase in size of the other files in a node's folder, from its first tenth to its last. */
  readonly otherBytesGrown: number;
  readonly samples: number;
  /** The median of each tenth for each node. */
  readonly memoryMb: Readonly<Record<string, readonly number[]>>;
  /** The number of descriptors that each node had permanently open in its first and in its last tenths. */
  readonly descriptors: Readonly<Record<string, readonly [first: number, last: number]>>;
}

export const memoryPercentBound = 10;
/** Allows for one or two clients that are connecting at that moment. */
export const descriptorsBound = 8;
/**
 * The retained log (4 MiB), committed entries that are not yet reported as written, and two segments of 16 MiB: the
 * current one and the next to be removed.
 */
export const logBytesBound = 48 * 2 ** 20;
/** Small files that are rewritten, such as the identity. */
export const otherBytesBound = 64 * 2 ** 10;
const parts = 10;
const descriptorParts = 3;
/** With fewer samples the tenths are not meaningful. */
const samplesMin = 2 * parts;

/**
 * A leader uses 35 MB and 15 descriptors more, because it has the database open, and leadership moves. So each node is
 * measured only while it follows, and the leaders together count as one more node.
 */
export function soakStats(samples: readonly NodeSample[]): SoakStats {
  const nodes = [...Map.groupBy(samples, ({ node, leads }) => (leads ? 'the leader' : node)).entries()].map(
    ([node, own]) => ({
      node,
      tenths: tenthsOf(own),
    }),
  );
  const change = (of: (sample: NodeSample) => number): readonly number[] =>
    nodes.map(({ tenths }) => medianOf(tenths.at(-1) ?? [], of) - medianOf(tenths[0] ?? [], of));
  const memory = nodes.map(({ node, tenths }) => ({
    node,
    medians: tenths.map((part) => medianOf(part, (sample) => sample.residentMb)),
  }));
  const open = nodes.map(({ node, tenths }) => ({
    node,
    first: leastOpen(tenths.slice(0, descriptorParts).flat()),
    last: leastOpen(tenths.slice(-descriptorParts).flat()),
  }));
  return {
    memoryPercent: Math.max(...memory.flatMap(({ medians }) => medians.map((each) => farFrom(medians[0] ?? 0, each)))),
    descriptorsGrown: Math.max(...open.map(({ first, last }) => last - first)),
    logBytesMax: Math.max(...samples.map(({ logBytes }) => logBytes)),
    otherBytesGrown: Math.max(...change(({ otherBytes }) => otherBytes)),
    samples: samples.length,
    memoryMb: Object.fromEntries(memory.map(({ node, medians }) => [node, medians])),
    descriptors: Object.fromEntries(open.map(({ node, first, last }) => [node, [first, last]])),
  };
}

export function soakFailures(figures: SoakStats): readonly string[] {
  const { memoryPercent, descriptorsGrown, logBytesMax, otherBytesGrown, samples } = figures;
  return [
    ...(samples < samplesMin ? [`${samples} samples are too few for a result`] : []),
    ...(memoryPercent <= memoryPercentBound ? [] : [`memory changed by ${memoryPercent.toFixed(1)} %`]),
    ...(descriptorsGrown <= descriptorsBound ? [] : [`${descriptorsGrown} more descriptors`]),
    ...(logBytesMax <= logBytesBound ? [] : [`a log of ${logBytesMax} bytes`]),
    ...(otherBytesGrown <= otherBytesBound ? [] : [`${otherBytesGrown} more bytes outside the log`]),
  ];
}

export function describeSoak({
  memoryMb,
  memoryPercent,
  descriptorsGrown,
  logBytesMax,
  otherBytesGrown,
}: SoakStats): readonly string[] {
  const each = Object.entries(memoryMb).map(
    ([node, tenths]) => `${node} ${tenths.map((mb) => mb.toFixed(0)).join(' ')} MB`,
  );
  return [
    `memory ${each.join(', ')}: changed by at most ${memoryPercent.toFixed(1)} %`,
    `descriptors ${descriptorsGrown} more, longest log ${(logBytesMax / 2 ** 20).toFixed(1)} MiB, other files grew by ${otherBytesGrown} bytes`,
  ];
}

function tenthsOf(samples: readonly NodeSample[]): readonly (readonly NodeSample[])[] {
  return Array.from({ length: parts }, (_, nth) =>
    samples.slice(Math.floor((nth * samples.length) / parts), Math.floor(((nth + 1) * samples.length) / parts)),
  ).filter((part) => part.length > 0);
}

function medianOf(samples: readonly NodeSample[], of: (sample: NodeSample) => number): number {
  return median(samples.map(of));
}

function leastOpen(samples: readonly NodeSample[]): number {
  return Math.min(...samples.map(({ descriptors }) => descriptors));
}

function farFrom(first: number, other: number): number {
  return (Math.abs(other - first) / first) * 100;
}
