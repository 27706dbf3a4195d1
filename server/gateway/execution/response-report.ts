import type { LogIndex } from '#server/graph/identifiers.ts';
import type { NodeService, ReadSession } from '#server/cluster/node-service.ts';
import type { ResponseReport } from '#schema/response-report.ts';

const hiddenStatsText = JSON.stringify({
  hidesFigures: true,
  cacheHits: 0,
  cacheMisses: 0,
  leaderFetches: 0,
  databaseFetches: 0,
  runs: 0,
  ms: { total: 0, wait: 0, fetch: 0, execute: 0 },
}).slice(1);

export function reportOf(options: {
  readonly service: NodeService;
  readonly session: ReadSession | null;
  /** The latest commit of the operation's own mutations. The answer has at least this index, even if nothing was read afterwards. */
  readonly latestCommit: LogIndex;
  /** 0: the answer is not an event, or the event is not about a commit. */
  readonly eventCommit?: LogIndex;
  readonly runs: number;
  readonly partial: readonly string[];
  readonly errorsLeftOut?: number;
  readonly totalMs: number;
  /** Whether rules bind the client. */
  readonly isRestricted: boolean;
}): ResponseReport {
  const { service, session, latestCommit, eventCommit = 0, runs, partial, errorsLeftOut = 0 } = options;
  const { role, term, appliedIndex, leaderHeardMs, isWarming } = service.raftStatus();
  const { isRestricted } = options;
  const cost = isRestricted ? undefined : session?.cost();
  const totalMs = isRestricted ? 0 : options.totalMs;
  const waitMs = cost?.waitMs ?? 0;
  const fetchMs = cost?.fetchMs ?? 0;
  // The optional fields come last, because V8 is slow to add a field after a spread.
  return {
    node: service.nodeId,
    role,
    term,
    index: String(Math.max(session?.index() ?? appliedIndex, latestCommit)),
    leaderHeardMs,
    cacheHits: cost?.cacheHits ?? 0,
    cacheMisses: cost?.cacheMisses ?? 0,
    leaderFetches: cost?.leaderFetches ?? 0,
    databaseFetches: cost?.databaseFetches ?? 0,
    runs: isRestricted ? 0 : runs,
    ms: {
      total: rounded(totalMs),
      wait: rounded(waitMs),
      fetch: rounded(fetchMs),
      execute: rounded(Math.max(0, totalMs - waitMs - fetchMs)),
    },
    ...(eventCommit === 0 ? null : { commit: String(eventCommit) }),
    ...(partial.length === 0 ? null : { partial }),
    ...(errorsLeftOut === 0 ? null : { errorsLeftOut }),
    ...(isRestricted ? { hidesFigures: true } : null),
    ...(isWarming ? { warming: true } : null),
  };
}

/**
 * The report on a cached response, as JSON. It has the fields of `reportOf`. The whole answer counts as one cache hit, and nothing
 * was run. Writing the text directly takes a fraction of the time.
 */
export function cachedReportText(
  service: NodeService,
  index: LogIndex,
  totalMs: number,
  isRestricted: boolean,
): string {
  const { role, term, leaderHeardMs, isWarming } = service.raftStatus();
  const head = `{"node":${JSON.stringify(service.nodeId)},"role":"${role}","term":${term},"index":"${index}","leaderHeardMs":${leaderHeardMs},${isWarming ? '"warming":true,' : ''}`;
  if (isRestricted) return head + hiddenStatsText;
  const ms = rounded(totalMs);
  return (
    `${head}"cacheHits":1,"cacheMisses":0,"leaderFetches":0,"databaseFetches":0,"runs":0,` +
    `"ms":{"total":${ms},"wait":0,"fetch":0,"execute":${ms}}}`
  );
}

/** Rounds to microseconds. */
function rounded(ms: number): number {
  return Math.round(ms * 1000) / 1000;
}
