import { expect, test } from 'vitest';
import { decodeGlobalId } from '#server/graph/opaque-text.ts';
import { schemaWith, TestGateway, textAt } from '../testing/test-gateway.ts';

const served = schemaWith(`
  type Writer @entity(key: "login") @access(read: ["everybody"]) { login: String! @subject notes: [Note!]! @association(type: "wrote", inverse: "by") }
  type Note @entity @access(read: ["author"]) { text: String! @search author: Writer @association(type: "by", inverse: "wrote") }
`);
/** Notes cannot be found from their authors. */
const oneWay = schemaWith(`
  type Writer @entity(key: "login") @access(read: ["everybody"]) { login: String! @subject }
  type Note @entity @access(read: ["author"]) { text: String! @search author: Writer @association(type: "by") }
`);
const query = `query ($text: String!, $first: Int!, $after: String) { searchNotes(text: $text, first: $first, after: $after) {
  totalCount nodes { text } pageInfo { hasNextPage endCursor } } }`;

type Notes = {
  readonly totalCount: number;
  readonly nodes: readonly { readonly text: string }[];
  readonly pageInfo: { readonly hasNextPage: boolean; readonly endCursor: string | null };
};

test('a search that finds too many hidden matches fails, and does not answer that there are none', async () => {
  const gateway = new TestGateway(oneWay);
  const write = async (login: string, text: string): Promise<string> => {
    const made = await gateway.data(`mutation { createWriter(input: { login: "${login}" }) { writer { id } } }`);
    const input = { text, author: textAt(made, 'createWriter', 'writer', 'id') };
    const create = 'mutation ($input: CreateNoteInput!) { createNote(input: $input) { note { id } } }';
    return textAt(await gateway.data(create, { input }), 'createNote', 'note', 'id');
  };
  const { id: hidden } = decodeGlobalId(await write('bob', 'other'));
  await write('ada', 'secret');
  // The database seems to find the hidden note any number of times. With the rules, it gives up before it has found another one.
  let isFoundNear = false;
  const open = gateway.node.openRead.bind(gateway.node);
  gateway.node.openRead = (options) => {
    const session = open(options);
    const query = session.query.bind(session);
    session.query = (wanted) => {
      const result = query(wanted);
      if (result?.kind !== 'found' || wanted.kind !== 'find' || wanted.isNear !== isFoundNear) return result;
      if (wanted.where !== undefined) return { ...result, places: [], isPartial: true };
      const position = { stage: isFoundNear ? 'near' : 'words', by: 0, word: wanted.text, id: hidden } as const;
      return { ...result, places: Array.from({ length: wanted.length }, () => position) };
    };
    return session;
  };
  gateway.subject = 'ada';
  const search = (text: string) => gateway.execute(`{ searchNotes(text: "${text}", first: 10) { nodes { text } } }`);
  const tooMany = { errors: [{ extensions: { code: 'LIMIT_EXCEEDED' } }] };
  expect(await search('secret')).toMatchObject(tooMany);
  isFoundNear = true;
  expect(await search('nothing')).toMatchObject(tooMany);
  const found = await search('secret');
  expect(found).toMatchObject({ extensions: { instaface: { partial: ['searchNotes'] } } });
  expect(JSON.parse(JSON.stringify(found.data))).toEqual({ searchNotes: { nodes: [{ text: 'secret' }] } });
});

test('a search lists and counts only what the rules let the client read, page by page', async () => {
  const gateway = new TestGateway(served);
  for (const login of ['ada', 'bob']) {
    const made = await gateway.data(`mutation { createWriter(input: { login: "${login}" }) { writer { id } } }`);
    const author = textAt(made, 'createWriter', 'writer', 'id');
    // Ada has every tenth note.
    for (let nth = 0; nth < (login === 'ada' ? 4 : 36); nth += 1) {
      const input = { text: nth % 2 === 0 ? 'secret' : 'sercet', author };
      await gateway.data('mutation ($input: CreateNoteInput!) { createNote(input: $input) { commit { index } } }', {
        input,
      });
    }
  }
  const all = async (subject: string | null | undefined): Promise<readonly string[]> => {
    gateway.subject = subject;
    const found: string[] = [];
    for (let after: string | null = null, pages = 0; pages < 50; pages += 1) {
      const { searchNotes } = await gateway.data(query, { text: 'secret', first: 3, after });
      const { nodes, totalCount, pageInfo } = searchNotes as Notes;
      found.push(...nodes.map(({ text }) => text));
      if (!pageInfo.hasNextPage) {
        expect(totalCount).toBe(found.length);
        break;
      }
      after = pageInfo.endCursor;
    }
    return found;
  };
  expect(await all('ada')).toEqual(['secret', 'secret', 'sercet', 'sercet']);
  expect(await all('bob')).toHaveLength(36);
  expect(await all('eve')).toEqual([]);
  expect(await all(null)).toEqual([]);
  expect(await all(undefined)).toHaveLength(40);
});
