import { expect, test } from 'vitest';
import { readNodeSchema } from '#server/node/node-schema.ts';
import { describeRules } from './describe-rules.ts';

const own = { path: null, workingFolder: '.', social: true };

test('a schema without rules has no table', () => {
  expect(describeRules(readNodeSchema(own).declarations)).toEqual([]);
});

test('the table names everybody who may do something, as the schema calls them', () => {
  const types = `
    extend type User @subject @access(write: ["self"]) @access(field: "friends", add: ["self"], remove: ["self", "target"])
    extend type Status @access(read: [], write: ["author"])
  `;
  expect(describeRules(readNodeSchema(own, types).declarations)).toEqual([
    '',
    'Clients act as the User whose handle is the subject of their token. Operators may do everything.',
    '',
    'type    read       create  update  delete',
    'User    everybody  self    self    self',
    'Status  nobody     author  author  author',
    '',
    'association   add   remove',
    'User.friends  self  self, target',
  ]);
});
