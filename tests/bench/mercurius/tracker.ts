// The app of `../tracker/tracker.graphql`, written by hand for mercurius: a prepared statement and an index for each list, the rules in SQL,
// a stored count of stars, and a table of words. It caches no data, and its search finds only whole words.
import type { IResolvers } from 'mercurius';
import type { ResultSetHeader } from 'mysql2/promise';
import { pool, rowsOf, serve } from './serve.ts';

declare module 'mercurius' {
  interface MercuriusContext {
    /** The id of the person who asks. */
    readonly me: number;
  }
}

const schema = `
  type Query {
    project(slug: String!): Project person(login: String!): Person ticket(id: ID!): Ticket tickets: Tickets! searchTickets(text: String!): Tickets!
  }
  type Mutation { addNote(id: ID!, text: String!): Payload! move(id: ID!, stage: Stage!): Payload! star(id: ID!): Payload! }
  type Payload { note: Note ticket: Ticket }
  type Person { login: String! name: String! assigned: Tickets! projects: Projects! }
  type Project { slug: String! tickets: Tickets! }
  type Ticket {
    number: Int! title: String! description: String! stage: Stage! priority: Int! dueDay: Int! stars: Int! assignee: Person project: Project notes: Notes!
  }
  type Note { text: String! author: Person }
  type Projects { nodes: [Project!]! }
  type Tickets { nodes: [Ticket!]! totalCount: Int }
  type Notes { nodes: [Note!]! totalCount: Int }
  enum Stage { OPEN STARTED DONE }
`;

const tables = [
  'create table person (id int primary key, login varchar(64) not null unique, name varchar(200) not null)',
  'create table project (id int primary key, slug varchar(64) not null unique, is_public bool not null)',
  'create table membership (person int, project int, primary key (person, project))',
  `create table ticket (id int primary key, title varchar(200) not null, description text not null, stage enum('OPEN', 'STARTED', 'DONE') not null,
    priority int not null, due_day int not null, project int not null, assignee int not null, stars int not null,
    key board (project, stage, priority, id), key assigned (assignee, due_day, id), key wanted (stage, stars, id))`,
  'create table word (word varchar(32), ticket int, primary key (word, ticket))',
  `create table note (id int auto_increment primary key, ticket int not null, author int not null, text text not null, is_internal bool not null,
    key of_ticket (ticket, id, is_internal))`,
  'create table star (ticket int, person int, primary key (ticket, person))',
  'create trigger count_stars after insert on star for each row update ticket set stars = stars + 1 where id = new.ticket',
];

const pageLength = 20;
const isMember = '(select 1 from membership m where m.person = ? and m.project = p.id) is not null';
const mayRead = `(p.is_public or ${isMember})`;
const card = 't.id as number, t.title, t.stage, t.priority, t.due_day as dueDay, t.stars, a.login, a.name, p.slug';
const joins = 'straight_join project p on p.id = t.project straight_join person a on a.id = t.assignee';
const project = `p.id, p.slug, if(${mayRead}, (select count(*) from ticket t where t.project = p.id and t.stage = 'OPEN'), 0) as totalCount`;
const readableTicket = `from ticket t join project p on p.id = t.project where t.id = ? and ${mayRead}`;

interface ProjectRow {
  readonly id: number;
  readonly totalCount: number;
}

/** A page of tickets, which is read only if its nodes are selected. `rest`: the condition, with one value, and the order. */
function ticketsOf(from: string, rest: string, values: readonly [me: number, value: number | string]) {
  return {
    read: () => rowsOf(`select ${card} from ${from} ${joins} where ${mayRead} and ${rest} limit ${pageLength}`, values),
  };
}

async function first(sql: string, values: readonly (number | string)[]): Promise<object | null> {
  return (await rowsOf<object>(sql, values))[0] ?? null;
}

async function change(sql: string, values: (number | string)[]): Promise<void> {
  const [{ affectedRows }] = await pool.execute<ResultSetHeader>(sql, values);
  if (affectedRows === 0) throw new Error('the rules do not allow this');
}

/** The row has the columns of the joined tables too. */
const joined = (row: object): object => row;

const resolvers: IResolvers = {
  Query: {
    project: (_, { slug }: { slug: string }, { me }) =>
      first(`select ${project} from project p where p.slug = ?`, [me, slug]),
    person: (_, { login }: { login: string }) => ({ login }),
    ticket: (_, { id }: { id: string }, { me }) =>
      first(
        `select ${card}, t.description, ${isMember} as isMember from ticket t ${joins} where t.id = ? and ${mayRead}`,
        [me, id, me],
      ),
    tickets: (_, _args, { me }) =>
      ticketsOf('ticket t force index (wanted)', 't.stage = ? order by t.stars desc, t.id desc', [me, 'OPEN']),
    searchTickets: (_, { text }: { text: string }, { me }) =>
      ticketsOf('word w straight_join ticket t on t.id = w.ticket', 'w.word = ? order by w.ticket desc', [me, text]),
  },
  Mutation: {
    addNote: async (_, { id, text }: { id: string; text: string }, { me }) => {
      await change(`insert into note (ticket, author, text, is_internal) select t.id, ?, ?, false ${readableTicket}`, [
        me,
        text,
        id,
        me,
      ]);
      return { note: { text } };
    },
    move: async (_, { id, stage }: { id: string; stage: string }, { me }) => {
      await change(
        'update ticket t join membership m on m.project = t.project set t.stage = ? where t.id = ? and m.person = ?',
        [stage, id, me],
      );
      return { ticket: { stage } };
    },
    star: async (_, { id }: { id: string }, { me }) => {
      const [ticket] = await rowsOf<{ stars: number }>(`select t.stars ${readableTicket}`, [id, me]);
      if (ticket === undefined) throw new Error('there is no such ticket');
      const [{ affectedRows }] = await pool.execute<ResultSetHeader>('insert ignore into star values (?, ?)', [id, me]);
      return { ticket: { stars: ticket.stars + affectedRows } };
    },
  },
  Person: {
    assigned: ({ login }: { login: string }, _args, { me }) =>
      ticketsOf(
        'person o straight_join ticket t on t.assignee = o.id',
        "o.login = ? and t.stage <> 'DONE' order by t.due_day, t.id",
        [me, login],
      ),
    projects: async ({ login }: { login: string }, _args, { me }) => ({
      nodes: await rowsOf(
        `select ${project} from person o join membership own on own.person = o.id join project p on p.id = own.project
          where o.login = ? order by p.slug limit ${pageLength}`,
        [me, login],
      ),
    }),
  },
  Project: {
    tickets: ({ id, totalCount }: ProjectRow, _args, { me }) => ({
      totalCount,
      ...ticketsOf(
        'ticket t force index (board)',
        "t.project = ? and t.stage = 'OPEN' order by t.priority desc, t.id desc",
        [me, id],
      ),
    }),
  },
  Tickets: { nodes: ({ read }: ReturnType<typeof ticketsOf>) => read() },
  Ticket: {
    assignee: joined,
    project: joined,
    notes: async (ticket: { number: number; isMember: number }) => {
      const [visible, values] = ['n.ticket = ? and n.is_internal <= ?', [ticket.number, ticket.isMember]];
      const nodes = await rowsOf(
        `select n.text, a.login, a.name from note n straight_join person a on a.id = n.author where ${visible} order by n.id limit ${pageLength}`,
        values,
      );
      if (nodes.length < pageLength) return { nodes, totalCount: nodes.length };
      return { nodes, ...(await first(`select count(*) as totalCount from note n where ${visible}`, values)) };
    },
  },
  Note: { author: joined },
};

// Neither server checks a signature: the token names the person.
await serve(tables, {
  schema,
  resolvers,
  context: ({ headers }) => ({ me: Number(/\d+$/.exec(headers.authorization ?? '')?.[0] ?? -1) }),
});
