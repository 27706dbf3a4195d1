// Goal: nodes of this version and of 0.9.0 understand each other's commands and answers. Method: they are compared with the forms that 0.9.0 has.
import { expect, test } from 'vitest';
import type { Command, CommandRequest } from '#server/graph/evaluation/command.ts';
import { forOtherNode, readCommandAnswer, readForwardRequest, sentForm } from './forward-protocol.ts';
import type { ForwardRequest } from './forward-protocol.ts';

const operations: Command['operations'] = [
  { kind: 'create-entity', type: 'User', properties: { handle: 'a', name: 'a' } },
];

function asked(command: Command): ForwardRequest {
  const request: CommandRequest = { idempotencyKey: 'k', hash: 'h', command };
  return { kind: 'command', request, waitMs: 5, requestId: null, traceparent: null };
}

test.each([{ operations }, { operations, actor: 'ada' }, { operations, actor: null }])(
  'a command arrives as it was sent: %j',
  (command) => {
    expect(readForwardRequest(structuredClone(sentForm(asked(command))))).toEqual(asked(command));
  },
);

test('what the leader finds invalid, and the node that was asked does not, is a difference between their schemas', () => {
  const message = 'the mutation names the association type "repliesto"; there are friend, likes';
  const answer = { kind: 'rejected', code: 'BAD_INPUT', message, details: {} } as const;
  const reported = { ...answer, code: 'SCHEMA_DIFFERS', message: expect.stringContaining(message) };
  expect(readCommandAnswer(forOtherNode(answer))).toEqual(reported);
  const ofClock = { ...answer, message: 'the key is from the future', details: { logTimeMs: 7 } };
  expect([forOtherNode(ofClock), readCommandAnswer(ofClock)]).toEqual([ofClock, ofClock]);
});
