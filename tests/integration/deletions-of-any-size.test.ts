// Goal: answers, exports and jobs are the same whether a deletion takes one commit or many. Method: play a random history
// twice. The second time, every deletion is large, and the leader makes only a few of its steps between the mutations.
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import * as fc from 'fast-check';
import { expect, onTestFinished, test, vi } from 'vitest';
import { scaled } from '#consensus/collections/testing/scale.ts';
import { LargeDeletions } from '#server/cluster/leader/large-deletions.ts';
import { appWith, change, codeOf, countOnlyProcessorTime } from '#tests/functions/app-with-functions.ts';
import type { App } from '#tests/functions/app-with-functions.ts';
import { exportGraph } from '#server/import-export/transfer/export-graph.ts';
import { GraphDraft } from '#server/graph/evaluation/graph-draft.ts';
import { deletionStepEffectsMax } from '#server/graph/limits.ts';

const schema = `
type Post @entity(key: "name") {
  name: String!
  stars: Int @index
  parent: Post @association(type: "replyto", inverse: "replies", onDelete: CASCADE)
  replies: [Post!]! @association(type: "replies", inverse: "replyto")
  quoted: Post @association(type: "quotes", inverse: "quotedby")
}`;
const functions = `
const seen = (post) => post && [post.name, post.stars, post.parent?.name, post.quoted?.name, post.replies.count];
export const Post = (post, before, graph) =>
  graph.later(tell, JSON.stringify([seen(before), seen(post)]), { at: new Date('9000-01-01') });
export async function tell() {}`;
const query = `{
  posts(first: 50) { nodes { name stars parent { name } quoted { name } replies { nodes { name } } } }
  plain: posts(first: 3, where: { quoted: null }) { nodes { name } }
}`;

const postsCount = 12;
type Act = (id: string, other: string, nth: number) => string;
const deletion: Act = (id) => `deletePost(input: { id: "${id}" })`;
const acts: readonly Act[] = [
  deletion,
  (id, other) => `updatePost(input: { id: "${id}", quoted: "${other}" })`,
  (id, other) => `updatePost(input: { id: "${id}", parent: "${other}" })`,
  (id, _, nth) => `updatePost(input: { id: "${id}", name: "p${nth}" })`,
  (_id, _other, nth) => `updatePosts(input: { where: { quoted: null }, set: { stars: ${nth} } })`,
];
const anyPost = fc.noBias(fc.nat(postsCount - 1));
const anyHistory = fc.array(fc.tuple(fc.constantFrom(...acts), anyPost, anyPost), { minLength: 12, maxLength: 12 });
type History = readonly (readonly [Act, number, number])[];

const newControl = () => ({ stepsLeft: 0, isUnderWay: false, onBegun: (): void => undefined });

/** Makes all deletions large, and their steps tiny. The leader makes only as many as `stepsLeft` allows. */
function slowDeletions() {
  const control = newControl();
  // oxlint-disable-next-line typescript/unbound-method -- It is called with its object.
  const { next } = LargeDeletions.prototype;
  vi.spyOn(GraphDraft.prototype, 'isHalfFull', 'get').mockReturnValue(true);
  // A step counts as full after its first removal.
  vi.spyOn(GraphDraft.prototype, 'effectsCount', 'get').mockImplementation(function (this: GraphDraft) {
    return this.effects.length === 0 ? 0 : deletionStepEffectsMax;
  });
  vi.spyOn(LargeDeletions.prototype, 'noteSender').mockImplementation(() => control.onBegun());
  vi.spyOn(LargeDeletions.prototype, 'next').mockImplementation(function (this: LargeDeletions, head) {
    // Otherwise the leader would not ask again after a step that was held back.
    Object.assign(this, { isPolled: true });
    const entry = control.stepsLeft > 0 ? next.call(this, head) : null;
    if (entry !== null) control.stepsLeft -= 1;
    control.isUnderWay = this.isUnderWay;
    return entry;
  });
  return control;
}

/** The posts and associations of an export, without times, and with positions instead of ids. */
async function exported({ folder, graph }: App, ids: readonly string[]): Promise<readonly string[]> {
  const file = join(folder, 'graph.jsonl');
  await exportGraph({ file, urls: [graph.url ?? ''], onProgress: () => undefined });
  const text = ids.reduce((all, id, nth) => all.replaceAll(`"${id}"`, `#${nth}`), readFileSync(file, 'utf8'));
  return text
    .replaceAll(/"[\d-]+T[\d:.]+Z"/g, '')
    .split('\n')
    .filter((line) => line.includes('#'))
    .sort();
}

async function play(history: History, control: ReturnType<typeof slowDeletions>): Promise<readonly unknown[]> {
  const app = await appWith(schema, functions, { memory: true, social: false, port: 0 });
  const { graph } = app;
  const operations = Array.from({ length: postsCount }, (_, nth) => ({
    createPost: { name: `p${nth}`, ...(nth > 3 && { parent: `#${nth - 4}`, quoted: `#${nth - 3}` }) },
  }));
  const document = '($input: BatchInput!) { batch(input: $input) { ids } }';
  const { ids } = (await change<{ batch: { ids: string[] } }>(graph, document, { input: { operations } })).batch;
  expect(await exported(app, ids)).toHaveLength(postsCount + 16);
  const seen: unknown[] = [];
  for (const [act, one, other] of [[deletion, 0, 0] as const, ...history]) {
    control.stepsLeft = other % 2;
    const begun = new Promise((resolve) => (control.onBegun = () => resolve('done')));
    const answer = codeOf(change(graph, `{ ${act(ids[one] ?? '', ids[other] ?? '', other)} { __typename } }`));
    const code = await Promise.race([begun, answer]);
    expect(['done', 'NOT_FOUND', 'CONFLICT']).toContain(code);
    seen.push(code, await graph.query(query), await exported(app, ids));
  }
  control.stepsLeft = Infinity;
  // This commit wakes the leader.
  await change(graph, '{ createPost(input: { name: "last" }) { __typename } }');
  await expect.poll(() => control.isUnderWay, { timeout: 60_000 }).toBe(false);
  const { jobs } = await graph.query<{ jobs: { nodes: { input: string }[] } }>(
    '{ jobs(first: 999) { nodes { input } } }',
  );
  seen.push(jobs.nodes.map(({ input }) => input).sort(), await graph.query('{ posts { totalCount } }'));
  await graph.stop();
  return seen;
}

test('a history gives the same answers, exports and jobs whether its deletions are small or large', async () => {
  countOnlyProcessorTime();
  onTestFinished(() => void vi.restoreAllMocks());
  const property = fc.property(anyHistory, async (history) => {
    vi.restoreAllMocks();
    const small = await play(history, newControl());
    expect(await play(history, slowDeletions())).toEqual(small);
  });
  await fc.assert(property, { numRuns: scaled(12), endOnFailure: true });
});
