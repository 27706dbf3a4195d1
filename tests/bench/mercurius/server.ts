// The alternative that an experienced engineer might build: mercurius with its JIT and loaders on MySQL, in one
// process, with a similar schema. It reads the database for every request, and writes with one statement that commits
// by itself. It has no replication, no cache and no redundant data, so counts are computed. The unique key of a status
// makes a retry harmless, like an idempotency key.
import type { IResolvers, MercuriusLoaders } from 'mercurius';
import { marksFor } from './database.ts';
import { database, rowsOf, serve } from './serve.ts';

const schema = `
  type Query { user(id: ID, handle: String): User status(id: ID!): Status }
  type Mutation {
    createUser(input: CreateUserInput!): UserPayload!
    postStatus(input: PostStatusInput!): StatusPayload!
    updateStatus(input: UpdateStatusInput!): StatusPayload!
    befriend(input: FriendshipInput!): ChangePayload!
    unfriend(input: UnfriendInput!): ChangePayload!
    likeStatus(input: LikeInput!): ChangePayload!
    unlikeStatus(input: UnlikeInput!): ChangePayload!
  }
  input UnfriendInput { user: ID! friend: ID! }
  input UnlikeInput { user: ID! status: ID! }
  input UpdateStatusInput { id: ID! text: String! }
  input CreateUserInput { handle: String! name: String! bio: String idempotencyKey: String }
  input PostStatusInput { author: ID! text: String! idempotencyKey: String }
  input FriendshipInput { user: ID! friend: ID! idempotencyKey: String }
  input LikeInput { user: ID! status: ID! idempotencyKey: String }
  type UserPayload { user: User! }
  type StatusPayload { status: Status! }
  type ChangePayload { changed: Boolean! }
  type User { id: ID! handle: String! name: String! bio: String friends(first: Int): UserConnection! statuses(first: Int): StatusConnection! }
  type Status { id: ID! text: String! author: User likedBy(first: Int): UserConnection! }
  type UserConnection { nodes: [User!]! totalCount: Int! }
  type StatusConnection { nodes: [Status!]! totalCount: Int! }
`;

const tables = [
  `create table if not exists user (id bigint auto_increment primary key, handle varchar(64) not null unique,
    name varchar(200) not null, bio text, created_at timestamp(3) not null default current_timestamp(3))`,
  `create table if not exists status (id bigint auto_increment primary key, author bigint not null, text text not null,
    idempotency_key varchar(64) unique, created_at timestamp(3) not null default current_timestamp(3),
    key by_author (author, id), foreign key (author) references user (id))`,
  `create table if not exists friendship (user bigint not null, friend bigint not null,
    created_at timestamp(3) not null default current_timestamp(3), primary key (user, friend),
    key by_time (user, created_at, friend))`,
  `create table if not exists likes (status bigint not null, user bigint not null,
    created_at timestamp(3) not null default current_timestamp(3), primary key (status, user))`,
];

interface UserRow {
  readonly id: number;
  readonly handle: string;
  readonly name: string;
  readonly bio: string | null;
}

interface StatusRow {
  readonly id: number;
  readonly author: number;
  readonly text: string;
}

interface Pair<Other extends string> {
  readonly input: Readonly<Record<'user' | Other, string>>;
}

/** A list before its members are loaded. */
interface ListOf {
  readonly kind: 'friends' | 'likes' | 'statuses';
  readonly owner: number;
  readonly first: number;
}

const resolvers: IResolvers = {
  Query: {
    user: async (_: unknown, { id, handle }: { id?: string; handle?: string }) => {
      const where = id === undefined ? 'handle = ?' : 'id = ?';
      const [user] = await rowsOf<UserRow>(`select id, handle, name, bio from user where ${where}`, [
        id ?? handle ?? '',
      ]);
      return user ?? null;
    },
    status: async (_: unknown, { id }: { id: string }) =>
      (await rowsOf<StatusRow>('select id, author, text from status where id = ?', [id]))[0] ?? null,
  },
  Mutation: {
    createUser: async (_: unknown, { input }: { input: { handle: string; name: string; bio?: string } }) => {
      const { handle, name, bio = null } = input;
      const sql = 'insert into user (handle, name, bio) values (?, ?, ?)';
      return { user: { id: await inserted(sql, [handle, name, bio]), handle, name, bio } };
    },
    postStatus: async (_: unknown, { input }: { input: { author: string; text: string; idempotencyKey?: string } }) => {
      const { author, text, idempotencyKey } = input;
      // A second status with the same key returns the id of the first one.
      const sql =
        'insert into status (author, text, idempotency_key) values (?, ?, ?) on duplicate key update id = last_insert_id(id)';
      const id = await inserted(sql, [author, text, idempotencyKey ?? null]);
      return { status: { id, author: Number(author), text } };
    },
    updateStatus: async (_: unknown, { input: { id, text } }: { input: { id: string; text: string } }) => {
      await changed('update status set text = ? where id = ?', [text, id]);
      return { status: { id, text } };
    },
    // Rows in the order of their keys, so that two statements cannot wait for each other.
    befriend: (_: unknown, { input: { user, friend } }: Pair<'friend'>) => {
      const [low = '', high = ''] = [user, friend].sort((a, b) => Number(a) - Number(b));
      return changed('insert ignore into friendship (user, friend) values (?, ?), (?, ?)', [low, high, high, low]);
    },
    unfriend: (_: unknown, { input: { user, friend } }: Pair<'friend'>) =>
      changed('delete from friendship where (user = ? and friend = ?) or (user = ? and friend = ?)', [
        user,
        friend,
        friend,
        user,
      ]),
    likeStatus: (_: unknown, { input: { user, status } }: Pair<'status'>) =>
      changed('insert ignore into likes (status, user) values (?, ?)', [status, user]),
    unlikeStatus: (_: unknown, { input: { user, status } }: Pair<'status'>) =>
      changed('delete from likes where status = ? and user = ?', [status, user]),
  },
  User: {
    friends: ({ id }: UserRow, { first = 20 }: { first?: number }) => ({ kind: 'friends', owner: id, first }),
    statuses: ({ id }: UserRow, { first = 20 }: { first?: number }) => ({ kind: 'statuses', owner: id, first }),
  },
  Status: {
    likedBy: ({ id }: StatusRow, { first = 20 }: { first?: number }) => ({ kind: 'likes', owner: id, first }),
  },
};

async function changed(sql: string, values: string[]): Promise<{ readonly changed: boolean }> {
  const { affectedRows } = await database.execute(sql, values);
  return { changed: affectedRows > 0 };
}

async function inserted(sql: string, values: (string | null)[]): Promise<number> {
  const { insertId = 0 } = await database.execute(sql, values);
  return insertId;
}

/** The members of each list by owner, newest first, and their number. */
const lists = {
  friends: {
    page: `select l.user as owner, u.id, u.handle, u.name, u.bio from friendship l join user u on u.id = l.friend
      where l.user = ? order by l.created_at desc, l.friend desc`,
    count: 'select user as owner, count(*) as members from friendship where user in',
  },
  likes: {
    page: `select l.status as owner, u.id, u.handle, u.name, u.bio from likes l join user u on u.id = l.user
      where l.status = ? order by l.created_at desc, l.user desc`,
    count: 'select status as owner, count(*) as members from likes where status in',
  },
  statuses: {
    page: 'select author as owner, id, author, text from status where author = ? order by id desc',
    count: 'select author as owner, count(*) as members from status where author in',
  },
} as const;

interface Wanted {
  readonly obj: ListOf;
}

async function pages(wanted: readonly Wanted[]): Promise<readonly (readonly OwnedRow[])[]> {
  return eachKind(wanted, async (kind, owners) => {
    const first = Math.max(...wanted.map(({ obj }) => obj.first));
    const sql = owners.map(() => `(${lists[kind].page} limit ${first})`).join(' union all ');
    const members = new Map<number, OwnedRow[]>();
    for (const row of await rowsOf<OwnedRow>(sql, owners)) {
      const known = members.get(row.owner);
      if (known === undefined) members.set(row.owner, [row]);
      else known.push(row);
    }
    return ({ owner, first: own }) => (members.get(owner) ?? []).slice(0, own);
  });
}

interface OwnedRow {
  readonly owner: number;
}

async function counts(wanted: readonly Wanted[]): Promise<readonly number[]> {
  return eachKind(wanted, async (kind, owners) => {
    const sql = `${lists[kind].count} (${marksFor(owners)}) group by owner`;
    const rows = await rowsOf<{ readonly owner: number; readonly members: number }>(sql, owners);
    const members = new Map(rows.map((row) => [row.owner, row.members]));
    return ({ owner }) => members.get(owner) ?? 0;
  });
}

/** One statement for each kind of list. */
async function eachKind<Value>(
  wanted: readonly Wanted[],
  load: (kind: ListOf['kind'], owners: readonly number[]) => Promise<(list: ListOf) => Value>,
): Promise<readonly Value[]> {
  const kinds = [...new Set(wanted.map(({ obj }) => obj.kind))];
  const loaded = new Map(
    await Promise.all(
      kinds.map(async (kind) => {
        const owners = new Set(wanted.filter(({ obj }) => obj.kind === kind).map(({ obj }) => obj.owner));
        return [kind, await load(kind, [...owners])] as const;
      }),
    ),
  );
  return wanted.map(({ obj }) => {
    const of = loaded.get(obj.kind);
    if (of === undefined) throw new Error(`nothing was loaded for ${obj.kind}`);
    return of(obj);
  });
}

async function authors(wanted: readonly { readonly obj: StatusRow }[]): Promise<readonly (UserRow | null)[]> {
  const ids = [...new Set(wanted.map(({ obj }) => obj.author))];
  const rows = await rowsOf<UserRow>(`select id, handle, name, bio from user where id in (${marksFor(ids)})`, ids);
  const users = new Map(rows.map((user) => [user.id, user]));
  return wanted.map(({ obj }) => users.get(obj.author) ?? null);
}

/** The loaders batch queries. Caching within one request would cost more than it saves here. */
const opts = { cache: false };
const connection = { nodes: { loader: pages, opts }, totalCount: { loader: counts, opts } };
const loaders = {
  UserConnection: connection,
  StatusConnection: connection,
  Status: { author: { loader: authors, opts } },
} as unknown as MercuriusLoaders;

await serve(tables, { schema, resolvers, loaders });
