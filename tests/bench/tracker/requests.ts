// What people ask of the tracker. Each request has a document for a node and one for mercurius, with the same answer.
import { anyOf, documentsOf, forBoth, type DrawRequest, type ForEach } from '../support/compared-app.ts';
import { at, oneOf, textOf, words, type Random } from '../support/draws.ts';
import { membersOf, people, popularProject, popularTicket, stages, type Person, type Project } from './contents.ts';
import { argumentsOf, drawFilterBar } from './filter-bar.ts';
import type { Ids } from './write-contents.ts';

type Draw = DrawRequest<Ids>;

const card = 'number title stage priority dueDay stars assignee { login name } project { slug }';
const cards = `nodes { ${card} }`;

function page(node: string, variablesOf: (random: Random, person: Person) => object): Draw {
  const documents = documentsOf(node);
  return (random) => {
    const person = oneOf(people, random);
    return { documents, person, variables: forBoth(variablesOf(random, person)) };
  };
}

/** A member of a project asks, or one time in twenty anybody. Most projects are private, and an empty answer is cheap. */
function readerOf(project: number, random: Random): Person {
  return oneOf(random() < 0.05 ? people : at(membersOf, project), random);
}

function pageOfProject(
  documents: ForEach<string>,
  variablesOf: (random: Random, project: Project, ids: Ids) => ForEach<object>,
): Draw {
  return (random, ids) => {
    const project = popularProject(random);
    return { documents, person: readerOf(project.nth, random), variables: variablesOf(random, project, ids) };
  };
}

const ticketDocuments = documentsOf(`query ($id: ID!) { ticket(id: $id) { ${card} description
  notes(first: 20, orderBy: { createdAt: ASC }) { totalCount nodes { text author { login name } } } } }`);

const ticketPage: Draw = (random, ids) => {
  const { nth, project } = popularTicket(random);
  return {
    documents: ticketDocuments,
    person: readerOf(project, random),
    variables: forBoth({ id: ids.tickets[nth] }),
  };
};

const inProject = 'project: { id: { eq: $project } }';
const isOpen = 'where: { stage: { eq: OPEN } }';

export const pages = {
  board: pageOfProject(
    documentsOf(
      `query ($slug: String!) { project(slug: $slug) { tickets(first: 20, ${isOpen}, orderBy: { priority: DESC }) { totalCount ${cards} } } }`,
    ),
    (_random, { slug }) => forBoth({ slug }),
  ),
  filtered: pageOfProject(
    {
      node: `query ($slug: String!, $where: TicketFilter, $orderBy: TicketOrder) { project(slug: $slug) {
        filtered: tickets(first: 20, where: $where, orderBy: $orderBy) { totalCount ${cards} } } }`,
      mercurius: `query ($slug: String!, $bar: FilterBar!) { project(slug: $slug) { filtered(bar: $bar) { totalCount ${cards} } } }`,
    },
    (random, project, ids) => {
      const [{ slug }, bar] = [project, drawFilterBar(random, project, ids)];
      return { node: { slug, ...argumentsOf(bar) }, mercurius: { slug, bar } };
    },
  ),
  workload: pageOfProject(
    {
      node: `query ($slug: String!, $project: ID!) { project(slug: $slug) { members(first: 20) { nodes {
        name open: assigned(first: 0, where: { stage: { in: [OPEN, STARTED] }, ${inProject} }) { totalCount } } } } }`,
      mercurius: 'query ($slug: String!) { project(slug: $slug) { members { nodes { name open { totalCount } } } } }',
    },
    (_random, { slug, nth }, ids) => ({ node: { slug, project: ids.projects[nth] }, mercurius: { slug } }),
  ),
  ticket: ticketPage,
  assigned: page(
    `query ($login: String!) { person(login: $login) {
      assigned(first: 20, where: { stage: { in: [OPEN, STARTED] } }, orderBy: { dueDay: ASC }) { ${cards} } } }`,
    (_random, { login }) => ({ login }),
  ),
  projects: page(
    `query ($login: String!) { person(login: $login) {
      projects(first: 20, orderBy: { slug: ASC }) { nodes { slug tickets(first: 0, ${isOpen}) { totalCount } } } } }`,
    (_random, { login }) => ({ login }),
  ),
  wanted: page(`{ tickets(first: 20, ${isOpen}, orderBy: { stars: DESC }) { ${cards} } }`, () => ({})),
  search: page(`query ($text: String!) { searchTickets(text: $text) { ${cards} } }`, (random) => ({
    text: oneOf(words, random),
  })),
  searchInProject: pageOfProject(
    {
      node: `query ($text: String!, $project: ID!) { found: searchTickets(text: $text, where: { ${inProject} }) { ${cards} } }`,
      mercurius: `query ($text: String!, $project: ID!) { found: searchProject(text: $text, project: $project) { ${cards} } }`,
    },
    (random, { nth }, ids) => forBoth({ text: oneOf(words, random), project: ids.projects[nth] }),
  ),
  // With at most three letters a node forgives no typing error, so both find the same people.
  picker: pageOfProject(
    {
      node: `query ($text: String!, $project: ID!) {
        searchPeople(text: $text, where: { projects: { some: { id: { eq: $project } } } }, first: 8) { nodes { login name } } }`,
      mercurius:
        'query ($text: String!, $project: ID!) { searchPeople(text: $text, project: $project) { nodes { login name } } }',
    },
    (random, { nth }, ids) =>
      forBoth({ text: oneOf(words, random).slice(0, oneOf([1, 2, 3], random)), project: ids.projects[nth] }),
  ),
};

/** A member of its project changes a ticket. */
function change(documents: ForEach<string>, variablesOf: (random: Random, colleague: string) => object): Draw {
  return (random, ids) => {
    const { nth, project } = popularTicket(random);
    const person = oneOf(at(membersOf, project), random);
    const colleague = at(ids.people, oneOf(at(membersOf, project), random).nth);
    const variables = { id: ids.tickets[nth], me: ids.people[person.nth], ...variablesOf(random, colleague) };
    return { documents, person, variables: forBoth(variables) };
  };
}

const changes = [
  change(
    {
      node: `mutation ($id: ID!, $me: ID!, $text: String!) {
        addNote: createNote(input: { ticket: $id, author: $me, text: $text, isInternal: false }) { note { text } } }`,
      mercurius: 'mutation ($id: ID!, $text: String!) { addNote(id: $id, text: $text) { note { text } } }',
    },
    (random) => ({ text: textOf(12, random) }),
  ),
  change(
    {
      node: 'mutation ($id: ID!, $stage: Stage!) { move: updateTicket(input: { id: $id, stage: $stage }) { ticket { stage } } }',
      mercurius: 'mutation ($id: ID!, $stage: Stage!) { move(id: $id, stage: $stage) { ticket { stage } } }',
    },
    (random) => ({ stage: oneOf(stages, random) }),
  ),
  change(
    {
      node: 'mutation ($id: ID!, $me: ID!) { star: updateTicket(input: { id: $id, fans: { connect: [$me] } }) { ticket { stars } } }',
      mercurius: 'mutation ($id: ID!) { star(id: $id) { ticket { stars } } }',
    },
    () => ({}),
  ),
  change(
    {
      node: `mutation ($id: ID!, $assignee: ID!) {
        assign: updateTicket(input: { id: $id, assignee: $assignee }) { ticket { assignee { login } } } }`,
      mercurius:
        'mutation ($id: ID!, $assignee: ID!) { assign(id: $id, assignee: $assignee) { ticket { assignee { login } } } }',
    },
    (_random, assignee) => ({ assignee }),
  ),
  change(
    {
      node: `mutation ($id: ID!, $title: String!, $priority: Int!) {
        edit: updateTicket(input: { id: $id, title: $title, priority: $priority }) { ticket { title priority } } }`,
      mercurius: `mutation ($id: ID!, $title: String!, $priority: Int!) {
        edit(id: $id, title: $title, priority: $priority) { ticket { title priority } } }`,
    },
    (random) => ({ title: textOf(5, random), priority: Math.floor(random() * 5) }),
  ),
];

const { board, filtered, ticket } = pages;
/** Of 16 pages, boards, filtered lists and tickets are three each, and the other pages one each. */
export const anyPage = anyOf([...Object.values(pages), board, board, filtered, filtered, ticket, ticket]);
export const anyWrite = anyOf(changes);
