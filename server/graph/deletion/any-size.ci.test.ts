// Goal: nobody can tell whether a deletion takes one commit or many. Method: play a random history twice. In one run,
// every deletion is large, and its steps come between later commands. Outcomes, what is left and the jobs must agree.
import * as fc from 'fast-check';
import { expect, onTestFinished, test, vi } from 'vitest';
import { isFullLength, scaled } from '#consensus/collections/testing/scale.ts';
import { associationsFrom, type AssociationDeclaration, type Declarations } from '../declarations.ts';
import type { Entity } from '../entity.ts';
import type { AppFunctions } from '../evaluation/app-functions.ts';
import type { Operation } from '../evaluation/command.ts';
import { evaluate, triggerDeletionStep } from '../evaluation/evaluate.ts';
import { GraphDraft } from '../evaluation/graph-draft.ts';
import { KeysMissing, type GraphView } from '../evaluation/graph-view.ts';
import { idsPerEntryMax, type EntityId, type LogIndex } from '../identifiers.ts';
import { PartialView } from '../testing/partial-view.ts';
import { ReplayedGraph } from '../testing/replayed-graph.ts';
import { change, cut, join, remove } from '../testing/social-graph.ts';
import { backlogStep } from './backlog-step.ts';
import { CheckProgress } from './check-progress.ts';
import { backlogsOf, type Backlog } from './deferred-triggers.ts';
import { KeptItems } from './kept-items.ts';
import { deletionStep, takesFromTriggers, type Descent } from './large-deletion.ts';
import { RemainingGraph } from './remaining-graph.ts';
import { allChanges } from '../evaluation/wanted-changes.ts';

const ends = { fromType: 'Post', toType: 'Post', single: false };
const both = (type: string, inverse: string, own: Partial<AssociationDeclaration>) => [
  { ...ends, type, inverse, ...own },
  { ...ends, type: inverse, inverse: type },
];
const associations: readonly AssociationDeclaration[] = [
  ...both('replyto', 'replies', { single: true, onDelete: 'CASCADE' }),
  ...both('copyof', 'copies', { single: true, onDelete: 'CASCADE' }),
  ...both('needs', 'neededby', { single: true, onDelete: 'RESTRICT' }),
  ...both('quotes', 'quotedby', {}),
  { ...ends, type: 'twin', inverse: 'twin', single: true },
  { ...ends, type: 'links', inverse: null },
];
const declarations: Declarations = {
  entities: new Map([
    ['Post', { type: 'Post', key: 'name', properties: new Map() }],
    ['Job', { type: 'Job', key: null, properties: new Map() }],
  ]),
  associations: new Map(associations.map((each) => [each.type, each])),
  digest: 'posts',
};

function described(graph: RemainingGraph, { id, properties }: Entity): string {
  const lists = associationsFrom(declarations, 'Post').map(
    ({ type }) =>
      `${graph.count(id, type)} ${type} ${graph
        .list(id, type, 99)
        .edges.map(({ to }) => to)
        .join()}`,
  );
  return [id, JSON.stringify(properties), ...lists].join('; ');
}

/** The trigger asks for a job with all that it sees. */
const functions: AppFunctions = {
  loading: null,
  has: () => false,
  call: () => [],
  triggerOf: (type) => (type === 'Post' ? allChanges : undefined),
  runTriggers: (changes, context) => {
    for (const { before, now } of changes) {
      const input = `${before && described(context.before, before)} -> ${now && described(context.now, now)}`;
      context.addJobs([{ kind: 'create-entity', type: 'Job', properties: { input } }]);
    }
    return undefined;
  },
};

class Run {
  readonly graph = new ReplayedGraph();
  readonly descents = new Map<EntityId, Descent>();
  defersTriggers = false;
  #commands = 0;
  #steps = 0;

  get marked(): readonly EntityId[] {
    return [...this.graph.entities.values()].flatMap(({ id, deletingKey }) => (deletingKey === null ? [] : id));
  }

  get jobs(): readonly string[] {
    const inputs = [...this.graph.entities.values()].map(({ properties }) => properties['input']);
    return inputs.filter((input) => typeof input === 'string').sort();
  }

  get posts(): ReadonlyMap<EntityId, string> {
    const draft = new GraphDraft({ ...entryAt(0), view: this.graph, isDeleting: true });
    const graph = new RemainingGraph({ draft, progress: new CheckProgress() });
    const posts = [...this.graph.entities.values()].filter(({ id, type }) => type === 'Post' && graph.entity(id));
    return new Map(posts.map((post) => [post.id, described(graph, post)]));
  }

  send(operations: readonly Operation[]) {
    const index = ++this.#commands;
    const progress = new CheckProgress();
    progress.defersTriggers = this.defersTriggers;
    progress.leader = {
      appliedIndex: 0 as LogIndex,
      isDeleting: this.marked.length > 0,
      deletionsBegun: 0,
      changesAfter: () => [],
      isTimeUp: () => false,
    };
    const options = { ...entryAt(index), view: this.graph, key: `key ${index}`, functions, progress };
    const { effects, outcome } = evaluate({ ...options, command: { operations } });
    this.graph.apply(effects);
    if (outcome.kind === 'pending') return [{ id: null, changed: true, type: null }];
    return outcome.kind === 'done' ? outcome.results : outcome.code;
  }

  /** Steps have indexes of their own, so that posts get the same ids in both runs. */
  step(pick: number): void {
    const id = this.marked[pick % this.marked.length];
    if (id === undefined) return;
    expect(++this.#steps).toBeLessThan(2_000);
    const before = new GraphDraft({ ...entryAt(0), view: this.graph });
    const backlogs = backlogsOf(before);
    const backlog = backlogs.find(({ roots }) => roots.some((root) => root.id === id));
    if (backlog !== undefined) return this.#runTriggers(backlog);
    const { descent, effects } = byLearning(this.graph, (view) => {
      const entry = { ...entryAt(1_000 + this.#steps), view };
      const onFailure = ({ message }: Error) => expect.fail(message);
      const runTriggers = (draft: GraphDraft) =>
        triggerDeletionStep(draft, { ...entry, functions, actor: undefined, onFailure });
      return deletionStep({ ...entry, id, descent: this.descents.get(id), effectsMax: 16 + (pick % 40), runTriggers });
    });
    if (takesFromTriggers(before, effects, new Set(backlogs.flatMap(({ roots }) => roots.map((root) => root.id)))))
      return;
    this.descents.set(id, descent);
    this.graph.apply(effects);
  }

  /** Each step is that of a new leader, which knows nothing but the graph. */
  #runTriggers(backlog: Backlog): void {
    const effects = byLearning(this.graph, (view) => {
      const draft = new GraphDraft({ ...entryAt(1_000 + this.#steps), view, isDeleting: true });
      expect(backlogStep({ backlog, draft, functions, others: [], progress: new CheckProgress() })).toBeNull();
      return draft.takeEffects();
    });
    this.graph.apply(effects);
  }

  finish(): void {
    for (let pick = 0; this.marked.length > 0; pick++) this.step(pick);
  }
}

function entryAt(index: number) {
  let id = index * idsPerEntryMax;
  return { declarations, index: index as LogIndex, now: index, nextId: () => id++ as EntityId };
}

function byLearning<Result>(graph: GraphView, read: (view: GraphView) => Result): Result {
  for (const view = new PartialView(graph); ;)
    try {
      return read(view);
    } catch (error) {
      if (!(error instanceof KeysMissing)) throw error;
      view.learn(error.keys);
    }
}

/** While this getter is true, every deletion of an entity with an edge is large. */
function spyOnThreshold() {
  const spy = vi.spyOn(GraphDraft.prototype, 'isHalfFull', 'get');
  onTestFinished(() => spy.mockRestore());
  return spy;
}

const post = (name: number) => ({ kind: 'create-entity', type: 'Post', properties: { name: `p${name}` } }) as const;
const set = (from: EntityId, type: string, to: EntityId | null) =>
  ({ kind: 'set-association', from, type, to, properties: {} }) as const;

type Act = (one: EntityId, other: EntityId, name: number) => readonly Operation[];
const links: readonly Act[] = [
  (one, _, name) => [post(name), join({ created: 0 }, 'replyto', one)],
  (one, other) => [set(one, 'replyto', other)],
  (one, other) => [join(one, 'copyof', other)],
  (one, other) => [join(one, 'quotes', other)],
  (one, other, name) => [join(one, name % 4 === 0 ? 'needs' : 'links', other)],
  (one, other) => [join(one, 'twin', other)],
];
const others: readonly Act[] = [
  (one) => [remove(one)],
  (one, other) => [remove(one), remove(other)],
  (one, other, text) => [change(other, { text }), remove(one)],
  (one, other) => [set(other, 'replyto', one), remove(one)],
  (one, other) => [cut(one, 'quotes', other), cut(one, 'replies', other)],
  (one) => [set(one, 'twin', null)],
  (one, _, name) => [change(one, post(name).properties)],
  (_one, _other, name) => [{ ...post(name), kind: 'put-entity' }],
];
const sketches = (acts: readonly Act[], length: number) =>
  fc.array(fc.noBias(fc.tuple(fc.constantFrom(...acts), fc.nat(999), fc.nat(999), fc.nat(29))), {
    minLength: length,
    maxLength: length,
  });

/** A deferred trigger sees the graph of a later time. So only the deleted posts that the triggers have got must agree. */
const deletedIn = ({ jobs }: Run) => jobs.filter((job) => job.endsWith('-> null')).map((job) => job.split(';')[0]);

test.each(['large', 'deferred'])(
  'a history has the same outcomes, graphs and jobs with small and %s deletions',
  async (mode) => {
    const isLarge = spyOnThreshold();
    let overlaps = 0;
    const property = fc.property(sketches(links, 45), sketches([...links, ...others], 25), (first, then) => {
      const [small, large] = [new Run(), new Run()];
      for (const run of [small, large]) run.send(Array.from({ length: 14 }, (_, name) => post(name)));
      for (const [act, one, other, name] of [...first, ...then]) {
        // These include the doomed posts.
        const ids = [...large.graph.entities.values()].flatMap(({ id, type }) => (type === 'Post' ? id : []));
        const [from, to] = [ids[one % ids.length], ids[other % ids.length]];
        if (from === undefined || to === undefined) break;
        isLarge.mockClear().mockReturnValue(false);
        const expected = small.send(act(from, to, name));
        small.finish();
        isLarge.mockReturnValue(other % 4 > 0);
        large.defersTriggers = mode === 'deferred' && other % 4 > 1;
        expect(large.send(act(from, to, name))).toEqual(expected);
        if (large.marked.length === 0) continue;
        if (large.marked.length > 1) overlaps += 1;
        // A new leader does not know where the deletions were.
        if (name === 0) large.descents.clear();
        if (name % 3 > 0) large.step(one);
        expect(large.posts).toEqual(small.posts);
      }
      large.finish();
      expect(deletedIn(large)).toEqual(deletedIn(small));
      if (mode === 'large') expect(large.jobs).toEqual(small.jobs);
      const [rows, expected] = [large, small].map(({ graph, jobs, posts }) => {
        const keys = new Map(graph.keys.entries().filter(([key]) => !key.endsWith('under way')));
        return [posts, keys, graph.entities.size - jobs.length, graph.associations.size];
      });
      expect(rows).toEqual(expected);
    });
    await fc.assert(property, { numRuns: scaled(200), endOnFailure: true });
    if (isFullLength) expect(overlaps).toBeGreaterThan(100);
  },
);

test('if the jobs are too many to keep, the steps show each deleted entity to its trigger once, with its parent and children', () => {
  const isLarge = spyOnThreshold();
  const texts = vi.spyOn(KeptItems.prototype, 'texts').mockReturnValue(null);
  onTestFinished(() => texts.mockRestore());
  const [small, large] = [false, true].map((takesSteps) => {
    const run = new Run();
    const replies = Array.from({ length: 20 }, (_, nth) =>
      join({ created: nth + 1 }, 'replyto', { created: Math.floor(nth / 4) }),
    );
    run.send([...Array.from({ length: 21 }, (_, name) => post(name)), ...replies]);
    isLarge.mockReturnValue(takesSteps);
    run.send([remove(idsPerEntryMax as EntityId)]);
    expect([...run.graph.keys.keys()].join()).not.toContain('Jobs');
    run.finish();
    return run.jobs;
  });
  expect(large).toEqual(small);
});
