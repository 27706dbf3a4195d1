// Goal: the console does what docs/console.md says, and looks like its pictures. Method: take each step in a real browser, with a new app and the example app.
// With `WRITE_IMAGES=1`, the test writes the pictures of the page again.
import { cpSync } from 'node:fs';
import { join } from 'node:path';
import type { Page } from 'playwright-core';
import sharp from 'sharp';
import { expect, test } from 'vitest';
import { openPage } from '#tests/e2e/chromium.ts';
import { browserOn } from './copied-app.ts';
import { root } from './examples.ts';
import { newMachine } from './machine.ts';
import { describePage } from './page.ts';

const click = (page: Page, name: string) => page.getByRole('button', { name, exact: true }).last().click();

async function pick(page: Page, field: string, name: string): Promise<void> {
  await page.getByRole('dialog').getByRole('combobox', { name: field }).fill(name);
  await page.getByRole('option', { name }).click();
}

async function picture(page: Page, name: string): Promise<void> {
  if (process.env['WRITE_IMAGES'] !== '1') return;
  const file = join(root, 'docs', 'images', `console-${name}.png`);
  await sharp(await page.screenshot())
    .png({ palette: true })
    .toFile(file);
}

describePage('docs/console.md', (manual) => {
  test('a person of a new app becomes an operator', async () => {
    const machine = await newMachine();
    await machine.run('instaface init');
    await machine.up(JSON.parse(machine.read('package.json')).scripts.start);
    const { page } = await openPage(await browserOn(machine));
    const enter = async (button: string): Promise<void> => {
      await page.getByLabel('Handle').fill('ada');
      await page.getByLabel('Password').fill('correct horse battery');
      await click(page, button);
    };
    await page.goto('http://127.0.0.1:4000/');
    await click(page, 'Sign in');
    await click(page, 'Create an account');
    await enter('Create the account');
    await page.getByText('Viewing as ada').waitFor();

    await machine.run(manual.take('--operator'));
    await page.getByText('Viewing as visitor').waitFor();
    await click(page, 'Sign in');
    await enter('Sign in');
    await page.getByText('Viewing as operator').waitFor();
  });

  test('shows data, runs a function, explains a rule, plans a query and survives its leader', async () => {
    const machine = await newMachine();
    for (const file of ['instaface.graphql', 'instaface.functions.ts', 'seed.json'])
      cpSync(join(root, 'docs', 'example-app', file), join(machine.folder, file));
    await machine.up('instaface up --no-demo --no-bot');
    await machine.run('instaface seed seed.json');
    const { page } = await openPage(await browserOn(machine), { viewport: { width: 1200, height: 680 } });
    const go = (name: string) => page.getByRole('navigation').getByRole('link', { name, exact: true }).first().click();

    await page.goto('http://127.0.0.1:4000/data/Tool');
    await page.getByRole('link', { name: 'Lawn mower', exact: true }).waitFor();
    await picture(page, 'data');

    await page.getByRole('link', { name: 'Drill', exact: true }).click();
    for (const name of ['Edit', 'Delete']) await page.getByRole('button', { name, exact: true }).waitFor();
    await click(page, 'Explain rights');
    await pick(page, 'Person', 'Bob');
    await expect.poll(() => page.locator('.why h3').allInnerTexts()).toContain('May not update');
    await picture(page, 'rights');
    await page.keyboard.press('Escape');

    await click(page, 'Viewing as operator');
    await pick(page, 'Person', 'Bob');
    await page.getByRole('button', { name: 'Viewing as Bob' }).waitFor();
    await go('Data');
    await click(page, 'borrow');
    await pick(page, 'tool', 'Ladder');
    await page.getByRole('dialog').getByLabel('days').fill('3');
    await page.keyboard.press('Enter');
    await expect.poll(() => machine.data('{ loans { totalCount } }')).toEqual({ loans: { totalCount: 3 } });
    await page.keyboard.press('Escape');
    await click(page, 'Viewing as Bob');
    await Promise.all([page.waitForEvent('load'), click(page, 'View as operator again')]);
    await page.getByText('without MAIL_URL').first().waitFor();
    await page.getByText('No recent job is failing.').waitFor();
    await picture(page, 'functions');

    await go('Playground');
    await page.locator('.graphiql-query-editor .view-lines').getByText('tools').first().waitFor();
    await page.locator('.graphiql-execute-button-primary').click();
    await page.getByRole('table', { name: 'The plans of the lists' }).waitFor();
    await picture(page, 'playground');

    await go('Cluster');
    const leader = await page.locator('[data-node][data-status=leader]').getAttribute('data-node');
    await page.getByRole('switch', { name: `${leader} plugged in` }).click();
    await page.locator(`[data-node][data-status=leader]:not([data-node=${leader}])`).waitFor();
  });
});
