// Goal: what a trigger derives is not judged as what the client has sent, and does not depend on the machine's speed.
import { expect, test } from 'vitest';
import { appWith, change, codeOf } from './app-with-functions.ts';

const options = { memory: true, social: false } as const;

test('a trigger can stamp its entity with the time or a random value', async () => {
  const { graph } = await appWith(
    'type Note @entity { code: String! stamp: String } type Run @entity(key: "key") { key: String! }',
    `import { randomBytes, randomUUID } from 'node:crypto';
    export function Note(note, before, graph) {
      graph.operator.updateNote({ id: note, stamp: String(eval(note.code)) });
      if (!note.code.includes('Date')) return;
      for (const end = Date.now() + 2; Date.now() < end; );
      graph.operator.createRun({ key: randomUUID() });
    }`,
    options,
  );
  const create = async (code: string) => {
    const document = '($code: String!) { it: createNote(input: { code: $code }) { note { stamp createdAt } } }';
    return (await change<{ it: { note: { stamp: string; createdAt: string } } }>(graph, document, { code })).it.note;
  };
  for (const code of ['new Date().toISOString()', 'new Date(Date.now()).toISOString()']) {
    const { stamp, createdAt } = await create(code);
    expect(stamp).toBe(createdAt);
  }
  expect(await graph.query('{ runs { totalCount } }')).toEqual({ runs: { totalCount: 4 } });
  for (const code of ['Temporal.Now.instant()', 'Temporal.Now.plainDateTimeISO("UTC").toString() + "Z"']) {
    const { stamp, createdAt } = await create(code);
    expect(Temporal.Instant.from(stamp).epochNanoseconds).toBe(Temporal.Instant.from(createdAt).epochNanoseconds);
  }
  for (const code of ['Math.random()', 'randomUUID()', 'crypto.randomUUID()', 'randomBytes(9).toString("hex")'])
    expect((await create(code)).stamp).not.toBe((await create(code)).stamp);
  expect((await create('Number(before?.stamp ?? 0) + 1')).stamp).toBe('1');
  await expect(create('Number(note.stamp) + 1')).rejects.toThrow('count from `before`');
});

test('a trigger that runs many times gives each other entity a new random value', async () => {
  const { graph } = await appWith(
    'type Show @entity { free: Int! } type Ticket @entity(key: "code") { code: String! }',
    `export function Show(show, before, { operator }) {
      if (show.free === 0) return;
      operator.createTicket({ code: crypto.randomUUID() });
      operator.updateShow({ id: show, free: show.free - 1 });
    }`,
    options,
  );
  await change(graph, '{ createShow(input: { free: 8 }) { __typename } }');
  expect(await graph.query('{ tickets { totalCount } }')).toEqual({ tickets: { totalCount: 8 } });
});

test('a function can copy a stored private file, but not one that the client has only named', async () => {
  const { graph } = await appWith(
    `extend schema @strict
    type Person @entity(key: "name", plural: "people") @subject @access(read: ["self"]) { name: String! }
    type Paper @entity @access(read: ["signedIn"], write: ["signedIn"]) {
      title: String
      wish: String
      file: PrivateFile @was(name: "scan")
      other: PrivateFile
      secret: PrivateFile @access(read: [])
    }
    type Revision @entity @access(read: ["signedIn"]) { file: PrivateFile secret: PrivateFile @access(read: []) }
    extend type Mutation { keep(file: String!): Boolean @access(call: ["signedIn"]) }`,
    `export function Paper(now, before, { operator }) {
      if (before !== null) operator.createRevision({ file: before.file, secret: before.secret });
      if (now?.wish) operator.createRevision({ file: now.wish.trim() });
      if (now?.title === 'move' && now.other) {
        operator.createRevision({ file: now.other });
        operator.updatePaper({ id: now, other: null });
      }
    }
    export const keep = ({ file }, graph) => graph.operator.createRevision({ file });`,
    options,
  );
  const send = (name: string) => graph.sendFile(new Blob([name]), { name, type: 'application/pdf', private: true });
  const [file, secret, foreign] = [await send('file.pdf'), await send('secret.pdf'), await send('foreign.pdf')];
  await change(graph, '{ createPerson(input: { name: "bob" }) { __typename } }');
  const creation = `{ it: createPaper(input: { file: "${file}", secret: "${secret}" }) { paper { id } } }`;
  const { id } = (await change<{ it: { paper: { id: string } } }>(graph, creation)).it.paper;
  const asBob = (field: string) => codeOf(change(graph.as('bob'), `{ ${field} }`));
  const edit = (fields: string) => asBob(`updatePaper(input: { id: "${id}", ${fields} }) { __typename }`);

  expect([await edit('title: "a"'), await edit(`title: "b", file: "${file}"`)]).toEqual(['done', 'done']);
  expect(await edit(`other: "${file}"`)).toBe('NOT_FOUND');
  for (const named of [secret, foreign]) {
    expect(await edit(`wish: " ${named}"`)).toBe('NOT_FOUND');
    expect(await edit(`title: "move", other: "${named}"`)).toBe('NOT_FOUND');
    expect(await asBob(`keep(file: "${named}")`)).toBe('NOT_FOUND');
  }
  await change(graph, `{ takeDownFile(address: "${file}") { index } }`);
  expect(await asBob(`deletePaper(input: { id: "${id}" }) { deletedId }`)).toBe('done');
  expect(await graph.query('{ revisions { totalCount } }')).toEqual({ revisions: { totalCount: 3 } });
});
