import { Fragment, type ReactNode } from 'react';
import type { PlanOfList } from '#schema/response-report.ts';
import { countOf, formatCount } from '../parts/format.ts';
import { TableHead } from '../parts/table-head.tsx';

interface Props {
  readonly plans: readonly PlanOfList[];
  readonly leftOut?: number | undefined;
}

/** How each list of an answer was read. */
export function ListPlans({ plans, leftOut }: Props): ReactNode {
  if (plans.length === 0) return <p className="faint">This operation read no list.</p>;
  return (
    <>
      <table className="list-plans" aria-label="The plans of the lists">
        <TableHead of={['List', 'Wanted', 'Plan', 'Rules', 'Source', 'Steps']} />
        <tbody>
          {plans.map((plan, position) => (
            <Plan key={position} plan={plan} />
          ))}
        </tbody>
      </table>
      {leftOut ? (
        <p className="faint">{countOf(leftOut, 'more plan is', 'more plans are')} left out. Run a part of the query.</p>
      ) : null}
    </>
  );
}

function Plan({ plan }: { readonly plan: PlanOfList }): ReactNode {
  const { field, line, wanted, times, tried, rules, sources, steps, failures } = plan;
  /** What holds for all reads needs no number. */
  const share = (some: number): string => (some === times ? '' : timesOf(some));
  return (
    <tr>
      <td>
        <code>
          {field.split(/(?=\.)/).map((name, position) => (
            <Fragment key={position}>
              <wbr />
              {name}
            </Fragment>
          ))}
        </code>{' '}
        <span className="faint">line&nbsp;{line}</span>
      </td>
      <td>
        {wanted}
        {times === 1 ? '' : timesOf(times)}
      </td>
      <td>{tried?.join(', ') ?? '–'}</td>
      <td>
        {rules.map(({ how, entries, times: some }) => (
          <div key={how}>
            {entries === undefined ? how : `checked ${countOf(entries, 'entry', 'entries')} one by one`}
            {share(some)}
          </div>
        ))}
      </td>
      <td>
        {sources.map(({ from, detail, times: some }) => (
          <div key={detail}>
            {from === 'memory' ? null : <strong>{from}: </strong>}
            {detail}
            {share(some)}
          </div>
        ))}
        {failures ? <strong>failed{share(failures)}</strong> : null}
        {failures || sources.length > 0 ? null : <span className="faint">nothing had to be read</span>}
      </td>
      <td>{steps === 0 ? '–' : formatCount(steps)}</td>
    </tr>
  );
}

function timesOf(count: number): string {
  return `\u00a0×\u00a0${formatCount(count)}`;
}
