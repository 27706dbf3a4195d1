import { randomBytes } from 'node:crypto';
import type { ReadSession } from '#server/cluster/node-service.ts';
import type { Entity } from '#server/graph/entity.ts';
import { isPromise } from '../context/maybe-promise.ts';
import type { OperationContext } from '../operation/operation-context.ts';
import type { Reader } from '../context/reader.ts';
import { unreadableOf } from '../rules/visible-entities.ts';
import type { Decision } from '../rules/decisions.ts';
import { RecordingGraph } from '../rules/recording-graph.ts';
import { CacheBenefit, wholeAnswer, type CachedPart, type PartKey, type ResponseCache } from './response-cache.ts';
import type { CachedParts, Complete, ProgramRun } from './program-run.ts';
import { oncePer } from '#server/graph/once-per.ts';

/** Data that is sent as JSON, and was written as such. */
export class JsonText {
  // It stands in for the data of a result.
  readonly [field: string]: unknown;
  readonly text: string;

  constructor(text: string) {
    this.text = text;
  }

  toJSON(): Data {
    return JSON.parse(this.text) as Data;
  }
}

export function dataJson(data: object | null): string {
  return data instanceof JsonText ? data.text : JSON.stringify(data);
}

type Data = Readonly<Record<string, unknown>>;

/** Stands in the data of an answer where a part belongs. No client learns of it, so no text of the graph can hold it. */
const mark = randomBytes(12).toString('base64url');
const quotedMark = `"${mark}`;
/** The marks of the first parts of each answer. `JSON.stringify` is slower with texts that were just joined. */
const firstMarks = Array.from({ length: 256 }, (_, position) => [mark, position].join(''));

/** A part is replaced when this many clients in a row could not use it. So the cache has the one that most people see. */
const disagreementsMax = 3;
/** A selection whose parts can never be shared soon stops being recorded. */
const benefitOf = oncePer((_selection: Complete) => new CacheBenefit(Infinity));
const noDecisions: readonly Decision[] = [];

interface AnswerPartsOptions {
  readonly responseCache: ResponseCache;
  readonly reader: Reader;
  readonly session: ReadSession;
  readonly context: OperationContext;
}

/**
 * The parts of one answer that are equal in other answers: an entity of a list, with lists of its own, as one selection set shows it. A person
 * is in the lists of many friends, so the JSON of such a part is cached once for all of them. In the data, a mark stands for it.
 *
 * Clients share a part if the rules decide alike for them within it (`RecordingGraph`).
 */
export class AnswerParts implements CachedParts {
  readonly #options: AnswerPartsOptions;
  readonly #texts: string[] = [];
  /** Whether the part of an entity is being made. */
  #isInEntity = false;
  #isUsed = false;
  #hasUnfinished = false;

  constructor(options: AnswerPartsOptions) {
    this.#options = options;
  }

  complete(selection: number, entity: Entity, run: ProgramRun, complete: Complete): unknown {
    const { context } = this.#options;
    if (!context.hasPresentRules || !benefitOf(complete).admits()) return complete(entity, run);
    const variant = context.seesAll && !context.hidesUndeclared ? null : unreadableOf(entity);
    const key = { selection, id: entity.id, variant };
    const cached = this.find(key);
    const agrees = cached !== null && this.agreesWith(cached.decisions, entity);
    if (cached !== null && agrees === true) return this.#mark(this.use(cached), run);
    if (agrees === undefined) return complete(entity, run);
    // An entity within the part of another one belongs to its text, and is not cached by itself.
    return !this.#isInEntity && this.isWanted(key, cached) && this.agreesWith(noDecisions, entity) === true
      ? this.#makeOfEntity(entity, key, run, complete)
      : complete(entity, run);
  }

  /** Whether rules hide something from the client. */
  get isUnderRules(): boolean {
    return this.#graph !== null;
  }

  get #graph(): RecordingGraph | null {
    const { reader } = this.#options.context;
    return reader instanceof RecordingGraph ? reader : null;
  }

  /** A part that is true in this run, for those who agree with its decisions. */
  find(key: PartKey): CachedPart | null {
    const part = this.#options.responseCache.findPart(key, this.#options.session);
    return part !== null && 'data' in part ? part : null;
  }

  /** Whether the decisions have the same outcome for the client, and it may read the entity of the part. Undefined: that is not known at once. */
  agreesWith(decisions: readonly Decision[], entity?: Entity): boolean | undefined {
    const graph = this.#graph;
    if (graph === null) return decisions.length === 0;
    const { reader } = this.#options;
    const before = reader.lookups;
    let agrees: boolean | undefined = false;
    try {
      const isVisible = entity === undefined || graph.isVisible(entity.id, entity.type);
      agrees = isPromise(isVisible) ? undefined : isVisible && graph.agreesWith(decisions);
    } catch {
      // The field that needs the decision reports its error.
    }
    // The look-ups are repeated when the part is completed.
    if (agrees !== true) reader.charge(before - reader.lookups);
    return agrees;
  }

  /** Returns its JSON. The client must agree with its decisions. */
  use(part: CachedPart): string {
    if (part.id === wholeAnswer) this.#options.responseCache.countHit();
    part.disagreements = 0;
    this.#isUsed = true;
    this.#options.reader.noteRead(part.dependencies);
    this.#options.context.outdateAt(part.outdatedAtMs);
    this.#graph?.adopt(part.decisions);
    return part.data;
  }

  /** Counts a miss, and returns whether the part should be cached. `other`: the cached one, with which the client does not agree. */
  isWanted(key: PartKey, other: CachedPart | null): boolean {
    if (other === null) return this.#options.responseCache.isPartRequestedAgain(key);
    return ++other.disagreements >= disagreementsMax;
  }

  #makeOfEntity(entity: Entity, key: PartKey, run: ProgramRun, complete: Complete): unknown {
    const unfinished = run.unfinished.length;
    const read = (): unknown => {
      // The entity was read before the part began.
      this.#options.reader.noteKey({ kind: 'entity', id: entity.id });
      this.#graph?.noteVisible(entity.id, entity.type);
      return complete(entity, run);
    };
    this.#isInEntity = true;
    try {
      // Errors, and fields that are completed later, have their paths in the whole answer.
      const { value, text } = this.make(key, read, (made) => (run.unfinished.length === unfinished ? made : null));
      if (text !== null) benefitOf(complete).onHit();
      else if (run.unfinished.length === unfinished) benefitOf(complete).onWasted();
      return text === null ? value : this.#mark(text, run);
    } finally {
      this.#isInEntity = false;
    }
  }

  /** Reads a part and caches it. `dataOf` returns null if the value is not complete. Null as the text: it was not cached. */
  make<Value>(
    { selection, id, variant }: PartKey,
    read: () => Value,
    dataOf: (value: Value) => unknown,
  ): { readonly value: Value; readonly text: string | null } {
    const { responseCache, context, reader, session } = this.#options;
    const recorded = this.#graph?.readPart(read, id === wholeAnswer);
    const { value, dependencies } = recorded ?? reader.readPart(read);
    const decisions = recorded?.decisions ?? noDecisions;
    const data = dataOf(value);
    this.#hasUnfinished ||= data === null;
    const isCacheable = context.hasPresentRules && !session.hasLeftIndex();
    if (dependencies === null || data === null || !isCacheable) return { value, text: null };
    // V8 keeps a text in the pieces that it was made of, which would have to be joined for each answer.
    const text = Buffer.from(this.textOf(data)).toString();
    responseCache.setPart({
      selection,
      id,
      variant,
      data: text,
      // Copies have no spare capacity.
      dependencies: [...dependencies],
      decisions: decisions.length === 0 ? noDecisions : decisions.slice(),
      outdatedAtMs: context.outdatedAtMs,
      madeAt: session.index(),
      trueSince: session.index(),
      disagreements: 0,
    });
    this.#isUsed = true;
    return { value, text };
  }

  /** Whether the answer holds cached parts, so that it can be made again quickly. */
  get isUsed(): boolean {
    return this.#isUsed;
  }

  /** Whether a part was wanted, but not complete at once. */
  get hasUnfinished(): boolean {
    return this.#hasUnfinished;
  }

  /** The data as JSON, with the parts instead of their marks. */
  textOf(data: unknown): string {
    if (data instanceof JsonText) return data.text;
    const text = JSON.stringify(data);
    if (this.#texts.length === 0) return text;
    let [whole, copied] = ['', 0];
    for (let start; (start = text.indexOf(quotedMark, copied)) >= 0;) {
      const end = text.indexOf('"', start + quotedMark.length);
      whole += `${text.slice(copied, start)}${this.#texts[Number(text.slice(start + quotedMark.length, end))]}`;
      copied = end + 1;
    }
    return whole + text.slice(copied);
  }

  /** The data without marks. */
  plain(data: Data): Data {
    return this.#texts.length === 0 ? data : new JsonText(this.textOf(data)).toJSON();
  }

  #mark(text: string, run: ProgramRun): string {
    run.addBytes(text.length);
    const position = this.#texts.push(text) - 1;
    return firstMarks[position] ?? `${mark}${position}`;
  }
}
