// Goal: what the loop of a list reads for one client serves the next one, until a commit changes it.
// Method: later clients use what the first have read, and their responses are cached in turn.
// Plain loops give the expected answers.
import { expect, onTestFinished, test } from 'vitest';
import { seededRandom } from '#consensus/core/testing/network.ts';
import { startPatiently } from '#server/embedded/testing/start-patiently.ts';
import { createIn, untilWhole } from './planned-graph.ts';

const schema = `
type Person @entity(key: "handle") @subject @deny(read: ["blocked"]) @access(read: ["everybody"]) {
  handle: String!
  friends: [Person!]! @association(type: "knows", inverse: "knows")
  blocked: [Person!]! @association(type: "blocks", inverse: "blockedby")
}
type Event @entity @access(read: ["everybody"]) {
  replies: [Reply!]! @association(of: "event")
  guests: [Person!]!
}
type Reply @entity @access(read: ["mayRead(person)"]) {
  isGoing: Boolean! @index
  event: Event!
  person: Person
}`;

const query = `{ events { nodes {
  going: replies(where: { isGoing: { eq: true } }) { totalCount }
  away: replies(where: { isGoing: { eq: false } }) { totalCount }
  friends: replies(where: { isGoing: { eq: true }, person: { friends: { some: { id: { isMe: true } } } } }) {
    totalCount nodes { id }
  }
  others: guests(where: { not: { id: { isMe: true } } }) { totalCount }
} } }`;

const size = 30;
const knows = (one: number, other: number): boolean => one !== other && (one + other) % 3 === 0;
const blocks = (one: number, other: number): boolean => other === one + 1;

async function startEvent() {
  const graph = await startPatiently({ schema, memory: true, social: false, port: 0 });
  onTestFinished(() => graph.stop());
  const people = await createIn(graph, size, (nth) => ({ createPerson: { handle: `p${nth}` } }));
  const pairs = people.flatMap((from, one) => people.map((to, other) => ({ from, to, one, other })));
  const edges = pairs.flatMap(({ from, to, one, other }) => [
    ...(one < other && knows(one, other) ? [{ from, type: 'knows', to }] : []),
    ...(blocks(one, other) ? [{ from, type: 'blocks', to }] : []),
  ]);
  await createIn(graph, edges.length, (nth) => ({ addAssociation: edges[nth] }));
  const [event] = await createIn(graph, 1, () => ({ createEvent: { guests: people.slice(0, size / 2) } }));
  const ids = await createIn(graph, size, (nth) => ({ createReply: { event, person: people[nth], isGoing: true } }));
  const replies = ids.map((id, nth): { id: string; person: number | null; isGoing: boolean } => {
    return { id, person: nth, isGoing: true };
  });
  await untilWhole(graph);
  const expectedFor = (me: number): object => {
    const visible = replies.toReversed().filter(({ person }) => person !== null && !blocks(person, me));
    const going = visible.filter(({ isGoing }) => isGoing);
    const nodes = going.filter(({ person }) => person !== null && knows(person, me)).map(({ id }) => ({ id }));
    const others = people.filter((_, nth) => nth < size / 2 && nth !== me && !blocks(nth, me));
    const row = {
      going: { totalCount: going.length },
      away: { totalCount: visible.length - going.length },
      friends: { totalCount: nodes.length, nodes },
      others: { totalCount: others.length },
    };
    return { events: { nodes: [row] } };
  };
  return { graph, people, replies, expectedFor };
}

test('each client gets its own answer while the replies change', { timeout: 60_000 }, async () => {
  const { graph, people, replies, expectedFor } = await startEvent();
  const random = seededRandom(1);
  const below = (count: number): number => Math.floor(random() * count);
  for (let step = 0; step < 60; step++) {
    for (const me of [step % size, 0, 0, 1, 1, 1])
      expect(await graph.as(`p${me}`).query(query), `step ${step}, person ${me}`).toEqual(expectedFor(me));
    const [reply] = replies.slice(below(replies.length));
    if (reply === undefined) throw new Error('all replies are deleted');
    const { id } = reply;
    if (step % 10 === 0) {
      replies.splice(replies.indexOf(reply), 1);
      await createIn(graph, 1, () => ({ deleteEntity: { id } }));
    } else if (step % 2 === 0) {
      reply.isGoing = !reply.isGoing;
      await createIn(graph, 1, () => ({ updateReply: { id, isGoing: reply.isGoing } }));
    } else {
      reply.person = random() < 0.2 ? null : below(size);
      await createIn(graph, 1, () => ({ updateReply: { id, person: people[reply.person ?? size] ?? null } }));
    }
  }
});
