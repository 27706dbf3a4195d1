import { existsSync, readFileSync } from 'node:fs';
import { connectToMysql } from './mysql-connection.ts';

/** The distinct statements that a database received. */
export interface StatementLog {
  texts(): Promise<readonly string[]>;
}

/** For SQLite, in nodes that load `sqlite-statements.ts` with the file in INSTAFACE_TEST_STATEMENTS. */
export function sqliteStatementLog(file: string): StatementLog {
  const texts = (): readonly string[] =>
    existsSync(file) ? readFileSync(file, 'utf8').split('\n').filter(Boolean) : [];
  return { texts: () => Promise.resolve(texts()) };
}

/** Enables the server's general query log. Needs a user who may set global variables. */
export async function mysqlStatementLog(url: string): Promise<StatementLog> {
  const run = async (...statements: readonly string[]): Promise<unknown> => {
    const connection = await connectToMysql(url);
    try {
      let rows: unknown = [];
      for (const sql of statements) [rows] = await connection.query(sql);
      return rows;
    } finally {
      await connection.end();
    }
  };
  await run(
    'set global general_log = 0',
    "set global log_output = 'TABLE'",
    'truncate table mysql.general_log',
    'set global general_log = 1',
  );
  return {
    texts: async () => {
      const rows = await run(
        'set global general_log = 0',
        "select distinct convert(argument using utf8mb4) as text from mysql.general_log where command_type in ('Query', 'Execute')",
      );
      return (rows as readonly { readonly text: string }[]).map(({ text }) => text);
    },
  };
}
