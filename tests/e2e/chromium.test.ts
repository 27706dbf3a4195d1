// Goal: a page whose load was aborted is loaded again, without a race with Chromium's error page. Method: a test cannot change the network, so
// requests fail with another error that has the same effect.
import { expect, it, onTestFinished } from 'vitest';
import { describeWithService } from '../support/services/services.ts';
import { findChromium, launch, loadAgainAfter } from './chromium.ts';

describeWithService('a load that fails', findChromium(), (chromium) => {
  it('is repeated once the error page is there', async () => {
    const browser = await launch(chromium);
    onTestFinished(() => browser.close());
    const page = await browser.newPage();
    loadAgainAfter('net::ERR_CONNECTION_ABORTED', page);
    let requests = 0;
    // No request leaves the browser.
    await page.route('**', (route) =>
      ++requests % 3 === 0 ? route.fulfill({ body: `load ${requests / 3}` }) : route.abort('connectionaborted'),
    );
    for (let loads = 1; loads <= 10; loads++) {
      await page.goto(`http://page.test/${loads}`);
      expect(await page.textContent('body')).toBe(`load ${loads}`);
    }
  });
});
