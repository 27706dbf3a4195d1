/**
 * Goal: entities whose type has left an association can be removed from it. Method: a graph that was written with another schema, and a
 * leader that knows both schemas.
 */
import { beforeEach, describe, expect, test } from 'vitest';
import { declarationsInForce, emptyStoredSchema, recordTypes } from '#server/graph/stored-schema.ts';
import { MemoryNode } from '../testing/memory-node.ts';
import { schemaWith, TestGateway, textAt } from '../testing/test-gateway.ts';

const schemaOf = (items: string, ofPicture: string, ofNote: string): ReturnType<typeof schemaWith> =>
  schemaWith(`
    union Item = ${items}
    type Picture @entity { url: String! ${ofPicture} }
    type Note @entity { text: String ${ofNote} }
    type Album @entity { items: [Item!]! @association(type: "holds", inverse: "heldby") }
  `);
const required = 'album: Album! @association(type: "heldby", inverse: "holds")';
const cascading = required.replace(')', ', onDelete: CASCADE)');
const schemas = {
  'an association': [schemaOf('Picture | Note', '', ''), schemaOf('Note', '', '')],
  'an association that is required': [schemaOf('Picture | Note', required, required), schemaOf('Note', '', required)],
  'an association with CASCADE': [schemaOf('Picture | Note', cascading, cascading), schemaOf('Note', '', cascading)],
} as const;

describe.each(Object.entries(schemas))('after the type of an entity has left %s', (_what, [before, after]) => {
  let gateway: TestGateway;
  let photo: string;
  let note: string;
  let album: string;

  beforeEach(async () => {
    const former = new TestGateway(before);
    const create = async (type: string, input: string): Promise<string> => {
      const field = type.toLowerCase();
      const data = await former.data(`mutation { create${type}(input: ${input}) { ${field} { id } } }`);
      return textAt(data, `create${type}`, field, 'id');
    };
    album = await create('Album', '{}');
    const inAlbum = before === schemas['an association'][0] ? '' : `album: "${album}"`;
    photo = await create('Picture', `{ url: "x" ${inAlbum} }`);
    note = await create('Note', `{ text: "y" ${inAlbum} }`);
    const add = `updateAlbum(input: { id: "${album}", items: { connect: ["${photo}", "${note}"] } }) { commit { index } }`;
    await former.data(`mutation { ${add} }`);
    const stored = recordTypes(emptyStoredSchema, before.declarations);
    const node = new MemoryNode(declarationsInForce(after.declarations, stored));
    const { graph, appliedIndex } = former.node.state;
    Object.assign(node.state, { graph, appliedIndex });
    gateway = new TestGateway(after, node);
  });

  const left = '{ albums { nodes { items { nodes { ... on Note { id } } } } } }';

  test.each([
    ['disconnect', () => `updateAlbum(input: { id: "${album}", items: { disconnect: ["${photo}"] } })`],
    ['removeAssociation', () => `removeAssociation(input: { from: "${album}", type: "holds", to: "${photo}" })`],
    ['the inverse', () => `removeAssociation(input: { from: "${photo}", type: "heldby", to: "${album}" })`],
    [
      'batch',
      () =>
        `batch(input: { operations: [{ removeAssociation: { from: "${album}", type: "holds", to: "${photo}" } }] })`,
    ],
  ])('%s removes the entity', async (_by, mutation) => {
    await gateway.data(`mutation { ${mutation()} { commit { index } } }`);
    expect(await gateway.data(left)).toEqual({ albums: { nodes: [{ items: { nodes: [{ id: note }] } }] } });
  });

  test('the list no longer has the entity when it is deleted', async () => {
    await gateway.data(`mutation { deletePicture(input: { id: "${photo}" }) { deletedId } }`);
    expect(await gateway.data('{ albums { nodes { items { totalCount } } } }')).toEqual({
      albums: { nodes: [{ items: { totalCount: 1 } }] },
    });
  });

  test('the entity stays when the other end is deleted', async () => {
    await gateway.data(`mutation { deleteNote(input: { id: "${note}" }) { deletedId } }`);
    await gateway.data(`mutation { deleteAlbum(input: { id: "${album}" }) { deletedId } }`);
    expect(await gateway.data('{ albums { totalCount } pictures { nodes { id } } }')).toEqual({
      albums: { totalCount: 0 },
      pictures: { nodes: [{ id: photo }] },
    });
  });

  test('the error of the list names the entity', async () => {
    const { errors } = await gateway.execute(left);
    expect(errors?.map(({ extensions }) => extensions)).toEqual([{ code: 'SCHEMA_DIFFERS', entityId: photo }]);
  });

  test('the entity cannot be added again, and ids of other types are still refused', async () => {
    const update = (change: string): Promise<readonly string[]> =>
      gateway.errors(`mutation { updateAlbum(input: { id: "${album}", items: { ${change} } }) { commit { index } } }`);
    expect(await update(`connect: ["${photo}"]`)).toEqual(['BAD_INPUT updateAlbum']);
    expect(await update(`disconnect: ["${album}"]`)).toEqual(['BAD_INPUT updateAlbum']);
  });
});
