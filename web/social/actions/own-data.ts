import type { TypedDocumentNode } from 'urql';
import { graph } from '../../connection/page-client.ts';
import {
  OwnFriendsDocument,
  OwnLikesDocument,
  OwnProfileDocument,
  OwnStatusesDocument,
} from '../../generated/later/graphql.ts';

/** Everything that a person has written, and whom and what they have chosen, as a file that `instaface seed` and the page read. */
export async function ownData(id: string): Promise<object> {
  const { user } = await graph.query(OwnProfileDocument, { id });
  if (user === null) throw new Error('This profile was deleted.');
  const { handle: author, properties } = user;
  const [friends, statuses, likes] = await Promise.all([
    allOf(OwnFriendsDocument, id),
    allOf(OwnStatusesDocument, id),
    allOf(OwnLikesDocument, id),
  ]);
  const liked = likes.map((status) => ({
    text: status.text,
    ...(status.author === null ? {} : { author: status.author.handle }),
  }));
  return {
    User: [
      {
        ...fieldsOf(properties, ['handle', 'name', 'bio']),
        friends: friends.map(({ handle }) => handle),
        likes: liked,
      },
    ],
    Status: statuses.map((status) => ({
      ...fieldsOf(status.properties, ['text']),
      author,
      createdAt: status.createdAt,
    })),
  };
}

/** Properties that are not built in stand in `properties`, since a type need not declare them. */
export function fieldsOf(given: Readonly<Record<string, unknown>>, builtIn: readonly string[]) {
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

async function allOf<Node>(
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
