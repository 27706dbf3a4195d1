// The app of `../tracker/tracker.graphql`, written by hand for mercurius: a prepared statement and an index for each list, the rules in SQL,
// a stored count of stars, and tables of words. It caches no data, and its search of tickets finds only whole words.
import type { IResolvers } from 'mercurius';
import type { FilterBar } from '../tracker/filter-bar.ts';
import { marksFor, type Value } from './database.ts';
import { change, contextOf, database, rowsOf, serve, triggerAfterInsert } from './serve.ts';

const schema = `
  type Query {
    project(slug: String!): Project person(login: String!): Person ticket(id: ID!): Ticket tickets: Tickets! searchTickets(text: String!): Tickets!
    searchProject(text: String!, project: ID!): Tickets! searchPeople(text: String!, project: ID!): People!
  }
  type Mutation {
    addNote(id: ID!, text: String!): Payload! move(id: ID!, stage: Stage!): Payload! star(id: ID!): Payload!
    assign(id: ID!, assignee: ID!): Payload! edit(id: ID!, title: String!, priority: Int!): Payload!
  }
  input FilterBar { order: Order! stages: [Stage!] priorityMin: Int dueBefore: Int assignee: ID label: ID }
  type Payload { note: Note ticket: Ticket }
  type Person { login: String! name: String! assigned: Tickets! open: Tickets! projects: Projects! }
  type Project { slug: String! tickets: Tickets! filtered(bar: FilterBar!): Tickets! members: People! }
  type Ticket {
    number: Int! title: String! description: String! stage: Stage! priority: Int! dueDay: Int! stars: Int! assignee: Person project: Project notes: Notes!
  }
  type Note { text: String! author: Person }
  type People { nodes: [Person!]! }
  type Projects { nodes: [Project!]! }
  type Tickets { nodes: [Ticket!]! totalCount: Int }
  type Notes { nodes: [Note!]! totalCount: Int }
  enum Stage { OPEN STARTED DONE }
  enum Order { NEWEST PRIORITY DUE STARS }
`;

const stages = "('OPEN', 'STARTED', 'DONE')";
const tables = [
  'create table person (id int primary key, login varchar(64) not null unique, name varchar(200) not null)',
  'create table project (id int primary key, slug varchar(64) not null unique, is_public bool not null)',
  'create table membership (person int, project int, primary key (person, project))',
  'create index of_project on membership (project, person)',
  ...(database.isPostgres ? [`create type stage as enum ${stages}`] : []),
  `create table ticket (id int primary key, title varchar(200) not null, description text not null,
    stage ${database.isPostgres ? 'stage' : `enum ${stages}`} not null,
    priority int not null, due_day int not null, project int not null, assignee int, stars int not null)`,
  'create index board on ticket (project, stage, priority, id)',
  'create index assigned on ticket (assignee, due_day, id)',
  'create index wanted on ticket (stage, stars, id)',
  'create index newest on ticket (project, id)',
  'create index workload on ticket (project, assignee, stage)',
  'create table word (word varchar(32), ticket int, project int not null, primary key (word, ticket) /* include (project) */)',
  'create index in_project on word (project, word, ticket)',
  'create table name_word (person int, word varchar(32), primary key (person, word))',
  'create table labelled (label int, ticket int, primary key (label, ticket))',
  'create table note (id int auto_increment primary key, ticket int not null, author int not null, text text not null, is_internal bool not null)',
  'create index of_ticket on note (ticket, id, is_internal)',
  'create table star (ticket int, person int, primary key (ticket, person))',
  ...triggerAfterInsert('star', 'update ticket set stars = stars + 1 where id = new.ticket'),
];

const pageLength = 20;
const pickerLength = 8;
const isMember = '(select 1 from membership m where m.person = ? and m.project = p.id) is not null';
const mayRead = `(p.is_public or ${isMember})`;
const card = 't.id as number, t.title, t.stage, t.priority, t.due_day as dueDay, t.stars, a.login, a.name, p.slug';
const joins = 'straight_join project p on p.id = t.project left join person a on a.id = t.assignee';
const project = `p.id, p.slug, case when ${mayRead}
  then (select count(*) from ticket t where t.project = p.id and t.stage = 'OPEN') else 0 end as totalCount`;
const isOwnTicket = 'id = ? and exists (select 1 from membership m where m.person = ? and m.project = ticket.project)';
const readableTicket = `from ticket t join project p on p.id = t.project where t.id = ? and ${mayRead}`;

interface ProjectRow {
  readonly id: number;
  readonly slug: string;
  readonly totalCount: number;
}

/** A page of tickets, which is read only if its nodes are selected. `rest`: the condition and the order. */
function ticketsOf(from: string, rest: string, values: readonly [me: number, ...Value[]]) {
  return {
    read: () => rowsOf(`select ${card} from ${from} ${joins} where ${mayRead} and ${rest} limit ${pageLength}`, values),
  };
}

const orders = {
  NEWEST: 't.id desc',
  PRIORITY: 't.priority desc, t.id desc',
  DUE: 't.due_day, t.id',
  STARS: 't.stars desc, t.id desc',
};

/** Each combination of filters is a prepared statement of its own. */
async function filteredTickets(slug: string, bar: FilterBar, me: number) {
  const parts: (readonly [condition: string, ...Value[]])[] = [['p.slug = ?', slug]];
  if (bar.stages !== undefined) parts.push([`t.stage in (${marksFor(bar.stages)})`, ...bar.stages]);
  if (bar.priorityMin !== undefined) parts.push(['t.priority >= ?', bar.priorityMin]);
  if (bar.dueBefore !== undefined) parts.push(['t.due_day < ?', bar.dueBefore]);
  if (bar.assignee !== undefined)
    parts.push(bar.assignee === null ? ['t.assignee is null'] : ['t.assignee = ?', bar.assignee]);
  if (bar.label !== undefined) parts.push(['t.id in (select ticket from labelled where label = ?)', bar.label]);
  const from = 'project p join ticket t on t.project = p.id';
  const where = [mayRead, ...parts.map(([condition]) => condition)].join(' and ');
  const values = [me, ...parts.flatMap(([, ...own]) => own)];
  const nodes = await rowsOf(
    `select ${card} from ${from} left join person a on a.id = t.assignee where ${where} order by ${orders[bar.order]} limit ${pageLength}`,
    values,
  );
  if (nodes.length < pageLength) return { read: () => nodes, totalCount: nodes.length };
  return { read: () => nodes, ...(await first(`select count(*) as totalCount from ${from} where ${where}`, values)) };
}

/** Changes a ticket and its words in one transaction. Words are deleted by their keys, since a range would lock gaps and cause deadlocks. */
async function edit(
  { id, title, priority }: { id: string; title: string; priority: number },
  me: number,
): Promise<void> {
  await database.inTransaction(async (session) => {
    const [ticket] = await session.rowsOf<{ title: string; project: number }>(
      `select title, project from ticket where ${isOwnTicket} for update`,
      [id, me],
    );
    if (ticket === undefined) throw new Error('the rules do not allow this');
    await session.execute('update ticket set title = ?, priority = ? where id = ?', [title, priority, id]);
    const [former, words] = [ticket.title.split(' '), [...new Set(title.split(' '))]];
    await session.execute(`delete from word where ticket = ? and word in (${marksFor(former)})`, [
      Number(id),
      ...former,
    ]);
    await session.execute(
      `insert into word values ${words.map(() => '(?, ?, ?)').join()}`,
      words.flatMap((word) => [word, id, ticket.project]),
    );
  });
}

async function first(sql: string, values: readonly Value[]): Promise<object | null> {
  return (await rowsOf<object>(sql, values))[0] ?? null;
}

/** The row has the columns of the joined tables too. */
const joined = (row: object): object => row;

const resolvers: IResolvers = {
  Query: {
    project: (_, { slug }: { slug: string }) => ({ slug }),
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
    searchProject: (_, { text, project: id }: { text: string; project: string }, { me }) =>
      ticketsOf(
        'word w force index (in_project) straight_join ticket t on t.id = w.ticket',
        'w.project = ? and w.word = ? order by w.ticket desc',
        [me, id, text],
      ),
    searchPeople: async (_, { text, project: id }: { text: string; project: string }) => ({
      nodes: await rowsOf(
        `select o.login, o.name from (
          select m.person, min(w.word) as word from membership m straight_join name_word w on w.person = m.person
          where m.project = ? and w.word like ? group by m.person order by min(w.word), m.person limit ${pickerLength}
        ) found straight_join person o on o.id = found.person order by found.word, found.person`,
        [id, `${text}%`],
      ),
    }),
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
      await change(`update ticket set stage = ? where ${isOwnTicket}`, [stage, id, me]);
      return { ticket: { stage } };
    },
    assign: async (_, { id, assignee }: { id: string; assignee: string }, { me }) => {
      const person = await first('select login, name from person where id = ?', [assignee]);
      if (person === null) throw new Error('there is no such person');
      await change(`update ticket set assignee = ? where ${isOwnTicket}`, [assignee, id, me]);
      return { ticket: person };
    },
    edit: async (_, ticket: { id: string; title: string; priority: number }, { me }) => {
      await edit(ticket, me);
      return { ticket };
    },
    star: async (_, { id }: { id: string }, { me }) => {
      const [ticket] = await rowsOf<{ stars: number }>(`select t.stars ${readableTicket}`, [id, me]);
      if (ticket === undefined) throw new Error('there is no such ticket');
      const { affectedRows } = await database.execute('insert ignore into star values (?, ?)', [id, me]);
      return { ticket: { stars: ticket.stars + affectedRows } };
    },
  },
  Person: {
    open: joined,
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
    tickets: async (row: ProjectRow | Pick<ProjectRow, 'slug'>, _args, { me }) => {
      const [counted] =
        'id' in row
          ? [row]
          : await rowsOf<ProjectRow>(`select ${project} from project p where p.slug = ?`, [me, row.slug]);
      if (counted === undefined) throw new Error('there is no such project');
      const rest = "t.project = ? and t.stage = 'OPEN' order by t.priority desc, t.id desc";
      return { totalCount: counted.totalCount, ...ticketsOf('ticket t force index (board)', rest, [me, counted.id]) };
    },
    filtered: ({ slug }: Pick<ProjectRow, 'slug'>, { bar }: { bar: FilterBar }, { me }) =>
      filteredTickets(slug, bar, me),
    members: async ({ slug }: Pick<ProjectRow, 'slug'>, _args, { me }) => ({
      nodes: await rowsOf(
        `select o.name, case when ${mayRead} then
          (select count(*) from ticket t where t.project = p.id and t.assignee = o.id and t.stage <> 'DONE') else 0 end as totalCount
          from project p straight_join membership own on own.project = p.id straight_join person o on o.id = own.person
          where p.slug = ? order by own.person desc limit ${pageLength}`,
        [me, slug],
      ),
    }),
  },
  Tickets: { nodes: ({ read }: ReturnType<typeof ticketsOf>) => read() },
  Ticket: {
    assignee: (row: { login: string | null }) => (row.login === null ? null : row),
    project: joined,
    notes: async (ticket: { number: number; isMember: boolean | number }) => {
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

await serve(tables, { schema, resolvers, context: contextOf });
