import { expect, test } from 'vitest';
import { deletionUnderWay } from '#server/graph/deletion/under-way.ts';
import type { Declarations } from '#server/graph/declarations.ts';
import { files as fileModule } from './module.ts';
import {
  keyOfPicture,
  payerType,
  filePath,
  pictureBytesMax,
  pictureMediaType,
  fileEntityType,
} from './stored-files.ts';
import { socialDeclarations } from '#server/graph/testing/social-declarations.ts';
import { change, join, remove, SocialGraph } from '#server/graph/testing/social-graph.ts';

const reference = fileModule.scalars?.['Picture'];
const properties = {
  kind: 'Picture',
  ...(reference && { reference }),
  required: false,
  defaultValue: undefined,
} as const;
const user = socialDeclarations.entities.get('User');
const withPictures: Declarations = {
  ...socialDeclarations,
  modules: [fileModule],
  entities: new Map([
    ...socialDeclarations.entities,
    ...(user === undefined
      ? []
      : [
          [
            'User',
            {
              ...user,
              properties: new Map([
                ...user.properties,
                ['face', { ...properties, name: 'face', list: false }],
                ['album', { ...properties, name: 'album', list: true, constraint: { maxItems: 2 } }],
                ['icon', { ...properties, name: 'icon', list: false, constraint: { maxBytes: pictureBytesMax } }],
                ['cover', { ...properties, name: 'cover', list: false, constraint: { maxBytes: 400_000 } }],
              ]),
            },
          ] as const,
        ]),
  ]),
};

/** A file that begins like a GIF. */
function picture(name: string) {
  const bytes = Buffer.from(`GIF89a${name}`);
  const key = keyOfPicture(bytes);
  return {
    key,
    address: filePath(key),
    sent: { kind: 'module', name: 'add-picture', input: { data: bytes.toString('base64') } } as const,
  };
}

class Pictures extends SocialGraph {
  constructor() {
    super(withPictures);
  }

  has({ key }: { readonly key: string }): boolean {
    const id = this.replayed.unique(fileEntityType, key);
    expect(id === null ? null : this.replayed.entity(id)?.type).toBe(id === null ? null : fileEntityType);
    return id !== null;
  }

  /** A day later: the leader ends the leases that began until now. */
  expire(...pictures: readonly { readonly key: string }[]): void {
    this.run({
      kind: 'module',
      name: 'expire-pictures',
      input: { hashes: pictures.map(({ key }) => key), before: this.index * 1000 + 1 },
    });
  }

  /** Nothing is left of any picture. */
  expectNone(): void {
    const rest = [...this.replayed.entities.values()].filter(({ type }) => type === fileEntityType);
    const edges = [...this.replayed.associations.values()].filter(({ type }) => type.startsWith('__'));
    expect([rest, edges, [...this.replayed.keys.keys()].filter((key) => key.startsWith('__'))]).toEqual([[], [], []]);
    expect([...this.replayed.counts].filter(([place, count]) => place.includes('__') && count > 0)).toEqual([]);
  }
}

test('a picture stays as long as an entity refers to it, and for a lease after that', () => {
  const graph = new Pictures();
  const face = picture('face');
  graph.run(face.sent);
  const ann = graph.user('ann', { face: face.address });
  const bob = graph.user('bob', { album: [face.address, face.address] });
  graph.expire(face);
  expect(graph.has(face)).toBe(true);
  graph.run(change(ann, { face: null }));
  graph.expire(face);
  expect(graph.has(face)).toBe(true);
  const before = graph.index * 1000 + 1;
  graph.run(remove(bob));
  graph.run({ kind: 'module', name: 'expire-pictures', input: { hashes: [face.key], before } });
  expect(graph.has(face), 'the deletion may still be undone').toBe(true);
  graph.expire(face);
  graph.expectNone();
});

test('a picture that nothing refers to stays until its lease ends', () => {
  const graph = new Pictures();
  const face = picture('face');
  graph.run(face.sent);
  const ann = graph.user('ann', { face: face.address });
  graph.run(change(ann, { face: null }));
  expect(graph.has(face)).toBe(true);
  graph.expire(face, picture('never sent'));
  graph.expectNone();
});

test('a picture that is sent again is stored once, and gets a new lease', () => {
  const graph = new Pictures();
  const face = picture('face');
  graph.run(face.sent);
  const before = graph.index * 1000 + 1;
  const { effects } = graph.run(face.sent);
  expect(effects.map(({ kind }) => kind)).toEqual(['association-put']);
  graph.run({ kind: 'module', name: 'expire-pictures', input: { hashes: [face.key], before } });
  expect(graph.has(face)).toBe(true);
});

test('an entity cannot refer to a picture that is not there, unless the schema does not declare it as one', () => {
  const graph = new Pictures();
  const { address } = picture('gone');
  const create = (given: object) =>
    ({ kind: 'create-entity', type: 'User', properties: { handle: 'ann', name: 'Ann', ...given } }) as const;
  expect(graph.codeOf(create({ face: address }))).toBe('NOT_FOUND');
  expect(graph.codeOf(create({ album: [address] }))).toBe('NOT_FOUND');
  expect(graph.codeOf(create({ note: address }))).toBeNull();
  expect(() => graph.run(create({ face: 'https://example.org/a.png' }))).toThrow('must be Picture');
  expect(() => graph.run(create({ album: [address, address, address] }))).toThrow('at most 2 values, not 3');
});

test('a property of any kind keeps a picture, since the schema may change', () => {
  const graph = new Pictures();
  const [one, two] = [picture('one'), picture('two')];
  graph.run(one.sent);
  graph.run(two.sent);
  const post = graph.status('hi');
  graph.run(change(post, { extra: { shown: [one.address] }, other: two.address }));
  graph.expire(one, two);
  expect([one, two].map((each) => graph.has(each))).toEqual([true, true]);
  graph.run(remove(post));
  graph.expire(one, two);
  graph.expectNone();
});

test('one command may move a picture from one entity to another', () => {
  const graph = new Pictures();
  const face = picture('face');
  graph.run(face.sent);
  const [ann, bob] = [graph.user('ann', { face: face.address }), graph.user('bob')];
  graph.expire(face);
  graph.run(change(ann, { face: null }), change(bob, { face: face.address }));
  expect(graph.has(face)).toBe(true);
});

test('a large deletion removes the pictures too, and a refused command changes nothing', () => {
  const graph = new Pictures();
  const face = picture('face');
  graph.run(face.sent);
  const ann = graph.user('ann', { face: face.address });
  graph.expire(face);
  expect(graph.codeOf(change(ann, { face: null }), join(ann, 'friend', 4095 as never))).toBe('NOT_FOUND');
  for (let place = 0; place < 201; place++) graph.run(join(ann, 'likes', graph.status('hi')));
  expect(graph.run(remove(ann)).outcome.kind).toBe('pending');
  expect(graph.has(face)).toBe(true);
  while (!graph.deletionStep(ann).finished);
  // The leader does this after the last deletion.
  graph.replayed.apply([{ ...deletionUnderWay, kind: 'key-removed' }]);
  graph.expire(face);
  graph.expectNone();
});

test.each([
  ['image/jpeg', [0xff, 0xd8, 0xff, 0xe0]],
  ['image/png', [0x89, ...Buffer.from('PNG\r\n\x1A\n')]],
  ['image/webp', [...Buffer.from('RIFF1234WEBPVP8 ')]],
  ['image/avif', [0, 0, 0, 0x20, ...Buffer.from('ftypavif')]],
  [null, [...Buffer.from('<svg xmlns="http://www.w3.org/2000/svg"/>')]],
  [null, [...Buffer.from(' GIF89a')]],
  [null, []],
])('recognises %s by its first bytes', (type, bytes) => {
  expect(pictureMediaType(Uint8Array.from(bytes))).toBe(type);
});

test('refuses what is no picture, and what is too large', () => {
  const graph = new Pictures();
  const sent = (text: string) => () =>
    void graph.run({ kind: 'module', name: 'add-picture', input: { data: Buffer.from(text).toString('base64') } });
  expect(sent('<svg/>')).toThrow('no picture');
  expect(sent('GIF89a'.padEnd(pictureBytesMax + 1))).toThrow('at most 300000');
  expect(sent('GIF89a'.padEnd(pictureBytesMax))).not.toThrow();
});

test('a large picture is of use only once its bytes are durable, and gets another object after its removal', () => {
  const graph = new Pictures();
  const { key, address } = picture('large');
  const begin = () => {
    graph.run({ kind: 'module', name: 'begin-picture', input: { key } });
    return graph.replayed.unique(fileEntityType, key);
  };
  const finish = (id: number | null) =>
    graph.codeOf({
      kind: 'module',
      name: 'finish-picture',
      input: { key, id, type: 'image/gif', width: 1, height: 1 },
    });
  const [ann, first] = [graph.user('ann'), begin()];
  expect(graph.codeOf(change(ann, { face: address }))).toBe('NOT_FOUND');
  graph.expire({ key });
  const second = begin();
  const tombstones = [...graph.replayed.associations.values()].filter(({ type }) => type === '__PictureTombstone');
  expect(tombstones.map(({ properties: { name } }) => name)).toEqual([`${first}-${key}`]);
  expect([finish(first), finish(second)]).toEqual(['NOT_FOUND', null]);
  expect(begin()).toBe(second);
  expect(graph.codeOf(change(ann, { face: address }))).toBeNull();
  graph.run(remove(ann));
  graph.expire({ key });
  graph.run({ kind: 'module', name: 'forget-pictures', input: { ids: [first, second, second] } });
  graph.expectNone();
});

test('a large picture of 0.7.0 has no size, so only a limit that no large one meets refuses it', () => {
  const graph = new Pictures();
  const { key, address } = picture('large');
  const send = (more: { size?: number }) => {
    graph.run({ kind: 'module', name: 'begin-picture', input: { key } });
    const input = { key, id: graph.replayed.unique(fileEntityType, key), type: 'image/gif', width: 1, height: 1 };
    graph.run({ kind: 'module', name: 'finish-picture', input: { ...input, ...more } });
  };
  const [ann, bob] = [graph.user('ann'), graph.user('bob')];
  send({});
  expect(graph.codeOf(change(ann, { icon: address }))).toBe('TOO_LARGE');
  expect(graph.codeOf(change(ann, { cover: address }))).toBeNull();
  send({ size: 400_001 });
  expect(graph.codeOf(change(bob, { cover: address }))).toBe('TOO_LARGE');
  // A property keeps the picture that it has.
  expect(graph.codeOf(change(ann, { cover: address, face: address }))).toBeNull();
});

test('a picture counts for its latest sender while nothing uses it, and leaves no total behind', () => {
  const graph = new Pictures();
  const [face, other] = [picture('face'), picture('other')];
  const send = ({ sent }: typeof face, payer: string) =>
    graph.run({ ...sent, input: { ...sent.input, charge: { payer, bytes: 10 } } });
  const totals = () =>
    ['ada', 'bob'].map((payer) => {
      const id = graph.replayed.unique(payerType, payer);
      return id === null ? null : graph.replayed.entity(id)?.properties['bytes'];
    });
  for (const each of [face, face, other]) send(each, 'ada');
  expect(totals()).toEqual([20, null]);
  const ann = graph.user('ann');
  graph.run(change(ann, { face: face.address }));
  expect(totals()).toEqual([10, null]);
  graph.run(remove(ann));
  send(other, 'bob');
  expect(totals()).toEqual([10, 10]);
  graph.run({ kind: 'module', name: 'take-down-file', input: { address: face.address } });
  graph.run({ kind: 'module', name: 'discard-file', input: { address: other.address } });
  expect(totals()).toEqual([0, null]);
  graph.expire(face);
  expect(totals()).toEqual([null, null]);
});
