import { useEffect, useState, type ReactNode } from 'react';
import { formatAgo, formatTime } from './format.ts';

/** How long ago it was, with the exact time as the tooltip. */
export function Time(props: { readonly iso: string }): ReactNode {
  const nowMs = useNow(true, 30_000);
  return (
    <time className="time faint" dateTime={props.iso} title={formatTime(props.iso)}>
      {formatAgo(props.iso, nowMs)}
    </time>
  );
}

/** The day and the time, for values such as an appointment. The tooltip has the stored value, with its seconds. */
export function ExactTime({ iso }: { readonly iso: string }): ReactNode {
  return (
    <time className="figure exact-time" dateTime={iso} title={iso}>
      {formatTime(iso)}
    </time>
  );
}

/** The current time, updated every `stepMs` while `isCounting`. */
export function useNow(isCounting: boolean, stepMs = 100): number {
  const [nowMs, setNowMs] = useState(() => Date.now());
  useEffect(() => {
    if (!isCounting) return undefined;
    setNowMs(Date.now());
    const timer = setInterval(() => setNowMs(Date.now()), stepMs);
    return () => clearInterval(timer);
  }, [isCounting, stepMs]);
  return nowMs;
}
