// Goal: a photograph as phones write it becomes a small picture, upright and without the place where it was taken, and every node shows it. Method: a
// JPEG whose metadata says that it lies on its side; its left half is red as it should be seen.
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { Page } from 'playwright-core';
import { expect, it } from 'vitest';
import { testFolder } from '#consensus/storage/testing/test-folder.ts';
import { askForData } from '../support/cluster/cluster-process.ts';
import { describeWithService } from '../support/services/services.ts';
import {
  actAs,
  axeViolations,
  chooseFile,
  findChromium,
  openPage,
  sidewaysOverflow,
  type ChromiumService,
} from './chromium.ts';
import { serveSuite, untilAllHaveApplied } from './served-client.ts';
import { writeSmallGraph } from './small-graph.ts';

const folder = testFolder();

/** EXIF 2.32, 4.6: turned by 90 degrees, and a GPS directory with the latitude. */
function withMetadata(jpeg: Buffer): Buffer {
  const metadata = Buffer.alloc(98);
  metadata.write('Exif\0\0II*\0', 'latin1');
  const entry = (at: number, [tag = 0, type = 0, count = 0, value = 0]: readonly number[]): void => {
    metadata.writeUInt16LE(tag, 6 + at);
    metadata.writeUInt16LE(type, 8 + at);
    metadata.writeUInt32LE(count, 10 + at);
    metadata.writeUInt32LE(value, 14 + at);
  };
  metadata.writeUInt32LE(8, 10);
  metadata.writeUInt16LE(2, 14);
  entry(10, [0x0112, 3, 1, 6]);
  entry(22, [0x8825, 4, 1, 38]);
  metadata.writeUInt16LE(2, 44);
  entry(40, [1, 2, 2, 'N'.charCodeAt(0)]);
  entry(52, [2, 5, 3, 68]);
  for (const [index, value] of [52, 1, 31, 1, 12, 1].entries()) metadata.writeUInt32LE(value, 74 + 4 * index);
  const head = Buffer.from([0xff, 0xe1, 0, metadata.length + 2]);
  return Buffer.concat([jpeg.subarray(0, 2), head, metadata, jpeg.subarray(2)]);
}

/** 12 megapixels. As it lies, its lower half is red; turned upright, that is the left one. */
async function photograph(page: Page): Promise<string> {
  const data: string = await page.evaluate(`(() => {
    const canvas = Object.assign(document.createElement('canvas'), { width: 4000, height: 3000 });
    const context = canvas.getContext('2d');
    for (let index = 0; index < 4000; index++) {
      context.fillStyle = 'hsl(220 90% ' + (30 + (index * 7) % 40) + '%)';
      context.fillRect(index, 0, 1, 1500);
      context.fillStyle = 'hsl(0 90% ' + (30 + (index * 7) % 40) + '%)';
      context.fillRect(index, 1500, 1, 1500);
    }
    return canvas.toDataURL('image/jpeg').split(',')[1];
  })()`);
  const file = join(folder, 'IMG_0001.JPG');
  writeFileSync(file, withMetadata(Buffer.from(data, 'base64')));
  return file;
}

/** The size of a picture, and whether red is stronger than blue in the middle of each half. */
function seen(page: Page, address: string): Promise<unknown> {
  return page.evaluate(`(async () => {
    const bitmap = await createImageBitmap(await (await fetch(${JSON.stringify(address)})).blob());
    const canvas = Object.assign(document.createElement('canvas'), { width: 4, height: 4 });
    const context = canvas.getContext('2d');
    context.drawImage(bitmap, 0, 0, 4, 4);
    const { data } = context.getImageData(0, 1, 4, 1);
    const isRed = (x) => data[4 * x] > data[4 * x + 2];
    return { width: bitmap.width, height: bitmap.height, left: isRed(0), right: isRed(3) };
  })()`);
}

describeWithService('pictures', findChromium(), (chromium: ChromiumService) => {
  const suite = serveSuite(chromium, writeSmallGraph);

  it('are small and upright, and have a text; other files are refused', async () => {
    const [url = '', other = ''] = suite.cluster.urls;
    const me = suite.graph.people[0];
    const { page, troubles, close } = await openPage(suite.browser, { viewport: { width: 390, height: 844 } });
    await actAs(page, me?.id);
    await page.goto(url);
    const heic = join(folder, 'IMG_0002.HEIC');
    writeFileSync(heic, Buffer.from('\0\0\0\x18ftypheic\0\0\0\0mif1heic', 'latin1'));
    await chooseFile(page, 'Add pictures', heic);
    await page.getByText('cannot read HEIC pictures').waitFor();
    const file = await photograph(page);
    await chooseFile(page, 'Add pictures', file);
    await page.getByLabel('What picture 1 shows').fill('Two colours');
    // What was sent is still there after a reload.
    await page.reload();
    await page.getByRole('textbox', { name: /^Post as/ }).fill('Look');
    expect(await axeViolations(page)).toEqual([]);
    await page.getByRole('button', { name: 'Post', exact: true }).click();
    const shown = page.getByRole('button', { name: 'Two colours' });
    await shown.focus();
    await page.keyboard.press('Enter');
    await page.getByRole('dialog').getByText('Two colours').waitFor();
    expect(await axeViolations(page)).toEqual([]);
    await page.keyboard.press('Escape');
    expect(await sidewaysOverflow(page)).toBeLessThanOrEqual(0);

    await untilAllHaveApplied(suite.cluster);
    const query = '{ statuses(first: 1) { nodes { pictures pictureTexts } } }';
    const { statuses } = await askForData<{
      statuses: { nodes: readonly { pictures: readonly string[]; pictureTexts: readonly string[] }[] };
    }>(other, query);
    const [status] = statuses.nodes;
    expect(status?.pictureTexts).toEqual(['Two colours']);
    const address = `${url}/${status?.pictures[0] ?? ''}`;
    const sent = Buffer.from(await (await fetch(address.replace(url, other))).arrayBuffer());
    expect(sent.length).toBeLessThanOrEqual(300_000);
    expect([sent.includes('Exif'), sent.includes('EXIF')]).toEqual([false, false]);
    expect(await seen(page, address)).toEqual({ width: 1_200, height: 1_600, left: true, right: false });

    await page.goto(`${url}/u/${me?.id ?? ''}`);
    await page.getByRole('link', { name: 'Edit profile' }).click();
    await chooseFile(page, 'Choose a picture', file);
    await page.getByRole('button', { name: 'Use this picture' }).click();
    await page.getByRole('button', { name: 'Remove' }).waitFor();
    await page.getByRole('button', { name: 'Save' }).click();
    await page.getByText('Profile saved').waitFor();
    await page.goBack();
    await page.getByRole('button', { name: `Picture of ${me?.name ?? ''}` }).waitFor();
    expect(await axeViolations(page)).toEqual([]);
    expect(troubles).toEqual([]);
    await close();
  });

  it('stay transparent in a browser that writes no WebP, and hide the initials', async () => {
    const me = suite.graph.people[1];
    const { page, close } = await openPage(suite.browser);
    await actAs(page, me?.id);
    await page.addInitScript(`
      const { toBlob } = HTMLCanvasElement.prototype;
      HTMLCanvasElement.prototype.toBlob = function (done, type, quality) {
        toBlob.call(this, done, type === 'image/webp' ? 'image/png' : type, quality);
      };`);
    await page.goto(`${suite.cluster.urls[0] ?? ''}/u/${me?.id ?? ''}`);
    const empty: string = await page.evaluate(`document.createElement('canvas').toDataURL().split(',')[1]`);
    const file = join(folder, 'empty.png');
    writeFileSync(file, Buffer.from(empty, 'base64'));
    await page.getByRole('link', { name: 'Edit profile' }).click();
    await chooseFile(page, 'Choose a picture', file);
    await page.getByRole('button', { name: 'Use this picture' }).click();
    await page.getByRole('button', { name: 'Remove' }).waitFor();
    await page.getByRole('button', { name: 'Save' }).click();
    await page.getByText('Profile saved').waitFor();
    await page.goBack();
    const image = page.locator('.person-picture img[data-loaded]');
    const sent = await fetch((await image.getAttribute('src')) ?? '');
    expect(sent.headers.get('content-type')).toBe('image/png');
    const ground = `getComputedStyle(document.querySelector('.avatar-large img')).backgroundColor`;
    expect(await page.evaluate(ground)).toContain('oklch');
    await close();
  });
});
