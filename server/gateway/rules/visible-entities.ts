import type { Entity, JsonValue } from '#server/graph/entity.ts';
import type { EntityId, EntityType } from '#server/graph/identifiers.ts';
import { oncePer } from '#server/graph/once-per.ts';
import { unparsedLength, withoutProperties } from '#server/graph/payload/large-properties.ts';
import { isOpen } from '#server/graph/rules/access-rules.ts';
import type { GuardedProperty, ReadRights } from '#server/graph/rules/read-rights.ts';
import { propertyName } from '#server/graph/schema-names.ts';
import { allOf, andThen, type MaybePromise } from '../context/maybe-promise.ts';
import { policyOf } from '../context/run-policy.ts';
import { RunMemo, type MemoReader } from '../context/run-memo.ts';
import type { AuthorizerOptions, ReadAuthorizer, VisibleEntity } from './read-authorizer.ts';

/** A query with one of these fields can show any property, so all rules of properties are decided for it. */
const fieldsOfAllProperties = ['properties', 'unreadable'];

/** The same text for entities of a type of which the same properties are hidden. */
export function unreadableOf({ unreadable }: VisibleEntity): string {
  return unreadable === undefined ? '' : [...unreadable].join();
}

/** Which entities and properties a client may read. It asks about each entity once in each run of an operation. */
export class VisibleEntities {
  readonly #reader: MemoReader;
  readonly #fieldNames: ReadonlySet<string> | undefined;
  readonly #rights: ReadRights;
  readonly #authorizer: Pick<ReadAuthorizer, 'allows'>;
  readonly #decisions: RunMemo<EntityId, boolean>;
  /** The client may read these entities if they have this type. An older association may lead to another one. */
  readonly #allowed: RunMemo<EntityId, EntityType>;
  readonly #readable: RunMemo<EntityId, VisibleEntity>;

  constructor(
    { reader, fieldNames }: AuthorizerOptions,
    rights: ReadRights,
    authorizer: Pick<ReadAuthorizer, 'allows'>,
  ) {
    this.#reader = reader;
    this.#fieldNames = fieldsOfAllProperties.some((name) => fieldNames?.has(name)) ? undefined : fieldNames;
    this.#rights = rights;
    this.#authorizer = authorizer;
    this.#decisions = new RunMemo(reader);
    this.#allowed = new RunMemo(reader);
    this.#readable = new RunMemo(reader);
  }

  /** Whether the client may read the entity. Undefined if it has not been decided yet. */
  known(id: EntityId, types: string): MaybePromise<boolean> | undefined {
    return this.#allowed.known(id) === types || this.#decisions.known(id);
  }

  /** The entity as the client sees it. */
  readonly visible = (entity: Entity | null): MaybePromise<VisibleEntity | null> => {
    if (entity === null) return null;
    const mayRead = this.#mayRead(entity);
    const guarded = this.#rights.guardedOf(entity.type);
    return mayRead === true && guarded === undefined ? entity : this.#readableIf(mayRead, entity, guarded);
  };

  #mayRead({ id, type }: Entity): MaybePromise<boolean> {
    const rule = this.#rights.ruleOf(type);
    return isOpen(rule) || (this.known(id, type) ?? this.#decisions.set(id, this.#authorizer.allows(rule, id)));
  }

  /** Records that the client may read an entity, because its list has shown that. */
  allow(id: EntityId, type: EntityType): void {
    if (policyOf(this.#reader.run).skipsChecks) void this.#allowed.set(id, type);
    // The present part must not be shared: it depends on a decision about this client that it does not record.
    else this.#reader.dropPart();
  }

  /** Apart from `visible`, where its closure would take memory for every entity. */
  #readableIf(
    mayRead: MaybePromise<boolean>,
    entity: Entity,
    guarded: readonly GuardedProperty[] | undefined,
  ): MaybePromise<VisibleEntity | null> {
    return andThen(mayRead, (yes) => (yes ? (guarded ? this.#withoutHidden(entity, guarded) : entity) : null));
  }

  /** The entity without the properties that the client may not read. */
  #withoutHidden(entity: Entity, guarded: readonly GuardedProperty[]): MaybePromise<VisibleEntity> {
    return this.#readable.get(entity.id, () =>
      andThen(allOf(guarded.map((each) => this.#shows(each, entity.id))), (isAllowed) =>
        isAllowed.includes(false)
          ? without(entity, isAllowed.includes(true) ? guarded.filter((_, nth) => !isAllowed[nth]) : guarded)
          : entity,
      ),
    );
  }

  /** A list of names need not decide who may read each person's address. */
  #shows({ property, rule, isFoundBy }: GuardedProperty, id: EntityId): MaybePromise<boolean> {
    const isNeeded = isFoundBy || this.#fieldNames?.has(propertyName(property)) !== false;
    return isNeeded && this.#authorizer.allows(rule, id);
  }
}

const namesOf = oncePer((hidden: readonly GuardedProperty[]) => ({
  unreadable: new Set(hidden.map(({ property }) => property.name)),
  // A value may also be stored under the present name of the property, or follow from an accumulator.
  names: new Set(hidden.flatMap(({ property }) => [property.name, propertyName(property), property.computed?.key])),
}));

function without(entity: Entity, hidden: readonly GuardedProperty[]): VisibleEntity {
  const { names, unreadable } = namesOf(hidden);
  const shown = (): Entity['properties'] => {
    const { properties } = entity;
    const kept: Record<string, JsonValue> = {};
    for (const name of Object.keys(properties)) if (!names.has(name)) kept[name] = properties[name] ?? null;
    return kept;
  };
  if (unparsedLength(entity) === 0) return { unreadable, ...entity, properties: shown() };
  // Large properties are parsed only when they are read, and are not kept.
  return Object.defineProperty({ ...withoutProperties(entity), unreadable }, 'properties', { get: shown });
}
