/** Reads single rows of a backup that `markOfBackup` has accepted. */
import { DatabaseSync } from 'node:sqlite';
import type { Association, Entity } from '#server/graph/entity.ts';
import type { EntityId } from '#server/graph/identifiers.ts';

/** `index` null: the backup has forgotten all its mutations, and the time is one before which they were committed. */
export function lastMutationOf(backup: string): { readonly index: number | null; readonly time: number } {
  using database = new DatabaseSync(backup, { readOnly: true });
  const last = database
    .prepare('select log_index, time from applied_mutation order by time desc, log_index desc limit 1')
    .get();
  if (last !== undefined) return { index: Number(last['log_index']), time: Number(last['time']) };
  return {
    index: null,
    time: Number(database.prepare('select expired_before from materialized').get()?.['expired_before']),
  };
}

export type BackupRows = ReturnType<typeof openBackupRows>;

export function openBackupRows(backup: string) {
  const database = new DatabaseSync(backup, { readOnly: true });
  const entities = database.prepare('select * from entity where id = ? and deleting_key is null');
  const keys = database.prepare('select id from entity_key where type = ? and unique_key = ?');
  const nextKeys = database.prepare('select min(unique_key) as next from entity_key where type = ? and unique_key > ?');
  const types = database.prepare('select type from entity where id = ?');
  const newestFirst = 'order by type, time desc, to_id desc';
  const edges = database.prepare(`select * from association where from_id = ? ${newestFirst}`);
  const lists = database.prepare(`select * from association where from_id = ? and type = ? ${newestFirst} limit ?`);
  // No index leads to `to_id`. With the plus, SQLite reads each list of the type once, and does not look up each id in it.
  const ends =
    database.prepare(`select association.* from association_count cross join association using (from_id, type)
    where association_count.type = ? and +to_id in (select value from json_each(?))`);
  return {
    /** Null also if its deletion had begun. */
    entity(id: EntityId): Omit<Entity, 'version' | 'deletingKey'> | null {
      const row = entities.get(id);
      if (row === undefined) return null;
      const times = { createdAt: Number(row['created_at']), updatedAt: Number(row['updated_at']) };
      return { id, type: String(row['type']), properties: JSON.parse(String(row['properties'])), ...times };
    },
    unique(type: string, key: string): EntityId | null {
      const row = keys.get(type, key);
      return row === undefined ? null : (Number(row['id']) as EntityId);
    },
    /** The next key of the type. Null if that was the last key of the type. */
    keyAfter(type: string, key: string): string | null {
      const next = nextKeys.get(type, key)?.['next'];
      return typeof next === 'string' ? next : null;
    },
    /** The type of an entity. Null if there is no such entity, not even one that is being deleted. */
    typeOf(id: EntityId): string | null {
      const row = types.get(id);
      return row === undefined ? null : String(row['type']);
    },
    associations: (from: EntityId) => edgesIn(edges.iterate(from)),
    list: (from: EntityId, type: string, lengthMax = -1) => [...edgesIn(lists.all(from, type, lengthMax))],
    leadingTo: (type: string, ids: Iterable<EntityId>) => edgesIn(ends.iterate(type, JSON.stringify([...ids]))),
    close: () => database.close(),
  };
}

export type BackupEdge = Omit<Association, 'version'>;

function* edgesIn(rows: Iterable<Readonly<Record<string, unknown>>>): Generator<BackupEdge> {
  for (const { from_id: from, type, to_id: to, time, properties } of rows)
    yield {
      from: Number(from) as EntityId,
      type: String(type),
      to: Number(to) as EntityId,
      time: Number(time),
      properties: JSON.parse(String(properties)),
    };
}
