// Goal: the schema that a cluster runs is never suspected, whatever its record is like. `refused-changes.test.ts` has the changes themselves.
import { expect, test } from 'vitest';
import type { Declarations } from '#server/graph/declarations.ts';
import { possibleLosses } from '#server/graph/schema-change/losses.ts';
import { emptyStoredSchema, recordRuleInputs, recordTypes, type StoredSchema } from '#server/graph/stored-schema.ts';
import { readNodeSchema } from '#server/node/node-schema.ts';

function schemaWith(flag: string, list: string): Declarations {
  const text = `type Person @entity(key: "name") @subject @access(read: ["everybody"]) @deny(read: ["${list}"], where: { ${flag}: { eq: true } }) {
    name: String! ${flag}: Boolean @default(value: false) @index ${list}: [Person!]! }`;
  return readNodeSchema({ social: false }, text).declarations;
}

const [before, after] = [schemaWith('isShy', 'blocked'), schemaWith('isCoy', 'foes')];
const suspected = (own: Declarations, record: StoredSchema) =>
  new Set(possibleLosses(own, record).map(({ name }) => name));

test('a record of 0.7.0 shows a renaming, unless that release has run it already', () => {
  const run = (record: StoredSchema, own: Declarations, flag: string): StoredSchema => ({
    ...recordTypes(record, own),
    defaults: new Map([...record.defaults, [`entity Person.${flag}`, false]]),
  });
  const record = run(emptyStoredSchema, before, 'isShy');
  expect(suspected(before, record)).toEqual(new Set());
  expect(suspected(after, record)).toEqual(new Set(['Person.blocked', 'Person.isShy']));
  expect(suspected(after, run(record, after, 'isCoy'))).toEqual(new Set());
  expect(suspected(after, emptyStoredSchema)).toEqual(new Set());
});

test('both schemas of a rolling change start, until all nodes have the new one', () => {
  const mixed = recordRuleInputs(recordRuleInputs(emptyStoredSchema, before, true), after, false);
  for (const record of [mixed, recordRuleInputs(mixed, before, false)])
    for (const own of [before, after]) expect(suspected(own, record)).toEqual(new Set());
  expect(recordRuleInputs(mixed, after, false)).toBe(mixed);
  expect(suspected(before, recordRuleInputs(mixed, after, true))).toEqual(new Set(['Person.foes', 'Person.isCoy']));
});
