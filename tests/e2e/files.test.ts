// Goal: behind the proxy of `init`, a video plays and seeks, no file runs as a page, and operators send files under Data. Method: Chromium records the video.
import { randomBytes } from 'node:crypto';
import { once } from 'node:events';
import { writeFileSync } from 'node:fs';
import { request } from 'node:http';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, it, onTestFinished } from 'vitest';
import { testFolder } from '#consensus/storage/testing/test-folder.ts';
import { connect, type Client } from '#server/client/client.ts';
import { labelIn } from '#server/client/file-label.ts';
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
      served = await serveClient(chromium, {
        nodes: 1,
        env: { INSTAFACE_TRUSTED_NETWORK: '1', INSTAFACE_SCHEMA: join(folder, 'lessons.graphql') },
      });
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

    it.each([
      ['ก', 200],
      ['😀', 255],
    ])('the proxy passes a name of %s, %i times', async (letter, length) => {
      const label = { name: letter.repeat(length), type: 'video/quicktime' };
      const address = await client.sendFile(sound, label);
      const part = await fetch(`${proxy.url}/${address}?download`, { headers: { range: 'bytes=-100' } });
      const exported = await fetch(`${proxy.url}/pictures/export?address=${address}`, { method: 'POST' });
      expect([part, exported].map(({ headers }) => labelIn(headers))).toEqual([label, label]);
    });

    it('a page of another origin reads a range and its headers', async () => {
      const page = await newPage();
      await page.goto(`${served.cluster.urls[0]}/health/live`);
      const seen =
        await page.evaluate(`fetch('${proxy.url}/${await client.sendFile(sound)}', { headers: { range: 'bytes=-44' } })
        .then(({ headers }) => [headers.get('accept-ranges'), headers.get('content-range')])`);
      expect(seen).toEqual(['bytes', 'bytes 8000-8043/8044']);
    });

    it.each(['files', 'pictures'])('the node sees an upload to /%s, and so its token, before its end', async (path) => {
      const headers = { origin: 'https://other.example', 'content-length': 1_000_000 };
      const sent = request(`${proxy.url}/${path}`, { method: 'POST', headers }).on('error', () => undefined);
      onTestFinished(() => void sent.destroy());
      sent.flushHeaders();
      expect(await once(sent, 'response')).toMatchObject([{ statusCode: 403 }]);
    });

    it('a form shows the progress of a file on a slow line, and refuses one that is too large at once', async () => {
      const page = await newPage();
      await page.goto(`${proxy.url}/data/Lesson`);
      await page.getByRole('button', { name: 'New Lesson' }).click();
      const line = await page.context().newCDPSession(page);
      const slow = { offline: false, latency: 0, downloadThroughput: -1, uploadThroughput: 50_000 };
      await line.send('Network.enable');
      await line.send('Network.emulateNetworkConditions', slow);
      const choose = (bytes: number) => {
        writeFileSync(join(folder, 'clip.mp4'), Buffer.alloc(bytes));
        return chooseFile(page, 'Choose a file', join(folder, 'clip.mp4'));
      };
      await choose(30_000_000);
      await page.getByText('Not sent: such a file may have at most').waitFor();
      await choose(10_000_000);
      await expect
        .poll(async () => Number(await page.getByRole('progressbar', { name: 'Sent' }).getAttribute('value')), {
          timeout: 30_000,
        })
        .toBeGreaterThan(0);
      expect(await axeViolations(page)).toEqual([]);
    });

    it('a form keeps what is typed during an upload, and is not saved without the file', async () => {
      const page = await newPage();
      const line = Promise.withResolvers<void>();
      await page.route(
        ({ pathname }) => pathname === '/files',
        (route) => line.promise.then(() => route.continue()),
      );
      writeFileSync(join(folder, 'late.txt'), 'late');
      await page.goto(`${proxy.url}/data/Lesson`);
      await page.getByRole('button', { name: 'New Lesson' }).click();
      await chooseFile(page, 'Choose a file', join(folder, 'late.txt'));
      await page.getByRole('textbox', { name: /name/i }).fill('Patience');
      await page.getByRole('button', { name: /^Create/ }).click();
      await page.getByText('Wait until this is sent.').waitFor();
      line.resolve();
      await page.getByText('late.txt (4 bytes)').waitFor();
      expect(await page.getByRole('textbox', { name: /name/i }).inputValue()).toBe('Patience');
      await page.getByRole('button', { name: /^Create/ }).click();
      await page.getByRole('link', { name: 'late.txt (4 bytes)' }).waitFor();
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
