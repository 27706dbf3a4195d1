// The query used by several benchmarks: a person with friends who have posted. Also measures the CPU time of its
// answer.
import { type Client, connect } from '#server/client/client.ts';
import type { KeepAlivePost } from '#tests/support/load/keep-alive-post.ts';
import { scheduledSeconds } from '#tests/support/load/process-usage.ts';
import { median } from '#tests/support/load/statistics.ts';
import { atLeast, atMost, type Target } from './row.ts';

const friends = 20;
const statusesPerFriend = 5;
const inFlight = 32;
export const requestTimeoutMs = 30_000;

export interface Read {
  readonly name: string;
  readonly query: string;
  /** For `reads`: the CPU time if the query is executed, relative to a constant answer. */
  readonly executed: Target;
  /** For `peers`: the requests of a node, relative to mercurius. */
  readonly againstMercurius: Target;
}

export const reads: readonly Read[] = [
  {
    name: 'one user',
    executed: atMost({ goal: 3.2, bound: 4.2 }),
    againstMercurius: atLeast({ goal: 5, bound: 5 }),
    query: 'query ($id: ID!) { user(id: $id) { id handle name } }',
  },
  {
    name: `${friends} friends`,
    executed: atMost({ goal: 3.2, bound: 5.1 }),
    againstMercurius: atLeast({ goal: 15, bound: 11 }),
    query: `query ($id: ID!) { user(id: $id) { name friends(first: ${friends}) { nodes { id handle name } } } }`,
  },
  {
    name: `${friends} friends × ${statusesPerFriend} statuses with like counts`,
    executed: atMost({ goal: 8, bound: 5.5 }),
    againstMercurius: atLeast({ goal: 25, bound: 25 }),
    query: `query ($id: ID!) { user(id: $id) { friends(first: ${friends}) { nodes {
      name statuses(first: ${statusesPerFriend}) { nodes { text likedBy { totalCount } } } } } } }`,
  },
];

export interface ReadTarget {
  readonly url: string;
  /** The processes whose time is counted. */
  readonly pids: readonly number[];
  readonly requestsPerRound: number;
  /** The person who is read. */
  readonly id: string;
}

export const bodyOf = ({ query }: Read, { id }: ReadTarget): string => JSON.stringify({ query, variables: { id } });

interface Load {
  readonly posts: KeepAlivePost;
  readonly nextBody: () => string;
}

/** CPU time of one request in the answering processes, including a node's heartbeats and timers. */
export async function cpuMicroseconds(
  { url, pids, requestsPerRound: requests }: Omit<ReadTarget, 'id'>,
  { posts, nextBody }: Load,
): Promise<number> {
  const used = (): number => pids.reduce((sum, pid) => sum + scheduledSeconds(pid), 0);
  const before = used();
  let left = requests;
  const client = async (): Promise<void> => {
    while (left > 0) {
      left -= 1;
      await posts.send(url, nextBody(), requestTimeoutMs);
    }
  };
  await Promise.all(Array.from({ length: inFlight }, client));
  return ((used() - before) * 1e6) / requests;
}

interface Posted {
  readonly postStatus: { readonly status: { readonly id: string } };
}

/**
 * Creates a person with friends who have posted, and who likes those posts, and returns its id. `token` belongs to a
 * client that may write.
 */
export async function createNeighbourhood(url: string, token?: string): Promise<string> {
  const client = connect([url], { timeoutMs: requestTimeoutMs, patienceMs: requestTimeoutMs, token });
  const person = await createUser(client, { handle: 'bench.reader', name: 'A reader' });
  const befriend = 'mutation ($input: FriendshipInput!) { befriend(input: $input) { changed } }';
  const post = 'mutation ($input: PostStatusInput!) { postStatus(input: $input) { status { id } } }';
  const like = 'mutation ($input: LikeInput!) { likeStatus(input: $input) { changed } }';
  for (let nth = 0; nth < friends; nth += 1) {
    const friend = await createUser(client, { handle: `bench.friend.${nth}`, name: `Friend number ${nth}` });
    await client.mutate(befriend, { input: { user: person, friend } });
    for (let status = 0; status < statusesPerFriend; status += 1) {
      const text = `What friend ${nth} had to say on day ${status}`;
      const { postStatus } = await client.mutate<Posted>(post, { input: { author: friend, text } });
      await client.mutate(like, { input: { user: person, status: postStatus.status.id } });
    }
  }
  return person;
}

interface Created {
  readonly createUser: { readonly user: { readonly id: string } };
}

async function createUser(client: Client, user: { readonly handle: string; readonly name: string }): Promise<string> {
  const create = 'mutation ($input: CreateUserInput!) { createUser(input: $input) { user { id } } }';
  return (await client.mutate<Created>(create, { input: user })).createUser.user.id;
}

const warmUpRounds = 3;

/**
 * The CPU time of one request at each target, in microseconds. This is the median of several rounds in which the
 * targets alternate.
 */
export async function microsecondsAlternating(
  read: Read,
  asked: readonly {
    readonly target: ReadTarget;
    readonly posts: KeepAlivePost;
    /** Each request differs from all others, so that no answer is kept. */
    readonly isNew?: boolean;
  }[],
  rounds: number,
): Promise<readonly number[]> {
  const samples = asked.map((): number[] => []);
  let requests = 0;
  for (let round = -warmUpRounds; round < rounds; round += 1)
    for (const [nth, { target, posts, isNew = false }] of asked.entries()) {
      const body = bodyOf(read, target);
      const newBody = (): string => body.replace('{"id"', `{"request":${(requests += 1)},"id"`);
      const micros = await cpuMicroseconds(target, { posts, nextBody: isNew ? newBody : () => body });
      if (round >= 0) samples[nth]?.push(micros);
    }
  return samples.map(median);
}
