import { Link } from '@tanstack/react-router';
import { type ReactNode } from 'react';
import { useLive } from '#server/client/react.ts';
import { graph } from '../../connection/page-client.ts';
import { FunctionLogDocument } from '../../generated/later/graphql.ts';
import { countOf, formatTime } from '../../parts/format.ts';
import { ErrorPanel } from '../../parts/states.tsx';
import { ExactTime } from '../../parts/time.tsx';
import { usePolled } from '../../parts/use-polled.ts';
import type { EntityType } from '../entity-types.ts';

type Job = Readonly<{ id: string; function: string; at: string | null; failures: number | null; error: string | null }>;

/** Failures have no index. But each one changes its job, and a job that was given up has no time. */
export function FailedJobs({ type: { type, plural } }: { readonly type: EntityType }): ReactNode {
  const fields = '{ nodes { id function at failures error } }';
  const query = `query @live(throttle: 1000) {
    retried: ${plural}(first: 200, orderBy: { updatedAt: DESC }, where: { not: { at: { eq: null } } }) ${fields}
    ended: ${plural}(first: 20, where: { at: { eq: null } }) ${fields}
  }`;
  const { data, error } = useLive<Record<string, { readonly nodes: readonly Job[] } | null>>(graph, query);
  const jobs = Object.values(data ?? {}).flatMap(
    (list) => list?.nodes.filter((job) => job.error !== null).slice(0, 20) ?? [],
  );
  return (
    <section aria-label="Failed jobs">
      <h2>Failed jobs</h2>
      <ErrorPanel error={error} />
      <ul className="type-list">
        {data !== undefined && jobs.length === 0 ? <li className="faint">No recent job is failing.</li> : null}
        {jobs.map(({ id, at, ...job }) => (
          <li key={id}>
            <Link to="/data/$type/$id" params={{ type, id }}>
              {job.function}
            </Link>
            <p className="problem written">{job.error}</p>
            <p className="faint">
              {countOf(job.failures, 'failure', 'failures')} ·{' '}
              {at === null ? 'given up' : `next attempt ${formatTime(at)}`}
            </p>
          </li>
        ))}
      </ul>
    </section>
  );
}

const POLL_MS = 2_000;

export function FunctionLog(): ReactNode {
  const { data, error, readAgain } = usePolled(FunctionLogDocument, POLL_MS);
  const lines = data?.declared.functionLog;
  return (
    <section aria-label="Function log">
      <h2>Function log</h2>
      <ErrorPanel error={error} onRetry={readAgain} />
      <ol className="type-list scroll-box" tabIndex={0}>
        {lines?.length === 0 ? <li className="faint">Nothing was logged since the nodes started.</li> : null}
        {lines?.map((line, index) => (
          <li key={`${line.time} ${lines.length - index}`}>
            <p className="faint">
              <ExactTime iso={line.time} /> · {line.function} · {line.node}
            </p>
            <p className={line.isProblem ? 'figure written problem' : 'figure written'}>{line.text}</p>
          </li>
        ))}
      </ol>
    </section>
  );
}
