// An app that `app.ts` runs on a node and on mercurius. `Ids` is what a client knows of one server's contents.
import { marksFor, type PeerDatabase, type Value } from '../mercurius/database.ts';
import { oneOf, type Random } from './draws.ts';
import type { Limits } from './row.ts';

const rowsPerStatement = 1_000;

/** What each server gets. */
export type ForEach<Value> = Readonly<Record<'node' | 'mercurius', Value>>;

export type DrawRequest<Ids> = (
  random: Random,
  ids: Ids,
) => {
  readonly documents: ForEach<string>;
  readonly person: { readonly login: string };
  readonly variables: ForEach<object>;
};

/** A row of the results. Its goal and its bound are for the CPU time of mercurius, divided by that of a node. */
interface Kind<Ids> extends Limits {
  readonly name: string;
  readonly draw: DrawRequest<Ids>;
}

export interface ComparedApp<Ids> {
  /** Its schema is `NAME/NAME.graphql`, and its peer is its file in `mercurius/`. */
  readonly name: 'tracker' | 'chat' | 'friends';
  /** Further settings of the node. */
  readonly env?: Readonly<Record<string, string>>;
  /** The pages, then their mix, then the writes, which change what the pages show. */
  readonly kinds: readonly Kind<Ids>[];
  /** What a node allocates for a request of the kind that draws `anyPage`. */
  readonly allocatedKiB: Limits;
  readonly anyPage: Mix<Ids>;
  readonly anyWrite: DrawRequest<Ids>;
  readonly writeToNode: (url: string) => Promise<Ids>;
  readonly writeToTables: (database: PeerDatabase) => Promise<Ids>;
}

export const forBoth = <Value>(value: Value): ForEach<Value> => ({ node: value, mercurius: value });

/**
 * The document is that for a node. Mercurius has the conditions and orders in its statements, so it gets no arguments
 * that begin with `first`.
 */
export function documentsOf(node: string): ForEach<string> {
  return { node, mercurius: node.replaceAll(/\(first:[^)]*\)/g, '') };
}

/** Draws one of its parts. A part that is listed twice is twice as likely. */
type Mix<Ids> = DrawRequest<Ids> & { readonly parts: readonly DrawRequest<Ids>[] };

export function anyOf<Ids>(parts: readonly DrawRequest<Ids>[]): Mix<Ids> {
  const draw: DrawRequest<Ids> = (random, ids) => oneOf(parts, random)(random, ids);
  return Object.assign(draw, { parts });
}

/** `tables` has the rows of each table. `numbered`: those whose later rows get their ids from the database. */
export async function fillTables(
  database: PeerDatabase,
  tables: Readonly<Record<string, readonly (readonly Value[])[]>>,
  numbered: readonly string[] = [],
): Promise<void> {
  for (const [table, rows] of Object.entries(tables))
    for (let from = 0; from < rows.length; from += rowsPerStatement) {
      const some = rows.slice(from, from + rowsPerStatement);
      const marks = some.map((row) => `(${marksFor(row)})`).join();
      await database.execute(`insert ignore into ${table} values ${marks}`, some.flat());
    }
  if (database.isPostgres)
    for (const table of numbered) await database.define(`select setval('${table}_id_seq', max(id)) from ${table}`);
  await database.define(database.isPostgres ? 'vacuum analyze' : `analyze table ${Object.keys(tables).join()}`);
}
