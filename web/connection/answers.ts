import type { ResponseReport } from '#schema/response-report.ts';
import { isTransient, textOf, type Client, type GraphResult } from '#server/client/client.ts';
import { kindOf } from '#server/client/operation-kind.ts';
import { Observable } from '../parts/observable.ts';

/** Reads the extensions of a response; null when they are not those of an Instaface node. */
export function readAnswer(extensions: { readonly instaface?: unknown } | undefined): ResponseReport | null {
  const answer = extensions?.instaface as Partial<ResponseReport> | undefined;
  return typeof answer?.node === 'string' && typeof answer.index === 'string' ? (answer as ResponseReport) : null;
}

/** Details of the latest response to a query of this page, with that query. Of a live query, only the first response counts. */
export const lastAnswer = new Observable<Answered | null>(null);

export interface Answered extends ResponseReport {
  readonly query: string;
  readonly variables: unknown;
}

/** How many live queries of the page have been without a current answer for some seconds, for example because the database is down. */
export const lateQueries = new Observable(0);
const LATE_MS = 3_000;

/** Sends operations like `send`, and keeps `lastAnswer` and `lateQueries`. */
export function notingAnswers(send: Client['watch']): Client['watch'] {
  return (operation, sink) => {
    const query = textOf(operation.query ?? '');
    const kind = kindOf({ query });
    if (kind === 'mutation' || kind === 'subscription') return send(operation, sink);
    const lateness = countLateness();
    let isFirst = true;
    const next = (result: GraphResult): void => {
      const answer = readAnswer(result.extensions);
      // Queries about the schema say nothing about the page.
      if (answer !== null && isFirst && !/\b(declared|__type)\b/.test(query))
        lastAnswer.set({ ...answer, query, variables: operation.variables });
      isFirst = false;
      lateness.setWaiting(kind === 'live' && (result.errors?.some(isTransient) ?? false));
      sink.next(result);
    };
    const error = (errors: unknown): void => {
      lateness.setWaiting(false);
      sink.error(errors);
    };
    lateness.setWaiting(kind === 'live');
    const stop = send(operation, { next, error, complete: () => sink.complete() });
    return () => {
      lateness.setWaiting(false);
      stop();
    };
  };
}

/** Counts one query among `lateQueries` while it has waited for too long. */
function countLateness() {
  let timer: ReturnType<typeof setTimeout> | undefined;
  let isLate = false;
  const setLate = (now: boolean): void => {
    if (now !== isLate) lateQueries.set(lateQueries.get() + (now ? 1 : -1));
    isLate = now;
  };
  const setWaiting = (isWaiting: boolean): void => {
    if (isWaiting) return void (timer ??= setTimeout(() => setLate(true), LATE_MS));
    clearTimeout(timer);
    timer = undefined;
    setLate(false);
  };
  return { setWaiting };
}

/** The log index from `?at=4828` in the URL; 0 if there is none. */
export function indexInAddress({ search }: { readonly search: string }): number {
  const at = new URLSearchParams(search).get('at') ?? '';
  return /^\d{1,15}$/.test(at) ? Number(at) : 0;
}
