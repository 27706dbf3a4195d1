import { askForData } from '../support/cluster/cluster-process.ts';

type Properties = Readonly<Record<string, unknown>>;
type List<Node> = { readonly nodes: readonly Node[] };
type Status = { id: string; createdAt: string; text: string; author: { handle: string } | null };

interface Person {
  readonly properties: Properties;
  readonly friends: List<{ handle: string }>;
  readonly likes: List<Status>;
  readonly statuses: List<Status & { properties: Properties; inReplyTo?: Status | null }>;
}

const status = 'id createdAt text author { handle }';

/** A person's data in the form in which the page of 0.6.0 saved it. `hasAccounts`: statuses then have replies, and friendships are asked for. */
export async function savedFile(url: string, handle: string, { hasAccounts = false } = {}): Promise<object> {
  const { user } = await askForData<{ user: Person }>(
    url,
    `{ user(handle: "${handle}") { properties friends { nodes { handle } } likes { nodes { ${status} } }
      statuses { nodes { ${status} properties ${hasAccounts ? `inReplyTo { ${status} }` : ''} } } } }`,
  );
  const named = ({ id, createdAt, text, author }: Status) =>
    author?.handle === handle ? id : { $existing: id, createdAt, text, author: author?.handle };
  const $files: Record<string, string> = {};
  for (const value of [user, ...user.statuses.nodes].flatMap(({ properties }) => Object.values(properties).flat())) {
    if (typeof value !== 'string' || !value.startsWith('pictures/')) continue;
    const answer = await fetch(`${url}/${value}`);
    const bytes = Buffer.from(await answer.arrayBuffer());
    $files[value] = `data:${answer.headers.get('content-type')};base64,${bytes.toString('base64')}`;
  }
  const { handle: _, name, bio, ...properties } = user.properties;
  const friends = { [hasAccounts ? '// friends' : 'friends']: user.friends.nodes.map((friend) => friend.handle) };
  return {
    User: [{ handle, name, bio, properties, ...friends, likes: user.likes.nodes.map(named) }],
    Status: user.statuses.nodes.toReversed().map(({ id, createdAt, inReplyTo, properties: { text, ...others } }) => ({
      id,
      text,
      properties: others,
      author: handle,
      createdAt,
      inReplyTo: inReplyTo ? named(inReplyTo) : undefined,
    })),
    $files,
  };
}
