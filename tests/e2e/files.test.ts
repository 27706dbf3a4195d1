// Goal: behind the proxy of `init`, a video plays and seeks, no file runs as a page, and operators send files under Data. Method: Chromium records the video.
import { randomBytes } from 'node:crypto';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, it, onTestFinished } from 'vitest';
import { testFolder } from '#consensus/storage/testing/test-folder.ts';
import { connect, type Client } from '#server/client/client.ts';
import { findNginx, startProxy, type Proxy } from '../support/services/nginx.ts';
import { describeWithService } from '../support/services/services.ts';
import { axeViolations, chooseFile, findChromium, openPage, type ChromiumService } from './chromium.ts';
import { serveClient, startBoundMs, type ServedClient } from './served-client.ts';

const folder = testFolder();
const types = `type Lesson @entity(key: "name") { name: String!  notes: PrivateFile  media: [File!] @constraint(maxBytes: 50000000) }`;

/** Records noise until it has 30 parts, and sends it. */
const recordVideo = `(async () => {
  const canvas = Object.assign(document.createElement('canvas'), { width: 160, height: 120 });
  const context = canvas.getContext('2d');
  const recorder = new MediaRecorder(canvas.captureStream(), { mimeType: 'video/webm;codecs=vp8' });
  const parts = [];
  recorder.ondataavailable = ({ data }) => data.size > 1000 && parts.push(data) === 30 && recorder.stop();
  const all = [];
  recorder.addEventListener('dataavailable', ({ data }) => all.push(data));
  const timer = setInterval(() => {
    const frame = context.createImageData(160, 120);
    context.putImageData(new ImageData(frame.data.map(() => Math.random() * 256), 160), 0, 0);
  }, 30);
  recorder.start(50);
  await new Promise((resolve) => (recorder.onstop = resolve));
  clearInterval(timer);
  const answer = await fetch('files?name=noise.webm', { method: 'POST', body: new Blob(all, { type: 'video/webm' }) });
  return (await answer.json()).data.file;
})()`;

/** A second of silence: 8-bit mono PCM at 8 kHz. */
const sound = Buffer.concat([
  Buffer.from('52494646641f000057415645666d74201000000001000100401f0000401f00000100080064617461401f0000', 'hex'),
  Buffer.alloc(8_000, 128),
]);

describeWithService('files', findChromium(), (chromium: ChromiumService) => {
  describeWithService('behind nginx', findNginx(), (nginx) => {
    let served: ServedClient;
    let proxy: Proxy;
    let client: Client;
    beforeAll(async () => {
      writeFileSync(join(folder, 'lessons.graphql'), types);
      served = await serveClient(chromium, { nodes: 1, env: { INSTAFACE_SCHEMA: join(folder, 'lessons.graphql') } });
      proxy = await startProxy(nginx, { nodes: served.cluster.urls, tls: false });
      client = connect([proxy.url]);
    }, startBoundMs);
    afterAll(async () => {
      client.close();
      await proxy.stop();
      await served.close();
    });

    async function newPage() {
      const opened = await openPage(served.browser);
      onTestFinished(opened.close);
      return opened.page;
    }

    it('a video plays and seeks, and opens by itself, as a sound does', async () => {
      const page = await newPage();
      await page.goto(proxy.url);
      const video: string = await page.evaluate(recordVideo);
      const answered = page.waitForResponse(`${proxy.url}/${video}`);
      const soughtTo = await page.evaluate(`(async () => {
        const video = Object.assign(document.createElement('video'), { src: '${video}', muted: true });
        const next = (name) => new Promise((resolve, reject) => Object.assign(video, { ['on' + name]: resolve, onerror: reject }));
        document.body.append(video);
        await video.play();
        await next('ended');
        video.currentTime = 0.5;
        await next('seeked');
        return [video.currentTime, video.videoWidth];
      })()`);
      expect([soughtTo, (await answered).status()]).toEqual([[0.5, 160], 206]);
      for (const address of [video, await client.sendFile(sound, { type: 'audio/wav' })]) {
        await page.goto(`${proxy.url}/${address}`);
        await expect
          .poll(() => page.evaluate(`document.querySelector('video').readyState`), { timeout: 30_000 })
          .toBe(4);
      }
    });

    it('pages, drawings and scripts never run', async () => {
      const page = await newPage();
      await page.goto(proxy.url);
      const script = `localStorage.setItem('ran', 'yes')`;
      const html = Buffer.from(`<!doctype html><script>${script}</script>`);
      const svg = `<svg xmlns="http://www.w3.org/2000/svg" width="7" height="7"><script>${script}</script></svg>`;
      const drawing = await client.sendFile(Buffer.from(svg), { name: 'Grüße.svg', type: 'image/svg+xml' });
      const document = await client.sendFile(html, { name: 'a.html', type: 'text/html' });
      for (const [address, name] of Object.entries({ [drawing]: 'Grüße.svg', [document]: 'a.html' })) {
        const download = page.waitForEvent('download');
        await page.evaluate(`location.href = '${address}'`);
        expect((await download).suggestedFilename()).toBe(name);
      }
      const load = (tag: string, address: string) =>
        page.evaluate(`new Promise((resolve) => document.body.append(Object.assign(document.createElement('${tag}'),
          { src: '${address}', onload: () => resolve('loaded'), onerror: () => resolve('refused') })))`);
      expect(await load('img', drawing)).toBe('loaded');
      for (const type of ['text/javascript', 'text/plain', 'image/svg+xml'])
        expect(await load('script', await client.sendFile(Buffer.from(script), { type }))).toBe('refused');
      for (const type of ['text/plain', 'image/png', 'video/webm'])
        await page.goto(`${proxy.url}/${await client.sendFile(html, { type })}`, { waitUntil: 'domcontentloaded' });
      await page.goto(proxy.url);
      expect(await page.evaluate(`localStorage.getItem('ran')`)).toBeNull();
    });

    it('the proxy passes a file beyond the size of pictures, and compresses no range', async () => {
      const file = Buffer.from(randomBytes(15_000_000).toString('hex'));
      const url = `${proxy.url}/${await client.sendFile(file, { type: 'text/plain' })}`;
      const { headers } = await fetch(url, { method: 'HEAD' });
      expect([headers.get('content-encoding'), headers.get('accept-ranges')]).toEqual([null, 'bytes']);
      const part = await fetch(url, { headers: { range: 'bytes=-2000', 'if-range': headers.get('etag') ?? '' } });
      expect([part.status, await part.text()]).toEqual([206, file.subarray(-2_000).toString()]);
    });

    it('an operator sends a private file in a form, and its page links to it', async () => {
      const page = await newPage();
      writeFileSync(join(folder, 'notes.txt'), 'a'.repeat(1_500));
      await page.goto(`${proxy.url}/data/Lesson`);
      await page.getByRole('button', { name: 'New Lesson' }).click();
      await page.getByRole('textbox', { name: /name/i }).fill('Knots');
      await chooseFile(page, 'Choose a file', join(folder, 'notes.txt'));
      await page.getByText('notes.txt (1.5 kB)').waitFor();
      expect(await axeViolations(page)).toEqual([]);
      await page.getByRole('button', { name: /^Create/ }).click();
      await page.getByRole('heading', { name: 'Knots' }).waitFor();
      const href = await page.getByRole('link', { name: 'notes.txt (1.5 kB)' }).getAttribute('href');
      expect(await (await fetch(new URL(href ?? '', page.url()))).text()).toBe('a'.repeat(1_500));
    });
  });
});
