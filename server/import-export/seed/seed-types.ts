/** The types of an app as a seed needs them: what their entities take, and by what they are found. And the entities of a file. */
import type { PropertyValue } from '#server/import-export/formats/cell-values.ts';
import type { ItemKind } from '#server/import-export/formats/column.ts';
import { plain } from '#server/import-export/formats/columns.ts';
import { kindOfValue, type DeclaredType } from './declared-entities.ts';

export interface SeedProperty {
  readonly name: string;
  readonly kind: ItemKind;
  readonly isList: boolean;
  /** The value of `@default`. Null if there is none. */
  readonly defaultValue: unknown;
}

export interface SeedAssociation {
  readonly field: string;
  /** The association type. */
  readonly type: string;
  readonly inverse: string | null;
  readonly isList: boolean;
  readonly isRequired: boolean;
  /** The entity types at its other end. */
  readonly targets: readonly string[];
  readonly properties: ReadonlyMap<string, SeedProperty>;
}

export interface SeedType {
  readonly type: string;
  /** The queries that read one entity, and all of them. */
  readonly singular: string;
  readonly plural: string;
  /** The properties by which an entity is found, the key first. */
  readonly unique: readonly string[];
  /** The fields of each unique combination. */
  readonly combinations: readonly (readonly string[])[];
  readonly properties: ReadonlyMap<string, SeedProperty>;
  readonly associations: ReadonlyMap<string, SeedAssociation>;
  /** The computed properties. A file that was saved from a query has them. */
  readonly computed: ReadonlySet<string>;
}

/** Values by the names of declared properties. Null clears one. */
export type Values = Map<string, PropertyValue | null>;

/** An entity that must exist after the seed. */
export interface SeedEntity {
  readonly type: SeedType;
  readonly line: number;
  /** The file only refers to it, so the seed does not create it. */
  readonly isMentioned: boolean;
  readonly properties: Values;
  /** Properties that the type need not declare: those in the field `properties`. */
  readonly further: Values;
  links: SeedLink[];
  /** ISO 8601. */
  createdAt?: string;
  /** It is named by its id in a graph. Another graph may use the id for another entity, so the time must fit too. */
  readonly existing?: { readonly id: string; readonly createdAt: string };
}

export interface SeedLink {
  /** A field of the entity that has the link. If one end can have only one, it is that end. */
  readonly association: SeedAssociation;
  readonly to: SeedEntity;
  /** Where the file states it. */
  readonly line: number;
  readonly properties: Values;
}

/** The entity types that the nodes declare, by their names. */
export function seedTypesOf(declared: readonly DeclaredType[]): ReadonlyMap<string, SeedType> {
  return new Map(declared.map((each) => [each.type, seedTypeOf(each)]));
}

function seedTypeOf({ type, key, singular, plural, combinations, properties, associations }: DeclaredType): SeedType {
  const others = properties.filter(({ name, isUnique }) => isUnique && name !== key).map(({ name }) => name);
  return {
    type,
    singular,
    plural,
    combinations,
    unique: [...(key === null ? [] : [key]), ...others],
    properties: propertiesOf(properties),
    computed: new Set(properties.filter(({ isComputed }) => isComputed).map(({ name }) => name)),
    associations: new Map(
      associations.map((each) => [
        each.field,
        { ...each, targets: each.to, properties: propertiesOf(each.properties) },
      ]),
    ),
  };
}

/** Those that can be written. */
function propertiesOf(declared: DeclaredType['properties']): ReadonlyMap<string, SeedProperty> {
  return new Map(
    declared
      .filter(({ isComputed }) => !isComputed)
      .map((property) => {
        const { name, isList, defaultValue } = property;
        return [name, { name, kind: kindOfValue(property), isList, defaultValue }];
      }),
  );
}

/** The item that a name in a file stands for, also if it has other capital letters or signs. */
export function namedIn<Item>(items: ReadonlyMap<string, Item>, name: string): Item | undefined {
  return items.get(name) ?? [...items].find(([each]) => plain(each) === plain(name))?.[1];
}
