// Goal: the types and operations of the manual work as written. Method: for each page, one node from the package, with the types of the page.
import { expect, test } from 'vitest';
import { newMachine } from './machine.ts';
import { describePage } from './page.ts';
import { names, people } from './steps.ts';

describePage('docs/reference/types.md', (page) => {
  test('refuses a second reaction of the same kind', async () => {
    const machine = await newMachine();
    machine.write('instaface.graphql', `${page.take('type Reaction')} { message: Int person: Int emoji: String }`);
    await machine.up();
    const react = (emoji: string) => machine.create('Reaction', { message: 1, person: 2, emoji });
    for (const emoji of ['👍', '🎉']) await react(emoji);
    await expect(react('👍')).rejects.toThrow('another Reaction already has the same message, person and emoji');
  });

  test('finds an entry of a list by its combination', async () => {
    const machine = await newMachine();
    machine.write(
      'instaface.graphql',
      `type Project @entity { issues: [Issue!]! @association(of: "project") }
      type Issue @entity @unique(fields: ["project", "number"]) { project: Project! number: Int! @index }`,
    );
    await machine.up();
    const project = await machine.create('Project', {});
    for (const number of [6, 7]) await machine.create('Issue', { project, number });
    const selection = page.take('project { issues', {
      project: `project(id: "${project}")`,
      ') }': ') { nodes { number } } }',
    });
    expect(await machine.data(`{ ${selection} }`)).toEqual({ project: { issues: { nodes: [{ number: 7 }] } } });
  });

  test('purges the values of a removed property', async () => {
    const machine = await newMachine();
    machine.write('instaface.graphql', 'type Person @entity { name: String email: String }');
    const up = await machine.up();
    await machine.create('Person', { name: 'Ada', email: 'ada@example.org' });
    machine.write('instaface.graphql', 'type Person @entity { name: String }');
    await up.prints('All nodes use instaface.graphql');
    const stored = async () => JSON.stringify(await machine.data('{ persons { nodes { properties } } }'));
    expect(await stored()).toContain('ada@example.org');
    await machine.run(`${page.take('instaface purge Person.email')} --yes`);
    expect(await stored()).not.toContain('ada@example.org');
  });

  test('refuses a renamed property without @was, unless the graph begins empty', async () => {
    const machine = await newMachine();
    machine.write('instaface.graphql', 'type Wallet @entity { credits: Int }');
    const up = await machine.up();
    const id = await machine.create('Wallet', { credits: 7 });
    machine.write('instaface.graphql', 'type Wallet @entity { balance: Int }');
    await up.prints(page.take('WAS_MISSING', { V2FsbGV0OjE3: id }).trim());
    expect(await machine.data('{ wallets { nodes { credits } } }')).toEqual({ wallets: { nodes: [{ credits: 7 }] } });
    await up.stop();
    await machine.up(`instaface ${page.take('up --fresh')} --nodes 1`);
    expect(await machine.data('{ wallets { nodes { balance } } }')).toEqual({ wallets: { nodes: [] } });
  });

  test('refuses a gained right, until it is accepted', async () => {
    const machine = await newMachine();
    const schema = (where: string, field = '') => `enum Profile { PUBLIC PRIVATE }
      type Person @entity(key: "name") @subject @access(read: ["everybody"]) { name: String! isPrivate: Boolean @index ${field} }
      type Post @entity @access(read: ["everybody"], where: { author: { ${where} } }) { author: Person }`;
    machine.write('instaface.graphql', schema('isPrivate: { eq: false }'));
    const up = await machine.up();
    for (const [name, isPrivate, count] of [
      ['ada', true, 1_204],
      ['bob', false, 3_796],
    ] as const) {
      const post = `{ createPost: { author: "${await machine.create('Person', { name, isPrivate })}" } }`;
      for (let left = count; left > 0; left -= 100)
        await machine.data(`mutation { batch(input: { operations: [${post.repeat(Math.min(left, 100))}] }) { ids } }`);
    }
    const next = schema('profile: { eq: PUBLIC }', 'profile: Profile! @default(value: PUBLIC) @index');
    machine.write('instaface.graphql', next);
    const pattern = page
      .take('RIGHTS_GAINED')
      .trim()
      .replaceAll(/[().]/g, '\\$&')
      .replace('UG9zdDoxNw', '\\w+')
      .replace('3fa9c1', '\\w+');
    await up.prints(new RegExp(pattern));
    machine.write('instaface.graphql', `${next} ${/extend schema @open\(.*\)/.exec(up.stdout + up.stderr)?.[0]}`);
    await up.prints('All nodes use instaface.graphql');
  });

  test('refuses a forgotten @was, until the data is given up', async () => {
    const machine = await newMachine();
    const schema = (
      list: string,
    ) => `type Person @entity(key: "name") @subject @access(read: ["everybody"]) { name: String! ${list}: [Person!]! }
      type Note @entity @deny(read: ["author.${list}"]) @access(read: ["everybody"]) { author: Person }`;
    machine.write('instaface.graphql', schema('blocked'));
    const up = await machine.up();
    await machine.create('Person', { name: 'ada', blocked: [await machine.create('Person', { name: 'eve' })] });
    machine.write('instaface.graphql', schema('foes'));
    const refusal = page.take('MEANING_LOST').trim();
    await up.prints(refusal);
    machine.write('instaface.graphql', `${schema('foes')} ${refusal.split('`')[1]}`);
    await up.prints('All nodes use instaface.graphql');
  });

  test('declares types, uses them, and renames them while the node runs', async () => {
    const machine = await newMachine();
    const blocks = ['Declare', 'Associations'].flatMap((chapter) => page.takeAll(chapter, 'graphql'));
    machine.write('instaface.graphql', blocks.join('\n'));
    await machine.run('instaface schema > schema.graphql');
    const up = await machine.up();
    const ids = await people(machine);
    const photo = await machine.create('Photo', { url: 'x', caption: 'x', width: 1, audience: 'FRIENDS' });
    await machine.create('Photo', { url: 'y', caption: 'The sea', owner: ids.ada });
    await machine.data(
      `mutation { updatePhoto(input: { id: "${photo}", tags: { connect: ["${ids.ada}"] } }) { __typename } }`,
    );
    for (const owner of [ids.ada, await machine.create('Band', { name: 'Waves', founded: 1999 })])
      await machine.create('Album', { title: 'Sea', owner });
    const selections = `{
      ${page.take('user(handle: "ada") { photos', { '…': 'totalCount' })}
      ${page.take('searchPhotos(')}
      albums { nodes { ${page.take('owner { __typename')} owner { albums { totalCount } } } }
    }`;
    const owners = [
      { __typename: 'Band', name: 'Waves', founded: 1999 },
      { __typename: 'User', name: 'Ada' },
    ];
    expect(await machine.data(selections)).toEqual({
      user: { photos: { totalCount: 1 } },
      searchPhotos: { nodes: [{ caption: 'The sea' }] },
      albums: { nodes: owners.map((owner) => ({ owner: { ...owner, albums: { totalCount: 1 } } })) },
    });

    const person = `${page.take('type Person')} {
      owner: User @association(type: "servedby", properties: "Serving")
    }
    type Serving { since: Int }`;
    machine.write('instaface.graphql', `${page.take('@was(name: "Photo")')}\n${person}`);
    expect(await machine.run(page.take('instaface check --url'))).toContain('can be used');
    await up.prints('All nodes use instaface.graphql');
    expect(await machine.data('{ image(url: "x") { title audience people { nodes { name } } } }')).toEqual({
      image: { title: 'x', audience: 'CIRCLE', people: { nodes: names('Ada') } },
    });
    await machine.create('Person', { owner: { id: ids.bob, since: 7 } });
    expect(await machine.data(`{ people { nodes { ${page.take('ownerProperties')} } } }`)).toEqual({
      people: { nodes: [{ owner: { name: 'Bob' }, ownerProperties: { since: 7 } }] },
    });
    expect(machine.read('schema.graphql')).toContain('type Person ');
  });
});
