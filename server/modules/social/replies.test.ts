import { describe, expect, test } from 'vitest';
import { TestGateway, schemaWith } from '#server/gateway/testing/test-gateway.ts';

const reply =
  'mutation($input: PostStatusInput!) { postStatus(input: $input) { status { id inReplyTo { text author { handle } } } } }';
const thread =
  'query($id: ID!) { status(id: $id) { inReplyTo { text } replies(first: 10) { totalCount nodes { text } } } }';

async function replied(gateway: TestGateway, input: Readonly<Record<string, unknown>>): Promise<string> {
  const { postStatus } = await gateway.data(reply, { input });
  const { status } = postStatus as unknown as { readonly status: { readonly id: string } };
  return status.id;
}

describe('a reply', () => {
  test('is a status that leads to the other one, which lists it', async () => {
    const gateway = new TestGateway();
    const [ada, bob] = [await gateway.user('ada'), await gateway.user('bob')];
    const first = await gateway.status(ada, 'one');
    expect(await gateway.data(reply, { input: { author: bob, text: 'two', inReplyTo: first } })).toMatchObject({
      postStatus: { status: { inReplyTo: { text: 'one', author: { handle: 'ada' } } } },
    });
    const third = await replied(gateway, { author: ada, text: 'three', inReplyTo: first });
    await replied(gateway, { author: bob, text: 'four', inReplyTo: third });
    expect(await gateway.data(thread, { id: first })).toEqual({
      status: { inReplyTo: null, replies: { totalCount: 2, nodes: [{ text: 'three' }, { text: 'two' }] } },
    });
    expect(await gateway.data('query($id: ID!) { user(id: $id) { statuses { totalCount } } }', { id: bob })).toEqual({
      user: { statuses: { totalCount: 2 } },
    });
  });

  test('outlives the status to which it replies', async () => {
    const gateway = new TestGateway();
    const ada = await gateway.user('ada');
    const first = await gateway.status(ada, 'one');
    const id = await replied(gateway, { author: ada, text: 'two', inReplyTo: first });
    await gateway.data('mutation($id: ID!) { deleteStatus(input: { id: $id }) { deletedId } }', { id: first });
    expect(await gateway.data(thread, { id })).toEqual({
      status: { inReplyTo: null, replies: { totalCount: 0, nodes: [] } },
    });
    await gateway.data('mutation($id: ID!) { updateStatus(input: { id: $id, text: "too" }) { __typename } }', { id });
    await gateway.status(ada, 'three');
    const marks = '{ statuses { nodes { isReply now: isReply(countsGone: false) properties } } }';
    expect(await gateway.data(marks)).toEqual({
      statuses: {
        nodes: [
          { isReply: false, now: false, properties: { text: 'three' } },
          { isReply: true, now: false, properties: { text: 'too' } },
        ],
      },
    });
  });

  test('is not known as one to whom a rule hides its association', async () => {
    const gateway = new TestGateway(
      schemaWith(`extend type User @subject @access(read: ["everybody"], write: ["self"])
        extend type Status @access(read: ["everybody"], write: ["author"]) @access(field: "inReplyTo", read: ["author"])`),
    );
    const [ada, bob] = [await gateway.user('ada'), await gateway.user('bob')];
    const id = await replied(gateway, { author: bob, text: 'two', inReplyTo: await gateway.status(ada, 'one') });
    for (const subject of ['ada', 'bob']) {
      gateway.subject = subject;
      const answer = await gateway.data('query($id: ID!) { status(id: $id) { isReply } }', { id });
      expect(answer).toEqual({ status: { isReply: subject === 'bob' } });
    }
  });

  test('to nothing, or to a person, is refused and not posted', async () => {
    const gateway = new TestGateway();
    const ada = await gateway.user('ada');
    const gone = await gateway.status(ada, 'one');
    await gateway.data('mutation($id: ID!) { deleteStatus(input: { id: $id }) { deletedId } }', { id: gone });
    expect(await gateway.errors(reply, { input: { author: ada, text: 'two', inReplyTo: gone } })).toEqual([
      'NOT_FOUND postStatus',
    ]);
    expect(await gateway.errors(reply, { input: { author: ada, text: 'two', inReplyTo: ada } })).toEqual([
      'BAD_INPUT postStatus',
    ]);
    expect(await gateway.data('{ statuses { edges { cursor } } }')).toEqual({ statuses: { edges: [] } });
  });

  test('leaves a property of the same name alone, which an app may have stored', async () => {
    const gateway = new TestGateway();
    const author = await gateway.user('ada');
    const query =
      'mutation($input: PostStatusInput!) { postStatus(input: $input) { status { inReplyTo { id } properties } } }';
    const input = { author, text: 'two', properties: { inReplyTo: 'another', replies: 3 } };
    expect(await gateway.data(query, { input })).toEqual({
      postStatus: { status: { inReplyTo: null, properties: { text: 'two', inReplyTo: 'another', replies: 3 } } },
    });
  });

  test('is only possible to what one may read, and is hidden from whoever may not read it', async () => {
    const gateway = new TestGateway(
      schemaWith(`extend type User @subject @access(read: ["everybody"], write: ["self"])
        extend type Status @access(read: ["author", "author.friends"], write: ["author"])`),
    );
    const [ada, bob, cem] = [await gateway.user('ada'), await gateway.user('bob'), await gateway.user('cem')];
    await gateway.befriend(ada, bob);
    await gateway.befriend(bob, cem);
    const first = await gateway.status(ada, 'one');
    gateway.subject = 'bob';
    const id = await replied(gateway, { author: bob, text: 'two', inReplyTo: first });
    gateway.subject = 'cem';
    expect(await gateway.errors(reply, { input: { author: cem, text: 'three', inReplyTo: first } })).toEqual([
      'NOT_FOUND postStatus',
    ]);
    expect(await gateway.data(thread, { id })).toMatchObject({ status: { inReplyTo: null } });
    await replied(gateway, { author: cem, text: 'three', inReplyTo: id });
    gateway.subject = 'ada';
    expect(await gateway.data(thread, { id })).toEqual({
      status: { inReplyTo: { text: 'one' }, replies: { totalCount: 0, nodes: [] } },
    });
  });
});
