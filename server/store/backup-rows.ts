/** Reads single rows of a backup that `markOfBackup` has accepted. */
import { DatabaseSync } from 'node:sqlite';
import type { Association, Entity } from '#server/graph/entity.ts';
import type { EntityId } from '#server/graph/identifiers.ts';

/** `index` null: the backup has forgotten all its mutations, and the time is one before which they were committed. */
export function lastMutationOf(backup: string): { readonly index: number | null; readonly time: number } {
  const database = new DatabaseSync(backup, { readOnly: true });
  try {
    const last = database
      .prepare('select log_index, time from applied_mutation order by time desc, log_index desc limit 1')
      .get();
    if (last !== undefined) return { index: Number(last['log_index']), time: Number(last['time']) };
    return {
      index: null,
      time: Number(database.prepare('select expired_before from materialized').get()?.['expired_before']),
    };
  } finally {
    database.close();
  }
}

export type BackupRows = ReturnType<typeof openBackupRows>;

export function openBackupRows(backup: string) {
  const database = new DatabaseSync(backup, { readOnly: true });
  const entities = database.prepare('select * from entity where id = ? and deleting_key is null');
  const keys = database.prepare('select id from entity_key where type = ? and unique_key = ?');
  const edges = database.prepare(
    'select association.* from association_count join association using (from_id, type) where from_id = ? and count <= ?',
  );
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
    *associations(from: EntityId, listLengthMax = Number.MAX_SAFE_INTEGER): Generator<Omit<Association, 'version'>> {
      for (const { type, to_id: to, time, properties } of edges.iterate(from, listLengthMax))
        yield {
          from,
          type: String(type),
          to: Number(to) as EntityId,
          time: Number(time),
          properties: JSON.parse(String(properties)),
        };
    },
    close: () => database.close(),
  };
}
