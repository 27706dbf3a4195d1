import { createHash } from 'node:crypto';
import { sql, type Kysely, type RawBuilder } from 'kysely';
import type { StoreQuery } from '#server/graph/cache-key.ts';
import type { Association, Entity, JsonValue, Properties } from '#server/graph/entity.ts';
import type { AssociationType, EntityId } from '#server/graph/identifiers.ts';
import { isLongProperty } from '#server/graph/declarations.ts';
import type { AnyIndexedQuery } from '#server/graph/query/indexed-query.ts';
import { operators } from '#server/graph/query/operators.ts';
import { touchedBy } from '#server/graph/query/touched-by.ts';
import { tagsVersion } from '#server/graph/posts/post-text.ts';
import { orderPrefix, valueOfEntity, type IndexedProperty } from '#server/graph/query/property-indexes.ts';
import { piecesOf } from '#server/graph/query/sorted-text.ts';
import { searchedTexts, wordsAndParts, type SearchedType } from '#server/graph/query/word-search.ts';
import { foldingVersion } from '#server/graph/query/fold-letters.ts';
import { wordsVersion } from '#server/graph/query/search-words.ts';
import { valueIn } from '#server/graph/schema-names.ts';
import { backfillCountedWords } from './counted-words.ts';
import { piecesKey } from './criteria.ts';
import { hasChanged, type EntityUpdate } from './entity-updates.ts';
import type { Migrations, Migration } from './migrations.ts';
import { rowsInSlices } from './rows-in-slices.ts';
import { addedTables, allTables, type Tables } from './tables.ts';
import { insertInto, removalBy, statementOf, type RowWrite, type SqlValue, type Statement } from './engine.ts';
import { oncePer } from '#server/graph/once-per.ts';

/** An index in the database. `isPieces`: it has a row for each piece of a long text, and none for other values. */
type StoredIndex = IndexedProperty & { readonly isPieces?: true };

/** The new rows of an entity in the index with this key. There may be none: a short text has no rows in an index of pieces. */
export interface ChangedValues {
  readonly id: EntityId;
  readonly key: string;
  readonly rows: readonly Tables['entity_value'][];
}

/** Adds an index of pieces for each text. They come last, since fewer queries need them. */
export function storedIndexes(declared: readonly IndexedProperty[]): readonly StoredIndex[] {
  const texts = declared.filter(({ form }) => form.wholeOf !== undefined);
  return [
    ...declared,
    ...texts.map((index) => ({
      ...index,
      form: { ...index.form, key: piecesKey(index.form.key) },
      isPieces: true as const,
    })),
  ];
}

/** The indexes that the schema declares: which of them can be used, and the rows that entities and associations have in them. */
export class EntityIndexes {
  readonly #ofEntities: ReadonlyMap<string, readonly StoredIndex[]>;
  readonly #ofAssociations: ReadonlyMap<string, readonly StoredIndex[]>;
  readonly #migrations: Migrations;

  constructor(declared: readonly IndexedProperty[], migrations: Migrations) {
    this.#migrations = migrations;
    const byType = (indexes: readonly IndexedProperty[]) => Map.groupBy(storedIndexes(indexes), ({ type }) => type);
    this.#ofEntities = byType(declared.filter(({ from }) => from === undefined));
    this.#ofAssociations = byType(declared.filter(({ from }) => from !== undefined));
  }

  /** False if no entity type has an index, or if the table is missing, for example because this user may not create it. */
  get areWritten(): boolean {
    return this.#ofEntities.size > 0 && this.#migrations.hasTable('entity_value');
  }

  rowsOf(entity: Entity): readonly Tables['entity_value'][] {
    return (this.#ofEntities.get(entity.type) ?? []).flatMap((index) => entityValues(index, entity));
  }

  /** The keys of the indexes of a type whose rows are written. */
  keysOf(type: string): readonly string[] {
    return (this.#ofEntities.get(type) ?? []).map(({ form }) => form.key);
  }

  /** The rows that an update replaces. Those of an index that is being built may be outdated, so they are among them. */
  changedValuesOf(update: EntityUpdate): readonly ChangedValues[] {
    const isChanged = (index: StoredIndex): boolean =>
      hasChanged(update, index.property) || !this.#migrations.isDone(indexName(index));
    return this.#valuesIn(update.entity, isChanged);
  }

  /** The rows that may have changed although the entity has kept its version. */
  computedValuesOf(entity: Entity): readonly ChangedValues[] {
    return this.#valuesIn(entity, ({ property }) => property.computed !== undefined);
  }

  #valuesIn(entity: Entity, isWanted: (index: StoredIndex) => boolean): readonly ChangedValues[] {
    return (this.#ofEntities.get(entity.type) ?? [])
      .filter(isWanted)
      .map((index) => ({ id: entity.id, key: index.form.key, rows: entityValues(index, entity) }));
  }

  /** Whether this is the key of an enum or a Boolean. */
  hasFewValues(type: string, key: string): boolean {
    const property = this.#ofEntities.get(type)?.find(({ form }) => form.key === key)?.property;
    return property?.values !== undefined || property?.kind === 'Boolean';
  }

  get leftovers(): Migrations['leftovers'] {
    return this.#migrations.leftovers;
  }

  hasAssociation(type: AssociationType): boolean {
    return this.#ofAssociations.has(type) && this.#migrations.hasTable('association_value');
  }

  rowsOfAssociation({ from, type, to, properties }: Association): readonly Tables['association_value'][] {
    const indexes = this.hasAssociation(type) ? (this.#ofAssociations.get(type) ?? []) : [];
    return indexes.flatMap((index) => associationValues(index, { from, to, properties }));
  }

  /** A property by which the query searches or sorts, although its index does not hold everything yet; else null. */
  missing(query: AnyIndexedQuery): string | null {
    for (const each of touchedBy(query)) {
      if (each.kind !== 'property') continue;
      const declared = (each.isOfAssociation ? this.#ofAssociations : this.#ofEntities).get(each.type);
      const isComplete = (key: string): boolean =>
        declared?.some((index) => index.form.key === key && this.#migrations.isDone(indexName(index))) ?? false;
      const keys =
        each.operator && operators[each.operator].needsWholeText
          ? [each.property, piecesKey(each.property)]
          : [each.property];
      if (!keys.every(isComplete)) return each.property;
    }
    return null;
  }
}

/** The key of an index that the query needs and that is not complete, or `@search` for that of the words. Null: there is none. */
export function missingIndex(
  {
    indexes,
    search,
  }: {
    readonly indexes: Pick<EntityIndexes, 'missing'>;
    readonly search: Pick<EntitySearch, 'isComplete' | 'isRanked'>;
  },
  query: AnyIndexedQuery,
): string | null {
  // The node that asks may have another schema, under which the words are in another table.
  const lacksWords = touchedBy(query).some(
    (each) => each.kind === 'words' && !(search.isComplete(each.type) && search.isRanked(each.type) === each.isRanked),
  );
  return lacksWords ? '@search' : indexes.missing(query);
}

export function usesIndex(query: StoreQuery): query is AnyIndexedQuery {
  return query.kind === 'indexed' || query.kind === 'count-indexed' || query.kind === 'groups';
}

/** The words by which entities are found, and for which types the database has all of them. */
export class EntitySearch {
  readonly #types: ReadonlyMap<string, SearchedType>;
  readonly #migrations: Pick<Migrations, 'isDone' | 'hasTable'>;

  constructor(searched: readonly SearchedType[], migrations: Pick<Migrations, 'isDone' | 'hasTable'>) {
    this.#types = new Map(searched.map((each) => [each.type, each]));
    this.#migrations = migrations;
  }

  rowsOf(entity: Entity): readonly Tables['entity_word'][] {
    const { type, id } = entity;
    const searched = this.#types.get(type);
    return searched === undefined || searched.isRanked === true
      ? []
      : entityWords(searched, entity).map((word) => ({ type, word, id }));
  }

  /** Whether the stored words of the entity are still right. Until they are built, they may be those of another schema. */
  keepsWords(update: EntityUpdate): boolean {
    const searched = this.#types.get(update.entity.type);
    if (searched === undefined || !this.#migrations.isDone(searchName(searched))) return false;
    return !searched.properties.some((property) => hasChanged(update, property));
  }

  /** The types whose words are written to `counted_word`. */
  get counted(): readonly SearchedType[] {
    return this.#migrations.hasTable('counted_word')
      ? [...this.#types.values()].filter(({ isRanked }) => isRanked)
      : [];
  }

  isRanked(type: string): boolean {
    return this.#types.get(type)?.isRanked === true;
  }

  /** False while the words of entities that were there before are still written. */
  isComplete(type: string): boolean {
    const searched = this.#types.get(type);
    return searched !== undefined && this.#migrations.isDone(searchName(searched));
  }
}

const startsPerStep = 500;
const associationsPerStep = 2_000;
/** After the ids of all entities. */
const end = Number.MAX_SAFE_INTEGER;

/** The name of the migration. It changes with everything that determines the values, so that the index is then built again. */
const indexName = oncePer(({ type, from, property, form }: IndexedProperty): string => {
  const { kind, defaultValue = null, computed } = property;
  const holder = from === undefined ? computed?.key : 'association';
  const text = JSON.stringify([type, form.key, kind, defaultValue, ...(holder === undefined ? [] : [holder])]);
  return `index ${digestOf(text)}`;
});

function digestOf(text: string): string {
  return createHash('sha256').update(text).digest('hex').slice(0, 40);
}

/** Whether a row belongs to the index, or to one that held the same enum in another order. */
function isOfIndex({ property, form }: StoredIndex): RawBuilder<unknown> {
  if (form.key === property.name || form.textOrder !== undefined) return sql`property = ${form.key}`;
  const prefix = orderPrefix(property.name);
  return sql`property >= ${prefix} and property < ${`${prefix}~`}`;
}

function valuesOf({ form, isPieces }: StoredIndex, value: JsonValue | undefined): readonly string[] {
  if (!isPieces) return [form.valueOf(value)];
  // Most texts need not be folded to see that they are short: a character of ASCII becomes at most two bytes.
  const isShort = typeof value === 'string' && value.length < 128 && /^[ -~]*$/.test(value);
  return isShort ? [] : piecesOf(form.wholeOf?.(value) ?? '');
}

function entityValues(index: StoredIndex, entity: StoredEntity): readonly Tables['entity_value'][] {
  const { type, id } = entity;
  return valuesOf(index, valueOfEntity(index.property, entity)).map((value) => ({
    type,
    property: index.form.key,
    value,
    id,
  }));
}

function associationValues(
  index: StoredIndex,
  { from, to, properties }: EdgePosition & Pick<Association, 'properties'>,
): readonly Tables['association_value'][] {
  const row = { from_id: from, type: index.type, property: index.form.key, id: to };
  return valuesOf(index, valueIn(index.property, properties)).map((value) => ({ ...row, value }));
}

/** What the rows of an entity in other tables follow from. */
type StoredEntity = Pick<Entity, 'id' | 'type' | 'properties' | 'createdAt' | 'updatedAt'>;

/** Writes the values of the entities or associations that were there before the index. */
export function indexMigration(index: StoredIndex): Migration {
  const { type, from } = index;
  const name = indexName(index);
  if (from !== undefined)
    return {
      name,
      tables: { association_value: addedTables.association_value },
      ...backfillAssociations(index, from),
    };
  return {
    name,
    tables: { entity_value: addedTables.entity_value },
    backfill: backfillTable({
      table: 'entity_value',
      type,
      replaced: isOfIndex(index),
      rowsOf: (entity) => entityValues(index, entity),
    }),
  };
}

/** An association, in the order of this migration. */
interface EdgePosition {
  readonly from: number;
  readonly to: number;
}

/** Goes from entity to entity. The position within a long list is only in memory: after an interruption the list is written again. */
function backfillAssociations(
  index: StoredIndex,
  startTypes: readonly string[],
): Pick<Migration, 'begin' | 'backfill'> {
  const { type } = index;
  let within: EdgePosition | null = null;
  return {
    begin: () => {
      within = null;
    },
    backfill: async (db, { after }) => {
      const starts = await startsAfter(db, startTypes, after);
      const last = starts.length < startsPerStep ? end : (starts.at(-1) ?? end);
      const begin: EdgePosition = within ?? { from: after, to: end };
      const edges = await edgesAfter(db, { type, starts, begin });
      const cut = edges.length < associationsPerStep ? undefined : edges.at(-1);
      within = cut === undefined ? null : { from: cut.from_id, to: cut.to_id };
      const reached: EdgePosition = within ?? { from: last, to: end };
      // Associations may have been changed and removed by a version that does not know the index.
      const gone = sql`delete from association_value where type = ${type} and ${isOfIndex(index)}
        and from_id >= ${begin.from} and (from_id > ${begin.from} or id > ${begin.to})
        and from_id <= ${reached.from} and (from_id < ${reached.from} or id <= ${reached.to})`;
      const rows = await rowsInSlices(edges, ({ from_id: from, to_id: to, properties }) =>
        associationValues(index, { from, to, properties: JSON.parse(properties) as Properties }),
      );
      // An unfinished list comes after this position, so that it is written again after an interruption.
      const position = within === null ? last : within.from - 1;
      return {
        rows: replacement('association_value', statementOf(db, gone), rows),
        position: position === end ? null : position,
      };
    },
  };
}

async function startsAfter(db: Kysely<Tables>, types: readonly string[], after: number): Promise<readonly number[]> {
  const found = await db
    .selectFrom('entity')
    .select('id')
    .where('type', 'in', types)
    .where('id', '>', after)
    .orderBy('id')
    .limit(startsPerStep)
    .execute();
  return found.map(({ id }) => id);
}

async function edgesAfter(
  db: Kysely<Tables>,
  wanted: { readonly type: string; readonly starts: readonly number[]; readonly begin: EdgePosition },
) {
  const { type, starts, begin } = wanted;
  if (starts.length === 0) return [];
  return db
    .selectFrom('association')
    .select(['from_id', 'to_id', 'properties'])
    .where('type', '=', type)
    .where('from_id', 'in', starts)
    .where((where) => where.or([where('from_id', '>', begin.from), where('to_id', '>', begin.to)]))
    .orderBy('from_id')
    .orderBy('to_id')
    .limit(associationsPerStep)
    .execute();
}

/** The name of the migration. It changes with everything that determines the words, so that they are then written again. */
const searchName = oncePer((searched: SearchedType) => `words ${wordsVersion} ${searchDigest(searched)}`);

function searchDigest({ type, properties, ofPosts = false, isRanked = false }: SearchedType): string {
  const texts = properties.map((property) => {
    const { name, defaultValue = null, searchWeight = 1 } = property;
    return JSON.stringify([
      name,
      defaultValue,
      ...(isRanked ? [searchWeight, isLongProperty(property), tagsVersion] : []),
    ]);
  });
  const text = JSON.stringify([foldingVersion, type, texts.sort(), ...(ofPosts ? ['posts'] : [])]);
  return digestOf(text);
}

/** The words of an entity, and then their parts. */
export function entityWords(searched: SearchedType, entity: Pick<Entity, 'properties'>): readonly string[] {
  return wordsAndParts(searched, searchedTexts(searched, entity));
}

/** Writes the words of the entities that were there before the type was searched, or that were folded differently. */
export function searchMigration(searched: SearchedType): Migration {
  const { type } = searched;
  const name = searchName(searched);
  if (searched.isRanked === true)
    return { name, tables: { counted_word: addedTables.counted_word }, backfill: backfillCountedWords(searched) };
  return {
    name,
    // The table is there in every version.
    tables: {},
    backfill: backfillTable({
      table: 'entity_word',
      type,
      replaced: sql`1 = 1`,
      rowsOf: (entity) => entityWords(searched, entity).map((word) => ({ type, word, id: entity.id })),
    }),
  };
}

/**
 * Nodes of 0.9.0 record the parts and tags of words under names of their own, and search without parts while they write
 * them again. `searchMigration` has all these rows, so these migrations follow it and only keep the records current.
 */
export function impliedMigrations(searched: SearchedType): readonly Migration[] {
  if (searched.isRanked === true) return [];
  return ['parts', ...(searched.ofPosts ? [`tags ${tagsVersion}`] : [])].map((kind) => ({
    name: `${kind} ${searchDigest(searched)}`,
    tables: {},
    backfill: () => Promise.resolve({ rows: [], position: null }),
  }));
}

const entitiesPerStep = 500;
/** A step ends with the entity that reaches this number. */
const rowsPerStep = 5_000;

type Row = Readonly<Record<string, SqlValue>>;

/** Deletes the old rows of a table, and inserts the new ones. */
function replacement(table: keyof Tables, gone: Statement, rows: readonly Row[]): readonly RowWrite[] {
  const columns = Object.keys(allTables[table].columns);
  return [
    removalBy(gone),
    insertInto(
      table,
      columns,
      rows.flatMap((each) => columns.map((column) => each[column] ?? null)),
    ),
  ];
}

/** Writes the rows that a table has for the entities of one type, for those that were there before, while the database serves. */
function backfillTable(options: {
  readonly table: 'entity_word' | 'entity_value';
  readonly type: string;
  /** Which rows of the type are replaced. */
  readonly replaced: RawBuilder<unknown>;
  readonly rowsOf: (entity: StoredEntity) => readonly Row[];
}): Migration['backfill'] {
  const { table, type, replaced, rowsOf } = options;
  return async (db, { after, flavour }) => {
    const page = await db
      .selectFrom('entity')
      .select(['id', 'properties', 'created_at', 'updated_at'])
      .where('type', '=', type)
      .where('id', '>', after)
      .orderBy('id')
      .limit(entitiesPerStep)
      .execute();
    let [position, rowsSoFar] = [after, 0];
    const rows = await rowsInSlices(page, ({ id, properties, created_at: createdAt, updated_at: updatedAt }) => {
      if (rowsSoFar >= rowsPerStep) return [];
      const own = rowsOf({
        id: id as EntityId,
        type,
        properties: JSON.parse(properties) as Properties,
        createdAt,
        updatedAt,
      });
      position = id;
      rowsSoFar += own.length;
      return own;
    });
    const isLast = page.length < entitiesPerStep && position === (page.at(-1)?.id ?? after);
    // The sign makes SQLite use the range of ids. It would otherwise read all rows of the type in each step.
    const typeColumn = sql.raw(flavour === 'sqlite' && !isLast ? '+type' : 'type');
    // Entities may have been changed and removed by a version that does not write these rows.
    const gone = sql`delete from ${sql.table(table)}
      where ${typeColumn} = ${type} and ${replaced} and id > ${after} and id <= ${isLast ? Number.MAX_SAFE_INTEGER : position}`;
    return { rows: replacement(table, statementOf(db, gone), rows), position: isLast ? null : position };
  };
}
