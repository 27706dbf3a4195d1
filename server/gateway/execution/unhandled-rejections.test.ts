import { GraphQLError } from 'graphql';
import { expect, test } from 'vitest';
import { AssertionFailed, GraphError } from '#server/graph/errors.ts';
import { recordingLog } from '../testing/test-gateway.ts';
import { unhandledRejection } from './unhandled-rejections.ts';

function nodeWith(reason: unknown) {
  const log = recordingLog();
  const ends: Error[] = [];
  unhandledRejection(log, (error) => void ends.push(error))(reason);
  return { lines: log.lines.map(({ level }) => level), ends };
}

test('a failure that answers a client is logged, and the node goes on', () => {
  expect(nodeWith(new GraphError('NOT_FOUND', 'there is no User 7'))).toEqual({ lines: ['error'], ends: [] });
  const inAResolver = new GraphQLError('wrapped', { originalError: new TypeError('a bug in a resolver') });
  expect(nodeWith(inAResolver)).toEqual({ lines: ['error'], ends: [] });
});

test('any other failure ends the node, since it may be one of the log or the disk', () => {
  const failure = new AssertionFailed('the log has a gap');
  expect(nodeWith(failure)).toEqual({ lines: [], ends: [failure] });
  expect(nodeWith('no error at all').ends.map(({ message }) => message)).toEqual([
    'a promise was rejected with no error at all',
  ]);
});
