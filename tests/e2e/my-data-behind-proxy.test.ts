// Goal: a person of an app with its own issuer downloads their data through the nginx file of `init`. Method: nginx in front of a gateway over
// a graph in memory.
import { generateKeyPairSync } from 'node:crypto';
import { SignJWT } from 'jose';
import { expect, onTestFinished, test } from 'vitest';
import { connect, downloadMyData } from '#server/client/client.ts';
import { serveGateway } from '#server/gateway/testing/served-gateway.ts';
import { findNginx, type NginxProgram, startProxy } from '#tests/support/services/nginx.ts';
import { describeWithService } from '#tests/support/services/services.ts';

const types = `
  extend type User @subject @access(read: ["everybody"], write: ["self"])
  type Diary @entity @access(read: ["owner"], write: ["owner"]) {
    text: String! @constraint(maxLength: 50000)
    owner: User! @association(type: "keptby", inverse: "keeps", onDelete: CASCADE)
  }`;
const [issuer, audience] = ['https://issuer.example', 'graph'];

describeWithService('the download of a person behind nginx', findNginx(), (nginx: NginxProgram) => {
  test('is whole at more than a megabyte', async () => {
    const { privateKey, publicKey } = generateKeyPairSync('rsa', { modulusLength: 2048 });
    const key = { kind: 'keys', keys: [{ ...publicKey.export({ format: 'jwk' }), alg: 'RS256' }] } as const;
    const jsonWebTokens = { key, issuer, audience, roleClaim: 'role', rolePrefix: '' };
    const gateway = await serveGateway({ jsonWebTokens }, {}, types);
    onTestFinished(() => gateway.close());
    const proxy = await startProxy(nginx, { nodes: [gateway.url], tls: false });
    onTestFinished(proxy.stop);
    const token = await new SignJWT({ iss: issuer, aud: audience, sub: 'ada', role: 'write' })
      .setProtectedHeader({ alg: 'RS256' })
      .setExpirationTime('10m')
      .sign(privateKey);
    const graph = connect([proxy.url], { token });
    const { createUser } = await graph.mutate<{ createUser: { user: { id: string } } }>(
      'mutation { createUser(input: { handle: "ada", name: "Ada" }) { user { id } } }',
    );
    const input = { text: 'x'.repeat(50_000), owner: createUser.user.id };
    for (let nth = 0; nth < 30; nth++)
      await graph.mutate('mutation ($input: CreateDiaryInput!) { createDiary(input: $input) { __typename } }', {
        input,
      });

    const lines = (await (await downloadMyData(graph)).text()).trimEnd().split('\n');
    expect(lines.filter((line) => line.includes(input.text))).toHaveLength(30);
    expect(JSON.parse(lines.at(-1) ?? '')).toEqual({ kind: 'end', entities: 31, associations: 30 });
  });
});
