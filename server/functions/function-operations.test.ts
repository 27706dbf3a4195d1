import { hash } from 'node:crypto';
import { expect, test } from 'vitest';
import type { ClientRole } from '#server/config/config.ts';
import type { Caller } from '#server/gateway/context/caller.ts';
import { Access } from '#server/gateway/http/access.ts';
import type { LogIndex } from '#server/graph/identifiers.ts';
import { createLogger } from '#server/observability/logger.ts';
import { operationsAt } from './function-operations.ts';

const credentials = (role: ClientRole | null) => ({
  tokenRoles: new Map(role === null ? [] : [[hash('sha256', 'token', 'hex'), role]]),
  jsonWebTokens: null,
});

test.each([
  ['operate', { data: { text: 'later' }, error: null }],
  ['read', { data: null, error: { code: 'FORBIDDEN' } }],
  [null, { data: null, error: { code: 'UNAUTHENTICATED' } }],
] as const)('the query of a writer whose role becomes %s while it runs gets %j', async (role, expected) => {
  const access = new Access(credentials('write'), createLogger({ level: 'silent', node: 'n1', cluster: 'test' }));
  const engine = {
    prepare: () => ({ operation: { type: 'query' } }),
    answer: () => {
      access.renew(credentials(role));
      return { data: { text: 'later' } };
    },
  };
  const caller = { role: 'write', subject: null, sent: { token: 'token' } } as Caller;
  const execute = operationsAt({ access, engine: engine as never }, 'n1');
  const operation = { query: '{ text }', variables: {}, idempotencyKey: null, isOfCaller: true };
  expect(await execute(operation, {}, { caller, mayMutate: true, index: 0 as LogIndex })).toMatchObject(expected);
});
