import { memo, useMemo, useRef, type ReactNode } from 'react';
import { formatCount, formatMs, formatRate } from '../parts/format.ts';
import { store, stored, tabStorage } from '../parts/stored.ts';
import { useWidth } from '../parts/use-width.ts';
import { telemetry, useTelemetry } from './telemetry/cluster-feed.ts';
import { COMMIT_SAMPLES_MAX, type CommitSample } from './telemetry/telemetry-store.ts';

const SPAN_MS = COMMIT_SAMPLES_MAX * 1_000;
const HEIGHT_PX = 56;
const WIDTH_FIRST_PX = 480;

const storageKey = (clusterId: string | undefined): string => `instaface.charts.${clusterId}`;

/** Puts the samples that this tab took before it was loaded again in front of the new ones. */
function withEarlier(clusterId: string | undefined, samples: readonly CommitSample[]): readonly CommitSample[] {
  const kept = stored(tabStorage, storageKey(clusterId));
  const earlier: readonly CommitSample[] = Array.isArray(kept) ? kept : [];
  const firstMs = samples[0]?.atMs ?? 0;
  const isShown = ({ atMs }: CommitSample): boolean => atMs < firstMs && atMs > Date.now() - SPAN_MS;
  return [...earlier.filter(isShown), ...samples];
}

export function keepSamples(): void {
  const { cluster, commitSamples } = telemetry.get();
  if (cluster !== null) store(tabStorage, storageKey(cluster.id), withEarlier(cluster.id, commitSamples));
}

/** Writes and their latency in the last five minutes, as far as this tab has been open. */
export function CommitCharts(): ReactNode {
  const { cluster, commitSamples } = useTelemetry();
  const clusterId = cluster?.id;
  return <Charts samples={useMemo(() => withEarlier(clusterId, commitSamples), [clusterId, commitSamples])} />;
}

/** Drawn again only with a new sample, not with every update of the cluster. */
const Charts = memo(function Charts({ samples }: { readonly samples: readonly CommitSample[] }): ReactNode {
  const toMs = samples.at(-1)?.atMs ?? 0;
  const pointsOf = (valueOf: (sample: CommitSample) => number | null): readonly ChartPoint[] =>
    samples.map((sample) => ({ atMs: sample.atMs, value: valueOf(sample) }));
  return (
    <div className="charts">
      <Chart
        name="Writes per second"
        toMs={toMs}
        format={(value) => (value < 10 ? formatRate(value) : formatCount(Math.round(value)))}
        lines={[{ name: 'writes', points: pointsOf((sample) => sample.mutationsPerSecond) }]}
      />
      <Chart
        name="Write latency, ms"
        toMs={toMs}
        format={formatMs}
        lines={[
          { name: 'p99', points: pointsOf((sample) => sample.p99Ms) },
          { name: 'p50', points: pointsOf((sample) => sample.p50Ms) },
        ]}
      />
    </div>
  );
});

interface ChartLine {
  readonly name: string;
  readonly points: readonly ChartPoint[];
}

interface ChartProps {
  readonly name: string;
  readonly toMs: number;
  readonly format: (value: number) => string;
  readonly lines: readonly ChartLine[];
}

function Chart({ name, toMs, format, lines }: ChartProps): ReactNode {
  const box = useRef<HTMLDivElement>(null);
  const width = useWidth(box, WIDTH_FIRST_PX);
  const values = lines.flatMap(({ points }) => points.flatMap(({ value }) => (value === null ? [] : [value])));
  const top = roundTop(Math.max(0, ...values));
  const size = { width, height: HEIGHT_PX, fromMs: toMs - SPAN_MS, toMs, top };
  const now = lines.map((line) => ({ ...line, value: line.points.at(-1)?.value ?? null }));
  const said = now.map((line) => `${line.name} ${line.value === null ? 'none' : format(line.value)}`).join(', ');
  return (
    <figure className="chart">
      <figcaption>
        {name}
        {now.map((line) => (
          <span key={line.name} className={`chart-key chart-${line.name}`}>
            {lines.length > 1 ? line.name : ''}{' '}
            <span className="figure">{line.value === null ? '–' : format(line.value)}</span>
          </span>
        ))}
      </figcaption>
      <div ref={box} className="chart-box">
        <svg
          width={width}
          height={HEIGHT_PX}
          role="img"
          aria-label={`${name} in the last five minutes: ${said}; the scale ends at ${format(top)}`}
        >
          <path
            className="chart-grid"
            d={`M0 0.5H${width}M0 ${HEIGHT_PX / 2}H${width}M0 ${HEIGHT_PX - 0.5}H${width}`}
          />
          {lines.map((line) => (
            <path key={line.name} className={`chart-line chart-${line.name}`} d={lineThrough(line.points, size)} />
          ))}
        </svg>
        <span className="figure faint chart-top" aria-hidden>
          {format(top)}
        </span>
      </div>
      <p className="figure faint chart-times" aria-hidden>
        <span>5 min before</span>
        <span>now</span>
      </p>
    </figure>
  );
}

/** A value at a time; null: there was none. */
interface ChartPoint {
  readonly atMs: number;
  readonly value: number | null;
}

interface ChartSize {
  readonly width: number;
  readonly height: number;
  /** The time at the left edge and that at the right edge. */
  readonly fromMs: number;
  readonly toMs: number;
  /** The value at the top edge. */
  readonly top: number;
}

/** Samples further apart than this are not joined: the page was not connected in between. */
const APART_MAX_MS = 6_000;

/** An SVG path through the points. It is interrupted where a value is missing. */
export function lineThrough(points: readonly ChartPoint[], size: ChartSize): string {
  const { width, height, fromMs, toMs, top } = size;
  let path = '';
  let beforeMs: number | null = null;
  for (const { atMs, value } of points) {
    if (value === null || atMs < fromMs || atMs > toMs) {
      beforeMs = null;
      continue;
    }
    const x = ((atMs - fromMs) / (toMs - fromMs)) * width;
    const y = height - (Math.min(value, top) / top) * height;
    const isJoined = beforeMs !== null && atMs - beforeMs <= APART_MAX_MS;
    path += `${isJoined ? 'L' : 'M'}${x.toFixed(1)} ${y.toFixed(1)}`;
    beforeMs = atMs;
  }
  return path;
}

/** The next number of the series 1, 2, 5, 10, 20, 50 … so that the scale of a chart rarely changes. */
export function roundTop(highest: number): number {
  if (highest <= 1) return 1;
  const size = 10 ** Math.floor(Math.log10(highest));
  return [1, 2, 5, 10].map((step) => step * size).find((top) => top >= highest) ?? 10 * size;
}
