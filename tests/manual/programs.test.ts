// Goal: the programs of the manual work as written. Method: each one is a file in the folder of an app, which Node runs.
import { createHmac } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { jwtVerify } from 'jose';
import { expect, test } from 'vitest';
import { waitFor } from '#tests/support/wait.ts';
import { root } from './examples.ts';
import { newMachine, stepMsMax, type Machine } from './machine.ts';
import { describePage } from './page.ts';

/** Compiles the files of the app, strictly, with the compiler of the clone. */
function compile(machine: Machine): Promise<string> {
  const packages = join(root, 'node_modules');
  const options = '--strict --noEmit --target esnext --module nodenext --allowImportingTsExtensions --types node';
  return machine.run(`node ${packages}/typescript/bin/tsc ${options} --typeRoots ${packages}/@types *.ts`);
}

describePage('docs/clients.md', (page) => {
  test('writes the types of queries only on request, and then keeps them current', async () => {
    const machine = await newMachine();
    machine.write('instaface.graphql', 'type Tool @entity { name: String }');
    expect(await machine.run('instaface types && ls')).not.toContain('queries');
    await machine.run(`instaface ${page.take('types --queries')}`);
    machine.write('instaface.graphql', 'type Shed @entity { name: String }');
    await machine.run('instaface types');
    expect(machine.read('instaface.queries.d.ts')).toContain('"createShed"');
  });

  test('the program writes once and shows every change, though its node is cut off and the next one is killed', async () => {
    const machine = await newMachine();
    const origins = page.take('--allowed-origins');
    await machine.up(`${origins} --no-demo --no-bot --no-restart`);
    const author = await machine.create('User', { handle: 'ada', name: 'Ada' });
    const preflight = "curl -si -X OPTIONS 127.0.0.1:4000/graphql -H 'origin: http://localhost:5173'";
    expect(await machine.run(preflight)).toMatch(/^access-control-allow-origin: http:\/\/localhost:5173/im);
    expect(await machine.data(page.take('{ cluster {'))).toEqual({
      cluster: { nodes: [1, 2, 3].map((nth) => ({ id: `n${nth}`, publicUrl: `http://127.0.0.1:${3999 + nth}` })) },
    });

    machine.write('client.js', page.take('import { connect }'));
    const client = machine.start('node client.js');
    await client.prints('Hello');
    const post = async (text: string): Promise<void> => {
      const input = { author, text, idempotencyKey: text };
      await waitFor('a leader', () => machine.create('Status', input, { url: 'http://127.0.0.1:4002' }), stepMsMax);
      await client.prints(text);
    };
    await machine.run('instaface unplug n1');
    await post('Cut');
    await machine.run('instaface plug n1 && kill -9 $(cat .instaface/n2/node.pid)');
    await post('Killed');
    expect(client.stdout.trim().split('\n').at(-1)).toBe("[ { text: 'Killed' }, { text: 'Cut' }, { text: 'Hello' } ]");
    expect(client.stderr).toBe('');

    page.runBy('tests/e2e/client-libraries/outside-app.ts', 'useLive(');
    page.runBy('tests/e2e/client-libraries/outside-app.ts', 'useLiveList(');
    page.runBy('tests/e2e/client-libraries/outside-app.ts', 'useOptimistic(');
    page.runBy('tests/e2e/client-libraries/documented-clients.ts', 'ApolloLink');
    const edges = page.take('edges { node', { '…': 'name' });
    expect(await machine.data(`{ users { ${edges} } }`, {}, { url: 'http://127.0.0.1:4002' })).toEqual({
      users: { edges: [{ node: { name: 'Ada' } }] },
    });
  });
});

describePage('docs/pictures.md', (page) => {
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

describePage('docs/embedding.md', (page) => {
  test('runs a graph in a program, and continues with a cluster', async () => {
    const machine = await newMachine();
    machine.write('instaface.graphql', 'type Note @entity { text: String }');
    machine.write('program.ts', page.take("data: 'data'"));

    await compile(machine);
    await machine.run('node program.ts');
    await machine.up(page.take('up --nodes 1'));
    await machine.create('Note', { text: 'kept' });
    await machine.run(page.take('add n2'));
    const atSecond = () => machine.data('{ notes { nodes { text } } }', {}, { url: 'http://127.0.0.1:4001' });
    await expect.poll(atSecond, { timeout: stepMsMax }).toEqual({ notes: { nodes: [{ text: 'kept' }] } });
  });
});

describePage('docs/functions.md', (page) => {
  test('the app compiles, lends a tool once, tells its owner, and forgets old loans', async () => {
    const machine = await newMachine();
    await machine.run(`rm package.json && ${page.take('npm init')} -y && ${page.take('npm pkg')}`);
    machine.write('instaface.graphql', page.take('type Loan'));
    await machine.run('npx instaface types');
    // A mail service of the test stands for that of the page, and the night comes every second.
    const here = { 'https://mail.example': 'http://127.0.0.1:8025', '0 3 * * *': '* * * * * *' };
    machine.write(
      'instaface.functions.ts',
      `${page.take('export const borrow', here)}\n${page.take('export const Tool')}\n${page.take('export const triggers')}`,
    );
    const borrow = 'mutation ($tool: ID!, $days: Int!) { borrow(tool: $tool, days: $days) { borrower { handle } } }';
    const borrowing = `const ada = graph.as('ada');
      await ada.mutate('mutation { createUser(input: { handle: "ada", name: "Ada" }) { user { id } } }');
      const made = await graph.mutate<{ createTool: { tool: { id: string } } }>('mutation { createTool(input: { name: "Saw" }) { tool { id } } }');
      await ada.mutate('${borrow}', { tool: made.createTool.tool.id, days: 1 });`;
    machine.write('loans.test.ts', page.take('node:test', { '// … borrow a tool': borrowing }));
    await compile(machine);

    const service = `http.createServer(({ headers }, response) => response.end(console.log('key', headers['idempotency-key'])))`;
    const mail = machine.start(`node -e "${service}.listen(8025, () => console.log('open'))"`);
    await mail.prints('open');
    expect(await machine.run('node --test --test-reporter tap')).toContain('\n# pass 1\n');
    expect(mail.stdout).toMatch(/^open\nkey (?!undefined)\S+\n$/);

    await machine.up();
    const asAda = { token: 'as:ada' };
    const borrower = await machine.create('User', { handle: 'ada', name: 'Ada' });
    const tool = await machine.create('Tool', { name: ' Drill ' });
    expect(await machine.data('{ tools { nodes { name } } }')).toEqual({ tools: { nodes: [{ name: 'Drill' }] } });
    await machine.create('Loan', { tool, borrower, start: '2001-01-01T00:00:00Z', end: '2001-01-02T00:00:00Z' });
    await expect(machine.data(borrow, { tool, days: -1 }, asAda)).rejects.toThrow('a loan ends after its start');
    expect(await machine.data(borrow, { tool, days: 1 }, asAda)).toEqual({ borrow: { borrower: { handle: 'ada' } } });
    await expect(machine.data(borrow, { tool, days: 1 }, asAda)).rejects.toThrow(/Drill is lent.*REFUSED/);
    await expect.poll(() => machine.data('{ loans { totalCount } }')).toEqual({ loans: { totalCount: 1 } });
    await expect
      .poll(() => machine.data(page.take('{ jobs { nodes { function')))
      .toMatchObject({ jobs: { nodes: [{ function: 'forgetLoans', error: null }] } });
  });

  test('a checkout answers, a signed webhook counts once, and a migration fills a property', async () => {
    const machine = await newMachine();
    machine.write(
      'instaface.graphql',
      `extend schema @strict extend type User @subject ${page.take('type Checkout')} ${page.take('largestRecentOrder: Order')}`,
    );
    const here = { 'https://pay.example/sessions': 'data:,{"url":"there"}' };
    machine.write('checkout.ts', page.take('export const checkout', here));
    machine.write('largest.ts', page.take('export const largestRecentOrder'));
    machine.write('paid.ts', page.take('export const routes'));
    machine.write('fill.ts', page.take('export const migrations'));
    machine.write(
      'instaface.functions.ts',
      ['checkout', 'largest', 'paid', 'fill'].map((name) => `export * from './${name}.ts';`).join('\n'),
    );
    machine.write(
      'typed.ts',
      `import type { TypedDocument } from 'instaface/client';
      import type { TypedClient } from './instaface.types.ts';
      declare const document: TypedDocument<{ count: number }, { id: string }>;
      export const count = async (client: TypedClient): Promise<number> => (await client.execute(document, { id: '' })).count;
      // @ts-expect-error -- A variable is missing.
      export const wrong = (client: TypedClient) => client.execute(document, {});`,
    );
    await machine.run('npx instaface types');
    await compile(machine);
    machine.env['PAYMENT_SECRET'] = 'secret';
    await machine.up();
    await machine.create('User', { handle: 'ada', name: 'Ada' });
    expect(
      await machine.data('mutation { checkout(cents: 5) { url order { cents } } }', {}, { token: 'as:ada' }),
    ).toEqual({
      checkout: { url: 'there', order: { cents: 5 } },
    });
    const largest = machine.follow('query @live { largestRecentOrder { cents } }');
    await largest.prints('"cents":5');
    const order = await machine.create('Order', { cents: 7, currency: 'CHF' });
    await largest.prints('"cents":7');
    const body = JSON.stringify({ id: 'event-1', order });
    for (const [secret, status] of [
      ['wrong', '401'],
      ['secret', '204'],
      ['secret', '204'],
    ] as const) {
      const signature = createHmac('sha256', secret).update(body).digest('hex');
      const command = `curl -s -w '%{http_code}' -H 'x-signature: ${signature}' -d '${body}' http://127.0.0.1:4000/api/paid`;
      expect(await machine.run(command)).toContain(status);
    }
    expect(await machine.run(page.take('instaface migrate fill'))).toContain('complete: 2 entities');
    expect(
      await machine.data('query @read(consistency: LINEARIZABLE) { orders { nodes { isPaid currency } } }'),
    ).toEqual({
      orders: {
        nodes: [
          { isPaid: true, currency: 'CHF' },
          { isPaid: null, currency: 'EUR' },
        ],
      },
    });
  });

  test('the examples of rights and of filtered lists are run', () => {
    for (const part of ["graph.may('createIssue'", 'const waiting = event.rsvps'])
      page.runBy('tests/integration/function-examples.test.ts', part);
  });

  test('lists every member of the graph of a function', async () => {
    const machine = await newMachine();
    machine.write('instaface.graphql', 'type Tool @entity { name: String }');
    machine.write('instaface.functions.ts', 'export {};');
    await machine.run('instaface types --no-social');
    const interfaces = machine
      .read('instaface.types.ts')
      .match(/^export interface (Look|Graph|List|Client)\b[^]*?^\}/gm);
    const members = interfaces?.join('').match(/(?<=^ {2}(?:readonly )?)\w+(?=[:(<])/gm) ?? [];
    expect(members).toContain('propertiesOf');
    const text = readFileSync(join(root, 'docs/functions.md'), 'utf8');
    expect(members.filter((name) => !new RegExp(`\`(graph|client|tool\\.loans)\\.${name}\\b`).test(text))).toEqual([]);
  });

  test('a job uses an npm package and a secret from the environment of `up`', async () => {
    const machine = await newMachine();
    page.split('npm install jose');
    page.notRun('the machine has no network, so the package is copied from the clone', 'npm install jose');
    await machine.run(`cp -rL ${join(root, 'node_modules', 'jose')} node_modules`);
    machine.write('instaface.graphql', 'type Loan @entity { days: Int }');
    const job = page.take('callWebhook', { 'https://hooks.example': 'http://127.0.0.1:8025' });
    const trigger =
      'export const Loan = (loan, _, graph) => { console.log("lent"); graph.later(callWebhook, { loan }); };';
    machine.write('instaface.functions.ts', `${job}${trigger}`);
    const service = `http.createServer((request, response) => request.on('data', (body) => response.end(console.log(String(body)))))`;
    const hook = machine.start(`node -e "${service}.listen(8025, () => console.error('open'))"`);
    await hook.prints('open');
    const secret = 'a-secret-of-this-test';
    await machine.up(`${page.take('npx instaface up', { '…': secret })} --nodes 1 --no-demo --no-bot`);
    const loan = await machine.create('Loan', { days: 1 });
    await hook.prints(/^ey.*\n/);
    expect((await jwtVerify(hook.stdout.trim(), new TextEncoder().encode(secret))).payload).toEqual({ loan });
    expect(await machine.data(page.take('functionLog'))).toMatchObject({
      declared: { functionLog: expect.arrayContaining([expect.objectContaining({ function: 'Loan', text: 'lent' })]) },
    });
  });
});
