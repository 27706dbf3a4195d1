import { buildASTSchema, isObjectType, validateSchema } from 'graphql';
import { expect, test } from 'vitest';
import { modulesOf } from '#server/modules/all-modules.ts';
import { readSchema } from './testing/expanded-schema.ts';

function statusWith(text: string) {
  const schema = buildASTSchema(readSchema({ modules: modulesOf(), text }));
  expect(validateSchema(schema)).toEqual([]);
  const status = schema.getType('Status');
  const fields = isObjectType(status) ? status.getFields() : {};
  const input = schema.getType('PostStatusInput');
  return {
    replies: String(fields['replies']?.type),
    inReplyTo: String(fields['inReplyTo']?.type),
    canPostReplies: String(input && 'getFields' in input && 'inReplyTo' in input.getFields()),
  };
}

const comment = '"A comment." type Comment @entity { "Its text." text: String!';
const gone = { inReplyTo: 'undefined', canPostReplies: 'false' };

test('statuses have replies, also beside the types of an app', () => {
  const builtIn = { replies: 'StatusConnection', inReplyTo: 'Status', canPostReplies: 'true' };
  expect(statusWith(`${comment} }`)).toEqual(builtIn);
  expect(statusWith('extend type Status { "The answers." answers: Int }')).toEqual(builtIn);
});

test.each([
  ['a property', 'extend type Status { "How many there are." replies: Int }', 'Int'],
  [
    'an association',
    `${comment} "What it is about." on: Status @association(type: "on", inverse: "comments") }
    extend type Status { "The comments." replies: [Comment!]! @association(type: "comments", inverse: "on") }`,
    'CommentConnection',
  ],
  [
    'a field of an interface',
    '"Has answers." interface Answered { "How many there are." replies: Int } extend type Status implements Answered',
    'Int',
  ],
  [
    'an association type of other entities',
    `${comment} "The answers." answers: [Comment!]! @association(type: "repliedby", inverse: "answers") }`,
    'undefined',
  ],
])('an app keeps its own replies: %s', (_what, text, replies) => {
  expect(statusWith(text)).toEqual({ replies, ...gone });
});

test('an app keeps the names of its types, and the built-in ones get others', () => {
  const text = '"A machine that talks." type Bot @entity(key: "name") { "Its name." name: String! }';
  const schema = buildASTSchema(readSchema({ modules: modulesOf(), text }));
  expect(validateSchema(schema)).toEqual([]);
  const typeOf = (name: string): string => String(schema.getQueryType()?.getFields()[name]?.type);
  expect(['bot', 'botEntity', 'bots'].map(typeOf)).toEqual(['InstafaceBot', 'Bot', 'BotConnection']);
});
