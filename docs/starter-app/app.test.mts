import assert from 'node:assert/strict';
import { test } from 'node:test';
import { start } from 'instaface';

await test('a note has a text, and only its author reads it', async (context) => {
  const graph = await start({ memory: true, social: false });
  context.after(() => graph.stop());
  for (const handle of ['ada', 'bob'])
    await graph.mutate(`mutation { createPerson(input: { handle: "${handle}" }) { person { id } } }`);
  const [ada, bob] = [graph.as('ada'), graph.as('bob')];

  const addNote = 'mutation ($text: String!) { addNote(text: $text) { id } }';
  await ada.mutate(addNote, { text: ' Buy milk ' });
  await assert.rejects(ada.mutate(addNote, { text: ' ' }), { code: 'REFUSED' });

  const notes = '{ notes { nodes { text } } }';
  assert.deepEqual(await ada.query(notes), { notes: { nodes: [{ text: 'Buy milk' }] } });
  assert.deepEqual(await bob.query(notes), { notes: { nodes: [] } });
});
