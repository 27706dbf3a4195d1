import { hash } from 'node:crypto';
import { OperationTypeNode } from 'graphql';
import { LRUCache } from 'lru-cache';
import type { Consistency, ReadSession } from '#server/cluster/node-service.ts';
import type { ClientRole } from '#server/config/config.ts';
import type { LogIndex } from '#server/graph/identifiers.ts';
import { hashOfText } from '#server/graph/mix.ts';
import type { Dependency } from '#server/graph/dependencies.ts';
import type { KeptAnswerFigures } from '#server/observability/metrics.ts';
import { type CompiledOperation } from '../documents/compiled-document.ts';
import { SeenRequests } from '../documents/seen-requests.ts';
import type { Actor } from '../rules/actors.ts';

/** Answers to longer questions are not kept: making the key takes time even if there is no kept answer. */
const questionBytesMax = 16_384;

/** What a question was made from: the body of a POST request, the parameters of a URL, or an operation that was already parsed. */
const forms = { body: 'b', url: 'u', operation: 'o' } as const;

/**
 * The key of a kept answer: a digest of the request, and everything about the client that the answer may depend on. Equal questions have the
 * same answer at the same log index. A digest takes less memory than the request, and is found faster.
 */
export type Question = string;

/** Everything about a client that an answer may depend on: its role, and its subject if the rules of the schema hide something. */
export interface Audience {
  readonly role: ClientRole;
  readonly actor?: Actor | undefined;
}

/** `sent`: the body or the URL, as the client sent it. Null: it is too long. */
export function questionOf(
  form: keyof typeof forms,
  sent: Buffer | string,
  { role, actor }: Audience,
): Question | null {
  if (sent.length > questionBytesMax) return null;
  return `${forms[form]}${role}${actor?.audience ?? ''}\n${hash('sha256', sent, 'binary')}`;
}

/**
 * Decides which answers may be kept and given again. Null: not that of this request. What an answer was read from is decided by
 * `OperationContext`, and whether it is still true by `KeptAnswers`.
 */
export function questionFor(
  request: Audience & {
    readonly operation: CompiledOperation;
    readonly variableValues?: Readonly<Record<string, unknown>> | null | undefined;
    readonly question?: Question | null | undefined;
    readonly settled?: unknown;
  },
): Question | null {
  const { document, definition, type } = request.operation;
  // The parts of an answer (`@defer`) share what was settled, such as random numbers.
  if (type !== OperationTypeNode.QUERY || request.settled !== undefined) return null;
  // The bytes of a request do not say whether its client takes an answer in parts.
  if (request.question !== undefined && !document.mayDefer) return request.question;
  if (document.text.length > questionBytesMax) return null;
  const parts = [document.text, definition.name?.value ?? null, request.variableValues ?? null];
  return questionOf('operation', JSON.stringify(parts), request);
}

/** An answer, or a part of answers. */
interface KeptText {
  /** JSON. */
  readonly data: string;
  /** The dependencies that it was read from. An Array takes less memory here than an Int32Array or a Set. */
  readonly dependencies: readonly Dependency[];
  /** It is true from this index on, until an entry touches one of its dependencies. */
  trueSince: LogIndex;
}

/** In its data, each character stands for one byte of the UTF-8 text, so it can be sent without encoding it again. */
interface KeptAnswer extends KeptText {
  /** False: the query reads only the schema (introspection), so it needs no read session. */
  readonly readsGraph: boolean;
  readonly consistency: Consistency;
  /** The estimated cost of the operation, which answers report. */
  readonly cost: number;
  /** Whether rules bind its clients. That follows from their role, which is a part of the question. */
  readonly isBound: boolean;
}

/** The memory of an answer without its texts and dependencies. */
const bytesOfEach = 300;
/** The largest answer, as a share of all. A larger one would displace too many others. */
const largestShare = 1 / 64;

/**
 * The answers to questions that were asked at least twice. An answer is given again, without executing the query, until an entry of the log
 * touches one of its dependencies (`server/graph/dependencies.ts`). So it is the same as if the query were executed now.
 */
export class KeptAnswers {
  /** Null: there is no memory for any. */
  readonly #answers: LRUCache<string, KeptText> | null;
  readonly #seen = new SeenRequests();
  #hits = 0;
  #outdated = 0;
  #crowdedOut = 0;

  constructor(bytesMax: number) {
    const maxSize = Math.floor(bytesMax);
    this.#answers =
      maxSize < bytesOfEach
        ? null
        : new LRUCache({
            maxSize,
            maxEntrySize: Math.ceil(maxSize * largestShare),
            sizeCalculation: ({ data, dependencies }, key) =>
              bytesOfEach + key.length + data.length + 8 * dependencies.length,
            disposeAfter: (_answer, _key, reason) => void (this.#crowdedOut += Number(reason === 'evict')),
          });
  }

  figures(): KeptAnswerFigures {
    const { size: answers = 0, calculatedSize: bytes = 0 } = this.#answers ?? {};
    return { answers, bytes, hits: this.#hits, outdated: this.#outdated, crowdedOut: this.#crowdedOut };
  }

  /** Whether the question was asked before, so that its answer is worth keeping. */
  isAskedAgain(question: Question): boolean {
    return this.#seen.ask(hashOfText(question)) || this.#answers?.has(question) === true;
  }

  /** Whether more than half of the memory is taken. */
  get isCrowded(): boolean {
    return this.#answers === null || 2 * this.#answers.calculatedSize > this.#answers.maxSize;
  }

  keep(
    question: Question,
    answer: Omit<KeptAnswer, 'dependencies'> & { readonly dependencies: ReadonlySet<Dependency> },
  ): void {
    const { data: text } = answer;
    const data = Buffer.byteLength(text) === text.length ? text : Buffer.from(text).toString('latin1');
    this.#answers?.set(question, { ...answer, data, dependencies: [...answer.dependencies] });
  }

  keepPart(key: string, part: KeptText): void {
    this.#answers?.set(key, part);
  }

  /** An answer that may still be true. */
  find(question: Question): KeptAnswer | undefined {
    return this.#answers?.get(question) as KeptAnswer | undefined;
  }

  /** A part that is true in the present run of the session. */
  findPart(key: string, session: ReadSession): KeptText | null {
    const part = this.#answers?.get(key);
    return part !== undefined && this.#isUntouched(key, part, session) ? part : null;
  }

  /**
   * Whether the answer may be given again, which counts as a hit: begins a run of the session, and compares the answer with the log up to
   * the index of this run. `session` null: the operation needs none.
   */
  isTrueAt(question: Question, answer: KeptAnswer, session: ReadSession | null): boolean {
    if (session !== null) {
      session.beginRun();
      if (!this.#isUntouched(question, answer, session)) return false;
    }
    this.#hits += 1;
    return true;
  }

  #isUntouched(key: string, kept: KeptText, session: ReadSession): boolean {
    const [index, since] = [session.index(), kept.trueSince];
    if (since === index) return true;
    if (since > index || session.isTouched(kept.dependencies, since)) {
      this.#answers?.delete(key);
      this.#outdated += 1;
      return false;
    }
    kept.trueSince = index;
    return true;
  }
}
