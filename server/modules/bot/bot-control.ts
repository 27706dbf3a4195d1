import type { BroadcastChannel } from 'node:worker_threads';
import type { BotReport, BotSettings, SetBotInput } from '#schema/generated/server.ts';
import { GraphError } from '#server/graph/errors.ts';

/** A bot reports once a second. A bot that has not reported for this long counts as gone. */
const silentMs = 5_000;
export const botRateMax = 500;
const botSeedMax = 2 ** 31 - 1;
const botWeightMax = 100;
const latenciesMax = 32;
const deedsMax = 20;

export interface ReportedBot extends BotReport {
  readonly receivedAtMs: number;
}

/**
 * Receives the reports of a bot, and answers with the settings that operators request. A bot reports to every node, so each node knows it,
 * and operators may change its settings at any node. Settings have a version, and a bot uses the newest that it receives. Only one bot is
 * shown: if there are several, the one that reported first, until it stops reporting.
 */
export class BotControl {
  readonly #nowMs: () => number;
  #reported: ReportedBot | null = null;
  /** The settings requested at this node, until a report shows that the bot uses them. */
  #wanted: BotSettings | null = null;

  constructor(nowMs: () => number = Date.now) {
    this.#nowMs = nowMs;
  }

  /** The bot's last report. Null if no bot has reported lately. */
  bot(): ReportedBot | null {
    const reported = this.#reported;
    if (reported === null || this.#nowMs() - reported.receivedAtMs > silentMs) return null;
    return this.#wanted === null ? reported : { ...reported, settings: this.#wanted };
  }

  /** Takes a report and returns new settings for the bot; null: it keeps its settings. Throws BAD_INPUT. */
  report(report: BotReport): BotSettings | null {
    if (report.latencies.length > latenciesMax || report.deeds.length > deedsMax)
      throw new GraphError('BAD_INPUT', `a report holds at most ${latenciesMax} latencies and ${deedsMax} deeds`);
    const shown = this.bot();
    if (shown !== null && shown.id !== report.id) return null;
    if (shown === null) this.#wanted = null;
    this.#reported = { ...report, receivedAtMs: this.#nowMs() };
    if (this.#wanted !== null && this.#wanted.version <= report.settings.version) this.#wanted = null;
    return this.#wanted;
  }

  /** Requests new settings. Null: no bot has reported lately. Throws BAD_INPUT. */
  change({ rate, seed, mix }: SetBotInput): ReportedBot | null {
    checkWithin('rate', rate ?? 0, botRateMax);
    checkWithin('seed', seed ?? 0, botSeedMax);
    for (const { weight } of mix ?? []) checkWithin('weight', weight, botWeightMax);
    if (new Set(mix?.map(({ action }) => action)).size < (mix?.length ?? 0))
      throw new GraphError('BAD_INPUT', 'a mix must name each action at most once');
    if (mix && !mix.some(({ weight }) => weight > 0)) throw new GraphError('BAD_INPUT', 'a mix needs a weight above 0');
    const bot = this.bot();
    if (bot === null) return null;
    const { settings } = bot;
    // Versions follow the clock, so that a later request at another node has a newer version.
    const version = Math.max(settings.version + 1, this.#nowMs());
    this.#wanted = {
      rate: rate ?? settings.rate,
      seed: seed ?? settings.seed,
      mix: mix ?? settings.mix,
      version,
    };
    return this.bot();
  }

  /** Takes over settings that were requested elsewhere, unless it knows newer ones. */
  protected adopt(settings: BotSettings): void {
    if (settings.version > (this.bot()?.settings.version ?? -1)) this.#wanted = settings;
  }
}

type Message = { readonly report: BotReport } | { readonly settings: BotSettings };

/** The control of one of several gateway threads. A report or a change reaches only one of them, so each passes it on to the others. */
export class SharedBotControl extends BotControl {
  readonly #passOn: (message: Message) => void;

  constructor(channel: BroadcastChannel) {
    super();
    this.#passOn = channel.postMessage.bind(channel);
    channel.onmessage = ({ data }: { readonly data: Message }) => {
      if ('report' in data) super.report(data.report);
      else this.adopt(data.settings);
    };
  }

  override report(report: BotReport): BotSettings | null {
    const wanted = super.report(report);
    this.#passOn({ report });
    return wanted;
  }

  override change(change: SetBotInput): ReportedBot | null {
    const changed = super.change(change);
    // With its version. If each thread chose one, a thread that lags would make an old change the newest.
    if (changed !== null) this.#passOn({ settings: changed.settings });
    return changed;
  }
}

function checkWithin(name: string, value: number, max: number): void {
  if (!(value >= 0 && value <= max))
    throw new GraphError('BAD_INPUT', `${name} must be from 0 to ${max}, not ${value}`);
}
