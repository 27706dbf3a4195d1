/** A small forum whose rights change at random, for tests of what people share. */
import { touchDependencies } from '#server/graph/dependencies.ts';
import { assert } from '#server/graph/errors.ts';
import type { LogIndex } from '#server/graph/identifiers.ts';
import { encodeGlobalId } from '#server/graph/opaque-text.ts';
import type { Effect } from '#server/graph/payload/log-payload.ts';
import { deletionUnderWay } from '#server/graph/deletion/under-way.ts';
import { emptyStoredSchema, recordTypes } from '#server/graph/stored-schema.ts';
import { wholeAnswer } from '../execution/response-cache.ts';
import { drawer } from './answer-comparison.ts';
import { MemoryNode } from './memory-node.ts';
import { schemaWith, TestGateway, textAt } from './test-gateway.ts';

const types = `
  type Person @entity(key: "login", plural: "people") @access(read: ["everybody"]) {
    login: String! @subject
    phone: String @index @access(read: ["self", "clubs.members"])
    clubs: [Club!]! @association(type: "in", inverse: "has")
    notes: [Note!]! @association(type: "wrote", inverse: "writtenby")
    blocked: [Person!]! @association(type: "bars", inverse: "barredby") @access(read: ["self"])
    peers: [Person!]! @through(paths: ["clubs.members"])
    circles: [Club!]! @through(paths: ["clubs"]) @access(read: ["self"])
    news: [Note!]! @through(paths: ["clubs.notes"])
    praise: [Note!]! @through(paths: ["clubs.members(phone: { gte: \\"b\\" }).notes(stars: { gte: 1 }, voters: { none: {} })"])
  }
  type Club @entity @access(read: ["everybody"]) {
    isOpen: Boolean! @index
    members: [Person!]! @association(type: "has", inverse: "in")
    notes: [Note!]! @association(type: "holds", inverse: "heldby")
  }
  type Note @entity
    @access(read: ["everybody"], where: { club: { isOpen: { eq: true } } })
    @access(read: ["club.members", "author"])
    @deny(read: ["author.barredby"]) {
    stars: Int! @index
    author: Person @association(type: "writtenby", inverse: "wrote")
    club: Club @association(type: "heldby", inverse: "holds")
    quoted: Note @association(type: "quotes", inverse: "quotedby")
    voters: [Person!]! @association(type: "votedby", inverse: "voted", properties: "Vote") @access(read: ["target"])
  }
  type Vote { value: Int! }`;
export const served = schemaWith(types);
/** The graph was written under this schema. The rule of the motto stays in force while the cluster's record has it. */
const former = schemaWith(types.replace('isOpen: Boolean!', 'motto: String @access(read: ["members"]) $&'));
const formerRecord = recordTypes(emptyStoredSchema, former.declarations);

const fields = {
  notes: [
    'stars club { isOpen }',
    'author { phone }',
    'quoted { stars }',
    'voters { totalCount }',
    'voters { edges { properties { value } } }',
  ],
  clubs: [
    'notes(first: 1) { edges { cursor } pageInfo { hasNextPage } }',
    'notes { totalCount }',
    'properties members { totalCount }',
    'notes(orderBy: { stars: DESC }) { nodes { stars } }',
    'notesAggregate { sum { stars } }',
    'notes(where: { voters: { none: { id: { isMe: true } } } }) { nodes { stars } }',
    'members { nodes { notes { nodes { author { phone } } } } }',
  ],
  people: [
    'phone clubs { totalCount }',
    'blocked { totalCount }',
    'circles { totalCount }',
    'news { totalCount }',
    'praise { totalCount }',
    'peers(where: { notes: { some: { stars: { gte: 1 } } } }) { totalCount }',
    'news(where: { voters: { none: { id: { isMe: true } } } }) { totalCount }',
  ],
};
export const queries = Object.entries(fields).flatMap(([list, all]) =>
  all.map((each) => `{ ${list} { nodes { ${each} } } }`),
);
export const logins = ['ada', 'bob', 'cyd'];
const batch = 'mutation ($operations: [BatchOperation!]!) { batch(input: { operations: $operations }) { ids } }';

export async function forum() {
  const shared = Object.assign(new TestGateway(served, new MemoryNode(former.declarations)), { asText: true });
  const alone = new TestGateway(served, shared.node);
  // No whole answer is cached.
  for (const { responseCache } of [shared, alone]) responseCache.isRequestedAgain = () => false;
  const operator = new TestGateway(former, shared.node);
  const create = async (operations: readonly object[]): Promise<readonly string[]> => {
    const made = await operator.data(batch, { operations });
    return operations.map((_, position) => textAt(made, 'batch', 'ids', position));
  };
  const people = await create(logins.map((login) => ({ createPerson: { login, phone: login } })));
  const clubs = await create(
    [true, false].map((isOpen) => ({
      createClub: { isOpen, motto: 'secret', members: people.slice(Number(isOpen), Number(isOpen) + 2) },
    })),
  );
  const notes = await create(
    [0, 1, 2, 3].map((stars) => ({ createNote: { stars, author: people[stars % 3], club: clubs[stars % 2] } })),
  );
  const change = (...operations: readonly unknown[]) => operator.data(batch, { operations });
  return { shared, alone, create, change, people, clubs, notes };
}

export function ask(gateway: TestGateway, subject: TestGateway['subject'], query: string) {
  return Object.assign(gateway, { subject }).data(query);
}

/** From now on, who gets the answer of somebody else gets `{ isShared: true }`. */
export function markShared({ responseCache }: TestGateway): void {
  const setPart = responseCache.setPart.bind(responseCache);
  responseCache.setPart = (part) => setPart(part.id === wholeAnswer ? { ...part, data: '{"isShared":true}' } : part);
}

export function randomHistory(
  { shared, change, people, clubs, notes }: Awaited<ReturnType<typeof forum>>,
  seed: number,
) {
  const draw = drawer(seed);
  const any = <Item>(items: readonly Item[]) => items[draw(items.length)];
  const toggled = (from: unknown, type: string, to: unknown, more = {}) =>
    draw(3) > 0 && from !== to
      ? { addAssociation: { from, type, to, ...more } }
      : { removeAssociation: { from, type, to } };
  const { node } = shared;
  let isDeleting = false;
  const changeAt = async (step: number): Promise<void> => {
    if (isDeleting) toggleDeletion(node);
    const [one, other] = [draw(3), 1 + draw(2)];
    const kinds = [
      toggled(any(clubs), 'has', any(people)),
      toggled(people[one], 'bars', people[(one + other) % 3]),
      toggled(any(notes), 'votedby', any(people), { properties: { value: step } }),
      { updateClub: { id: any(clubs), isOpen: draw(2) === 0 } },
      { updateNote: { id: notes[one], stars: draw(3), club: any(clubs), quoted: notes[(one + other) % 4] } },
      { updatePerson: { id: any(people), phone: `${step}` } },
    ];
    await change(kinds[step % kinds.length]);
    isDeleting = step % 5 === 4;
    if (isDeleting) toggleDeletion(node, any([...notes, ...clubs, ...people]));
    node.storedSchema = () => (step % 24 < 12 ? emptyStoredSchema : formerRecord);
    if (draw(10) === 0) node.forget();
  };
  return { any, changeAt };
}

/** Commits the beginning of a large deletion of this entity. If one is under way, it ends instead, and its entity is restored. */
export function toggleDeletion({ state }: MemoryNode, id?: string): void {
  const all = [...state.graph.entities.values()];
  const marked = all.find(({ deletingKey }) => deletingKey !== null);
  const entity = marked ?? all.find((each) => encodeGlobalId(each.type, each.id) === id);
  assert(entity !== undefined, 'the entity exists');
  const { type, key } = deletionUnderWay;
  const effects: readonly Effect[] = [
    { kind: 'entity-put', entity: { ...entity, deletingKey: marked ? null : 'deletion' }, created: false },
    marked ? { kind: 'key-removed', type, key } : { kind: 'key-put', type, key, id: entity.id },
  ];
  state.appliedIndex = (state.appliedIndex + 1) as LogIndex;
  state.graph.apply(effects);
  for (const effect of effects) touchDependencies(effect, (each) => state.touched.set(each, state.appliedIndex));
}
