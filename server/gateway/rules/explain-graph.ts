import type { Association } from '#server/graph/entity.ts';
import type { AssociationType, EntityId } from '#server/graph/identifiers.ts';
import { rightsOf, type ReadRights } from '#server/graph/rules/read-rights.ts';
import { isPlain, wholeList, type AskedList, type Restriction } from '#server/graph/rules/restricted-list.ts';
import type { ExplainedLists, RuleWay } from '../context/explain-lists.ts';
import { andThen, type MaybePromise } from '../context/maybe-promise.ts';
import { ReadAuthorizer, type AuthorizerOptions } from './read-authorizer.ts';
import type { RuleReader } from './scanned-reader.ts';
import { VisibleGraph } from './visible-graph.ts';

/** The graph as a person sees it, for an operator who asks for plans. It notes what the rules decide for each list as a whole. */
export class ExplainGraph extends VisibleGraph {
  readonly #plans: ExplainedLists;
  readonly #rights: ReadRights;

  constructor(options: AuthorizerOptions, plans: ExplainedLists) {
    super({ ...options, plans }, new ReadAuthorizer({ ...options, reader: withoutNotes(options.reader, plans) }));
    this.#plans = plans;
    this.#rights = rightsOf(options.declarations);
  }

  override restrictionOfEdges(from: EntityId, type: AssociationType): MaybePromise<Restriction | null> {
    return this.restrictionOf(wholeList(this.#rights, from, type));
  }

  override restrictionOf(list: AskedList): MaybePromise<Restriction | null> {
    const read = this.#plans.current;
    return andThen(super.restrictionOf(list), (left) => {
      const way = this.#wayOf(list, left);
      if (way !== 'none') read?.ways.add(way);
      return left;
    });
  }

  /** Lists with `@through` check their entries here. */
  override sees(edge: Pick<Association, 'from' | 'type' | 'to'>): MaybePromise<boolean> {
    const read = this.#plans.current;
    if (read === undefined) return super.sees(edge);
    return andThen(this.restrictionOfEdges(edge.from, edge.type), (left) => {
      if (left !== null && !isPlain(left)) read.noteChecked([edge.to]);
      return super.sees(edge);
    });
  }

  #wayOf({ type, within }: AskedList, left: Restriction | null): RuleWay {
    if (left === null) return 'hidden';
    // `VisibleLists` notes how it applies the rules that are left.
    if (!isPlain(left)) return 'unused';
    if (left.hidesOthers || (within !== null && this.#rights.listOf(within.association).ofEdges !== null))
      return 'owner';
    return this.#rights.isOpen(type) ? 'none' : 'caller';
  }
}

/** Rules read lists too, such as the memberships of the person. These are no source of the list that they guard. */
function withoutNotes(reader: RuleReader, plans: ExplainedLists): RuleReader {
  return {
    list: (...list) => plans.outside(() => reader.list(...list)),
    ends: (...list) => plans.outside(() => reader.ends(...list)),
    newest: (...list) => plans.outside(() => reader.newest(...list)),
    query: (query) => plans.outside(() => reader.query(query)),
    entity: (id) => reader.entity(id),
    unique: (...key) => reader.unique(...key),
    association: (...edge) => reader.association(...edge),
    charge: (lookups) => reader.charge(lookups),
    holdsAll: (type) => reader.holdsAll(type),
    dropPart: () => reader.dropPart(),
    get work() {
      return reader.work;
    },
    get run() {
      return reader.run;
    },
  };
}
