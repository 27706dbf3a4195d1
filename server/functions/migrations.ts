/**
 * A data migration is a job whose input is one page of entities. When its function has returned, the job gets the next page instead of being deleted.
 * So it is retried, and goes on at the next leader, like every job. After the last page it stays without a time, as the record that it is complete.
 */
import * as is from '#consensus/collections/checks.ts';
import { isTooHeavy, smallerLength } from '#schema/commit-size.ts';
import type { AsyncFunctions, MigrationStart } from '#server/gateway/context/async-functions.ts';
import { GraphError } from '#server/graph/errors.ts';
import type { FunctionsOfApp } from './functions-of-app.ts';
import type { Job } from './job-attempts.ts';
import type { JobError } from './job-client.ts';
import type { JobCall } from './job-process.ts';
import { hasCode, type JobStore } from './job-store.ts';

/** The job has this before the name, in `function` and in the unique `schedule`. */
export const migrationPrefix = 'migration ';
/** The ids of a page fit into the job, and into the condition `in`. */
const pageLengthMax = 100;
/** How often a start is tried while the job keeps changing. */
const startsMax = 20;

const isPage = is.fields({
  name: is.string,
  /** That of the start. */
  key: is.string,
  pageLength: is.count,
  /** The entities of this page. Empty if the migration is complete. */
  ids: is.listOf(is.string),
  /** How many of the ids the function gets now, if an operator has shortened the pages since they were listed. */
  cutAt: is.optional(is.count),
  /** The cursor of the next page. Null: this is the last one. */
  after: is.orNull(is.string),
  /** The entities before this page. */
  done: is.count,
  total: is.count,
});
type Page = Omit<is.Checked<typeof isPage>, 'cutAt'> & { readonly cutAt?: number };
type StoredJob = Pick<Job, 'id' | 'input' | 'schedule' | 'failures' | 'error'> & {
  readonly version: string;
  readonly at: string | null;
};

interface Listed {
  readonly nodes: readonly { readonly id: string }[];
  readonly pageInfo: { readonly hasNextPage: boolean; readonly endCursor: string | null };
}

/** The page of entities that a job migrates. Null if the job is no migration. */
export function pageOf({ input, schedule }: Pick<Job, 'input' | 'schedule'>): Page | null {
  return schedule?.startsWith(migrationPrefix) && isPage(input) ? input : null;
}

/** The key is the same whenever the function gets the same ids, even if a former leader has set the job back to it. */
export function callForPage({ name, ids, cutAt, key, done }: Page): JobCall {
  const cut = cutAt === undefined ? '' : `-${cutAt}`;
  return { function: name, input: { ids: ids.slice(0, cutAt) }, key: `${key}-${done}${cut}` };
}

/** The change of the job if a mutation of this page was too heavy for a commit. Null: shorter pages would not help. */
export function withShorterPages(page: Page, { code, details }: JobError): object | null {
  const length = page.cutAt ?? page.ids.length;
  if (length === 1 || !isTooHeavy({ code, reason: details?.reason })) return null;
  return jobWith(withLength(page, smallerLength(length)));
}

export class Migrations {
  readonly #functions: Pick<FunctionsOfApp, 'jobs' | 'loaded' | 'outline'>;
  readonly #store: JobStore;

  constructor(functions: Pick<FunctionsOfApp, 'jobs' | 'loaded' | 'outline'>, store: JobStore) {
    this.#functions = functions;
    this.#store = store;
  }

  readonly start: AsyncFunctions['startMigration'] = async (start) => {
    if (typeof start.pageLength === 'number' && (start.pageLength < 1 || start.pageLength > pageLengthMax))
      throw new GraphError('BAD_INPUT', `a page has 1 to ${pageLengthMax} entities, not ${start.pageLength}`);
    for (let attempt = 1; ; attempt++)
      try {
        await this.#start(start);
        return await this.progress(start.name);
      } catch (error) {
        // Another start has been faster, or a page has ended.
        if (!hasCode(error, 'CONFLICT') || attempt === startsMax) throw error;
      }
  };

  readonly progress: AsyncFunctions['migrationProgress'] = async (name) => {
    const job = await this.#jobOf(name);
    const page = job && pageOf(job);
    if (!job || !page) return null;
    const { done, total, ids } = page;
    return { done, total, isComplete: ids.length === 0, failures: job.failures ?? 0, error: job.error };
  };

  /** The change of the job once this page is done. */
  async afterPage(page: Page): Promise<object> {
    // An operator may have chosen another length while the page ran.
    const job = await this.#jobOf(page.name);
    const { pageLength } = (job && pageOf(job)) ?? page;
    const { cutAt = page.ids.length, ...uncut } = page;
    const next = { ...uncut, pageLength, ids: page.ids.slice(cutAt), done: page.done + cutAt };
    const isListed = next.ids.length > 0 || page.after === null;
    return { ...jobWith(isListed ? withLength(next, pageLength) : await this.#filled(next)), ifVersion: job?.version };
  }

  async #start({ again, pageLength, ...start }: MigrationStart): Promise<void> {
    const list = this.#listOf(start.name);
    const job = await this.#jobOf(start.name);
    const page = job && pageOf(job);
    const same = job && { id: job.id, ifVersion: job.version };
    if (job && page && page.ids.length > 0) {
      const input = withLength(page, pageLength ?? page.pageLength);
      if (job.error === null && job.at !== null && input.pageLength === page.pageLength) return;
      return this.#store.change('update', { ...same, input, at: new Date(), failures: null, error: null });
    }
    if (page && (!again || page.key === start.key)) return;
    const { all } = await this.#store.execute<{ all: { totalCount: number | null } }>(
      `{ all: ${list} { totalCount } }`,
    );
    const empty = { ...start, pageLength: pageLength ?? pageLengthMax, ids: [], after: null, done: 0 };
    const first = jobWith(await this.#filled({ ...empty, total: all.totalCount ?? 0 }));
    const name = migrationPrefix + start.name;
    await this.#store.change(job ? 'update' : 'create', { ...same, ...first, function: name, schedule: name });
  }

  /** The list begins with the newest entity, so those that are created later are never reached. */
  async #filled(page: Page): Promise<Page> {
    const { all } = await this.#store.execute<{ all: Listed }>(
      `query ($first: Int!, $after: String) {
        all: ${this.#listOf(page.name)}(first: $first, after: $after) { nodes { id } pageInfo { hasNextPage endCursor } }
      }`,
      { first: page.pageLength, after: page.after },
    );
    const { hasNextPage, endCursor } = all.pageInfo;
    if (hasNextPage && all.nodes.length === 0)
      throw new GraphError('BUSY', 'the next entities are being deleted: try again');
    return { ...page, ids: all.nodes.map(({ id }) => id), after: hasNextPage ? endCursor : null };
  }

  /** The query that lists the entities of a migration. */
  #listOf(name: string): string {
    const { loaded, outline } = this.#functions;
    const list = outline.lists.get(loaded.migrations.get(name) ?? '');
    if (list !== undefined) return list;
    const names = [...loaded.migrations.keys()].join(', ') || 'none';
    throw new GraphError(
      'BAD_INPUT',
      `the app has no migration ${JSON.stringify(name.slice(0, 100))}; it has ${names}`,
    );
  }

  async #jobOf(name: string): Promise<StoredJob | undefined> {
    const [job] = await this.#store.list<StoredJob>(
      `query ($name: String!) @read(consistency: LINEARIZABLE) {
        jobs: ${this.#functions.jobs.all}(where: { schedule: { eq: $name } }) { nodes { id version at input schedule failures error } }
      }`,
      { name: migrationPrefix + name },
    );
    return job;
  }
}

/** A shorter length holds at once, and a longer one from the next page on. */
function withLength(page: Page, pageLength: number): Page {
  return { ...page, pageLength, ...(pageLength < (page.cutAt ?? page.ids.length) && { cutAt: pageLength }) };
}

function jobWith(input: Page): object {
  return {
    input,
    at: input.ids.length === 0 ? null : new Date(),
    firstAt: null,
    failures: null,
    error: null,
    receipts: null,
  };
}
