import type { Page } from 'playwright-core';
import { expect } from 'vitest';
import { axeViolations, sidewaysOverflow } from './chromium.ts';

const sizes = [
  { width: 1440, height: 900 },
  { width: 390, height: 844 },
];

/** Axe would measure colours in the middle of a transition. */
const settle = `new Promise((done) => requestAnimationFrame(() => requestAnimationFrame(done))).then(() => {
  for (const one of document.getAnimations()) if (one instanceof CSSTransition) one.finish();
})`;

/** Checks what the page shows now, wide and narrow, light and dark. Afterwards it is light, and has its former size. */
export async function checkEveryLook(page: Page): Promise<void> {
  const before = page.viewportSize();
  for (const size of sizes) {
    await page.setViewportSize(size);
    for (const colorScheme of ['dark', 'light'] as const) {
      await page.emulateMedia({ colorScheme });
      await page.evaluate(settle);
      const look = `${page.url()}, ${size.width} pixels, ${colorScheme}`;
      // The schemes differ only in their colours.
      const rules = colorScheme === 'dark' ? ['color-contrast', 'link-in-text-block'] : undefined;
      expect(await axeViolations(page, rules), look).toEqual([]);
      expect(await sidewaysOverflow(page), look).toBeLessThanOrEqual(0);
    }
  }
  if (before !== null) await page.setViewportSize(before);
}
