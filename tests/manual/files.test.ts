// Goal: the programs of the manual work as written. Method: each one is a file in the folder of an app, which Node runs.
import { expect, test } from 'vitest';
import { newMachine } from './machine.ts';
import { describePage } from './page.ts';
import { compile } from './steps.ts';

describePage('docs/reference/files.md', (page) => {
  test('sends a picture and a file with the client and with curl', async () => {
    const machine = await newMachine();
    machine.write('instaface.graphql', page.take('type Place'));
    await machine.up();
    machine.write('face.jpg', Buffer.from('ffd8ffe000104a46494600010100000100010000ffd9', 'hex'));
    machine.write('guide.pdf', '%PDF-1.7');
    const { picture } = JSON.parse(await machine.run(page.take('@face.jpg'))).data;
    const { file } = JSON.parse(await machine.run(page.take('@guide.pdf'))).data;
    const id = await machine.create('Place', { name: 'Paris' });
    machine.write(
      'send.js',
      `const graph = (await import('instaface/client')).connect('http://127.0.0.1:4000');
      const [id, photo] = ['${id}', await (await import('node:fs')).openAsBlob('face.jpg')];
      const file = new File(['%PDF-1.7'], 'guide.pdf', { type: 'application/pdf' });
      ${page.take('sendPicture')}
      ${page.take('loaded, total')}`,
    );
    expect(await machine.run('node send.js')).toContain('8 of 8 bytes');
    expect(await machine.data(page.take('coverDetails'))).toMatchObject({
      place: { coverDetails: { url: `${picture}?size=small` } },
    });
    const details = page.take('guideDetails');
    expect(await machine.data(details)).toEqual({
      place: { guideDetails: { url: file, name: 'guide.pdf', type: 'application/pdf', size: 8 } },
    });
    await machine.run(`curl -s http://127.0.0.1:4000/${picture} | cmp - face.jpg`);
    await machine.data(page.take('takeDownFile'), { address: file });
    expect(await machine.data(details)).toEqual({ place: { guideDetails: null } });
  });

  test('a moderator removes a post, and its picture is gone', async () => {
    const machine = await newMachine();
    machine.write('instaface.graphql', page.take('type Post'));
    machine.write('instaface.functions.ts', page.take('discardFile'));
    machine.write(
      'moderate.js',
      `const graph = await (await import('instaface')).start({ memory: true, port: 0 });
      const create = async (values) =>
        (await graph.mutate(\`mutation { createUser(input: { name: "A", \${values} }) { user { id } } }\`)).createUser.user.id;
      const [author] = [await create('handle: "ada"'), await create('handle: "bob"'), await create('handle: "mod", isModerator: true')];
      const picture = await graph.sendPicture(Buffer.from('R0lGODlhAQABAIAAAAAAAP///yH5BAEAAAAALAAAAAABAAEAAAIBRAA7', 'base64'));
      const { createPost } = await graph.as('ada').mutate(
        'mutation ($input: CreatePostInput!) { createPost(input: $input) { post { id } } }', { input: { author, picture } });
      for (const name of ['bob', 'mod']) {
        await graph.as(name).mutate('mutation ($id: ID!) { removePost(id: $id) }', createPost.post).catch(() => {});
        console.log(name, String((await fetch(\`\${graph.url}/\${picture}\`)).status));
      }
      await graph.stop();`,
    );
    await machine.run('npx instaface types');
    await compile(machine);
    expect(await machine.run('node moderate.js')).toContain('bob 200\nmod 404\n');
  });
});
