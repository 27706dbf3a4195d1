import { randomBytes } from 'node:crypto';
import type { ReadSession } from '#server/cluster/node-service.ts';
import type { Entity } from '#server/graph/entity.ts';
import { dependencyOnKey } from '#server/graph/dependencies.ts';
import { andThen, isPromise, orElse, type MaybePromise } from '../context/maybe-promise.ts';
import type { OperationContext } from '../context/operation-context.ts';
import { missed, type Reader } from '../context/reader.ts';
import { unreadableOf } from '../rules/visible-entities.ts';
import { RecordingGraph, type Decision } from '../rules/recording-graph.ts';
import type { CachedPart, PartKey, ResponseCache } from './response-cache.ts';
import { AnswerRun, type CachedParts, type Complete, type ProgramRun } from './program-run.ts';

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

/** A part is replaced when so many clients in a row could not use it. So the cache has the one that most people see. */
const disagreementsMax = 3;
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
  /** The parts for whose decisions a run has waited, by selection and entity. Null as a part: the client does not agree. */
  #awaited: Map<string, CachedPart | null> | null = null;

  constructor(options: AnswerPartsOptions) {
    this.#options = options;
  }

  complete(selection: number, entity: Entity, run: ProgramRun, complete: Complete): unknown {
    const { responseCache, context, reader, session } = this.#options;
    if (!context.hasPresentRules) return complete(entity, run);
    const key = { selection, id: entity.id, unreadable: context.seesAll ? null : unreadableOf(entity) };
    const awaited = this.#awaited?.get(this.#nameInRun(key));
    if (awaited !== undefined) {
      // A part around this one would not record that the entity is visible.
      reader.dropPart();
      return awaited === null ? complete(entity, run) : this.#use(awaited, run);
    }
    // Also within another part: the search for missing values skips every cached part, so the answer must not need what is in one.
    const cached = responseCache.findPart(key, session);
    const agrees = cached !== null && this.#agreesWith(entity, cached.decisions);
    if (cached !== null && agrees === true) return this.#use(cached, run);
    if (!(run instanceof AnswerRun)) return complete(entity, run);
    if (isPromise(agrees)) return run.wait(this.#whenDecided(key, cached, agrees).then(() => entity));
    // A part within a part belongs to its text, and is not cached by itself.
    if (reader.isInPart) return complete(entity, run);
    const isWanted =
      cached === null ? responseCache.isPartRequestedAgain(key) : ++cached.disagreements >= disagreementsMax;
    return isWanted && this.#agreesWith(entity, noDecisions) === true
      ? this.#make(key, run, () => complete(entity, run))
      : complete(entity, run);
  }

  /** Null: the client sees everything. */
  get #graph(): RecordingGraph | null {
    const { reader } = this.#options.context;
    return reader instanceof RecordingGraph ? reader : null;
  }

  /** Whether the client may read the entity of a part, and the other decisions have the same outcome for it. */
  #agreesWith({ id, type }: Entity, decisions: readonly Decision[]): MaybePromise<boolean> {
    const graph = this.#graph;
    if (graph === null) return decisions.length === 0;
    const { reader } = this.#options;
    const before = reader.lookups;
    // The field that needs a failed decision reports its error.
    const agrees = orElse(
      () => andThen(graph.isVisible(id, type), (isVisible) => isVisible && graph.agreesWith(decisions)),
      disagree,
    );
    // The look-ups are repeated when the part is completed.
    if (agrees !== true) reader.charge(before - reader.lookups);
    return agrees;
  }

  async #whenDecided(key: PartKey, part: CachedPart | null, agrees: Promise<boolean>): Promise<void> {
    const name = this.#nameInRun(key);
    (this.#awaited ??= new Map()).set(name, (await agrees) ? part : null);
  }

  #nameInRun({ selection, id, unreadable }: PartKey): string {
    return `${this.#options.reader.run} ${selection} ${id} ${unreadable}`;
  }

  #use(part: CachedPart, run: ProgramRun): string | null {
    part.disagreements = 0;
    this.#options.reader.noteRead(part.dependencies);
    this.#graph?.adopt(part.decisions);
    return run instanceof AnswerRun ? this.#mark(part.data, run) : null;
  }

  #make({ selection, id, unreadable }: PartKey, run: ProgramRun, complete: () => unknown): unknown {
    const { responseCache, context, reader, session } = this.#options;
    const unfinished = run.unfinished.length;
    const decisions = this.#graph?.beginPart(id) ?? noDecisions;
    const { value, dependencies } = reader.readPart(complete);
    // Errors, and fields that are completed later, have their paths in the whole answer. So does the mark of a field that is cut, which
    // is set once for all parts.
    const isWhole = run.unfinished.length === unfinished && context.partial.length === 0;
    if (dependencies === null || value === null || !isWhole) return value;
    // V8 keeps a text in the pieces that it was made of, which would have to be joined for each answer.
    const data = Buffer.from(this.textOf(value)).toString();
    responseCache.setPart({
      selection,
      id,
      unreadable,
      data,
      // The entity was read before the part began. Copies have no spare capacity.
      dependencies: [dependencyOnKey({ kind: 'entity', id })].concat([...dependencies]),
      decisions: decisions.length === 0 ? noDecisions : decisions.slice(),
      madeAt: session.index(),
      trueSince: session.index(),
      disagreements: 0,
    });
    return this.#mark(data, run);
  }

  /** Whether the answer holds cached parts, so that it can be made again quickly. */
  get isUsed(): boolean {
    return this.#texts.length > 0;
  }

  /** The data as JSON, with the parts instead of their marks. */
  textOf(data: unknown): string {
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
    run.bytes += text.length;
    const position = this.#texts.push(text) - 1;
    return firstMarks[position] ?? `${mark}${position}`;
  }
}

function disagree(error: unknown): false {
  if (error === missed) throw error;
  return false;
}
