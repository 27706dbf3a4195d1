// Goal: what the author of an app looks for is on the screen, on a laptop and on a phone. Method: an app with wide types and a failed job in
// Chromium, where the boxes of elements are measured.
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { Locator, Page } from 'playwright-core';
import { afterAll, beforeAll, describe, expect, it, onTestFinished } from 'vitest';
import { testFolder } from '#consensus/storage/testing/test-folder.ts';
import { askForData } from '../support/cluster/cluster-process.ts';
import { describeWithService } from '../support/services/services.ts';
import { axeViolations, findChromium, openPage, type ChromiumService } from './chromium.ts';
import { serveClient, startBoundMs, type ServedClient } from './served-client.ts';

const timeout = 120_000;
const types = `
  type Person @entity(key: "handle") @subject @access(read: ["everybody"], write: ["self"]) { handle: String! }
  type Activity @entity(plural: "activities") @access(read: ["athlete"], write: ["athlete"]) {
    title: String!
    note: String
    ${Array.from({ length: 12 }, (_, nth) => `best${nth}kSeconds: Int`).join(' ')}
    route: JSON
    athlete: Person!
  }
  type Kudo @entity { giver: Person! }
  type NotificationPreference @entity { isOn: Boolean }
  extend type Query { nearby: Int @async @access(call: ["everybody"]) }
  extend type Mutation { cheer: Boolean @access(call: ["everybody"]) }`;
const functions = `export const schedule = { digest: '0 7 * * 1' };
  export async function digest() {}
  export async function nearby() { return 1; }
  export function cheer() { return true; }`;

async function write(url: string): Promise<string> {
  const route = Array.from({ length: 60 }, (_, nth) => [52.5, nth]);
  const title = 'A long run along the river, and back through the forest';
  const operations = [
    ...Array.from({ length: 8 }, (_, nth) => ({ createPerson: { handle: `runner${nth}` } })),
    { createActivity: { title, note: '#easy, see https://example.org/', route, athlete: '#0' } },
    {
      createJob: {
        function: 'digest',
        input: { route },
        schedule: '#digest week 7',
        failures: 12,
        error: 'no mail was sent in time',
      },
    },
  ];
  const add = 'mutation ($operations: [BatchOperation!]!) { batch(input: { operations: $operations }) { ids } }';
  return (await askForData<{ batch: { ids: string[] } }>(url, add, { operations })).batch.ids[8] ?? '';
}

/** Waits until a click at either end of the element would reach it, without any scrolling. */
async function expectOnScreen(element: Locator): Promise<void> {
  const isOnScreen = async (): Promise<boolean> => {
    const box = await element.boundingBox();
    if (box === null) return false;
    const corners = [
      { x: box.x + 4, y: box.y + 4 },
      { x: box.x + box.width - 4, y: box.y + box.height - 4 },
    ];
    return element.evaluate(
      (shown, all) => all.every(({ x, y }) => shown.contains(shown.ownerDocument.elementFromPoint(x, y))),
      corners,
    );
  };
  await expect.poll(isOnScreen, { timeout: 30_000, message: String(element) }).toBe(true);
}

const click = (page: Page, name: string) => page.getByRole('button', { name, exact: true }).click();

describeWithService('the layout of an app', findChromium(), (chromium: ChromiumService) => {
  const folder = testFolder();
  const schema = join(folder, 'instaface.graphql');
  writeFileSync(schema, types);
  writeFileSync(join(folder, 'instaface.functions.mts'), functions);
  let served: ServedClient;
  let activity = '';
  beforeAll(async () => {
    served = await serveClient(chromium, { nodes: 1, env: { INSTAFACE_SCHEMA: schema, INSTAFACE_SOCIAL: '0' } });
    activity = await write((await served.cluster.leader()).url);
  }, startBoundMs);
  afterAll(() => served.close());

  describe.each([1_280, 390])('at %i pixels', { timeout }, (width) => {
    async function open(path: string): Promise<Page> {
      const { page, close } = await openPage(served.browser, { viewport: { width, height: 800 } });
      onTestFinished(close);
      await page.goto(`${served.cluster.urls[0]}${path}`);
      return page;
    }

    it('has one page for Home and Data, at both addresses', async () => {
      for (const path of ['/', '/data']) {
        const page = await open(path);
        await page.getByRole('button', { name: 'cheer' }).waitFor();
        const places = page.getByRole('navigation', { name: 'Places' });
        expect(await places.getByRole('link').allInnerTexts()).toEqual(['Data', 'Cluster', 'Playground']);
        expect(await places.locator('[aria-current=page]').innerText()).toBe('Data');
        expect(await page.title()).toBe('Data · Instaface');
      }
    });

    it('shows the failures of jobs first, and the values by which they are filtered and edited', async () => {
      const page = await open('/data/Job');
      await expectOnScreen(page.getByRole('cell', { name: '12', exact: true }));
      await expectOnScreen(page.getByText('no mail'));
      await expectOnScreen(page.getByRole('link', { name: 'Job', exact: true }));
      await page.getByText('0 7 * * 1').waitFor();
      const headings = await page.getByRole('columnheader').allInnerTexts();
      const under = (name: string) => page.locator(`tbody td:nth-child(${headings.indexOf(name) + 1})`).allInnerTexts();
      expect((await under('schedule')).toSorted()).toEqual(['#digest week 7', 'digest']);
      expect((await under('times')).toSorted()).toEqual(['0 7 * * 1', '–']);
      await click(page, 'Filter');
      await page.getByLabel('Field').selectOption('schedule');
      await page.getByLabel('Condition').selectOption('is');
      await page.getByLabel('Value').fill('#digest week 7');
      await click(page, 'Add');
      await expect.poll(() => under('schedule')).toEqual(['#digest week 7']);
      await page.getByRole('rowheader').getByRole('link').click();
      await click(page, 'Edit');
      expect(await page.getByRole('textbox', { name: 'schedule' }).inputValue()).toBe('#digest week 7');
    });

    it('shows whose entity a row is, keeps names whole, and folds long JSON', async () => {
      const page = await open('/data/Activity');
      await expectOnScreen(page.getByRole('link', { name: 'runner0' }));
      expect(await page.locator('tbody .address').allInnerTexts()).toEqual(['https://example.org/']);
      await page.getByRole('rowheader').getByRole('link').click();
      await page.locator('dd').getByText('60 items').waitFor();
      const heights = await page.locator('dt').evaluateAll((all) => all.map((name) => name.clientHeight));
      expect(new Set(heights).size).toBe(1);
      expect(await page.getByText('[52.5,59]').count()).toBe(0);
      await page.getByText('60 items').click();
      await page.getByText('[52.5,59]').waitFor();
      expect(await axeViolations(page)).toEqual([]);
    });

    it('shows the whole list of found entities in a small dialog', async () => {
      const page = await open('/data/Kudo');
      await click(page, 'New Kudo');
      for (const name of ['runner0', 'runner7']) await expectOnScreen(page.getByRole('option', { name }));
      await page.getByRole('option', { name: 'runner0' }).click();
      await page.locator('.chosen').getByText('runner0').waitFor();
    });

    it('explains the rights of a visitor, with the focus in the first field', async () => {
      const page = await open(`/data/Activity/${activity}`);
      await click(page, 'Explain rights');
      await page.getByRole('combobox', { name: 'Person', expanded: false }).and(page.locator(':focus')).waitFor();
      await expectOnScreen(page.getByText('no path leads to a visitor').first());
      await page.keyboard.press('ArrowDown');
      await page.getByRole('option', { name: 'runner0' }).click();
      await page.keyboard.press('Escape');
      await click(page, 'Explain rights');
      await page.locator('.chosen button:focus').waitFor();
    });

    it('begins the docs of the playground with the app, and fits the examples into the editor', async () => {
      const page = await open('/playground');
      const lines = page.locator('.graphiql-query-editor .view-line');
      await page.getByRole('tab', { name: 'Write' }).click({ timeout });
      await lines.getByText('createPerson').waitFor();
      for (const text of ['commit.', 'idempotencyKey', 'key-']) await expectOnScreen(lines.getByText(text));
      await page.getByRole('button', { name: 'Show Documentation Explorer' }).click();
      const docs = page.getByRole('region', { name: 'Documentation Explorer' });
      const links = docs.getByRole('link');
      await expectOnScreen(links.getByText('cheer'));
      expect((await links.allInnerTexts()).slice(0, 6)).toEqual([
        'Person',
        'Activity',
        'Kudo',
        'NotificationPreference',
        'nearby',
        'cheer',
      ]);
      await links.getByText('Activity', { exact: true }).first().click();
      await docs.getByRole('button', { name: 'best5kSeconds' }).waitFor();
      await page.getByRole('link', { name: 'Go back to Root' }).click();
      await docs.getByRole('button', { name: 'RoleEvent' }).waitFor();
    });
  });
});
