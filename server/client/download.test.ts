import { expect, test } from 'vitest';
import { connect, downloadMyData } from './client.ts';
import { failed, scriptedNode } from './testing/scripted-node.ts';

const begun = '{"kind":"download"}\n{"kind":"entity","properties":{"kind":"end"}}\n';
const whole = `${begun} {"kind":"end","entities":1,"associations":0}\n`;
const cut = (code: string) => ({ body: `${begun}{"kind":"cut","code":"${code}","message":"no more"}\n` });

test('a download that ends early, stalls or is cut for the moment begins again', async () => {
  const replies = [{ body: begun }, 'hang in the body', cut('BUSY'), { body: whole }] as const;
  const node = await scriptedNode('n1', { replies });
  const file = await downloadMyData(connect([node.url], { timeoutMs: 300 }));
  expect(await file.text()).toBe(whole);
});

test.each([
  ['LIMIT_EXCEEDED', cut('LIMIT_EXCEEDED')],
  ['RATE_LIMITED', { ...Object(failed('RATE_LIMITED', { retryAfterSeconds: 360 })), status: 429 }],
])('a download fails with %s, and gives no part of the file', async (code, reply) => {
  const node = await scriptedNode('n1', { replies: [reply] });
  await expect(downloadMyData(connect([node.url]))).rejects.toMatchObject({ code });
  expect(node.requests).toHaveLength(1);
});
