// What the programs in this folder share. `start-mercurius.ts` starts them with the URL of their database.
import Fastify, { type FastifyRequest } from 'fastify';
import type { AddressInfo } from 'node:net';
import mercurius, { type MercuriusOptions } from 'mercurius';
import { createConnection, createPool, type ResultSetHeader, type RowDataPacket } from 'mysql2/promise';

declare module 'mercurius' {
  interface MercuriusContext {
    /** The id of the person who asks. */
    readonly me: number;
  }
}

const connections = 32;

const url = new URL(process.argv[2] ?? '');
export const pool = createPool({ uri: url.href, connectionLimit: connections });

export async function rowsOf<Row>(sql: string, values: readonly (number | string)[]): Promise<readonly Row[]> {
  const [rows] = await pool.execute<RowDataPacket[]>(sql, [...values]);
  return rows as unknown as readonly Row[];
}

/** Runs a statement that has the rules among its conditions. */
export async function change(sql: string, values: (number | string)[]): Promise<void> {
  const [{ affectedRows }] = await pool.execute<ResultSetHeader>(sql, values);
  if (affectedRows === 0) throw new Error('the rules do not allow this');
}

/** Neither server checks a signature: the token names the person. */
export function contextOf({ headers }: FastifyRequest): { me: number } {
  return { me: Number(/\d+$/.exec(headers.authorization ?? '')?.[0] ?? -1) };
}

/** Creates the tables, and serves until the parent process ends. */
export async function serve(tables: readonly string[], options: MercuriusOptions): Promise<void> {
  await createSchema();
  for (const table of tables) await pool.query(table);
  const app = Fastify();
  await app.register(mercurius, { ...options, jit: 1 });
  await app.listen({ port: 0, host: '127.0.0.1' });
  process.send?.((app.server.address() as AddressInfo).port);
  process.on('disconnect', () => process.exit());
}

async function createSchema(): Promise<void> {
  const server = new URL(url);
  server.pathname = '';
  const session = await createConnection(server.href);
  await session.query(`create database if not exists \`${url.pathname.slice(1)}\``);
  await session.end();
}
