// What the tracker holds at the beginning. Things refer to each other by their positions.
import { seededRandom } from '#consensus/core/testing/network.ts';
import { upTo } from '../support/app-graph.ts';
import { at, oneOf, popularOf, textOf } from '../support/draws.ts';

const sizes = {
  people: 2_000,
  projects: 100,
  projectsEach: 3,
  labelsEach: 6,
  tickets: 10_000,
  notes: 15_000,
  stars: 10_000,
};

export const stages = ['OPEN', 'STARTED', 'DONE'] as const;

const seeded = seededRandom(1);

/** One in ten is public. */
export const projects = upTo(sizes.projects).map((nth) => ({ nth, slug: `project${nth}`, isPublic: nth % 10 === 3 }));
export type Project = (typeof projects)[number];
export const popularProject = popularOf(projects, 0.7);

export const people = upTo(sizes.people).map((nth) => ({
  nth,
  login: `person${nth}`,
  name: textOf(2, seeded),
  projects: [...new Set(upTo(sizes.projectsEach).map(() => popularProject(seeded)))],
}));
export type Person = (typeof people)[number];

export const membersOf = projects.map((project) => people.filter((person) => person.projects.includes(project)));

export const labelsOf = projects.map((project) =>
  upTo(sizes.labelsEach).map((own) => ({ nth: project.nth * sizes.labelsEach + own, name: `label${own}` })),
);

/** One in five has no assignee. Each has up to two labels. */
export const tickets = upTo(sizes.tickets).map((number) => {
  const project = popularProject(seeded).nth;
  const properties = {
    number,
    title: textOf(5, seeded),
    description: textOf(30, seeded),
    stage: oneOf(stages, seeded),
    priority: Math.floor(seeded() * 5),
    dueDay: Math.floor(seeded() * 365),
  };
  const assignee = seeded() < 0.2 ? null : oneOf(at(membersOf, project), seeded).nth;
  const labels = new Set(upTo(Math.floor(seeded() * 3)).map(() => oneOf(at(labelsOf, project), seeded).nth));
  return { nth: number, project, assignee, labels: [...labels], properties };
});
export const popularTicket = popularOf(tickets, 0.6);

export const notes = upTo(sizes.notes).map(() => {
  const { nth: ticket, project } = popularTicket(seeded);
  const properties = { text: textOf(12, seeded), isInternal: seeded() < 0.2 };
  return { ticket, author: oneOf(at(membersOf, project), seeded).nth, properties };
});

/** A few of them are equal, and count once. */
export const stars = upTo(sizes.stars).map(() => ({
  ticket: popularTicket(seeded).nth,
  person: oneOf(people, seeded).nth,
}));
