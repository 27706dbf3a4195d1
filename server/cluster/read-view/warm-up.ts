import { defineIndex, type IndexDefinition, type IndexScope } from '#server/cache/indexes/ordered-index.ts';
import { shapeOf, type UsedIndexes } from '#server/cache/indexes/used-indexes.ts';
import type { NodeCore } from '../node-core.ts';
import { sourceOf, type IndexBuilds } from './index-builds.ts';
import type { IndexCopies } from './index-copies.ts';
import type { Preloader } from './preloader.ts';

export interface WarmUpOptions extends Pick<NodeCore, 'cache' | 'declarations' | 'log'> {
  readonly preloader: Pick<Preloader, 'loaded' | 'isStalled'>;
  readonly builds: Pick<IndexBuilds, 'build'>;
  readonly copies: Pick<IndexCopies, 'copy'>;
  /** The indexes that queries will probably need. */
  readonly wantedIndexes: () => Promise<readonly UsedIndexes[]>;
  readonly onWarm: () => void;
}

/** How far a cache is that is not warm yet. */
export interface WarmUpProgress {
  readonly text: string;
  /** See `Preloader.isStalled`. */
  readonly isStalled: boolean;
}

/** Indexes are built ahead until they take this share of their memory. Further ones might evict the first. */
const filledShare = 0.9;

/** Makes a cache _warm_: waits until it is preloaded, and then copies or builds the indexes that queries will need. */
export class WarmUp {
  readonly #options: WarmUpOptions;
  /** How many indexes are built. Null if the graph is still being loaded. */
  #indexes: { built: number; readonly wanted: number } | null = null;
  #isWarm = false;
  #isStopped = false;

  constructor(options: WarmUpOptions) {
    this.#options = options;
    void this.#run();
  }

  /** How far the warm-up is. Null if the cache is warm. */
  get progress(): WarmUpProgress | null {
    if (this.#isWarm) return null;
    const { cache, preloader } = this.#options;
    const text =
      this.#indexes === null
        ? `loaded ${Math.floor(cache.stats().bytes / 2 ** 20)} MiB of the graph`
        : `built ${this.#indexes.built} of ${this.#indexes.wanted} indexes`;
    return { text, isStalled: preloader.isStalled };
  }

  stop(): void {
    this.#isStopped = true;
  }

  async #run(): Promise<void> {
    const { log, onWarm, preloader } = this.#options;
    await preloader.loaded;
    await this.#buildIndexes().catch((error: unknown) => {
      log.error({ err: error }, 'the indexes could not be built ahead, so queries build them');
    });
    if (this.#isStopped) return;
    this.#isWarm = true;
    onWarm();
  }

  async #buildIndexes(): Promise<void> {
    const { builds, cache, copies, wantedIndexes } = this.#options;
    const { indexes } = cache;
    const wanted = this.#definitionsOf(await wantedIndexes());
    const progress = (this.#indexes = { built: 0, wanted: wanted.length });
    const isWanted = (): boolean => !this.#isStopped && indexes.filledShare <= filledShare;
    if (isWanted()) await copies.copy(wanted, { isWanted, onCopied: () => (progress.built += 1) });
    const left = wanted.filter((definition) => indexes.find(definition)?.lacksTexts !== false);
    progress.built = wanted.length - left.length;
    for (const definitions of Map.groupBy(left, sourceOf).values()) {
      if (!isWanted()) return;
      await builds.build(definitions);
      progress.built += definitions.length;
    }
  }

  /** Each index once. Those that a query would wait for longest come first. */
  #definitionsOf(used: readonly UsedIndexes[]): readonly IndexDefinition[] {
    const byName = new Map<string, IndexDefinition>();
    for (const { recipe, scopes } of used) {
      const shape = shapeOf(this.#options.declarations, recipe);
      if (shape === undefined) continue;
      for (const scope of scopes.flatMap((each) => this.#ownScope(shape.type, each) ?? [])) {
        const definition = defineIndex(shape, scope);
        byName.set(definition.name, definition);
      }
    }
    const rowsOf = ({ scope }: IndexDefinition) => (scope.kind === 'list' ? scope.count : Number.MAX_SAFE_INTEGER);
    return [...byName.values()].sort((left, right) => rowsOf(right) - rowsOf(left));
  }

  /** The other node may hold more or less of the graph, and a list may have grown since it built the index. Null: this cache cannot build it. */
  #ownScope(type: string, scope: IndexScope): IndexScope | null {
    const { cache } = this.#options;
    if (scope.kind === 'list')
      return { ...scope, count: cache.count(scope.list.from, scope.list.association) ?? scope.count };
    if (cache.coverage.coversType(type)) return { kind: 'type' };
    return scope.kind === 'head' ? scope : null;
  }
}
