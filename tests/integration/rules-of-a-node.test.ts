// Goal: rules hold where they meet what only a real node has: the tail of its log, deletions in several commits, its figures. Method: a node
// in this process, with notes that only their owners may read.
import { expect, onTestFinished, test } from 'vitest';
import { startPatiently } from '#server/embedded/testing/start-patiently.ts';
import { decodeFindCursor } from '#server/graph/query/word-search.ts';

const schema = `
  type Person @entity(key: "handle", plural: "people") @subject @access(read: ["everybody"], write: ["self"]) {
    handle: String!
    bio: String
    salary: Int @index @access(read: ["self"])
  }
  type Tag @entity @access(read: ["everybody"]) {
    notes: [Note!]! @association(type: "tags", inverse: "tagged")
  }
  type Loan @entity @access(read: ["everybody"], write: ["everybody"]) {
    borrower: Person! @association(type: "borrowedby", inverse: "borrows")
  }
  type Note @entity @access(read: ["owner"], write: ["owner"]) {
    text: String @search
    owner: Person! @association(type: "ownedby", inverse: "owns")
    tags: [Tag!]! @association(type: "tagged", inverse: "tags")
  }`;

async function startWithPeople() {
  const graph = await startPatiently({ memory: true, social: false, schema });
  onTestFinished(() => graph.stop());
  const write = async (operations: readonly object[]): Promise<readonly string[]> => {
    const text = 'mutation ($operations: [BatchOperation!]!) { batch(input: { operations: $operations }) { ids } }';
    return (await graph.mutate<{ batch: { ids: string[] } }>(text, { operations })).batch.ids;
  };
  const [ada = '', bob = ''] = await write(['ada', 'bob'].map((handle) => ({ createPerson: { handle } })));
  return { graph, write, ada, bob };
}

test.each([
  ['in one commit', 1],
  ['in several commits', 800],
])('who resumes a subscription learns that their note was deleted %s, and nobody else does', async (_, tagCount) => {
  const { graph, write, ada, bob } = await startWithPeople();
  const tags = await write(Array.from({ length: tagCount }, () => ({ createTag: {} })));
  const [note = ''] = await write([{ createNote: { owner: ada, tags } }]);
  const { cluster } = await graph.query<{ cluster: { commitIndex: string } }>('{ cluster { commitIndex } }');
  await graph.mutate(`mutation { deleteNote(input: { id: "${note}" }) { deletedId } }`);
  await write([ada, bob].map((id) => ({ updatePerson: { id, bio: 'Hello' } })));
  const last = await write([ada, bob].map((owner) => ({ createNote: { owner } })));
  const removalsFor = async (subject: string): Promise<readonly string[]> => {
    const text = `subscription { change: entitiesChanged(types: ["Note"], fromCommit: "${cluster.commitIndex}") { kind entityId } }`;
    const removed: string[] = [];
    for await (const { change } of graph.as(subject).live<{ change: { kind: string; entityId: string } }>(text)) {
      if (last.includes(change.entityId)) break;
      if (change.kind === 'REMOVED') removed.push(change.entityId);
    }
    return removed;
  };
  expect([await removalsFor('ada'), await removalsFor('bob')]).toEqual([[note], []]);
});

test('a person cannot claim to import, and so leave out a required association', async () => {
  const { graph, ada } = await startWithPeople();
  const text =
    'mutation ($operations: [BatchOperation!]!) { batch(input: { operations: $operations, allowIncomplete: true }) { ids } }';
  const loan = { createEntity: { type: 'Loan', properties: {} } };
  const borrower = { addAssociation: { from: '#0', type: 'borrowedby', to: ada } };
  await expect(graph.as('ada').mutate(text, { operations: [loan] })).rejects.toMatchObject({ code: 'BAD_INPUT' });
  // `seed` sends the flag also with batches that are complete.
  await graph.as('ada').mutate(text, { operations: [loan, borrower] });
  await graph.mutate(text, { operations: [loan] });
  expect(await graph.query('{ loans { totalCount } }')).toEqual({ loans: { totalCount: 2 } });
});

test('the state of the cluster shows the log and the cache only to operators', async () => {
  const { graph, write, ada } = await startWithPeople();
  const [note = ''] = await write([{ createNote: { owner: ada } }]);
  await graph.query(`{ note(id: "${note}") { id } }`);
  const fields =
    'cluster { nodes { cache { entries bytes hits misses leaderFetches databaseFetches hitRate } usage { memoryBytes } log(last: 20) { summary entityIds } } }';
  await expect.poll(async () => JSON.stringify(await graph.query(`{ ${fields} }`))).toContain(note);
  expect(JSON.stringify(await graph.query(`{ ${fields} }`))).toContain('memoryBytes');
  const cache = { entries: 0, bytes: 0, hits: 0, misses: 0, leaderFetches: 0, databaseFetches: 0, hitRate: 0 };
  const expectHidden = (state: unknown): void => {
    expect(state).toMatchObject({ cluster: { nodes: [{ cache, usage: null }] } });
    expect(JSON.stringify(state)).toContain('"summary":"1 mutation"');
    expect(JSON.stringify(state)).not.toMatch(/Note|Person|"entityIds":\["/);
  };
  for (const subject of ['bob', null]) {
    expectHidden(await graph.as(subject).query(`{ ${fields} }`));
    const states = graph.as(subject).live(`subscription { ${fields} }`);
    expectHidden((await states.next()).value);
    await states.return();
  }
});

test('only operators get the events of the cache', async () => {
  const { graph, write, ada } = await startWithPeople();
  const events = (kinds: string): string =>
    `subscription { clusterEvents(after: [] ${kinds}) { __typename ... on CommitEvent { index } } }`;
  type Event = { clusterEvents: { __typename: string; index?: string } };
  await graph.query(`{ person(id: "${ada}") { id } }`);
  for await (const _ of graph.live(events('kinds: [CACHE]'))) break;
  await write([{ createTag: {} }]);
  const { cluster } = await graph.query<{ cluster: { commitIndex: string } }>('{ cluster { commitIndex } }');
  for (const kinds of ['', 'kinds: [CACHE, COMMIT]'])
    for await (const { clusterEvents } of graph.as('bob').live<Event>(events(kinds))) {
      expect(clusterEvents.__typename).not.toBe('CacheEvent');
      if (Number(clusterEvents.index) >= Number(cluster.commitIndex)) break;
    }
});

test('two graphs that differ only in what is hidden give the same answers, with their extensions and cursors', async () => {
  const answersWith = async (salary: number, text: string): Promise<unknown> => {
    const { graph, write, ada, bob } = await startWithPeople();
    const hidden = Array.from({ length: 5 }, () => ({ createNote: { owner: bob, text } }));
    await write([
      { updatePerson: { id: bob, salary } },
      { createNote: { owner: ada, text: 'layoffs party' } },
      ...hidden,
    ]);
    const query = `{
      people(where: { salary: { gte: 60000 } }) { totalCount nodes { handle } }
      searchNotes(text: "layoffs party") { totalCount edges { cursor } }
    }`;
    const answers = [];
    for (let time = 0; time < 3; time++) {
      const { data, errors, extensions } = await graph.execute(query, {}, { subject: 'ada' });
      // The cursor ends with an id, which depends on the index of a commit.
      const cursor = /"cursor":"([^"]+)"/.exec(JSON.stringify(data))?.[1] ?? '';
      const report = { ...Object(extensions?.['instaface']), index: null };
      answers.push([
        JSON.stringify(data).replace(cursor, ''),
        { ...decodeFindCursor(cursor), id: null },
        errors,
        report,
      ]);
    }
    return answers;
  };
  expect(await answersWith(40_000, 'layoffs')).toEqual(await answersWith(80_000, 'party'));
});
