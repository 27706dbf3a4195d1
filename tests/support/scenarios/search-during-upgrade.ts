import { ask, askUntilAnswered } from '../cluster/cluster-process.ts';
import { waitFor } from '../wait.ts';

const name = 'Kåre Østergaard';
/** Her name as people type it who do not have its letters on their keyboard. */
const typed = 'ostergaard';

interface Found {
  readonly isFound: boolean;
  /** Whether the node reports that the results may be incomplete. */
  readonly isPartial: boolean;
}

/** Creates a person, and a status with a hashtag. */
export async function createPersonToFind(url: string): Promise<void> {
  const create = 'mutation ($operations: [BatchOperation!]!) { batch(input: { operations: $operations }) { ids } }';
  const operations = [
    { createEntity: { type: 'User', properties: { handle: 'kare', name } } },
    { createEntity: { type: 'Status', properties: { text: 'After the #regatta' } } },
  ];
  await askUntilAnswered(url, create, { operations });
}

async function search(url: string, text: string): Promise<Found | null> {
  const { data, extensions } = await ask<{ readonly search: readonly { readonly handle: string }[] }>(
    url,
    'query ($text: String!) { search(text: $text) { handle } }',
    { text },
  );
  if (!data) return null;
  const { partial = [] } = (extensions?.['instaface'] ?? {}) as { readonly partial?: readonly string[] };
  return { isFound: data.search.some(({ handle }) => handle === 'kare'), isPartial: partial.includes('search') };
}

/** Returns the nodes that do not find her and do not report incomplete results either, while nodes of two versions run. */
export async function silentMisses(urls: readonly string[]): Promise<readonly string[]> {
  const missed: string[] = [];
  for (const url of urls) {
    const answered = (text: string) => waitFor(`${url} to search`, () => search(url, text), 60_000);
    if (!(await answered(name)).isFound) missed.push(`${url}: ${name}`);
    const { isFound, isPartial } = await answered(typed);
    if (!isFound && !isPartial) missed.push(`${url}: ${typed}`);
  }
  return missed;
}

interface Answered {
  readonly searchUsers: { readonly nodes: readonly { readonly handle: string }[] } | null;
  readonly searchStatuses: { readonly totalCount: number } | null;
}

/** Waits until a node finds her in spite of a typing error, and the status by its hashtag: the indexes are built. */
export function untilSearchIsBuilt(url: string): Promise<unknown> {
  const query =
    '{ searchUsers(text: "ostegaard") { nodes { handle } } searchStatuses(text: "#regatta") { totalCount } }';
  return waitFor(
    'the index for searches',
    async () => {
      const { data } = await ask<Answered>(url, query);
      return data?.searchStatuses?.totalCount === 1 && data.searchUsers?.nodes.some(({ handle }) => handle === 'kare');
    },
    60_000,
  );
}
