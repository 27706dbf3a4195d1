import type { Page } from 'playwright-core';
import { waitFor } from '../support/wait.ts';

/** Waits until the page has the code that it loads ahead. Until then it needs the node that has served it. */
export async function untilLaterCodeIsLoaded(page: Page): Promise<void> {
  await waitFor('the code of the other pages', async () => {
    const loaded = await page.evaluate<string>(
      'performance.getEntriesByType("resource").map(({ name }) => name).join()',
    );
    return [/later-[\w-]+\.js/, /later-[\w-]+\.css/].every((name) => name.test(loaded));
  });
}
