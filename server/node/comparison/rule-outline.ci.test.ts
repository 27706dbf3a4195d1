import { expect, test } from 'vitest';
import { readConfig } from '#server/config/read-config.ts';
import { readNodeSchema } from '../node-schema.ts';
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
