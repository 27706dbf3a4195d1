import { randomUUID } from 'node:crypto';
import type { Client } from '#server/client/client.ts';
import { connectCommand } from '#server/client/command-token.ts';
import { actionNames, type Action, type Mix } from './actions.ts';

/** Invariant at the end: sent = committed + refused + unanswered. */
export interface BotCounters {
  sent: number;
  committed: number;
  /** The graph refused the mutation, for example because the person had left or the handle was taken. */
  refused: number;
  /** Sent again under the same key, to the same or another node. */
  retried: number;
  /** Answered from the record of an earlier attempt. Without a key, each would have taken effect twice. */
  replayed: number;
  /** No final answer within a minute. */
  unanswered: number;
}

export interface BotActionRecord {
  readonly action: Action['name'];
  readonly outcome: 'committed' | 'refused' | 'unanswered';
  readonly entity: string | null;
  /** When the answer arrived, in milliseconds since 1970. */
  readonly atMs: number;
  /** Milliseconds since the first attempt. */
  readonly ms: number;
}

const deedsMax = 20;
/** Upper bounds of the latency buckets in milliseconds. A last bucket counts longer latencies. */
const bounds = [1, 2, 5, 10, 20, 50, 100, 200, 500, 1_000, 2_000, 5_000, 10_000];

/** The counters of the bot since its start, and its latest actions. */
export class BotRecord {
  readonly counters: BotCounters = { sent: 0, committed: 0, refused: 0, retried: 0, replayed: 0, unanswered: 0 };
  readonly latencies: readonly { readonly upToMs: number | null; count: number }[] = [...bounds, null].map(
    (upToMs) => ({
      upToMs,
      count: 0,
    }),
  );
  /** Newest first. */
  deeds: readonly BotActionRecord[] = [];

  add(deed: BotActionRecord): void {
    this.counters[deed.outcome] += 1;
    this.deeds = [deed, ...this.deeds].slice(0, deedsMax);
    const latency = this.latencies.find(({ upToMs }) => upToMs === null || deed.ms <= upToMs);
    if (latency !== undefined) latency.count += 1;
  }
}

/** The settings of a bot. `version` is that of the last settings received from a node, or 0 for its own. */
export interface BotSettings {
  readonly rate: number;
  readonly seed: number;
  readonly mix: Mix;
  readonly version: number;
}

interface ReportingOptions {
  readonly urls: readonly string[];
  readonly record: BotRecord;
  readonly settings: () => BotSettings;
  /** Called with newer settings that an operator entered at a node. */
  readonly onSettings: (settings: BotSettings) => void;
}

const reportEveryMs = 1_000;
const timeoutMs = 2_000;
const report = `mutation Report($input: BotReport!) {
  reportBot(input: $input) { rate seed mix { action weight } version }
}`;

/**
 * Reports the bot's actions to every node once a second and receives new settings. If a node does not answer, or its
 * version does not support this, the next report is sent to it all the same. Returns a function that stops the reports.
 */
export function startReporting({ urls, record, settings, onSettings }: ReportingOptions): () => void {
  const id = randomUUID();
  // No retries, because the next report is newer.
  const clients = urls.map((url) => connectCommand([url], { timeoutMs, patienceMs: 0 }));
  const busy = new Set<Client>();
  const stop = new AbortController();
  const send = async (client: Client): Promise<void> => {
    busy.add(client);
    try {
      const data = await client.mutate(report, { input: reportOf(id, record, settings()) }, stop.signal);
      const wanted = readSettings(data['reportBot'], settings());
      if (wanted !== null && wanted.version > settings().version) onSettings(wanted);
    } catch {
      // The node receives the next report.
    } finally {
      busy.delete(client);
    }
  };
  const timer = setInterval(() => {
    for (const client of clients) if (!busy.has(client)) void send(client);
  }, reportEveryMs);
  return () => {
    clearInterval(timer);
    stop.abort();
  };
}

function reportOf(id: string, { counters, latencies, deeds }: BotRecord, { mix, ...settings }: BotSettings) {
  return {
    id,
    settings: {
      ...settings,
      version: `${settings.version}`,
      mix: actionNames.map((name) => ({ action: name.toUpperCase(), weight: mix[name] })),
    },
    ...Object.fromEntries(Object.entries(counters).map(([name, count]) => [name, `${count}`])),
    latencies: latencies.map(({ upToMs, count }) => ({ upToMs, count: `${count}` })),
    deeds: deeds.map(({ action, outcome, entity, atMs, ms }) => ({
      action: action.toUpperCase(),
      outcome: outcome.toUpperCase(),
      entity,
      at: new Date(atMs).toISOString(),
      ms,
    })),
  };
}

/** Null if the settings stay as they are. Missing fields keep their value. */
export function readSettings(value: unknown, before: BotSettings): BotSettings | null {
  if (typeof value !== 'object' || value === null) return null;
  const { rate, seed, mix, version } = value as Readonly<Record<string, unknown>>;
  const weights = new Map<unknown, unknown>(
    (Array.isArray(mix) ? (mix as { action?: unknown; weight?: unknown }[]) : []).map((share) => [
      share.action,
      share.weight,
    ]),
  );
  const weightOf = (name: string): number => Number(weights.get(name.toUpperCase()) ?? 0);
  const wanted = Object.fromEntries(actionNames.map((name) => [name, weightOf(name)])) as Mix;
  return {
    rate: typeof rate === 'number' ? rate : before.rate,
    seed: typeof seed === 'number' ? seed : before.seed,
    // A mix in which all weights are 0 cannot be drawn from.
    mix: Object.values(wanted).some((weight) => weight > 0) ? wanted : before.mix,
    version: Number(version),
  };
}
