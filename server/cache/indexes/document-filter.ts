/**
 * Decides conditions for the thousands of documents that a search reads, with few look-ups. It splits them into parts. A part that names
 * entities, such as "I follow the author", is followed backwards from these. Any other part is decided once for all clients.
 */
import { bound } from '#server/graph/bound.ts';
import { dependenciesOfQuery } from '#server/graph/dependencies.ts';
import type { EntityId, EntityType } from '#server/graph/identifiers.ts';
import type { Condition, Conditions } from '#server/graph/query/indexed-query.ts';
import { hasReverseLookup } from '#server/graph/query/reverse-lookup.ts';
import { namesIds } from '#server/graph/rules/logic.ts';
import type { Document } from './document-set.ts';
import type { IndexRead } from './index-read.ts';
import type { InvertedIndex } from './inverted-index.ts';
import { outcomes } from './known-outcomes.ts';
import { startsOf } from './planner.ts';
import { restOf } from './starts.ts';

/** The result means nothing if the read has missed a value. */
export type DocumentTest = (document: Document) => boolean;

/** Turns conditions on the entity at the end of some single associations into conditions on the document. */
type Path = (where: Conditions) => Conditions;

/** The edges that one search follows backwards. Beyond them, documents are checked one by one. */
const edgesMax = bound(4_000, { small: 12 });
const edgesPerDocumentMax = 4;
/** For the arrays of outcomes. */
const slotsPerStep = 256;

export class DocumentFilter {
  readonly #read: IndexRead;
  readonly #words: InvertedIndex;
  readonly #type: EntityType;
  #edgesLeft: number;

  constructor(read: IndexRead, words: InvertedIndex, type: EntityType) {
    this.#read = read;
    this.#words = words;
    this.#type = type;
    this.#edgesLeft = Math.min(edgesMax, edgesPerDocumentMax * words.slots);
    read.charge(words.slots / slotsPerStep);
  }

  testOf(where: Conditions, path: Path = (same) => same): DocumentTest {
    const shared = where.filter((each) => !namesIds(each));
    const tests = where.filter(namesIds).map((each) => this.#testOfNaming(each, path));
    if (shared.length > 0 || tests.length === 0) tests.unshift(this.#shared(path(shared)));
    return tests.reduce((one, other) => (document) => one(document) && other(document));
  }

  #testOfNaming(condition: Condition, path: Path): DocumentTest {
    if (condition.kind === 'any') {
      const sharedFirst = condition.of.toSorted((one, other) => +one.some(namesIds) - +other.some(namesIds));
      const tests = sharedFirst.map((where) => this.testOf(where, path));
      return tests.reduce((one, other) => (document) => one(document) || other(document));
    }
    if (condition.kind === 'not') {
      const [hasEnd, test] = [this.testOf([], path), this.testOf(condition.where, path)];
      return (document) => hasEnd(document) && !test(document);
    }
    if (condition.kind === 'associated' && condition.newest === 1)
      return this.testOf(condition.where, (where) => path([{ ...condition, where }]));
    const where = path([condition]);
    let bySlot: Uint8Array | undefined;
    return (document) => this.#decide(document, where, (bySlot ??= this.#backwards(where)));
  }

  #shared(where: Conditions): DocumentTest {
    if (where.length === 0) return () => true;
    const { graph, ofValues } = this.#read;
    const query = { kind: 'count-indexed', type: this.#type, within: null, where } as const;
    const dependencies = dependenciesOfQuery(query, graph.declarations) ?? [];
    ofValues.push(...dependencies);
    const [key, version, kept] = [JSON.stringify(where), graph.versionOf(dependencies), this.#words.outcomes];
    const bySlot = kept.get(key, () => version) ?? new Uint8Array(this.#words.slots);
    kept.set(key, version, bySlot);
    return (document) => this.#decide(document, where, bySlot);
  }

  #decide(document: Document, where: Conditions, bySlot: Uint8Array): boolean {
    const known = bySlot[document] ?? outcomes.unknown;
    if (known !== outcomes.unknown) return known === outcomes.met;
    const isMet = this.#read.meets(this.#words.idOf(document), where);
    if (isMet !== undefined) bySlot[document] = isMet ? outcomes.met : outcomes.unmet;
    return isMet !== false;
  }

  /** The outcomes of all documents, or of none. */
  #backwards(where: Conditions): Uint8Array {
    const [bySlot, ids] = [new Uint8Array(this.#words.slots), this.#allMeeting(where)];
    if (ids === null) return bySlot;
    bySlot.fill(outcomes.unmet);
    for (const id of ids) {
      const document = this.#words.document(id);
      if (document !== undefined) bySlot[document] = outcomes.met;
    }
    return bySlot;
  }

  /** The entities that meet the conditions. Null if they cannot be found from the named entities, or are too many. */
  #allMeeting(where: Conditions): readonly EntityId[] | null {
    const starts = startsOf(this.#read, this.#edgesLeft);
    const start = starts.of(this.#type, where, hasReverseLookup);
    const size = start === null ? Infinity : starts.sizeOf(start);
    if (start === null || size > this.#edgesLeft) return null;
    this.#edgesLeft -= size;
    return starts.meeting(start, restOf(where, start));
  }
}
