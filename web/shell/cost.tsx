import { useNavigate } from '@tanstack/react-router';
import type { ReactNode } from 'react';
import { lastAnswer, type Answered } from '../connection/answers.ts';
import { countOf, formatCount, formatMs } from '../parts/format.ts';
import { useObservable } from '../parts/observable.ts';
import { useSeesEngine } from '../parts/use-sees-engine.ts';

/** The cost of the latest query for the cluster, in one line below the graph. A click opens this query in the playground. */
export function Cost(): ReactNode {
  const navigate = useNavigate();
  const answer = useObservable(lastAnswer);
  if (!useSeesEngine() || answer === null) return <footer className="cost" />;
  const open = async ({ query, variables }: Answered): Promise<void> => {
    const { urlOfOperation } = await import('../playground/operation-url.ts');
    const content = { query, variables: JSON.stringify(variables, null, 2) };
    await navigate({ to: '/playground', search: await urlOfOperation(content) });
  };
  const parts = [
    answer.hidesFigures ? null : countOf(answer.cacheHits, 'cache hit', 'cache hits'),
    answer.cacheMisses > 0 ? countOf(answer.cacheMisses, 'miss', 'misses') : null,
    answer.leaderFetches > 0 ? countOf(answer.leaderFetches, 'leader fetch', 'leader fetches') : null,
    answer.databaseFetches > 0 ? countOf(answer.databaseFetches, 'database fetch', 'database fetches') : null,
    timeOf(answer),
    `at #${formatCount(answer.index)}`,
    answer.node,
  ];
  return (
    <footer className="cost">
      <button
        type="button"
        className="figure faint"
        title="How the last request was served. Opens its query in the playground"
        onClick={() => void open(answer)}
      >
        {parts.filter((part) => part !== null).join(' · ')}
      </button>
    </footer>
  );
}

function timeOf({ ms: { total, fetch } }: Answered): string | null {
  if (total === 0) return null;
  if (fetch === 0) return `${formatMs(total)} ms`;
  return `logic ${formatMs(Math.max(total - fetch, 0))} / fetch ${formatMs(fetch)} ms`;
}
