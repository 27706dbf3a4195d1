// Goal: the types and operations of the manual work as written. Method: for each page, one node from the package, with the types of the page.
import { expect, test } from 'vitest';
import { newMachine, type Variables } from './machine.ts';
import { describePage } from './page.ts';
import { names, people } from './steps.ts';

describePage('docs/reference/queries.md', (page) => {
  test('reads, writes and follows the built-in graph', async () => {
    const machine = await newMachine();
    await machine.up();
    const ids = await people(machine);
    const answer = (part: string) => machine.data(page.take(part), ids);

    const changes = machine.follow(page.take('subscription ($ada'), ids);
    await changes.prints(':\n');
    expect(await answer('befriend(')).toMatchObject({ befriend: { commit: { index: expect.any(String) } } });
    await changes.prints(`"kind":"ADDED","to":"${ids.bob}","totalCount":1`);

    await machine.create('Status', { author: ids.bob, text: 'Hi' });
    const nodes = [{ text: 'Hi' }];
    const answers: Readonly<Record<string, Variables>> = {
      'not: { likedBy': { statuses: { nodes } },
      'usersAggregate(': { usersAggregate: { count: 2 } },
      LINEARIZABLE: { user: { name: 'Ada' } },
    };
    for (const [part, data] of Object.entries(answers)) expect(await answer(part)).toMatchObject(data);

    expect(await machine.data(`{ ${page.take('searchUsers(')} ${page.take('searchStatuses(')} }`)).toEqual({
      searchUsers: { nodes: names('Ada') },
      searchStatuses: { nodes },
    });
    expect(await machine.data(`mutation { ${page.take('upsertUser(')} { user { name } } }`)).toEqual({
      upsertUser: { user: { name: 'Grace' } },
    });

    const withPlans = JSON.stringify({ query: '{ users { totalCount } }', extensions: { instaface: { plans: true } } });
    const post = `curl -s -H 'content-type: application/json' -d '${withPlans}' http://127.0.0.1:4000/graphql`;
    expect(JSON.parse(await machine.run(post))).toMatchObject({ extensions: { instaface: { plans: [{}] } } });

    // The message names a commit, so the log must reach it.
    const { extensions } = await machine.ask('{ users { totalCount } }');
    const message = page.take('"atLeast": "4711"', { 4711: String(extensions?.instaface?.['index']) });
    machine.write(
      'socket.js',
      `const socket = new WebSocket('ws://127.0.0.1:4000/graphql', 'graphql-transport-ws');
      socket.onopen = () => socket.send('{ "type": "connection_init" }');
      socket.onmessage = ({ data }) => {
        console.log(data);
        if (data.includes('connection_ack')) socket.send(JSON.stringify({ id: '1', type: 'subscribe', payload: ${message} }));
      };`,
    );
    const socket = machine.start('node socket.js');
    await socket.prints('"totalCount":3');
    await machine.create('User', { handle: 'dan', name: 'Dan' });
    await socket.prints('"totalCount":4');
  });

  test('casts a vote, and changes it', async () => {
    const machine = await newMachine();
    machine.write(
      'instaface.graphql',
      `type Vote @entity @unique(fields: ["post", "voter"]) {
        points: Int!
        post: Status! @association(type: "voteon", inverse: "votes")
        voter: User! @association(type: "castby", inverse: "casts")
      }`,
    );
    await machine.up();
    const ada = await machine.create('User', { handle: 'ada', name: 'Ada' });
    const post = await machine.create('Status', { author: ada, text: 'Hi' });
    for (const points of ['points: 1', 'points: 2']) {
      const upsert = page.take('upsertVote(', { 'points: 2': points });
      await machine.data(`mutation ($post: ID!, $ada: ID!) { ${upsert} { vote { id } } }`, { post, ada });
    }
    expect(await machine.data('{ votes { nodes { points } } }')).toEqual({ votes: { nodes: [{ points: 2 }] } });
  });

  test('adds up the numbers of an app', async () => {
    const machine = await newMachine();
    machine.write(
      'instaface.graphql',
      `type Tool @entity { state: String @index, price: Int @index, reviews: [Review!]! @association(type: "has", inverse: "about") }
      type Review @entity { stars: Int @index, tool: Tool @association(type: "about", inverse: "has") }`,
    );
    await machine.up();
    const tool = await machine.create('Tool', { state: 'new', price: 7 });
    for (const stars of [2, 5]) await machine.create('Review', { tool, stars });

    expect(await machine.data(`query ($id: ID!) { ${page.take('reviewsAggregate')} }`, { id: tool })).toEqual({
      tool: { reviewsAggregate: { count: 2, avg: { stars: 3.5 } } },
    });
  });
});
