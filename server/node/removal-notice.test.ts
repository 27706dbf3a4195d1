import { expect, test } from 'vitest';
import { encodeConfiguration } from '#consensus/core/state/configuration.ts';
import type { Configuration, Entry, LogIndex, NodeId, Term } from '#consensus/core/types.ts';
import { withRemovalNotice } from './removal-notice.ts';

const three = configurationOf('n1', 'n2', 'n3');
const two = configurationOf('n1', 'n2');

function configurationOf(...voters: string[]): Configuration {
  return { voters: voters as NodeId[], learners: [] };
}

function entryOf(configuration: Configuration, index: number): Entry {
  return { index: index as LogIndex, term: 1 as Term, kind: 'configuration', data: encodeConfiguration(configuration) };
}

/** n3 with a log that begins with this configuration, and what it has logged. */
function n3With(configuration: Configuration, joinedAt = 0) {
  const lines: string[] = [];
  const ignore = { onCommitted: () => undefined, onRestart: () => undefined, onStatus: () => undefined };
  const log = { warn: (fields: object, text: string) => void lines.push(`${JSON.stringify(fields)} ${text}`) };
  const address = { id: 'n3', peerUrl: '10.0.0.3:4100', publicUrl: 'http://10.0.0.3:4000' };
  const mark = { index: 0 as LogIndex, configuration };
  return { events: withRemovalNotice(ignore, { address, log, mark, joinedAt }), lines };
}

test('a removal is logged once it is committed, with the command that adds the node again', () => {
  const { events, lines } = n3With(three);
  events.onCommitted([entryOf(three, 1)]);
  expect(lines).toEqual([]);
  events.onCommitted([entryOf(two, 2)]);
  events.onCommitted([entryOf(configurationOf('n1'), 3)]);
  expect(lines).toEqual([
    '{"code":"REMOVED"} n3 was removed from the cluster: stop its process, or add it again with ' +
      '"instaface add n3 --peer-url 10.0.0.3:4100 --public-url http://10.0.0.3:4000"',
  ]);
  events.onCommitted([entryOf(three, 4)]);
  events.onRestart({ index: 9 as LogIndex, term: 2 as Term, configuration: two });
  expect(lines).toHaveLength(2);
});

test('a node that starts with a log after its removal logs it at once', () => {
  expect(n3With(two).lines).toHaveLength(1);
});

test('a snapshot or an entry from before a node joined is no removal, also after a restart', () => {
  const { events, lines } = n3With(three, 12);
  events.onRestart({ index: 9 as LogIndex, term: 1 as Term, configuration: two });
  events.onCommitted([entryOf(configurationOf('n1'), 10), entryOf(two, 11), entryOf(three, 12)]);
  expect(lines).toEqual([]);
  expect(n3With(two, 12).lines).toEqual([]);
  events.onCommitted([entryOf(two, 13)]);
  expect(lines).toHaveLength(1);
});
