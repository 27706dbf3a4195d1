// Goal: whoever copies the example app has a page that works. Method: do what its README says in a copy of the one that the package contains,
// as two neighbours in a real browser.
import { expect, test } from 'vitest';
import { openPage } from '#tests/e2e/chromium.ts';
import { browserOn, machineWithApp } from './copied-app.ts';
import { describePage } from './page.ts';

describePage('docs/example-app/README.md', (page) => {
  test('passes its tests, lends tools to neighbours, sorts them by rating, and takes a changed function', async () => {
    const machine = await machineWithApp('example-app', page);
    page.split('seed.json');
    const graph = await machine.up(page.take('npm run graph'));
    await machine.run(page.take('seed.json'));
    expect(await machine.run(page.take('npm test'))).toMatch(/^ℹ pass [1-9][^]*^ℹ fail 0$/m);
    expect(await machine.run(page.take('check --rules'))).toMatch(/^Tool +everybody +owner/m);
    // `npm test` has checked the types as Node finds them; bundlers look for them in another way.
    await machine.run('tsc --module esnext --moduleResolution bundler');
    await machine.start(page.take('npm start')).prints('localhost:5173');

    const browser = await browserOn(machine);
    const open = async () => {
      const watched = await openPage(browser);
      await watched.page.goto('http://localhost:5173/');
      await watched.page.getByText('Circular saw').waitFor();
      return watched;
    };
    const [ada, bob] = [await open(), await open()];
    const drill = bob.page.getByRole('listitem').filter({ hasText: 'Drill' });
    await bob.page.getByLabel('You are').selectOption('Bob');
    await drill.getByRole('button', { name: 'Borrow' }).click();
    await ada.page.getByText(/With Bob until .* 555 0102/).waitFor();
    await ada.page.getByRole('button', { name: 'Give back' }).click();
    await drill.getByRole('button', { name: 'Borrow' }).waitFor();

    await ada.page.getByLabel('Order').selectOption('Best first');
    const best = ada.page.getByRole('listitem').first();
    await best.getByText('★ 5.0 (1)').waitFor();
    await drill.getByLabel('Rate Drill').selectOption('1');
    await drill.getByText('★ 3.0 (2)').waitFor();
    await drill.getByLabel('Rate Drill').selectOption('1');
    await best.getByText('Lawn mower').waitFor();

    const functions = machine.read('instaface.functions.ts');
    machine.write(
      'instaface.functions.ts',
      functions.replace('const tool = graph.tool(id);', "throw new Error('closed on Sundays');"),
    );
    await graph.prints('All nodes use instaface.functions.ts');
    await drill.getByRole('button', { name: 'Borrow' }).click();
    await bob.page.getByRole('alert').getByText('closed on Sundays').waitFor();
    expect([...ada.troubles, ...bob.troubles].filter((trouble) => !trouble.includes('WebSocket'))).toEqual([]);
  });
});
