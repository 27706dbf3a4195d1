import type { CacheKey } from '#server/graph/cache-key.ts';
import { backlogStep } from '#server/graph/deletion/backlog-step.ts';
import { CheckProgress, type LeaderState } from '#server/graph/deletion/check-progress.ts';
import { backlogsOf, type Backlog } from '#server/graph/deletion/deferred-triggers.ts';
import { FunctionFailed, FunctionTimeout, type AppFunctions } from '#server/graph/evaluation/app-functions.ts';
import { GraphDraft, type Deletion } from '#server/graph/evaluation/graph-draft.ts';
import { KeysMissing, readEach } from '#server/graph/evaluation/graph-view.ts';
import type { EntityId } from '#server/graph/identifiers.ts';
import type { CommandRecord } from '#server/graph/payload/log-payload.ts';
import type { NodeCore } from '../node-core.ts';
import { loadAndWait, type Fills } from '../read-view/fills.ts';
import { PinnedValues } from '../read-view/pinned-values.ts';
import type { SchemaWatch } from '../read-view/schema-watch.ts';
import type { BackgroundWork } from './background-work.ts';
import { leaderState, untilResumable } from './deletion-checks.ts';
import type { EntryHead } from './log-clock.ts';

export interface TriggerBacklogsOptions extends Pick<NodeCore, 'cache' | 'clock' | 'log' | 'progress'> {
  readonly schema: Pick<SchemaWatch, 'stored' | 'declarations' | 'isReadyFor'>;
  readonly fills: Pick<Fills, 'load' | 'query'>;
  readonly indexes?: LeaderState['indexes'];
  /** The app's functions, if it has any. */
  readonly functions?: AppFunctions | null;
  readonly background: BackgroundWork;
}

/** The marked entities that the leader knows, and whether the database may know more. */
interface Marks {
  readonly ids: readonly EntityId[];
  readonly mayBeMore: boolean;
}

interface Loading {
  pinned: PinnedValues;
  isLoading: boolean;
}

interface Work extends Loading {
  readonly backlog: Backlog;
  readonly progress: CheckProgress;
  /**
   * A trigger must not wait for the end of other deletions, since those may wait for it. If it would, it walks them as
   * it does its own. These are their marked entities, or null until then.
   */
  others: readonly EntityId[] | null;
  /** How often the next trigger has failed by running out of time. */
  timeouts: number;
}

/** A trigger was in time for the check, and no client can send it again. So a busy machine must not make it fail. */
const timeoutsMax = 20;

/** Runs the deferred triggers of large deletions (`deferred-triggers.ts`). The backlogs take turns. */
export class TriggerBacklogs {
  readonly #options: TriggerBacklogsOptions;
  readonly #list: Loading;
  /** By the ids of the backlogs, in the order of their turns. */
  readonly #work = new Map<EntityId, Work>();

  constructor(options: TriggerBacklogsOptions) {
    this.#options = options;
    this.#list = { pinned: new PinnedValues(options.cache), isLoading: false };
  }

  clear(): void {
    this.#work.clear();
    this.#list.pinned = new PinnedValues(this.#options.cache);
  }

  /** Reads the backlogs, and returns the marked entities whose rows must stay. Returns null while they are being loaded. */
  refresh(entry: EntryHead): ReadonlySet<EntityId> | null {
    if (this.#list.isLoading) return null;
    try {
      const backlogs = backlogsOf(this.#draftOn(this.#list, entry));
      for (const id of this.#work.keys()) if (!backlogs.some((each) => each.id === id)) this.#work.delete(id);
      for (const backlog of backlogs)
        this.#work.set(backlog.id, Object.assign(this.#work.get(backlog.id) ?? this.#begin(backlog), { backlog }));
      return new Set(backlogs.flatMap(({ roots }) => roots.map(({ id }) => id)));
    } catch (error) {
      if (!(error instanceof KeysMissing)) throw error;
      this.#options.background.load(this.#list, this.#load(this.#list, error.keys));
      return null;
    }
  }

  /** The next commit of triggers, if one is ready. Call it in the tick of `refresh`. */
  next(entry: EntryHead, marks: Marks): CommandRecord | null {
    const { background } = this.#options;
    const work = this.#work.values().find(({ isLoading }) => !isLoading);
    if (work === undefined) return null;
    this.#work.delete(work.backlog.id);
    this.#work.set(work.backlog.id, work);
    try {
      return this.#step(work, entry, marks);
    } catch (error) {
      if (error instanceof FunctionTimeout) work.timeouts += 1;
      const kind = work.progress.awaited?.kind;
      if (kind === 'deletions' || kind === 'commits') work.others = othersAmong(marks, work.backlog);
      background.load(work, error instanceof KeysMissing ? this.#resume(work, error.keys) : background.pause());
      // Another backlog may be ready.
      background.schedule();
      if (error instanceof KeysMissing || error instanceof FunctionFailed) return null;
      throw error;
    }
  }

  #begin(backlog: Backlog): Work {
    const progress = new CheckProgress(`deletion ${backlog.id}`);
    progress.defersTriggers = true;
    return {
      backlog,
      progress,
      others: null,
      timeouts: 0,
      pinned: new PinnedValues(this.#options.cache),
      isLoading: false,
    };
  }

  #step(work: Work, entry: EntryHead, marks: Marks): CommandRecord {
    const { cache, clock, functions = null, indexes, log, schema } = this.#options;
    const { backlog, progress } = work;
    const walked = new Set(work.others);
    const isDeleting =
      (marks.mayBeMore && work.others === null) || othersAmong(marks, backlog).some((id) => !walked.has(id));
    progress.leader = leaderState(clock, {
      appliedIndex: cache.appliedIndex,
      applied: work.pinned,
      indexes,
      isDeleting,
      deletionsBegun: 0,
      isReadyFor: (command, view) => schema.isReadyFor(command, view),
      changesAfter: (index) => cache.tail.headsAfter(index) ?? undefined,
    });
    const draft = this.#draftOn(work, entry, { isDeleting });
    const others = readEach([...walked], (id) => draft.entity(id)).flatMap((entity): Deletion[] =>
      entity?.deletingKey ? [{ id: entity.id, type: entity.type, isLarge: true }] : [],
    );
    const failure = backlogStep({
      backlog,
      draft,
      functions,
      others,
      progress,
      isPatient: work.timeouts < timeoutsMax,
    });
    work.timeouts = 0;
    if (failure !== null)
      log.warn(
        { entity: backlog.roots[0]?.id },
        `a deferred trigger of a deletion has changed nothing: ${failure.message}`,
      );
    work.pinned = new PinnedValues(cache);
    const effects = draft.takeEffects();
    return { key: `__DeletionTriggers:${entry.index}`, hash: '', outcome: { kind: 'done', results: [] }, effects };
  }

  #draftOn({ pinned }: Loading, { date, index }: EntryHead, { isDeleting = false } = {}): GraphDraft {
    return new GraphDraft({
      view: pinned,
      declarations: this.#options.schema.declarations,
      index,
      now: date,
      isDeleting,
    });
  }

  async #resume(work: Work, missing: readonly CacheKey[]): Promise<void> {
    const { clock, functions } = this.#options;
    await untilResumable({ progress: work.progress, arrivedAt: clock.monotonicMs() }, this.#options);
    await functions?.loading;
    if (missing.length > 0) await this.#load(work, missing);
  }

  async #load(loading: Loading, missing: readonly CacheKey[]): Promise<void> {
    try {
      await loadAndWait(this.#options, loading.pinned, missing);
    } catch (error) {
      // A long walk may have pinned all that one operation may. It goes on without these values.
      loading.pinned = new PinnedValues(this.#options.cache);
      throw error;
    }
  }
}

function othersAmong({ ids }: Marks, { roots }: Backlog): readonly EntityId[] {
  const own = new Set(roots.map(({ id }) => id));
  return ids.filter((id) => !own.has(id));
}
