import { bound } from '#server/graph/bound.ts';
import type { ListEnds } from '#server/graph/cache-key.ts';
import type { Declarations } from '#server/graph/declarations.ts';
import type { AssociationType, EntityId } from '#server/graph/identifiers.ts';
import { andThen, type MaybePromise } from '../context/maybe-promise.ts';
import type { RuleReader } from './scanned-reader.ts';
import { inverseOf, type SchemaHistory } from './schema-history.ts';

/** After this many look-ups of single associations to the client, its own list is read, up to this length. That costs about as much as they did. */
const ownListLengths = new Map([
  [bound(2, { small: 1 }), bound(128, { small: 2 })],
  [bound(16, { small: 3 }), 1_024],
  [128, 8_192],
]);

/** Rules search a list of up to this many ids. They ask too seldom to pay for a `Set`. */
const searchedMax = bound(256, { small: 1 });

type Ids = ReadonlySet<EntityId> | readonly EntityId[];

export interface ClientSetsOptions {
  readonly reader: RuleReader;
  readonly declarations: Declarations;
  readonly history: SchemaHistory;
}

/**
 * The entities that lead to the client, as one set for each association type: its friends, or those whom it follows. They
 * are read from the client's end, once in a run. Whether Bob has the client among his friends is then a test of
 * membership, and the answer depends on one list instead of an edge of each person.
 */
export class ClientSets {
  readonly #options: ClientSetsOptions;
  readonly #client: EntityId;
  /** A number: this many single associations were looked up instead. */
  readonly #sets = new Map<AssociationType, Ids | number>();
  readonly #inverseOf = (type: AssociationType) => inverseOfOneType(type, this.#options);

  /** Rules and conditions get the same sets if they have the same reader. */
  static of(client: EntityId, options: ClientSetsOptions): ClientSets {
    const { prepared } = options.reader;
    const known = prepared?.get(ClientSets)?.get(client);
    if (known instanceof ClientSets) return known;
    const sets = new ClientSets(client, options);
    prepared?.set(ClientSets, new Map([[client, sets]]));
    return sets;
  }

  private constructor(client: EntityId, options: ClientSetsOptions) {
    this.#client = client;
    this.#options = options;
  }

  /** Whether a stored association leads from the entity to the client. Undefined: look it up. */
  hasEdge(from: EntityId, type: AssociationType): boolean | undefined {
    return isAmong(this.#leadingTo(type), from) ?? this.#byInverse(from, type);
  }

  /** As `hasEdge`, for a caller that can wait and has many entities to check. It loads the client's list. */
  loadHasEdge(from: EntityId, type: AssociationType): MaybePromise<boolean | undefined> {
    const known = this.#sets.get(type);
    if (Array.isArray(known)) this.#sets.set(type, new Set(known));
    const length = typeof known === 'number' ? ownListLengths.get(known) : undefined;
    const set = this.#leadingTo(type);
    const inverse = set !== null || length === undefined ? null : this.#inverseOf(type);
    if (inverse === null || length === undefined) return isAmong(set, from) ?? this.#byInverse(from, type);
    const ends = this.#options.reader.ends(this.#client, inverse, length);
    return andThen(ends, this.#isAmongLoaded.bind(this, from, type));
  }

  #isAmongLoaded(from: EntityId, type: AssociationType, ends: ListEnds): boolean | undefined {
    return isAmong(this.#keep(type, ends), from) ?? this.#byInverse(from, type);
  }

  #byInverse(from: EntityId, type: AssociationType): boolean | undefined {
    return this.#options.reader.existsByInverse?.(from, type, this.#client, this.#inverseOf);
  }

  /** Null: the client's list is not cached, is not worth reading, or not yet. */
  #leadingTo(type: AssociationType): Ids | null {
    const known = this.#sets.get(type) ?? 0;
    if (typeof known !== 'number') return known;
    this.#sets.set(type, known + 1);
    const length = ownListLengths.get(known);
    const inverse = length === undefined ? null : inverseOfOneType(type, this.#options);
    if (length === undefined || inverse === null) return null;
    return this.#keep(type, this.#options.reader.endsIfCached?.(this.#client, inverse, length));
  }

  #keep(type: AssociationType, ends: ListEnds | undefined): Ids | null {
    if (ends?.complete !== true) return null;
    const all = ends.ids.length > searchedMax ? new Set(ends.ids) : ends.ids;
    this.#sets.set(type, all);
    return all;
  }
}

function isAmong(ids: Ids | null, id: EntityId): boolean | undefined {
  return ids === null ? undefined : 'has' in ids ? ids.has(id) : ids.includes(id);
}

/** The inverse, if it finds all entities that lead to the client, and none of other types. */
export function inverseOfOneType(
  type: AssociationType,
  { declarations, history }: Omit<ClientSetsOptions, 'reader'>,
): AssociationType | null {
  const declaration = declarations.associations.get(type);
  return declaration !== undefined && declarations.entities.has(declaration.fromType)
    ? inverseOf(history, declaration)
    : null;
}
