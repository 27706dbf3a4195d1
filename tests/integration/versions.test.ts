// Goal: a single association counts for the version of its entity, however it is changed. Lists and deletions do not.
import { expect, onTestFinished, test } from 'vitest';
import { startPatiently } from '#server/embedded/testing/start-patiently.ts';

const schema = `
  type Person @entity(plural: "people") {
    issues: [Issue!]! @association(type: "assigned", inverse: "assignedto")
    desk: Desk @association(type: "sitsat", inverse: "seats")
  }
  type Desk @entity { person: Person @association(type: "seats", inverse: "sitsat") }
  type Issue @entity { assignee: Person @association(type: "assignedto", inverse: "assigned") }`;

async function office() {
  const graph = await startPatiently({ schema, social: false, memory: true });
  onTestFinished(() => graph.stop());
  const batch = 'mutation ($input: BatchInput!) { batch(input: $input) { ids } }';
  const write = async (...operations: readonly object[]) =>
    (await graph.mutate<{ batch: { ids: string[] } }>(batch, { input: { operations } })).batch.ids;
  const ids = await write({ createIssue: {} }, { createPerson: {} }, { createPerson: {} }, { createDesk: {} });
  const query = 'query ($ids: [ID!]!) { nodes(ids: $ids) { ... on Entity { version } } }';
  const versions = async () =>
    (await graph.query<{ nodes: ({ version: string } | null)[] }>(query, { ids })).nodes.map((each) => each?.version);
  const changedBy = async (...operations: readonly object[]) => {
    const before = await versions();
    await write(...operations);
    const after = await versions();
    return ids.filter((_, nth) => before[nth] !== after[nth]);
  };
  return { graph, ids, write, versions, changedBy };
}

test('of two claims with the same version, the second is refused', async () => {
  const { ids, write, versions } = await office();
  const [[id, ada, bob], [ifVersion]] = [ids, await versions()];
  await write({ updateIssue: { id, ifVersion, assignee: ada } });
  await expect(write({ updateIssue: { id, ifVersion, assignee: bob } })).rejects.toMatchObject({ code: 'CONFLICT' });
});

test('each single end gets a new version, if it has changed', async () => {
  const { ids, changedBy } = await office();
  const [issue, ada, bob, desk] = ids;
  const assign = (assignee: unknown) => ({ updateIssue: { id: issue, assignee } });
  expect(await changedBy({ updatePerson: { id: ada, issues: { connect: [issue] } } })).toEqual([issue]);
  expect(await changedBy(assign(ada))).toEqual([]);
  expect(await changedBy(assign(bob), assign(ada))).toEqual([]);
  expect(await changedBy({ removeAssociation: { from: ada, type: 'assigned', to: issue } })).toEqual([issue]);
  expect(await changedBy({ updatePerson: { id: ada, desk } })).toEqual([ada, desk]);
  expect(await changedBy({ updateDesk: { id: desk, person: bob } })).toEqual([ada, bob, desk]);
});

test('a new single association counts for `updatedAt` from its own time, and never sets it back', async () => {
  const { graph, ids, write, changedBy } = await office();
  const [issue, ada, bob] = ids;
  const query = 'query ($id: ID!) { node(id: $id) { ... on Entity { updatedAt } } }';
  const updatedAt = async (id: unknown) =>
    Date.parse((await graph.query<{ node: { updatedAt: string } }>(query, { id })).node.updatedAt);
  const leaderTime = async () => updatedAt((await write({ createDesk: {} }))[0]);
  const before = await updatedAt(issue);
  await expect.poll(leaderTime).toBeGreaterThan(before);
  const time = '2021-01-01T00:00:00Z';
  expect(await changedBy({ addAssociation: { from: issue, type: 'assignedto', to: ada, time } })).toEqual([issue]);
  expect(await updatedAt(issue)).toBe(before);
  await write({ updateIssue: { id: issue, assignee: bob } });
  expect(await updatedAt(issue)).toBeGreaterThan(before);
});

test.each([0, 300])('the deletion of an assignee with %i more issues changes no version', async (length) => {
  const { ids, write, changedBy } = await office();
  const [issue, assignee] = ids;
  await write(
    { updateIssue: { id: issue, assignee } },
    ...Array.from({ length }, () => ({ createIssue: { assignee } })),
  );
  expect(await changedBy({ deletePerson: { id: assignee } })).toEqual([assignee]);
});
