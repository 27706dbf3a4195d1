/**
 * Writes `counted_word`, the index of the types whose searches can be ordered by relevance. Each long text has rows of its own. So a change of
 * its entity neither loads the text nor writes its words again.
 */
import { sql, type Kysely } from 'kysely';
import type { Entity, Properties } from '#server/graph/entity.ts';
import type { EntityId } from '#server/graph/identifiers.ts';
import { isLongProperty } from '#server/graph/declarations.ts';
import { textIn } from '#server/graph/long-texts.ts';
import { longTextsOf, wordsInEntity } from '#server/graph/query/counted-texts.ts';
import { lengthWord, sectionsOf, WordCounts } from '#server/graph/query/word-counts.ts';
import type { SearchedType } from '#server/graph/query/word-search.ts';
import { removalBy, statementOf, type RowWrite, type SqlValue } from './engine.ts';
import type { Migration } from './migrations.ts';
import type { RowChanges } from './row-changes.ts';
import { rowsInSlices } from './rows-in-slices.ts';
import type { Flavour, Tables } from './tables.ts';

type Stored = Pick<Entity, 'id' | 'properties'>;
/** Has the long texts whose words are written, by their ids. */
type Texts = ReadonlyMap<EntityId, Stored>;

/** The `text_id` of the texts that are stored in the entity itself. */
const inEntity = 0;
const wordsPerBatch = 1_000;
/** A removal does not show how many words it deletes, so it gets the time for a large text. */
const removals = { short: { rowsEach: 100, rowsMax: 200 }, long: { rowsEach: 10_000, rowsMax: 4 } };
const entitiesPerStep = 200;
/** A step of the backfill ends with the entity that reaches this size. */
const bytesPerStep = 128 * 1024;

/**
 * The statements for the entities of one type, in the order in which they must run. `reworded`: the stored entities of
 * any type whose words are written again.
 */
export async function countedWordWrites(
  flavour: Flavour,
  searched: SearchedType,
  { entitiesPut, removedTypes }: RowChanges,
  reworded: readonly Entity[],
): Promise<readonly RowWrite[]> {
  const { type } = searched;
  const updated = reworded.filter((entity) => entity.type === type);
  const created = entitiesPut.flatMap(({ entity, change }) =>
    entity.type === type && change === 'created' ? entity : [],
  );
  const removed = [...removedTypes].flatMap(([id, own]) => (own === type ? { id, kept: [] } : []));
  if (updated.length + created.length + removed.length === 0) return [];
  // A long text changes only in an entry that also puts its entity.
  const texts: Texts = new Map(entitiesPut.map(({ entity }) => [entity.id, entity]));
  const replaced = updated.map((entity) => ({
    id: entity.id,
    kept: longTextsOf(searched, entity).flatMap(({ id }) => (texts.has(id) ? [] : id)),
  }));
  return [
    removal(searched, [...removed, ...replaced]),
    await insertion(flavour, searched, [...updated, ...created], texts),
  ];
}

/** Deletes the words of changed entities whose type is no longer ranked (`leftover-rows.ts`). */
export function leftoverWordRemovals(type: string, { entitiesPut, removedTypes }: RowChanges): readonly RowWrite[] {
  const values = [
    ...entitiesPut.flatMap(({ entity, change }) => (entity.type === type && change === 'updated' ? entity.id : [])),
    ...[...removedTypes].flatMap(([id, own]) => (own === type ? id : [])),
  ];
  const statement = { head: 'delete from counted_word where ', row: 'id = ?', joiner: ' or ', tail: '', width: 1 };
  return values.length === 0 ? [] : [{ kind: 'removal', ...statement, values, ...removals.long }];
}

/** Writes the words of the entities that were there before, and removes those that they had in `entity_word`. */
export function backfillCountedWords(searched: SearchedType): Migration['backfill'] {
  const { type } = searched;
  return async (db, { after, flavour }) => {
    const { entities, position } = await nextEntities(db, searched, after);
    const ids = entities.flatMap((entity) => longTextsOf(searched, entity).map(({ id }) => id));
    const stored = ids.length === 0 ? [] : await selectEntities(db).where('id', 'in', ids).execute();
    const texts: Texts = new Map(stored.map(parsed).map((text) => [text.id, text]));
    const gone = ['entity_word', 'counted_word'].map((table) => {
      // With the plain column, a planner may read all words of the type in each step.
      const rows = sql`delete from ${sql.table(table)}
        where concat(type, '') = ${type} and id > ${after} and id <= ${position ?? Number.MAX_SAFE_INTEGER}`;
      return { ...removalBy(statementOf(db, rows)), rowsEach: bytesPerStep };
    });
    return { rows: [...gone, await insertion(flavour, searched, entities, texts)], position };
  };
}

/** `position`: null if they are the last ones. */
async function nextEntities(db: Kysely<Tables>, searched: SearchedType, after: number) {
  const later = selectEntities(db).where('type', '=', searched.type).where('id', '>', after);
  const entities: Stored[] = [];
  let bytes = 0;
  for (const row of await later.orderBy('id').limit(entitiesPerStep).execute()) {
    const entity = parsed(row);
    entities.push(entity);
    bytes += longTextsOf(searched, entity).reduce((sum, text) => sum + text.bytes, row.properties.length);
    if (bytes >= bytesPerStep || entities.length === entitiesPerStep) return { entities, position: entity.id };
  }
  return { entities, position: null };
}

function selectEntities(db: Kysely<Tables>) {
  return db.selectFrom('entity').select(['id', 'properties']);
}

function parsed({ id, properties }: Pick<Tables['entity'], 'id' | 'properties'>): Stored {
  return { id: id as EntityId, properties: JSON.parse(properties) as Properties };
}

/** Deletes the rows of entities, except for those of the long texts that they have kept. */
function removal(
  { properties }: SearchedType,
  entities: readonly { readonly id: EntityId; readonly kept: readonly EntityId[] }[],
): RowWrite {
  const long = properties.filter(isLongProperty);
  const row = `(id = ?${' and text_id <> ?'.repeat(long.length)})`;
  const values = entities.flatMap(({ id, kept }) => [id, ...long.map((_, nth) => kept[nth] ?? -1)]);
  const statement = { head: 'delete from counted_word where ', row, joiner: ' or ', tail: '', width: 1 + long.length };
  return { kind: 'removal', ...statement, values, ...(long.length === 0 ? removals.short : removals.long) };
}

/** Some words of one text, with their counts. */
interface Batch {
  readonly id: EntityId;
  readonly textId: number;
  readonly counts: readonly (readonly [string, number])[];
}

/** SQLite gets each batch as JSON: copying a million single values to its thread would block this one. */
async function insertion(
  flavour: Flavour,
  searched: SearchedType,
  entities: readonly Stored[],
  texts: Texts,
): Promise<RowWrite> {
  const { type } = searched;
  const batches = entities.values().flatMap((entity) => batchesOf(searched, entity, texts));
  let rows = 0;
  const values = await rowsInSlices(batches, (batch): readonly SqlValue[] => {
    if (batch === null) return [];
    const { id, textId, counts } = batch;
    rows += counts.length;
    if (flavour === 'mysql') return counts.flatMap(([word, count]) => [type, id, textId, word, count]);
    return [type, id, textId, `{${counts.map(([word, count]) => `${JSON.stringify(word)}:${count}`).join()}}`];
  });
  const head = 'replace into counted_word (type, id, text_id, word, count) ';
  const common = { joiner: ',', tail: '', values };
  if (flavour === 'mysql')
    return { ...common, head: `${head}values `, row: '(?,?,?,?,?)', width: 5, rowsMax: wordsPerBatch };
  const [row, width] = ['select ?, ?, ?, key, value from json_each(?)', 4];
  return { ...common, head, row, width, rowsMax: 1, rowsEach: rows / Math.max(1, values.length / width) };
}

/** Yields null after each section of a long text, so that the caller can pause. */
function* batchesOf(searched: SearchedType, entity: Stored, texts: Texts): Generator<Batch | null, undefined> {
  yield* inBatches(entity.id, inEntity, wordsInEntity(searched, entity));
  for (const { id, weight } of longTextsOf(searched, entity).filter((text) => texts.has(text.id))) {
    const words = new WordCounts(searched);
    for (const section of sectionsOf(textIn(texts.get(id)))) {
      words.addSection(section, weight);
      yield null;
    }
    yield* inBatches(entity.id, id, words);
  }
}

function* inBatches(id: EntityId, textId: number, words: WordCounts): Generator<Batch, void> {
  let counts: [string, number][] = [];
  for (const each of words.counts) {
    if (counts.push(each) < wordsPerBatch) continue;
    yield { id, textId, counts };
    counts = [];
  }
  yield { id, textId, counts: [...counts, [lengthWord, words.length]] };
}
