import { appendFileSync, cpSync, existsSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { dirname, join, resolve } from 'node:path';
import { testFolder } from '#consensus/storage/testing/test-folder.ts';
import type { NodeProcessOptions } from '#server/command-line/start/node-process.ts';
import { askForData } from '../cluster/cluster-process.ts';
import { contentsQuery, photosQuery, type GraphContents } from '../graphs/graph-contents.ts';
import { waitFor } from '../wait.ts';

export const fixturesFolder = join(import.meta.dirname, '..', '..', 'fixtures');

/** `tests/fixtures/README.md` says which release wrote each. */
export const fixtureNames = [
  'v0.1',
  'log-2',
  'log-2-search',
  'accounts',
  'archive',
  'pictures',
  'strict',
  'files',
  'triggers',
  'jobs',
  'rights',
] as const;
export type FixtureName = (typeof fixtureNames)[number];

/** The release before this one: during an upgrade its nodes work together with today's. */
export const formerRelease: FixtureName = 'rights';

/** A data folder written by an earlier version, with the program of that version and the answers of its API. */
export interface DataFixture {
  readonly data: string;
  /** An archive for `unpackProgram`. Only the former release has one. */
  readonly program: string;
  /** The types that its program declared in addition to the built-in ones, for `copyProgram`. */
  readonly schemaFiles: Readonly<Record<string, string>>;
  /** The settings with which nodes find its app, if it has one. It is a copy, with the upgrade steps of the changelog. */
  readonly env: Readonly<Record<string, string>>;
  /** The file that `instaface backup` wrote. Only fixtures with an app have one. */
  readonly backup: string;
  /** The archive of one node, from 0.3.0 on. Never give it to a node, which would remove its old segments. */
  readonly archive: string;
  /** What `instaface export` wrote once the deletions had ended, from 0.4.0 on. 0.7.0 has none. */
  readonly export: string;
  readonly contents: GraphContents;
  /** A JSON file with the edges of `listsOfPrints`, from 0.4.0 on. */
  readonly cursors: string;
}

export function readFixture(name: FixtureName): DataFixture {
  const folder = join(fixturesFolder, name);
  const schema = join(folder, 'schema');
  const files = existsSync(schema) ? readdirSync(schema) : [];
  return {
    data: join(folder, 'data'),
    program: join(folder, 'program.tar.gz'),
    schemaFiles: Object.fromEntries(files.map((file) => [file, readFileSync(join(schema, file), 'utf8')])),
    env: settingsOfApp(withUpgradedApp(folder)),
    backup: join(folder, 'backup.db'),
    archive: join(folder, 'archive'),
    export: join(folder, 'export.jsonl.gz'),
    cursors: join(folder, 'cursors.json'),
    contents: JSON.parse(readFileSync(join(folder, 'contents.json'), 'utf8')) as GraphContents,
  };
}

/** Returns a folder with a copy of the fixture's app, whose schema says what later releases demand. The former release also runs it. */
function withUpgradedApp(fixtureFolder: string): string {
  if (!existsSync(join(fixtureFolder, 'app'))) return fixtureFolder;
  const folder = testFolder();
  cpSync(join(fixtureFolder, 'app'), join(folder, 'app'), { recursive: true });
  const schema = join(folder, 'app', 'instaface.graphql');
  const upgraded = readFileSync(schema, 'utf8')
    .replaceAll(/^(type \w+ @entity(?:\(.*\))?) \{$/gm, (head, type: string) =>
      head.includes('@access') ? head : `${type} @access(read: ["everybody"], write: []) {`,
    )
    .replaceAll(/^ {2}(reviewLater|setReminder)\([^@\n]*$/gm, '$& @access(call: ["everybody"])')
    .replace('type: "describes", inverse: "describedin"', '$&, onDelete: DETACH');
  writeFileSync(schema, upgraded);
  return folder;
}

export function settingsOfApp(fixtureFolder: string): Readonly<Record<string, string>> {
  const schema = resolve(fixtureFolder, 'app', 'instaface.graphql');
  return existsSync(schema) ? { INSTAFACE_SCHEMA: schema } : {};
}

/** The settings with which today's nodes serve a fixture without its accounts, so that clients need no tokens. */
export function settingsWithoutAccounts({ env }: DataFixture): Readonly<Record<string, string>> {
  const schema = env['INSTAFACE_SCHEMA'];
  if (schema === undefined) return env;
  const app = testFolder();
  cpSync(dirname(schema), app, { recursive: true });
  appendFileSync(join(app, 'instaface.graphql'), 'extend schema @abandon(data: "accounts")\n');
  return { INSTAFACE_SCHEMA: join(app, 'instaface.graphql') };
}

/** Reads everything from a node that `contents` lists. */
export async function readContents(url: string, { contents }: DataFixture): Promise<GraphContents> {
  const people = await askForData<GraphContents>(url, contentsQuery);
  return contents.entities === undefined
    ? people
    : { ...people, ...(await askForData<GraphContents>(url, photosQuery)) };
}

/**
 * Waits for the deletion of the user whose large deletion was under way when the data was written. There is none in
 * v0.1.
 */
export async function untilLeavingIsDeleted(url: string, { contents }: DataFixture): Promise<void> {
  const { totalCount } = contents.users;
  const isGone = async (): Promise<boolean> =>
    (await askForData<GraphContents>(url, contentsQuery)).users.totalCount === totalCount;
  await waitFor('the deletion that was under way to end', isGone, 60_000);
}

/** The settings of a node that joined after the bootstrap: it knows one other node, which tells it about the rest. */
export function joinedNodeOptions(
  known: Pick<NodeProcessOptions, 'id' | 'peerPort'>,
  nth: Pick<NodeProcessOptions, 'id' | 'port' | 'peerPort'>,
): Pick<NodeProcessOptions, 'id' | 'port' | 'peerPort' | 'peers' | 'publicUrls'> {
  const { id, port, peerPort } = nth;
  const peers = `${known.id}=127.0.0.1:${known.peerPort},${id}=127.0.0.1:${peerPort}`;
  return { id, port, peerPort, peers, publicUrls: `${id}=http://127.0.0.1:${port}` };
}
