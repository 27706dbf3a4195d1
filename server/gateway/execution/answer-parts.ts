import { randomUUID } from 'node:crypto';
import type { ReadSession } from '#server/cluster/node-service.ts';
import type { Entity } from '#server/graph/entity.ts';
import { dependencyOnKey } from '#server/graph/dependencies.ts';
import { isPromise } from '../context/maybe-promise.ts';
import type { OperationContext } from '../context/operation-context.ts';
import type { Reader } from '../context/reader.ts';
import type { ResponseCache } from './response-cache.ts';
import { AnswerRun, type CachedParts, type ProgramRun } from './program-run.ts';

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

export function textOf(data: object | null): string {
  return data instanceof JsonText ? data.text : JSON.stringify(data);
}

type Data = Readonly<Record<string, unknown>>;

/** Stands in the data of an answer where a part belongs. No client learns of it, so no text of the graph can hold it. */
const mark = randomUUID();
const quotedMark = `"${mark}`;

interface AnswerPartsOptions {
  readonly responseCache: ResponseCache;
  readonly reader: Reader;
  readonly session: ReadSession;
  readonly context: OperationContext;
  /** Names all clients that see the same graph. */
  readonly cacheScope: string;
}

/**
 * The parts of one answer that are equal in other answers: an entity of a list, with lists of its own, as one selection set shows it. A person
 * is in the lists of many friends, so the JSON of such a part is cached once for all of them. In the data, a mark stands for it.
 */
export class AnswerParts implements CachedParts {
  readonly #options: AnswerPartsOptions;
  readonly #texts: string[] = [];
  /** A part within a part belongs to its text, and is not cached by itself. */
  #isWithin = false;

  constructor(options: AnswerPartsOptions) {
    this.#options = options;
  }

  complete(selection: number, { id }: Entity, run: ProgramRun, complete: () => unknown): unknown {
    const { responseCache, cacheScope, context, reader, session } = this.#options;
    const key = `${selection}${cacheScope} ${id}`;
    // Also within another part: the search for missing values skips every cached part, so the answer must not need what is in one.
    const cached = responseCache.findPart(key, session);
    const isAnswer = run instanceof AnswerRun;
    if (cached !== null) {
      reader.noteRead(cached.dependencies);
      return isAnswer ? this.#mark(cached.data, run) : null;
    }
    if (!isAnswer || this.#isWithin || !responseCache.isRequestedAgain(key)) return complete();
    const unfinished = run.unfinished.length;
    let isAuthorized = true;
    this.#isWithin = true;
    try {
      const { value, dependencies } = reader.readPart(() => {
        // The entity was read before the part began, and rules have then decided which of its properties the part shows.
        if (!context.seesAll && isPromise(context.reader.entity(id))) isAuthorized = false;
        return complete();
      });
      // Errors, and fields that are completed later, have their paths in the whole answer. So does the mark of a field that is cut, which
      // is set once for all parts.
      const isWhole = run.unfinished.length === unfinished && context.partial.length === 0;
      if (dependencies === null || value === null || !isWhole || !isAuthorized) return value;
      // V8 keeps a text in the pieces that it was made of, which would have to be joined for each answer.
      const data = Buffer.from(this.textOf(value)).toString();
      const own = dependencyOnKey({ kind: 'entity', id });
      responseCache.setPart(key, { data, dependencies: [own, ...dependencies], trueSince: session.index() });
      return this.#mark(data, run);
    } finally {
      this.#isWithin = false;
    }
  }

  /** Whether the answer holds cached parts, so that it can be made again quickly. */
  get isUsed(): boolean {
    return this.#texts.length > 0;
  }

  /** The data as JSON, with the parts instead of their marks. */
  textOf(data: unknown): string {
    const text = JSON.stringify(data);
    if (this.#texts.length === 0) return text;
    const [head = '', ...pieces] = text.split(quotedMark);
    let whole = head;
    for (const piece of pieces) {
      const end = piece.indexOf('"');
      whole += `${this.#texts[Number(piece.slice(0, end))]}${piece.slice(end + 1)}`;
    }
    return whole;
  }

  /** The data without marks. */
  plain(data: Data): Data {
    return this.#texts.length === 0 ? data : new JsonText(this.textOf(data)).toJSON();
  }

  #mark(text: string, run: ProgramRun): string {
    run.bytes += text.length;
    return `${mark}${this.#texts.push(text) - 1}`;
  }
}
