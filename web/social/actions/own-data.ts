import type { TypedDocumentNode } from 'urql';
import { connection, graph } from '../../connection/page-client.ts';
import {
  ConversationsDocument,
  OwnFriendsDocument,
  OwnLikesDocument,
  OwnProfileDocument,
  OwnStatusesDocument,
} from '../../generated/later/graphql.ts';
import { isPicture } from '../../parts/picture.tsx';
import { chunks } from '#server/import-export/seed/look-up.ts';

/** Everything that a person has written, and whom and what they have chosen, as a file that `instaface seed` and the page read. */
export async function ownData(
  id: string,
  has: { readonly replies: boolean; readonly requests: boolean },
): Promise<object> {
  const { user } = await graph.query(OwnProfileDocument, { id });
  if (user === null) throw new Error('This profile was deleted.');
  const { handle: author, properties } = user;
  const [friends, statuses, likes] = await Promise.all([
    allOf(OwnFriendsDocument, id),
    allOf(OwnStatusesDocument, id),
    allOf(OwnLikesDocument, id),
  ]);
  const own = new Set(statuses.map((status) => status.id));
  // An import must not create the statuses of others.
  const named = ({ id: $existing, createdAt, text, author: by }: (typeof likes)[number]) =>
    own.has($existing) ? $existing : { $existing, createdAt, text, author: by?.handle };
  const answered = new Map<string, ReturnType<typeof named>>();
  for (const ids of has.replies ? chunks([...own], 200) : [])
    for (const node of (await graph.query(ConversationsDocument, { ids: [...ids] })).nodes)
      if (node && 'inReplyTo' in node && node.inReplyTo) answered.set(node.id, named(node.inReplyTo));
  const values = [user, ...statuses].flatMap((entity) => Object.values(entity.properties).flat());
  const $files: Record<string, string> = {};
  for (const address of values.filter(isPicture)) $files[address] ??= await dataUrlOf(address);
  return {
    User: [
      {
        ...fieldsOf(properties, ['handle', 'name', 'bio']),
        // Where a friendship needs both people, a file cannot bring it back. An import skips comments.
        [has.requests ? '// friends' : 'friends']: friends.map(({ handle }) => handle),
        likes: likes.map(named),
      },
    ],
    // An import creates them in this order.
    Status: statuses.toReversed().map((status) => ({
      id: status.id,
      ...fieldsOf(status.properties, ['text']),
      author,
      createdAt: status.createdAt,
      inReplyTo: answered.get(status.id),
    })),
    $files,
  };
}

async function dataUrlOf(address: string): Promise<string> {
  const answer = await fetch(`${connection.origin}/${address}`, { signal: AbortSignal.timeout(30_000) });
  if (!answer.ok) throw new Error('One of your pictures could not be loaded. Try again.');
  const bytes = Array.from(new Uint8Array(await answer.arrayBuffer()), (byte) => String.fromCharCode(byte));
  return `data:${answer.headers.get('content-type')};base64,${btoa(bytes.join(''))}`;
}

/** Properties that are not built in stand in `properties`, since a type need not declare them. */
function fieldsOf(given: Readonly<Record<string, unknown>>, builtIn: readonly string[]) {
  const [own, others] = [true, false].map((isBuiltIn) =>
    Object.fromEntries(Object.entries(given).filter(([name]) => builtIn.includes(name) === isBuiltIn)),
  );
  return { ...own, ...(Object.keys(others ?? {}).length === 0 ? {} : { properties: others }) };
}

interface ListAnswer<Node> {
  readonly user: {
    readonly list: {
      readonly nodes: readonly (Node | null)[];
      readonly pageInfo: { readonly hasNextPage: boolean; readonly endCursor: string | null };
    } | null;
  } | null;
}

export async function allOf<Node>(
  document: TypedDocumentNode<ListAnswer<Node>, { id: string; after?: string | null }>,
  id: string,
): Promise<readonly Node[]> {
  const found: Node[] = [];
  for (let after: string | null = null, isLast = false; !isLast;) {
    const answer: ListAnswer<Node> = await graph.query(document, { id, after });
    const list = answer.user?.list ?? null;
    found.push(...(list?.nodes ?? []).filter((node) => node !== null));
    after = list?.pageInfo.endCursor ?? null;
    isLast = list?.pageInfo.hasNextPage !== true;
  }
  return found;
}
