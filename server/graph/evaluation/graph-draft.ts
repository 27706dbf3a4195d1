import type { AssociationType, EntityId, EntityType, LogIndex, TimeMs } from '../identifiers.ts';
import type { Association, Entity, JsonValue, Properties } from '../entity.ts';
import { cacheKeyText, type CacheKey, type ListPrefix } from '../cache-key.ts';
import { changedKey, type Effect } from '../payload/log-payload.ts';
import { declaredInverse, inverseTypes, type AssociationDeclaration, type Declarations } from '../declarations.ts';
import { assert } from '../errors.ts';
import { effectsPerCommandMax } from '../limits.ts';
import { GraphOverlay, type EdgeName } from './graph-overlay.ts';
import { KeysMissing, isKnown, type GraphView } from './graph-view.ts';
import { Refusal } from './refusal.ts';

/** One direction of an edge, named by its ends and its declaration. */
export interface DeclaredEdge {
  readonly from: EntityId;
  readonly declaration: AssociationDeclaration;
  readonly to: EntityId;
}

/** An entity that a command deletes. `isLarge`: it is only marked, and later commits remove it. */
export interface Deletion extends Pick<Entity, 'id' | 'type'> {
  readonly isLarge: boolean;
}

/** The value of a file's or picture's property, as a function has read it. `name` is that of the schema. */
interface ReadFile {
  readonly id: EntityId;
  readonly name: string;
  /** One path, or a list of them. */
  readonly address: JsonValue;
}

const noDeletions: readonly Deletion[] = [];

export interface DraftOptions {
  /** The graph at the end of the leader's log. */
  readonly view: GraphView;
  readonly declarations: Declarations;
  /** Index and log time of the entry that will hold the effects. */
  readonly index: LogIndex;
  readonly now: TimeMs;
  /** Whether the large deletion of an earlier command may be under way. What it dooms then counts as absent. */
  readonly isDeleting?: boolean | undefined;
}

/**
 * Collects the effects of one command while it is evaluated. Reads see the effects that were put before them. An edge is always changed
 * together with its inverse and both counts. Every read throws KeysMissing if the view does not know the value.
 */
export class GraphDraft {
  readonly declarations: Declarations;
  readonly index: LogIndex;
  readonly now: TimeMs;
  readonly isDeleting: boolean;
  readonly #base: GraphView;
  /** The graph with the effects so far. Unlike the draft, it answers undefined for what is not known. */
  readonly view: GraphOverlay;
  /** The last effect on each row, in the order in which the rows were first changed. So an entity that is created stays ahead of its edges. */
  readonly #effects: Effect[] = [];
  /** The positions of the rows. Null until a row is changed again: few commands do that, and rows are named by texts. */
  #positions: Map<string, number> | null = null;
  #writtenTexts: Map<string, string> | null = null;
  #readFiles: Map<string, ReadFile> | null = null;
  #deletions = noDeletions;
  /** How many effects the drafts below this one have (`allOrNothing`). */
  #effectsBelow = 0;
  #below: GraphDraft | null = null;
  /** It is that of a deferred trigger (`asOwnCommand`). */
  #isOwnCommand = false;

  constructor(options: DraftOptions) {
    this.#base = options.view;
    this.view = new GraphOverlay(options.view);
    this.declarations = options.declarations;
    this.index = options.index;
    this.now = options.now;
    this.isDeleting = options.isDeleting ?? false;
  }

  /** The long texts that the command has written, by their hashes. A function may still read one that was replaced since. */
  get writtenTexts(): Map<string, string> {
    return (this.#writtenTexts ??= new Map<string, string>());
  }

  /** The files that the functions of the command have read, by their JSON. They may copy these. */
  get readFiles(): Map<string, ReadFile> {
    return (this.#readFiles ??= new Map<string, ReadFile>());
  }

  /** The deletions of the command, from its first large one on. Each further one makes a new array. */
  get deletions(): readonly Deletion[] {
    return this.#deletions;
  }

  noteDeletion(deletion: Deletion): void {
    if (deletion.isLarge || this.#deletions.length > 0) this.#deletions = [...this.#deletions, deletion];
  }

  entity(id: EntityId): Entity | null {
    const entity = this.view.entity(id);
    if (entity === undefined) throw new KeysMissing([{ kind: 'entity', id }]);
    return entity;
  }

  unique(type: EntityType, key: string): EntityId | null {
    const id = this.view.unique(type, key);
    if (id === undefined) throw new KeysMissing([{ kind: 'unique', type, key }]);
    return id;
  }

  association(from: EntityId, type: AssociationType, to: EntityId): Association | null {
    const association = this.view.association(from, type, to);
    if (association === undefined) throw new KeysMissing([{ kind: 'association', from, type, to }]);
    return association;
  }

  count(from: EntityId, type: AssociationType): number {
    const count = this.view.count(from, type);
    if (count === undefined) throw new KeysMissing([{ kind: 'count', from, type }]);
    return count;
  }

  list(from: EntityId, type: AssociationType, length: number): ListPrefix {
    const prefix = this.view.list(from, type, length);
    if (prefix !== undefined) return prefix;
    throw this.#missing([{ kind: 'list', from, type, length }]);
  }

  /** Whether the command has created the entity, also in an earlier call of its function. */
  isNew(id: EntityId): boolean {
    return this.view.hasCreated(id) || (!this.#isOwnCommand && this.#below?.isNew(id) === true);
  }

  /** Whether it holds the changes of a deferred trigger. Its first deletions are then those of earlier commands. */
  get isPartOfDeletion(): boolean {
    return this.#isOwnCommand || this.#below?.isPartOfDeletion === true;
  }

  /** The effects of the whole command so far, also those of earlier calls of its function. Null: there are more than `countMax`. */
  effectsOfCommand(countMax: number): readonly Effect[] | null {
    if (this.#effectsBelow + this.effectsCount > countMax) return null;
    return this.#below?.effectsOfCommand(Infinity)?.concat(this.#effects) ?? this.#effects.slice();
  }

  /** The graph without the effects of this draft. It knows that the new entities are absent. */
  viewBefore(): GraphOverlay {
    const before = new GraphOverlay(this.#base);
    for (const effect of this.#effects)
      if (effect.kind === 'entity-put' && effect.created)
        before.apply([effect, { kind: 'entity-removed', id: effect.entity.id, type: effect.entity.type }]);
    return before;
  }

  /** The edge as it was before the effects of this draft. Undefined: the view does not know. */
  associationBefore({ from, type, to }: EdgeName): Association | null | undefined {
    return this.view.hasCreated(from) || this.view.hasCreated(to) ? null : this.#base.association(from, type, to);
  }

  /** The entities at the other ends of a whole list. */
  ends(from: EntityId, type: AssociationType): readonly EntityId[] {
    const count = this.count(from, type);
    return count === 0 ? [] : this.list(from, type, count + 1).edges.map(({ to }) => to);
  }

  /** Asks for all of these values together: one by one, each unknown one would be a read of the database. */
  need(keys: readonly CacheKey[]): void {
    const missing = keys.filter((key) => !isKnown(this.view, key));
    if (missing.length > 0) throw this.#missing(missing);
  }

  /** Lets `change` work on a draft on top of this one, and then takes over its effects. If it throws, this draft is as before. */
  allOrNothing<Result>(change: (step: GraphDraft) => Result): Result {
    return this.tentatively((step) => {
      const result = change(step);
      this.takeOver(step.takeEffects(), step.#deletions);
      return result;
    });
  }

  /** Lets `change` work on a draft on top of this one, which is then dropped. */
  tentatively<Result>(change: (step: GraphDraft) => Result): Result {
    const { declarations, index, isDeleting, now, view } = this;
    const step = new GraphDraft({ view, declarations, index, isDeleting, now });
    step.#below = this;
    step.#writtenTexts = this.writtenTexts;
    step.#deletions = this.#deletions;
    step.#effectsBelow = this.#effectsBelow + this.effectsCount;
    try {
      return change(step);
    } catch (error) {
      throw error instanceof KeysMissing ? this.#missing(error.keys) : error;
    }
  }

  /** The same for a deferred trigger, to which the effects so far are those of an earlier command. */
  asOwnCommand<Result>(change: (own: GraphDraft) => Result): Result {
    return this.tentatively((own) => {
      own.#isOwnCommand = true;
      return change(own);
    });
  }

  /** Adds the effects of a draft that began where this one is, and adopts its deletions. */
  takeOver(effects: readonly Effect[], deletions: readonly Deletion[]): void {
    for (const effect of effects) this.#put(effect);
    this.#deletions = deletions;
  }

  /** The base must have more of a list than is asked for, if the effects so far have changed that list. */
  #missing(keys: readonly CacheKey[]): KeysMissing {
    const below = (key: CacheKey): CacheKey =>
      key.kind === 'list' ? { ...key, length: this.view.lengthBelow(key.from, key.type, key.length) } : key;
    return new KeysMissing(keys.map(below));
  }

  putEntity(entity: Entity, options: { readonly created: boolean }): void {
    this.#put({ kind: 'entity-put', entity, created: options.created });
  }

  /** Removes only the entity. Its key and its edges must be removed before. */
  removeEntity({ id, type }: Pick<Entity, 'id' | 'type'>): void {
    this.#put({ kind: 'entity-removed', id, type });
  }

  putKey(type: EntityType, key: string, id: EntityId): void {
    this.#put({ kind: 'key-put', type, key, id });
  }

  removeKey(type: EntityType, key: string): void {
    this.#put({ kind: 'key-removed', type, key });
  }

  /** Puts both directions of an edge. Where a direction is new, its count grows. */
  putEdge(
    edge: DeclaredEdge,
    content: { readonly time: TimeMs; readonly properties: Properties; readonly isNew: boolean },
  ): void {
    const { time, properties } = content;
    const isChecked = edge.declaration.formerInverses !== undefined;
    for (const { from, type, to } of this.#directions(edge, 'put')) {
      const isNew = isChecked
        ? this.association(from, type, to) === null
        : content.isNew || this.count(from, type) === 0;
      const association: Association = { from, type, to, time, properties, version: this.index };
      this.#put({ kind: 'association-put', association, created: isNew });
      if (isNew) this.#changeCount(from, type, 1);
    }
  }

  /** Removes both directions of an edge and lowers both counts. */
  removeEdge(edge: DeclaredEdge): void {
    for (const { from, type, to } of this.#directions(edge, 'remove')) {
      this.#put({ kind: 'association-removed', from, type, to });
      this.#changeCount(from, type, -1);
    }
  }

  removeEdges(from: EntityId, declaration: AssociationDeclaration, others: readonly EntityId[]): void {
    this.need(keysBehind(from, declaration, others));
    for (const to of others) this.removeEdge({ from, declaration, to });
  }

  /** The most effects that `takeEffects` would return now. */
  get effectsCount(): number {
    return this.#effects.length;
  }

  /** Whether the command has half of the effects that it may have. */
  get isHalfFull(): boolean {
    return this.#effectsBelow + this.effectsCount > effectsPerCommandMax / 2;
  }

  /** Called after each operation. Throws Refusal. */
  refuseTooMany(): void {
    if (this.effectsCount > effectsPerCommandMax)
      throw new Refusal('TOO_LARGE', `the mutation changes more than ${effectsPerCommandMax} values at once`);
  }

  /** The last effect on each row, so far. */
  get effects(): readonly Effect[] {
    return this.#effects;
  }

  /** The effects to log: the last one on each row, without those that change nothing in the graph. */
  takeEffects(): Effect[] {
    return this.#effects.filter((effect) => !this.#isNoOp(effect));
  }

  /** The edge itself, and its other direction: for `put` as it will be, for `remove` as it is stored. */
  #directions({ from, declaration, to }: DeclaredEdge, act: 'put' | 'remove'): readonly EdgeName[] {
    const inverse = declaredInverse(this.declarations, declaration);
    const own = { from, type: declaration.type, to };
    const isItsOwnInverse = from === to && inverse?.type === own.type;
    if (act === 'put' && declaration.formerInverses === undefined)
      return inverse === null || isItsOwnInverse ? [own] : [own, { from: to, type: inverse.type, to: from }];
    const others = inverseTypes(declaration).map((type) => ({ from: to, type, to: from }));
    const isThere = (other: EdgeName): boolean => {
      if (act === 'put' && other.type === inverse?.type) return true;
      // The inverse never changed, as far as is known. If the other end has no edges of that type, this edge is older than its inverse and
      // than the cluster's record of its schemas.
      if (declaration.formerInverses === undefined) return this.count(other.from, other.type) > 0;
      return this.association(other.from, other.type, other.to) !== null;
    };
    return [own, ...others.filter((other) => !(from === to && other.type === own.type) && isThere(other))];
  }

  #changeCount(from: EntityId, type: AssociationType, change: 1 | -1): void {
    const count = this.count(from, type) + change;
    if (count < 0) assert(false, `the count of ${type} from ${from} would become ${count}`);
    this.#put({ kind: 'count-put', from, type, count });
  }

  #put(effect: Effect): void {
    if (!this.view.hasChanged(effect)) {
      this.#positions?.set(rowOf(effect), this.#effects.length);
      this.#effects.push(effect);
      return this.view.applyOne(effect);
    }
    this.#positions ??= new Map(this.#effects.map((each, position) => [rowOf(each), position]));
    const last = this.#marked(effect);
    this.#effects[this.#positions.get(rowOf(effect)) ?? this.#effects.length] = last;
    this.view.applyOne(last);
  }

  /** Sets `created` of an effect on a row that was changed before, for the command as a whole. */
  #marked(effect: Effect): Effect {
    if (effect.kind === 'entity-put') return { ...effect, created: this.view.hasCreated(effect.entity.id) };
    if (effect.kind !== 'association-put') return effect;
    return { ...effect, created: !this.#wasThere(effect.association) };
  }

  /** Whether the graph held the edge before the command. */
  #wasThere(edge: EdgeName): boolean {
    return this.associationBefore(edge) !== null;
  }

  /** Whether an effect changes nothing: the command created the row and removed it again, or restored its old value. */
  #isNoOp(effect: Effect): boolean {
    switch (effect.kind) {
      case 'entity-removed':
        return this.view.hasCreated(effect.id);
      case 'key-removed':
        return this.#base.unique(effect.type, effect.key) === null;
      case 'association-removed':
        return !this.#wasThere(effect);
      case 'count-put':
        return effect.count === (this.view.hasCreated(effect.from) ? 0 : this.#base.count(effect.from, effect.type));
      case 'entity-put':
      case 'key-put':
      case 'association-put':
        return false;
    }
  }
}

function rowOf(effect: Effect): string {
  return cacheKeyText(changedKey(effect));
}

/** What the removal of these edges reads at their other ends. */
export function keysBehind(
  from: EntityId,
  declaration: AssociationDeclaration,
  others: readonly EntityId[],
): readonly CacheKey[] {
  const types = inverseTypes(declaration);
  const counts = others.flatMap((to) => types.map((type): CacheKey => ({ kind: 'count', from: to, type })));
  if (declaration.formerInverses === undefined) return counts;
  const edges = others.flatMap((to) =>
    types.map((type): CacheKey => ({ kind: 'association', from: to, type, to: from })),
  );
  return [...counts, ...edges];
}
