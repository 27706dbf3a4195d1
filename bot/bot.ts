import { base, en, Faker } from '@faker-js/faker';
import { GraphError, type Client } from '#server/client/client.ts';
import { connectCommand } from '#server/client/command-token.ts';
import {
  KnownGraph,
  nextAction,
  createdId,
  usualMix,
  type Action,
  type ActionResult,
  hasJoined,
  isInvented,
  type FoundUser,
} from './actions.ts';
import { Pace } from './pace.ts';
import { BotRecord, startReporting, type BotCounters, type BotActionRecord, type BotSettings } from './report.ts';

export interface BotOptions {
  readonly urls: readonly string[];
  /** Mutations per second. With 0 the bot pauses until it gets another rate. */
  readonly rate: number;
  readonly seed: number;
  /** Number of mutations to send. Null: send until stopped. */
  readonly count: number | null;
  readonly signal: AbortSignal;
  /** Whether to report to the nodes and accept new settings from operators there. */
  readonly reports?: boolean;
  readonly onProgress?: (counters: BotCounters) => void;
  /** Called before a request is sent again. `waitedMs`: since it was sent first. */
  readonly onRetry?: (reason: string, waitedMs: number) => void;
}

const inFlightMax = 64;
const timeoutMs = 5_000;
const patienceMs = 60_000;
const progressEveryMs = 1_000;

/**
 * Sends mutations like those of users, at a given rate, through any node. Resolves when
 * `count` mutations are sent or the bot is stopped.
 */
export async function runBot(options: BotOptions): Promise<BotCounters> {
  const { urls, signal } = options;
  const record = new BotRecord();
  const { counters } = record;
  const client = connectCommand(urls, {
    timeoutMs,
    patienceMs,
    onRetry: (reason, waitedMs) => {
      counters.retried += 1;
      options.onRetry?.(reason, waitedMs);
    },
  });
  let settings: BotSettings = { rate: options.rate, seed: options.seed, mix: usualMix, version: 0 };
  let faker = randomOf(settings.seed);
  const pace = new Pace(settings.rate);
  const onSettings = (next: BotSettings): void => {
    if (next.seed !== settings.seed) faker = randomOf(next.seed);
    settings = next;
    pace.change(next.rate);
  };
  const endReports =
    options.reports === true ? startReporting({ urls, record, settings: () => settings, onSettings }) : () => {};
  const known = new KnownGraph();
  const inFlight = new Set<Promise<void>>();
  try {
    await meetPeople(client, known, signal);
    let reportedAt = performance.now();
    while (!signal.aborted && (options.count === null || counters.sent < options.count)) {
      await pace.due(signal);
      if (signal.aborted) break;
      if (inFlight.size >= inFlightMax) await Promise.race(inFlight);
      counters.sent += 1;
      const work = act(client, nextAction(faker, known, settings.mix), { known, record, signal });
      inFlight.add(work);
      void work.finally(() => inFlight.delete(work));
      if (performance.now() - reportedAt > progressEveryMs) {
        reportedAt = performance.now();
        options.onProgress?.(counters);
      }
    }
    await Promise.all(inFlight);
  } finally {
    endReports();
  }
  return counters;
}

function randomOf(seed: number): Faker {
  return new Faker({ locale: [en, base], seed });
}

interface Surroundings {
  readonly known: KnownGraph;
  readonly record: BotRecord;
  readonly signal: AbortSignal;
}

async function act(client: Client, action: Action, { known, record, signal }: Surroundings): Promise<void> {
  const beganMs = performance.now();
  const done = (outcome: BotActionRecord['outcome'], entity: string | null): void =>
    record.add({ action: action.name, outcome, entity, atMs: Date.now(), ms: performance.now() - beganMs });
  try {
    const data = await client.mutate<ActionResult>(action.document, { input: action.input }, signal);
    done('committed', createdId(data) ?? aboutWhom(action));
    known.learn(action, data);
    if (data.result.commit.replayed) record.counters.replayed += 1;
  } catch (error) {
    if (!(error instanceof GraphError) && !signal.aborted) throw error;
    const isRefused = error instanceof GraphError && error.isFinal;
    done(isRefused ? 'refused' : 'unanswered', aboutWhom(action));
    if (isRefused && error.code === 'NOT_FOUND') forgetWhatIsGone(action, known);
  }
}

/** The first entity that the action's input refers to. */
function aboutWhom({ input }: Action): string | null {
  const { status, id, author, user } = input;
  for (const named of [status, id, author, user]) if (typeof named === 'string') return named;
  return null;
}

/** Another client has deleted an entity. Mutations of it would be refused. */
function forgetWhatIsGone(action: Action, known: KnownGraph): void {
  for (const id of Object.values(action.input)) if (typeof id === 'string') known.forget(id);
}

/**
 * Loads the people and statuses of earlier bots and of the demo graph. If the graph cannot be read yet, retries for as long as a mutation
 * would.
 */
async function meetPeople(client: Client, known: KnownGraph, signal: AbortSignal): Promise<void> {
  const query = `{
    randomUsers(count: 200) { id handle properties }
    randomStatuses(count: 400) { id author { id handle properties } }
    post: __type(name: "PostStatusInput") { inputFields { name } }
  }`;
  const { randomUsers, randomStatuses, post } = await client.query<Met>(query, {}, signal);
  for (const user of randomUsers) if (isInvented(user)) known.addPerson(user.id, { hasJoined: hasJoined(user) });
  for (const { id, author } of randomStatuses) if (author !== null && isInvented(author)) known.addStatus(id);
  known.hasReplies = post?.inputFields.some(({ name }) => name === 'inReplyTo') ?? false;
}

interface Met {
  readonly randomUsers: readonly FoundUser[];
  readonly randomStatuses: readonly { readonly id: string; readonly author: FoundUser | null }[];
  readonly post: { readonly inputFields: readonly { readonly name: string }[] } | null;
}
