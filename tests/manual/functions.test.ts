// Goal: the programs of the manual work as written. Method: each one is a file in the folder of an app, which Node runs.
import { createHmac } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { jwtVerify } from 'jose';
import { expect, test } from 'vitest';
import { root } from './examples.ts';
import { newMachine } from './machine.ts';
import { describePage } from './page.ts';
import { compile } from './steps.ts';

describePage('docs/reference/functions.md', (page) => {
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
    const text = readFileSync(join(root, 'docs/reference/functions.md'), 'utf8');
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
