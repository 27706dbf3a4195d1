import type { EgoMapQuery } from '../../generated/later/graphql.ts';
import type { EgoView } from './ego-view.ts';
import { countOf } from '../../parts/format.ts';

/** A person on the map. People refer to each other by their index in the list. */
export interface MapPerson {
  readonly id: string;
  readonly name: string;
  /** With the picture. Friends of friends are mostly dots, so theirs are not read. */
  readonly properties?: Centre['properties'];
  readonly hop: 0 | 1 | 2;
  /** Indexes of their friends on the map, as far as those were read. */
  readonly knows: readonly number[];
}

/** The maximum number of people on the map. More dots could not be distinguished, nor drawn fast enough during the motion. */
export const MAP_PEOPLE_MAX = 2_000;

type Centre = NonNullable<EgoMapQuery['user']>;

/** The person, then their friends, then the friends of friends, starting with those who know most of the friends. */
export function mapPeopleOf(centre: Centre, { hops, hidden }: Pick<EgoView, 'hops' | 'hidden'>): readonly MapPerson[] {
  const friends = (centre.friends?.edges ?? []).flatMap(({ node }) =>
    node === null || hidden.has(node.id) ? [] : [node],
  );
  const names = new Map([[centre.id, centre.name], ...friends.map(({ id, name }) => [id, name] as const)]);
  const known = new Map<string, Set<string>>([...names.keys()].map((id) => [id, new Set()]));
  const join = (one: string, other: string): void => {
    known.get(one)?.add(other);
    known.get(other)?.add(one);
  };
  for (const friend of friends) {
    join(centre.id, friend.id);
    for (const { node } of friend.friends?.edges ?? []) {
      if (node === null || hidden.has(node.id) || (hops === 1 && !names.has(node.id))) continue;
      names.set(node.id, node.name);
      if (!known.has(node.id)) known.set(node.id, new Set());
      join(friend.id, node.id);
    }
  }
  const near = new Map([centre, ...friends].map(({ id, properties }) => [id, { properties }]));
  const weight = (id: string): number => known.get(id)?.size ?? 0;
  const far = [...known.keys()]
    .filter((id) => !near.has(id))
    .toSorted((a, b) => weight(b) - weight(a) || (a < b ? -1 : 1));
  const all = [...near.keys(), ...far].slice(0, MAP_PEOPLE_MAX);
  const indexes = new Map(all.map((id, index) => [id, index]));
  return all.map((id, index) => ({
    id,
    name: names.get(id) ?? '',
    ...near.get(id),
    hop: index === 0 ? 0 : near.has(id) ? 1 : 2,
    knows: [...(known.get(id) ?? [])].flatMap((other) => indexes.get(other) ?? []),
  }));
}

/** Imported people may have a blank name. */
export function nameOf(person: Pick<MapPerson, 'name'> | undefined): string {
  return person === undefined || person.name.trim() === '' ? 'No name' : person.name;
}

export function totalsOf(people: readonly MapPerson[]): string {
  const friendships = people.reduce((sum, { knows }) => sum + knows.length, 0) / 2;
  return `${countOf(people.length, 'person', 'people')}, ${countOf(friendships, 'friendship', 'friendships')}`;
}

const NAMES_LISTED = 3;

/** Describes a person: `knows 4 of the others here`, or `a friend of Ada and Grace`. */
export function detailsOf(people: readonly MapPerson[], { hop, knows }: MapPerson): string {
  if (hop === 0) return countOf(knows.length, 'friend', 'friends');
  if (hop === 1) return `a friend, knows ${knows.length - 1} of the others here`;
  const listed = knows.slice(0, NAMES_LISTED).map((index) => nameOf(people[index]));
  const more = knows.length > NAMES_LISTED ? [`${knows.length - NAMES_LISTED} more`] : [];
  const last = [...listed, ...more].at(-1);
  const others = [...listed, ...more].slice(0, -1).join(', ');
  return `a friend of ${others === '' ? '' : `${others} and `}${last}`;
}
