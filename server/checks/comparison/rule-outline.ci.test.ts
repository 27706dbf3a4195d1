import { expect, test } from 'vitest';
import { readConfig } from '#server/config/read-config.ts';
import { readNodeSchema } from '#server/node/node-schema.ts';
import { ruleOutline, widerRights } from './rule-outline.ts';

const schema = { ...readConfig({ flags: { id: 'n1' }, env: {} }).schema, social: false };

function outline({ name = 'Run', type = '', note = 'note: String', runner = '' }) {
  const types = `type Person @entity(key: "name") @subject { name: String! }
    type ${name} @entity ${type} { isOpen: Boolean @index ${note} runner: Person @association(type: "by", inverse: "ran") ${runner} }`;
  return ruleOutline(readNodeSchema(schema, types));
}

const own = '@access(read: ["runner"])';
const ifOpen = '@access(read: ["runner"], where: { isOpen: { eq: true } })';

test.each([
  [{ type: own }, { type: '@access(read: ["everybody"])' }, /read Run .* no longer limited to runner$/],
  [{ type: own }, { name: 'Jog @was(name: "Run")' }, /read Jog/],
  [{ type: own }, { type: '@access(read: ["signedIn"])' }, /now granted to signedIn$/],
  [{ type: ifOpen }, { type: own }, /now granted to runner$/],
  [{ type: '@deny(delete: ["runner"])' }, {}, /delete Run .* no longer denied to runner$/],
  [{ note: 'note: String @access(write: [])' }, {}, /write Run.note .* limited to operators$/],
])('%j to %j is wider, and the way back is not', (narrow, wide, message) => {
  const [before, after] = [outline(narrow), outline(wide)];
  expect(widerRights({ before, after })).toEqual([expect.stringMatching(message)]);
  expect(widerRights({ before: after, after: before })).toEqual([]);
});

test('the first grant of an association may widen, and a removed property does not', () => {
  const [before, after] = [outline({ note: `secret: String ${own}` }), outline({ runner: '@access(add: ["target"])' })];
  expect(widerRights({ before, after })).toEqual([expect.stringMatching(/add Run.runner .* granted to target$/)]);
});

const withRights = (who: string) => ({
  type: `@right(name: "coach", who: [${who}]) @right(name: "team", who: ["may(coach)"])
    @access(read: ["may(team)"], update: ["may(coach)"]) @deny(delete: ["may(coach)"])`,
});

test('a named right that gains a grant widens the rights that it grants, and one that loses it those that it denies', () => {
  const [before, after] = [outline(withRights('"runner"')), outline(withRights('"runner", "runner.ran.runner"'))];
  expect(widerRights({ before, after })).toEqual([
    'the right coach of Run may be wider than before: it is now granted to runner.ran.runner. This also widens the rights to read Run, to update Run, team of Run',
  ]);
  expect(widerRights({ before: after, after: before })).toEqual([
    'the rights to delete Run may be wider than before: they are denied by the right coach of Run, which runner.ran.runner no longer has',
  ]);
});

test('a grant that loses a part of its «and» is wider', () => {
  const [before, after] = [
    outline({ type: '@access(read: ["runner and runner.ran.runner"])' }),
    outline({ type: own }),
  ];
  expect(widerRights({ before, after })).toEqual([expect.stringMatching(/now granted to runner$/)]);
  expect(widerRights({ before: after, after: before })).toEqual([]);
});
