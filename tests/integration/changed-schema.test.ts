// Goal: nothing that is stored gets lost or hidden when a schema changes. `export` writes the whole graph, whichever types the nodes still
// declare, and `check` finds the same in a running cluster as in a stopped one. Method: a graph in this process is started with one schema
// after the other.
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { testFolder } from '#consensus/storage/testing/test-folder.ts';
import { checkCommand } from '#server/command-line/check-command.ts';
import { purgeCommand } from '#server/command-line/purge-command.ts';
import { exportGraph } from '#server/import-export/transfer/export-graph.ts';
import { readLine } from '#server/import-export/transfer/graph-file.ts';
import type { Graph } from '#server/embedded/start.ts';
import { startPatiently } from '#server/embedded/testing/start-patiently.ts';
import { sqlOnly } from '#tests/support/cluster/sql-only.ts';
import { waitFor } from '#tests/support/wait.ts';

const boundMs = 180_000;

const abandoning = (...names: string[]): string =>
  names.map((name) => ` extend schema @abandon(data: "${name}")`).join('');

/** One graph, which is started with several schemas in turn. */
class StoredGraph {
  readonly folder = testFolder();
  #graph: Graph | null = null;

  constructor() {
    onTestFinished(() => this.stop());
  }

  async start(schema: string): Promise<Graph> {
    await this.stop();
    this.#graph = await startPatiently({
      data: join(this.folder, 'data'),
      social: false,
      schema,
      port: 0,
      env: sqlOnly,
    });
    return this.#graph;
  }

  async stop(): Promise<void> {
    await this.#graph?.stop();
    this.#graph = null;
  }

  /** Waits for an index that the query needs. */
  ask<Data>(document: string): Promise<Data> {
    return waitFor('an index', async () => {
      const { data, errors } = (await this.#graph?.execute<Data>(document)) ?? {};
      if (errors?.[0]?.extensions.code === 'DATABASE_BEHIND') return null;
      expect(errors).toBeUndefined();
      return data ?? null;
    });
  }

  /** The lines of an export, sorted, without what changes from one to the next. */
  async exported(): Promise<readonly string[]> {
    const file = join(this.folder, 'graph.jsonl');
    await exportGraph({ file, urls: [this.#graph?.url ?? ''], onProgress: () => undefined });
    const lines = readFileSync(file, 'utf8')
      .trim()
      .split('\n')
      .map((line) => readLine(line));
    const texts = lines.flatMap((line) => {
      if (line.kind === 'entity') return [`${line.id} ${JSON.stringify(line.properties)}`];
      return line.kind === 'association' ? [`${line.from} ${line.type} ${line.to}`] : [];
    });
    return texts.toSorted();
  }

  /** What `check` says about a schema: to the running graph, or else to the stopped one. */
  async check(schema: string) {
    const path = join(this.folder, 'next.graphql');
    writeFileSync(path, schema);
    const source =
      this.#graph === null ? { data: join(this.folder, 'data'), urls: null } : { data: null, urls: [this.#graph.url] };
    const { text, usable } = await checkCommand({ flags: { schema: path, social: '0' }, ...source, json: true });
    return {
      usable,
      findings: (
        JSON.parse(text) as { findings: readonly { code: string; subject: string; message: string; advice: string }[] }
      ).findings,
    };
  }
}

const owners = `interface Owner { name: String! albums: [Album!]! @association(type: "keeps", inverse: "keptby") }
  type Club implements Owner @entity { city: String }
  type Album @entity { title: String! owner: Owner! @association(type: "keptby", inverse: "keeps") }
  type Feast @entity { hosts: [Owner!]! @association(type: "hosts", inverse: "invites") }`;
const band = 'type Band implements Owner @entity { founded: Int }';

test('an export has every association while the file of a type is missing', { timeout: boundMs }, async () => {
  const graph = new StoredGraph();
  await graph.start(`${owners}\n${band}`);
  const { createBand, createClub } = await graph.ask<Record<'createBand' | 'createClub', { made: { id: string } }>>(
    'mutation { createBand(input: { name: "Abba" }) { made: band { id } } createClub(input: { name: "Choir" }) { made: club { id } } }',
  );
  const [one, other] = [createBand.made.id, createClub.made.id];
  await graph.ask(`mutation {
    a: createAlbum(input: { title: "Arrival", owner: "${one}" }) { album { id } }
    b: createAlbum(input: { title: "Carols", owner: "${other}" }) { album { id } }
    createFeast(input: { hosts: ["${one}", "${other}"] }) { feast { id } }
  }`);
  const whole = await graph.exported();
  expect(whole).toHaveLength(9);
  await expect(graph.start(owners)).rejects.toThrow('If its file is missing, put it back');
  await graph.start(`${owners} extend schema @abandon(data: "keptby to Band") @abandon(data: "hosts to Band")`);
  expect(await graph.exported()).toEqual(whole);
  expect(await graph.check(`${owners}\n${band}`)).toEqual({ usable: true, findings: [] });
});

test(
  'an export has every association after a renaming, and those that are older than their inverse',
  { timeout: boundMs },
  async () => {
    const graph = new StoredGraph();
    const tool = (more: string): string =>
      `type Tool @entity { name: String! parts: [Part!]! @association(type: "parts"${more}) }`;
    const part = 'type Part @entity { name: String! }';
    await graph.start(`${tool('')}\n${part}`);
    const { createPart } = await graph.ask<{ createPart: { part: { id: string } } }>(
      'mutation { createPart(input: { name: "Handle" }) { part { id } } }',
    );
    await graph.ask(
      `mutation { createTool(input: { name: "Hammer", parts: ["${createPart.part.id}"] }) { tool { id } } }`,
    );
    const whole = await graph.exported();
    expect(whole).toHaveLength(3);
    const tools = 'tools: [Tool!]! @association(type: "inside", inverse: "parts")';
    const renamed = part.replace('Part', 'Piece').replace('{', `@was(name: "Part") { ${tools}`);
    await graph.start(`${tool(', inverse: "inside"').replace('Part!', 'Piece!')}\n${renamed}`);
    expect(await graph.exported()).toEqual(whole);
    await graph.start(renamed.replace(tools, ''));
    expect(await graph.exported()).toEqual(whole);
  },
);

const clubs = (value: string, list: string): string => `enum Part { ${value} OTHER }
  type Duty { part: Part! }
  type Club @entity { name: String! people: [Person!]! @association(type: ${list}) }
  type Person @entity(plural: "people") { name: String! }`;

test('`check` finds the same in a running cluster as in a stopped one', { timeout: boundMs }, async () => {
  const graph = new StoredGraph();
  await graph.start(clubs('BOSS', '"has", properties: "Duty"'));
  const { createPerson } = await graph.ask<{ createPerson: { person: { id: string } } }>(
    'mutation { createPerson(input: { name: "Ada" }) { person { id } } }',
  );
  const people = `[{ id: "${createPerson.person.id}", part: BOSS }]`;
  await graph.ask(`mutation { createClub(input: { name: "Chess", people: ${people} }) { club { id } } }`);
  const chair = 'CHAIR @was(name: "BOSS")';
  const members = '"members", properties: "Duty") @was(name: "has"';
  await graph.start(clubs(chair, members));
  expect(await graph.exported()).toContainEqual(expect.stringMatching(/^\w+ members \w+$/));
  const forgotten: readonly (readonly [schema: string, ...found: readonly string[]])[] = [
    [clubs(chair, members)],
    [clubs(chair, '"members", properties: "Duty"'), 'WAS_MISSING Club.people'],
    [clubs('CHAIR', members), 'ENTITIES_UNREADABLE Duty.part'],
    [clubs(chair, members).replace('type Person', 'type Human').replace('Person!', 'Human!'), 'WAS_MISSING Person'],
  ];
  const running = [];
  for (const [schema] of forgotten) running.push(await graph.check(schema));
  await graph.stop();
  for (const [source, [schema, ...found]] of forgotten.entries()) {
    const stopped = await graph.check(schema);
    expect(running[source]).toEqual(stopped);
    expect(stopped.findings.map(({ code, subject }) => `${code} ${subject}`)).toEqual(
      expect.arrayContaining([...found]),
    );
  }
});

test(
  'entities from before a forgotten @was are named by nodes and `check`, and exported with the others',
  { timeout: boundMs },
  async () => {
    const graph = new StoredGraph();
    const create = (type: string): string =>
      `mutation { create${type}(input: { name: "${type}" }) { commit { index } } }`;
    await graph.start('type Tool @entity { name: String! }');
    await graph.ask(create('Tool'));
    await graph.start(`type Device @entity { name: String! }${abandoning('Tool')}`);
    await graph.ask(create('Device'));
    const renamed = 'type Device @entity @was(name: "Tool") { name: String! }';
    expect(await graph.check(renamed)).toMatchObject({ usable: false });
    await expect(graph.start(renamed)).rejects.toThrow('RENAME_REFUSED Device');
    const { url } = await graph.start(renamed + abandoning('Device'));
    const degraded = async (): Promise<string> => JSON.stringify(await (await fetch(`${url}/health/ready`)).json());
    await expect.poll(degraded).toContain('Device has data from before @was was added');
    const file = join(graph.folder, 'all.jsonl');
    await exportGraph({ file, urls: [url], onProgress: () => undefined });
    const entities = readFileSync(file, 'utf8').match(/"type":"\w+","properties":\{"name":"\w+"\}/g);
    expect(entities?.toSorted()).toEqual([
      '"type":"Device","properties":{"name":"Device"}',
      '"type":"Device","properties":{"name":"Tool"}',
    ]);
  },
);

test(
  'values that were written under the new name before @was was added are found, sorted and exported',
  { timeout: boundMs },
  async () => {
    const graph = new StoredGraph();
    const tool = (property: string): string => `type Tool @entity { ${property} @index size: Int }`;
    await graph.start(tool('brand: String'));
    const { createTool } = await graph.ask<{ createTool: { tool: { id: string } } }>(
      'mutation { createTool(input: { brand: "Bosch" }) { tool { id } } createTool2: createTool(input: { brand: "Wera" }) { tool { id } } }',
    );
    await graph.start(tool('maker: String') + abandoning('Tool.brand'));
    await graph.ask(`mutation { createTool(input: { maker: "Makita" }) { tool { id } }
    updateTool(input: { id: "${createTool.tool.id}", maker: "Metabo" }) { tool { id } } }`);
    const renamed = tool('maker: String @was(name: "brand")');
    expect(await graph.check(renamed)).toEqual({ usable: true, findings: [] });
    await graph.start(renamed);
    const makers = async (args: string): Promise<readonly (string | null)[]> => {
      const { tools } = await graph.ask<{ tools: { nodes: readonly { maker: string | null; properties: object }[] } }>(
        `{ tools(${args}) { nodes { maker properties } } }`,
      );
      for (const { maker, properties } of tools.nodes) expect(properties).toEqual(maker === null ? {} : { maker });
      return tools.nodes.map(({ maker }) => maker);
    };
    expect(await makers('first: 9')).toEqual(['Makita', 'Wera', 'Metabo']);
    expect(await makers('orderBy: { maker: ASC }')).toEqual(['Makita', 'Metabo', 'Wera']);
    expect(await makers('where: { maker: { eq: "Metabo" } }')).toEqual(['Metabo']);
    expect((await graph.exported()).filter((line) => line.includes('maker'))).toHaveLength(3);
    await graph.ask(`mutation { updateTool(input: { id: "${createTool.tool.id}", maker: null }) { tool { id } } }`);
    expect(await makers('first: 9')).toEqual(['Makita', 'Wera', null]);
  },
);

const diary = (isPublic: string, role: string): string => `
  type Diary @entity { title: String isPublic: Boolean ${isPublic} @index
    readers: [Diary!]! @association(type: "readby", inverse: "reads", properties: "Reader") }
  type Reader { role: String ${role} }`;
const diaries = '{ diaries { nodes { title isPublic readers { edges { properties { role } } } } } }';
const writeDiaries = `mutation { batch(input: { operations: [{ createDiary: { title: "May" } },
  { createDiary: { title: "June", isPublic: true, readers: [{ id: "#0" }] } }] }) { ids } }`;

test(
  'what was written under a default keeps its value when the default changes or goes',
  { timeout: boundMs },
  async () => {
    const graph = new StoredGraph();
    await graph.start(diary('@default(value: false)', '@default(value: "guest")'));
    const { batch } = await graph.ask<{ batch: { ids: readonly string[] } }>(writeDiaries);
    await graph.ask(`mutation { updateDiary(input: { id: "${batch.ids[1]}", isPublic: null }) { __typename } }`);
    const before = await graph.ask(diaries);
    expect(before).toMatchObject({
      diaries: {
        nodes: [{ isPublic: false, readers: { edges: [{ properties: { role: 'guest' } }] } }, { isPublic: false }],
      },
    });
    for (const next of [diary('@default(value: true)', '@default(value: "owner")'), diary('', '')]) {
      expect(await graph.check(next)).toEqual({ usable: true, findings: [] });
      await graph.start(next);
      expect(await graph.ask(diaries)).toEqual(before);
      expect(await graph.ask('{ diaries(where: { isPublic: { eq: false } }) { totalCount } }')).toEqual({
        diaries: { totalCount: 2 },
      });
    }
  },
);

test('check names what has no value and will read another one, running or stopped', { timeout: boundMs }, async () => {
  const graph = new StoredGraph();
  await graph.start(diary('', ''));
  await graph.ask(writeDiaries);
  const messages = async (schema: string): Promise<readonly string[]> =>
    (await graph.check(schema)).findings.map(
      ({ code, subject, message }) => `${code} ${subject}: ${message.split('. That')[0]}`,
    );
  const reading = (subject: string, what: string): string =>
    `DEFAULT_CHANGED ${subject}: where no value is stored, it would read ${what}`;
  const first = diary('@default(value: false)', '@default(value: "guest")');
  expect(await messages(first)).toEqual([
    reading('Diary.isPublic', 'false instead of null'),
    reading('Reader.role', '"guest" instead of null'),
  ]);
  await graph.start(first);
  await graph.ask('mutation { createDiary(input: { title: "July" }) { __typename } }');
  for (const isRunning of [true, false]) {
    if (!isRunning) await graph.stop();
    expect(await messages(first)).toEqual([]);
    expect(await messages(diary('@default(value: true)', ''))).toEqual([
      reading('Diary.isPublic', 'true instead of false'),
      reading('Reader.role', 'null instead of "guest"'),
    ]);
  }
});

test('`purge` deletes all of a removed type, and nothing else', { timeout: boundMs }, async () => {
  const graph = new StoredGraph();
  const before = `type Shed @entity {
      name: String
      tools: [Tool!]! @association(type: "holds", inverse: "heldby")
      best: Tool @association(type: "prefers")
      near: [Shed!]! @association(type: "near", inverse: "near")
      feeds: [Shed!]! @association(type: "feeds", inverse: "fedby")
    }
    type Tool @entity(key: "name") { name: String! code: String @unique }`;
  await graph.start(before);
  const batch = async (length: number, operation: (nth: number) => string): Promise<readonly string[]> => {
    const operations = Array.from({ length }, (_, nth) => operation(nth)).join();
    return (
      await graph.ask<{ batch: { ids: string[] } }>(
        `mutation { batch(input: { operations: [${operations}] }) { ids } }`,
      )
    ).batch.ids;
  };
  const createTools = () => batch(300, (nth) => `{ createTool: { name: "t${nth}", code: "c${nth}" } }`);
  // This one gets too many associations for one commit.
  const hub = (await createTools())[150];
  const [one, other] = await batch(300, () => `{ createShed: { tools: ["${hub}"], best: "${hub}" } }`);
  await batch(
    1,
    () => `{ updateShed: { id: "${one}", near: { connect: ["${other}"] }, feeds: { connect: ["${other}"] } } }`,
  );

  const { url } = await graph.start('type Shed @entity { name: String feeds: [Shed!]! @association(type: "feeds") }');
  const health = async (): Promise<string> => (await fetch(`${url}/health/ready`)).text();
  const purge = (type: string) => purgeCommand(type, { urls: [url], json: false, yes: true });
  await expect.poll(health, { timeout: boundMs }).toContain('stored data: Tool');
  for (const type of ['Shed', 'feeds', 'fedby', 'Tol', '__Schema', '__Picture', 'Tool.code'])
    await expect(purge(type), type).rejects.toMatchObject({ code: 'BAD_INPUT' });
  for (const [type, count] of Object.entries({ Tool: 300, holds: 0, prefers: 300, near: 1 }))
    expect(await purge(type)).toBe(`${type}: ${count} deleted, none is left`);
  await expect.poll(health, { timeout: boundMs }).toContain('stored data: fedby.');

  await graph.start(before);
  const left = `{ tools { totalCount } sheds { totalCount }
    shed(id: "${one}") { tools { totalCount } near { totalCount } feeds { totalCount } } }`;
  expect(await graph.ask(left)).toEqual({
    tools: { totalCount: 0 },
    sheds: { totalCount: 300 },
    shed: { tools: { totalCount: 0 }, near: { totalCount: 0 }, feeds: { totalCount: 1 } },
  });
  // Their keys are free again.
  await createTools();
});

test(
  'a unique combination is built for stored entities, survives @was, and can be dropped',
  { timeout: boundMs },
  async () => {
    const seats = (unique: string, fields: string) => `type Hall @entity { name: String }
    type Seat @entity ${unique} { hall: Hall @association(type: "in", inverse: "has") ${fields} }`;
    const graph = new StoredGraph();
    let running = await graph.start(seats('', 'row: Int'));
    const create = async (type: string, input: string): Promise<string> => {
      const mutation = `mutation { it: create${type}(input: { ${input} }) { made: ${type.toLowerCase()} { id } } }`;
      return (await running.mutate<{ it: { made: { id: string } } }>(mutation)).it.made.id;
    };
    const hall = await create('Hall', 'name: "Main"');
    const seat = (row: string) => create('Seat', `hall: "${hall}", ${row}`);
    const oldest = await seat('');
    for (const row of [1, 2]) await seat(`row: ${row}`);

    const withOwner = seats('@unique(fields: ["hall", "owner"])', 'row: Int owner: Hall @association(type: "of")');
    expect((await graph.check(withOwner)).findings).toEqual([]);
    const unique = seats('@unique(fields: ["hall", "row"])', 'row: Int @default(value: 1)');
    const duplicate = { code: 'KEY_CONFLICTS', message: expect.stringMatching(/same hall and row.* 1 stored/) };
    expect((await graph.check(unique)).findings).toContainEqual(expect.objectContaining(duplicate));
    await graph.stop();
    expect((await graph.check(unique)).findings).toContainEqual(expect.objectContaining(duplicate));

    running = await graph.start(unique + abandoning('Seat(hall, row) as unique'));
    await expect(seat('row: 2')).rejects.toMatchObject({
      code: 'CONFLICT',
      message: 'another Seat already has the same hall and row',
    });
    const isReported = async () =>
      (await (await fetch(`${running.url}/health/ready`)).text()).includes('Seat(hall, row)');
    await waitFor('the duplicate to be reported', isReported);
    await running.mutate(`mutation { updateSeat(input: { id: "${oldest}", hall: null }) { seat { id } } }`);
    await waitFor('the warning to end', async () => !(await isReported()), 30_000);

    running = await graph.start(
      seats('@unique(fields: ["line", "hall"])', 'line: Int @default(value: 1) @was(name: "row")'),
    );
    await expect(seat('line: 2')).rejects.toThrow('the same line and hall');
    const { seat: found } = await graph.ask<{ seat: { id: string } }>(`{ seat(hall: "${hall}", line: 2) { id } }`);
    const upsert = `mutation { upsertSeat(input: { hall: "${hall}", line: 2 }) { seat { id } } }`;
    expect(await running.mutate(upsert)).toEqual({ upsertSeat: { seat: found } });
    running = await graph.start(seats('', 'row: Int') + abandoning('Seat.row with the default 1'));
    await seat('row: 2');
  },
);

/** Notes and their authors. Each argument is the rest of a declaration. */
function notes({
  author = 'author: Person',
  back = 'notes: [Note!]! @association(of: "author")',
  head = 'Note',
}): string {
  return `type ${head} @entity { text: String ${author} } type Person @entity(plural: "people") { name: String ${back} }`;
}

async function addNote(graph: StoredGraph): Promise<void> {
  await graph.ask(`mutation { batch(input: { operations: [
    { createPerson: { name: "Ada" } }, { createNote: { text: "Milk", author: "#0" } }] }) { ids } }`);
}

/** What a list of the only person holds. */
async function textsIn(graph: StoredGraph, field: string): Promise<readonly string[]> {
  const { people } = await graph.ask<{ people: { nodes: { list: { nodes: { text: string }[] } }[] } }>(
    `{ people { nodes { list: ${field} { nodes { text } } } } }`,
  );
  return people.nodes.flatMap(({ list }) => list.nodes.map(({ text }) => text));
}

const stated = 'author: Person @association(type: "writtenby", inverse: "wrote")';

test.for([
  {
    change: 'stated names are left out',
    before: notes({ author: stated }),
    after: (advised: string) => notes({ author: `author: Person ${advised}` }),
    advised: '@association(type: "writtenby", inverse: "wrote")',
  },
  {
    change: 'names are stated',
    after: (advised: string) => notes({ author: advised === '' ? stated : `author: Person ${advised}` }),
    advised: '@association(type: "Note.author", inverse: "Note.author.inverse")',
  },
  {
    change: 'a field is renamed',
    after: (advised: string) =>
      notes({ author: `writer: Person ${advised}`, back: 'notes: [Note!]! @association(of: "writer")' }),
    advised: '@was(name: "author")',
  },
  {
    change: '`of` moves to the other end',
    after: (advised: string) =>
      notes({ author: 'author: Person @association(of: "notes")', back: `notes: [Note!]! ${advised}` }),
    advised: '@was(name: "Note.author.inverse")',
  },
  {
    change: 'a field moves to an interface',
    after: (advised: string) =>
      `interface Work { author: Person ${advised} } ${notes({ head: 'Note implements Work', author: '' })}`,
    advised: '@was(name: "Note.author")',
  },
])('if $change, `check` says what keeps the associations', { timeout: boundMs }, async (given) => {
  const { before = notes({}), after, advised } = given;
  const graph = new StoredGraph();
  await graph.start(before);
  await addNote(graph);
  const running = await graph.check(after(''));
  expect([running.usable, running.findings[0]?.code]).toEqual([false, 'WAS_MISSING']);
  expect(running.findings[0]?.advice.match(/give it @\w+\(.*?\)/g)).toEqual([`give it ${advised}`]);
  await graph.stop();
  expect(await graph.check(after(''))).toEqual(running);
  expect(await graph.check(after(advised))).toEqual({ usable: true, findings: [] });
  await graph.start(after(advised));
  expect(await textsIn(graph, 'notes')).toEqual(['Milk']);
});

test('for a list within one type, `check` proposes one direction', { timeout: boundMs }, async () => {
  const graph = new StoredGraph();
  const people = (follows: string, fans: string): string => `type Person @entity { name: String ${follows} ${fans} }`;
  await graph.start(people('follows: [Person!]!', ''));
  await graph.ask(
    `mutation { batch(input: { operations: [{ createPerson: {} }, { createPerson: { follows: ["#0"] } }] }) { ids } }`,
  );
  const adviceOn = async (schema: string) =>
    (await graph.check(schema)).findings[0]?.advice.split('; if it is intended')[0];
  expect(await adviceOn(people('likes: [Person!]!', ''))).toBe(
    'if Person.likes should keep the data, give it @was(name: "follows")',
  );
  expect(await adviceOn(people('follows: [Person!]! @association(of: "fans")', 'fans: [Person!]!'))).toBe(
    'if Person.fans should keep the data, give it @was(name: "Person.follows.inverse")',
  );
});

test('`check` counts the associations that lead to a former type', { timeout: boundMs }, async () => {
  const graph = new StoredGraph();
  const changed = notes({ author: 'author: Note', back: '' });
  await graph.start(notes({}));
  expect((await graph.check(changed)).findings).toEqual([]);
  await addNote(graph);
  const refusal = { code: 'ENTITIES_UNREADABLE', subject: 'Note.author', message: expect.stringContaining('1 stored') };
  expect(await graph.check(changed)).toMatchObject({ usable: false, findings: [refusal] });
  const accepted = `${changed} extend schema @abandon(data: "Note.author to Person")`;
  const running = await graph.check(accepted);
  const message = expect.stringMatching(/no longer leads to the type Person.* 1 stored/);
  expect(running.findings).toMatchObject([{ code: 'VALUES_REFUSED', subject: 'Note.author', message }]);
  const widened = `union Author = Person | Note ${notes({ author: 'author: Author', back: '' })}`;
  expect((await graph.check(widened)).findings).toEqual([]);
  await graph.start(accepted);
  expect(await graph.check(changed)).toEqual(running);
  await graph.stop();
  expect(await graph.check(changed)).toEqual(running);
});

test('the other end comes and goes, and types are renamed, without a loss', { timeout: boundMs }, async () => {
  const graph = new StoredGraph();
  await graph.start(notes({ back: '' }));
  await addNote(graph);
  const whole = await graph.exported();
  expect(whole).toContainEqual(expect.stringMatching(/^\w+ Note\.author \w+$/));
  await graph.start(notes({}));
  expect(await textsIn(graph, 'notes')).toEqual(['Milk']);
  expect(await graph.exported()).toEqual(whole);
  const renamed = (back: string): string =>
    notes({ head: 'Memo', author: 'writer: Person @was(name: "author")', back }).replace('@', '@was(name: "Note") @');
  for (const schema of [renamed(''), renamed('memos: [Memo!]! @association(of: "writer")')]) {
    expect((await graph.check(schema)).findings).toEqual([]);
    await graph.start(schema);
  }
  expect(await textsIn(graph, 'memos')).toEqual(['Milk']);
});

test('`purge` tells a derived name from a property', { timeout: boundMs }, async () => {
  const graph = new StoredGraph();
  const purge = (name: string, { url }: Graph) => purgeCommand(name, { urls: [url], json: false, yes: true });
  const first = await graph.start(notes({}));
  await addNote(graph);
  await graph.ask(`mutation { batch(input: { operations: [{ createPerson: {} },
    { createEntity: { type: "Note", properties: { author: "Bob" } } }] }) { ids } }`);
  expect(await purge('Note.author', first)).toBe('Note.author: 1 deleted, none is left');
  await expect(purge('Note.author.inverse', first)).rejects.toThrow('the schema declares Note.author.inverse');
  const moved = notes({ author: 'author: Person @association(of: "notes")', back: 'notes: [Note!]!' });
  const second = await graph.start(moved + abandoning('Note.author'));
  await addNote(graph);
  expect(await textsIn(graph, 'notes')).toEqual(['Milk']);
  const { usable, findings } = await graph.check(moved);
  expect([usable, findings[0]?.advice]).toEqual([true, expect.stringContaining('`instaface purge Note.author`')]);
  expect(await purge('Note.author', second)).toBe('Note.author: 1 deleted, none is left');
  expect(await graph.check(moved)).toEqual({ usable: true, findings: [] });
  expect(await textsIn(graph, 'notes')).toEqual(['Milk']);
});
