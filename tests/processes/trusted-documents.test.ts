// Goal: nodes read the files of trusted documents that tools write, and answer clients that send the ids from these tools. Method: the
// compiler of Relay, and graphql-codegen with its client preset.
import { readFileSync, writeFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { generate } from '@graphql-codegen/cli';
import type { ConcreteRequest } from 'relay-runtime';
import { expect, onTestFinished, test } from 'vitest';
import { testFolder } from '#consensus/storage/testing/test-folder.ts';
import { readConfig } from '#server/config/read-config.ts';
import { serveGateway, type ServedGateway } from '#server/gateway/testing/served-gateway.ts';
import { compileForRelay } from '#tests/e2e/client-libraries/relay-artefacts.ts';

const schema = resolve(import.meta.dirname, '../../schema/generated/schema.graphql');

async function serveWith(file: string): Promise<ServedGateway> {
  const { trustedDocuments } = readConfig({ flags: { id: 'n1', trustedDocuments: file }, env: {} });
  const gateway = await serveGateway({ trustedDocuments });
  onTestFinished(() => gateway.close());
  return gateway;
}

const post = (gateway: ServedGateway, body: object) =>
  gateway.fetch('/graphql', {
    method: 'POST',
    headers: { 'content-type': 'application/json' },
    body: JSON.stringify(body),
  });

test('nodes answer the ids of relay-compiler, sent as `documentId`', async () => {
  const folder = testFolder();
  const file = join(folder, 'persisted.json');
  writeFileSync(file, '{}');
  const load = compileForRelay(folder, 'persisted.json');
  const { params } = (await load('pageUserQuery')) as ConcreteRequest;
  expect(params.text).toBeNull();
  const answer = await post(await serveWith(file), { documentId: params.id, variables: { id: 'VXNlcjoxNg' } });
  expect(answer.json()).toMatchObject({ data: { user: null } });
});

// Clients take the hash from the document: https://the-guild.dev/graphql/yoga-server/docs/features/persisted-operations.
test('nodes answer the ids of graphql-codegen, sent as `extensions.persistedQuery`', async () => {
  const folder = testFolder();
  const documents = join(folder, 'page.graphql');
  writeFileSync(documents, 'query Page($id: ID!) { user(id: $id) { name } }');
  const out = `${folder}/generated/`;
  await generate(
    {
      schema,
      documents,
      generates: { [out]: { preset: 'client', presetConfig: { persistedDocuments: true } } },
      silent: true,
    },
    true,
  );
  const file = join(out, 'persisted-documents.json');
  const [hash] = Object.keys(JSON.parse(readFileSync(file, 'utf8')) as object);
  const extensions = { persistedQuery: { version: 1, sha256Hash: hash } };
  const answer = await post(await serveWith(file), { extensions, variables: { id: 'VXNlcjoxNg' } });
  expect(answer.json()).toMatchObject({ data: { user: null } });
});
