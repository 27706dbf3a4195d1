// Goal: the store copes with the failures of real buckets. Method: a small bucket on loopback that fails as it is told.
import { hash, randomBytes } from 'node:crypto';
import { once } from 'node:events';
import { writeFileSync } from 'node:fs';
import { createServer, type IncomingHttpHeaders } from 'node:http';
import type { AddressInfo } from 'node:net';
import { join } from 'node:path';
import { buffer } from 'node:stream/consumers';
import { expect, onTestFinished, test, vi } from 'vitest';
import { testFolder } from '#consensus/storage/testing/test-folder.ts';
import { readSettings } from '#server/config/config-source.ts';
import { readPictureStore } from '#server/config/picture-settings.ts';
import { openObjectStore } from './open-object-store.ts';

type Failure = readonly [status: number, code: string] | 'reset' | 'half' | 'headers';
const content = randomBytes(400_001);
const md5 = (bytes: Buffer): string => hash('md5', bytes, 'base64');
const unavailable = { code: 'PICTURES_UNAVAILABLE' };

async function bucketWith(...failures: Failure[]) {
  const requests: { readonly headers: IncomingHttpHeaders; readonly md5: string }[] = [];
  const server = createServer((request, response) => {
    void buffer(request).then((body) => {
      requests.push({ headers: request.headers, md5: md5(body) });
      const failure = failures.shift();
      const [start = 0, end = Infinity] = request.headers.range?.match(/\d+/g)?.map(Number) ?? [];
      const asked = content.subarray(start, end + 1);
      if (failure === undefined) return response.end(request.method === 'GET' ? asked : undefined);
      if (failure === 'reset') return response.destroy();
      if (typeof failure !== 'string')
        return response.writeHead(failure[0]).end(`<Error><Code>${failure[1]}</Code></Error>`);
      response.setHeader('content-length', asked.length);
      return response.write(asked.subarray(0, failure === 'half' ? asked.length / 2 : 0), () => response.destroy());
    });
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  onTestFinished(() => server.close().closeAllConnections());
  const env = {
    INSTAFACE_PICTURE_STORE: `s3://photos?endpoint=http://127.0.0.1:${(server.address() as AddressInfo).port}`,
    AWS_ACCESS_KEY_ID: 'name',
    AWS_SECRET_ACCESS_KEY: 'secret',
    AWS_SESSION_TOKEN: 'token',
  };
  const onFailure = vi.fn<(cause: unknown) => void>();
  const store = openObjectStore(readSettings({ flags: {}, env }, readPictureStore) ?? undefined, onFailure);
  const read = () => store.get('a').then(async (found) => found && md5(await buffer(found.body)));
  return { onFailure, read, requests, store };
}

test('each attempt sends the whole file, its checksum and the session token', async () => {
  const { requests, store } = await bucketWith([503, 'SlowDown'], 'reset');
  const file = join(testFolder(), 'file');
  writeFileSync(file, content);
  for (const each of [file, content]) await store.put('a', each);
  const whole = { headers: { 'content-md5': md5(content), 'x-amz-security-token': 'token' }, md5: md5(content) };
  expect(requests).toMatchObject([whole, whole, whole, whole]);
});

test('a download that breaks off is continued for as long as it makes progress, also within a range', async () => {
  const { store } = await bucketWith('half', 'half', 'half', 'half');
  const found = await store.get('a', { start: 7, end: 399_000 });
  expect(found && md5(await buffer(found.body))).toBe(md5(content.subarray(7, 399_001)));
});

test('a download without progress is continued twice at most', async () => {
  const { onFailure, read } = await bucketWith('half', 'headers', 'headers', 'half');
  await expect(read()).rejects.toMatchObject(unavailable);
  expect(await read()).toBe(md5(content));
  expect(onFailure).toHaveBeenCalledOnce();
});

test('a missing object is no failure, but a missing bucket is', async () => {
  const [noKey, noBucket] = [
    [404, 'NoSuchKey'],
    [404, 'NoSuchBucket'],
  ] as const;
  const { read, store } = await bucketWith(noKey, noKey, noBucket, noBucket, noBucket);
  await store.remove('a');
  expect(await read()).toBeNull();
  await expect(store.remove('a')).rejects.toMatchObject(unavailable);
});
