import assert from 'node:assert/strict';
import { test } from 'node:test';
import { start } from 'instaface';

await test('a note has a text, and only its author reads it', async (context) => {
  const graph = await start({ memory: true });
  context.after(() => graph.stop());
  for (const handle of ['ada', 'bob'])
    await graph.mutate(`mutation { createPerson(input: { handle: "${handle}" }) { person { id } } }`);
  const [ada, bob] = [graph.as('ada'), graph.as('bob')];

  const addNote = 'mutation ($text: String!) { addNote(text: $text) { id } }';
  await ada.mutate(addNote, { text: ' Buy milk ' });
  await assert.rejects(ada.mutate(addNote, { text: ' ' }), { code: 'REFUSED' });

  const ownNotes = await ada.query('{ me { notes { nodes { text } } } }');
  assert.deepEqual(ownNotes, { me: { notes: { nodes: [{ text: 'Buy milk' }] } } });

  // Neither another person nor a visitor reads the note, or writes one in Ada's name.
  const { me } = await ada.query<{ me: { id: string } }>('{ me { id } }');
  const forge = 'mutation ($id: ID!) { createNote(input: { text: "Pay Bob", author: $id }) { note { id } } }';
  for (const stranger of [bob, graph.as(null)]) {
    assert.deepEqual(await stranger.query('{ notes { nodes { text } } }'), { notes: { nodes: [] } });
    await assert.rejects(stranger.mutate(forge, { id: me.id }), { code: 'FORBIDDEN' });
  }
});
