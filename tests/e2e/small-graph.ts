import { writeBatch } from '../support/load/write-batch.ts';

/** Six people who all know Ada, three statuses each, every status liked by the next person. */
export interface SmallGraph {
  readonly people: readonly { readonly id: string; readonly name: string }[];
  /** Newest last; `statuses[i]` is by `people[i % people.length]`. */
  readonly statuses: readonly string[];
}

const names = ['Ada Lovelace', 'Grace Hopper', 'Barbara Liskov', 'Edsger Dijkstra', 'Leslie Lamport', 'Radia Perlman'];
const statusesEach = 3;

export async function writeSmallGraph(url: string): Promise<SmallGraph> {
  const users = names.map((name) => ({
    createEntity: {
      type: 'User',
      properties: { name, handle: name.toLowerCase().replace(' ', '.'), field: 'computing', works: [1, 2, 3] },
    },
  }));
  const statuses = Array.from({ length: names.length * statusesEach }, (_, index) => ({
    createEntity: { type: 'Status', properties: { text: `Status ${index} of ${names[index % names.length]}` } },
  }));
  const edges = [
    ...statuses.map((_, index) => edge(index % names.length, 'posted', names.length + index)),
    ...statuses.map((_, index) => edge((index + 1) % names.length, 'likes', names.length + index)),
    ...names.slice(1).map((_, index) => edge(0, 'friend', index + 1)),
  ];
  const ids = await writeBatch(url, [...users, ...statuses, ...edges]);
  return {
    people: names.map((name, index) => ({ name, id: ids[index] ?? '' })),
    statuses: ids.slice(names.length, names.length + statuses.length),
  };
}

function edge(from: number, type: string, to: number) {
  return { addAssociation: { from: `#${from}`, type, to: `#${to}` } };
}
