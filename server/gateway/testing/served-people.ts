import { createHash } from 'node:crypto';
import { expect, onTestFinished } from 'vitest';
import type { ClientRole } from '#server/config/config.ts';
import { serveGateway, type ServedGateway } from './served-gateway.ts';

export const types =
  'extend type User @subject @access(read: ["everybody"], write: ["self"])\nextend type Status @access(read: ["author"], write: ["author"])';
export const tokenOf = (name: string): string => `token-of-${name}-0123456789`;
export const headersOf = (name: string) => ({ authorization: `Bearer ${tokenOf(name)}` });

/** The names of the tokens are those of the clients. */
export function credentials(roles: Readonly<Record<string, ClientRole>>) {
  const digests = Object.keys(roles).map((name) => createHash('sha256').update(tokenOf(name)).digest('hex'));
  const byDigest = <Value>(values: readonly Value[]) =>
    new Map(digests.map((digest, position) => [digest, values[position] as Value]));
  return {
    tokenRoles: byDigest(Object.values(roles)),
    tokenNames: byDigest(Object.keys(roles)),
    jsonWebTokens: null,
  };
}

/** Ada and Bob each have a status that only they may read. `root` is an operator. */
export async function servePeople(): Promise<ServedGateway> {
  const gateway = await serveGateway(credentials({ ada: 'write', bob: 'write', root: 'operate' }), {}, types);
  onTestFinished(() => gateway.close());
  for (const name of ['ada', 'bob']) {
    const create = `mutation { createUser(input: { handle: "${name}", name: "${name}" }) { user { id } } }`;
    const user = /"id":"(\w+)"/.exec(String((await gateway.post(create, {}, headersOf(name))).body))?.[1];
    const post = `mutation { postStatus(input: { author: "${user}", text: "by ${name}" }) { status { id } } }`;
    expect(String((await gateway.post(post, {}, headersOf(name))).body)).not.toContain('errors');
  }
  return gateway;
}
