import { describe, expect, test } from 'vitest';
import { withAllFindings } from '#server/checks/escalations/testing/findings.ts';
import { schemaWith, TestGateway, textAt } from '#server/gateway/testing/test-gateway.ts';
import { mysqlNameCharactersMax } from '#server/graph/limits.ts';
import { readNodeSchema } from '#server/node/node-schema.ts';

const read = (text: string) => withAllFindings(readNodeSchema({ social: false, functions: '' }, text));

/** Each association type as `stored name ⇄ stored inverse`, with its name in the schema in front if that differs. */
function namesIn(text: string): readonly string[] {
  const all = [...read(text).declarations.associations.values()];
  return all.map(({ type, renamed, inverse }) => `${renamed ? `${renamed}: ` : ''}${type} ⇄ ${inverse}`).toSorted();
}

const notes = (ofNote: string, ofPerson = ''): string =>
  `type Note @entity { text: String ${ofNote} }\ntype Person @entity { name: String ${ofPerson} }`;
const back = 'notes: [Note!]! @association(of: "author")';
const content = (ofPhoto: string, ofClip: string): string => `union Content = Photo | Clip
  type Report @entity { content: Content! }
  type Photo @entity { url: String ${ofPhoto} }
  type Clip @entity { url: String ${ofClip} }`;
const reports = 'reports: [Report!]! @association(of: "content")';
const works = (ofPerson: string): string => `interface Work { author: Person @deprecated }
  type Song implements Work @entity
  type Poem implements Work @entity { author: Person @deprecated }
  type Person @entity { name: String ${ofPerson} }`;

describe('stored names', () => {
  test.each([
    [
      'no other end',
      notes('author: Person!'),
      ['Note.author ⇄ Note.author.inverse', 'Note.author.inverse ⇄ Note.author'],
    ],
    [
      'an other end',
      notes('author: Person!', back),
      ['Note.author ⇄ Note.author.inverse', 'Person.notes: Note.author.inverse ⇄ Note.author'],
    ],
    [
      'a symmetric field',
      notes('', 'friends: [Person!]! @association(of: "friends")'),
      ['Person.friends ⇄ Person.friends'],
    ],
    [
      'two ends of the same name',
      notes('links: [Person!]!', 'links: [Note!]! @association(of: "links")'),
      ['Note.links ⇄ Note.links.inverse', 'Person.links: Note.links.inverse ⇄ Note.links'],
    ],
    [
      'a field called inverse',
      notes('inverse: Note'),
      ['Note.inverse ⇄ Note.inverse.inverse', 'Note.inverse.inverse ⇄ Note.inverse'],
    ],
    [
      'stated names at one end',
      notes('author: Person @association(type: "by", inverse: "wrote")', back),
      ['by ⇄ wrote', 'wrote ⇄ by'],
    ],
    [
      'a renamed type and field',
      'type Memo @entity @was(name: "Note") { above: Memo @was(name: "parent") }',
      ['Memo.above.inverse: Note.parent.inverse ⇄ Note.parent', 'Memo.above: Note.parent ⇄ Note.parent.inverse'],
    ],
    [
      'a union',
      content(reports, reports),
      ['Content.reports: Report.content.inverse ⇄ Report.content', 'Report.content ⇄ Report.content.inverse'],
    ],
    [
      'a union whose types have different fields',
      content(reports, reports.replace('reports', 'complaints')),
      ['Report.content ⇄ Report.content.inverse', 'Report.content.inverse ⇄ Report.content'],
    ],
    [
      'an interface',
      works('works: [Work!]! @association(of: "author")'),
      ['Person.works: Work.author.inverse ⇄ Work.author', 'Work.author ⇄ Work.author.inverse'],
    ],
    [
      'a field that narrows that of its interface',
      'interface Pin { at: Entity } type Flag implements Pin @entity { at: Flag }',
      ['Flag.at ⇄ Flag.at.inverse', 'Flag.at.inverse ⇄ Flag.at'],
    ],
    [
      'an interface whose types state the names',
      'interface Pin { at: Flag } type Flag implements Pin @entity { at: Flag @association(type: "at") }',
      ['at ⇄ null'],
    ],
  ])('of %s', (_, text, expected) => {
    expect(namesIn(text).filter((each) => !/Job|Migration/.test(each))).toEqual(expected);
    expect(read(text).warnings).toEqual([]);
  });

  test('fit into the database, and differ, however long the fields are', () => {
    const long = 'x'.repeat(200);
    const names = [...read(notes(`${long}a: Person ${long}b: Person`)).declarations.associations.keys()];
    expect(names.filter((name) => name.startsWith('Note.') && name.length <= mysqlNameCharactersMax)).toHaveLength(4);
  });

  test('and the digest stay when the other end gets a field', () => {
    expect(read(notes('author: Person!', back)).declarations.digest).toBe(
      read(notes('author: Person!')).declarations.digest,
    );
  });
});

test('two fields without `of` are two associations', () => {
  expect(namesIn(notes('author: Person', 'notes: [Note!]! @association'))).toContain(
    'Person.notes ⇄ Person.notes.inverse',
  );
});

test('paths, results and inputs of functions are no associations', () => {
  const text = `${notes('same: [Note!]! @through(paths: ["self"])')} type Result { note: Note }`;
  expect(namesIn(text).filter((each) => /Note|Result/.test(each))).toEqual([]);
});

test('`onDelete` and `properties` need no names, also in an interface', () => {
  const { associations } = read(`type Credit { share: Int @index }
    interface Work { author: Person! @association(onDelete: CASCADE) editors: [Person!]! }
    type Song implements Work @entity type Poem implements Work @entity
    type Person @entity { edited: [Work!]! @association(of: "editors", properties: "Credit") }`).declarations;
  expect(associations.get('Work.author')).toMatchObject({ fromType: 'Poem|Song', required: true, onDelete: 'CASCADE' });
  expect(associations.get('Work.editors')?.properties?.type).toBe('Credit');
});

test.each([
  [
    notes('author: Person', back.replace('author', 'writer')),
    'schema:2: Person.notes is the other end of writer, but Note has no such association: author would lead back to Person',
  ],
  [
    notes('', back.replace('author', 'text')),
    'schema:2: Person.notes is the other end of text, but Note has no such association',
  ],
  [
    notes('author: Note', back),
    'schema:2: Person.notes cannot be the other end of Note.author, which leads to Note and not to Person',
  ],
  [
    notes('author: Person', `${back} ${back.replace('notes', 'memos')}`),
    'schema:2: Person.memos cannot be the other end of Note.author, since Person.notes is that',
  ],
  [notes('author: Person @association(type: "by")', back), 'schema:2: Note.author (schema:1) has no inverse'],
  [
    notes(
      'author: Person @association(type: "by", inverse: "wrote")',
      `${back} memos: [Note!]! @association(type: "wrote", inverse: "by")`,
    ),
    'schema:2: Person.notes cannot be the other end of Note.author, since Person.memos is that',
  ],
  [
    notes('', 'pals: [Person!]! @association(of: "pals") fans: [Person!]! @association(of: "pals")'),
    'schema:2: Person.pals is its own other end',
  ],
  [
    notes('author: Person', back.replace('of:', 'type: "wrote", of:')),
    'schema:2: notes has of, and gets its names from that field',
  ],
  [notes('author: Person @association(inverse: "notes")'), 'schema:1: author has an inverse and no type'],
  [
    notes('author: Person', back.replace('"author"', 'author')),
    'schema:2: of in @association must be the name of a field',
  ],
  [
    notes('author: Person', 'likes: [Note!]! @association(type: "Note.author")'),
    'schema:1: Note.author needs the name Note.author, which Person.likes states',
  ],
  [notes('author: Person @was(name: "author")'), 'schema:1: Note.author has this name now'],
  [notes('author: Person @was(name: "a b")'), 'schema:1: Note.author cannot have been "Note.a b"'],
  [notes('author: Person writer: Person @was(name: "author")'), 'schema:1: Note.writer cannot have been Note.author'],
  [notes('author: String @association(of: "notes")'), 'schema:1: author leads to String, which is not an @entity type'],
  [content(reports, ''), 'schema:3: Report.content leads to Content, so its other end must be a field of Clip too'],
  [
    works('songs: [Song!]! @association(of: "author")'),
    'schema:4: Person.songs leads to Song, but Work.author is a field of Poem and Song',
  ],
  [
    `${content('by: Fan', 'by: Fan')} type Fan @entity { all: [Content!]! @association(of: "by") }`,
    'schema:4: Fan.all cannot be the other end of Photo.by and Clip.by, which are separate associations',
  ],
  [
    'interface A { next: C } interface B { next: C } type C implements A & B @entity',
    'schema:1: A and B each declare next',
  ],
  [
    'type Person @entity(key: "name") @subject @deny(read: ["blockedBy"]) { name: String! blocked: [Person!]! }',
    'has no association blockedBy. To go backwards, declare a field with @association(of: "blocked") for Person.blocked',
  ],
])('%s is refused', (text, message) => {
  expect(() => read(text)).toThrow(message);
});

test('if both ends have `of`, each gets one error', () => {
  expect(() => read(notes('author: Person @association(of: "notes")', back))).toThrow(
    /^schema:1: Note.author and Person.notes \(schema:2\) both have of: .*\nschema:2: .* both have of: .*$/,
  );
});

test('`@was` at a field with `of` changes no stored name, and says so', () => {
  const text = notes('author: Person', `${back} @was(name: "memos")`);
  expect(namesIn(text)).toEqual(namesIn(notes('author: Person', back)));
  expect(read(text).warnings).toEqual([expect.stringMatching(/^schema:2: @was has no effect/)]);
});

test('a list that may lack its `of` is refused, unless a directive shows that it is meant', () => {
  const warningsOf = (ofNote: string, ofPerson: string) => read(notes(ofNote, ofPerson)).warnings;
  expect(() => warningsOf('author: Person!', 'notes: [Note!]!')).toThrow(
    /^schema:2: Person.notes is a list of its own, .* Note.author: .*\(of: "author"\); to keep/,
  );
  expect(warningsOf('author: Person!', 'notes: [Note!]! @association')).toEqual([]);
  expect(warningsOf('author: Person!', `${back} saved: [Note!]!`)).toEqual([]);
  expect(warningsOf('fans: [Person!]!', 'saved: [Note!]!')).toEqual([]);
  const mixed = `${notes('author: Person!', 'topics: [Topic!]!')} union Topic = Note | Person`;
  expect(read(mixed).warnings).toEqual([]);
  expect(() => warningsOf('', 'blocked: [Person!]! @access(add: []) blockedBy: [Person!]!')).toThrow(
    'Person.blockedBy is a list of its own, which does not change with Person.blocked',
  );
});

test('a one-to-one association of a built-in type is read from both ends, and named by its fields', async () => {
  const gateway = new TestGateway(
    schemaWith(`type Desk @entity { label: String user: User @association(of: "desk") }
      extend type User { desk: Desk }`),
  );
  const created = await gateway.data(`mutation { batch(input: { operations: [
    { createUser: { handle: "ada", name: "Ada" } }, { createDesk: { label: "A", user: "#0" } }, { createDesk: {} }] }) { ids } }`);
  const [ada, , spare] = [0, 1, 2].map((nth) => textAt(created, 'batch', 'ids', nth));
  expect(await gateway.data('{ user(handle: "ada") { desk { label user { name } } } }')).toEqual({
    user: { desk: { label: 'A', user: { name: 'Ada' } } },
  });
  const { errors } = await gateway.execute(
    `mutation { addAssociation(input: { from: "${spare}", type: "Desk.user", to: "${ada}" }) { __typename } }`,
  );
  expect(errors?.[0]?.message).toContain('already has its desk');
});

test('a rule for reading holds at an other end that is declared for a path', async () => {
  const gateway = new TestGateway(
    schemaWith(`extend type User @subject @access(read: ["everybody"]) { shuns: [User!]! @access(read: ["self"]) shunnedBy: [User!]! @association(of: "shuns") }
      type Note @entity @access(read: ["everybody"]) @deny(read: ["author.shunnedBy"]) { author: User! }`),
  );
  await gateway.data(`mutation { batch(input: { operations: [{ createUser: { handle: "ada", name: "Ada" } },
    { createUser: { handle: "bob", name: "Bob", shuns: ["#0"] } }, { createNote: { author: "#0" } }] }) { ids } }`);
  const query = '{ notes { totalCount } user(handle: "ada") { shunnedBy { totalCount } } }';
  gateway.subject = 'ada';
  expect(await gateway.data(query)).toEqual({ notes: { totalCount: 1 }, user: { shunnedBy: { totalCount: 0 } } });
  gateway.subject = 'bob';
  expect(await gateway.data(query)).toEqual({ notes: { totalCount: 0 }, user: { shunnedBy: { totalCount: 1 } } });
});
