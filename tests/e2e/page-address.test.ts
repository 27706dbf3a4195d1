// Goal: the page stays connected, whatever address it was opened with. Method: Chromium, and nodes that announce 127.0.0.1.
import { afterAll, beforeAll, expect, it, onTestFinished } from 'vitest';
import { findNginx, type NginxProgram, startProxy } from '../support/services/nginx.ts';
import { describeWithService, isMissing } from '../support/services/services.ts';
import { waitFor } from '../support/wait.ts';
import { type ChromiumService, findChromium, openPage } from './chromium.ts';
import { serveClient, startBoundMs, type ServedClient } from './served-client.ts';

const nginx = findNginx();

describeWithService(
  'the address of the page',
  isMissing(nginx) ? nginx : findChromium(),
  (chromium: ChromiumService) => {
    let served: ServedClient;
    beforeAll(async () => {
      served = await serveClient(chromium, { env: { INSTAFACE_TRUSTED_NETWORK: '1' } });
    }, startBoundMs);
    afterAll(() => served.close());

    it('may be localhost: the page uses another node when its own dies', async () => {
      const [follower] = await served.cluster.followers();
      const { id = '', port } = follower?.options ?? {};
      const { page, close } = await openPage(served.browser);
      await page.goto(`http://localhost:${port}/?monitor=ring`);
      await page.getByText(`live via ${id}`).waitFor();
      // The page must know the other nodes before it can switch to one.
      await page.getByText(/is the leader; 2 of 2 followers/).waitFor();
      const killed = follower?.kill();
      await page
        .getByText(/live via n\d/)
        .filter({ hasNotText: id })
        .waitFor();
      await close();
      await killed;
      follower?.start();
      await served.cluster.waitUntilReady();
    });

    it('may be that of a proxy with TLS: the page reconnects through it', async () => {
      const proxy = await startProxy(nginx as NginxProgram, { nodes: served.cluster.urls, tls: true });
      onTestFinished(() => proxy.stop());
      const { page, close } = await openPage(served.browser, { ignoreHTTPSErrors: true });
      const sockets: string[] = [];
      page.on('websocket', (socket) => sockets.push(socket.url()));
      await page.goto(`${proxy.url}/`);
      await page.getByText(/live via n\d/).waitFor();
      const before = sockets.length;
      await proxy.restart();
      await waitFor('another socket', () => sockets.length > before);
      await page.getByText(/live via n\d/).waitFor();
      expect(new Set(sockets)).toEqual(new Set([`${proxy.url.replace('http', 'ws')}/graphql`]));
      await close();
    });
  },
);
