import type { AssociationType, EntityId, EntityType } from '#server/graph/identifiers.ts';
import type { BackupEdge, BackupRows } from '#server/store/backup-rows.ts';
import { inDependencyOrder } from './dependency-order.ts';
import type { NeededPath, NeededPaths } from './needed-paths.ts';

/** What must be back before some rows, or in the same commit. */
export class Needs {
  readonly entities = new Map<EntityId, EntityType>();
  /** Those of the entities that may hide an association that comes back. An entity that exists needs only these. */
  readonly ofAssociations = new Map<EntityId, EntityType>();
  /** Lists of associations, by a text that names each. */
  readonly lists = new Map<string, () => readonly BackupEdge[]>();
}

/** An entity, and the paths to follow from it. */
type Start = readonly [EntityId, readonly NeededPath[]];

/** Follows the needed paths through a backup. */
export class BackupNeeds {
  readonly #backup: BackupRows;
  readonly #chosen: ReadonlySet<EntityId>;
  readonly #bannedType: EntityType | undefined;
  readonly #entities: ReadonlyMap<EntityType, readonly NeededPath[]>;
  readonly #associations: ReadonlyMap<AssociationType, NeededPaths['associations'][number]>;
  readonly #paths: readonly NeededPath[];
  /** The associations by which each chosen person is denied something. */
  readonly #denials: ReadonlyMap<EntityId, readonly BackupEdge[]>;

  constructor(backup: BackupRows, { entities, associations, bannedType }: NeededPaths, chosen: ReadonlySet<EntityId>) {
    this.#backup = backup;
    this.#chosen = chosen;
    this.#bannedType = bannedType;
    this.#entities = new Map(entities.map(({ type, paths }) => [type, paths]));
    this.#associations = new Map(associations.map((each) => [each.type, each]));
    this.#paths = [
      ...entities.flatMap(({ paths }) => paths),
      ...associations.flatMap(({ from, to }) => [...from, ...to]),
    ];
    const last = new Set(this.#paths.flatMap(({ kind, types }) => (kind === 'denial' ? types.slice(-1) : [])));
    const edges = last.values().flatMap((type) => backup.leadingTo(type, chosen));
    this.#denials = Map.groupBy(
      edges.filter((edge) => this.isCurrent(edge)),
      ({ to }) => to,
    );
  }

  ofEntity(id: EntityId): Needs {
    const own = this.#entities.get(this.#backup.typeOf(id) ?? '') ?? [];
    const denials = this.#denials.get(id) ?? [];
    const needs = this.#along(
      denials.flatMap((edge) => this.#startsOf(edge)),
      [id, own],
    );
    if (denials.length > 0) needs.lists.set(`to ${id}`, () => denials);
    return needs;
  }

  ofAssociation(edge: BackupEdge): Needs {
    return this.#along(this.#startsOf(edge));
  }

  /** Whether associations of this type may be hidden by other associations. */
  hasNeeds(type: AssociationType): boolean {
    const { from = [], to = [] } = this.#associations.get(type) ?? {};
    return from.length + to.length > 0;
  }

  /** The chosen entities and those that they may hide, in groups that share a commit. Each group comes after what it needs. */
  inOrder(): readonly (readonly EntityId[])[] {
    const hidden = new Set(this.#hiddenByChosen());
    const all = new Set([...this.#chosen, ...hidden].sort((a, b) => a - b));
    const lists: Needs['lists'] = new Map();
    // An association is as visible as its ends, and an end that has stayed may be exposed for now. So a list, which is
    // given by its name, comes after the ends that may be hidden.
    const needsOf = (item: EntityId | string): Iterator<EntityId | string> => {
      if (typeof item === 'string') {
        const ends =
          lists
            .get(item)?.()
            .flatMap(({ from, to }) => [from, to]) ?? [];
        return ends.values().filter((id) => hidden.has(id) && all.has(id));
      }
      const needs = this.ofEntity(item);
      for (const [name, read] of needs.lists) lists.set(name, read);
      const entities = [...needs.entities.keys(), ...this.#bansOf(item)].filter((id) => all.has(id));
      return [...entities, ...needs.lists.keys()].values();
    };
    const groupsOf = (ids: Iterable<EntityId>) =>
      Array.from(inDependencyOrder(ids, needsOf), (group) => group.filter((item) => typeof item === 'number'));
    // A ban on a person who has stayed may hide any entity from them, so bans come first.
    const banned = [...all].filter((id) => !this.#chosen.has(id) && this.#backup.typeOf(id) === this.#bannedType);
    const first = groupsOf(banned).flat();
    for (const id of first) all.delete(id);
    return [first, ...groupsOf(all)].filter((group) => group.length > 0);
  }

  /** The entities in a list that each deny this one person, as in `bans.person`. What they hide may have stayed, so the person must not be back first. */
  #bansOf(id: EntityId): readonly EntityId[] {
    const isSingle = (type: AssociationType): boolean => this.#associations.get(type)?.single === true;
    const followsList = (last: AssociationType): boolean =>
      this.#paths.some(({ kind, types }) => kind === 'denial' && types.at(-1) === last && !types.every(isSingle));
    return (this.#denials.get(id) ?? []).flatMap(({ from, type }) => (isSingle(type) && followsList(type) ? from : []));
  }

  /** The entities that chosen ones may hide. They include those that have only lost an association. */
  *#hiddenByChosen(): Generator<EntityId> {
    const paths = [...this.#entities.values()].flat().filter(({ kind }) => kind !== 'required');
    const steps = paths.map(({ kind, types }) => (kind === 'denial' ? types.slice(0, -1) : types));
    for (const types of new Map(steps.map((each) => [each.join(), each])).values()) {
      let reached: readonly EntityId[] = [];
      for (const type of types.toReversed())
        reached = Array.from(this.#backup.leadingTo(type, [...this.#chosen, ...reached]), ({ from }) => from);
      yield* reached;
    }
  }

  /** The associations of other entities that may hide something. Without an inverse, no list of a chosen entity has them. */
  *oneWayToChosen(): Generator<BackupEdge> {
    for (const type of new Set(this.#paths.flatMap(({ types }) => types)))
      if (this.#associations.get(type)?.inverse === null)
        yield* this.#backup.leadingTo(type, this.#chosen).filter(({ from }) => !this.#chosen.has(from));
  }

  /** False for the older entries of a list that has become single. They must not take the place of the newest one. */
  isCurrent({ from, type, to }: BackupEdge): boolean {
    const isNewest = (start: EntityId, each: string, end: EntityId): boolean =>
      !this.#associations.get(each)?.single || this.#list(start, each).every((edge) => edge.to === end);
    return isNewest(from, type, to) && isNewest(to, this.#associations.get(type)?.inverse ?? '', from);
  }

  #startsOf({ from, type, to }: BackupEdge): readonly Start[] {
    const paths = this.#associations.get(type);
    return [
      [from, paths?.from ?? []],
      [to, paths?.to ?? []],
    ];
  }

  /** The associations on the paths come back too. So what hides them is needed as well, and so on. */
  #along(ofAssociations: readonly Start[], ofEntity?: Start): Needs {
    const needs = new Needs();
    const pending = [...(ofEntity ? [ofEntity] : []), ...ofAssociations];
    for (const start of pending)
      for (const [id, type] of this.#follow(start, needs, { isOfEntity: start === ofEntity })) {
        if (!this.hasNeeds(type)) continue;
        const { from = [], to = [] } = this.#associations.get(type) ?? {};
        const edges = this.#comingBack(id, type).filter((edge) => this.#backup.typeOf(edge.to) !== null);
        if (edges.length > 0) pending.push([id, from]);
        for (const edge of edges) pending.push([edge.to, to]);
      }
    return needs;
  }

  /** Adds what is on the paths to `needs`, and returns the lists that are new there. */
  #follow([start, paths]: Start, needs: Needs, { isOfEntity }: { readonly isOfEntity: boolean }) {
    const passed: (readonly [EntityId, AssociationType])[] = [];
    for (const { kind, types } of paths) {
      let reached = [start];
      for (const [nth, type] of types.entries()) {
        for (const id of reached) {
          if (!needs.lists.has(`${id} ${type}`)) passed.push([id, type]);
          needs.lists.set(`${id} ${type}`, () => this.#comingBack(id, type));
        }
        if (kind === 'denial' && nth === types.length - 1) break;
        reached = [...new Set(reached.flatMap((id) => this.#list(id, type).map(({ to }) => to)))];
        for (const id of reached) {
          // An association without an inverse may have outlived its end.
          const found = this.#backup.typeOf(id);
          if (found === null) continue;
          needs.entities.set(id, found);
          if (!isOfEntity) needs.ofAssociations.set(id, found);
        }
      }
    }
    return passed;
  }

  #comingBack(from: EntityId, type: AssociationType): readonly BackupEdge[] {
    return this.#list(from, type).filter(({ to }) => this.#chosen.has(from) || this.#chosen.has(to));
  }

  #list(from: EntityId, type: AssociationType): readonly BackupEdge[] {
    return this.#backup.list(from, type, this.#associations.get(type)?.single ? 1 : undefined);
  }
}
