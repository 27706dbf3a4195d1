import { hash } from 'node:crypto';
import { OperationTypeNode } from 'graphql';
import { LRUCache } from 'lru-cache';
import type { Consistency, ReadSession } from '#server/cluster/node-service.ts';
import type { ClientRole } from '#server/config/config.ts';
import type { EntityId, LogIndex } from '#server/graph/identifiers.ts';
import { textBytes } from '#server/graph/heap-bytes.ts';
import { hashOfText, mix } from '#server/graph/mix.ts';
import { oncePer } from '#server/graph/once-per.ts';
import type { Dependency } from '#server/graph/dependencies.ts';
import type { ResponseCacheStats } from '#server/observability/metrics.ts';
import type { CompiledOperation } from '../documents/compiled-document.ts';
import { SeenRequests } from '../documents/seen-requests.ts';
import type { Actor } from '../rules/actors.ts';
import type { Decision } from '../rules/decisions.ts';
import type { EntryIds } from '../context/ids-cache.ts';
import type { Reuse } from '../context/reuse.ts';

/** Responses to longer requests are not cached: making the key takes time even if the cache has nothing. */
const requestBytesMax = 16_384;

/** What a cache key was made from: the body of a POST request, the parameters of a URL, or an operation that was already parsed. */
const forms = { body: 'b', url: 'u', operation: 'o' } as const;

/**
 * The key of a cached response: a digest of the request, and everything about the client that the answer may depend on. Equal keys have the
 * same answer at the same log index. A digest takes less memory than the request, and is found faster.
 */
export type ResponseCacheKey = string;

/** Everything about a client that an answer may depend on: its role, and its subject if the rules of the schema hide something. */
export interface CacheScope {
  readonly role: ClientRole;
  readonly actor?: Actor | undefined;
}

/** `sent`: the body or the URL, as the client sent it. Null: it is too long. */
export function cacheKeyOf(
  form: keyof typeof forms,
  sent: Buffer | string,
  { role, actor }: CacheScope,
): ResponseCacheKey | null {
  if (sent.length > requestBytesMax) return null;
  return `${forms[form]}${role}${actor?.cacheScope ?? ''}\n${hash('sha256', sent, 'binary')}`;
}

/** The key of the response to this request, or null if it is not cached. */
export function cacheKeyFor(
  request: CacheScope & {
    readonly operation: CompiledOperation;
    readonly variableValues?: Readonly<Record<string, unknown>> | null | undefined;
    readonly cacheKey?: ResponseCacheKey | null | undefined;
    readonly settled?: unknown;
    readonly wantsPlans?: true;
  },
): ResponseCacheKey | null {
  const { document, definition, type } = request.operation;
  // The parts of an answer (`@defer`) share what was settled, such as random numbers.
  if (type !== OperationTypeNode.QUERY || request.settled !== undefined) return null;
  if (request.wantsPlans === true || request.cacheKey === null) return null;
  // The bytes of a request do not say whether its client takes an answer in parts.
  if (request.cacheKey !== undefined && !document.mayDefer) return request.cacheKey;
  if (document.text.length > requestBytesMax) return null;
  const parts = [document.text, definition.name?.value ?? null, request.variableValues ?? null];
  return cacheKeyOf('operation', JSON.stringify(parts), request);
}

interface Cached {
  /** The dependencies that it was read from. An Array takes less memory here than an Int32Array or a Set. */
  readonly dependencies: readonly Dependency[];
  /** It is true from this index on, until an entry touches one of its dependencies. */
  trueSince: LogIndex;
  /** When it changes without a commit, as the URL of a private picture does. */
  readonly outdatedAtMs?: number | undefined;
}

/** An answer, or a part of answers. */
interface CachedText extends Cached {
  /** JSON. */
  readonly data: string;
}

function hasExpired({ outdatedAtMs }: Cached): boolean {
  return outdatedAtMs !== undefined && Date.now() >= outdatedAtMs;
}

/** In its data, each character stands for one byte of the UTF-8 text, so it can be sent without encoding it again. */
export interface CachedResponse extends CachedText {
  /** Whether the query reads the graph. Introspection does not, so it needs no read session. */
  readonly readsGraph: boolean;
  readonly consistency: Consistency;
  /** The estimated cost of the operation, which answers report. */
  readonly cost: number;
  /** Whether rules bind its clients. That follows from their role, which is a part of the cache key. */
  readonly isRestricted: boolean;
  readonly reuse: Reuse;
  /** That of its operation. */
  readonly benefit: CacheBenefit;
}

type NewResponse = Omit<CachedResponse, 'dependencies'> & { readonly dependencies: ReadonlySet<Dependency> };

/** In place of the id of a part that is a whole answer (`shared-answers.ts`). No entity has it. */
export const wholeAnswer = 0 as EntityId;

export interface PartKey {
  /** Identifies the selection set. */
  readonly selection: number;
  readonly id: EntityId;
  /** The entity's hidden properties, the variables of an answer, or the question about a list. Null: no rules hide anything from the client. */
  readonly variant: string | null;
}

interface Part extends Cached, PartKey {
  /** It was true from this index up to `trueSince`. */
  readonly madeAt: LogIndex;
}

/** See `IdsCache`. */
interface CachedIds extends Part, EntryIds {}

export interface CachedPart extends Part, CachedText {
  /** It is true for the clients that agree with all of them. */
  readonly decisions: readonly Decision[];
  /** How many clients in a row did not agree. */
  disagreements: number;
}

/** A number is found much faster than a new text. Parts with the same one replace each other. */
function hashOfPart({ selection, id, variant }: PartKey): number {
  const seed = mix(selection) ^ (variant === null ? 0 : hashOfText(variant));
  return mix(mix(seed ^ id) ^ (id / 2 ** 32));
}

type Entry = CachedResponse | CachedPart | CachedIds;

function bytesOf(cached: Entry, key: string | number): number {
  const ofKey = textBytes('variant' in cached ? cached.variant : String(key));
  const ofData = 'ids' in cached ? idBytes * (cached.ids.length + cached.ends.length) : textBytes(cached.data);
  const ofDecisions = 'decisions' in cached ? cached.decisions.reduce((sum, { bytes }) => sum + bytes, 0) : 0;
  return bytesOfEach + ofKey + ofData + ofDecisions + 8 * cached.dependencies.length;
}

/** The memory of an answer without its texts and dependencies. */
const bytesOfEach = 400;
const idBytes = 8;
/** The memory of a usual part. */
const usualBytes = 1_000;
/** The largest answer, as a share of all. A larger one would displace too many others. */
const largestShare = 1 / 64;

/**
 * The responses to requests that came at least twice. A response is sent again, without executing the query, until an entry of the log
 * touches one of its dependencies (`server/graph/dependencies.ts`). So it is the same as if the query were executed now.
 */
export class ResponseCache {
  readonly benefitOf = oncePer((_operation: CompiledOperation) => new CacheBenefit(responsesPerHit));
  /** The cached responses and parts. Null if there is no memory for any. */
  readonly #entries: LRUCache<string | number, Entry> | null;
  readonly #seen = new SeenRequests();
  /** The memory that it may take now. */
  #bytesAllowed: number;
  #hits = 0;
  #outdated = 0;
  #crowdedOut = 0;

  constructor(bytesMax: number) {
    const maxSize = Math.floor(bytesMax);
    this.#bytesAllowed = maxSize;
    this.#entries =
      maxSize < bytesOfEach
        ? null
        : new LRUCache({
            maxSize,
            maxEntrySize: Math.ceil(maxSize * largestShare),
            sizeCalculation: bytesOf,
            disposeAfter: (_answer, _key, reason) => void (this.#crowdedOut += Number(reason === 'evict')),
          });
  }

  get isOff(): boolean {
    return this.#entries === null;
  }

  stats(): ResponseCacheStats {
    const { size: answers = 0, calculatedSize: bytes = 0 } = this.#entries ?? {};
    return { answers, bytes, hits: this.#hits, outdated: this.#outdated, crowdedOut: this.#crowdedOut };
  }

  /** It never grows beyond its first size. */
  resize(bytes: number): void {
    this.#bytesAllowed = Math.min(bytes, this.#entries?.maxSize ?? 0);
    this.#seen.resize(this.#bytesAllowed / usualBytes);
    this.#makeSpace();
  }

  #makeSpace(): void {
    while (this.#entries?.size && this.#entries.calculatedSize > this.#bytesAllowed) this.#entries.pop();
  }

  /** Whether the request has come before, so that its response is worth caching. */
  isRequestedAgain(cacheKey: ResponseCacheKey): boolean {
    return this.#seen.ask(hashOfText(cacheKey)) || this.#entries?.has(cacheKey) === true;
  }

  /** Whether a response that is not cached is worth recording. */
  wants(cacheKey: ResponseCacheKey, operation: CompiledOperation): boolean {
    return this.isRequestedAgain(cacheKey) && this.benefitOf(operation).admits();
  }

  /** Caches a response if all clients with its key may reuse it. `hasParts`: it was made of cached parts. */
  offer(cacheKey: ResponseCacheKey, answer: NewResponse, { actor }: CacheScope, hasParts: boolean): void {
    const { by } = answer.reuse;
    if (by === 'nobody' || (by === 'caller' && !actor?.cacheScope)) return;
    // An answer of cached parts is made quickly, and takes the memory of many of them. So it must be asked for more often once memory is scarce.
    const isCrowded = 2 * (this.#entries?.calculatedSize ?? 0) > this.#bytesAllowed;
    if (!hasParts || !isCrowded || this.isRequestedAgain(`${cacheKey} of parts`)) this.set(cacheKey, answer);
  }

  set(cacheKey: ResponseCacheKey, answer: NewResponse): void {
    const { data: text } = answer;
    const data = Buffer.byteLength(text) === text.length ? text : Buffer.from(text).toString('latin1');
    this.#entries?.set(cacheKey, { ...answer, data, dependencies: [...answer.dependencies] });
    this.#makeSpace();
  }

  clear(): void {
    this.#entries?.clear();
  }

  isPartRequestedAgain(key: PartKey): boolean {
    return this.#entries !== null && this.#seen.ask(hashOfPart(key));
  }

  setPart(part: CachedPart | CachedIds): void {
    this.#entries?.set(hashOfPart(part), part);
    this.#makeSpace();
  }

  /** An answer that may still be true. */
  find(cacheKey: ResponseCacheKey): CachedResponse | undefined {
    const cached = this.#entries?.get(cacheKey);
    return cached === undefined || 'variant' in cached || hasExpired(cached) ? undefined : cached;
  }

  /** A part that is true in the present run of the session. */
  findPart(key: PartKey, session: ReadSession): CachedPart | CachedIds | null {
    const slot = hashOfPart(key);
    const part = this.#entries?.get(slot);
    if (part === undefined || !('variant' in part) || hasExpired(part)) return null;
    if (part.id !== key.id || part.selection !== key.selection || part.variant !== key.variant) return null;
    const index = session.index();
    return index >= part.madeAt && (index <= part.trueSince || this.#isUntouched(slot, part, session)) ? part : null;
  }

  /**
   * Whether the answer may be given again, which counts as a hit: begins a run of the session, and compares the answer with the log up to
   * the index of this run. `session` null: the operation needs none.
   */
  isTrueAt(cacheKey: ResponseCacheKey, answer: CachedResponse, session: ReadSession | null): boolean {
    if (session !== null) {
      session.beginRun();
      if (!this.#isUntouched(cacheKey, answer, session)) {
        answer.benefit.onWasted();
        return false;
      }
    }
    answer.benefit.onHit();
    this.countHit();
    return true;
  }

  /** Counts a query that was answered without being executed. */
  countHit(): void {
    this.#hits += 1;
  }

  #isUntouched(key: string | number, cached: Cached, session: ReadSession): boolean {
    const [index, since] = [session.index(), cached.trueSince];
    if (since === index) return true;
    if (since > index || session.isTouched(cached.dependencies, since)) {
      this.#entries?.delete(key);
      this.#outdated += 1;
      return false;
    }
    cached.trueSince = index;
    return true;
  }
}

/** The number of responses whose caching one hit pays for. */
const responsesPerHit = 8;
/** Once this many responses of an operation have expired beyond what its hits paid for, only a sample is cached. */
const wastedMax = 64;
/** That sample is one response in 16. It shows when caching pays again. */
const sampleEvery = 16;

/**
 * Whether it pays to cache the responses of one operation. It does not for a busy page under rules: each person has their own response, which
 * is outdated before they ask again.
 */
export class CacheBenefit {
  readonly #paidPerHit: number;
  #wasted = 0;
  #skipped = 0;

  constructor(paidPerHit: number) {
    this.#paidPerHit = paidPerHit;
  }

  onHit(): void {
    this.#wasted = Math.max(0, this.#wasted - this.#paidPerHit);
  }

  onWasted(): void {
    this.#wasted = Math.min(2 * wastedMax, this.#wasted + 1);
  }

  /** Call it once for each response that could be cached. */
  admits(): boolean {
    return this.#wasted < wastedMax || ++this.#skipped % sampleEvery === 0;
  }
}
