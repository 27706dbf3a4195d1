// Goal: a page whose load was aborted is loaded again, without a race with Chromium's error page, and axe sees a page as it is now. Method: a
// test cannot change the network, so requests fail with another error that has the same effect. No request leaves the browser.
import type { Page } from 'playwright-core';
import { beforeEach, expect, it } from 'vitest';
import { describeWithService } from '../support/services/services.ts';
import { axeViolations, findChromium, launch, loadAgainAfter } from './chromium.ts';

describeWithService('a page of a test', findChromium(), (chromium) => {
  let page: Page;
  beforeEach(async () => {
    const browser = await launch(chromium);
    page = await browser.newPage();
    loadAgainAfter('net::ERR_CONNECTION_ABORTED', page);
    return () => browser.close();
  });

  async function answerEveryThird(pattern: string, body: (nth: number) => string): Promise<void> {
    let requests = 0;
    await page.route(pattern, (route) =>
      ++requests % 3 === 0 ? route.fulfill({ body: body(requests / 3) }) : route.abort('connectionaborted'),
    );
  }

  it('is loaded again once the error page is there', async () => {
    await answerEveryThird('**', (nth) => `load ${nth}`);
    for (let loads = 1; loads <= 10; loads++) {
      await page.goto(`http://page.test/${loads}`);
      expect(await page.textContent('body')).toBe(`load ${loads}`);
    }
    for (let loads = 11; loads <= 20; loads++) {
      await page.reload();
      expect(await page.textContent('body')).toBe(`load ${loads}`);
    }
  });

  it('is loaded again if its script was lost', async () => {
    await page.route('**', (route) =>
      route.fulfill({ contentType: 'text/html', body: '<script defer src="main.js"></script>' }),
    );
    await answerEveryThird('**/main.js', (nth) => `document.body.append('load ${nth}')`);
    await page.goto('http://page.test/#part');
    expect(await page.textContent('body')).toBe('load 1');
    await page.reload();
    expect(await page.textContent('body')).toBe('load 2');
  });

  it('is checked anew by axe after a change', async () => {
    await page.setContent('<html lang="en"><title>Tools</title><main><h1>Tools</h1><button>Lend</button></main>');
    expect(await axeViolations(page)).toEqual([]);
    await page.evaluate('document.querySelector("button").textContent = ""');
    await page.addStyleTag({ content: 'h1 { color: #eee }' });
    expect(await axeViolations(page, ['color-contrast'])).toEqual(['color-contrast: <h1>Tools</h1>']);
    expect(await axeViolations(page)).toEqual(['button-name: <button></button>', 'color-contrast: <h1>Tools</h1>']);
  });
});
