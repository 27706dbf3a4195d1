// Goal: while nothing is stored, a wider rule is still reported, and a narrower one is not.
import { expect, test } from 'vitest';
import { readConfig } from '#server/config/read-config.ts';
import { readNodeSchema } from '#server/node/node-schema.ts';
import type { Declarations } from '#server/graph/declarations.ts';
import { judgeChange } from '#server/graph/schema-change/judge-change.ts';
import { emptyStoredSchema, recordRuleInputs, recordTypes } from '#server/graph/stored-schema.ts';

const schema = { ...readConfig({ flags: { id: 'n1' }, env: {} }).schema, social: false };

function declared({ name = 'Run', type = '', note = 'note: String', runner = '' }) {
  const types = `type Person @entity(key: "name") @subject @access(read: ["everybody"]) { name: String! }
    type ${name} @entity ${type} { isOpen: Boolean @index ${note} runner: Person @association(type: "by", inverse: "ran") ${runner} }`;
  return readNodeSchema(schema, types).declarations;
}

const none = async () => [];
const nothing = { count: async () => 0, ids: none, entities: none, lists: none };

async function widerRights({ before, after }: Readonly<Record<'before' | 'after', Declarations>>) {
  const record = recordRuleInputs(recordTypes(emptyStoredSchema, before), before, true);
  const rights = await judgeChange(after, record, nothing, { nowMs: () => 0, pause: async () => {}, withNotes: false });
  return rights.map(({ message }) => message);
}

const own = '@access(read: ["runner"])';
const shared = '@access(read: ["everybody"], write: ["signedIn"])';
const ifOpen = '@access(read: ["runner"], where: { isOpen: { eq: true } })';

test.each([
  [{ type: own }, { type: '@access(read: ["everybody"])' }, /read Run .* now granted to everybody$/],
  [{ type: own }, { name: 'Jog @was(name: "Run")', type: '@access(read: ["everybody"])' }, /read Jog/],
  [{ type: own }, { type: '@access(read: ["signedIn"])' }, /now granted to signedIn$/],
  [{ type: ifOpen }, { type: own }, /now granted to runner$/],
  [{ type: `${shared} @deny(delete: ["runner"])` }, { type: shared }, /delete Run .* no longer denied to runner$/],
  [{ type: shared, note: 'note: String @access(write: [])' }, { type: shared }, /write Run.note .* its rule is gone$/],
])('%j to %j is wider, and the way back is not', async (narrow, wide, message) => {
  const [before, after] = [declared(narrow), declared(wide)];
  expect(await widerRights({ before, after })).toEqual([expect.stringMatching(message)]);
  expect(await widerRights({ before: after, after: before })).toEqual([]);
});

test('the first grant of an association may widen, and a removed property does not', async () => {
  const [before, after] = [
    declared({ type: shared, note: `secret: String ${own}` }),
    declared({ type: shared, runner: '@access(add: ["target"])' }),
  ];
  expect(await widerRights({ before, after })).toEqual([expect.stringMatching(/add Run.runner .* granted to target$/)]);
});

const withRights = (who: string) => ({
  type: `@right(name: "coach", who: [${who}]) @right(name: "team", who: ["may(coach)"])
    @access(read: ["may(team)"], update: ["may(coach)"], delete: ["signedIn"]) @deny(delete: ["may(coach)"])`,
});

test('a named right that gains a grant widens the rights that it grants, and one that loses it those that it denies', async () => {
  const [before, after] = [declared(withRights('"runner"')), declared(withRights('"runner", "runner.ran.runner"'))];
  expect(await widerRights({ before, after })).toEqual([
    'the right to read Run may be wider than before: may(team) holds for other people',
    'the right to update Run may be wider than before: may(coach) holds for other people',
    'the right coach of Run may be wider than before: it is now granted to runner.ran.runner',
    'the right team of Run may be wider than before: may(coach) holds for other people',
  ]);
  expect(await widerRights({ before: after, after: before })).toEqual([
    'the right to delete Run may be wider than before: it is no longer denied to may(coach)',
  ]);
});

test('a grant that loses a part of its «and» is wider', async () => {
  const [before, after] = [
    declared({ type: '@access(read: ["runner and runner.ran.runner"])' }),
    declared({ type: own }),
  ];
  expect(await widerRights({ before, after })).toEqual([expect.stringMatching(/now granted to runner$/)]);
  expect(await widerRights({ before: after, after: before })).toEqual([]);
});
