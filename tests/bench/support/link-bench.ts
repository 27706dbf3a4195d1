// The requests of LinkBench (Armstrong et al., SIGMOD 2013), for a graph of people and statuses.
import { randomUUID } from 'node:crypto';
import type { Drawn, PeopleGraph } from './people-graph.ts';

/** Makes the body of a request. */
export type Request = (graph: PeopleGraph, drawn: Drawn, random: () => number) => string;

export const ofPerson =
  (query: string): Request =>
  ({ people }, { person }) =>
    JSON.stringify({ query, variables: { id: people[person] } });

const person = (fields: string): Request => ofPerson(`query ($id: ID!) { user(id: $id) { ${fields} } }`);

const status =
  (fields: string): Request =>
  ({ statuses }, drawn) =>
    JSON.stringify({
      query: `query ($id: ID!) { status(id: $id) { ${fields} } }`,
      variables: { id: statuses[drawn.status] },
    });

function mutation(
  name: string,
  type: string,
  fields: string,
  input: (graph: PeopleGraph, drawn: Drawn) => object,
): Request {
  const query = `mutation ($input: ${type}!) { ${name}(input: $input) { ${fields} } }`;
  return (graph, drawn) => JSON.stringify({ query, variables: { input: input(graph, drawn) } });
}

type Ends = (drawn: Drawn) => readonly [number, number];

const friendship = (name: string, ends: Ends, type = 'FriendshipInput'): Request =>
  mutation(name, type, 'changed', ({ people }, drawn) => {
    const [user, friend] = ends(drawn);
    return { user: people[user], friend: people[friend] };
  });

const like = (name: string, ends: Ends, type = 'LikeInput'): Request =>
  mutation(name, type, 'changed', ({ people, statuses }, drawn) => {
    const [user, liked] = ends(drawn);
    return { user: people[user], status: statuses[liked] };
  });

const newText = (): string => `Said under ${randomUUID()}`.padEnd(128, ' and so on');
const newEdges = [
  friendship('befriend', (drawn) => [drawn.person, drawn.other]),
  like('likeStatus', (drawn) => [drawn.person, drawn.status]),
];
const post = mutation('postStatus', 'PostStatusInput', 'status { id }', ({ people }, drawn) => ({
  author: people[drawn.person],
  text: newText(),
}));

/** Each group has its share of the requests, which its members split evenly. */
function mixOf(groups: readonly (readonly [share: number, requests: readonly Request[]])[]): Request {
  const total = groups.reduce((sum, [share]) => sum + share, 0);
  return (graph, drawn, random) => {
    let left = random() * total;
    const [, requests = []] = groups.find(([share]) => (left -= share) <= 0) ?? groups[0] ?? [];
    return requests[Math.floor(random() * requests.length)]?.(graph, drawn, random) ?? '';
  };
}

export const writes = mixOf([[1, [...newEdges, post]]]);

/** The percentages of its workload, without the 1.5 % that delete an entity or ask for several given edges. */
export const linkBench = mixOf([
  [50.7, [person('friends(first: 20) { nodes { id name } }'), status('likedBy(first: 20) { nodes { id name } }')]],
  [12.9, [person('id handle name bio'), status('id text author { id name }')]],
  [4.9, [person('friends { totalCount }'), status('likedBy { totalCount }')]],
  [9, newEdges],
  [8, [friendship('befriend', (drawn) => drawn.friendship), like('likeStatus', (drawn) => drawn.like)]],
  [
    3,
    [
      friendship('unfriend', (drawn) => drawn.friendship, 'UnfriendInput'),
      like('unlikeStatus', (drawn) => drawn.like, 'UnlikeInput'),
    ],
  ],
  [
    7.4,
    [
      mutation('updateStatus', 'UpdateStatusInput', 'status { id }', ({ statuses }, drawn) => ({
        id: statuses[drawn.status],
        text: newText(),
      })),
    ],
  ],
  [
    2.6,
    [post, mutation('createUser', 'CreateUserInput', 'user { id }', () => ({ handle: randomUUID(), name: 'New' }))],
  ],
]);
