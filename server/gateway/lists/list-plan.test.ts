import { expect, test, vi } from 'vitest';
import { emptyStoredSchema } from '#server/graph/stored-schema.ts';
import { schemaWith, TestGateway } from '../testing/test-gateway.ts';

const types = `
  type Shelf @entity(plural: "shelves") { books: [Book!]! @association(type: "holds", inverse: "standson") }
  type Book @entity { title: String! @index, shelf: Shelf @association(type: "standson", inverse: "holds") }`;

/** Executes a query twice, so that its document is cached. Planning a condition on an association asks whether it is paired. */
async function repeated(query: string) {
  const gateway = new TestGateway(schemaWith(types));
  const isPaired = vi.spyOn(gateway.node, 'isPaired');
  const run = async () => {
    gateway.responseCache.clear();
    isPaired.mockClear();
    const { errors, extensions } = await gateway.execute(query);
    expect(errors).toBeUndefined();
    return { report: extensions?.['instaface'], isPlanned: isPaired.mock.calls.length > 0 };
  };
  await run();
  await run();
  return { node: gateway.node, run };
}

test('arguments without variables are planned again only when the stored schema has changed', async () => {
  const { node, run } = await repeated('{ books(where: { shelf: null }) { totalCount } }');
  expect(await run()).toMatchObject({ isPlanned: false });
  vi.spyOn(node, 'storedSchema').mockReturnValue({ ...emptyStoredSchema });
  expect(await run()).toMatchObject({ isPlanned: true });
  expect(await run()).toMatchObject({ isPlanned: false });
});

test('each operation that shares a plan reports that its bound was shortened', async () => {
  const { run } = await repeated(
    `{ books(where: { shelf: null, title: { gt: "${'山'.repeat(200)}" } }) { totalCount } }`,
  );
  expect(await run()).toMatchObject({ isPlanned: false, report: { partial: ['where'] } });
});
