import { Link } from '@tanstack/react-router';
import type { ReactNode } from 'react';
import { BotDocument, type BotAction } from '../generated/later/graphql.ts';
import { formatCount, formatMs, formatShare } from '../parts/format.ts';
import { EmptyPanel, ErrorPanel, Skeleton } from '../parts/states.tsx';
import { usePolled } from '../parts/use-polled.ts';
import { BotSettings, type Bot } from './bot-settings.tsx';
import '../styles/bot.css';

/** The bot reports to its nodes once a second. */
const READ_EVERY_MS = 1_000;

/** The bot, which writes to the graph so that there is traffic without visitors: its settings and its results. */
export function BotPage(): ReactNode {
  const { data, error, readAgain } = usePolled(BotDocument, READ_EVERY_MS);
  return (
    <div className="page bot-page">
      <h1>Bot</h1>
      <ErrorPanel error={error} onRetry={readAgain} />
      {data === undefined && error === undefined ? <Skeleton rows={8} kind="line" /> : null}
      {data?.bot === null ? (
        <EmptyPanel>
          No bot is running. <code>instaface bot</code> starts one.
        </EmptyPanel>
      ) : null}
      {data?.bot ? (
        <div className="bot-parts">
          <BotSettings key={data.bot.id} settings={data.bot.settings} onApplied={readAgain} />
          <Outcome bot={data.bot} />
          <Latencies latencies={data.bot.latencies} />
          <LastActions deeds={data.bot.deeds} />
        </div>
      ) : null}
    </div>
  );
}

function Outcome({ bot }: { readonly bot: Bot }): ReactNode {
  const { sent, committed, refused, unanswered, retried, replayed } = bot;
  const underWay = Number(sent) - Number(committed) - Number(refused) - Number(unanswered);
  const stats = [
    ['sent', sent],
    ['committed', committed],
    ['refused', refused],
    ['no reply', unanswered],
    ['in progress', underWay],
    ['retried', retried],
    ['duplicates prevented', replayed],
  ] as const;
  return (
    <section aria-labelledby="bot-outcome">
      <h2 id="bot-outcome">Results</h2>
      <dl className="bot-stats">
        {stats.map(([name, count]) => (
          <div key={name} data-figure={name}>
            <dt>{name}</dt>
            <dd className="figure">{formatCount(count)}</dd>
          </div>
        ))}
      </dl>
      <p className="faint">Each action has a unique key, so a retry never counts twice.</p>
    </section>
  );
}

function Latencies({ latencies }: Pick<Bot, 'latencies'>): ReactNode {
  const all = latencies.reduce((sum, { count }) => sum + Number(count), 0);
  const most = Math.max(1, ...latencies.map(({ count }) => Number(count)));
  return (
    <section aria-labelledby="bot-latencies">
      <h2 id="bot-latencies">Response time, retries included</h2>
      <ul className="bot-latencies">
        {latencies.map(({ upToMs, count }) => (
          <li key={upToMs ?? 'longer'}>
            <span className="figure">{upToMs === null ? 'longer' : `≤ ${formatCount(upToMs)} ms`}</span>
            <span className="bot-bar" aria-hidden>
              <span style={{ inlineSize: `${(Number(count) / most) * 100}%` }} />
            </span>
            <span className="figure">{formatCount(count)}</span>
            <span className="figure faint">{all === 0 ? '–' : formatShare(Number(count) / all)}</span>
          </li>
        ))}
      </ul>
    </section>
  );
}

const ACTION_WORDS: Record<BotAction, string> = {
  JOIN: 'Joined',
  BEFRIEND: 'Befriended',
  UNFRIEND: 'Unfriended',
  POST: 'Posted',
  LIKE: 'Liked',
  UNLIKE: 'Unliked',
  EDIT: 'Edited',
  LEAVE: 'Left',
};
const OUTCOME_WORDS = { COMMITTED: 'committed', REFUSED: 'refused', UNANSWERED: 'no answer' } as const;

function LastActions({ deeds }: Pick<Bot, 'deeds'>): ReactNode {
  return (
    <section aria-labelledby="bot-deeds">
      <h2 id="bot-deeds">Recent actions</h2>
      {deeds.length === 0 ? <EmptyPanel>No actions yet.</EmptyPanel> : null}
      <ol className="bot-deeds">
        {deeds.map((deed) => (
          <li key={`${deed.at} ${deed.ms}`}>
            <time className="figure faint" dateTime={deed.at}>
              {new Date(deed.at).toTimeString().slice(0, 8)}
            </time>
            <LastAction deed={deed} />
            <span className={deed.outcome === 'COMMITTED' ? 'faint' : 'problem'}>{OUTCOME_WORDS[deed.outcome]}</span>
            <span className="figure">{formatMs(deed.ms)} ms</span>
          </li>
        ))}
      </ol>
    </section>
  );
}

/**
 * Links to the person or status that the action was about. An edit has no link, because the bot does not report which of the two it edited.
 */
function LastAction({ deed: { action, entity, outcome } }: { readonly deed: Bot['deeds'][number] }): ReactNode {
  const words = ACTION_WORDS[action];
  if (entity === null || outcome !== 'COMMITTED' || action === 'EDIT' || action === 'LEAVE')
    return <span>{words}</span>;
  const isOfStatus = action === 'POST' || action === 'LIKE' || action === 'UNLIKE';
  return (
    <Link to={isOfStatus ? '/s/$id' : '/u/$id'} params={{ id: entity }} className="bot-deed">
      {words}
    </Link>
  );
}
