// Goal: a walk that pauses while other commands are committed ends with what the graph has then. Method: random changes
// between its turns, and a naive search at the end.
import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { isFullLength, scaled } from '#consensus/collections/testing/scale.ts';
import type { AssociationDeclaration, Declarations } from '../declarations.ts';
import type { Operation } from '../evaluation/command.ts';
import { GraphDraft } from '../evaluation/graph-draft.ts';
import { KeysMissing } from '../evaluation/graph-view.ts';
import type { EntityId } from '../identifiers.ts';
import type { Effect } from '../payload/log-payload.ts';
import { change, cut, join, remove, SocialGraph } from '../testing/social-graph.ts';
import { CheckProgress } from './check-progress.ts';
import { walkOf } from './deletion-walk.ts';

const ends = { fromType: 'Post', toType: 'Post', single: false };
const associations: readonly AssociationDeclaration[] = [
  { ...ends, type: 'replyto', inverse: 'replies', single: true, onDelete: 'CASCADE' },
  { ...ends, type: 'replies', inverse: 'replyto' },
  { ...ends, type: 'quotes', inverse: 'quotedby' },
  { ...ends, type: 'quotedby', inverse: 'quotes' },
];
const declarations: Declarations = {
  entities: new Map([['Post', { type: 'Post', key: null, properties: new Map() }]]),
  associations: new Map(associations.map((each) => [each.type, each])),
  digest: 'posts',
};
const create: Operation = { kind: 'create-entity', type: 'Post', properties: {} };

const acts = {
  reply: (_: EntityId, to: EntityId) => [create, join({ created: 0 }, 'replyto', to)],
  move: (from: EntityId, to: EntityId): Operation[] => [
    { kind: 'set-association', from, type: 'replyto', to, properties: {} },
  ],
  quote: (from: EntityId, to: EntityId) => [join(from, 'quotes', to)],
  unquote: (from: EntityId, to: EntityId) => [cut(from, 'quotes', to)],
  edit: (id: EntityId, text: EntityId) => [change(id, { text })],
  remove: (id: EntityId) => [remove(id)],
};
const anyAct = fc.constantFrom(...Object.values(acts), acts.reply, acts.quote, acts.quote);
const sketches = fc.array(fc.tuple(anyAct, fc.nat(99), fc.nat(99)), { minLength: 60, maxLength: 60 });

test('a walk finds the associations of the final graph, and has visited their ends as they are in it', async () => {
  let found = 0;
  const property = fc.property(sketches, (left) => {
    const graph = new SocialGraph(declarations);
    const { replayed } = graph;
    const log: (readonly Effect[])[] = [graph.run(create, create, create).effects];
    const [root = 0 as EntityId] = replayed.entities.keys();
    const commit = (): void => {
      const [act, one = 0, other = 0] = left[log.length] ?? [];
      const ids = [...replayed.entities.keys()];
      const [from = root, to = root] = [ids[one % ids.length], ids[other % ids.length]];
      if (act) log.push(graph.run(...(from === root ? acts.reply(to, root) : act(from, to))).effects);
    };
    while (log.length < 30) commit();
    const progress = new CheckProgress();
    const visited = new Map<EntityId, unknown>();
    const stateOf = (id: EntityId) => [replayed.entity(id), replayed.count(id, 'quotedby')];
    for (;;) {
      let calls = 0;
      const changesAfter = (index: number) => log.slice(index).flat();
      progress.leader = {
        appliedIndex: graph.index,
        isDeleting: false,
        deletionsBegun: 0,
        changesAfter,
        isTimeUp: () => ++calls > 2,
      };
      const draft = new GraphDraft({ view: replayed, declarations, index: graph.index, now: 0 });
      const roots = [{ id: root, type: 'Post', isLarge: true }];
      const walk = walkOf(draft, progress, { name: '', roots, isWanted: ({ type }) => type === 'quotes' });
      try {
        walk.finish(draft, (id) => visited.set(id, stateOf(id)));
      } catch (error) {
        if (!(error instanceof KeysMissing)) throw error;
        commit();
        continue;
      }
      const doomed = new Set([root]);
      for (const id of doomed) for (const reply of draft.ends(id, 'replies')) doomed.add(reply);
      for (const id of replayed.entities.keys()) {
        const starts = doomed.intersection(new Set(draft.ends(id, 'quotedby')));
        expect(walk.startsOf(id)).toEqual(starts);
        if (starts.size > 0) expect(visited.get(id)).toEqual(stateOf(id));
        found += starts.size;
      }
      return;
    }
  });
  await fc.assert(property, { numRuns: scaled(1_500) });
  if (isFullLength) expect(found).toBeGreaterThan(20);
});
