// What the programs in this folder share. `start-mercurius.ts` starts them with the URL of their database.
import Fastify, { type FastifyRequest } from 'fastify';
import type { AddressInfo } from 'node:net';
import mercurius, { type MercuriusOptions } from 'mercurius';
import { openDatabase, type Value } from './database.ts';

declare module 'mercurius' {
  interface MercuriusContext {
    /** The id of the person who asks. */
    readonly me: number;
  }
}

export const database = await openDatabase(process.argv[2] ?? '');
export const { rowsOf } = database;

/** Runs a statement that has the rules among its conditions. */
export async function change(sql: string, values: readonly Value[]): Promise<void> {
  const { affectedRows } = await database.execute(sql, values);
  if (affectedRows === 0) throw new Error('the rules do not allow this');
}

/** The statements that run `work` after each new row of a table. */
export function triggerAfterInsert(table: string, work: string): readonly string[] {
  const trigger = `create trigger after_${table} after insert on ${table} for each row`;
  if (!database.isPostgres) return [`${trigger} ${work}`];
  return [
    `create function after_${table}() returns trigger language plpgsql as $$ begin ${work}; return null; end $$`,
    `${trigger} execute function after_${table}()`,
  ];
}

/** Neither server checks a signature: the token names the person. */
export function contextOf({ headers }: FastifyRequest): { me: number } {
  return { me: Number(/\d+$/.exec(headers.authorization ?? '')?.[0] ?? -1) };
}

/** Creates the tables, and serves until the parent process ends. */
export async function serve(tables: readonly string[], options: MercuriusOptions): Promise<void> {
  for (const table of tables) await database.define(table);
  const app = Fastify();
  await app.register(mercurius, { ...options, jit: 1 });
  await app.listen({ port: 0, host: '127.0.0.1' });
  process.send?.((app.server.address() as AddressInfo).port);
  process.on('disconnect', () => process.exit());
}
