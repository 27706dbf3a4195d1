import { v7 as uuidv7 } from 'uuid';
import { askForData, type Answer } from '../cluster/cluster-process.ts';
import { elapse } from '../elapse.ts';
import type { KeepAlivePost } from './keep-alive-post.ts';

export interface PacedWriterOptions {
  readonly posts: KeepAlivePost;
  readonly urls: readonly string[];
  /** If there are several, they alternate. */
  readonly author: string | readonly string[];
  readonly perSecond: number;
}

interface Posted {
  readonly postStatus: { readonly status: { readonly id: string } } | null;
}

const post = 'mutation ($input: PostStatusInput!) { postStatus(input: $input) { status { id } } }';
/**
 * Beyond this number nothing more is sent, so the rate falls, which is visible in the acknowledgements. Sufficient for
 * the rate if answers take up to 60 ms. With many more, retries of the clients would dominate the measurement of a slow
 * cluster.
 */
const inFlightMax = 64;
const requestTimeoutMs = 3_000;
const retryMs = 20;
const paceMs = 1;

/** Posts statuses at a fixed rate if the nodes can keep up. Each is retried under its key until it is acknowledged. */
export class PacedWriter {
  readonly #options: PacedWriterOptions;
  readonly #underWay = new Set<Promise<void>>();
  #sentCount = 0;
  #begun = 0;
  #isStopped = false;
  #timer: NodeJS.Timeout | null = null;
  /**
   * Maps the id of each acknowledged status to the time of the acknowledgement, in milliseconds of this machine's
   * clock.
   */
  readonly acknowledged = new Map<string, number>();
  retries = 0;

  constructor(options: PacedWriterOptions) {
    this.#options = options;
  }

  start(): void {
    let due = 0;
    let last = performance.now();
    this.#timer = setInterval(() => {
      const now = performance.now();
      due += ((now - last) / 1_000) * this.#options.perSecond;
      last = now;
      for (; due >= 1; due -= 1) if (this.#underWay.size < inFlightMax) this.#begin();
    }, paceMs);
  }

  /** Stops sending, and waits until everything sent is acknowledged. */
  async stop(boundMs: number): Promise<void> {
    if (this.#timer !== null) clearInterval(this.#timer);
    const bound = setTimeout(() => (this.#isStopped = true), boundMs);
    await Promise.all(this.#underWay);
    clearTimeout(bound);
    if (this.#isStopped) throw new Error(`mutations without an answer ${boundMs} ms after the last was sent`);
  }

  #begin(): void {
    const work = this.#post(uuidv7()).finally(() => this.#underWay.delete(work));
    this.#underWay.add(work);
  }

  async #post(key: string): Promise<void> {
    const { posts, urls, author: authors } = this.#options;
    const author = typeof authors === 'string' ? authors : authors[this.#begun++ % authors.length];
    const body = JSON.stringify({ query: post, variables: { input: { author, text: key, idempotencyKey: key } } });
    while (!this.#isStopped) {
      const url = urls[this.#sentCount++ % urls.length] ?? '';
      const answer = await posts.send(`${url}/graphql`, body, requestTimeoutMs).catch(() => null);
      const id = (answer as Answer<Posted> | null)?.data?.postStatus?.status.id;
      if (id !== undefined) return void this.acknowledged.set(id, performance.timeOrigin + performance.now());
      this.retries += 1;
      await elapse(retryMs);
    }
  }
}

/** The author's number of statuses, as a linearizable read. */
export async function postedBy(url: string, author: string): Promise<number> {
  type Count = { user: { statuses: { totalCount: number } } };
  const query =
    'query ($id: ID) @read(consistency: LINEARIZABLE) { user(id: $id) { statuses(first: 1) { totalCount } } }';
  return (await askForData<Count>(url, query, { id: author })).user.statuses.totalCount;
}
