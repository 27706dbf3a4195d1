import { expect, test } from 'vitest';
import type { Declarations, EntityDeclaration, PropertyDeclaration } from '#server/graph/declarations.ts';
import { emptyStoredSchema } from '#server/graph/stored-schema.ts';
import { readNodeSchema } from '#server/node/node-schema.ts';
import { compareSchema } from './compare-schema.ts';
import type { StoredGraph } from './stored-graph.ts';
import type { StoredEntity } from '#server/import-export/transfer/graph-pages.ts';

function property(name: string, options: Partial<PropertyDeclaration> = {}): [string, PropertyDeclaration] {
  return [name, { name, kind: 'String', list: false, required: false, defaultValue: undefined, ...options }];
}

function schemaOf(photo: EntityDeclaration): Declarations {
  return { entities: new Map([['Photo', photo]]), associations: new Map(), digest: '' };
}

function graphOf(photos: readonly Readonly<Record<string, unknown>>[], key: string | null): StoredGraph {
  return {
    types: [{ type: 'Photo', count: photos.length, key }],
    associationTypes: [],
    recordedAssociations: [],
    record: emptyStoredSchema,
    values: { count: async () => 0, ids: async () => [], entities: async () => [], lists: async () => [] },
    defaultOf: () => undefined,
    entities: async () => ({ items: photos.map((properties, nth) => ({ id: `p${nth}`, properties })), next: null }),
    associations: async (positions) =>
      positions.map((of) => {
        const value = photos[Number(of.from.slice(1))]?.[of.type] ?? [];
        const edges = (Array.isArray(value) ? value : [value]) as StoredEntity['properties'][];
        return { of, items: edges.map((properties) => ({ properties, node: { id: 'end' } })), next: null };
      }),
  };
}

/** These declarations have no text, so an edit changes nothing. */
const compare = (declarations: Declarations, graph: StoredGraph) =>
  compareSchema({ declarations, readEdited: () => declarations }, graph);

const codesOf = async (schema: Declarations, graph: StoredGraph): Promise<readonly string[]> =>
  (await compare(schema, graph)).map(({ code, subject }) => `${code} ${subject}`);

test('data that the schema fits has no findings', async () => {
  const properties = new Map([property('url', { required: true }), property('state', { values: ['DRAFT'] })]);
  const graph = graphOf([{ url: 'a', state: 'DRAFT' }, { url: 'b' }], 'url');
  expect(await codesOf(schemaOf({ type: 'Photo', key: 'url', properties }), graph)).toEqual([]);
});

test('values that clients have written for a property that is computed now are named', async () => {
  const computed = { kind: 'count', key: '', type: 'Photo', association: 'likedby' } as const;
  const properties = new Map([property('likes', { kind: 'Int', required: true, defaultValue: 0, computed })]);
  const schema = schemaOf({ type: 'Photo', key: null, properties });
  expect(await codesOf(schema, graphOf([{ width: 3 }], null))).toEqual([]);
  expect(await codesOf(schema, graphOf([{ likes: 3 }, {}], null))).toEqual(['VALUES_HIDDEN Photo.likes']);
});

test('types that are stored and no longer declared are named', async () => {
  const graph = { ...graphOf([{ url: 'a' }], 'url'), associationTypes: ['owns'] };
  const nothing: Declarations = { entities: new Map(), associations: new Map(), digest: '' };
  expect(await codesOf(nothing, graph)).toEqual(['TYPES_HIDDEN Photo', 'TYPES_HIDDEN owns']);
});

test('a new key names the entities that would share it, however their accents are typed', async () => {
  const properties = new Map([property('title', { required: true })]);
  const schema = schemaOf({ type: 'Photo', key: 'title', properties });
  const graph = graphOf([{ title: 'caf\u00e9' }, { title: 'cafe\u0301' }, { title: 'tea' }], 'url');
  expect(await codesOf(schema, graph)).toEqual(['KEY_CHANGED Photo', 'KEY_CONFLICTS Photo.title']);
});

test('a property that becomes unique names the entities that share a value', async () => {
  const properties = new Map([property('url', { required: true }), property('slug')]);
  const schema = schemaOf({ type: 'Photo', key: 'url', unique: ['slug'], properties });
  const graph = graphOf([{ url: 'a', slug: 'x' }, { url: 'b', slug: 'x' }, { url: 'c' }, { url: 'd' }], 'url');
  expect(await codesOf(schema, graph)).toEqual(['KEY_CONFLICTS Photo.slug']);
});

test('a property that became required, and values that are not allowed any more, are counted', async () => {
  const properties = new Map([
    property('width', { kind: 'Int', required: true }),
    property('height', { kind: 'Int', required: true, defaultValue: 1 }),
    property('state', { values: ['PUBLIC'] }),
  ]);
  const graph = graphOf([{ state: 'DRAFT' }, { width: 'wide' }], null);
  const findings = await compare(schemaOf({ type: 'Photo', key: null, properties }), graph);
  expect(findings.map(({ code, subject, message }) => [code, subject, message.match(/\b\d+ stored/)?.[0]])).toEqual([
    ['VALUES_MISSING', 'Photo.width', '1 stored'],
    ['VALUES_REFUSED', 'Photo.state', '1 stored'],
    ['VALUES_REFUSED', 'Photo.width', '1 stored'],
  ]);
});

test('values that break a new constraint are counted', async () => {
  const properties = new Map([
    property('width', { kind: 'Int', constraint: { min: 1 } }),
    property('labels', { list: true, constraint: { maxLength: 3 } }),
  ]);
  const graph = graphOf([{ width: 0, labels: ['new', 'sharp'] }, { width: -1, labels: [] }, { width: 1 }], null);
  const findings = await compare(schemaOf({ type: 'Photo', key: null, properties }), graph);
  expect(findings.map(({ subject, message }) => `${subject}: ${message}`)).toEqual([
    'Photo.width: 2 stored with a value that the schema does not allow: Photo.width must be at least 1, not 0',
    'Photo.labels: 1 stored with a value that the schema does not allow: Photo.labels[1] must have at most 3 characters, not 5',
  ]);
});

test('entities that lack an association which became required are named', async () => {
  const owned = { type: 'ownedby', inverse: 'owns', fromType: 'Photo', toType: 'User', single: true, required: true };
  const schema = {
    ...schemaOf({ type: 'Photo', key: null, properties: new Map() }),
    associations: new Map([['ownedby', owned]]),
  };
  const [finding, ...others] = await compare(schema, graphOf([{}, { ownedby: 'ada' }, {}], null));
  expect(others).toEqual([]);
  expect(finding).toMatchObject({ code: 'ASSOCIATION_MISSING', subject: 'Photo', entities: ['p0', 'p2'] });
  expect(finding?.message).toContain('2 stored have none: p0, p2');
});

test('stored properties of associations are compared too, once for both ends', async () => {
  const role = property('rank', {
    required: true,
    renamed: 'role',
    values: ['HOST'],
    renamedValues: new Map([['HOST', 'LEAD']]),
  });
  const properties = { type: 'Showing', properties: new Map([role]) };
  const shows = { type: 'shows', inverse: 'shownin', fromType: 'Photo', toType: 'Photo', single: false, properties };
  const schema = {
    ...schemaOf({ type: 'Photo', key: null, properties: new Map() }),
    associations: new Map([
      ['shows', shows],
      ['shownin', { ...shows, type: 'shownin', inverse: 'shows' }],
    ]),
  };
  const graph = graphOf(
    [{ shownin: [{ rank: 'HOST' }, { role: 'LEAD' }, {}, { rank: 'GUEST' }] }, { shows: [{}] }, {}],
    null,
  );
  const findings = await compare(schema, graph);
  expect(findings.map(({ code, subject, message }) => [code, subject, message.match(/\b\d+ stored/)?.[0]])).toEqual([
    ['VALUES_MISSING', 'Showing.role', '1 stored'],
    ['VALUES_REFUSED', 'Showing.role', '1 stored'],
  ]);
});

test('a property that seems to have been renamed without @was is named, instead of a default for it', async () => {
  const schema = readNodeSchema({ social: false }, 'type Photo @entity { maker: String! size: Int }');
  const findings = await compareSchema(
    schema,
    graphOf(
      [
        { brand: 'a', size: 1 },
        { brand: 'b', old: 3 },
      ],
      null,
    ),
  );
  expect(findings).toEqual([
    expect.objectContaining({ code: 'WAS_MISSING', subject: 'Photo.maker' }),
    expect.objectContaining({ code: 'VALUES_MISSING', subject: 'Photo.maker' }),
  ]);
  expect(findings[0]?.advice).toContain('@was(name: "brand")');
  for (const stored of [[{ brand: 'a' }, { maker: 'b' }], [{ 'no name': 'a' }]])
    expect(await compareSchema(schema, graphOf(stored, null))).toMatchObject([{ code: 'VALUES_MISSING' }]);
});

test('a renaming says what it finds, and is refused where it would hide what is stored under the new name', async () => {
  const title = property('caption', { renamed: 'title' });
  const state = property('state', { values: ['DRAFT'], renamedValues: new Map([['DRAFT', 'NEW']]) });
  const schema = schemaOf({ type: 'Photo', renamed: 'Picture', key: null, properties: new Map([title, state]) });
  const all = ['Picture', 'Picture.title', 'Picture.state.NEW'];
  expect(await codesOf(schema, graphOf([{ caption: 'a', state: 'DRAFT' }], null))).toEqual(
    all.map((subject) => `RENAMED ${subject}`),
  );
  const mixed = await codesOf(schema, graphOf([{ caption: 'a', title: 'b' }, { state: 'NEW' }], null));
  expect(mixed).toEqual(all.map((subject) => `RENAMED ${subject}`));
  const byTitle = schemaOf({ type: 'Photo', key: 'caption', properties: new Map([title]) });
  expect(await codesOf(byTitle, graphOf([{ title: 'b' }], 'caption'))).toEqual(['RENAME_REFUSED Photo.title']);
  const graph = { ...graphOf([{}], null), types: [{ type: 'Picture', count: 1, key: null }] };
  expect(await codesOf(schema, graph)).toEqual(['RENAME_REFUSED Picture']);
});
