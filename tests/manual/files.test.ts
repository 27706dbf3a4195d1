// Goal: the programs of the manual work as written. Method: all blocks of the guide are one app and one program, which Node runs.
import { expect, test } from 'vitest';
import { photo } from '#server/modules/files/testing/photos.ts';
import { newMachine } from './machine.ts';
import { blocksOf, checkApp, isSchema } from './market.ts';
import { describePage } from './page.ts';

/** Signs three people up at an embedded graph. `graph` is the client of Ada, and `id` is her listing. */
const setUp = `import assert from 'node:assert/strict';
  import { readFileSync } from 'node:fs';
  import { start } from 'instaface';
  import { connect, sessionFields } from 'instaface/client';
  const server = await start({ memory: true, accounts: true, social: false, port: 0 });
  async function signUp(handle) {
    const client = connect([server.url]);
    await client.signInWith(\`mutation { signUp(input: { handle: "\${handle}" }, password: "correct horse battery") { \${sessionFields} } }\`);
    return client;
  }
  const [graph, bob, mod] = [await signUp('ada'), await signUp('bob'), await signUp('mod')];
  await server.mutate('mutation ($id: ID!) { updatePerson(input: { id: $id, isModerator: true }) { __typename } }', mod.session.person);
  const { id } = (await graph.mutate('mutation ($id: ID!) { createListing(input: { title: "Bike", seller: $id }) { listing { id } } }', graph.session.person)).createListing.listing;
  const [red, blue, green] = ['red', 'blue', 'green'].map((name) => new File([readFileSync(name)], name));
  const pdf = new File(['%PDF-1.7'], 'manual.pdf', { type: 'application/pdf' });
  const head = (url) => fetch(url, { method: 'HEAD' });
  const read = async (field) => (await graph.query(\`{ listing(id: "\${id}") { it: \${field} } }\`)).listing.it;`;

const steps = `const img = {};
  await setCover(id, red);
  await showCover(id, img);
  assert.equal((await head(img.src)).headers.get('content-type'), 'image/jpeg');
  const { url, ...size } = (await graph.query(thumbnail, { id })).listing.coverDetails;
  assert.deepEqual(size, { width: 320, height: 480 });
  assert.equal((await head(urlOf(url))).headers.get('content-type'), 'image/webp');
  await removeCover(id);
  assert.equal((await head(img.src)).status, 404);

  const bar = {};
  const [first, second] = [await sendWithProgress(blue, bar), await graph.sendPicture(green)];
  assert.equal(bar.value, 1);
  await assert.rejects(sendWithProgress(blue, bar, AbortSignal.abort()));
  await addPhotos(id, [blue]);
  await addPhotos(id, [green]);
  assert.deepEqual(await read('photos'), [first, second]);
  await removePhoto(id, first);
  assert.deepEqual(await read('photosDetails(size: TINY) { url }'), [{ url: second + '?size=tiny' }]);

  const link = {};
  await attachManual(id, pdf, link);
  assert.equal(link.textContent, 'manual.pdf');
  assert.match((await head(link.href)).headers.get('content-disposition'), /^attachment/);
  await assert.rejects(graph.mutate(update, { input: { id, video: await read('manual') } }), { reason: 'FILE_TYPE' });
  await graph.mutate(update, { input: { id, video: await graph.sendFile(new File(['film'], 'a.mkv')) } });
  await assert.rejects(graph.mutate(update, { input: { id, logo: second } }), { code: 'TOO_LARGE' });

  assert.equal(await (await fetch(await keepReceipt(pdf))).text(), '%PDF-1.7');
  assert.equal((await head(urlOf(await graph.sendFile(pdf, { private: true })))).ok, false);

  await setCover(id, green);
  const takeDown = 'mutation ($id: ID!) { takeDownCover(listing: $id) }';
  await assert.rejects(bob.mutate(takeDown, { id }), { code: 'FORBIDDEN' });
  await mod.mutate(takeDown, { id });
  assert.equal((await head(urlOf(second))).status, 404);
  await assert.rejects(graph.sendPicture(green), { reason: 'TAKEN_DOWN' });
  await server.stop();
  console.log('done');`;

describePage('docs/files.md', (page) => {
  test('a listing gets and loses its images and files', async () => {
    const machine = await newMachine();
    machine.write('instaface.graphql', blocksOf('docs/files.md', 'graphql', isSchema));
    machine.write('instaface.functions.mts', blocksOf('docs/files.md', 'ts'));
    for (const name of ['red', 'blue', 'green']) machine.write(name, await photo(name));
    const thumbnail = `const thumbnail = ${JSON.stringify(page.take('coverDetails'))};`;
    machine.write('page.js', [setUp, blocksOf('docs/files.md', 'js'), thumbnail, steps].join('\n'));
    await checkApp(machine);
    expect(await machine.run('node page.js')).toBe('done\n');
  });

  test('names a bucket with the lines that the test of deploying runs', () => {
    expect(page.take('s3://')).toBe(blocksOf('docs/deploying.md', 'text', (text) => text.includes('s3://')));
  });
});

describePage('docs/reference/files.md', (page) => {
  test('sends a picture and a file with curl, and takes the file down', async () => {
    const machine = await newMachine();
    machine.write('instaface.graphql', 'type Place @entity(key: "name") { name: String! cover: Picture guide: File }');
    await machine.up();
    machine.write('face.jpg', Buffer.from('ffd8ffe000104a46494600010100000100010000ffd9', 'hex'));
    machine.write('guide.pdf', '%PDF-1.7');
    const { picture } = JSON.parse(await machine.run(page.take('@face.jpg'))).data;
    const { file } = JSON.parse(await machine.run(page.take('@guide.pdf'))).data;
    await machine.create('Place', { name: 'Paris', cover: picture, guide: file });
    const details = '{ place(name: "Paris") { guideDetails { url name type size } } }';
    expect(await machine.data(details)).toEqual({
      place: { guideDetails: { url: file, name: 'guide.pdf', type: 'application/pdf', size: 8 } },
    });
    await machine.run(`curl -s http://127.0.0.1:4000/${picture} | cmp - face.jpg`);
    await machine.data(page.take('takeDownFile'), { address: file });
    expect(await machine.data(details)).toEqual({ place: { guideDetails: null } });
  });
});
