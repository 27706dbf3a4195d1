/** What the rules of a schema say about reading, whoever the client is. */
import type { StoreQuery } from '#server/graph/cache-key.ts';
import { propertyOfSpace, typesIn, type Declarations, type PropertyDeclaration } from '#server/graph/declarations.ts';
import { oncePer } from '#server/graph/once-per.ts';
import type { AccessPath, Allowed } from '#server/graph/access-rules.ts';
import type { Entity } from '#server/graph/entity.ts';
import type { AssociationType, EntityType } from '#server/graph/identifiers.ts';
import { touchedBy, type Conditions } from '#server/graph/query/indexed-query.ts';
import { spellingsOf } from '#server/graph/key-text.ts';
import { sortForm, valueForm } from '#server/graph/query/property-indexes.ts';
import { valueIn } from '#server/graph/schema-names.ts';

/** The paths to those who may read a property, for each of several properties. */
export type Guards = readonly (readonly AccessPath[])[];

interface ListEnds {
  readonly fromType: EntityType;
  readonly toType: EntityType;
  /** Whether everybody may read all entities at this end. */
  readonly isFromOpen: boolean;
  readonly isToOpen: boolean;
  /**
   * Paths from the owner of the list. If one of them leads to the subject, the subject may read the whole list, because the paths of the
   * listed entities lead through the owner.
   */
  readonly ofOwner: readonly AccessPath[];
}

const unknownEnds: ListEnds = { fromType: '', toType: '', isFromOpen: false, isToOpen: false, ofOwner: [] };

/** The rules of a schema about reading, by type. Computed once for each schema, since they are needed for every entity. */
export class ReadRights {
  readonly #readers: ReadonlyMap<EntityType, Allowed>;
  readonly #guarded: ReadonlyMap<EntityType, readonly GuardedProperty[]>;
  readonly #entities: Declarations['entities'];
  readonly #ends: ReadonlyMap<AssociationType, ListEnds>;

  constructor({ entities, associations, rules }: Declarations) {
    this.#entities = entities;
    this.#guarded = new Map(
      [...(rules?.properties ?? [])].map(([type, byName]) => {
        const declared = entities.get(type)?.properties;
        return [type, [...byName].flatMap(([name, paths]) => guardedProperty(declared?.get(name), paths))];
      }),
    );
    this.#readers = new Map([...entities.keys()].map((type) => [type, rules?.types.get(type)?.read ?? null]));
    this.#ends = new Map(
      [...associations.values()].map(({ type, inverse, fromType, toType }) => {
        // Where a path goes on after a list, it follows only a part of the list, perhaps without this owner.
        const paths = (this.#readers.get(toType) ?? []).filter(
          ({ steps: [first, ...others] }) => first?.type === inverse && (first?.single || others.length === 0),
        );
        const ofOwner = paths.map((path) => ({ ...path, steps: path.steps.slice(1) }));
        return [type, { fromType, toType, isFromOpen: this.isOpen(fromType), isToOpen: this.isOpen(toType), ofOwner }];
      }),
    );
  }

  /** The paths to those who may read this type. Null: everybody. Nobody may read undeclared types: a missing file may have their rules. */
  readersOf(type: EntityType): Allowed {
    const readers = this.#readers.get(type);
    return readers === undefined ? [] : readers;
  }

  /** Whether everybody may read all entities of this type, or of all these types. */
  isOpen(types: string): boolean {
    const readers = this.#readers.get(types);
    return (
      readers === null || (readers === undefined && typesIn(types).every((type) => this.#readers.get(type) === null))
    );
  }

  /** Whether a type is an entity type. Associations may also lead to several types. */
  isEntityType(type: EntityType): boolean {
    return this.#readers.has(type);
  }

  /** The properties of a type that have rules of their own. Undefined: none has. */
  guardedOf(type: EntityType): readonly GuardedProperty[] | undefined {
    return this.#guarded.get(type);
  }

  /** The rules of the properties by which the query finds or sorts its entities. */
  guardsOf(query: StoreQuery): Guards {
    if (query.kind !== 'indexed' && (query.kind !== 'find' || query.where === undefined)) return noGuards;
    const { type, where = [] } = query;
    const touched = touchedBy(query.kind === 'indexed' ? query : { kind: 'count-indexed', type, within: null, where });
    const keys = new Set(touched.flatMap((each) => (each.kind === 'property' && !each.isAway ? each.property : [])));
    return this.#guardsBy(type, keys).map(({ paths }) => paths);
  }

  #guardsBy(type: EntityType, keys: ReadonlySet<string>): readonly GuardedProperty[] {
    const guarded = this.#guarded.get(type) ?? [];
    return guarded.filter(({ indexes }) => indexes.some((key) => keys.has(key)));
  }

  /** Whether everybody may read all other entities that the conditions are about, and the properties that they are about. */
  isOpenAbout(type: EntityType, where: Conditions): boolean {
    return touchedBy({ kind: 'count-indexed', type, within: null, where }).every((each) => {
      if (each.kind === 'association') return this.isOpen(each.toType);
      return !each.isAway || each.isOfAssociation || this.#guardsBy(each.type, new Set([each.property])).length === 0;
    });
  }

  /** Whether the entity, as the client sees it, has this unique value. `space`: where the value is stored as a key. */
  isFoundBy({ type, properties }: Entity, space: string, key: string): boolean {
    if (!this.#guarded.has(type)) return true;
    const declaration = this.#entities.get(type);
    const property = declaration?.properties.get(propertyOfSpace(space) ?? declaration.key ?? '');
    const value = property && valueIn(property, properties);
    return typeof value === 'string' && spellingsOf(key).includes(value);
  }

  endsOf(type: AssociationType): ListEnds {
    return this.#ends.get(type) ?? unknownEnds;
  }
}

/** A property that not everybody may read who may read its entity. */
export interface GuardedProperty {
  readonly property: PropertyDeclaration;
  readonly paths: readonly AccessPath[];
  /** The names of its indexes. */
  readonly indexes: readonly string[];
}

const noGuards: Guards = [];

function guardedProperty(
  property: PropertyDeclaration | undefined,
  paths: readonly AccessPath[],
): readonly GuardedProperty[] {
  if (property === undefined) return [];
  return [{ property, paths, indexes: [valueForm(property).key, sortForm(property).key] }];
}

export const rightsOf = oncePer((declarations: Declarations) => new ReadRights(declarations));

/** Whether a query finds or sorts entities by a property that not everybody may read who may read the entities. */
export function isGuarded(declarations: Declarations, query: StoreQuery): boolean {
  return rightsOf(declarations).guardsOf(query).length > 0;
}
