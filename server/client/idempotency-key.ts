import { v7 } from 'uuid';

/** Makes an idempotency key: a UUID of version 7, which begins with its time. */
export function newKey(msecs = Date.now()): string {
  if (typeof crypto !== 'undefined') return v7({ msecs });
  // React Native has no `crypto`. A key must be unique, but need not be secret.
  return v7({ msecs, random: Uint8Array.from({ length: 16 }, () => 256 * Math.random()) });
}
