import type { RowDataPacket } from 'mysql2/promise';
import { associationInverses } from './association-inverses.ts';
import { connectToMysql } from '#tests/support/services/mysql-connection.ts';

/** The inverse of the type of `a`. */
const inverse = `case a.type ${[...associationInverses].map(([type, its]) => `when '${type}' then '${its}'`).join(' ')} end`;
const lengths = 'select from_id, type, count(*) as length from association group by from_id, type';

/** Each query counts rows that contradict other rows. In a consistent graph all results are 0. */
const joins = {
  'associations without their inverse': `select count(*) as found from association a
    left join association b on b.from_id = a.to_id and b.to_id = a.from_id and b.type = ${inverse} where b.from_id is null`,
  'associations of an entity that does not exist': `select count(*) as found from association a
    left join entity e on e.id = a.from_id where e.id is null`,
  'lists with a wrong count': `select count(*) as found from (${lengths}) l
    left join association_count c on c.from_id = l.from_id and c.type = l.type where c.count is null or c.count <> l.length`,
  'counts of lists that do not exist': `select count(*) as found from association_count c
    left join (${lengths}) l on c.from_id = l.from_id and c.type = l.type where l.length is null`,
} as const;

/** Describes the inconsistencies of a graph in MySQL. Empty if associations, inverses and counts agree. */
export async function antiJoins(url: string): Promise<readonly string[]> {
  const connection = await connectToMysql(url);
  try {
    const found: string[] = [];
    for (const [what, sql] of Object.entries(joins)) {
      const [[row]] = await connection.query<RowDataPacket[]>(sql);
      const count = Number(row?.['found']);
      if (!Number.isInteger(count)) throw new Error(`no count of ${what}`);
      if (count > 0) found.push(`${count} ${what}`);
    }
    return found;
  } finally {
    await connection.end();
  }
}
