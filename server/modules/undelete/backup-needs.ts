import type { AssociationType, EntityId, EntityType } from '#server/graph/identifiers.ts';
import type { BackupEdge, BackupRows } from '#server/store/backup-rows.ts';
import type { NeededPath, NeededPaths } from './needed-paths.ts';

/** What must be back before some rows, or in the same commit. */
export class Needs {
  readonly entities = new Map<EntityId, EntityType>();
  /** Lists of associations, by a text that names each. */
  readonly lists = new Map<string, () => readonly BackupEdge[]>();
}

/** Follows the needed paths through a backup. */
export class BackupNeeds {
  readonly #backup: BackupRows;
  readonly #chosen: ReadonlySet<EntityId>;
  readonly #entities: ReadonlyMap<EntityType, readonly NeededPath[]>;
  readonly #associations: ReadonlyMap<AssociationType, NeededPaths['associations'][number]>;
  readonly #paths: readonly NeededPath[];
  /** The associations by which each chosen person is denied something. */
  readonly #denials: ReadonlyMap<EntityId, readonly BackupEdge[]>;

  constructor(backup: BackupRows, { entities, associations }: NeededPaths, chosen: ReadonlySet<EntityId>) {
    this.#backup = backup;
    this.#chosen = chosen;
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
    const needs = new Needs();
    const lists = this.#follow(id, this.#entities.get(this.#backup.typeOf(id) ?? ''), needs);
    // The associations on these paths come back with the entity, so what hides them must be back too.
    for (const [start, type] of lists) {
      const { from = [], to = [] } = this.#associations.get(type) ?? {};
      if (from.length + to.length > 0)
        for (const edge of this.#list(start, type))
          if (this.#backup.typeOf(edge.to) !== null) this.ofAssociation(edge, needs);
    }
    const denials = this.#denials.get(id);
    if (denials !== undefined) needs.lists.set(`to ${id}`, () => denials);
    return needs;
  }

  ofAssociation({ from, type, to }: BackupEdge, needs = new Needs()): Needs {
    this.#follow(from, this.#associations.get(type)?.from, needs);
    this.#follow(to, this.#associations.get(type)?.to, needs);
    return needs;
  }

  /** The entities that chosen ones may hide. They include those that have only lost an association. */
  *hiddenByChosen(): Generator<EntityId> {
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

  /** Adds what is on the paths to `needs`, and returns the lists that it has passed. */
  #follow(start: EntityId, paths: readonly NeededPath[] | undefined, needs: Needs) {
    const passed: (readonly [EntityId, AssociationType])[] = [];
    const isChosen = ({ from, to }: BackupEdge): boolean => this.#chosen.has(from) || this.#chosen.has(to);
    for (const { kind, types } of paths ?? []) {
      let reached = [start];
      for (const [nth, type] of types.entries()) {
        for (const id of reached) {
          passed.push([id, type]);
          needs.lists.set(`${id} ${type}`, () => this.#list(id, type).filter(isChosen));
        }
        if (kind === 'denial' && nth === types.length - 1) break;
        reached = [...new Set(reached.flatMap((id) => this.#list(id, type).map(({ to }) => to)))];
        for (const id of reached) {
          // An association without an inverse may have outlived its end.
          const found = this.#backup.typeOf(id);
          if (found !== null) needs.entities.set(id, found);
        }
      }
    }
    return passed;
  }

  #list(from: EntityId, type: AssociationType): readonly BackupEdge[] {
    return this.#backup.list(from, type, this.#associations.get(type)?.single ? 1 : undefined);
  }
}
