import { expect, test } from 'vitest';
import type { Session } from '#server/graph/evaluation/command.ts';
import { served } from '../testing/changing-rights.ts';
import { Actors } from './actors.ts';

test('no subject has the cache scope of another subject, of a person or of a visitor', () => {
  const actors = new Actors(served.declarations);
  const clients = [
    { subject: 'ada', session: { person: 7 } as Session },
    ...[null, 'null', '', '#7', 'ada', '"ada"', 'ada\n', '\ud800', '\ud801'].map((subject) => ({ subject })),
  ];
  const scopes = new Set(clients.map((client) => actors.of({ role: 'write', ...client })?.cacheScope));
  expect(scopes.size).toBe(clients.length);
  expect(scopes).not.toContain('');
});
