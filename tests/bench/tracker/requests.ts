// What people ask of the tracker. Each request has a document for a node and one for mercurius, with the same variables and the same answer.
import { at, membersOf, oneOf, people, popularProject, popularTicket, stages, textOf, words } from './contents.ts';
import type { Person, Random } from './contents.ts';
import type { Ids } from './write-contents.ts';

export interface Request {
  readonly documents: { readonly node: string; readonly mercurius: string };
  readonly person: Person;
  readonly variables: object;
}

export type Draw = (random: Random, ids: Ids) => Request;

const card = 'number title stage priority dueDay stars assignee { login name } project { slug }';
const cards = `nodes { ${card} }`;

/** The document is that for a node. Mercurius has the conditions and orders in its statements, so it gets no arguments that begin with `first`. */
function page(node: string, variablesOf: (random: Random, person: Person, ids: Ids) => object): Draw {
  const documents = { node, mercurius: node.replaceAll(/\(first:[^)]*\)/g, '') };
  return (random, ids) => {
    const person = oneOf(people, random);
    return { documents, person, variables: variablesOf(random, person, ids) };
  };
}

const isOpen = 'where: { stage: { eq: OPEN } }';

export const pages = {
  board: page(
    `query ($slug: String!) { project(slug: $slug) { tickets(first: 20, ${isOpen}, orderBy: { priority: DESC }) { totalCount ${cards} } } }`,
    (random, { projects }) => ({ slug: (random() < 0.8 ? oneOf(projects, random) : popularProject(random)).slug }),
  ),
  ticket: page(
    `query ($id: ID!) { ticket(id: $id) { ${card} description
      notes(first: 20, orderBy: { createdAt: ASC }) { totalCount nodes { text author { login name } } } } }`,
    (random, _person, ids) => ({ id: ids.tickets[popularTicket(random).nth] }),
  ),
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
};

/** A member of its project changes a ticket. */
function change(documents: Request['documents'], variablesOf: (random: Random) => object): Draw {
  return (random, ids) => {
    const { nth, project } = popularTicket(random);
    const person = oneOf(at(membersOf, project), random);
    return {
      documents,
      person,
      variables: { id: ids.tickets[nth], me: ids.people[person.nth], ...variablesOf(random) },
    };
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
];

const anyOf =
  (draws: readonly Draw[]): Draw =>
  (random, ids) =>
    oneOf(draws, random)(random, ids);

const { board, ticket } = pages;
/** Boards and tickets are three tenths each, and the other pages one tenth. */
export const anyPage = anyOf([...Object.values(pages), board, board, ticket, ticket]);
export const anyWrite = anyOf(changes);

export function withWrites(read: Draw, share: number): Draw {
  return (random, ids) => (random() < share ? anyWrite : read)(random, ids);
}
