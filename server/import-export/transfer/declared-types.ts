/** The types that an import writes: entity types, and the association between them. The nodes report which types they declare. */
import { kindOfValue, type DeclaredSchema, type DeclaredType } from '#server/import-export/seed/declared-entities.ts';
import type { ValueKind } from '#server/import-export/formats/column.ts';
import { plain } from '#server/import-export/formats/columns.ts';
import { UsageError } from '#server/config/usage-error.ts';
import { checksOf, type ValueChecks } from './declared-values.ts';

/** A type of entities that an import finds by name, and creates. */
export interface NamedKind {
  readonly type: string;
  /** The property that holds the name. */
  readonly key: string;
  /** The query that finds an entity by its key. */
  readonly singular: string;
  /** The type has no key. If a file names its entities, the undeclared property `id` keeps these names. */
  readonly isKeyless?: true;
  /** The fields of the associations without which the import creates no such entity. */
  readonly required: readonly string[];
}

/** A single association whose other end a column can name. */
export interface ForeignKey {
  readonly field: string;
  /** The association type. */
  readonly type: string;
  readonly to: NamedKind;
  readonly isRequired: boolean;
}

export interface ImportKinds {
  readonly from: NamedKind;
  /** The same object as `from`, if both ends have one type. */
  readonly to: NamedKind;
  /** The association type to import. Null if only entities are imported. */
  readonly association: string | null;
  readonly isSymmetric: boolean;
  /** The declared properties of `from`, with the kind of their values. */
  readonly properties: ReadonlyMap<string, ValueKind>;
  /** Whether the column `createdAt` sets that field. Otherwise it is left out. */
  readonly setsCreatedAt?: boolean;
  /** Whether only operators read undeclared properties. */
  readonly hidesUndeclared?: boolean;
  /** The declared properties of the association. */
  readonly edgeProperties: ReadonlyMap<string, ValueKind>;
  /** What the declarations of `from` and of the association ask of their values. */
  readonly checks: ValueChecks;
  readonly edgeChecks: ValueChecks;
  /** The fields of `from` that are associations. */
  readonly associationFields: readonly { readonly field: string; readonly type: string; readonly isList: boolean }[];
  /** Those that a column can hold, by field. */
  readonly foreignKeys: ReadonlyMap<string, ForeignKey>;
}

const user: NamedKind = { type: 'User', key: 'handle', singular: 'user', required: [] };
const text: ValueKind = 'text';

/** Users and their friendships, as far as they are known without a cluster. They are imported without `--type` and `--edge`. */
export const friends: ImportKinds = {
  from: user,
  to: user,
  association: 'friend',
  isSymmetric: true,
  properties: new Map<string, ValueKind>([
    ['handle', text],
    ['name', text],
    ['bio', text],
    ['createdAt', 'time'],
  ]),
  edgeProperties: new Map(),
  checks: new Map(),
  edgeChecks: new Map(),
  associationFields: [],
  foreignKeys: new Map(),
};

/** Tables of an app's types often have these columns. They become undeclared properties, since the cluster sets the fields. */
export const ofEveryEntity: ReadonlyMap<string, ValueKind> = new Map([
  ['id', 'text'],
  ['updatedAt', 'time'],
]);

interface WantedKinds {
  readonly type?: string;
  readonly edge?: string;
  readonly allowIncomplete?: boolean;
}

/** Throws UsageError if the nodes declare no such types. */
export function kindsOf({ entityTypes, hidesUndeclared }: DeclaredSchema, wanted: WantedKinds): ImportKinds {
  const types = wanted.allowIncomplete === true ? entityTypes.map(requiringNothing) : entityTypes;
  const { type, edge } = wanted;
  const owners = types.filter((each) => type === undefined || each.type === type);
  const kinds = chosenKinds(types, edge === undefined ? wanted : { ...wanted, edge: associationTypeOf(edge, owners) });
  return { ...kinds, hidesUndeclared };
}

function requiringNothing(type: DeclaredType): DeclaredType {
  return { ...type, associations: type.associations.map((each) => ({ ...each, isRequired: false })) };
}

/** The association type that `--edge` names: by itself, or by its field, as in `tags` and `Photo.tags`. Throws UsageError if several fit. */
export function associationTypeOf(edge: string, owners: readonly DeclaredType[]): string {
  const all = owners.flatMap((owner) =>
    owner.associations.map((each) => ({ ...each, path: `${owner.type}.${each.field}` })),
  );
  if (all.some(({ type }) => type === edge)) return edge;
  const fitting = all.filter(({ field, path }) => field === edge || path === edge);
  const [type = edge, ...others] = new Set(fitting.map((each) => each.type));
  if (others.length > 0)
    throw new UsageError(`Several types have ${edge}. Name one of ${fitting.map(({ path }) => path).join(', ')}.`);
  return type;
}

function chosenKinds(types: readonly DeclaredType[], { type, edge }: WantedKinds): ImportKinds {
  if ((type === undefined || type === user.type) && edge === undefined) {
    const owner = types.find(
      (each) => each.type === user.type && each.associations.some((own) => own.type === 'friend'),
    );
    if (owner !== undefined) return withEdges(entitiesOf(owner, types), owner, 'friend', types);
  }
  const name = type ?? (edge === undefined ? user.type : undefined);
  const owner =
    name === undefined
      ? types.find(({ associations }) => associations.some((each) => each.type === edge))
      : typeNamed(name, types);
  if (owner === undefined) throw noAssociation(edge, type, types);
  const own = entitiesOf(owner, types);
  const entities = { ...own, properties: new Map([...ofEveryEntity, ...own.properties]) };
  if (edge === undefined) return entities;
  return withEdges(entities, owner, edge, types);
}

/** Throws UsageError if the nodes declare no such type. */
export function typeNamed(name: string, types: readonly DeclaredType[]): DeclaredType {
  const found = types.find(({ type }) => type === name);
  if (found !== undefined) return found;
  const all = types.map(({ type }) => type).join(', ') || 'none';
  throw new UsageError(`There is no entity type ${name}. The nodes declare ${all}.`);
}

export function noAssociation(
  edge: string | undefined,
  type: string | undefined,
  types: readonly DeclaredType[],
): UsageError {
  const all = types.flatMap(({ associations }) => associations.map((each) => each.type));
  return new UsageError(
    `There is no association type ${edge}${type === undefined ? '' : ` from ${type}`}. The nodes declare ${[...new Set(all)].join(', ') || 'none'}.`,
  );
}

function entitiesOf(owner: DeclaredType, types: readonly DeclaredType[]): ImportKinds {
  const kind = namedKind(owner);
  const foreignKeys = owner.associations.flatMap(({ field, type, isList, isRequired, to }) => {
    const target = to.length === 1 ? types.find((each) => each.type === to[0]) : undefined;
    if (isList || target === undefined) return [];
    return [[field, { field, type, to: namedKind(target), isRequired }] as const];
  });
  return {
    from: kind,
    to: kind,
    association: null,
    isSymmetric: false,
    properties: new Map([...kindsIn(owner.properties), ['createdAt', 'time']]),
    edgeProperties: new Map(),
    checks: checksOf(owner),
    edgeChecks: new Map(),
    associationFields: owner.associations,
    foreignKeys: new Map(foreignKeys),
  };
}

function withEdges(
  entities: ImportKinds,
  owner: DeclaredType,
  edge: string,
  types: readonly DeclaredType[],
): ImportKinds {
  const association = owner.associations.find(({ type }) => type === edge);
  if (association === undefined) throw noAssociation(edge, owner.type, [owner]);
  const { inverse, to, properties } = association;
  const targets = types.filter(({ type }) => to.includes(type));
  // Of several types, the first one that has a field for the inverse.
  const target =
    targets.length === 1
      ? targets[0]
      : targets.find(({ associations }) => associations.some(({ type }) => type === inverse));
  return {
    ...entities,
    to: target === owner ? entities.from : namedKind(target),
    association: edge,
    isSymmetric: inverse === edge,
    edgeProperties: kindsIn(properties),
    edgeChecks: checksOf(association),
  };
}

function kindsIn(properties: DeclaredType['properties']): ReadonlyMap<string, ValueKind> {
  return new Map(
    properties.flatMap((property): readonly (readonly [string, ValueKind])[] => {
      const kind = kindOfValue(property);
      if (property.isList) return [[property.name, `${kind}[]`]];
      return [[property.name, kind === 'given' ? 'json' : kind]];
    }),
  );
}

function namedKind(of: DeclaredType | undefined): NamedKind {
  if (of === undefined)
    throw new UsageError('The association leads to several types, so an import cannot find its ends.');
  const { associations, key, singular, type } = of;
  const required = associations.filter(({ isRequired }) => isRequired).map(({ field }) => field);
  return { type, key: key ?? 'id', singular, required, ...(key === null && { isKeyless: true }) };
}

/** The `plain` titles under which tables have the key of an entity of this kind: `Person`, `person_id`, `Person.handle`. */
export function titlesOfKey({ type, key }: NamedKind): readonly string[] {
  return ['', 'id', key].map((ending) => plain(`${type}${ending}`));
}

/** A field that reads the graph. Only an operation with such a field waits until it is linearizable. */
export function anyRead([first]: readonly DeclaredType[]): string {
  return first === undefined ? '' : `entities(type: "${first.type}", first: 0) { nodes { id } }`;
}
