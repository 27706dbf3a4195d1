// Goal: a change of the schema is refused exactly if a rule or a deletion would misread stored data, and its advice works.
// Method: `check` at a running node, `check` at its database and a start must agree on each edit of one app.
import { cpSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { checkCommand } from '#server/command-line/check-command.ts';
import { exportGraph } from '#server/import-export/transfer/export-graph.ts';
import { importFile } from '#server/import-export/transfer/import-file.ts';
import { describeFinding, type SchemaFinding } from '#server/checks/changes/schema-finding.ts';
import { refuses } from '#server/graph/schema-change/findings.ts';
import type { Graph } from '#server/embedded/start.ts';
import { change, codeOf, newFolder } from '#tests/functions/app-with-functions.ts';
import { startPatiently } from '#server/embedded/testing/start-patiently.ts';
import { fewerInCi } from '#tests/support/tiers.ts';

const first = `extend schema @strict
  enum Level { LOW MID HIGH TOP }
  enum Seat { HOST GUEST }
  type Standing { seat: Seat @index }
  type Person @entity(key: "handle", plural: "people") @subject @access(read: ["everybody"]) {
    handle: String!
    nick: String @unique
    bio: String @deny(read: ["everybody"], where: { isShy: { eq: true } })
    isShy: Boolean @index
    isPrivate: Boolean @default(value: false) @index
    strikes: Int @index
    blocked: [Person!]!
    muted: [Person!]! @association
    likes: Int! @computed(count: "fans", includeHidden: true)
    fans: [Person!]! @association
  }
  extend type Mutation @deny(caller: { strikes: { gt: 2 } })
  type Club @entity @right(name: "host", who: ["signedIn"], where: { members: { some: { seat: { eq: HOST } } } })
    @access(read: ["everybody"]) @deny(read: ["bans.person"]) {
    members: [Person!]! @association(properties: "Standing")
    bans: [Ban!]! @association(of: "club")
  }
  type Ban @entity { club: Club person: Person }
  type Bill @entity { payer: Person! @association(type: "paidby", inverse: "pays") }
  type Note @entity @access(read: ["mayRead(shownIn)"]) @deny(read: ["author.blocked", "author.muted"])
    @access(read: ["everybody"], where: { author: { isPrivate: { eq: false } }, not: { level: { eq: HIGH } } }) {
    author: Person!
    level: Level @index
    shownIn: Club
    folders: [Club!]!
  }
  type Task @entity @access(read: ["author"]) { author: Person! }`;

const operations = [
  { createPerson: { handle: 'eve', nick: 'ada', strikes: 3 } },
  { createPerson: { handle: 'bob' } },
  { createPerson: { handle: 'ada', isPrivate: true, isShy: true, bio: 'b', blocked: ['#0', '#1'], fans: ['#0'] } },
  { createClub: {} },
  { createClub: {} },
  { addAssociation: { from: '#3', type: 'Club.members', to: '#2', properties: { seat: 'HOST' } } },
  { createBan: { club: '#3', person: '#0' } },
  { createBill: { payer: '#0' } },
  { createNote: { author: '#2', level: 'HIGH', shownIn: '#3', folders: ['#3', '#4'] } },
  { createTask: { author: '#2' } },
];

type Edits = Readonly<Record<string, string>>;

function edited(edits: Edits, schema = first): string {
  return Object.entries(edits).reduce((text, [before, after]) => {
    expect(text).toContain(before);
    return text.replaceAll(before, after);
  }, schema);
}

async function storedApp() {
  const folder = newFolder();
  const [data, file] = [join(folder, 'data'), join(folder, 'next.graphql')];
  const start = (text: string, at = data): Promise<Graph> => {
    writeFileSync(file, text);
    return startPatiently({ data: at, schema: file, social: false, port: 0 });
  };
  let [graph, running, copy] = [await start(first), first, ''];
  onTestFinished(() => graph.stop());
  const batch = '($operations: [BatchOperation!]!) { batch(input: { operations: $operations }) { ids } }';
  await change(graph, batch, { operations });
  const check = async (source: { data: string | null; urls: string[] | null }) => {
    const { text, usable } = await checkCommand({ flags: { schema: file, social: '0' }, json: true, ...source });
    return { ...(JSON.parse(text) as { errors: string[]; findings: SchemaFinding[] }), usable };
  };
  return {
    /** Returns the findings. If they refuse the schema, the former one runs again. */
    async deploy(text: string) {
      writeFileSync(file, text);
      const atNode = await check({ data: null, urls: [graph.url ?? ''] });
      await graph.stop();
      copy = newFolder();
      cpSync(data, copy, { recursive: true });
      const { errors, findings, usable } = await check({ data, urls: null });
      const lost = findings.filter(refuses);
      expect([errors, atNode.errors, usable]).toEqual([lost.map(describeFinding), errors, lost.length === 0]);
      if (usable) running = text;
      else {
        const message: unknown = expect.stringContaining(errors.join('\n'));
        await expect(start(text)).rejects.toMatchObject({ code: 'SCHEMA_CONTRADICTION', message });
      }
      graph = await start(running);
      return { findings, lost: lost.map(({ subject }) => subject).toSorted(), said: errors.join('\n') };
    },
    /** Imports the export into an empty graph with the same schema. Returns the causes of the lines that were left out. */
    async exportAndImport() {
      const [original, again] = [join(folder, 'original.jsonl'), join(folder, 'again.jsonl')];
      const at = ({ url }: Graph) => ({ urls: [url], onProgress: () => undefined });
      await using imported = await startPatiently({ memory: true, schema: file, social: false, port: 0 });
      const exported = await exportGraph({ file: original, ...at(graph) });
      const { summary } = await importFile({ file: original, ...at(imported) });
      const { associations, entities } = await exportGraph({ file: again, ...at(imported) });
      expect(summary).toMatchObject({ entities, associations });
      expect(entities + associations + summary.linesLeftOut).toBe(exported.entities + exported.associations);
      const notesIn = async (each: Graph, reader: string) =>
        (await each.as(reader).query<{ notes: { totalCount: number } }>('{ notes { totalCount } }')).notes.totalCount;
      for (const reader of ['ada', 'bob', 'eve'])
        expect(await notesIn(imported, reader)).toBeLessThanOrEqual(await notesIn(graph, reader));
      // The copy has all values, and stores its defaults too.
      for (const values of readFileSync(original, 'utf8').match(/"properties":{"[^}]+/g) ?? [])
        expect(readFileSync(again, 'utf8')).toContain(values);
      const leftOut = summary.leftOutFile === null ? '' : readFileSync(summary.leftOutFile, 'utf8');
      return [...new Set(leftOut.match(/(?<=^# line \d+: ).*/gm))];
    },
    /** Starts a copy of the data as it was before the last deployment. */
    async startCopy(text: string): Promise<void> {
      await (await start(text, copy)).stop();
    },
    async restart(text: string): Promise<void> {
      await graph.stop();
      graph = await start((running = text));
    },
  };
}

const statedAuthor = (type: string) => `@association(type: "${type}.author", inverse: "${type}.author.inverse")`;

/** The edits, what they lose, a part of the message, and the edits that it advises. */
const refused: Readonly<Record<string, readonly [Edits, lost: readonly string[], said: string, advised?: Edits]>> = {
  'a renamed property': [
    { isPrivate: 'isLocked' },
    ['Person.isPrivate'],
    'if Person.isLocked should keep the data, give it @was(name: "isPrivate")',
    { 'false) @index': 'false) @index @was(name: "isPrivate")' },
  ],
  'a renamed list': [
    { blocked: 'foes' },
    ['Person.blocked'],
    'give it @was(name: "blocked")',
    { 'foes: [Person!]!': 'foes: [Person!]! @was(name: "blocked")' },
  ],
  'a property that the rule of a field reads': [{ isShy: 'isCoy' }, ['Person.isShy'], 'the rule to read Person.bio'],
  'a property of the caller': [{ strikes: 'fouls' }, ['Person.strikes'], 'the rule of Mutation'],
  'a property of associations': [
    { 'seat:': 'post:' },
    ['Club.members.seat'],
    'the right host of Club',
    { 'Seat @index': 'Seat @index @was(name: "seat")' },
  ],
  'a value of associations': [{ HOST: 'LEAD' }, ['Club.members.seat.HOST'], 'if Seat.LEAD should keep'],
  'a renamed value': [
    { HIGH: 'SECRET' },
    ['Note.level.HIGH'],
    'give it @was(name: "HIGH")',
    { 'MID SECRET': 'MID SECRET @was(name: "HIGH")' },
  ],
  'a renamed type': [
    { Ban: 'Veto' },
    ['Ban'],
    'if Veto should keep the data, give it @was(name: "Ban")',
    { 'type Veto': 'type Veto @was(name: "Ban")' },
  ],
  'a list that loses its of': [{ '(of: "club")': '' }, ['Ban.club'], 'give it @association(of: "club")'],
  'the renamed other end of a list': [
    { club: 'place' },
    ['Ban.club'],
    'if Ban.place should keep the data, give it @was(name: "club")',
  ],
  'a flag that moves to another type': [
    {
      'author: { isPrivate: { eq: false } }': 'isPrivate: { eq: false }',
      'isPrivate: Boolean @default(value: false) @index': '',
      'shownIn: Club': 'shownIn: Club isPrivate: Boolean @default(value: false) @index',
    },
    ['Person.isPrivate'],
    'restore its former declaration',
  ],
  'a flag that is merged into one of another rule': [
    { 'isPrivate: Boolean @default(value: false) @index': '', isPrivate: 'isShy' },
    ['Person.isPrivate'],
    'depends on Person.isShy',
  ],
  'another scalar': [
    { 'strikes: Int': 'strikes: String', 'gt: 2': 'gt: "2"' },
    ['Person.strikes as Int'],
    'do not fit',
  ],
  'a default that decides a rule': [
    { 'strikes: Int': 'strikes: Int @default(value: 5)' },
    ['Person.strikes with the default null'],
    'would read 5 instead of null',
  ],
  'another target': [{ 'shownIn: Club': 'shownIn: Person' }, ['Note.shownIn to Club'], 'no longer allows'],
  'a list of a denial made single': [
    { 'blocked: [Person!]!': 'blocked: Person' },
    ['Person.blocked as a list'],
    'only the newest',
  ],
  'a renamed association with RESTRICT': [
    { paidby: 'owedby', '"pays"': '"owes"' },
    ['Bill.payer', 'paidby'],
    '@association(type: "paidby", inverse: "pays")',
  ],
  'its renamed inverse': [{ '"pays"': '"owes"' }, ['pays'], 'the deletion of a Person (RESTRICT at Bill.payer)'],
  'a renamed subject': [
    { handle: 'login' },
    ['Person.handle', 'Person.handle as the subject', 'Person.login'],
    'give it @was(name: "handle")',
    { 'login: String!': 'login: String! @was(name: "handle")' },
  ],
  'another subject': [
    { '@subject': '', '@unique': '@unique @subject @access(read: ["everybody"])' },
    ['Person.handle as the subject'],
    'restore the former subject',
  ],
  'fields that move into an interface': [
    {
      'author: Person!': 'text: String',
      'type Note': 'interface Owned { author: Person! } type Note implements Owned',
      'type Task': 'type Task implements Owned',
    },
    ['Note.author', 'Note.author', 'Task.author'],
    `repeat the field in Task with ${statedAuthor('Task')}`,
    {
      'shownIn: Club': `shownIn: Club author: Person! ${statedAuthor('Note')}`,
      '{ text: String }': `{ author: Person! ${statedAuthor('Task')} }`,
    },
  ],
};

/** What an import leaves out after these changes. */
const leftOutAfter: Readonly<Record<string, readonly string[]>> = {
  'a renamed list': ['the schema no longer declares Person.blocked'],
  'a renamed type': [
    'the schema has abandoned Ban',
    'the schema no longer declares Ban.club',
    'the schema no longer declares Ban.person',
  ],
  'the renamed other end of a list': ['the schema no longer declares Ban.club'],
  'another target': ['shownIn no longer leads to a Club'],
  'a list of a denial made single': ['blocked is no longer a list, and has a newer entry'],
  'a renamed association with RESTRICT': ['the schema no longer declares pays'],
  'fields that move into an interface': [
    'the schema no longer declares Note.author',
    'the schema no longer declares Task.author',
  ],
};

test.for(fewerInCi(4, Object.entries(refused)))(
  'refused, and exported after @abandon: %s',
  async ([name, [edits, lost, said, advised]]) => {
    const [app, next] = [await storedApp(), edited(edits)];
    const result = await app.deploy(next);
    expect(result.lost).toEqual(lost);
    expect(result.said).toContain(said);
    if (advised) await app.startCopy(edited(advised, next));
    const abandoned = result.said.match(/extend schema @abandon\(.*\)/g) ?? [];
    expect((await app.deploy([next, ...abandoned].join('\n'))).lost).toEqual([]);
    expect(await app.exportAndImport()).toEqual(leftOutAfter[name] ?? []);
    // Once the cluster runs the schema, it starts without `@abandon` too.
    await app.restart(next);
  },
);

test('only an operator writes values as they were stored', async () => {
  await using graph = await startPatiently({ memory: true, schema: first, social: false });
  const operation = '{ createEntity: { type: "Person", properties: { handle: "ada", strikes: "many" } } }';
  const batch = (asStored: boolean) =>
    `{ batch(input: { asStored: ${asStored}, operations: [${operation}] }) { ids } }`;
  expect(await codeOf(change(graph, batch(false)))).toBe('BAD_INPUT');
  await expect(change(graph.as('ada'), batch(true))).rejects.toThrow('only operators may set asStored');
  expect(await graph.as('ada').query('{ declared { digest } }')).toEqual({ declared: { digest: null } });
  expect(await codeOf(change(graph, batch(true)))).toBe('done');
});

const accepted: readonly (readonly [string, Edits])[] = [
  ['a list and a value without data are renamed', { muted: 'silenced', TOP: 'PEAK', GUEST: 'VISITOR' }],
  ['a field with of and an enum are renamed', { bans: 'vetoes', Level: 'Grade' }],
  ['a type is removed', { 'type Task @entity @access(read: ["author"]) { author: Person! }': '' }],
  [
    'a required association is removed, and a new type has one',
    { 'payer: Person! @association(type: "paidby", inverse: "pays")': 'sum: Int } type Pet @entity { keeper: Person!' },
  ],
  [
    'a property is renamed while its rule switches to another',
    { '{ isShy': '{ isPrivate', 'isShy: Boolean': 'isCoy: Boolean @was(name: "isShy")' },
  ],
  ['a rule reads a new list', { '"author.muted"': '"author.muted", "author.foes"', 'fans:': 'foes: [Person!]! fans:' }],
  ['an enum grows, and numbers widen', { 'LOW MID': 'MID FAIR LOW', 'strikes: Int': 'strikes: Float' }],
  [
    'defaults decide nothing',
    { 'value: false': 'value: true', 'isShy: Boolean': 'isShy: Boolean @default(value: false)' },
  ],
  [
    'short lists become single',
    { 'muted: [Person!]!': 'muted: Person', 'blocked: [Person!]!': '$& @association', 'bans: [Ban!]!': 'bans: Ban' },
  ],
];

test.for(fewerInCi(3, accepted))('accepted: %s', async ([, edits]) => {
  expect((await (await storedApp()).deploy(edited(edits))).lost).toEqual([]);
});

test('check finds nothing in an unchanged app, whose entities hold counts', async () => {
  expect((await (await storedApp()).deploy(first)).findings).toEqual([]);
});

test('a renaming in two steps is refused at each', async () => {
  const app = await storedApp();
  const withoutBlocks = edited({ '"author.blocked", ': '', 'blocked: [Person!]!': '' });
  const { lost, said } = await app.deploy(withoutBlocks);
  expect(lost).toEqual(['read Note']);
  const [opening] = /extend schema @open\(.*?\)/.exec(said) ?? [];
  expect((await app.deploy(`${withoutBlocks} ${opening}`)).lost).toEqual([]);
  expect((await app.deploy(edited({ blocked: 'foes' }))).lost).toEqual(['Person.blocked']);
});

test('@was cannot be dropped later', async () => {
  const [app, renamed] = [await storedApp(), edited({ isShy: 'isCoy' })];
  expect((await app.deploy(edited({ 'isCoy: Boolean': 'isCoy: Boolean @was(name: "isShy")' }, renamed))).lost).toEqual(
    [],
  );
  expect((await app.deploy(renamed)).lost).toEqual(['Person.isShy']);
});

test('CASCADE is refused while a former list has several entries, also in two steps and with @abandon', async () => {
  const [app, lost] = [await storedApp(), 'Note.folders as a list'];
  const cascading = edited({ '[Club!]!': 'Club @association(onDelete: CASCADE)' });
  expect(await app.deploy(cascading)).toMatchObject({ lost: [lost], said: expect.not.stringContaining('@abandon') });
  const single = `${edited({ '[Club!]!': 'Club' })} extend schema @abandon(data: "${lost}")`;
  expect((await app.deploy(single)).findings).toMatchObject([{ code: 'ENTRIES_HIDDEN', severity: 'note' }]);
  expect((await app.deploy(`${cascading} extend schema @abandon(data: "${lost}")`)).lost).toEqual([lost]);
});
