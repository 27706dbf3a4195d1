/**
 * The rows of indexes that have left the schema. Nothing reads them, but they hold copies of values. So they are
 * deleted when their entity or association changes, as in a purge.
 */
import type { Kysely } from 'kysely';
import { presentTables, type Flavour, type Tables } from './tables.ts';

/** Where such rows may be. Those of `entity_word` go with every change anyway. */
export interface LeftoverRows {
  readonly ofEntities: boolean;
  readonly ofAssociations: boolean;
  /** The entity types that have rows in `counted_word`. */
  readonly countedTypes: readonly string[];
}

export const noLeftoverRows: LeftoverRows = { ofEntities: false, ofAssociations: false, countedTypes: [] };

export async function findLeftoverRows(db: Kysely<Tables>, flavour: Flavour): Promise<LeftoverRows> {
  const present = await presentTables(db, flavour);
  return {
    ofEntities: present.has('entity_value'),
    ofAssociations: present.has('association_value'),
    countedTypes: present.has('counted_word') ? await countedTypesAfter(db, '') : [],
  };
}

/** It takes one look-up for each type, where `distinct` may read the whole table. */
async function countedTypesAfter(db: Kysely<Tables>, after: string): Promise<readonly string[]> {
  const next = await db
    .selectFrom('counted_word')
    .select('type')
    .where('type', '>', after)
    .orderBy('type')
    .limit(1)
    .executeTakeFirst();
  return next === undefined ? [] : [next.type, ...(await countedTypesAfter(db, next.type))];
}
