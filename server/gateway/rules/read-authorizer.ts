import type { ListPrefix } from '#server/graph/cache-key.ts';
import type { AccessPath, Allowed, SubjectProperty } from '#server/graph/access-rules.ts';
import type { Association, Entity } from '#server/graph/entity.ts';
import { isReached, subjectEntity, type RuleView } from '#server/graph/evaluation/access-paths.ts';
import type { AssociationType, EntityId, EntityType } from '#server/graph/identifiers.ts';
import { unparsedProperties, withoutProperties } from '#server/graph/payload/large-properties.ts';
import { propertyName } from '#server/graph/schema-names.ts';
import { allOf, andThen, isPromise, type MaybePromise } from '../context/maybe-promise.ts';
import type { GraphReader, Reader } from '../context/reader.ts';
import { RunMemo, type MemoReader } from '../context/run-memo.ts';
import type { Actor } from './actors.ts';
import type { GuardedProperty } from './read-rights.ts';

/** An entity as a client sees it. */
export interface VisibleEntity extends Entity {
  /** Properties that the client may not read. They are not in `properties`. */
  readonly unreadable?: ReadonlySet<string>;
}

/** Decides which entities a client may read. It decides on each entity once in each run of an operation. */
export class ReadAuthorizer {
  readonly #actor: Actor;
  readonly #property: SubjectProperty | null;
  readonly #known: KnownValues;
  readonly #decisions: RunMemo<EntityId, boolean>;
  readonly #readable: RunMemo<EntityId, VisibleEntity>;
  readonly #subject: RunMemo<null, EntityId | null>;

  constructor(reader: UnfilteredReader, actor: Actor, property: SubjectProperty | null) {
    this.#actor = actor;
    this.#property = property;
    this.#known = new KnownValues(reader);
    this.#decisions = new RunMemo(reader);
    this.#readable = new RunMemo(reader);
    this.#subject = new RunMemo(reader);
  }

  /** Undefined: it has not been decided yet. */
  known(id: EntityId): MaybePromise<boolean> | undefined {
    return this.#decisions.known(id);
  }

  of(id: EntityId, readers: NonNullable<Allowed>): MaybePromise<boolean> {
    return this.#decisions.get(id, () => this.reaches(id, readers));
  }

  /** Records that the client may read where some edges lead, without checking each. `read`: repeats the look-ups that have shown this. */
  allow(edges: readonly Association[], read: () => MaybePromise<boolean>): void {
    const allowed = { value: true, read, dependencies: undefined };
    for (const { to } of edges) this.#decisions.set(to, allowed);
  }

  /** The entity without those of its guarded properties that the client may not read. */
  readable(entity: Entity, guarded: readonly GuardedProperty[]): MaybePromise<VisibleEntity> {
    return this.#readable.get(entity.id, () =>
      andThen(allOf(guarded.map(({ paths }) => this.reaches(entity.id, paths))), (isOpen) =>
        without(
          entity,
          guarded.filter((_, position) => isOpen[position] === false),
        ),
      ),
    );
  }

  /** Whether one of the paths leads from an entity to the client. */
  reaches(from: EntityId, paths: readonly AccessPath[]): MaybePromise<boolean> {
    const decide = (subject: EntityId | null): MaybePromise<boolean> =>
      subject === null ? false : this.#known.decide((view) => isReached(view, paths, { from, subject }));
    return andThen(this.subject(), decide);
  }

  /** The entity that the client acts as; null: there is none. */
  subject(): MaybePromise<EntityId | null> {
    const property = this.#property;
    if (property === null) return null;
    if (this.#actor.person !== undefined) return this.#actor.person;
    return this.#subject.get(null, () =>
      this.#known.decide((view) => subjectEntity(view, property, this.#actor.subject)),
    );
  }
}

function without(entity: Entity, hidden: readonly GuardedProperty[]): VisibleEntity {
  if (hidden.length === 0) return entity;
  const unreadable = new Set(hidden.map(({ property }) => property.name));
  // A value may also be stored under the present name of the property, or follow from an accumulator.
  const names = new Set(
    hidden.flatMap(({ property }) => [property.name, propertyName(property), property.computed?.key]),
  );
  const shown = (): Entity['properties'] =>
    Object.fromEntries(Object.entries(entity.properties).filter(([name]) => !names.has(name)));
  if (unparsedProperties(entity) === undefined) return { ...entity, properties: shown(), unreadable };
  // Large properties are parsed only when they are read, and are not kept.
  return Object.defineProperty({ ...withoutProperties(entity), unreadable }, 'properties', { get: shown });
}

/** Reads the whole graph, including hidden entities. */
export type UnfilteredReader = GraphReader & MemoReader & Pick<Reader, 'work' | 'charge'>;

/** The values that the reader has in memory. Rules are evaluated on them, and missing values are loaded. */
class KnownValues implements RuleView {
  readonly #reader: UnfilteredReader;
  /** Of the present attempt at a decision. */
  #loading: Promise<unknown>[] = [];
  #lookups = 0;

  constructor(reader: UnfilteredReader) {
    this.#reader = reader;
  }

  entity(id: EntityId): Entity | null | undefined {
    return this.#inMemory(this.#reader.entity(id));
  }

  unique(type: EntityType, key: string): EntityId | null | undefined {
    return this.#inMemory(this.#reader.unique(type, key));
  }

  association(from: EntityId, type: AssociationType, to: EntityId): Association | null | undefined {
    return this.#inMemory(this.#reader.association(from, type, to));
  }

  list(from: EntityId, type: AssociationType, length: number): ListPrefix | undefined {
    return this.#inMemory(this.#reader.list(from, type, length));
  }

  /** Calls `attempt`, and again after each load, until all values that it needs are in memory. */
  decide<Decision>(attempt: (view: RuleView) => Decision | undefined): MaybePromise<Decision> {
    return this.#reader.work.step(() => {
      this.#lookups = 0;
      const decision = attempt(this);
      const loading = this.#loading;
      if (loading.length > 0) this.#loading = [];
      if (decision !== undefined) return decision;
      // The next attempt repeats them. A query that is within the limit with a full cache must also be with an empty one.
      this.#reader.charge(-this.#lookups);
      return andThen(allOf(loading), () => this.decide(attempt));
    });
  }

  #inMemory<Value>(value: MaybePromise<Value>): Value | undefined {
    this.#lookups += 1;
    if (!isPromise(value)) return value;
    this.#loading.push(value);
    return undefined;
  }
}
