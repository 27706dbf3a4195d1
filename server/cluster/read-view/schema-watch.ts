import type { StoreQuery } from '#server/graph/cache-key.ts';
import { combinationsOf, spaceName } from '#server/graph/combinations.ts';
import { changedBy, setsPart } from '#server/graph/evaluation/combination-keys.ts';
import { isCreation, type Command, type Operation } from '#server/graph/evaluation/command.ts';
import { computationsOf, isComputed } from '#server/graph/computed/progress.ts';
import { isRanking } from '#server/graph/computed/ranking-types.ts';
import { keySpaces, typeOfSpace } from '#server/graph/declarations.ts';
import type { Computation, Declarations, EntityDeclaration } from '#server/graph/declarations.ts';
import type { Effect, AppliedEntry } from '#server/graph/payload/log-payload.ts';
import type { Entity } from '#server/graph/entity.ts';
import { deletionUnderWay } from '#server/graph/deletion/under-way.ts';
import { GraphError } from '#server/graph/errors.ts';
import { moduleOperation } from '#server/graph/evaluation/graph-module.ts';
import type { GraphView } from '#server/graph/evaluation/graph-view.ts';
import type { AssociationType, EntityId, EntityType, LogIndex } from '#server/graph/identifiers.ts';
import {
  declarationsInForce,
  emptyStoredSchema,
  everyAssociation,
  isRecorded,
  restrictionsOf,
  schemaEntityId,
  storedSchemaOf,
  type StoredSchema,
  conflictsMax,
} from '#server/graph/stored-schema.ts';
import { isOwnAssociationName, typeNamed } from '#server/graph/schema-names.ts';
import { retryMs } from '../leader/background-work.ts';
import type { NodeCore } from '../node-core.ts';
import type { StoredTypes } from '../node-service.ts';
import { Signal } from '../signal.ts';
import { type Fills, loadAndWait, fetchMsMax } from './fills.ts';
import { PinnedValues } from './pinned-values.ts';
import { SchemaAdmission, type SchemaAdmissionOptions } from './schema-admission.ts';

/** The part of `SchemaWatch` that the evaluation of commands needs. */
export type SchemaInForce = Pick<SchemaWatch, 'own' | 'declarations' | 'isReadyFor' | 'changed'>;

interface SchemaWatchOptions extends SchemaAdmissionOptions, Pick<NodeCore, 'raftStatus'> {
  readonly fills: Fills;
  /**
   * Called when the record is known or has changed, and when an entity with a key conflict has changed: the leader may now have entries of its
   * own to append (`OwnEntries`).
   */
  readonly onRecord: () => void;
}

interface Undeclared {
  readonly entities: readonly string[];
  readonly associations: readonly string[];
}

/** How long the database may take until it has the entries that were committed before this node began. */
const writtenMs = 5_000;
/** The pause before a new leader is asked again. */
const newLeaderMs = 50;

/**
 * Keeps the cluster's record of its schemas (`stored-schema.ts`) as of the applied index, and the declarations by which a leader evaluates.
 * A node whose log does not reach back to the record asks for it once.
 */
export class SchemaWatch {
  readonly #options: SchemaWatchOptions;
  #stored: StoredSchema | null = null;
  readonly #admission: SchemaAdmission;
  /** The record, while the stored data may contradict the schema of this node. Nothing is read or evaluated meanwhile. */
  #withheld: Entity | null = null;
  /** The commit that last changed the record. */
  #recordedAt = 0 as LogIndex;
  #isRecorded = false;
  #isChanging = false;
  #declarations: Declarations;
  /** The types of the stored schema. Null until they are derived from the record again. */
  #types: StoredTypes | null = null;
  /** Types that have entities with the same key, of which one has changed: its key may now be free for another one. */
  readonly #touched = new Set<EntityType>();
  /** The entities that share a key, by its space. */
  #conflicting: ReadonlyMap<string, ReadonlySet<EntityId>> = new Map();
  /** Types that have stored data and are missing in the schema of this node. */
  #hidden: readonly string[] = [];
  /** The undeclared types that were last checked for stored data, as text. */
  #lookedFor = '';
  #isAsking = false;
  #hasFailed = false;
  #cancel: () => void = () => undefined;
  #cancelLook: () => void = () => undefined;
  #isStopped = false;
  readonly #changed: Signal;

  constructor(options: SchemaWatchOptions) {
    this.#options = options;
    this.#changed = new Signal(options.clock);
    this.#admission = new SchemaAdmission(options, () => {
      if (this.#withheld !== null) this.#set(this.#withheld);
    });
    this.#declarations = { ...options.declarations, progresses: emptyStoredSchema.computed };
    // A log that reaches back to its first entry contains the record, if there is one.
    if (options.cache.tail.horizon === 0) this.#stored = emptyStoredSchema;
    options.raftStatus.onChange((now, before) => {
      if (now.leader !== before.leader) this.#ask();
    });
  }

  /** The declarations of the schema that this node was started with. */
  get own(): Declarations {
    return this.#options.declarations;
  }

  /** The stored schema, or null until it is known. */
  get stored(): StoredSchema | null {
    return this.#stored;
  }

  /** Set while the node may still refuse its schema. `stalled`: the leader or the database has not answered. */
  get comparison(): 'running' | 'stalled' | null {
    if (this.#withheld !== null) return this.#admission.hasFailed ? 'stalled' : 'running';
    return !this.#admission.isAdmitted && this.#isAwaited ? 'running' : null;
  }

  /** Throws while the rules of this node may misread the stored data. */
  checkUsable(): void {
    if (this.#withheld !== null)
      throw new GraphError('DATABASE_BEHIND', 'this node still compares its schema with the stored data: try again');
  }

  get recordedAt(): LogIndex {
    return this.#recordedAt;
  }

  get touched(): ReadonlySet<EntityType> {
    return this.#touched;
  }

  /** True if the record and the hidden types are known, or if asking for them has failed. */
  get isSettled(): boolean {
    return this.#hasFailed || (this.#stored !== null && !this.#isAsking);
  }

  /**
   * The declarations by which a leader evaluates: its own schema and the types that only the record knows, with the keys that are stored.
   */
  get declarations(): Declarations {
    return this.#declarations;
  }

  /** The types that the schema of this node or the record has. */
  get types(): StoredTypes {
    this.#types ??= {
      entities: [...this.own.entities.keys(), ...this.#undeclared().entities],
      associations: everyAssociation(this.#declarations, this.#stored ?? emptyStoredSchema),
    };
    return this.#types;
  }

  /** Whether the schema has had the same inverse of this type ever since. False: it may have had another one, or the record is not known. */
  isPaired(type: AssociationType): boolean {
    const declaration = this.#declarations.associations.get(type);
    return this.#stored !== null && declaration?.formerInverses === undefined;
  }

  /** Whether a single association has been a list, or may have been. */
  wasList(type: AssociationType): boolean {
    if (this.own.associations.get(type)?.single !== true) return false;
    return this.#stored === null || this.#stored.associations.get(type)?.single === false;
  }

  isComputed(computation: Computation): boolean {
    return isComputed(this.#declarations, computation);
  }

  /** Problems of the schema that an operator should know of, with the remedy. */
  get warnings(): readonly string[] {
    const { entities } = this.own;
    // Entities and associations may have been written under a new name before `@was` stated the former one.
    const isNewName = (type: string): boolean =>
      typeNamed(entities, type) !== undefined || isOwnAssociationName(this.own, type);
    const hidden = this.#hidden.filter((type) => !isNewName(type)).join(', ');
    const split = this.#hidden.filter(isNewName).join(', ');
    const conflicting = [...this.#conflicting.keys()].map((space) => spaceName(this.#declarations, space)).join(', ');
    const inverses = [...new Set(restrictionsOf(this.own, this.#stored ?? emptyStoredSchema).inverses)];
    return [
      ...inverses.map(
        (type) =>
          `rules that need the inverse ${type} allow nobody until it is backfilled, which begins when every node runs with this schema`,
      ),
      ...(hidden === ''
        ? []
        : [
            `the schema lacks types that have stored data: ${hidden}. The data is kept: put their file back and restart the node, or delete the data with \`instaface purge TYPE\``,
          ]),
      ...(split === ''
        ? []
        : [
            `${split} has data from before @was was added, which is hidden: export the graph, which contains it, and import it into a new cluster`,
          ]),
      ...(conflicting === ''
        ? []
        : [`several entities of type ${conflicting} have the same key: the leader's log names them (KEY_CONFLICTS)`]),
    ];
  }

  onApplied(entry: AppliedEntry, { mayHoldRecord }: { readonly mayHoldRecord: boolean }): void {
    if (!mayHoldRecord && this.#conflicting.size === 0) return;
    const { payload } = entry;
    if (payload?.kind !== 'mutations') return;
    for (const { effects } of payload.records) for (const effect of effects) this.#onEffect(effect);
  }

  #onEffect(effect: Effect): void {
    for (const [space, ids] of this.#conflicting) {
      const parts = combinationsOf(this.#declarations).get(space) ?? { type: typeOfSpace(space), associations: [] };
      const id = changedBy(effect, parts);
      // If the list of conflicts is cut, any key that becomes free may be that of a duplicate.
      const isCut = this.#stored?.keys.get(space)?.conflicts.length === conflictsMax;
      const mayBeWanted = isCut && effect.kind === 'key-removed' && effect.type === space;
      if (!mayBeWanted && (id === null || !ids.has(id))) continue;
      this.#touched.add(space);
      this.#options.onRecord();
    }
    if (effect.kind === 'entity-put' && effect.entity.id === schemaEntityId) this.#set(effect.entity);
  }

  /**
   * For a read view that begins when there is a leader already, so that no change of the leader makes it ask for the record. Resolves when the
   * record is known, or cannot be read now.
   */
  async askNow(): Promise<void> {
    this.#ask();
    await this.untilKnown(Infinity);
  }

  /** Whether the record has been asked for, and is expected soon. */
  get #isAwaited(): boolean {
    const hasLeader = this.#options.raftStatus.now.leader !== null;
    const isComing = this.#withheld === null ? this.#isAsking && !this.#hasFailed : !this.#admission.hasFailed;
    return this.#stored === null && isComing && hasLeader && !this.#isStopped;
  }

  /** Resolves when the record is known or cannot be read now, at the latest after this time. */
  async untilKnown(withinMs: number): Promise<void> {
    const { clock } = this.#options;
    const deadline = clock.monotonicMs() + withinMs;
    for (let leftMs = withinMs; this.#isAwaited && leftMs >= 1; leftMs = deadline - clock.monotonicMs())
      await this.#changed.wait({ withinMs: Math.min(leftMs, retryMs) });
  }

  /** The log has jumped: the next entries do not follow those that were applied. */
  onRestart(): void {
    this.#stored = null;
    this.#withheld = null;
    this.#admission.forget();
    this.#ask();
  }

  stop(): void {
    this.#isStopped = true;
    this.#admission.stop();
    this.#cancelLook();
    this.#cancel();
    this.#changed.wakeAll();
  }

  /**
   * Whether a command can be evaluated now. The types that it writes must be in the record; otherwise a later schema without them could
   * leave half an edge. And no key that it is about may be changing. While the record is not known, only commands that need it wait.
   * Those of people do, since it adds to the rules.
   */
  isReadyFor({ operations, purges, actor }: Command, view: GraphView): boolean {
    const { declarations } = this.#options;
    const stored = this.#stored;
    if (stored === null)
      return (
        this.#withheld === null &&
        purges === undefined &&
        actor === undefined &&
        !operations.some((operation) => needsRecord(operation, declarations))
      );
    if (!this.#isRecorded) return false;
    const inForce = this.#declarations;
    if (operations.some((operation) => lacksCombination(operation, inForce))) return false;
    if (!this.#isChanging) return true;
    const changing = [...combinationsOf(inForce).values()].filter(({ space }) => stored.keys.get(space)?.change);
    return !operations.some(
      (operation) =>
        isAboutAnyKey(operation, inForce) ||
        isAboutChangingKey(operation, stored, view) ||
        changing.some((each) => setsPart(operation, each, inForce)),
    );
  }

  /** Resolves when the record has changed, at the latest after `retryMs`. */
  changed(): Promise<void> {
    return this.#changed.wait({ withinMs: retryMs });
  }

  #set(entity: Entity | null): void {
    const { declarations: own } = this.#options;
    const stored = storedSchemaOf(entity);
    this.#withheld = this.#admission.allows(stored) ? null : entity;
    this.#stored = this.#withheld === null ? stored : null;
    if (this.#withheld !== null) return;
    this.#recordedAt = entity?.version ?? (0 as LogIndex);
    this.#isRecorded = isRecorded(stored, own);
    this.#declarations = declarationsInForce(own, stored);
    this.#types = null;
    const keys = [...stored.keys];
    this.#isChanging = keys.some(([, { change }]) => change !== null);
    this.#conflicting = new Map(
      keys
        .filter(([, { conflicts }]) => conflicts.length > 0)
        .map(([space, { conflicts }]) => [space, new Set(conflicts.flatMap(({ id, holder }) => [id, holder]))]),
    );
    this.#touched.clear();
    this.#changed.wakeAll();
    this.#options.onRecord();
    this.#ask();
  }

  /**
   * Asks for the record if it is not known, and then which undeclared types have stored data. It sends one request at a time, while there
   * is a leader.
   */
  #ask(): void {
    const { clock, raftStatus } = this.#options;
    if (this.#isAsking || this.#withheld !== null || raftStatus.now.leader === null) return;
    const hidden = this.#undeclared();
    const wanted = JSON.stringify(hidden);
    if (this.#stored !== null && wanted === this.#lookedFor) return;
    this.#isAsking = true;
    this.#cancel();
    const ask = this.#stored === null ? () => this.#fetch() : () => this.#lookTwice(hidden, wanted);
    // If this node has just been elected, its other parts learn that next. Until then they would refuse the read, and it would wait for another leader.
    const asked = Promise.resolve().then(ask);
    asked.then(
      () => {
        this.#isAsking = false;
        this.#hasFailed = false;
        this.#ask();
      },
      (error: unknown) => {
        // A leader that has just been elected or replaced says nothing about the database.
        this.#hasFailed = !(error instanceof GraphError && error.code === 'NO_LEADER');
        if (this.#isStopped) return;
        this.#changed.wakeAll();
        this.#cancel = clock.after(this.#hasFailed ? retryMs : newLeaderMs, () => {
          this.#isAsking = false;
          this.#ask();
        });
      },
    );
  }

  async #fetch(): Promise<void> {
    const pinned = new PinnedValues(this.#options.cache);
    // Every query needs that key, so it comes along.
    await loadAndWait(this.#options, pinned, [{ kind: 'entity', id: schemaEntityId }, deletionUnderWay]);
    const entity = pinned.entity(schemaEntityId);
    if (entity === undefined) throw new Error('the record of the schema was dropped before it was read');
    // The log may have delivered it in the meantime.
    if (this.#stored === null && this.#withheld === null) this.#set(entity);
  }

  #undeclared(): Undeclared {
    const { declarations } = this.#options;
    const { associations, keys } = this.#stored ?? emptyStoredSchema;
    return {
      entities: [...keys.keys()].filter((space) => typeOfSpace(space) === space && !declarations.entities.has(space)),
      associations: [...associations.keys()].filter((type) => !declarations.associations.has(type) && !isRanking(type)),
    };
  }

  /** The second time is later: the only association of a type may be in the log and not yet in the database. */
  async #lookTwice(undeclared: Undeclared, wanted: string): Promise<void> {
    await this.#lookFor(undeclared);
    this.#lookedFor = wanted;
    if (undeclared.entities.length + undeclared.associations.length > 0) this.#lookLater(undeclared, wanted);
  }

  /** Goes on while data is hidden, so that the warning ends after a purge. */
  #lookLater(undeclared: Undeclared, wanted: string): void {
    if (this.#isStopped) return;
    const again = (): void => {
      if (this.#hidden.length > 0 && this.#lookedFor === wanted) this.#lookLater(undeclared, wanted);
    };
    this.#cancelLook();
    // After a failure, what the last look has found still counts.
    this.#cancelLook = this.#options.clock.after(writtenMs, () => void this.#lookFor(undeclared).then(again, again));
  }

  /** Logged once: after that, an operator who removed a type on purpose knows. */
  async #lookFor(undeclared: Undeclared): Promise<void> {
    const types = await this.#withContents(undeclared);
    const isKnown = types.every((type) => this.#hidden.includes(type));
    this.#hidden = types;
    if (isKnown) return;
    this.#options.log.warn(
      { code: 'TYPES_HIDDEN', types },
      'the schema of this node lacks types that have stored data: is one of its files missing?',
    );
  }

  async #withContents({ entities, associations }: Undeclared): Promise<readonly string[]> {
    if (entities.length + associations.length === 0) return [];
    const { clock, fills } = this.#options;
    const queries: readonly StoreQuery[] = [
      ...entities.map((type) => ({ kind: 'count-of-type', type }) as const),
      ...associations.map((type) => ({ kind: 'most-connected', type, length: 1 }) as const),
    ];
    const options = { min: 0 as LogIndex, deadline: clock.monotonicMs() + fetchMsMax };
    const { results } = await fills.query(queries, options);
    return [...entities, ...associations].filter((_type, position) => {
      const result = results[position];
      return result?.kind === 'number' ? result.value > 0 : result?.kind === 'ids' && result.ids.length > 0;
    });
  }
}

/**
 * True for deletions, which also remove edges of types that only the record may know, and for every operation about a key. With computed properties,
 * any operation may change an accumulator, and with combinations a key.
 */
function needsRecord(operation: Operation, declarations: Declarations): boolean {
  const { entities } = declarations;
  if (computationsOf(declarations).length > 0 || combinationsOf(declarations).size > 0) return true;
  switch (operation.kind) {
    case 'delete-entity':
    case 'call':
      return true;
    case 'create-entity':
    case 'put-entity':
      return uniqueProperties(entities.get(operation.type)).length > 0;
    case 'update-entity':
      return [...entities.values()].some((declaration) =>
        uniqueProperties(declaration).some((property) => Object.hasOwn(operation.properties, property)),
      );
    default:
      return false;
  }
}

function uniqueProperties(declaration: EntityDeclaration | undefined): readonly string[] {
  return declaration === undefined ? [] : keySpaces(declaration).map(({ property }) => property);
}

/** An upsert by a new combination would find nothing before its keys are built. */
function lacksCombination(operation: Operation, inForce: Declarations): boolean {
  const space = operation.kind === 'put-entity' ? operation.combination : undefined;
  return space !== undefined && !combinationsOf(inForce).has(space);
}

function isAboutAnyKey(operation: Operation, declarations: Declarations): boolean {
  if (operation.kind === 'module') return moduleOperation(declarations, operation.name)?.createsAnyType === true;
  return operation.kind === 'call';
}

function isAboutChangingKey(operation: Operation, stored: StoredSchema, view: GraphView): boolean {
  if (!isCreation(operation) && operation.kind !== 'update-entity') return false;
  const found = 'id' in operation && typeof operation.id === 'number' ? view.entity(operation.id)?.type : undefined;
  const type = isCreation(operation) ? operation.type : (operation.expectedType ?? found);
  return [...stored.keys].some(([space, { property, change }]) => {
    if (change === null || typeOfSpace(space) !== type) return false;
    if (isCreation(operation)) return true;
    return [property, change.to].some((key) => key !== null && Object.hasOwn(operation.properties, key));
  });
}
