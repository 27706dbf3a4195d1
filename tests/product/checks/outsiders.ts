import { deepStrictEqual } from 'node:assert/strict';
import { isTransient, type GraphResult } from '#server/client/client.ts';
import { waitFor } from '#tests/support/wait.ts';
import type { Kind } from '../kinds.ts';
import { idOf } from '../model/reads.ts';
import { waitMsMax, type Sender, type Site } from '../site/site.ts';
import {
  associationsSubscription,
  entitiesSubscription,
  Knowledge,
  overviewQuery,
  toldByEvent,
  toldByOverview,
  type ChangeEvent,
  type Told,
} from './facts.ts';
import type { History } from './history.ts';

type Stream = ReturnType<Site['watch']>;

interface Outsider {
  readonly sender: Sender;
  readonly knowledge: Knowledge;
  readonly query: string;
  readonly live: Stream;
  readonly subscriptions: Stream[];
  /** The tags of the entities whose lists they follow. */
  readonly followed: Set<string>;
  /** The answers that they have got while a change was under way. */
  readonly answers: GraphResult[];
  /** The last answer of the live query. */
  last?: Told;
}

/** Clients who subscribe to everything and keep a live query open. They must never be told what is hidden from them. */
export class Outsiders {
  readonly #site: Site;
  readonly #saw: (kind: Kind) => void;
  #all: Outsider[] = [];

  constructor(site: Site, saw: (kind: Kind) => void) {
    this.#site = site;
    this.#saw = saw;
  }

  /** Opens the streams of these clients unless they are open, and lets them follow the lists of new entities. */
  watch(history: History, senders: readonly Sender[]): void {
    const [site, graph] = [this.#site, history.latest];
    const fromCommit = site.atLeast + 1;
    if (this.#all.length === 0)
      this.#all = senders.map((sender) => {
        const query = overviewQuery(graph.app);
        const subscriptions = [site.watch(sender, { query: entitiesSubscription(graph.app, fromCommit) })];
        const [live, knowledge] = [site.watch(sender, { query }), new Knowledge(site, sender.actor)];
        return { sender, knowledge, query, live, subscriptions, followed: new Set(), answers: [] };
      });
    for (const { sender, subscriptions, followed } of this.#all) {
      const tags = [...graph.entities.keys()].filter((tag) => !followed.has(tag));
      for (const tag of tags) followed.add(tag);
      if (tags.length > 0)
        subscriptions.push(site.watch(sender, { query: associationsSubscription(tags.map(idOf), fromCommit) }));
    }
  }

  /** A live query skips states that pass quickly. So the outsiders also ask without a pause while a change is under way. */
  async askDuring<Result>(change: Promise<Result>): Promise<Result> {
    const over = new AbortController();
    const asking = this.#all.map(async ({ sender, query, answers }) => {
      for (let node = 0; !over.signal.aborted; node++) answers.push(await this.#site.ask(sender, { query }, { node }));
    });
    const [result] = await Promise.all([change.finally(() => over.abort()), ...asking]);
    return result;
  }

  /** Checks what has arrived since the last call. */
  check(history: History): void {
    let hasEnded = false;
    const take = (results: GraphResult[]): GraphResult[] =>
      results.splice(0).filter(({ errors }) => {
        // A node that has started again may lack the commits from which a stream would go on.
        deepStrictEqual(
          errors?.filter((error) => !isTransient(error) && error.extensions.code !== 'HISTORY_GONE') ?? [],
          [],
        );
        hasEnded ||= errors !== undefined;
        return errors === undefined;
      });
    for (const outsider of this.#all) {
      const { answers, knowledge, live, subscriptions } = outsider;
      for (const result of take(answers)) knowledge.check(history, toldByOverview(result));
      for (const result of take(live.results)) knowledge.check(history, (outsider.last = toldByOverview(result)));
      for (const { data } of subscriptions.flatMap(({ results }) => take(results))) {
        const { it: event } = data as { readonly it: ChangeEvent };
        knowledge.check(history, toldByEvent(event));
        this.#saw('entityId' in event ? 'an outsider hears of an entity' : 'an outsider hears of an association');
      }
    }
    if (hasEnded) this.leave();
  }

  /** Waits until each live query has the answer that a new query gets. */
  async catchUp(history: History): Promise<void> {
    for (const { sender, query, live, last } of this.#all) {
      const { facts } = toldByOverview(await this.#site.ask(sender, { query }));
      const isCurrent = (): boolean => {
        const result = live.results.at(-1);
        if (result?.errors === undefined) deepStrictEqual((result ? toldByOverview(result) : last)?.facts, facts);
        return true;
      };
      await waitFor('the live query of an outsider', isCurrent, waitMsMax / 3);
    }
    this.check(history);
  }

  leave(): void {
    for (const { live, subscriptions } of this.#all.splice(0)) for (const { stop } of [live, ...subscriptions]) stop();
  }
}
