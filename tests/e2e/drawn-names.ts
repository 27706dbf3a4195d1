import type { Page } from 'playwright-core';

/** Notes where names are drawn. The graph is a canvas, so this is the only way to know. Add it before the page is opened. */
export const watchNames = `(() => {
  const drawn = new Map();
  const { clearRect, fillText } = CanvasRenderingContext2D.prototype;
  Object.assign(CanvasRenderingContext2D.prototype, {
    clearRect(...box) {
      drawn.set(this.canvas, []);
      return clearRect.apply(this, box);
    },
    fillText(text, x, y) {
      const ink = this.measureText(text);
      const box = {
        text,
        left: x - ink.actualBoundingBoxLeft,
        right: x + ink.actualBoundingBoxRight,
        top: y - ink.actualBoundingBoxAscent,
        bottom: y + ink.actualBoundingBoxDescent,
      };
      // Initials are drawn around their middle, names below the top.
      if (this.textBaseline === 'top') drawn.get(this.canvas)?.push(box);
      return fillText.call(this, text, x, y);
    },
  });
  window.drawnNames = () => [...drawn].flatMap(([canvas, names]) => (getComputedStyle(canvas).opacity === '1' ? names : []));
})()`;

interface DrawnName {
  readonly text: string;
  readonly left: number;
  readonly right: number;
  readonly top: number;
  readonly bottom: number;
}

/** The number of names in the picture, and the pairs of those that touch. */
export async function drawnNames(
  page: Page,
): Promise<{ readonly count: number; readonly touching: readonly string[] }> {
  const names = await page.evaluate<readonly DrawnName[]>('window.drawnNames()');
  const touching = names.flatMap((one, index) =>
    names
      .slice(index + 1)
      .filter((other) => one.left < other.right && other.left < one.right)
      .filter((other) => one.top < other.bottom && other.top < one.bottom)
      .map((other) => `${one.text} and ${other.text}`),
  );
  return { count: names.length, touching };
}
