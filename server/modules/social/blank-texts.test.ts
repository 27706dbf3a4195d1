import { describe, expect, test } from 'vitest';
import { TestGateway } from '#server/gateway/testing/test-gateway.ts';

const createUser = 'mutation($name: String!) { createUser(input: { handle: "ada", name: $name }) { user { name } } }';
const post =
  'mutation($author: ID!, $text: String!) { postStatus(input: { author: $author, text: $text }) { status { text } } }';
const update = 'mutation($input: UpdateEntityInput!) { updateEntity(input: $input) { entity { id } } }';
const batch = 'mutation($input: BatchInput!) { batch(input: $input) { ids } }';

describe('a blank name or text', () => {
  test.each(['', '  ', '\n\t', '\u200b\u2800\u3164'])('%j is refused', async (blank) => {
    const gateway = new TestGateway();
    expect(await gateway.errors(createUser, { name: blank })).toEqual(['BAD_INPUT createUser']);
    const author = await gateway.user('bob');
    expect(await gateway.errors(post, { author, text: blank })).toEqual(['BAD_INPUT postStatus']);
    const input = { id: author, properties: { name: blank } };
    expect(await gateway.errors(update, { input })).toEqual(['BAD_INPUT updateEntity']);
    const operations = [
      { createEntity: { type: 'Status', properties: { text: 'x' } } },
      { updateEntity: { id: '#0', properties: { text: blank } } },
    ];
    expect(await gateway.errors(batch, { input: { operations } })).toEqual(['BAD_INPUT batch']);
  });

  test.each(['.', '👍', '\u{1fadc}', ' ا '])('%j is not blank', async (name) => {
    expect(await new TestGateway().data(createUser, { name })).toEqual({ createUser: { user: { name } } });
  });

  test('comes in with an import, which may hold data of earlier versions', async () => {
    const operations = [{ createEntity: { type: 'Status', properties: { text: ' ' } } }];
    const data = await new TestGateway().data(batch, { input: { operations, allowIncomplete: true } });
    expect(data).toMatchObject({ batch: { ids: [expect.any(String)] } });
  });
});
