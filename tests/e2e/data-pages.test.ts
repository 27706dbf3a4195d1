// Goal: the data of the types that an app declares can be found, read and changed in the client, within the rules. Method: a node with such types,
// and Chromium. What the pages change is compared with the answers of the node.
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { testFolder } from '#consensus/storage/testing/test-folder.ts';
import { askForData } from '#tests/support/cluster/cluster-process.ts';
import { describeWithService } from '#tests/support/services/services.ts';
import {
  axeViolations,
  findChromium,
  holdOperation,
  openPage,
  pressSequence,
  sidewaysOverflow,
  type ChromiumService,
} from './chromium.ts';
import { serveClient, startBoundMs, type ServedClient } from './served-client.ts';

/** Every page is checked by axe. */
const boundMs = 300_000;
const types = `
  "Something that a neighbour lends."
  type Tool @entity(key: "code") {
    code: String!
    name: String! @index @search @constraint(minLength: 2, maxLength: 60)
    stars: Int @index @constraint(min: 1, max: 5)
    kind: Kind! @index
    boughtAt: DateTime
    tags: [String!]
    owner: User! @association(type: "ownedby", inverse: "owns", onDelete: CASCADE)
    fans: [User!]! @association(type: "fans", inverse: "fanof", properties: "Fandom")
  }
  enum Kind { WORKSHOP GARDEN }
  type Fandom { reason: String! }
  extend type User { tools: [Tool!]! @association(type: "owns", inverse: "ownedby") }
`;
const add = `mutation ($operations: [BatchOperation!]!) { batch(input: { operations: $operations }) { ids } }`;
const tools = 30;

describeWithService('the pages of declared types', findChromium(), (chromium: ChromiumService) => {
  const folder = testFolder();
  let served: ServedClient;
  let ada = '';

  beforeAll(async () => {
    const schema = join(folder, 'tools.graphql');
    writeFileSync(schema, types);
    served = await serveClient(chromium, { nodes: 1, env: { INSTAFACE_SCHEMA: schema } });
    const operations = [
      ...['Ada', 'Bob'].map((name) => ({ createUser: { handle: name.toLowerCase(), name } })),
      ...Array.from({ length: tools }, (_, index) => ({
        createTool: {
          code: `t${index}`,
          name: `Hammer ${index}`,
          stars: (index % 5) + 1,
          kind: 'WORKSHOP',
          owner: '#0',
        },
      })),
    ];
    const { batch } = await askForData<{ batch: { ids: string[] } }>(urlOf(served), add, { operations });
    ada = batch.ids[0] ?? '';
  }, startBoundMs);
  afterAll(() => served.close());

  it('are complete at each width, in both themes', { timeout: boundMs }, async () => {
    const { tool } = await askForData<{ tool: { id: string } }>(urlOf(served), '{ tool(code: "t1") { id } }');
    for (const path of ['/data', '/data/Tool', '/data/User', `/data/Tool/${tool.id}`, `/u/${ada}?list=tools`])
      for (const [width, colorScheme] of [
        [1440, 'light'],
        [390, 'dark'],
      ] as const) {
        const { page, troubles, close } = await openPage(served.browser, {
          viewport: { width, height: 844 },
          colorScheme,
        });
        await page.goto(`${urlOf(served)}${path}`);
        await page.locator('h1').waitFor();
        await expect.poll(() => page.locator('.skeleton').count()).toBe(0);
        expect([path, width, await axeViolations(page)]).toEqual([path, width, []]);
        expect([path, width, Math.max(await sidewaysOverflow(page), 0), troubles]).toEqual([path, width, 0, []]);
        await close();
      }
  });

  it('lists are filtered, sorted, searched and continued', { timeout: boundMs }, async () => {
    const { page, troubles, close } = await openPage(served.browser);
    await page.goto(`${urlOf(served)}/`);
    await page.locator('h1').waitFor();
    await pressSequence(page, 'g', 'd');
    await page.getByRole('link', { name: /^Tool/ }).click();
    const rows = page.locator('tbody th');
    await expect.poll(() => rows.count()).toBe(20);
    await page.getByRole('button', { name: 'Show more' }).click();
    await expect.poll(() => rows.count()).toBe(tools);

    await page.getByRole('button', { name: 'Filter' }).click();
    await page.getByLabel('Field').selectOption('stars');
    await page.getByLabel('Condition').selectOption('is at least');
    await page.getByLabel('Value').fill('many');
    await page.getByRole('button', { name: 'Add', exact: true }).click();
    await page.getByText('Enter a whole number').waitFor();
    await page.getByLabel('Value').fill('5');
    await page.keyboard.press('Enter');
    await expect.poll(() => rows.count()).toBe(tools / 5);
    await page.getByRole('heading', { name: `Tool ${tools / 5}` }).waitFor();
    await page.getByRole('button', { name: 'name', exact: true }).click();
    await expect.poll(() => rows.first().innerText()).toBe('Hammer 14');
    // The address holds the view.
    await page.reload();
    await expect.poll(() => rows.first().innerText()).toBe('Hammer 14');
    await page.getByRole('button', { name: 'Remove the condition stars is at least 5' }).click();
    await page.getByRole('searchbox', { name: 'Search by words' }).fill('hammer 7');
    await page.keyboard.press('Enter');
    await expect.poll(() => rows.allInnerTexts()).toEqual(['Hammer 7']);
    expect(troubles).toEqual([]);
    await close();
  });

  it('an entity is created, changed, put into a list and deleted by forms', { timeout: boundMs }, async () => {
    const { page, troubles, close } = await openPage(served.browser);
    const ask = async (): Promise<unknown> =>
      (
        await askForData<{ tool: unknown }>(
          urlOf(served),
          '{ tool(code: "saw") { name stars kind tags owner { handle } fans { edges { node { handle } properties { reason } } } } }',
        )
      ).tool;
    await page.goto(`${urlOf(served)}/data/Tool`);
    await page.getByRole('button', { name: 'New Tool' }).click();
    const form = page.getByRole('dialog');
    await form.getByLabel('code').fill('t1');
    await form.getByLabel('name').fill('S');
    await form.getByLabel('kind').selectOption('GARDEN');
    await form.getByLabel('tags').fill('sharp\nheavy');
    const create = form.getByRole('button', { name: 'Create' });
    await create.click();
    await form.getByText('From 2 to 60 characters, not 1.').waitFor();
    await form.getByText('This is needed.').waitFor();
    await form.getByLabel('name').fill('Saw');
    await form.getByRole('combobox', { name: 'owner' }).fill('ad');
    await form.getByRole('option', { name: /Ada/ }).click();
    await expect.poll(() => form.locator('.problem').count()).toBe(0);
    expect(await axeViolations(page)).toEqual([]);
    await create.click();
    await form.getByText('another Tool already has the code "t1"').waitFor();
    await form.getByLabel('code').fill('saw');
    await create.click();
    await page.getByRole('heading', { name: 'Saw', level: 1 }).waitFor();
    const made = { name: 'Saw', stars: null, kind: 'GARDEN', tags: ['sharp', 'heavy'], owner: { handle: 'ada' } };
    expect(await ask()).toEqual({ ...made, fans: { edges: [] } });

    await page.getByRole('button', { name: 'Edit' }).click();
    await form.getByLabel('stars').fill('4');
    await form.getByLabel('boughtAt').fill('2024-03-05T14:37');
    await form.getByRole('button', { name: 'Save' }).click();
    await page.locator('dd').getByText('4', { exact: true }).waitFor();
    await page.locator('dd').getByText('2024-03-05 14:37').waitFor();

    await page.getByRole('button', { name: 'Add …' }).click();
    await form.getByRole('combobox', { name: 'fans' }).fill('bob');
    await form.getByRole('option', { name: /Bob/ }).click();
    await form.getByLabel('reason').fill('cuts');
    await form.getByRole('button', { name: 'Add', exact: true }).click();
    await page.getByRole('row', { name: /Bob cuts/ }).waitFor();
    const fan = { node: { handle: 'bob' }, properties: { reason: 'cuts' } };
    expect(await ask()).toEqual({ ...made, stars: 4, fans: { edges: [fan] } });
    await page.getByRole('button', { name: 'Remove Bob from fans' }).click();
    await page.getByText('None yet.').waitFor();

    await page.getByRole('button', { name: 'Delete' }).dblclick();
    await form.getByRole('button', { name: 'Delete' }).click();
    await page.waitForURL('**/data/Tool');
    expect(await ask()).toBeNull();
    expect(troubles).toEqual([]);
    await close();
  });

  it('an open entity and its form follow the changes of another client', { timeout: boundMs }, async () => {
    const { page, troubles, close } = await openPage(served.browser);
    const change = async (operation: object): Promise<string | undefined> =>
      (await askForData<{ batch: { ids: string[] } }>(urlOf(served), add, { operations: [operation] })).batch.ids[0];
    const id = await change({ createTool: { code: 'axe', name: 'Axe', kind: 'GARDEN', owner: ada } });
    await page.goto(`${urlOf(served)}/data/Tool/${id}`);
    await page.getByRole('link', { name: 'fans 0' }).waitFor();
    await change({ updateTool: { id, name: 'Hatchet', fans: { connect: [{ id: ada, reason: 'splits' }] } } });
    await page.getByRole('heading', { name: 'Hatchet', level: 1 }).waitFor();
    await page.getByRole('link', { name: 'fans 1' }).waitFor();
    await page.getByRole('row', { name: /Ada splits/ }).waitFor();

    await page.getByRole('button', { name: 'Edit' }).click();
    const form = page.getByRole('dialog');
    await form.getByLabel('stars').fill('4');
    await change({ updateTool: { id, name: 'Cleaver' } });
    await expect.poll(() => form.getByLabel('name').inputValue()).toBe('Cleaver');
    expect(await form.getByText('changed elsewhere').count()).toBe(0);
    await change({ updateTool: { id, stars: 1 } });
    await form.getByText('changed elsewhere').waitFor();
    await form.getByRole('button', { name: 'Save' }).click();
    await form.waitFor({ state: 'detached' });
    const saved = await askForData(urlOf(served), '{ tool(code: "axe") { name stars } }');
    expect(saved).toEqual({ tool: { name: 'Cleaver', stars: 4 } });

    // A refusal is also shown if its form has been closed.
    const { held, release } = await holdOperation(page, 'ChangeEntities', 'request');
    await page.getByRole('button', { name: 'Edit' }).click();
    await form.getByLabel('code').fill('t1');
    await form.getByRole('button', { name: 'Save' }).click();
    await held;
    await form.getByRole('button', { name: 'Cancel' }).click();
    release();
    await page.getByText('another Tool already has the code "t1"').waitFor();

    await change({ deleteTool: { id } });
    await page.getByRole('heading', { name: 'Tool not found' }).waitFor();
    await page.goto(`${urlOf(served)}/data/Tool/nonsense`);
    await page.getByRole('heading', { name: 'Tool not found' }).waitFor();
    expect(troubles).toEqual([]);
    await close();
  });
});

function urlOf({ cluster }: ServedClient): string {
  return cluster.urls[0] ?? '';
}
