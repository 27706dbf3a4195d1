import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { text } from 'node:stream/consumers';
import { expect, test } from 'vitest';
import { readConfig } from '#server/config/read-config.ts';
import { readNodeSchema } from '#server/node/node-schema.ts';
import { healthChecks } from './health-checks.ts';

const flags = { id: 'n1' };

test.each([
  { social: false, accounts: true, property: 'text: String', parts: [] },
  { social: true, accounts: false, property: 'text: String', parts: ['decoder'] },
  { social: true, accounts: false, property: 'photo: Picture', parts: ['decoder', 'store'] },
  { social: false, accounts: false, property: 'photos: [PrivatePicture!]', parts: ['decoder', 'store'] },
])('without a store, $property needs $parts (social: $social)', async ({ property, parts, social, accounts }) => {
  const schema = { ...readConfig({ flags, env: {} }).schema, social, ...(accounts && { accounts }) };
  const types = `type Note @entity(key: "name") ${accounts ? '@subject' : ''} { name: String! ${property} }`;
  const checks = healthChecks({ schema }, readNodeSchema(schema, types).declarations);
  expect(checks.map(({ part }) => part)).toEqual(parts);
  for (const { run } of checks.slice(1)) expect(await run()).toContain('Note.photo');
});

test.each([
  ['PUT', 's3://photos/: Access Denied'],
  ['GET', 's3://photos/: Access Denied'],
  ['DELETE', 's3://photos/: Access Denied'],
  ['LIST', 's3://photos/: a missing object must give 404, which needs the right to list: Access Denied'],
])('the check of a bucket notices that %s is denied, and removes what it writes', async (denied, cause) => {
  let isDenied = true;
  const objects = new Map<string, string>();
  await using bucket = createServer((request, response) => {
    const name = request.url?.split('?')[0] ?? '';
    const right = request.method === 'GET' && !objects.has(name) ? 'LIST' : request.method;
    const denial = '<Error><Code>AccessDenied</Code><Message>Access Denied</Message></Error>';
    void text(request).then((body) => {
      if (isDenied && right === denied) return response.writeHead(403).end(denial);
      if (right === 'LIST') return response.writeHead(404).end('<Error><Code>NoSuchKey</Code></Error>');
      if (right === 'PUT') objects.set(name, body);
      if (right === 'DELETE') objects.delete(name);
      return response.end(right === 'GET' ? objects.get(name) : '');
    });
  }).listen(0, '127.0.0.1');
  await once(bucket, 'listening');
  const env = {
    INSTAFACE_PICTURE_STORE: `s3://photos?endpoint=http://127.0.0.1:${(bucket.address() as AddressInfo).port}`,
    AWS_ACCESS_KEY_ID: 'id',
    AWS_SECRET_ACCESS_KEY: 'key',
  };
  const [, check] = healthChecks(readConfig({ flags, env }), readNodeSchema().declarations);
  expect(await check?.run()).toBe(cause);
  isDenied = false;
  expect(await check?.run()).toBeNull();
  expect([...objects.values()]).toEqual([]);
});
