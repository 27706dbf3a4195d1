// Goal: a table shows no other text under the heading of a property without a value. Method: Chromium at a graph of `start()`.
import { expect, it, onTestFinished } from 'vitest';
import { updateClient } from '#server/command-line/start/prepare-folder.ts';
import { start } from '#server/embedded/start.ts';
import { describeWithService } from '../support/services/services.ts';
import { axeViolations, findChromium, launch, openPage, type ChromiumService } from './chromium.ts';
import { startBoundMs } from './served-client.ts';

const schema = 'type Book @entity { title: String! } type Reading @entity { note: String book: Book! }';

describeWithService('a row without a label', findChromium(), (chromium: ChromiumService) => {
  it('says so, and still links to its entity', { timeout: startBoundMs }, async () => {
    updateClient();
    await using graph = await start({ schema, memory: true, social: false, port: 0 });
    const readings = ['"lent out"', 'null', '" "'].map((note) => `{ createReading: { note: ${note}, book: "#0" } }`);
    await graph.mutate(
      `mutation { batch(input: { operations: [{ createBook: { title: "Tides" } } ${readings.join()}] }) { ids } }`,
    );
    const browser = await launch(chromium);
    onTestFinished(() => browser.close());
    const { page } = await openPage(browser);
    await page.goto(`${graph.url}/data/Reading`);
    await page.getByText('lent out').waitFor();
    expect((await page.getByRole('rowheader').allTextContents()).toSorted()).toEqual(['lent out', 'none', 'none']);
    expect(await axeViolations(page)).toEqual([]);
    await page.getByRole('link', { name: 'none' }).first().click();
    await page.waitForURL(`${graph.url}/data/Reading/*`);
  });
});
