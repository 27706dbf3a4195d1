import { join } from 'node:path';
import { describe } from 'vitest';
import { testFolder } from '#consensus/storage/testing/test-folder.ts';
import type { GraphStore } from '#server/graph/store-port.ts';
import type { NodeId, Term } from '#server/graph/identifiers.ts';
import { openStore, type OpenStoreOptions } from '#server/store/open-store.ts';
import { describeWithService, privateDatabase, sharedDatabase } from './services.ts';

export interface TestDatabases {
  /** The URL of a database that does not exist yet. */
  freshUrl(): string;
}

const log = { info: () => {}, warn: () => {} };
const text = { kind: 'String', list: false, required: true, defaultValue: undefined, isSearched: true } as const;
/** As the built-in schema declares it. */
const searched = [{ type: 'User', properties: ['handle', 'name'].map((name) => ({ ...text, name })) }];

/** Runs the same suite with every supported database. */
export async function describeEveryStore(
  name: string,
  suite: (databases: TestDatabases) => void,
  findDatabase = sharedDatabase,
): Promise<void> {
  const folder = testFolder();
  const database = await findDatabase();
  let files = 0;
  describe(`${name}, SQLite`, () => suite({ freshUrl: () => `sqlite:${join(folder, `graph-${++files}.db`)}` }));
  describeWithService(name, database, suite);
}

/** For a suite that queries thousands of rows right after it wrote them. On the shared server, such a query can reach its time limit. */
export function describeEveryPrivateStore(name: string, suite: (databases: TestDatabases) => void): Promise<void> {
  return describeEveryStore(name, suite, privateDatabase);
}

export async function withStore(
  url: string,
  act: (store: GraphStore) => Promise<void>,
  options: Partial<OpenStoreOptions> = {},
): Promise<void> {
  const store = openStore(url, { timeoutMs: 10_000, log, searched, ...options });
  try {
    await store.open();
    await act(store);
  } finally {
    await store.close();
  }
}

/** A claim by the test's cluster. */
export function claimOf(epoch: number, owner = 'n1') {
  return { cluster: 'test-cluster', epoch: epoch as Term, owner: owner as NodeId };
}
