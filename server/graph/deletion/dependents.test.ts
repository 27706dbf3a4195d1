/** Goal: a deletion treats what depends on the entity as declared. Method: photos with comments that need one, likes and frames. */
import * as fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import { isFullLength, scaled } from '#consensus/collections/testing/scale.ts';
import type { AssociationDeclaration, Declarations } from '../declarations.ts';
import type { EntityId } from '../identifiers.ts';
import { checkGraph } from '../testing/check-graph.ts';
import { cut, join, remove, SocialGraph } from '../testing/social-graph.ts';
import { PartialView } from '../testing/partial-view.ts';
import type { Operation } from '../evaluation/command.ts';
import { evaluate, type Evaluation } from '../evaluation/evaluate.ts';
import { KeysMissing } from '../evaluation/graph-view.ts';

function both(
  [type, from, to]: readonly [string, string, string],
  inverse: string,
  rules: Partial<AssociationDeclaration> = {},
): readonly (readonly [string, AssociationDeclaration])[] {
  return [
    [type, { type, inverse, fromType: from, toType: to, single: true, ...rules }],
    [inverse, { type: inverse, inverse: type, fromType: to, toType: from, single: false }],
  ];
}

const entity = (type: string) => [type, { type, key: null, properties: new Map() }] as const;
const declarations: Declarations = {
  entities: new Map(['Photo', 'Comment', 'Frame'].map(entity)),
  associations: new Map([
    ...both(['on', 'Comment', 'Photo'], 'has', { required: true, onDelete: 'CASCADE' }),
    ...both(['replyto', 'Comment', 'Comment'], 'replies', { onDelete: 'CASCADE' }),
    ...both(['frames', 'Frame', 'Photo'], 'framedby', { onDelete: 'RESTRICT' }),
    ...both(['cover', 'Photo', 'Photo'], 'covers'),
  ]),
  digest: 'photos',
};

const create = (type: string): Operation => ({ kind: 'create-entity', type, properties: {} });

function made(graph: SocialGraph, ...operations: readonly Operation[]): EntityId {
  const { outcome } = graph.run(...operations);
  const id = outcome.kind === 'done' ? outcome.results[0]?.id : null;
  if (typeof id !== 'number') throw new Error(JSON.stringify(outcome));
  return id;
}

const comment = (graph: SocialGraph, photo: EntityId, ...more: readonly Operation[]): EntityId =>
  made(graph, create('Comment'), join({ created: 0 }, 'on', photo), ...more);

describe('an association that is required', () => {
  test('must be there when the command ends, whichever end adds it', () => {
    const graph = new SocialGraph(declarations);
    const photo = made(graph, create('Photo'));
    expect(graph.codeOf(create('Comment'))).toBe('BAD_INPUT');
    expect(graph.codeOf(create('Comment'), join(photo, 'has', { created: 0 }))).toBeNull();
    expect(graph.codeOf({ ...create('Comment'), isIncomplete: true } as Operation)).toBeNull();
  });

  test('can be replaced and not taken away, from either end', () => {
    const graph = new SocialGraph(declarations);
    const [one, other] = [made(graph, create('Photo')), made(graph, create('Photo'))];
    const id = comment(graph, one);
    expect(graph.codeOf(cut(id, 'on', one))).toBe('CONFLICT');
    expect(graph.codeOf(cut(one, 'has', id))).toBe('CONFLICT');
    expect(graph.codeOf({ kind: 'set-association', from: id, type: 'on', to: other, properties: {} })).toBeNull();
    expect(graph.replayed.count(other, 'has')).toBe(1);
    expect(() => graph.codeOf({ kind: 'set-association', from: id, type: 'on', to: null, properties: {} })).toThrow(
      'which is required',
    );
  });
});

describe('the deletion of an entity', () => {
  test('deletes what depends on it in the same commit, and detaches the rest', () => {
    const graph = new SocialGraph(declarations);
    const [photo, covered] = [made(graph, create('Photo')), made(graph, create('Photo'))];
    graph.run(join(covered, 'cover', photo));
    const first = comment(graph, photo);
    comment(graph, photo, join({ created: 0 }, 'replyto', first));
    expect(graph.codeOf(remove(photo))).toBeNull();
    checkGraph(graph.replayed, declarations);
    expect([...graph.replayed.entities.keys()]).toEqual([covered]);
  });

  test('is refused while something holds it fast, unless that goes in the same commit', () => {
    const graph = new SocialGraph(declarations);
    const photo = made(graph, create('Photo'));
    const frame = made(graph, create('Frame'), join({ created: 0 }, 'frames', photo));
    const { outcome } = graph.run(remove(photo));
    expect(outcome).toMatchObject({
      code: 'CONFLICT',
      message: expect.stringContaining('1 Frame needs it, as Frame.frames'),
    });
    expect(graph.codeOf(remove(frame), remove(photo))).toBeNull();
    expect(graph.replayed.entities.size).toBe(0);
  });

  test('with very much that depends on it goes in bounded steps, and leaves nothing', () => {
    const graph = new SocialGraph(declarations);
    const photo = made(graph, create('Photo'));
    let last = comment(graph, photo);
    for (let n = 1; n < 300; n++)
      last = comment(graph, photo, ...(n % 3 === 0 ? [] : [join({ created: 0 }, 'replyto', last)]));
    expect(graph.codeOf(remove(photo), remove(last))).toBe('NOT_FOUND');
    expect(graph.run(remove(photo)).outcome).toEqual({ kind: 'pending' });
    expect(graph.codeOf(create('Comment'), join({ created: 0 }, 'on', photo))).toBe('NOT_FOUND');
    for (let steps = 0; graph.replayed.entities.size > 0; steps++) {
      expect(steps).toBeLessThan(400);
      const marked = [...graph.replayed.entities.values()].find(({ deletingKey }) => deletingKey !== null);
      if (marked === undefined) throw new Error('nothing is marked, and something is left');
      expect(graph.deletionStep(marked.id, 300).effects.length).toBeLessThanOrEqual(300);
      checkGraph(graph.replayed, declarations);
    }
  });

  test.each([
    ['a long chain of replies', scaled(10_000), () => true, 15],
    ['many comments with two replies each', scaled(3_000), (nth: number) => nth % 3 > 0, 40],
  ])('with %s takes few steps, of which the last removes it', (_, count, isReply, removedPerStep) => {
    const graph = new SocialGraph(declarations);
    const bare = { kind: 'create-entity', type: 'Comment', properties: {}, isIncomplete: true } as const;
    const root = made(graph, bare);
    for (let nth = 0, last = root; nth < count; nth++)
      last = made(graph, bare, join({ created: 0 }, 'replyto', isReply(nth) ? last : root));
    graph.run(remove(root));
    for (let steps = 0; !graph.deletionStep(root).finished; steps++) expect(steps).toBeLessThan(count / removedPerStep);
    expect(graph.replayed.entities.size).toBe(0);
  });

  test('leaves the entities whose type has left the association, also in several commits', () => {
    const [on, has] = both(['on', 'Comment|Frame', 'Photo'], 'has', { onDelete: 'CASCADE', boundTypes: 'Comment' });
    const associations = new Map([on, has].flatMap((each) => (each === undefined ? [] : [each])));
    const graph = new SocialGraph({ ...declarations, associations });
    const photo = made(graph, create('Photo'));
    const frames: EntityId[] = [];
    for (let nth = 0; nth < 250; nth += 1) {
      const ofPhoto = join({ created: 0 }, 'on', photo);
      const id = made(graph, create(nth % 2 === 0 ? 'Frame' : 'Comment'), ofPhoto);
      if (nth % 2 === 0) frames.push(id);
    }
    expect(graph.run(remove(photo)).outcome.kind).toBe('pending');
    while (graph.replayed.entity(photo) !== null) graph.deletionStep(photo);
    expect([...graph.replayed.entities.keys()]).toEqual(frames);
    expect([...graph.replayed.associations.keys()]).toEqual([]);
  });

  test('that needs several commits is refused just if something below forbids it', () => {
    const rules = new Map(declarations.associations);
    for (const [type, rule] of both(['pins', 'Frame', 'Comment'], 'pinned', { onDelete: 'RESTRICT' }))
      rules.set(type, rule);
    const graph = new SocialGraph({ ...declarations, associations: rules });
    const photo = made(graph, create('Photo'));
    for (let n = 0; n < 201; n++) comment(graph, photo);
    const frame = made(graph, create('Frame'), join({ created: 0 }, 'pins', comment(graph, photo)));
    expect(graph.codeOf(remove(photo))).toBe('CONFLICT');
    expect(graph.codeOf(remove(frame), remove(photo))).toBeNull();
  });
});

/** As the leader does: the view knows nothing at first, and learns what evaluation asks for. */
function removeByLearning(
  graph: SocialGraph,
  id: EntityId,
): { readonly evaluation: Evaluation; readonly rounds: number } {
  const view = new PartialView(graph.replayed);
  for (let rounds = 0; ; rounds++) {
    try {
      const command = { operations: [remove(id)] };
      const position = { key: 'key', now: 1, index: graph.index, nextId: () => 0 as EntityId };
      return { evaluation: evaluate({ view, command, declarations, ...position }), rounds };
    } catch (error) {
      if (!(error instanceof KeysMissing)) throw error;
      view.learn(error.keys);
    }
  }
}

test('a deletion removes exactly what depends on the entity, or nothing, in few rounds of loading', async () => {
  const pick = fc.nat(1000);
  const sketch = fc.record({
    kind: fc.constantFrom('Photo', 'Comment', 'Comment', 'Comment', 'Frame'),
    pick,
    other: pick,
  });
  let refused = 0;
  const property = fc.property(
    fc.array(sketch, { minLength: 3, maxLength: 25, size: 'max' }),
    pick,
    (sketches, victim) => {
      const graph = new SocialGraph(declarations);
      const photos = [made(graph, create('Photo'))];
      const comments: EntityId[] = [];
      /** By comment: the entities with which it is deleted (CASCADE). By frame: the photo that cannot be deleted before it (RESTRICT). */
      const cascades = new Map<EntityId, EntityId[]>();
      const frames = new Map<EntityId, EntityId>();
      const at = (ids: readonly EntityId[], position: number): EntityId =>
        ids[position % ids.length] ?? (0 as EntityId);
      for (const { kind, pick: first, other } of sketches) {
        const photo = at(photos, first);
        if (kind === 'Photo') photos.push(made(graph, create('Photo')));
        else if (kind === 'Frame')
          frames.set(made(graph, create('Frame'), join({ created: 0 }, 'frames', photo)), photo);
        else {
          const parents = comments.length > 0 && other % 2 === 0 ? [at(comments, other)] : [];
          const replies = parents.map((parent) => join({ created: 0 }, 'replyto', parent));
          const id = comment(graph, photo, ...replies);
          cascades.set(id, [photo, ...parents]);
          comments.push(id);
        }
      }
      const id = at([...photos, ...comments], victim);
      const gone = new Set([id]);
      for (const _ of comments)
        for (const [dependent, on] of cascades) if (on.some((each) => gone.has(each))) gone.add(dependent);
      const isHeld = [...frames.values()].some((photo) => gone.has(photo));
      const before = [...graph.replayed.entities.keys()];

      const { evaluation, rounds } = removeByLearning(graph, id);
      expect(rounds).toBeLessThanOrEqual(20);
      // A chain of replies may be too long to be followed in one commit. Replies cannot have frames, so nothing forbids the deletion and it
      // begins.
      if (evaluation.outcome.kind === 'pending') return;
      expect(evaluation.outcome.kind).toBe(isHeld ? 'refused' : 'done');
      if (isHeld) refused += 1;
      graph.replayed.apply(evaluation.effects);
      checkGraph(graph.replayed, declarations);
      expect([...graph.replayed.entities.keys()]).toEqual(isHeld ? before : before.filter((each) => !gone.has(each)));
    },
  );
  await fc.assert(property, { numRuns: scaled(300) });
  if (isFullLength) expect(refused).toBeGreaterThan(10);
});

test('what a command writes to the entities that its large deletion dooms is never stored', () => {
  const graph = new SocialGraph(declarations);
  const [photo, other] = [made(graph, create('Photo')), made(graph, create('Photo'))];
  const [first, moved] = [comment(graph, photo), comment(graph, other)];
  for (let nth = 0; nth < 200; nth++) comment(graph, photo);
  const added = made(
    graph,
    create('Comment'),
    join({ created: 0 }, 'on', photo),
    join(other, 'cover', photo),
    { kind: 'update-entity', id: first, properties: { text: 'changed' }, expectedType: null, ifVersion: null },
    { kind: 'set-association', from: moved, type: 'on', to: photo, properties: {} },
    remove(photo),
  );
  const { replayed } = graph;
  expect([replayed.entity(added), replayed.entity(first)?.properties]).toEqual([null, {}]);
  expect([replayed.count(photo, 'has'), replayed.count(other, 'has'), replayed.count(other, 'cover')]).toEqual([
    201, 0, 0,
  ]);
  for (const id of [photo, moved]) expect(replayed.entity(id)?.deletingKey).toEqual(expect.any(String));
});
