// The app of `../chat/chat.graphql`, written by hand for mercurius: prepared statements, an index for each list, and
// the rules and the trigger in SQL. No statement is sent for a single row of a page. It caches no data.
import type { IResolvers } from 'mercurius';
import { marksFor } from './database.ts';
import { change, contextOf, rowsOf, serve, triggerAfterInsert } from './serve.ts';

const schema = `
  type Query { channel(id: ID!): Channel workspace(slug: String!): Workspace }
  type Mutation { send(channel: ID!, text: String!): Payload! react(message: ID!, emoji: String!): Payload! }
  type Payload { message: Message reaction: Reaction }
  type Person { login: String! name: String! }
  type Workspace { channels: Channels! }
  type Channel { name: String! messageCount: Int! memberships: Memberships! messages: Messages! }
  type Membership { readCount: Int! }
  type Message { text: String! author: Person replies: Count! reactionsAggregate: Groups! reactions: Reactions! }
  type Reaction { emoji: String! }
  type Group { keys: Reaction! count: Int! }
  type Groups { groups: [Group!]! }
  type Count { totalCount: Int! }
  type Channels { nodes: [Channel!]! }
  type Memberships { nodes: [Membership!]! }
  type Messages { nodes: [Message!]! }
  type Reactions { nodes: [Reaction!]! }
`;

const tables = [
  'create table workspace (id int primary key, slug varchar(64) not null unique)',
  'create table person (id int primary key, login varchar(64) not null unique, name varchar(200) not null)',
  'create table employment (person int, workspace int, primary key (person, workspace))',
  `create table channel (id int primary key, name varchar(200) not null, is_public bool not null, workspace int not null,
    last_message int, message_count int not null)`,
  'create table membership (person int, channel int, read_count int not null, primary key (person, channel) /* include (read_count) */)',
  `create table message (id int auto_increment primary key, channel int not null, parent int, author int not null,
    text text not null)`,
  'create index history on message (channel, parent, id)',
  'create index replies on message (parent)',
  'create table reaction (message int, emoji varchar(32), person int, primary key (message, emoji, person))',
  ...triggerAfterInsert(
    'message',
    'update channel set last_message = new.id, message_count = message_count + 1 where id = new.channel and new.parent is null',
  ),
];

const pageLength = 30;
const mayRead = `(exists (select 1 from membership own where own.person = ? and own.channel = c.id)
  or c.is_public and exists (select 1 from employment e where e.person = ? and e.workspace = c.workspace))`;

interface GroupRow {
  readonly message: number;
  readonly emoji: string;
  readonly count: number;
  readonly isMine: number;
}

/** One statement reads the messages, and another one all their reactions. */
async function messagesOf(channel: number, me: number): Promise<readonly object[]> {
  const rows = await rowsOf<{ id: number; text: string }>(
    `select m.id, m.text, a.login, a.name, (select count(*) from message r where r.parent = m.id) as totalCount
      from message m force index (history) straight_join person a on a.id = m.author
      where m.channel = ? and m.parent is null order by m.channel desc, m.parent desc, m.id desc limit ${pageLength}`,
    [channel],
  );
  if (rows.length === 0) return [];
  const groups = await rowsOf<GroupRow>(
    `select message, emoji, count(*) as count, max(case when person = ? then 1 else 0 end) as isMine from reaction
      where message in (${marksFor(rows)}) group by message, emoji order by message, emoji`,
    [me, ...rows.map(({ id }) => id)],
  );
  const byMessage = Map.groupBy(groups, ({ message }) => message);
  return rows.map((row) => {
    const own = byMessage.get(row.id) ?? [];
    return {
      text: row.text,
      author: row,
      replies: row,
      reactionsAggregate: { groups: own.toSorted((one, other) => other.count - one.count) },
      reactions: { nodes: own.filter(({ isMine }) => isMine === 1) },
    };
  });
}

const resolvers: IResolvers = {
  Query: {
    channel: async (_, { id }: { id: string }, { me }) =>
      (await rowsOf(`select c.id, c.name from channel c where c.id = ? and ${mayRead}`, [id, me, me]))[0] ?? null,
    workspace: (_, { slug }: { slug: string }) => ({ slug }),
  },
  Mutation: {
    send: async (_, { channel, text }: { channel: string; text: string }, { me }) => {
      await change(
        'insert into message (channel, author, text) select channel, person, ? from membership where person = ? and channel = ?',
        [text, me, channel],
      );
      return { message: { text } };
    },
    react: async (_, { message, emoji }: { message: string; emoji: string }, { me }) => {
      await change(
        `insert into reaction select m.id, ?, ? from message m join channel c on c.id = m.channel where m.id = ? and ${mayRead}`,
        [emoji, me, message, me, me],
      );
      return { reaction: { emoji } };
    },
  },
  Workspace: {
    channels: async ({ slug }: { slug: string }, _args, { me }) => ({
      nodes: await rowsOf(
        `select c.name, c.message_count as messageCount, own.read_count as readCount
          from workspace w join employment e on e.workspace = w.id join membership own on own.person = e.person
          straight_join channel c on c.id = own.channel and c.workspace = w.id
          where w.slug = ? and e.person = ? order by c.last_message desc limit 50`,
        [slug, me],
      ),
    }),
  },
  Channel: {
    memberships: (row: object) => ({ nodes: [row] }),
    messages: async ({ id }: { id: number }, _args, { me }) => ({ nodes: await messagesOf(id, me) }),
  },
  Group: { keys: (row: GroupRow) => row },
};

await serve(tables, { schema, resolvers, context: contextOf });
