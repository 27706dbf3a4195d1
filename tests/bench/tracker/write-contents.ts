import type { PeerDatabase } from '../mercurius/database.ts';
import { association, entity, writeAll } from '../support/app-graph.ts';
import { fillTables } from '../support/compared-app.ts';
import { labelsOf, notes, people, projects, stars, tickets } from './contents.ts';

/** The ids that one server has given, by position. */
export interface Ids {
  readonly people: readonly string[];
  readonly projects: readonly string[];
  readonly labels: readonly string[];
  readonly tickets: readonly string[];
}

export async function writeToNode(url: string): Promise<Ids> {
  const create = (type: string, all: readonly object[]) =>
    writeAll(
      url,
      all.map((each) => entity(type, each)),
    );
  const ids = {
    people: await create(
      'Person',
      people.map(({ login, name }) => ({ login, name })),
    ),
    projects: await create(
      'Project',
      projects.map(({ slug, isPublic }) => ({ slug, isPublic })),
    ),
    labels: await create(
      'Label',
      labelsOf.flat().map(({ name }) => ({ name })),
    ),
    tickets: await create(
      'Ticket',
      tickets.map(({ properties }) => properties),
    ),
    notes: await create(
      'Note',
      notes.map(({ properties }) => properties),
    ),
  };
  await writeAll(url, [
    ...people.flatMap((person) =>
      person.projects.map(({ nth }) => association(ids.people[person.nth], 'worksin', ids.projects[nth])),
    ),
    ...tickets.flatMap(({ nth, project, assignee, labels }) => [
      association(ids.tickets[nth], 'trackedin', ids.projects[project]),
      ...(assignee === null ? [] : [association(ids.tickets[nth], 'assignee', ids.people[assignee])]),
      ...labels.map((label) => association(ids.tickets[nth], 'labelled', ids.labels[label])),
    ]),
    ...notes.flatMap(({ ticket, author }, nth) => [
      association(ids.notes[nth], 'about', ids.tickets[ticket]),
      association(ids.notes[nth], 'writtenby', ids.people[author]),
    ]),
    ...stars.map(({ ticket, person }) => association(ids.tickets[ticket], 'starredby', ids.people[person])),
  ]);
  return ids;
}

/** Writes into the tables of `../mercurius/tracker.ts`. There, positions are the ids. */
export async function writeToTables(database: PeerDatabase): Promise<Ids> {
  const tables = {
    person: people.map(({ nth, login, name }) => [nth, login, name]),
    project: projects.map(({ nth, slug, isPublic }) => [nth, slug, isPublic]),
    membership: people.flatMap((person) => person.projects.map(({ nth }) => [person.nth, nth])),
    ticket: tickets.map(({ project, assignee, properties }) => [...Object.values(properties), project, assignee, 0]),
    word: tickets.flatMap(({ nth, project, properties }) =>
      properties.title.split(' ').map((word) => [word, nth, project]),
    ),
    name_word: people.flatMap(({ nth, name }) => name.split(' ').map((word) => [nth, word])),
    labelled: tickets.flatMap(({ nth, labels }) => labels.map((label) => [label, nth])),
    note: notes.map(({ ticket, author, properties }, nth) => [nth + 1, ticket, author, ...Object.values(properties)]),
    star: stars.map(({ ticket, person }) => [ticket, person]),
  };
  await fillTables(database, tables, ['note']);
  const idsOf = (all: readonly { readonly nth: number }[]): readonly string[] => all.map(({ nth }) => String(nth));
  return { people: idsOf(people), projects: idsOf(projects), labels: idsOf(labelsOf.flat()), tickets: idsOf(tickets) };
}
