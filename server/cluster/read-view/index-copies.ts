/** Both ends of the copying of indexes to a starting cache. `server/cache/indexes/copied-rows.ts` makes and takes the pages. */
import { hash } from 'node:crypto';
import { basisOfRows, putRows, rowsAfter } from '#server/cache/indexes/copied-rows.ts';
import type { IndexDefinition, OrderedIndex } from '#server/cache/indexes/ordered-index.ts';
import type { IndexDeclarations } from '#server/graph/query/property-indexes.ts';
import type { NodeId } from '#server/graph/identifiers.ts';
import { takingTurns } from '../clock.ts';
import type { NodeCore } from '../node-core.ts';
import { isRowsAnswer, type RowsAnswer, type RowsRequest } from '../protocol/index-protocol.ts';
import type { LinksToLeader } from './fills.ts';
import type { IndexBuilds } from './index-builds.ts';
import { untilSent } from './transfers.ts';

const requestMsMax = 3_000;

interface IndexCopiesOptions extends Pick<NodeCore, 'cache' | 'clock'> {
  readonly progress: Pick<NodeCore['progress'], 'whenApplied'>;
  readonly declarations: IndexDeclarations;
  readonly links: Pick<LinksToLeader, 'request'>;
  readonly builds: Pick<IndexBuilds, 'request'>;
  /** The nodes that can be asked, in this order. */
  readonly senders: () => readonly NodeId[];
}

interface CopyOptions {
  /** Asked before each index. */
  readonly isWanted: () => boolean;
  readonly onCopied: () => void;
}

/**
 * A copy is a build whose rows come from another node. Entries change the index from its beginning, and the rows of all other entities are
 * the same at every log index since then. So each page may come from another node, and the sender keeps nothing between them.
 */
export class IndexCopies {
  readonly #options: IndexCopiesOptions;
  readonly #nextTurn: () => Promise<void>;
  /** The indexes that are being copied, or wait for that. */
  readonly #copied = new Set<OrderedIndex>();

  constructor(options: IndexCopiesOptions) {
    this.#options = options;
    this.#nextTurn = takingTurns(options.clock);
  }

  /** As `IndexBuilds.request`. No build replaces a copy, so the database answers until that is done. */
  request(definition: IndexDefinition, missRows?: number): Promise<void> | null {
    const { builds, cache } = this.#options;
    const index = this.#copied.size === 0 ? undefined : cache.indexes.named(definition);
    return index !== undefined && this.#copied.has(index) ? null : builds.request(definition, missRows);
  }

  /** Copies those of the indexes that are not built yet and that another node can send. It replaces builds that are under way. */
  async copy(definitions: readonly IndexDefinition[], { isWanted, onCopied }: CopyOptions): Promise<void> {
    const { cache } = this.#options;
    const { indexes } = cache;
    const min = cache.appliedIndex;
    const begun = definitions.flatMap((definition) => {
      const digest = indexes.find(definition) === undefined ? this.#digestOf(definition) : null;
      return digest === null ? [] : { index: indexes.begin(definition), digest };
    });
    for (const { index } of begun) this.#copied.add(index);
    for (const { index, digest } of begun) {
      const { name } = index.definition;
      if (isWanted() && (await this.#copy(index, { about: 'rows', name, digest, min, after: null }))) onCopied();
      else indexes.drop(index, 0);
      this.#copied.delete(index);
    }
  }

  /** Null: this cache has no such index. */
  async answer({ name, digest, min, after }: RowsRequest): Promise<RowsAnswer | null> {
    const { cache, clock, progress } = this.#options;
    await progress.whenApplied(min, clock.monotonicMs() + requestMsMax);
    // Each page has a macrotask of its own, however many caches ask.
    await this.#nextTurn();
    const index = cache.indexes.named({ name });
    if (index === undefined || index.trueSince === null) return null;
    if (this.#digestOf(index.definition) !== digest) return null;
    return { asOfIndex: cache.appliedIndex, ...rowsAfter(index, after) };
  }

  /** Nodes with different versions of Unicode split some texts into different words. */
  #digestOf(definition: IndexDefinition): string | null {
    const basis = basisOfRows(this.#options.declarations, definition);
    return basis === null ? null : hash('sha256', `${basis} ${process.versions['unicode']}`);
  }

  /** Resolves to false if no node sends the rest, or if the index is dropped meanwhile. */
  async #copy(index: OrderedIndex, first: RowsRequest): Promise<boolean> {
    const { cache, clock, senders } = this.#options;
    const { indexes } = cache;
    const nodes = [...senders()];
    for (let next = this.#ask(nodes, first); ;) {
      const page = await next;
      if (page === null || !indexes.holds(index)) return false;
      // The sender makes the next page while this node adds the rows.
      if (page.last !== null) next = this.#ask(nodes, { ...first, after: page.last });
      await untilSent(clock);
      putRows(indexes, index, page);
      cache.makeSpace();
      if (page.last !== null) continue;
      indexes.finish(index, cache.appliedIndex);
      return indexes.holds(index);
    }
  }

  /** The page is true at an index between `min` and P. A node that refuses or fails is removed from `nodes`. One of an earlier release fails. */
  async #ask(nodes: NodeId[], request: RowsRequest): Promise<RowsAnswer | null> {
    for (let [node] = nodes; node !== undefined; [node] = nodes) {
      const page = await this.#pageFrom(node, request).catch(() => null);
      if (page !== null) return page;
      nodes.shift();
    }
    return null;
  }

  async #pageFrom(node: NodeId, request: RowsRequest): Promise<RowsAnswer | null> {
    const { clock, links, progress } = this.#options;
    const answer = await links.request(node, 'fill', request, { timeoutMs: requestMsMax });
    if (!isRowsAnswer(answer) || answer.asOfIndex < request.min) return null;
    await progress.whenApplied(answer.asOfIndex, clock.monotonicMs() + requestMsMax);
    return answer;
  }
}
