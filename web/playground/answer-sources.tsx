import type { ReactNode } from 'react';
import { useGraphiQL } from '@graphiql/react';
import type { FieldMiss, ResponseReport } from '#schema/response-report.ts';
import { readAnswer } from '../connection/answers.ts';
import { countOf, formatCount, formatMs } from '../parts/format.ts';
import { Problem } from '../parts/states.tsx';
import { ListPlans } from './list-plans.tsx';
import { TableHead } from '../parts/table-head.tsx';

/** The first error of the answer. GraphiQL's table shows only the data. */
export function TableError(): ReactNode {
  const body = useGraphiQL(({ responseView, lastResponse }) => (responseView === 'table' ? lastResponse?.body : null));
  const [first, ...others] = [body].flat().flatMap((part) => part?.errors ?? []);
  if (first === undefined) return null;
  const more = others.length === 0 ? '' : ` (and ${countOf(others.length, 'more error', 'more errors')}, under JSON)`;
  return (
    <div className="answer-sources">
      <Problem text={`${first.message}${more}`} />
    </div>
  );
}

/** Says where the answer in the open tab came from: how its lists were read, and which fields asked the leader or the database. */
export function AnswerSources(): ReactNode {
  const answer = answerIn(useGraphiQL(({ tabs, activeTabIndex }) => tabs[activeTabIndex]?.response));
  const isFetching = useGraphiQL((state) => state.isFetching);
  if (isFetching) return <p className="answer-sources faint">Waiting for the answer…</p>;
  if (answer === null || answer.hidesFigures) return null;
  return (
    <section className="answer-sources" aria-label="Where the answer came from" tabIndex={0}>
      <p>{summaryOf(answer)}</p>
      {answer.plans ? <ListPlans plans={answer.plans} leftOut={answer.plansLeftOut} /> : null}
      {answer.misses ? <Misses misses={answer.misses} /> : null}
    </section>
  );
}

function Misses({ misses }: { readonly misses: readonly FieldMiss[] }): ReactNode {
  return (
    <table aria-label="What memory could not answer">
      <TableHead of={['Field', 'Asked', 'Why']} />
      <tbody>
        {misses.map(({ field, line, asked, reason, count }, position) => (
          <tr key={position}>
            <td>
              <code>{field}</code> <span className="faint">line&nbsp;{line}</span>
            </td>
            <td>
              {asked}&nbsp;×&nbsp;{formatCount(count)}
            </td>
            <td>{reason}</td>
          </tr>
        ))}
      </tbody>
    </table>
  );
}

function summaryOf({ runs, cacheMisses, ms }: ResponseReport): string {
  const total = `${formatMs(ms.total)} ms`;
  if (runs === 0) return `${total}, from the cache of responses. Turn on Plans to run it anew.`;
  if (cacheMisses === 0) return `${total}. Nothing was missing in memory.`;
  return `${total}, with ${formatMs(ms.fetch)} ms of waiting for what was not in memory.`;
}

function answerIn(response: string | null | undefined): ResponseReport | null {
  try {
    return readAnswer((JSON.parse(response ?? '') as { readonly extensions?: object }).extensions);
  } catch {
    // The tab has no answer yet, or shows why the request failed.
    return null;
  }
}
