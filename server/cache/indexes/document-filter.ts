/**
 * Decides conditions for the thousands of documents that a search reads, with few look-ups. It splits them into parts. A part that names
 * entities, such as "I follow the author", is followed backwards from these. Any other part is decided once for all clients.
 */
import { bound } from '#server/graph/bound.ts';
import { dependenciesOfQuery } from '#server/graph/dependencies.ts';
import type { EntityId, EntityType } from '#server/graph/identifiers.ts';
import { isAboutEdge } from '#server/graph/query/indexed-query.ts';
import type { AssociatedCondition, Condition, Conditions } from '#server/graph/query/indexed-query.ts';
import type { IndexRead } from './index-read.ts';
import type { Document, InvertedIndex } from './inverted-index.ts';
import { isSingle } from './list-query.ts';
import { verdicts } from './shared-verdicts.ts';
import { namesIds } from '#server/graph/rules/logic.ts';

/** The result means nothing if the read has missed a value. */
export type DocumentTest = (document: Document) => boolean;

/** Turns conditions on the entity at the end of some single associations into conditions on the document. */
type Path = (where: Conditions) => Conditions;

/** The edges that one search follows backwards. Beyond them, documents are checked one by one. */
const edgesMax = bound(4_000, { small: 12 });
const edgesPerDocumentMax = 4;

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
    const [version, { slots }] = [graph.versionOf(dependencies), this.#words];
    const bySlot =
      version === null ? new Uint8Array(slots) : this.#words.verdicts.of(JSON.stringify(where), version, slots);
    return (document) => this.#decide(document, where, bySlot);
  }

  #decide({ id, slot }: Document, where: Conditions, bySlot: Uint8Array): boolean {
    const known = bySlot[slot] ?? verdicts.unknown;
    if (known !== verdicts.unknown) return known === verdicts.met;
    const isMet = this.#read.meets(id, where);
    if (isMet !== undefined) bySlot[slot] = isMet ? verdicts.met : verdicts.unmet;
    return isMet !== false;
  }

  /** The verdicts of all documents, or of none. */
  #backwards(where: Conditions): Uint8Array {
    const [bySlot, ids] = [new Uint8Array(this.#words.slots), this.#allMeeting(where)];
    if (ids === null) return bySlot;
    bySlot.fill(verdicts.unmet);
    for (const id of ids) {
      const document = this.#words.document(id);
      if (document !== undefined) bySlot[document.slot] = verdicts.met;
    }
    return bySlot;
  }

  /** Null: they cannot be found from the named entities, or are too many. */
  #allMeeting(where: Conditions): readonly EntityId[] | null {
    for (const start of where) {
      const ids = start.kind === 'ids' ? start.ids : start.kind === 'associated' ? this.#leadingTo(start) : null;
      if (ids === null) continue;
      const rest = where.filter((each) => each !== start || this.#ignoresEdges(each));
      return ids.filter((id) => this.#read.meets(id, rest) !== false);
    }
    return null;
  }

  #ignoresEdges(condition: Condition): boolean {
    if (condition.kind !== 'associated' || condition.newest === undefined) return false;
    return !isSingle(this.#read, condition.association);
  }

  #leadingTo({ inverse, where }: AssociatedCondition): readonly EntityId[] | null {
    if (inverse === null || where.some(isAboutEdge)) return null;
    const ends = this.#allMeeting(where);
    if (ends === null) return null;
    const ids: EntityId[] = [];
    for (const end of ends) {
      // The count only chooses the way, so the answer does not depend on it.
      const count = this.#read.graph.view.count(end, inverse) ?? Infinity;
      if (count > this.#edgesLeft) return null;
      this.#edgesLeft -= count;
      for (const { to } of this.#read.list(end, inverse, count + 1)?.edges ?? []) ids.push(to);
    }
    return ids;
  }
}
