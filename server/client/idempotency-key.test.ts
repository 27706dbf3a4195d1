import { validate, version, v7 } from 'uuid';
import { expect, onTestFinished, test, vi } from 'vitest';
import { newKey } from './idempotency-key.ts';

test.each([crypto, undefined])('keys are distinct UUIDs of version 7 with their time, with crypto as %s', (given) => {
  const msecs = Date.now();
  const beginning = v7({ msecs }).slice(0, 15);
  vi.stubGlobal('crypto', given);
  onTestFinished(() => void vi.unstubAllGlobals());
  const keys = new Set(Array.from({ length: 500 }, () => newKey(msecs)));
  expect([...keys].filter((key) => validate(key) && version(key) === 7 && key.startsWith(beginning))).toHaveLength(500);
});
