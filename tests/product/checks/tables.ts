/** Looks for rows that no query shows: those that a deletion has left behind, and counts that are wrong. */
import { deepStrictEqual } from 'node:assert/strict';
import { DatabaseSync } from 'node:sqlite';
import { fieldOf, type App } from '../model/app.ts';
import { sum, type Graph } from '../model/graph.ts';
import { storedAssociationType } from '../site/names.ts';
import type { Site } from '../site/site.ts';

export async function auditTables(site: Site, graph: Graph): Promise<void> {
  const database = new DatabaseSync(await site.copyDatabase(), { readOnly: true });
  try {
    const found = Object.entries(faultyRows(graph.app)).flatMap(([fault, sql]) =>
      database
        .prepare(sql)
        .all()
        .map((row) => `${fault}: ${JSON.stringify(row)}`),
    );
    deepStrictEqual(found, []);
    const compare = (table: string, type: string, count: number): void => {
      const row = database.prepare(`select count(*) as count from ${table} where type = ?`).get(type);
      deepStrictEqual({ type, ...row }, { type, count });
    };
    for (const { name } of graph.app.types) compare('entity', name, graph.all(name).length);
    for (const field of graph.app.fields) {
      const count = sum(graph.all().map(({ ends }) => ends[field.name]?.length ?? 0));
      if (!fieldOf(graph.app, field.inverse).isOneWay)
        compare('association', storedAssociationType(graph.app, field), count);
    }
  } finally {
    database.close();
  }
}

function faultyRows(app: App): Record<string, string> {
  const orphans = (table: string, column = 'id'): string =>
    `select * from ${table} where ${column} not in (select id from entity)`;
  const differences = (one: string, other: string): string =>
    `select * from (${one} except ${other}) union all select * from (${other} except ${one})`;
  const pairs = app.fields
    .filter(({ isOneWay }) => !isOneWay)
    .map(
      (field) =>
        `('${storedAssociationType(app, field)}', '${storedAssociationType(app, fieldOf(app, field.inverse))}')`,
    );
  return {
    // The product keeps lists of its own at the id 1, which is no entity of the app.
    'an association without its start': `${orphans('association', 'from_id')} and from_id <> 1`,
    'an association without its inverse': `with pair (type, inverse) as (values ${pairs.join()})
      select to_id, inverse, from_id, time from association join pair using (type)
      except select from_id, type, to_id, time from association`,
    // The leader removes the key of a large deletion a moment after that has ended.
    'a key without its entity': `${orphans('entity_key')} and type <> '__Deletion'`,
    'a word without its entity': orphans('entity_word'),
    'an indexed value without its entity': orphans('entity_value'),
    'an unfinished deletion':
      'select id from entity_deleting union select id from entity where deleting_key is not null',
    'a wrong length of a list': differences(
      'select from_id, type, count from association_count',
      'select from_id, type, count(*) from association group by from_id, type',
    ),
    'a wrong number of entities': differences(
      'select type, count from entity_type_count where count <> 0',
      "select type, count(*) from entity where type <> '__Schema' group by type",
    ),
    'a wrong total of unused uploads': differences(
      `select sum(properties ->> 'bytes') from entity where type = '__PicturePayer'`,
      `select sum((properties ->> 'bytes') * (to_id not in (select from_id from association where type = '__PictureUse')
          and to_id in (select id from entity where coalesce(properties ->> 'type', properties ->> 'data') is not null)))
        from association where type = '__PictureCharge'`,
    ),
    'a long text that is lost or left behind': differences(
      `select id from entity where type = '__Text'`,
      `select each.value ->> 'id' from entity, json_each(properties) as each
        where each.type = 'object' and each.value ->> 'prototype' = '__Text'`,
    ),
  };
}
