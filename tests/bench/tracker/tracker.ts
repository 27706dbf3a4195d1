// An issue tracker with mostly private projects, a filter bar, counts and searches.
import type { ComparedApp } from '../support/compared-app.ts';
import { anyPage, anyWrite, pages } from './requests.ts';
import { writeToNode, writeToTables, type Ids } from './write-contents.ts';

const kinds = [
  { name: 'the open tickets of a project by priority, with their count', draw: pages.board, goal: 1.5, bound: 1 },
  { name: 'the tickets of a project by a filter bar, with their count', draw: pages.filtered, goal: 2, bound: 1 },
  { name: 'the members of a project, with a count for each', draw: pages.workload, goal: 1.5, bound: 0.75 },
  { name: 'a ticket with its notes', draw: pages.ticket, goal: 1.5, bound: 1 },
  { name: 'my tickets by due date', draw: pages.assigned, goal: 1.5, bound: 1 },
  { name: 'my projects, with a count for each', draw: pages.projects, goal: 1.5, bound: 1 },
  { name: 'the open tickets with the most stars', draw: pages.wanted, goal: 1.5, bound: 1 },
  { name: 'search', draw: pages.search, goal: 1.5, bound: 1 },
  { name: 'search within a project', draw: pages.searchInProject, goal: 1, bound: 0.5 },
  { name: 'the members of a project by the beginning of a name', draw: pages.picker, goal: 1.2, bound: 0.6 },
  { name: 'the mix of all pages', draw: anyPage, goal: 2, bound: 1.2 },
  { name: 'only writes', draw: anyWrite, bound: 1.1 },
];

export const tracker: ComparedApp<Ids> = {
  name: 'tracker',
  kinds,
  allocatedKiB: { goal: 100, bound: 235 },
  anyPage,
  anyWrite,
  writeToNode,
  writeToTables,
};
