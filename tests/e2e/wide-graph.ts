import { writeBatch } from '../support/load/write-batch.ts';

/** A person with more friends than are drawn. Some of the friends know each other, and each has further friends. */
export interface WideGraph {
  readonly hub: string;
  /** Newest friendship last. */
  readonly friends: readonly string[];
}

const friendCount = 60;
const othersEach = 2;
const firstNames = ['Ada', 'Grace', 'Barbara', 'Edsger', 'Leslie', 'Radia', 'Tony', 'Frances', 'Donald', 'Margaret'];
const lastNames = ['Byron', 'Hopper-Murray', 'Liskov', 'Dijkstra', 'Lamport', 'Wolfeschlegelsteinhausen'];

export async function writeWideGraph(url: string): Promise<WideGraph> {
  const nameOf = (index: number): string =>
    `${firstNames[index % firstNames.length]} ${lastNames[Math.floor(index / firstNames.length) % lastNames.length]}`;
  const count = 1 + friendCount + friendCount * othersEach;
  const people = Array.from({ length: count }, (_, index) => ({
    createEntity: {
      type: 'User',
      properties: { name: index === 0 ? 'Hedy Lamarr' : nameOf(index - 1), handle: `wide.${index}` },
    },
  }));
  const edges = Array.from({ length: friendCount }, (_, index) => [
    befriend(0, index + 1),
    befriend(index + 1, ((index + 7) % friendCount) + 1),
    ...Array.from({ length: othersEach }, (__, other) =>
      befriend(index + 1, 1 + friendCount + index * othersEach + other),
    ),
    befriend(index + 1, 1 + friendCount + (index % 20)),
  ]).flat();
  const ids = await writeBatch(url, [...people, ...edges]);
  return { hub: ids[0] ?? '', friends: ids.slice(1, 1 + friendCount) };
}

function befriend(from: number, to: number) {
  return { addAssociation: { from: `#${from}`, type: 'friend', to: `#${to}` } };
}
